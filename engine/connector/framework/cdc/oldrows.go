package cdc

import (
	"context"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// PartialLog is a Database whose log may lack values. See plugin.ChangeSource.
type PartialLog interface {
	// OldRows describes those of the tables whose deletes and old rows lack columns, by name.
	OldRows(ctx context.Context, tables []*record.Schema) (map[string]plugin.OldRows, error)
	// OmitUnchanged allows Event.Unchanged for some tables, as long as they have the same keys.
	OmitUnchanged(tables []*record.Schema)
}

// OldRows implements plugin.ChangeSource.
func (s *source) OldRows(ctx context.Context) (map[string]plugin.OldRows, error) {
	if db, ok := s.db.(PartialLog); ok {
		return db.OldRows(ctx, s.visible)
	}
	return nil, nil
}

// OmitUnchanged implements plugin.ChangeSource. Unless the job copies the tables first, the target may lack the row that an update changes.
func (s *source) OmitUnchanged(tables []string) {
	if s.start != nil || s.records != nil {
		return
	}
	s.partial = tables
	db, ok := s.db.(PartialLog)
	if !ok {
		return
	}
	var planned []*record.Schema
	for _, name := range tables {
		planned = append(planned, s.planned[name])
	}
	db.OmitUnchanged(planned)
}
