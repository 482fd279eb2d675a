package postgres

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// listNamedTypes returns the JSON of each dialect.NamedType.
var listNamedTypes = `SELECT json_build_object('Name', format_type(t.oid, NULL), 'Table', -1,
  'Kind', CASE t.typtype WHEN 'e' THEN 'enum' WHEN 'd' THEN 'domain' WHEN 'c' THEN 'composite' ELSE 'range' END,
  'Base', CASE t.typtype WHEN 'd' THEN format_type(t.typbasetype, t.typtypmod)
    ELSE (SELECT format_type(rngsubtype, NULL) FROM pg_range WHERE rngtypid = t.oid) END,
  'Default', pg_get_expr(t.typdefaultbin, 0), 'NotNull', t.typnotnull,
  'Labels', (SELECT json_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid),
  'Parts', CASE t.typtype
    WHEN 'd' THEN (SELECT json_agg(json_build_object('Name', conname, 'Definition', pg_get_constraintdef(oid)) ORDER BY oid)
      FROM pg_constraint WHERE contypid = t.oid AND contype = 'c')
    ELSE (SELECT json_agg(json_build_object('Name', attname, 'Definition', format_type(atttypid, atttypmod)) ORDER BY attnum)
      FROM pg_attribute WHERE attrelid = t.typrelid AND NOT attisdropped) END)::text
FROM pg_type t WHERE t.typtype IN ('e', 'd', 'r', 'c') AND ` + ownObject("pg_type", "t.oid") + `
UNION ALL SELECT json_build_object('Name', s.seqrelid::regclass::text, 'Table', coalesce(r.n, -1), 'Column', a.attname,
  'Kind', CASE o.deptype WHEN 'i' THEN 'identity' ELSE 'sequence' END,
  'Base', format('AS %s START %s INCREMENT %s MINVALUE %s MAXVALUE %s CACHE %s %sCYCLE', format_type(s.seqtypid, NULL),
    s.seqstart, s.seqincrement, s.seqmin, s.seqmax, s.seqcache, CASE WHEN NOT s.seqcycle THEN 'NO ' END))::text
FROM pg_sequence s JOIN pg_class c ON c.oid = s.seqrelid AND c.relpersistence <> 't'
LEFT JOIN pg_depend o ON o.classid = 'pg_class'::regclass AND o.objid = c.oid AND o.deptype IN ('a', 'i', 'e')
LEFT JOIN ` + namedTables + ` ON r.oid = o.refobjid
LEFT JOIN pg_attribute a ON a.attrelid = o.refobjid AND a.attnum = o.refobjsubid
WHERE o.deptype IS DISTINCT FROM 'e' ORDER BY 1`

// NamedTypes implements dialect.ObjectRelational.
func (d server) NamedTypes(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]dialect.NamedType, error) {
	var out []dialect.NamedType
	var invalid error
	err := dialect.Texts(ctx, conn, d, listNamedTypes, []any{d.nameArray(tables)}, func(row []string) {
		var t dialect.NamedType
		invalid = errors.Join(invalid, json.Unmarshal([]byte(row[0]), &t))
		out = append(out, t)
	})
	return out, errors.Join(err, invalid)
}

// AddLabel implements dialect.ObjectRelational.
func (server) AddLabel(want dialect.NamedType, at int, has []string) string {
	statement := "ALTER TYPE " + want.Name + " ADD VALUE IF NOT EXISTS " + stringLiteral(want.Labels[at])
	switch {
	case at > 0:
		return statement + " AFTER " + stringLiteral(want.Labels[at-1])
	case len(has) > 0:
		return statement + " BEFORE " + stringLiteral(has[0])
	}
	return statement
}

// RenamePart implements dialect.ObjectRelational.
func (d server) RenamePart(t dialect.NamedType, from, to string) string {
	if t.Kind == dialect.Enum {
		return "ALTER TYPE " + t.Name + " RENAME VALUE " + stringLiteral(from) + " TO " + stringLiteral(to)
	}
	return "ALTER TYPE " + t.Name + " RENAME ATTRIBUTE " + d.Quote(from) + " TO " + d.Quote(to)
}

// RenameSequence implements dialect.ObjectRelational.
func (server) RenameSequence(t dialect.NamedType, name string) string {
	return "ALTER SEQUENCE " + t.Name + " RENAME TO " + name
}

// ReplaceEnum implements dialect.ObjectRelational.
func (d server) ReplaceEnum(want dialect.NamedType, tables []dialect.Target) []string {
	const old = "seikan_replaced_type"
	name := want.Name
	parts := sqltext.Scan(name, sqltext.PostgreSQL)
	labels := make([]string, len(want.Labels))
	for i, l := range want.Labels {
		labels[i] = stringLiteral(l)
	}
	out := []string{
		"ALTER TYPE " + name + " RENAME TO " + old,
		"CREATE TYPE " + name + " AS ENUM (" + strings.Join(labels, ", ") + ")",
	}
	for _, t := range tables {
		for _, c := range t.Info.Schema.Columns {
			if strings.TrimSuffix(c.Source, "[]") == name && c.Native.Domain == "" {
				alter := "ALTER TABLE " + d.Table(t.Path) + " ALTER COLUMN " + d.Quote(c.Name)
				out = append(out, alter+" DROP DEFAULT", alter+" TYPE "+c.Source+" USING "+d.Quote(c.Name)+"::text::"+c.Source)
			}
		}
	}
	return append(out, "DROP TYPE "+name[:parts[len(parts)-1].Start]+old)
}
