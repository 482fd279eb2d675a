package verify

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/plugin"
)

// sourceTable is a table whose rows reach a target.
type sourceTable struct {
	source plugin.Source
	name   string
}

// checkAllRowsVisible fails if the sources of a target may hide rows, which would be taken for deleted ones.
func (t *target) checkAllRowsVisible(ctx context.Context) error {
	for _, from := range t.from {
		if r := plugin.ResolveSource(from.source).Selector; r != nil {
			if err := r.CheckAllRowsVisible(ctx, from.name); err != nil {
				return fmt.Errorf("cannot see all rows of the source: %w", err)
			}
		}
	}
	return nil
}

// findUndecodable sets Result.Undecodable.
func (t *target) findUndecodable(ctx context.Context) error {
	stored := t.source.Tables()[0]
	var inSource, inTarget []string
	for i, c := range t.table.columns {
		inSource = append(inSource, c.name)
		if at := t.table.target.index[i]; at < len(stored.Columns) { // a folder without files has no columns
			inTarget = append(inTarget, stored.Columns[at].Name)
		}
	}
	var all []string
	search := func(from sourceTable, columns []string) error {
		selector := plugin.ResolveSource(from.source).Selector
		if selector == nil {
			return nil
		}
		found, err := selector.UndecodableColumns(ctx, from.name, columns)
		all = append(all, found...)
		return err
	}
	for _, from := range t.from {
		if err := search(from, inSource); err != nil {
			return err
		}
	}
	err := search(sourceTable{t.source, stored.Table()}, inTarget)
	slices.Sort(all)
	t.table.undecodable = slices.Compact(all)
	return err
}
