package postgres

import (
	"context"
	"database/sql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// listObstacles returns the kind of each obstacle, the name of its object, and a statement that removes it.
const listObstacles = `WITH t AS (SELECT $1::text::regclass::oid AS id)
SELECT 'required', attname::text, '' FROM t JOIN pg_attribute ON attrelid = t.id JOIN pg_type y ON y.oid = atttypid
  WHERE attnum > 0 AND NOT attisdropped AND (attnotnull OR typnotnull) AND NOT atthasdef AND attidentity = '' AND typdefault IS NULL
UNION ALL SELECT 'sequence', attname::text, format('GRANT USAGE ON SEQUENCE %s TO %I', s.oid::regclass, current_user)
  FROM t JOIN pg_attrdef a ON adrelid = t.id JOIN pg_attribute ON attrelid = t.id AND attnum = adnum
  JOIN pg_depend ON classid = 'pg_attrdef'::regclass AND objid = a.oid AND refclassid = 'pg_class'::regclass
  JOIN pg_class s ON s.oid = refobjid
  WHERE CASE WHEN s.relkind = 'S' THEN NOT has_sequence_privilege(s.oid, 'USAGE, UPDATE') END
UNION ALL SELECT 'read-only', '', '' WHERE current_setting('transaction_read_only')::boolean
UNION ALL SELECT 'policy', '', '' FROM t WHERE row_security_active(t.id) AND NOT EXISTS (
  SELECT 1 FROM pg_policy, unnest(polroles) r WHERE polrelid = t.id AND polpermissive AND polcmd IN ('a', '*')
    AND CASE WHEN r = 0 THEN true ELSE pg_has_role(r, 'USAGE') END)
UNION ALL SELECT 'delete', '', '' FROM t WHERE NOT has_table_privilege(t.id, 'DELETE')
UNION ALL SELECT DISTINCT 'view', ev_class::regclass::text, ''
  FROM t JOIN pg_depend ON refclassid = 'pg_class'::regclass AND refobjid = t.id AND classid = 'pg_rewrite'::regclass
  JOIN pg_rewrite w ON w.oid = objid WHERE ev_class <> t.id AND ev_type = '1'
ORDER BY 1, 2`

// Obstacles implements dialect.Native.
func (d server) Obstacles(ctx context.Context, conn *sql.Conn, table record.TablePath) (out dialect.Obstacles, err error) {
	out.SequenceGrants = map[string]string{}
	err = dialect.Texts(ctx, conn, d, listObstacles, []any{d.Table(table)}, func(row []string) {
		switch row[0] {
		case "required":
			out.Required = append(out.Required, row[1])
		case "sequence":
			out.SequenceGrants[row[1]] = row[2]
		case "read-only":
			out.ReadOnly = true
		case "policy":
			out.NoPolicy = true
		case "delete":
			out.NoDelete = true
		case "view":
			out.Views = append(out.Views, row[1])
		}
	})
	return out, err
}
