package task

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// addCells gives a row that a transform before a mask rejects its cells, so that only the masked ones are withheld.
func (t *transform) addCells(row *plugin.DirtyRow) {
	b := t.current
	if t.exposure == nil || b == nil {
		return
	}
	for i := range b.Rows() {
		if b.Ordinal(i)-1 != row.At.Rows {
			continue
		}
		row.Cells = plugin.CellsOf(b.Schema, func(column int) string { return b.Data.Column(column).ValueStr(i) })
		return
	}
}

// withoutValues returns an error of Apply that is safe to show. A transform may add the row to the error of Task.Dirty.
func (t *transform) withoutValues(err error) error {
	table := t.current.Schema.Table()
	if !t.exposure.Has(table) || errors.Is(err, context.Canceled) {
		return err
	}
	if rejected, ok := errors.AsType[rejectedError](err); ok {
		return retry.Permanent(rejected)
	}
	if t.tables[t.node.Find(table)].Masker != nil { // it never quotes a value
		return err
	}
	return t.exposure.Withhold(err)
}

// checkMasksFollow returns an error if changes rename a masked column to a name that next does not mask. Opening next does not
// notice that if another column has taken the old name.
func checkMasksFollow(next plugin.ResolvedTransform, changes []record.ColumnChange) error {
	masker := next.Masker
	if masker == nil {
		return nil
	}
	masks := masker.Masks()
	for _, m := range masks {
		name := schemadiff.NameAfter(m.Column, changes)
		if name != "" && !slices.ContainsFunc(masks, func(other plugin.Mask) bool { return other.Column == name }) {
			return fmt.Errorf("the masked column %s was renamed to %s, which has no mask", m.Column, name)
		}
	}
	return nil
}
