package table

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/foundation/retry"
)

// Changes are rows that a writer has stored, but that are not part of the table yet.
type Changes struct {
	Files []*datafile.File `json:"files,omitempty"`
	// Log is nil if the rows are appended. Otherwise it is the key log: a file with the key and the AddressField of each upsert and delete, in order.
	Log *datafile.File `json:"log,omitempty"`
	Key []int          `json:"key,omitempty"` // field IDs
}

// AddressField is the last column of a key log. Its values are an Address or NoRow.
var AddressField = ice.NestedField{ID: 2_000_000_000, Name: "_seikan_address", Type: ice.Int64Type{}, Required: true}

const (
	// smallDeletes is the number of rows up to which a position delete file is always merged into the next one.
	smallDeletes = 4096
	// maxEqualityRows is the size above which a key log is resolved to positions in any case, because readers keep equality deletes in memory.
	maxEqualityRows = 100_000
)

// deletion collects the rows to delete from some files.
type deletion struct {
	files []*datafile.File
	rows  []*datafile.Positions // by file; nil if there are none
}

func newDeletion(files []*datafile.File) deletion {
	return deletion{files, make([]*datafile.Positions, len(files))}
}

func (d deletion) add(row address) {
	if d.rows[row>>32] == nil {
		d.rows[row>>32] = datafile.NewPositions()
	}
	d.rows[row>>32].Set(uint64(uint32(row)))
}

// Merge applies changes that all have a log and the same key: only the last row of each key remains, in whichever partition. The old rows are
// found now and not when the changes were written, because compaction moves them. With equality, readers find them instead.
func (e *Edit) Merge(ctx context.Context, changes []Changes, equality bool) error {
	key, err := e.Table.KeyFields(changes[0].Key)
	if err != nil {
		return err
	}
	old, _, err := e.live(ctx)
	if err != nil {
		return err
	}
	old = slices.DeleteFunc(old, func(f *datafile.File) bool {
		return !slices.ContainsFunc(changes, func(c Changes) bool { return c.Log.MayOverlap(f, key) })
	})
	committed := func(f *datafile.File) bool { return e.origin[f] != "" }
	if equality && e.Table.Spec(e.Table.SpecID).IsUnpartitioned() && logged(changes) <= maxEqualityRows && slices.ContainsFunc(old, committed) {
		old = slices.DeleteFunc(old, committed)
		err = e.deleteEqual(ctx, changes, key)
		if err != nil {
			return err
		}
	}
	all := slices.Clone(old)
	for _, c := range changes {
		all = append(all, c.Files...)
		e.Add(c.Files...)
	}
	d := newDeletion(all)
	err = e.join(ctx, changes, old, key, &join{superseded: d.add, stored: func(row address, changed bool) {
		if changed {
			d.add(row)
		}
	}})
	if err != nil {
		return err
	}
	return e.deleteRows(ctx, d)
}

// Retain deletes the rows whose keys are in none of the logs.
func (e *Edit) Retain(ctx context.Context, changes []Changes) error {
	if len(changes) == 0 {
		return e.Clear(ctx)
	}
	if slices.ContainsFunc(changes, func(c Changes) bool { return c.Log == nil || !slices.Equal(c.Key, changes[0].Key) }) {
		return retry.Permanent(errors.New("the key of the table has changed during its resync; start the job again without a restore"))
	}
	key, err := e.Table.KeyFields(changes[0].Key)
	if err != nil {
		return err
	}
	all, _, err := e.live(ctx)
	if err != nil {
		return err
	}
	d := newDeletion(all)
	err = e.join(ctx, changes, all, key, &join{superseded: func(address) {}, stored: func(row address, changed bool) {
		if !changed {
			d.add(row)
		}
	}})
	if err != nil {
		return err
	}
	return e.deleteRows(ctx, d)
}

func logged(changes []Changes) (rows int64) {
	for _, c := range changes {
		rows += c.Log.Rows
	}
	return rows
}

