package sink

import (
	"context"

	"seikan/engine/plugin"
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
