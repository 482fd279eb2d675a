package postgres

import (
	"context"
	"database/sql"
	"errors"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// pgAlone reports whether dropping a table would lose nothing but its rows and what LIKE copies: no grant, trigger, view, foreign key,
// sequence, publication, policy or storage option. $1 is the table, $2 the one that would replace it.
const pgAlone = `SELECT coalesce(obj_description(c.oid, 'pg_class'), '') FROM pg_class c, pg_class n
WHERE c.oid = to_regclass($1) AND n.oid = to_regclass($2) AND c.relkind = 'r' AND c.relpersistence = n.relpersistence AND c.relowner = n.relowner
  AND c.relacl IS NULL AND n.relacl IS NULL AND c.reloptions IS NULL AND c.reltablespace = 0 AND c.reloftype = 0 AND c.relreplident = 'd'
  AND NOT (c.relhastriggers OR c.relhasrules OR c.relrowsecurity OR c.relhassubclass OR c.relispartition)
  AND NOT EXISTS (SELECT 1 FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum > 0
    AND (a.attacl IS NOT NULL OR a.attoptions IS NOT NULL OR a.attisdropped OR coalesce(a.attstattarget, -1) >= 0))
  AND NOT EXISTS (SELECT 1 FROM pg_inherits i WHERE i.inhrelid = c.oid)
  AND NOT EXISTS (SELECT 1 FROM pg_depend d WHERE d.refclassid = 'pg_type'::regclass AND d.refobjid = c.reltype AND d.deptype <> 'i')
  AND NOT EXISTS (SELECT 1 FROM pg_depend d WHERE d.refclassid = 'pg_class'::regclass AND d.refobjid = c.oid AND d.classid NOT IN ('pg_type'::regclass, 'pg_attrdef'::regclass)
    AND NOT EXISTS (SELECT 1 FROM pg_class i WHERE d.classid = 'pg_class'::regclass AND i.oid = d.objid AND i.relkind IN ('i', 't'))
    AND NOT EXISTS (SELECT 1 FROM pg_constraint k WHERE d.classid = 'pg_constraint'::regclass AND k.oid = d.objid AND k.conrelid = c.oid))`

// swap returns the statements that put the new table in the place of the old one, which costs the same for any number of rows.
// It returns none if the old table has to stay.
func (d family) swap(ctx context.Context, conn *sql.Conn, from, to record.TablePath) ([]string, error) {
	var comment string
	if err := conn.QueryRowContext(ctx, pgAlone, d.Table(to), d.Table(from)).Scan(&comment); errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	} else if err != nil {
		return nil, dialect.Failed(d, err, pgAlone)
	}
	old, err := d.indexNames(ctx, conn, to)
	if err != nil {
		return nil, err
	}
	staged, err := d.indexNames(ctx, conn, from)
	if err != nil || len(old) != len(staged) {
		return nil, err
	}
	out := []string{"DROP TABLE " + d.Table(to), "ALTER TABLE " + d.Table(from) + " RENAME TO " + d.Quote(to.Table)}
	for definition, name := range staged {
		if old[definition] == "" {
			return nil, nil
		}
		out = append(out, "ALTER INDEX "+d.Table(record.TablePath{Schema: from.Schema, Table: name})+" RENAME TO "+d.Quote(old[definition]))
	}
	if comment != "" {
		out = append(out, d.Comments(d.Table(to), comment, nil)...)
	}
	return out, nil
}

// indexNames returns the names of a table's indexes by their definitions. Two equal ones leave an entry without a name.
func (d family) indexNames(ctx context.Context, conn *sql.Conn, path record.TablePath) (map[string]string, error) {
	const list = `SELECT c.relname, concat_ws('|', c.relam, c.reloptions, c.reltablespace, i.indisprimary, i.indisunique, i.indisclustered, i.indkey, i.indclass, i.indcollation, i.indoption,
  pg_get_expr(i.indpred, i.indrelid), pg_get_expr(i.indexprs, i.indrelid), (SELECT k.contype FROM pg_constraint k WHERE k.conindid = i.indexrelid AND k.conrelid = i.indrelid))
FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = to_regclass($1)`
	rows, err := conn.QueryContext(ctx, list, d.Table(path))
	if err != nil {
		return nil, dialect.Failed(d, err, list)
	}
	defer rows.Close()
	out, n := map[string]string{}, 0
	for rows.Next() {
		var name, definition string
		if err := rows.Scan(&name, &definition); err != nil {
			return nil, dialect.Failed(d, err, list)
		}
		n++
		out[definition] = name
	}
	if n != len(out) { // which of two equal ones is which cannot be told
		out["?"] = ""
	}
	return out, dialect.Failed(d, rows.Err(), list)
}
