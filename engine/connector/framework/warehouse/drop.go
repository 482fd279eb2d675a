package warehouse

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// FindDrop implements plugin.Dropper.
func (s *Sink) FindDrop(ctx context.Context, column string) (plugin.Drop, error) {
	t, err := s.Server.Describe(ctx, s.Path)
	if err != nil || t == nil {
		return plugin.Drop{}, err
	}
	table := QuoteTable(s.Server, s.Path)
	if column == "" {
		return plugin.Drop{Statement: "DROP TABLE " + table, Do: target{s}.Drop}, nil
	}
	stored := t.Find(column)
	if stored == nil {
		return plugin.Drop{}, nil
	}
	drop := plugin.Drop{Statement: "ALTER TABLE " + table + " DROP COLUMN " + s.Server.Quote(stored.Name)}
	if slices.Contains(t.Key, stored.Name) {
		return drop, retry.Permanent(fmt.Errorf("column %s is part of the table's key", stored.Name))
	}
	drop.Do = func(ctx context.Context) error {
		return s.Server.Alter(ctx, t, Alteration{Kind: record.DropColumn, Column: stored.Name})
	}
	return drop, nil
}
