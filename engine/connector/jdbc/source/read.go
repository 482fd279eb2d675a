package source

import (
	"cmp"
	"context"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// positionToken is the token of a position: the order columns of the last row, and how many rows with the same values were
// read.
type positionToken struct {
	Key  []stored `json:"k"`
	Same int64    `json:"n"`
	// Last replaces Key if a query is read in its own order. Earlier versions refuse such a position, because it has no Key.
	Last []stored `json:"l,omitempty"`
	// Sum replaces Key in a table without one, see checksum.
	Sum uint64 `json:"c,omitempty"`
	// Snapshots are those from which the rows before were read, see Capture.
	Snapshots []snapshotSpan `json:"s,omitempty"`
}

// rowSkipper skips rows before a position.
type rowSkipper struct {
	key  []driver.Value // order columns of the last row to skip
	same int64          // number of rows with that key to skip
	rows int64          // number of rows to skip regardless of their key
	sum  *uint64        // the checksum that those must have, or nil
	last []stored       // the key that the last of those must have, or nil; see check
}

// covers reports whether the row with key was already read.
func (p *rowSkipper) covers(key func(i int) driver.Value) bool {
	if p.rows > 0 {
		p.rows--
		return true
	}
	if p.same == 0 {
		return false
	}
	exact, alike := true, true
	for i, k := range p.key {
		v := key(i)
		exact = exact && equal(k, v)
		alike = alike && looksEqual(k, v)
	}
	switch {
	case exact:
		p.same--
	case !alike:
		p.same = 0
	}
	return alike
}

// looksEqual compares like a database that ignores case or trailing spaces.
func looksEqual(a, b driver.Value) bool {
	x, ok := a.(string)
	y, too := b.(string)
	if ok && too {
		return strings.EqualFold(strings.TrimRight(x, " "), strings.TrimRight(y, " "))
	}
	return equal(a, b)
}

// chunk is what the reading goroutine passes on.
type chunk struct {
	batch *record.Batch
	bad   []plugin.DirtyRow
	err   error
}

// splitReader reads one split. The statement runs in a goroutine, so a slow one does not delay barriers.
type splitReader struct {
	r      *reader
	t      *table
	split  plugin.Split
	order  []orderColumn
	sorted bool    // the rows come in the order of the query, not in that of order
	shared *shared // nil for the newest data

	snapshots []snapshotSpan // see Capture
	chunks    chan chunk
	cancel    context.CancelFunc
}

// maxWait is the maximum time that Next waits for rows.
const maxWait = 500 * time.Millisecond

func (r *reader) open(ctx context.Context, split plugin.Split) (plugin.SplitReader, error) {
	t, err := r.s.find(split.Table)
	if err != nil {
		return nil, err
	}
	s := &splitReader{r: r, t: t, split: split, chunks: make(chan chunk, 1)}
	s.order, _ = t.order()
	s.sorted = t.keepsOrder(split)
	if s.shared, err = r.joined(split); err != nil {
		return nil, err
	}
	statement, args, skip, err := s.statement()
	if err != nil {
		return nil, err
	}
	// The split is read over many calls, so only Close cancels the statement.
	ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer close(s.chunks)
		if err := s.scan(ctx, statement, args, skip); err != nil && ctx.Err() == nil {
			s.send(ctx, chunk{err: fmt.Errorf("reading split %s: %w", split.ID, s.changed(ctx, err))})
		}
	}()
	return s, nil
}

func (s *splitReader) send(ctx context.Context, c chunk) bool {
	select {
	case s.chunks <- c:
		return true
	case <-ctx.Done():
		if c.batch != nil {
			c.batch.Release()
		}
		return false
	}
}

func (s *splitReader) Next(ctx context.Context) (*record.Batch, error) {
	timer := time.NewTimer(maxWait)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-timer.C:
		return nil, nil
	case c, more := <-s.chunks:
		if !more {
			return nil, plugin.ErrEnd
		}
		for _, row := range c.bad {
			if err := s.r.task.Dirty(ctx, row); err != nil {
				c.batch.Release()
				return nil, err
			}
		}
		return c.batch, c.err
	}
}

// Close does not wait for a running statement. Its goroutine releases the connection.
func (s *splitReader) Close() error {
	s.cancel()
	for {
		select {
		case c, more := <-s.chunks:
			if !more {
				return nil
			}
			if c.batch != nil {
				c.batch.Release()
			}
		default:
			return nil
		}
	}
}

