package cdc

import (
	"context"
	"errors"

	"seikan/engine/plugin"
)

// Snapshot implements plugin.SnapshotSource.
func (s *source) Snapshot(ctx context.Context) (plugin.Source, error) {
	if c := plugin.ResolveSource(s.capture).SnapshotSource; c != nil && s.records == nil {
		return c.Snapshot(ctx)
	}
	return nil, errors.New("the tables cannot be read separately from their changes")
}

// NameOf implements plugin.TableNamer.
func (s *source) NameOf(table string) (system, name string) {
	if named := plugin.ResolveSource(s.capture).TableNamer; named != nil {
		return named.NameOf(table)
	}
	return "", table
}
