package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

// variant is for databases that come from an old PostgreSQL, or imitate one. Its queries need only what all of them have: no
// to_regclass, LATERAL, WITH ORDINALITY or plans in JSON. A method of family that needs more has another one here.
// Known keys are never merged through a temporary table.
type variant struct{ family }

// pgHidden has the schemas that a database adds for itself, besides those whose names start with pg_.
var pgHidden = map[jdbcurl.Product][]string{
	jdbcurl.Greenplum:   {"gp_toolkit"},
	jdbcurl.CockroachDB: {"crdb_internal"},
	jdbcurl.OpenGauss:   {"blockchain", "cstore", "db4ai", "dbe_perf", "dbe_pldebugger", "dbe_pldeveloper", "dbe_sql_util", "pkg_service", "snapshot", "sqladvisor"},
	jdbcurl.Kingbase:    {"sys", "sys_catalog", "sysaudit", "sysmac", "src_restrict", "xlog_record_read", "anon", "dbms_sql"},
}

func (d variant) Tables() string {
	hidden := "'information_schema'"
	for _, name := range pgHidden[d.target.Product] {
		hidden += ", '" + name + "'"
	}
	return `SELECT CASE WHEN table_schema = current_schema() THEN table_name ELSE table_schema || '.' || table_name END, table_type = 'VIEW'
FROM information_schema.tables WHERE substr(table_schema, 1, 3) <> 'pg_' AND table_schema NOT IN (` + hidden + ") ORDER BY 1"
}

// found returns the arguments that find a table by schema and name.
func found(path record.TablePath) []any {
	if path.Schema == "" {
		return []any{nil, path.Table}
	}
	return []any{path.Schema, path.Table}
}

func (d variant) Describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*dialect.TableInfo, error) {
	const list = `SELECT c.oid, a.attname, CASE t.typtype WHEN 'd' THEN format_type(t.typbasetype, t.typtypmod) ELSE format_type(a.atttypid, a.atttypmod) END,
  CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END, CASE t.typtype WHEN 'd' THEN t.typtypmod ELSE a.atttypmod END,
  a.attnotnull OR t.typnotnull, pg_get_expr(d.adbin, d.adrelid), e.description, f.description
FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid JOIN pg_attribute a ON a.attrelid = c.oid JOIN pg_type t ON t.oid = a.atttypid
LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
LEFT JOIN pg_description e ON e.objoid = c.oid AND e.classoid = 'pg_class'::regclass AND e.objsubid = a.attnum
LEFT JOIN pg_description f ON f.objoid = c.oid AND f.classoid = 'pg_class'::regclass AND f.objsubid = 0
WHERE n.nspname = COALESCE($1, current_schema()) AND c.relname = $2 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum`
	rows, err := conn.QueryContext(ctx, list, found(path)...)
	if err != nil {
		return nil, dialect.Failed(d, err, list)
	}
	defer rows.Close()
	schema := &record.Schema{Catalog: d.Name(), Path: path}
	var table uint32
	for rows.Next() {
		var c record.Column
		var value, comment, about sql.NullString
		var oid uint32
		var modifier int32
		if err := rows.Scan(&table, &c.Name, &c.Source, &oid, &modifier, &c.NotNull, &value, &comment, &about); err != nil {
			return nil, dialect.Failed(d, err, list)
		}
		c.Type, c.Length = Type(oid, modifier)
		c.Default = pgDefault(value.String)
		c.Comment = comment.String
		schema.Comment = about.String
		schema.Columns = append(schema.Columns, c)
	}
	if err := rows.Err(); err != nil || len(schema.Columns) == 0 {
		return nil, dialect.Failed(d, err, list)
	}
	return &dialect.TableInfo{Schema: schema}, d.constraints(ctx, conn, schema, table)
}

// constraints adds the keys of a table.
func (d variant) constraints(ctx context.Context, conn *sql.Conn, s *record.Schema, table uint32) error {
	list := fmt.Sprintf("SELECT conname, contype = 'p', pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = %d AND contype IN ('p', 'u') ORDER BY conname", table)
	rows, err := conn.QueryContext(ctx, list)
	if err != nil {
		return dialect.Failed(d, err, list)
	}
	defer rows.Close()
	var keys dialect.Indexes
	var primary string
	for rows.Next() {
		var name, definition string
		var first bool
		if err := rows.Scan(&name, &first, &definition); err != nil {
			return dialect.Failed(d, err, list)
		}
		if first {
			primary = name
		}
		for _, c := range pgKey(definition) {
			keys.Add(name, true, sql.NullString{String: c, Valid: true}, false)
		}
	}
	keys.Describe(s, primary)
	return dialect.Failed(d, rows.Err(), list)
}

// pgKey returns the columns in the definition of a key: PRIMARY KEY (id, "line no" ASC).
func pgKey(definition string) []string {
	_, text, _ := strings.Cut(definition, "(")
	var out []string
	for text != "" && text[0] != ')' {
		text = strings.TrimLeft(text, ", ")
		name := ""
		if strings.HasPrefix(text, `"`) {
			end := 1
			for end < len(text) && (text[end] != '"' || strings.HasPrefix(text[end:], `""`)) {
				if text[end] == '"' {
					end++
				}
				end++
			}
			name = strings.ReplaceAll(text[1:min(end, len(text))], `""`, `"`)
			text = text[min(end+1, len(text)):]
		} else {
			end := strings.IndexAny(text+")", ", )")
			name, text = text[:end], text[end:]
		}
		out = append(out, name)
		text = text[strings.IndexAny(text+")", ",)"):] // without ASC
	}
	return out
}

