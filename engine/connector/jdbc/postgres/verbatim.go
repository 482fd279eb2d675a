package postgres

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Verbatim implements dialect.ExactTyper.
func (server) Verbatim(c record.Column) record.Column { return Verbatim(c) }

// Verbatim returns a column with a type that holds all its values. Dates, times and numeric(p,s) keep their types, and with them the
// binary format: see pgbinary.Column.Verbatim.
func Verbatim(c record.Column) record.Column {
	c.Verbatim = true
	switch t := c.Type; {
	case t.Kind == record.Array,
		t.Kind == record.Time && strings.HasSuffix(c.Source, "with time zone"),
		t.Kind == record.Decimal && c.Source != fmt.Sprintf("numeric(%d,%d)", t.Precision, t.Scale):
		c.Type = record.Of(record.String)
		c.Content = "" // that of an array's elements
	}
	return c
}

// SpecialPrinter implements dialect.Types.
func (server) SpecialPrinter(c record.Column) textvalue.Print {
	if c.Verbatim && (c.Type.Kind == record.Decimal || c.Type.Kind.Temporal()) {
		return pgbinary.Printer(c.Type)
	}
	return nil
}

// BaseType returns a join that adds the row base to a query: the type and the modifier below all domains, and whether one of them is NOT
// NULL. oid and modifier are expressions.
func BaseType(oid, modifier string) string {
	return ` CROSS JOIN LATERAL (SELECT coalesce(d.type, ` + oid + `) AS type, coalesce(d.modifier, ` + modifier + `) AS modifier, coalesce(d.required, false) AS required
  FROM (SELECT 1) one LEFT JOIN (WITH RECURSIVE below(type, modifier, required, depth) AS (
    SELECT typbasetype, typtypmod, typnotnull, 1 FROM pg_type WHERE oid = ` + oid + ` AND typtype = 'd'
    UNION ALL SELECT p.typbasetype, p.typtypmod, below.required OR p.typnotnull, depth + 1 FROM below JOIN pg_type p ON p.oid = below.type AND p.typtype = 'd')
  SELECT * FROM below ORDER BY depth DESC LIMIT 1) d ON true) base `
}

// collationName is the name of the row o of pg_collation, as a statement needs it.
const collationName = `CASE WHEN pg_collation_is_visible(o.oid) THEN '' ELSE o.collnamespace::regnamespace::text || '.' END || quote_ident(o.collname)`

// ColumnCollation is the name of the row o of pg_collation, but empty for the default of the database and for null.
const ColumnCollation = `CASE WHEN o.collname <> 'default' THEN ` + collationName + ` ELSE '' END`

// DeclareNative implements dialect.NativeDeclarer.
func (d server) DeclareNative(ctx context.Context, conn *sql.Conn, columns []record.Column, lacks func(column, missing, instead string)) ([]string, error) {
	has, err := d.findNative(ctx, conn, columns)
	if err != nil {
		return nil, err
	}
	out := make([]string, len(columns))
	for i, c := range columns {
		wanted := cmp.Or(c.Native.Domain, c.Source)
		switch {
		case has["type "+wanted]:
			out[i] = wanted
		case has["type "+c.Source]:
			out[i] = c.Source
		case strings.HasSuffix(c.Source, "[]"):
			out[i] = "text[]"
		default:
			out[i] = "text"
		}
		if out[i] != wanted {
			lacks(c.Name, "type "+wanted, out[i])
		}
		if name := c.Native.Collation; has["collation "+name] {
			out[i] += " COLLATE " + name
		} else if name != "" {
			lacks(c.Name, "collation "+name, "the default collation")
		}
	}
	return out, nil
}

// findNative returns the types and collations of columns that the user can declare, as "type NAME" and "collation NAME". The
// connection remembers built-in types, so that most tables need no query.
func (d server) findNative(ctx context.Context, conn *sql.Conn, columns []record.Column) (map[string]bool, error) {
	var builtIn map[string]bool
	err := conn.Raw(func(session any) error {
		builtIn = session.(*pgConn).builtIn
		return nil
	})
	if err != nil {
		return nil, err
	}
	has := map[string]bool{}
	var types, collations []string
	for _, c := range columns {
		for _, name := range []string{c.Source, c.Native.Domain} {
			if builtIn["type "+name] {
				has["type "+name] = true
			} else if name != "" {
				types = append(types, name)
			}
		}
		if c.Native.Collation != "" {
			collations = append(collations, c.Native.Collation)
		}
	}
	if types == nil && collations == nil {
		return has, nil
	}
	// to_regtype fails for a schema that the user may not use. Pseudo-types and some internal ones take no values.
	const list = `SELECT 'type ' || name, (to_regtype(name)::oid < 10000)::text FROM (SELECT DISTINCT unnest($1::text[]) AS name) u
WHERE CASE WHEN NOT EXISTS (
    SELECT 1 FROM pg_namespace n WHERE strpos(name, quote_ident(n.nspname) || '.') = 1 AND NOT has_schema_privilege(n.oid, 'USAGE'))
  THEN (SELECT t.typtype <> 'p' AND has_type_privilege(t.oid, 'USAGE') AND t.typinput::text !~ '^(pg_(node_tree|ndistinct|dependencies|mcv_list)_in|brin_|gtsvectorin)'
    FROM pg_type t WHERE t.oid = (SELECT to_regtype(name)::oid)) END
UNION ALL SELECT 'collation ' || name, 'false' FROM (SELECT ` + collationName + ` AS name FROM pg_collation o
  WHERE array_to_string($2::text[], '') <> '' AND o.collencoding IN (-1, pg_char_to_encoding(getdatabaseencoding()))) c WHERE name = ANY ($2::text[])`
	err = dialect.Texts(ctx, conn, d, list, []any{textArray(types), textArray(collations)}, func(row []string) {
		has[row[0]] = true
		if row[1] == "true" {
			builtIn[row[0]] = true
		}
	})
	return has, err
}
