package columnar

import (
	"context"
	"errors"
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/format/codec/dictionary"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/predicate"
)

// reader is the plugin.SplitReader of a piece of a file.
type reader struct {
	in      *input
	out     batcher
	columns []Column    // those that the file has
	blocks  []int       // unread blocks of the piece
	block   BlockReader // nil before the first block
	left    int64       // rows left in the open block
	at      int64       // rows of the piece before the next batch
	skip    int64       // rows at the start of the next block that are before the split's position
	step    int64       // rows per batch
	rows    RangeReader // replaces the blocks if the file is Sequential

	where *predicate.Predicate // blocks without such rows are skipped
}

func newReader(task plugin.Task, split plugin.Split, in *input, piece plugin.Range, schema *record.Schema) (*reader, error) {
	columns, err := Match(in, schema)
	if err == nil {
		err = constants(in.file, columns, schema)
	}
	if err != nil {
		return nil, err
	}
	r := &reader{in: in, at: split.At.Rows, skip: split.At.Rows,
		out: batcher{schema: schema, columns: columns, file: in.source.Name, task: task, split: split.ID}}
	for _, c := range columns {
		if c.Index >= 0 {
			r.columns = append(r.columns, c)
		}
	}
	if sequential, ok := in.File.(Sequential); ok {
		r.step = int64(task.MaxRows())
		r.out.offset = piece.From
		r.rows, err = sequential.OpenRange(piece, r.columns)
		return r, err
	}
	all := in.Blocks()
	n := int64(len(all))
	if piece.To < 0 {
		piece.To = n
	}
	if piece.From < 0 || piece.From > piece.To || piece.To > n {
		return nil, fmt.Errorf("the file was changed while the job ran: it has %d blocks of rows, but blocks %d to %d were planned", n, piece.From, piece.To)
	}
	for _, b := range all[:piece.From] {
		r.out.before += b.Rows
	}
	var rows, bytes int64
	for i := piece.From; i < piece.To; i++ {
		b := all[i]
		rows += b.Rows
		bytes += b.Bytes
		if len(r.blocks) == 0 && r.skip >= b.Rows { // the whole block is before the position
			r.skip -= b.Rows
			continue
		}
		r.blocks = append(r.blocks, int(i))
	}
	r.step = batchRows(rows, bytes, task)
	return r, nil
}

// batchRows returns the number of rows to read at once. rows and bytes are the size of the block.
func batchRows(rows, bytes int64, task plugin.Task) int64 {
	maxRows := int64(2 * plugin.BatchRows)
	if task.BatchRows > 0 {
		maxRows = int64(task.MaxRows())
	}
	return max(1, min(maxRows, rows, int64(float64(rows)*plugin.BatchBytes/float64(max(1, bytes)))))
}

// Next implements plugin.SplitReader. Rows with a value that does not fit the schema are rejected.
func (r *reader) Next(ctx context.Context) (*record.Batch, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	var b *record.Batch
	err := Guard(func() (err error) {
		b, err = r.next(ctx)
		return err
	})
	if err == plugin.ErrEnd {
		return nil, err
	}
	if row, ok := errors.AsType[refused](err); ok {
		return nil, row.error
	}
	if err != nil {
		return nil, r.in.source.Fail(err)
	}
	return b, nil
}

func (r *reader) next(ctx context.Context) (*record.Batch, error) {
	if r.rows != nil {
		return r.nextOfRange(ctx)
	}
	for r.left == 0 {
		if progress := r.skipBlocks(); progress != nil {
			return progress, nil
		}
		if len(r.blocks) == 0 {
			return nil, plugin.ErrEnd
		}
		if err := r.openBlock(ctx); err != nil {
			return nil, err
		}
	}
	n := min(r.step, r.left)
	arrays, err := r.block.Next(ctx, n)
	if err != nil {
		return nil, err
	}
	defer release(arrays)
	r.in.reportTimes(r.out.task, r.out.schema.Table())
	b, err := r.out.batch(ctx, r.at, n, arrays)
	if err != nil {
		return nil, err
	}
	if coded, ok := r.block.(Coded); ok && int64(b.Rows()) == n {
		b.Data = dictionary.NewCodedRows(b.Data, r.codes(coded), coded.Reuser())
	}
	r.at, r.left = r.at+n, r.left-n
	return b, nil
}

// codes returns those of each column of the schema. They also hold after a conversion, which keeps equal values equal.
func (r *reader) codes(block Coded) []dictionary.Codes {
	codes := make([]dictionary.Codes, len(r.out.columns))
	stored := 0
	for i, c := range r.out.columns {
		if c.Index >= 0 {
			codes[i] = block.Codes(stored)
			stored++
		}
	}
	return codes
}

// openBlock opens the next block and skips rows before the split's position.
func (r *reader) openBlock(ctx context.Context) error {
	r.closeBlock()
	i := r.blocks[0]
	r.blocks = r.blocks[1:]
	if err := r.checkPages(i); err != nil {
		return err
	}
	var err error
	if r.block, err = r.in.OpenBlock(ctx, i, r.columns); err != nil {
		return err
	}
	if r.skip > 0 {
		if err := r.block.Skip(ctx, r.skip); err != nil {
			return fmt.Errorf("skipping the first %d rows of block %d: %w", r.skip, i, err)
		}
	}
	r.left, r.skip = r.in.Blocks()[i].Rows-r.skip, 0
	return nil
}

// checkPages refuses a block with a page that the node cannot load. The engine rejects smaller rows above the limit one by one.
func (r *reader) checkPages(block int) error {
	limit := r.out.task.RowLimit
	paged, ok := r.in.File.(Paged)
	if !ok || limit.Ceiling == 0 {
		return nil
	}
	pages, err := paged.LargePages(block, r.columns, limit.Ceiling)
	if err != nil {
		return err
	}
	for _, p := range pages {
		// A page of ordinary values is not copied as a whole, so it may take most of the memory that the copies of a row would.
		if p.Bytes/max(p.Values, 1) > limit.Ceiling || p.Memory > 3*limit.Ceiling {
			found := fmt.Sprintf("a page of column %q has %d bytes in %d values", p.Column, p.Bytes, p.Values)
			return refused{advice.Errorf("%s, block %d, from row %d: %w",
				advice.Place(r.out.file), advice.Plain(block), advice.Plain(r.at-r.skip+1), limit.Explain(found))}
		}
	}
	return nil
}

func (r *reader) closeBlock() {
	if r.block != nil {
		r.block.Close()
		r.block = nil
	}
}

func release(arrays []arrow.Array) {
	for _, a := range arrays {
		a.Release()
	}
}

// Close closes the file.
func (r *reader) Close() error {
	r.closeBlock()
	return r.in.source.Close()
}
