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
