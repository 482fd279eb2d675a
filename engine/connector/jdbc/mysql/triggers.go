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
func (d server) Triggers(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (out []dialect.TableTrigger, _ error) {
	err := d.eachTrigger(ctx, conn, tables, "trigger_name", func(table int, row []string) {
		out = append(out, dialect.TableTrigger{Kind: dialect.Trigger, Name: row[0], Table: table, Fires: true})
	})
	return out, err
}

// TriggerTexts implements dialect.Native.
func (d server) TriggerTexts(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (out []dialect.TriggerText, _ error) {
	err := d.eachTrigger(ctx, conn, tables, "trigger_name, action_timing, event_manipulation, action_statement", func(table int, row []string) {
		out = append(out, dialect.TriggerText{Table: table, Name: row[0], SQL: row[1] + " " + row[2] + " ON; " + row[3]})
	})
	return out, err
}

// eachTrigger calls f with some columns of information_schema.triggers, for each trigger of some tables.
func (d server) eachTrigger(ctx context.Context, conn *sql.Conn, tables []record.TablePath, columns string, f func(table int, row []string)) error {
	find, err := d.finder(ctx, conn, tables)
	if err != nil {
		return err
	}
	list := "SELECT event_object_schema, event_object_table, " + columns + " FROM information_schema.triggers " +
		"WHERE event_object_schema = ? ORDER BY 2, 3"
	asked := map[string]bool{}
	for _, path := range tables {
		database := cmp.Or(path.Database, path.Schema, d.target.Database)
		if asked[database] {
			continue
		}
		asked[database] = true
		err := dialect.Texts(ctx, conn, d, list, []any{database}, func(row []string) {
			if n := find(row[0], row[1]); n != dialect.Outside {
				f(n, row[2:])
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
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
