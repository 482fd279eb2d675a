package source

import (
	"bytes"
	"context"
	"database/sql/driver"
	"encoding/json"
	"fmt"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// filler builds batches from the rows of a query.
type filler struct {
	s      *splitReader
	reader dialect.RowReader
	keeper dialect.KeyKeeper // nil if the reader is none
	rows   int
	bytes  int
	drop   []int // invalid rows of the batch
	bad    []plugin.DirtyRow
	at     record.Position
	last   []driver.Value // order columns of the last row, or of the last one of the batch before if kept has newer ones
	kept   [][]byte       // those of the last row, by keeper
	spare  []byte
	newer  bool
	same   int64

	checksum *checksum // nil unless the table has one
	watched  []watchedKey
}

func (s *splitReader) newFiller(reader dialect.RowReader) *filler {
	f := &filler{s: s, reader: reader, at: s.split.At, last: make([]driver.Value, len(s.order)), kept: make([][]byte, len(s.order))}
	f.keeper, _ = reader.(dialect.KeyKeeper)
	if s.t.checksummed {
		f.checksum = &checksum{columns: len(s.t.schema.Columns)}
	}
	f.watched = s.t.watchedKeys()
	var p positionToken
	if len(s.split.At.Token) > 0 && json.Unmarshal(s.split.At.Token, &p) == nil && len(p.Key) == len(f.last) {
		for i, k := range p.Key {
			f.last[i] = k.v
		}
		f.same = p.Same
	}
	return f
}

func (f *filler) key(i int) driver.Value { return f.reader.Key(f.s.order[i].index) }

func (f *filler) add() {
	size, wrong := f.reader.Add()
	f.bytes += size
	if f.moved() {
		f.same = 0
	}
	f.same++
	f.rows++
	if wrong == nil {
		f.watchKeys()
	} else {
		wrong = fmt.Errorf("table %s, %w", f.s.t.schema.Table(), wrong)
		f.drop = append(f.drop, f.rows-1)
		f.bad = append(f.bad, plugin.DirtyRow{Raw: f.text(), Err: retry.Permanent(wrong), Table: f.s.t.schema.Table(),
			Split: f.s.split.ID, At: record.Position{Rows: f.at.Rows + int64(f.rows)}})
	}
}

// moved remembers the order columns of the row, and reports whether they differ from those of the row before.
func (f *filler) moved() bool {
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
		v := f.keeper.Keep(f.s.order[i].index, f.spare)
		if f.rows > 0 && ((v == nil) != (last == nil) || !bytes.Equal(v, last)) {
			moved = true
		}
		f.kept[i] = v
		if v != nil {
			f.spare = last
		}
	}
	f.newer = true
	return moved
}

// text formats the row for the report of a rejected row.
func (f *filler) text() []byte {
	var out []byte
	for i, c := range f.s.t.schema.Columns {
		if i > 0 {
			out = append(out, ", "...)
		}
		out = fmt.Appendf(out, "%s = %s", c.Name, f.reader.Text(i))
	}
	return out
}

// batch returns the current batch and starts a new one.
func (f *filler) batch(ctx context.Context) (*record.Batch, []plugin.DirtyRow, error) {
	if f.newer {
		for i, v := range f.kept {
			f.last[i] = f.keeper.Kept(f.s.order[i].index, v)
		}
		f.newer = false
	}
	b := record.NewBatch(f.s.t.schema, f.reader.Batch())
	b.From = f.at
	b.To = record.Position{Rows: f.at.Rows + int64(f.rows)}
	if len(f.last) > 0 || f.checksum != nil {
		p := positionToken{Key: make([]stored, len(f.last)), Same: f.same, Snapshots: f.s.snapshots}
		for i, v := range f.last {
			p.Key[i] = stored{v}
		}
		if f.s.sorted {
			p.Key, p.Last = nil, p.Key
		} else if len(f.last) == 0 {
			p = positionToken{Sum: f.checksum.sum, Snapshots: f.s.snapshots}
		}
		token, err := json.Marshal(p)
		if err != nil {
			b.Release()
			return nil, nil, err
		}
		b.To.Token = token
	}
	bad := f.bad
	if len(f.drop) > 0 {
		keep := make([]bool, f.rows)
		for i := range keep {
			keep[i] = true
		}
		for _, i := range f.drop {
			keep[i] = false
		}
		filtered, err := record.Filter(b, keep)
		b.Release()
		if err != nil {
			return nil, nil, err
		}
		b = filtered
	}
	f.at = b.To
	f.rows = 0
	f.bytes = 0
	f.drop = f.drop[:0]
	f.bad = nil
	return b, bad, nil
}
