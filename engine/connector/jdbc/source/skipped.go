package source

import (
	"context"

	"seikan/engine/foundation/notekey"
)

// PicksUp reports whether a pattern has found a table that each run reads in full, while other tables have cursors. Its only sink may
// have it left out with notekey.SkippedTable.
func (s *Source) PicksUp(table string) bool {
	t, err := s.find(table)
	return err == nil && t.matched && !t.onlyNew && s.Traits().OnlyNew
}

// skipTables marks the tables as done that their sink does not take.
func (e *enumerator) skipTables(ctx context.Context) error {
	if e.task.Notes == nil || !e.source.Traits().OnlyNew {
		return nil
	}
	for _, t := range e.source.tables {
		name := t.schema.Table()
		if !t.matched || t.onlyNew || e.task.Targets().Upserts(name) {
			continue
		}
		note, err := e.task.Notes.Get(ctx, notekey.SkippedTable(e.task.Pipeline, name))
		if err != nil {
			return err
		}
		if note != "" {
			e.done[name] = true
		}
	}
	return nil
}
