package verify

import (
	"context"
	"fmt"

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
