package source

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// TriggerNames returns the names of the triggers that the stored tables have now, by table. It returns nil if the
// dialect cannot read them.
func (s *Source) TriggerNames(ctx context.Context) (map[string][]string, error) {
	d := s.dialect.Abilities().Native
	if d == nil {
		return nil, nil
	}
	var tables []string
	var paths []record.TablePath
	for _, t := range s.tables {
		if t.info != nil {
			tables = append(tables, t.schema.Table())
			paths = append(paths, t.path)
		}
	}
	names := map[string][]string{}
	err := (&Connection{s.config}).Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		triggers, err := d.Triggers(ctx, conn, paths)
		for _, t := range triggers {
			if t.Kind == dialect.Trigger {
				names[tables[t.Table]] = append(names[tables[t.Table]], t.Name)
			}
		}
		return err
	})
	return names, err
}
