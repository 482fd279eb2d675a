package verify

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// deleteByOwnKeys deletes some rows of the target by keys in the target's types, which hold what those of the source may not.
func (t *target) deleteByOwnKeys(ctx context.Context, task plugin.Task, b *record.Batch, keep []bool) (err error) {
	input, ok := t.table.withTargetKeys(t.input, b.Schema)
	if !ok || t.deletingSink == nil {
		return errUnwritableKey
	}
	deletes, err := t.table.deletes(input, b, keep)
	if err != nil {
		return err
	}
	defer deletes.Release()
	sink, err := t.deletingSink(input)
	if err != nil {
		return err
	}
	w, err := plugin.OpenWriter(ctx, sink, task, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.Close()) }()
	if err := w.Write(ctx, 0, deletes); err != nil {
		return err
	}
	_, err = w.Prepare(ctx, record.Barrier{})
	return err
}

// withTargetKeys returns the input with the key columns as they are read from the target. It returns false if a sink might
// take one of their values for another.
func (t *Table) withTargetKeys(input, stored *record.Schema) (*record.Schema, bool) {
	columns := slices.Clone(input.Columns)
	for i, c := range t.columns {
		if !c.key {
			continue
		}
		read := stored.Columns[t.target.index[i]]
		kind := read.Type.Kind
		isPlain := kind.Numeric() || kind == record.String || kind == record.Date || (kind == record.Timestamp && read.Zone == nil)
		if !isPlain || c.binaryUUID || t.target.literals[i] != nil {
			return nil, false
		}
		columns[t.source.index[i]] = record.Column{Name: c.name, Type: read.Type}
	}
	return input.WithColumns(columns).Freeze(), true
}