func (d variant) DescribeQuery(ctx context.Context, conn *sql.Conn, query string) ([]dialect.QueryColumn, error) {
	fields, err := d.fields(ctx, conn, query)
	if err != nil {
		return nil, err
	}
	var tables []string
	for _, f := range fields {
		if oid := fmt.Sprint(f.TableOID); f.TableOID != 0 && !slices.Contains(tables, oid) {
			tables = append(tables, oid)
		}
	}
	type origin struct {
		table uint32
		at    uint16
	}
	stored := map[origin]dialect.QueryColumn{}
	if len(tables) > 0 {
		list := `SELECT a.attrelid, a.attnum, n.nspname, c.relname, a.attname,
  CASE t.typtype WHEN 'd' THEN format_type(t.typbasetype, t.typtypmod) ELSE format_type(a.atttypid, a.atttypmod) END
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace WHERE a.attnum > 0 AND a.attrelid IN (` + strings.Join(tables, ", ") + ")"
		rows, err := conn.QueryContext(ctx, list)
		if err != nil {
			return nil, dialect.Failed(d, err, list)
		}
		defer rows.Close()
		for rows.Next() {
			var o origin
			var c dialect.QueryColumn
			if err := rows.Scan(&o.table, &o.at, &c.Table.Schema, &c.Table.Table, &c.Stored, &c.Source); err != nil {
				return nil, dialect.Failed(d, err, list)
			}
			stored[o] = c
		}
		if err := rows.Err(); err != nil {
			return nil, dialect.Failed(d, err, list)
		}
	}
	var out []dialect.QueryColumn
	for _, f := range fields {
		c := stored[origin{f.TableOID, f.TableAttributeNumber}]
		c.Name = f.Name
		c.Type, c.Length = Type(f.DataTypeOID, f.TypeModifier)
		out = append(out, c)
	}
	return out, nil
}

// Used returns the tables of a query's columns, because plans have no common form.
func (d variant) Used(ctx context.Context, conn *sql.Conn, statement string, write bool) ([]record.TablePath, error) {
	if write {
		return nil, nil
	}
	columns, err := d.DescribeQuery(ctx, conn, statement)
	var out []record.TablePath
	for _, c := range columns {
		if c.Table.Table != "" && !slices.Contains(out, c.Table) {
			out = append(out, c.Table)
		}
	}
	return out, err
}

// Estimate uses the statistics of the last ANALYZE. Without them, the rows are counted.
func (d variant) Estimate(ctx context.Context, conn *sql.Conn, path record.TablePath) (int64, bool, error) {
	const ask = "SELECT c.reltuples FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = COALESCE($1, current_schema()) AND c.relname = $2"
	var n sql.NullFloat64
	err := conn.QueryRowContext(ctx, ask, found(path)...).Scan(&n)
	return int64(n.Float64), n.Float64 > 0, dialect.Failed(d, err, ask)
}

// Quantiles returns none: the statistics differ too much.
func (variant) Quantiles(context.Context, *sql.Conn, record.TablePath, string) ([]driver.Value, error) {
	return nil, nil
}

func (variant) Scattered(context.Context, *sql.Conn, record.TablePath, string) (bool, error) {
	return false, nil
}

// Overriding is not left to the product's own type, whose methods Move and Replace do not reach.
func (d variant) Overriding() string {
	if d.target.Product == jdbcurl.Kingbase {
		return d.family.Overriding()
	}
	return ""
}

func (d variant) Bulk(ctx context.Context, conn *sql.Conn, s *dialect.Target) (dialect.BulkTable, error) {
	const list = `SELECT a.attname, CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END
FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid JOIN pg_attribute a ON a.attrelid = c.oid JOIN pg_type t ON t.oid = a.atttypid
WHERE n.nspname = COALESCE($1, current_schema()) AND c.relname = $2 AND c.relkind IN ('r', 'p') AND a.attnum > 0 AND NOT a.attisdropped`
	rows, err := conn.QueryContext(ctx, list, found(s.Path)...)
	if err != nil {
		return nil, dialect.Failed(d, err, list)
	}
	defer rows.Close()
	types := map[string]uint32{}
	for rows.Next() {
		var name string
		var oid uint32
		if err := rows.Scan(&name, &oid); err != nil {
			return nil, dialect.Failed(d, err, list)
		}
		types[name] = oid
	}
	if err := rows.Err(); err != nil {
		return nil, dialect.Failed(d, err, list)
	}
	if t := d.copier(conn, s, types); t != nil {
		t.straight = true
		return t, nil
	}
	return nil, nil
}

// Referenced does not know.
func (variant) Referenced(context.Context, *sql.Conn, record.TablePath) (bool, error) {
	return true, nil
}

// Replace copies the new rows, unless the job creates the table again.
func (d variant) Replace(ctx context.Context, conn *sql.Conn, from, to record.TablePath, create []string) ([]string, error) {
	if create == nil {
		move, err := dialect.MoveStored(ctx, conn, d, from, to)
		return append([]string{d.Truncate(d.Table(to))}, move...), err
	}
	out := []string{"DROP TABLE IF EXISTS " + d.Table(to), "ALTER TABLE " + d.Table(from) + " RENAME TO " + d.Quote(to.Table)}
	for _, statement := range create[1:] {
		if !strings.HasPrefix(statement, "CREATE UNIQUE") { // the staging table has these
			out = append(out, statement)
		}
	}
	return out, nil
}

func (d variant) Move(ctx context.Context, conn *sql.Conn, from, to record.TablePath) ([]string, error) {
	return dialect.MoveStored(ctx, conn, d, from, to)
}
