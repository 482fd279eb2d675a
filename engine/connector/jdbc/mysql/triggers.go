package mysql

import (
	"cmp"
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Triggers implements dialect.Native. No trigger can be suspended: the server cannot disable one, and DROP TRIGGER
// is not part of a transaction.
func (d server) Triggers(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]dialect.TableTrigger, error) {
	find, err := d.finder(ctx, conn, tables)
	if err != nil {
		return nil, err
	}
	const list = "SELECT event_object_schema, event_object_table, trigger_name FROM information_schema.triggers " +
		"WHERE event_object_schema = ? ORDER BY 2, 3"
	var out []dialect.TableTrigger
	asked := map[string]bool{}
	for _, path := range tables {
		database := cmp.Or(path.Database, path.Schema, d.target.Database)
		if asked[database] {
			continue
		}
		asked[database] = true
		err := dialect.Texts(ctx, conn, d, list, []any{database}, func(row []string) {
			if n := find(row[0], row[1]); n != dialect.Outside {
				out = append(out, dialect.TableTrigger{Kind: dialect.Trigger, Name: row[2], Table: n, Fires: true})
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// TriggerGrant implements dialect.TriggerHider.
func (d server) TriggerGrant(ctx context.Context, conn *sql.Conn, table record.TablePath) (string, error) {
	grants, err := d.ownGrants(ctx, conn)
	if err != nil {
		return "", err
	}
	database := cmp.Or(table.Database, table.Schema, d.target.Database)
	if triggers, _ := visibleDependents(grants, database); triggers {
		return "", nil
	}
	return "TRIGGER ON " + d.Quote(database) + ".*", nil
}