// join runs j. Its addresses number the stored files first, and then those of the changes.
func (e *Edit) join(ctx context.Context, changes []Changes, stored []*datafile.File, key []ice.NestedField, j *join) error {
	defer j.close()
	err, first := j.open(logged(changes), keysInMemory), len(stored)
	for i := 0; i < len(changes) && err == nil; i++ {
		err = datafile.Scan(ctx, e.Table, changes[i].Log, append(slices.Clip(key), AddressField), func(_ int64, columns []arrow.Array) error {
			addresses := columns[len(key)].(*array.Int64).Int64Values()
			for row, k := range datafile.Keys(columns[:len(key)]) {
				at := addresses[row]
				if at != NoRow {
					at += Address(first, 0)
				}
				j.add(k, address(at), true)
			}
			return j.err
		})
		first += len(changes[i].Files)
	}
	for i := 0; i < len(stored) && err == nil; i++ {
		if stored[i].Rows > math.MaxUint32 {
			return retry.Permanent(fmt.Errorf("%s has more than %d rows; rewrite it as smaller files", stored[i].Path, uint32(math.MaxUint32)))
		}
		err = datafile.Scan(ctx, e.Table, stored[i], key, func(position int64, columns []arrow.Array) error {
			for row, k := range datafile.Keys(columns) {
				j.add(k, address(Address(i, position+int64(row))), false)
			}
			return j.err
		})
	}
	if err != nil {
		return err
	}
	return j.finish(ctx)
}

func (e *Edit) deleteEqual(ctx context.Context, changes []Changes, key []ice.NestedField) error {
	required := slices.Clone(key)
	for i := range required {
		required[i].Required = true
	}
	f := datafile.File{Path: e.NewLocation(e.Table.DataDir(), "-deletes.parquet"), Content: ice.EntryContentEqDeletes, Spec: e.Table.SpecID, EqualityIDs: datafile.IDs(key)}
	w, err := datafile.Create(ctx, e.Table, f, required)
	if err != nil {
		return err
	}
	defer w.Abort()
	for _, c := range changes {
		if err := datafile.Scan(ctx, e.Table, c.Log, key, func(_ int64, columns []arrow.Array) error { return w.Write(columns...) }); err != nil {
			return err
		}
	}
	e.Add(w.File)
	return w.Close()
}

func isEquality(f *datafile.File) bool { return f.Content == ice.EntryContentEqDeletes }

func (e *Edit) deleteRows(ctx context.Context, d deletion) error {
	_, deletes, err := e.live(ctx)
	index := datafile.NewDeletes(e.Table, slices.DeleteFunc(deletes, isEquality))
	for i := 0; i < len(d.files) && err == nil; i++ {
		if d.rows[i] != nil {
			err = e.deleteFrom(ctx, index, d.files[i], d.rows[i])
		}
	}
	return err
}

// deleteFrom writes a delete file for one data file. A vector replaces all earlier ones. A position delete file absorbs those that are
// not much larger, which keeps their number logarithmic.
func (e *Edit) deleteFrom(ctx context.Context, index *datafile.Deletes, data *datafile.File, rows *datafile.Positions) error {
	vector, earlier := e.Table.Version >= 3, index.For(data)
	slices.SortFunc(earlier, func(a, b *datafile.File) int { return cmp.Compare(a.Rows, b.Rows) })
	all := datafile.NewPositions()
	content := datafile.NewPositions()
	size := rows.Cardinality()
	var absorbed []*datafile.File
	for i, f := range earlier {
		deleted, err := index.Read(ctx, data, earlier[i:i+1])
		if err != nil {
			return err
		}
		all.Or(deleted)
		if vector || (f.Target != "" && f.Rows <= max(smallDeletes, 4*size)) {
			content.Or(deleted)
			if f.Target != "" {
				absorbed, size = append(absorbed, f), size+f.Rows
			}
		}
	}
	before := all.Cardinality()
	for position := range rows.Positions() {
		if !all.Contains(position) {
			content.Set(position)
		}
	}
	all.Or(rows)
	switch all.Cardinality() {
	case before:
		return nil
	case data.Rows:
		e.remove(data)
		return nil
	}
	write, suffix := datafile.WritePositions, "-deletes.parquet"
	if vector {
		write, suffix = datafile.WriteVector, "-deletes.puffin"
	}
	f, err := write(ctx, e.Table, e.NewLocation(e.Table.DataDir(), suffix), data, content)
	if err == nil {
		e.remove(absorbed...)
		e.Add(f)
	}
	return err
}
