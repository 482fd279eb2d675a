package sink

import (
	"context"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

// NameOf implements plugin.TableNamer.
func (s *sink) NameOf(string) (system, name string) {
	path := s.Path
	if s.own != nil {
		path, _, _, _ = s.own.inserts(s.Dialect, len(s.Input.Columns))
	}
	return s.c.NameOf(s.Dialect, path)
}

// Replaces implements plugin.DataReplacer.
func (s *sink) Replaces(context.Context) []plugin.Dataset {
	if s.own != nil || !s.modes.Deletes() {
		return nil
	}
	return []plugin.Dataset{s.c.Dataset(s.Dialect, s.Path)}
}

// DeletesFirst implements plugin.DataReplacer.
func (s *sink) DeletesFirst(ctx context.Context) plugin.Obstacle {
	switch {
	case s.stages() || len(s.Replaces(ctx)) == 0:
	case dialect.IsBridged(s.Dialect):
		return s.switcher.DeletesFirst(ctx)
	case len(s.Impact(ctx).Deletes) > 0:
		return savemode.CustomSQLObstacle
	}
	return plugin.Obstacle{}
}