// statement returns the SELECT for the rest of the split, and the rows to skip in its result.
func (s *splitReader) statement() (text string, args []any, skip rowSkipper, err error) {
	d, t := s.r.s.d, s.t
	var b bounds
	if err := json.Unmarshal(s.split.Data, &b); err != nil {
		return "", nil, skip, retry.Permanent(fmt.Errorf("bounds of split %s: %w", s.split.ID, err))
	}
	columns := make([]string, 0, len(t.schema.Columns)+1)
	for _, c := range t.schema.Columns {
		columns = append(columns, d.Selected("tmp."+d.Quote(c.Name), c)+" AS "+d.Quote(c.Name))
	}
	for i, o := range s.order {
		if o.index < 0 || !t.schema.Columns[o.index].Type.Equal(o.typ) { // positions have the keys in the form of their logical types
			s.order[i].index = len(columns)
			columns = append(columns, d.Selected("tmp."+d.Quote(o.name), t.columnOf(o)))
			if s.r.s.c.Bridged { // a subquery, as in First, needs distinct names
				columns[len(columns)-1] += fmt.Sprint(" AS seikan_key", i)
			}
		}
	}
	var conditions []string
	if t.column != nil || b.Pages != nil {
		column, c := "", record.Column{}
		if t.column != nil {
			column, c = "tmp."+d.Quote(t.column.name), t.columnOf(*t.column)
		}
		if cond, a := b.where(d, column, c, 1); cond != "" {
			conditions, args = append(conditions, cond), append(args, a...)
		}
	}
	after, more, skip, err := s.after(len(args) + 1)
	if err != nil {
		return "", nil, skip, err
	}
	if after != "" {
		conditions = append(conditions, after)
		args = append(args, more...)
	}
	from, order := t.from, s.order
	if s.sorted {
		from, order = t.sorted, nil
	}
	text = "SELECT " + strings.Join(columns, ", ") + " FROM " + from
	if len(conditions) > 0 {
		text += " WHERE " + strings.Join(conditions, " AND ")
	}
	var terms []string
	for _, o := range order {
		terms = append(terms, d.Ascending("tmp."+d.Quote(o.name), t.columnOf(o), false))
	}
	if len(terms) > 0 && !t.unique { // rows with equal order columns must also have a stable order
		for _, o := range s.order {
			if o.typ.Kind == record.String {
				terms = append(terms, d.Ascending("tmp."+d.Quote(o.name), t.columnOf(o), true))
			}
		}
		for _, c := range cmp.Or(t.logical, t.schema).Columns {
			terms = append(terms, d.Ascending("tmp."+d.Quote(c.Name), c, c.Type.Kind == record.String))
		}
	}
	if t.unsortable {
		terms = nil
	} else if s.r.s.c.Bridged { // SQL Server refuses a column twice
		seen := map[string]int{}
		terms = slices.DeleteFunc(terms, func(term string) bool {
			seen[term]++
			return seen[term] > 1
		})
	}
	first := s.r.task.First
	if len(terms) > 0 && (first == 0 || t.unique && !t.hasOwnQuery) { // else a preview would sort the whole result
		text += " ORDER BY " + strings.Join(terms, ", ")
	}
	if first > 0 {
		text = d.First(text, int64(first)+spareRows)
	}
	return text, args, skip, nil
}

// after returns the condition that excludes rows before the split's position.
func (s *splitReader) after(first int) (text string, args []any, skip rowSkipper, err error) {
	at := s.split.At
	if at.Rows == 0 {
		return "", nil, skip, nil
	}
	byCount := rowSkipper{rows: at.Rows}
	if len(at.Token) == 0 {
		return "", nil, byCount, nil
	}
	var p positionToken
	if err := json.Unmarshal(at.Token, &p); err != nil {
		return "", nil, skip, retry.Permanent(fmt.Errorf("position of split %s: %w", s.split.ID, err))
	}
	if s.t.checksummed && p.Key == nil {
		return "", nil, rowSkipper{rows: at.Rows, sum: &p.Sum}, nil
	}
	if s.sorted && len(p.Last) == len(s.order) {
		return "", nil, rowSkipper{rows: at.Rows, last: p.Last}, nil
	}
	if len(p.Key) != len(s.order) {
		return "", nil, skip, retry.Permanent(fmt.Errorf("position of split %s has %d key columns, the table's order %d; the table's key has changed", s.split.ID, len(p.Key), len(s.order)))
	}
	d := s.r.s.d
	if !d.Traits().RowComparisons && len(p.Key) > 1 && !slices.ContainsFunc(p.Key, func(k stored) bool { return k.v == nil }) {
		skip.same = p.Same
		for _, k := range p.Key {
			skip.key = append(skip.key, k.v)
		}
		text, args = s.notBefore(skip.key, first)
		return text, args, skip, nil
	}
	var left, right []string
	alone := ""
	for i, k := range p.Key {
		if k.v == nil { // comparisons with null are never true
			return "", nil, byCount, nil
		}
		skip.key = append(skip.key, k.v)
		left = append(left, "tmp."+d.Quote(s.order[i].name))
		if i == 0 && len(p.Key) > 1 { // MySQL uses an index only for the comparison of a single column
			alone = left[0] + " >= " + d.Compared(first, s.t.columnOf(s.order[0])) + " AND "
			args = append(args, k.v)
		}
		right = append(right, d.Compared(first+len(args), s.t.columnOf(s.order[i])))
		args = append(args, k.v)
	}
	skip.same = p.Same
	if f, ok := d.(dialect.Collator); ok && len(left) == 1 && s.order[0].typ.Kind == record.String && !s.t.unique {
		args = append(args, p.Key[0].v, p.Key[0].v)
		return fmt.Sprintf("%s >= %s AND (%s > %s OR %s >= %s)", left[0], right[0], left[0], d.Parameter(first+1), f.Exact(left[0]), f.Exact(d.Parameter(first+2))), args, skip, nil
	}
	if len(left) == 1 {
		return left[0] + " >= " + right[0], args, skip, nil
	}
	return alone + "(" + strings.Join(left, ", ") + ") >= (" + strings.Join(right, ", ") + ")", args, skip, nil
}

