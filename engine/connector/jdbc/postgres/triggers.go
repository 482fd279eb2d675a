package postgres

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

const listTriggers = `WITH RECURSIVE tree (oid, n) AS (SELECT r.oid, r.n FROM ` + namedTables + `
  UNION ALL SELECT i.inhrelid, n FROM tree JOIN pg_class c ON c.oid = tree.oid AND c.relkind = 'p'
    JOIN pg_inherits i ON i.inhparent = tree.oid)
SELECT tree.n, x.kind, x.name, x.enabled::text, s.nspname, c.relname,
  (x.enabled = 'A' OR x.enabled = CASE current_setting('session_replication_role') WHEN 'replica' THEN 'R' ELSE 'O' END)::text,
  (x.kind = 'trigger' AND c.relkind IN ('r', 'p') AND pg_has_role(c.relowner, 'USAGE'))::text
FROM tree JOIN pg_class c ON c.oid = tree.oid JOIN pg_namespace s ON s.oid = c.relnamespace JOIN (
  SELECT tgrelid, 'trigger', tgname, tgenabled FROM pg_trigger t WHERE NOT tgisinternal
    OR tgconstraint = 0 AND EXISTS (SELECT 1 FROM pg_class WHERE oid = t.tgrelid AND relispartition)
  UNION ALL SELECT ev_class, 'rule', rulename, ev_enabled FROM pg_rewrite WHERE rulename <> '_RETURN'
) x (oid, kind, name, enabled) ON x.oid = c.oid ORDER BY c.oid, 2, 3, 1`

// enabling has the words that restore each value of pg_trigger.tgenabled.
var enabling = map[string]string{"O": "ENABLE", "A": "ENABLE ALWAYS", "R": "ENABLE REPLICA", "D": "DISABLE"}

// Triggers implements dialect.Native. The owner of a table may disable its triggers, which blocks other writers
// until the transaction ends. session_replication_role would take no lock, but it also turns off foreign keys.
//
// Before PostgreSQL 15, the triggers that a partition gets from its table are marked as internal.
func (d server) Triggers(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]dialect.TableTrigger, error) {
	var out []dialect.TableTrigger
	err := dialect.Texts(ctx, conn, d, listTriggers, []any{d.nameArray(tables)}, func(row []string) {
		t := dialect.TableTrigger{Table: number(row[0]), Kind: dialect.ObjectKind(row[1]), Name: row[2], Fires: row[6] == "true"}
		if owned := row[7] == "true"; owned {
			table := "TABLE ONLY " + d.Quote(row[4]) + "." + d.Quote(row[5])
			t.Lock = "LOCK " + table + " IN SHARE ROW EXCLUSIVE MODE"
			t.Suspend = "ALTER " + table + " DISABLE TRIGGER " + d.Quote(t.Name)
			t.Resume = "ALTER " + table + " " + enabling[row[3]] + " TRIGGER " + d.Quote(t.Name)
			t.Settle = "SET CONSTRAINTS ALL IMMEDIATE" // a table with deferred checks cannot be altered
		}
		out = append(out, t)
	})
	return out, err
}

// TriggerTexts implements dialect.Native. A function in C, such as moddatetime, is taken to set the column that its first
// argument names, and one in another language to set any.
func (d server) TriggerTexts(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (out []dialect.TriggerText, _ error) {
	const list = `SELECT r.n, t.tgname, pg_get_triggerdef(t.oid) || '; ' || CASE WHEN l.lanname = 'plpgsql' THEN p.prosrc
    WHEN l.lanname IN ('c', 'internal') THEN 'NEW.' || quote_ident(split_part(encode(t.tgargs, 'escape'), chr(92) || '000', 1)) || ' := NEW'
    ELSE 'NEW := 0' END
FROM ` + namedTables + ` JOIN pg_trigger t ON t.tgrelid = r.oid AND NOT t.tgisinternal
JOIN pg_proc p ON p.oid = t.tgfoid JOIN pg_language l ON l.oid = p.prolang
WHERE t.tgenabled = 'A' OR t.tgenabled = CASE current_setting('session_replication_role') WHEN 'replica' THEN 'R' ELSE 'O' END`
	err := dialect.Texts(ctx, conn, d, list, []any{d.nameArray(tables)}, func(row []string) {
		out = append(out, dialect.TriggerText{Table: number(row[0]), Name: row[1], SQL: row[2]})
	})
	return out, err
}
