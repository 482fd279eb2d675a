package source

import (
	"bytes"
	"database/sql/driver"
	"encoding/json"
	"slices"

	"seikan/engine/connector/framework/rowname"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// filler builds batches from the rows of a query.
type filler struct {
	owner   *splitReader
	reader  dialect.RowReader
	keeper  dialect.KeyKeeper      // nil if the reader is none
	skipper dialect.SkippingReader // likewise
	runs    dialect.RunReader      // likewise, or if each row must be looked at
	keys    []int                  // indexes of the order columns

	// The current batch.
	rows  int
	bytes int
	drop  []int // indexes of the invalid rows
	bad   []plugin.DirtyRow
	at    record.Position // where the batch begins
	token positionToken   // of at

	// The order columns of the last row. A keeper saves them without allocating, and batch converts them.
	last        []driver.Value
	kept        [][]byte // in the keeper's form
	spare       []byte   // a buffer for the keeper
	keptIsNewer bool     // last is outdated
	same        int64    // number of rows up to the last one that have these values

	checksum *checksum // nil unless the table has one
	watched  []watchedKey
	selector *rowSelector // nil if all rows are delivered
}

func (s *splitReader) newFiller(reader dialect.RowReader) (_ *filler, err error) {
	f := &filler{owner: s, reader: reader, at: s.split.At}
	f.last = make([]driver.Value, len(s.order))
	f.kept = make([][]byte, len(s.order))
	abilities := dialect.ResolveReader(reader)
	f.keeper = abilities.KeyKeeper
	f.skipper = abilities.SkippingReader
	if s.table.checksummed {
		f.checksum = &checksum{keeper: f.keeper, columns: len(s.table.schema.Columns)}
	}
	f.watched = s.table.watchedKeys()
	if s.stop == nil && f.checksum == nil && len(f.watched) == 0 {
		f.runs = abilities.RunReader
	}
	for _, column := range s.order {
		f.keys = append(f.keys, column.index)
	}
	var p positionToken
	if len(s.split.At.Token) > 0 && json.Unmarshal(s.split.At.Token, &p) == nil && len(p.Key) == len(f.last) {
		for i, k := range p.Key {
			f.last[i] = k.v
		}
		f.same = p.Same
		f.token = p
	}
	if s.rereadsTies {
		f.same = 0
	}
	f.selector, err = newRowSelector(s.selection, s.table.schema, p.Selected)
	return f, err
}

func (f *filler) key(i int) driver.Value { return f.reader.Key(f.owner.order[i].index) }

// add appends the reader's current row to the batch. skipped is the result of skippedRow.
func (f *filler) add(skipped *dialect.SkippedRow) {
	size, wrong := f.reader.Add()
	f.bytes += size
	if f.keyChanged() {
		f.same = 0
	}
	f.same++
	f.rows++
	switch {
	case skipped != nil:
		f.rejectSkipped(skipped)
	case wrong != nil:
		f.rejectInvalid(wrong)
	default:
		f.watchKeys()
	}
}

// addRun appends the next rows that the reader has at hand, until the batch is full, and reports whether there were any. It follows add.
func (f *filler) addRun(maxRows int) bool {
	if f.runs == nil || f.owner.filling.release != nil { // a large row ends its batch
		return false
	}
	before := f.rows
	run := f.runs.AddRun(dialect.RunRequest{Rows: maxRows - f.rows, Bytes: plugin.BatchBytes - f.bytes, Keys: f.keys, Invalid: func(row int, wrong error) {
		f.rows = before + row + 1
		f.rejectInvalid(wrong)
	}})
	if run.Rows == 0 {
		return false
	}
	f.rows = before + run.Rows
	f.bytes += run.Bytes
	if f.keyChanged() || run.Same < run.Rows {
		f.same = 0
	}
	f.same += int64(run.Same)
	return true
}

// rejectInvalid marks the last row, which is the reader's current one, as having a wrong value.
func (f *filler) rejectInvalid(wrong error) {
	schema := f.owner.table.schema
	row := rowname.Row{Schema: schema, Key: schemadiff.Key(schema), Text: f.reader.Text}
	f.reject(row.Name(wrong), f.reader.Text)
}

// reject marks the last row as invalid.
func (f *filler) reject(reason error, text func(column int) string) {
	table := f.owner.table.schema.Table()
	f.drop = append(f.drop, f.rows-1)
	cells := plugin.CellsOf(f.owner.table.schema, text)
	f.bad = append(f.bad, plugin.DirtyRow{
		Raw:   cells.Text(),
		Cells: cells,
		Err:   retry.Permanent(advice.Errorf("table %s, %w", advice.Table(table), reason)),
		Table: table,
		Split: f.owner.split.ID,
		At:    record.Position{Rows: f.at.Rows + int64(f.rows)},
	})
}

// keyChanged remembers the order columns of the row, and reports whether they differ from those of the row before.
func (f *filler) keyChanged() bool {
	moved := f.same == 0
	if f.keeper == nil || f.rows == 0 {
		for i, last := range f.last {
			f.last[i] = f.key(i)
			moved = moved || !equal(last, f.last[i])
		}
	}
	if f.keeper == nil {
		return moved
	}
	for i, last := range f.kept {
		v := f.keeper.Keep(f.owner.order[i].index, f.spare)
		if f.rows > 0 && ((v == nil) != (last == nil) || !bytes.Equal(v, last)) {
			moved = true
		}
		f.kept[i] = v
		if v != nil {
			f.spare = last
		}
	}
	f.keptIsNewer = true
	return moved
}

// batch returns the current batch and starts a new one.
func (f *filler) batch() (*record.Batch, []plugin.DirtyRow, error) {
	if f.keptIsNewer {
		for i, v := range f.kept {
			f.last[i] = f.keeper.Kept(f.owner.order[i].index, v)
		}
		f.keptIsNewer = false
	}
	b := record.NewBatch(f.owner.table.schema, f.reader.Batch())
	b.From = f.at
	b.To = record.Position{Rows: f.at.Rows + int64(f.rows), Uncertain: f.owner.uncertain}
	keep := f.keptRows(b)
	if p := f.position(b); p != nil {
		if f.selector != nil {
			p.Selected = new(f.selector.selectionState)
		}
		token, err := json.Marshal(p)
		if err != nil {
			b.Release()
			return nil, nil, err
		}
		f.token = *p
		b.To.Token = token
	}
	if keep != nil {
		valid, err := record.Filter(b, keep)
		b.Release()
		if err != nil {
			return nil, nil, err
		}
		b = valid
	}
	bad := f.bad
	f.at = b.To
	f.rows = 0
	f.bytes = 0
	f.drop = f.drop[:0]
	f.bad = nil
	return b, bad, nil
}

// position returns what a reader needs to continue after the rows of a batch. It is nil if the number of rows is enough.
func (f *filler) position(b *record.Batch) *positionToken {
	if len(f.last) == 0 && f.checksum == nil {
		return nil
	}
	values := make([]storedValue, len(f.last))
	for i, v := range f.last {
		values[i] = storedValue{v}
	}
	switch {
	case f.owner.sorted:
		return &positionToken{Last: values, Same: f.same, Snapshots: f.owner.snapshots}
	case len(values) == 0:
		return &positionToken{Sum: f.checksum.sum, Snapshots: f.owner.snapshots}
	}
	out := &positionToken{Key: values, Same: f.same, Snapshots: f.owner.snapshots}
	continuesTies := f.same > int64(f.rows)
	switch {
	case !f.owner.countsTies(values) || f.owner.uncertain:
	case !continuesTies:
		out.Ties = sumOfLast(b.Data, f.same)
	case f.token.Ties != 0:
		out.Ties = f.token.Ties + sumOfLast(b.Data, f.same)
	}
	return out
}

// hasKey reports whether the reader's current row has these order columns.
func (f *filler) hasKey(key []storedValue) bool {
	for i, k := range key {
		if !equal(k.v, f.key(i)) {
			return false
		}
	}
	return true
}

// keptRows returns for each row of the batch whether it is selected and valid, or nil if all are. Only selected rows are rejected.
func (f *filler) keptRows(b *record.Batch) []bool {
	var keep []bool
	switch {
	case f.selector != nil:
		keep = f.selector.selects(b.Data)
	case len(f.drop) > 0:
		keep = slices.Repeat([]bool{true}, f.rows)
	}
	var bad []plugin.DirtyRow
	for k, i := range f.drop {
		if keep[i] {
			bad = append(bad, f.bad[k])
		}
		keep[i] = false
	}
	f.bad = bad
	return keep
}
