package sqlite

import (
	"context"
	"database/sql"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Triggers implements dialect.Native. SQLite cannot disable a trigger, but it can drop and create one in a transaction.
func (d files) Triggers(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]dialect.TableTrigger, error) {
	positions := map[string][]int{}
	for i, path := range tables {
		name := strings.ToLower(path.Table)
		positions[name] = append(positions[name], i)
	}
	const list = `SELECT tbl_name, name, sql, tbl_name COLLATE NOCASE IN (SELECT name FROM sqlite_schema WHERE type = 'view')
FROM sqlite_schema WHERE type = 'trigger' ORDER BY rowid`
	var out []dialect.TableTrigger
	err := dialect.Texts(ctx, conn, d, list, nil, func(row []string) {
		t := dialect.TableTrigger{Kind: dialect.Trigger, Name: row[1], Fires: true}
		if ofView := row[3] == "1"; !ofView { // a view cannot be written without its triggers
			t.Suspend = "DROP TRIGGER " + d.Quote(t.Name)
			t.Resume = row[2]
		}
		for _, position := range positions[strings.ToLower(row[0])] {
			t.Table = position
			out = append(out, t)
		}
	})
	return out, err
}

// TriggerTexts implements dialect.Native. It omits the triggers of views, which are the only way to write them.
func (d files) TriggerTexts(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (out []dialect.TriggerText, _ error) {
	triggers, err := d.Triggers(ctx, conn, tables)
	for _, t := range triggers {
		if t.Resume != "" {
			out = append(out, dialect.TriggerText{Table: t.Table, Name: t.Name, SQL: t.Resume})
		}
	}
	return out, err
}