// spareRows are read for a preview in case some rows are rejected.
const spareRows = 100

// notBefore returns the condition (a, b) >= (1, 2) as comparisons of single columns.
func (s *splitReader) notBefore(key []driver.Value, first int) (text string, args []any) {
	d := s.r.s.d
	for i, v := range key {
		column := "tmp." + d.Quote(s.order[i].name)
		c := s.t.columnOf(s.order[i])
		text += column + " >= " + d.Compared(first+len(args), c)
		args = append(args, v)
		if i < len(key)-1 {
			text += " AND (" + column + " > " + d.Compared(first+len(args), c) + " OR "
			args = append(args, v)
		}
	}
	return text + strings.Repeat(")", len(key)-1), args
}

// scan runs the statement and passes on its rows in batches.
func (s *splitReader) scan(ctx context.Context, statement string, args []any, skip rowSkipper) (err error) {
	d := s.r.s.d
	done, err := s.r.db.Resource.Turn(ctx)
	if err != nil {
		return err
	}
	defer done()
	conn, end, err := s.connection(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, end(err == nil && !s.t.hasOwnQuery)) }()
	if p, ok := d.(dialect.IndexReader); ok && s.t.column != nil && !s.t.hasOwnQuery && len(args) > 0 {
		if err := p.PreferIndex(ctx, conn, s.t.path, s.t.column.name); err != nil {
			return err
		}
	}
	builder := array.NewRecordBuilder(memory.DefaultAllocator, s.t.schema.Arrow())
	defer builder.Release()
	rows, err := d.ReadRows(ctx, conn, statement, args, s.t.schema, builder)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()
	if s.t.times != nil {
		rows = s.t.times(ctx, conn, rows, s.r.task.Log)
	}
	f := s.newFiller(rows)
	began := time.Now()
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		switch err := rows.Next(); {
		case err == io.EOF && skip.last != nil && skip.rows > 0:
			return errResultChanged
		case err == io.EOF && skip.sum != nil && skip.rows > 0:
			return errTableChanged
		case err == io.EOF:
			_, err := s.flush(ctx, f)
			return err
		case err != nil:
			return dialect.Failed(d, err, statement)
		}
		if err := skip.check(f.key); err != nil {
			return err
		}
		if f.checksum != nil {
			f.checksum.add(rows)
			if skip.sum != nil && skip.rows == 1 && *skip.sum != f.checksum.sum {
				return errTableChanged
			}
		}
		if skip.covers(f.key) {
			continue
		}
		if f.rows == 0 {
			began = time.Now()
		}
		f.add()
		// Asking for the time costs a few percent, so a row that comes quickly after many others does not do it.
		late := (f.rows < 64 || f.rows%64 == 0) && time.Since(began) > maxWait/4
		if f.rows == s.r.task.MaxRows() || f.bytes >= plugin.BatchBytes || late {
			if more, err := s.flush(ctx, f); !more || err != nil {
				return err
			}
		}
	}
}

func (s *splitReader) flush(ctx context.Context, f *filler) (bool, error) {
	if f.rows == 0 {
		return true, nil
	}
	b, bad, err := f.batch(ctx)
	if err != nil {
		return false, err
	}
	return s.send(ctx, chunk{batch: b, bad: bad}), nil
}
