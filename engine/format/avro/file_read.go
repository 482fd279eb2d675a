package avro

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	arrays "github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/columnar"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

// batchValues limits the rows of a batch by the number of types, because one byte of a file can stand for many nulls.
const batchValues = 4 << 20

// rangeReader is the columnar.RangeReader of a file. A block belongs to the range in which the marker before it starts, so each
// marker is checked by the reader of the block that it ends.
type rangeReader struct {
	*file
	cursor   *cursor
	end      int64 // no block of the range starts at or after this offset
	row      read
	builders []arrays.Builder
	columns  []int // index in builders for each column

	block         message
	blockAt       int64 // offset
	left          int64 // rows in block
	stored, plain []byte
}

// OpenRange implements columnar.Sequential.
func (f *file) OpenRange(piece plugin.Range, columns []columnar.Column) (columnar.RangeReader, error) {
	if piece.To < 0 {
		piece.To = f.size
	}
	if piece.From < 0 || piece.From > piece.To || piece.To > f.size {
		return nil, fmt.Errorf("the file was changed while the job ran: it has %d bytes, but bytes %d to %d were planned", f.size, piece.From, piece.To)
	}
	from := max(piece.From, f.firstBlock-markerSize)
	plugin.PrefetchUntil(f.in, piece.To)
	r := &rangeReader{file: f, cursor: newCursor(f.in, from, f.size, int(min(f.size+markerSize, 256<<10)))}
	found, err := r.cursor.skipMarker(f.marker, piece.To)
	if found {
		r.end = min(piece.To+markerSize, f.size)
	}
	var fields []int
	for _, c := range columns {
		if !slices.Contains(fields, c.Index) {
			fields = append(fields, c.Index)
			r.builders = append(r.builders, arrays.NewBuilder(memory.DefaultAllocator, f.fields[c.Index].Type))
		}
		r.columns = append(r.columns, slices.Index(fields, c.Index))
	}
	r.row = rowReader(f.top, fields, r.builders)
	return r, err
}

// more reports whether the range has another row, and loads its block.
func (r *rangeReader) more(ctx context.Context) (bool, error) {
	for r.left == 0 {
		if r.cursor.at >= r.end {
			return false, nil
		}
		if err := ctx.Err(); err != nil {
			return false, err
		}
		r.blockAt = r.cursor.at
		if err := r.load(); err != nil {
			return false, advice.Errorf("block at byte %d: %w", advice.Plain(r.blockAt), err)
		}
	}
	return true, nil
}

func (r *rangeReader) load() error {
	rows, stored, err := r.cursor.block(r.stored, r.marker)
	if err != nil {
		return err
	}
	r.stored = stored
	r.plain, err = r.decompress(r.plain, stored)
	if errors.Is(err, errLargeBlock) {
		return err
	}
	if err != nil {
		return fmt.Errorf("the file is damaged: %w", err)
	}
	most := int64(maxEmpty)
	if least := r.top.least(); least > 0 {
		most = int64(len(r.plain) / least)
	}
	if rows < 0 || rows > most || (rows == 0 && len(r.plain) > 0) {
		return fmt.Errorf("the file is damaged: %d bytes cannot be %d rows", len(r.plain), rows)
	}
	r.block.reset(r.plain)
	r.left = rows
	return nil
}

// take reads the next row of the block.
func (r *rangeReader) take(row read) error {
	r.left--
	err := row(&r.block)
	if err == nil && r.left == 0 && len(r.block.rest) > 0 {
		err = advice.Errorf("%d bytes follow the last row", len(r.block.rest))
	}
	if err != nil {
		return fmt.Errorf("block at byte %d: the file is damaged: %w", r.blockAt, err)
	}
	return nil
}

// Skip implements columnar.RangeReader.
func (r *rangeReader) Skip(ctx context.Context, n int64) error {
	for ; n > 0; n-- {
		found, err := r.more(ctx)
		if err != nil {
			return err
		}
		if !found {
			return errors.New("the file was changed while the job ran: it has fewer rows than were read before")
		}
		if err := r.take(r.top.skip); err != nil {
			return err
		}
	}
	return nil
}

// Next implements columnar.RangeReader.
func (r *rangeReader) Next(ctx context.Context, limit int64) ([]arrow.Array, int64, error) {
	limit = min(limit, int64(batchValues/r.types))
	rows := int64(0)
	for size := 0; rows < limit && size < plugin.BatchBytes; rows++ {
		found, err := r.more(ctx)
		if err != nil {
			return nil, 0, err
		}
		if !found {
			break
		}
		before := r.block.at()
		if err := r.take(r.row); err != nil {
			return nil, 0, err
		}
		size += r.block.at() - before
	}
	built := make([]arrow.Array, len(r.builders))
	for i, b := range r.builders {
		built[i] = b.NewArray()
		defer built[i].Release()
	}
	out := make([]arrow.Array, len(r.columns))
	for i, at := range r.columns {
		out[i] = built[at]
		out[i].Retain()
	}
	return out, rows, nil
}
