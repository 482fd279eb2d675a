package cdc

import (
	"context"
	"errors"

	"seikan/engine/plugin"
)

// Now implements plugin.Current.
func (s *source) Now(ctx context.Context) (plugin.Source, error) {
	if c, ok := s.capture.(plugin.Current); ok && s.records == nil {
		return c.Now(ctx)
	}
	return nil, errors.New("the tables cannot be read apart from their changes")
}

// NameOf implements plugin.Named.
func (s *source) NameOf(table string) (system, name string) {
	if named, ok := s.capture.(plugin.Named); ok {
		return named.NameOf(table)
	}
	return "", table
}
