package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Complete implements dialect.ObjectRelational.
func (d server) Complete(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]bool, error) {
	const list = `WITH RECURSIVE named AS (SELECT * FROM ` + namedTables + `),
  below(n, oid) AS (SELECT n, oid FROM named UNION SELECT b.n, i.inhrelid FROM below b JOIN pg_inherits i ON i.inhparent = b.oid)
SELECT b.n, bool_and(m.oid IS NOT NULL) FROM below b LEFT JOIN named m ON m.oid = b.oid GROUP BY b.n`
	out := make([]bool, len(paths))
	err := dialect.EachRow(ctx, conn, d, list, []any{d.nameArray(paths)}, func(row []driver.Value) bool {
		out[row[0].(int64)] = row[1] == true
		return true
	})
	return out, err
}

// Parents implements dialect.ObjectRelational.
func (d server) Parents(ctx context.Context, conn *sql.Conn, paths []record.TablePath) (parents []int, err error) {
	const list = "SELECT r.n FROM " + namedTables + " JOIN pg_class c ON c.oid = r.oid WHERE " + isParent
	err = dialect.Texts(ctx, conn, d, list, []any{d.nameArray(paths)}, func(row []string) { parents = append(parents, number(row[0])) })
	return parents, err
}

// isParent is dialect.TableInfo.Parent for the row c of pg_class.
const isParent = "c.relkind <> 'p' AND c.relhassubclass AND c.oid IN (SELECT inhparent FROM pg_inherits)"

// routesRows is dialect.TableInfo.Routes for the row c of pg_class. A trigger routes if it runs a statement and then discards the row,
// if its text does not show that it keeps the row, or if it deletes the row afterwards. The subqueries do not depend on c, because
// their cost for each column would make the server compile the query.
const routesRows = `c.relhasrules AND c.oid IN (SELECT ev_class FROM pg_rewrite WHERE ev_type = '3' AND is_instead)
  OR c.relhastriggers AND c.oid IN (SELECT g.tgrelid FROM pg_trigger g WHERE NOT g.tgisinternal AND g.tgtype & 5 = 5 AND (
    SELECT CASE WHEN g.tgtype & 2 = 0 THEN f.prosrc ~* 'delete[[:space:]]+from[[:space:]]+only'
      WHEN f.prosrc ~* 'return[[:space:]]+null' THEN f.prosrc ~* 'insert[[:space:]]+into|execute|perform|call'
      ELSE f.prosrc !~* 'return[[:space:]]+(coalesce[[:space:]]*[(])?new|^tsvector_update' END FROM pg_proc f WHERE f.oid = g.tgfoid))
  OR EXISTS (SELECT 1 FROM pg_extension WHERE extname IN ('timescaledb', 'pg_pathman'))`

// ReferencedRelatives implements dialect.ObjectRelational.
func (d server) ReferencedRelatives(ctx context.Context, conn *sql.Conn, paths []record.TablePath) (out []dialect.Relative, err error) {
	const list = `WITH RECURSIVE named AS (SELECT * FROM ` + namedTables + `),
  part AS (SELECT i.inhrelid, i.inhparent FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhparent AND c.relkind = 'p'),
  below(n, oid) AS (SELECT n, oid FROM named UNION SELECT b.n, p.inhrelid FROM below b JOIN part p ON p.inhparent = b.oid),
  above(n, oid) AS (SELECT n, oid FROM named UNION SELECT a.n, p.inhparent FROM above a JOIN part p ON p.inhrelid = a.oid)
SELECT x.n, s.nspname, c.relname FROM (TABLE below UNION TABLE above EXCEPT SELECT n, oid FROM named) x
JOIN pg_class c ON c.oid = x.oid JOIN pg_namespace s ON s.oid = c.relnamespace
WHERE x.oid IN (SELECT confrelid FROM pg_constraint WHERE contype = 'f')`
	err = dialect.Texts(ctx, conn, d, list, []any{d.nameArray(paths)}, func(row []string) {
		out = append(out, dialect.Relative{Of: number(row[0]), Path: record.TablePath{Schema: row[1], Table: row[2]}})
	})
	return out, err
}
