package datafile

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/foundation/retry"
)

// maxEqualityDeletes limits the keys that a Deletes holds in memory, at about 50 bytes each.
const maxEqualityDeletes = 10_000_000

// Deletes finds the deleted rows of a snapshot's data files. It is not safe for concurrent use.
type Deletes struct {
	table   *catalog.Table
	byScope map[string][]*File

	// Delete files that apply to several data files are read once.
	positions map[*File]map[string]*Positions
	loaded    map[*File]bool
	keys      map[string]map[Key]int64 // by scope and columns: the highest sequence number that deletes a key
	held      int64
}

// NewDeletes indexes the delete files among files.
func NewDeletes(t *catalog.Table, files []*File) *Deletes {
	d := &Deletes{table: t, byScope: map[string][]*File{}, positions: map[*File]map[string]*Positions{}, loaded: map[*File]bool{}, keys: map[string]map[Key]int64{}}
	for _, f := range files {
		if f.Content != ice.EntryContentData {
			scope := d.scope(f)
			d.byScope[scope] = append(d.byScope[scope], f)
		}
	}
	return d
}

// scope returns the data file or the partition to which a delete file applies, or "" for the whole table.
func (d *Deletes) scope(f *File) string {
	if f.Content == ice.EntryContentEqDeletes && d.table.Spec(f.Spec).IsUnpartitioned() {
		return ""
	}
	return cmp.Or(f.Target, f.PartitionKey())
}

// For returns the delete files that apply to a data file.
func (d *Deletes) For(data *File) []*File {
	return slices.DeleteFunc(slices.Concat(d.byScope[data.Path], d.byScope[data.PartitionKey()], d.byScope[""]), func(f *File) bool {
		return f.Sequence < data.Sequence || (f.Sequence == data.Sequence && f.Content == ice.EntryContentEqDeletes)
	})
}

// Read returns the rows of a data file that some of its delete files delete. If these have equality deletes, they must have all of them.
func (d *Deletes) Read(ctx context.Context, data *File, files []*File) (_ *Positions, err error) {
	if d.held > maxEqualityDeletes/10 && !slices.ContainsFunc(files, func(f *File) bool { return d.loaded[f] }) { // the keys are of other partitions
		d.loaded = map[*File]bool{}
		d.keys = map[string]map[Key]int64{}
		d.held = 0
	}
	out, compared := NewPositions(), map[string][]ice.NestedField{}
	for _, f := range files {
		if f.Content == ice.EntryContentEqDeletes {
			group := fmt.Sprint(d.scope(f), f.EqualityIDs)
			if compared[group], err = d.table.KeyFields(f.EqualityIDs); err == nil && !d.loaded[f] {
				err = d.loadKeys(ctx, f, group, compared[group])
			}
		} else {
			err = d.addPositions(ctx, f, data, out)
		}
		if err != nil {
			return nil, err
		}
	}
	for group, fields := range compared {
		deleted := d.keys[group]
		err := Scan(ctx, d.table, data, fields, func(position int64, columns []arrow.Array) error {
			for row, key := range Keys(columns) {
				if deleted[key] > data.Sequence {
					out.Set(uint64(position) + uint64(row))
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (d *Deletes) addPositions(ctx context.Context, f, data *File, to *Positions) (err error) {
	byPath := d.positions[f]
	if byPath == nil {
		if byPath, err = ReadPositions(ctx, d.table, f); err == nil && f.Target == "" {
			d.positions[f] = byPath
		}
	}
	if rows := byPath[data.Path]; rows != nil {
		to.Or(rows)
	}
	return err
}

func (d *Deletes) loadKeys(ctx context.Context, f *File, group string, fields []ice.NestedField) error {
	d.held += f.Rows
	if d.held > maxEqualityDeletes {
		return retry.Permanent(fmt.Errorf("more than %d equality deletes apply to one partition; compact the table first", maxEqualityDeletes))
	}
	if d.keys[group] == nil {
		d.keys[group] = map[Key]int64{}
	}
	deleted := d.keys[group]
	err := Scan(ctx, d.table, f, fields, func(_ int64, columns []arrow.Array) error {
		for _, key := range Keys(columns) {
			deleted[key] = max(deleted[key], f.Sequence)
		}
		return nil
	})
	d.loaded[f] = err == nil
	return err
}
