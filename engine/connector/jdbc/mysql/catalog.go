package mysql

import (
	"cmp"
	"context"
	"database/sql"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

func (family) Version() string { return "SELECT VERSION()" }

func (family) Tables() string {
	return `SELECT CASE WHEN table_schema = DATABASE() THEN table_name ELSE CONCAT(table_schema, '.', table_name) END, table_type = 'VIEW' FROM information_schema.tables
WHERE CASE WHEN DATABASE() IS NULL THEN table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys') ELSE table_schema = DATABASE() END ORDER BY 1`
}

// Place identifies the server, because a connection reaches all of its databases.
func (family) Place(c dialect.Endpoint) []string {
	return []string{"mysql://" + strings.ToLower(c.Target.Hosts[0].String())}
}

// named returns the arguments that find a table in information_schema.
func (family) named(path record.TablePath) []any {
	database := cmp.Or(path.Database, path.Schema)
	if database == "" {
		return []any{nil, path.Table}
	}
	return []any{database, path.Table}
}

func (d family) Describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*dialect.TableInfo, error) {
	const list = `SELECT column_name, data_type, column_type, COALESCE(character_maximum_length, 0), COALESCE(numeric_precision, 0), COALESCE(numeric_scale, datetime_precision, 0),
  is_nullable = 'NO', column_default, column_comment, extra, VERSION() LIKE '%MariaDB%', COALESCE(collation_name, '')
FROM information_schema.columns WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ? ORDER BY ordinal_position`
	rows, err := conn.QueryContext(ctx, list, d.named(path)...)
	if err != nil {
		return nil, dialect.Failed(d, err, list)
	}
	defer rows.Close()
	schema := &record.Schema{Catalog: d.Name(), Path: path}
	info := &dialect.TableInfo{Schema: schema}
	for rows.Next() {
		var c record.Column
		var typ mysqlColumn
		var value sql.NullString
		var extra string
		var mariadb bool
		if err := rows.Scan(&c.Name, &typ.kind, &typ.full, &typ.length, &typ.precision, &typ.scale, &c.NotNull, &value, &c.Comment, &extra, &mariadb, &c.Collation); err != nil {
			return nil, dialect.Failed(d, err, list)
		}
		if !mysqlOrMariaDB(d.Name()) { // Doris, for one, names a collation that it does not use
			c.Collation = ""
		}
		c.Source = typ.full
		c.Type, c.Length = typ.typeOf(d.target)
		if value.Valid {
			c.Default = mysqlDefault(value.String, extra, mariadb, c.Type)
		}
		if strings.Contains(extra, "VIRTUAL GENERATED") || strings.Contains(extra, "STORED GENERATED") {
			c.Default = nil
			info.Generated = append(info.Generated, c.Name)
		}
		schema.Columns = append(schema.Columns, c)
	}
	if err := rows.Err(); err != nil || len(schema.Columns) == 0 {
		return nil, dialect.Failed(d, err, list)
	}
	const about = "SELECT table_comment FROM information_schema.tables WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ? AND table_type <> 'VIEW'"
	if err := conn.QueryRowContext(ctx, about, d.named(path)...).Scan(&schema.Comment); err != nil && err != sql.ErrNoRows {
		return nil, dialect.Failed(d, err, about)
	}
	return info, d.indexes(ctx, conn, schema)
}

// indexes adds the keys and indexes that are on whole columns alone.
func (d family) indexes(ctx context.Context, conn *sql.Conn, s *record.Schema) error {
	const list = `SELECT index_name, non_unique, column_name, sub_part IS NOT NULL, COALESCE(collation, '') = 'D' FROM information_schema.statistics
WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ? AND index_type = 'BTREE' ORDER BY index_name <> 'PRIMARY', index_name, seq_in_index`
	rows, err := conn.QueryContext(ctx, list, d.named(s.Path)...)
	if err != nil {
		return dialect.Failed(d, err, list)
	}
	defer rows.Close()
	var found dialect.Indexes
	for rows.Next() {
		var name string
		var column sql.NullString
		var repeats, part, desc bool
		if err := rows.Scan(&name, &repeats, &column, &part, &desc); err != nil {
			return dialect.Failed(d, err, list)
		}
		if found.Add(name, !repeats, column, desc); part {
			found.Skip(name)
		}
	}
	found.Describe(s, "PRIMARY")
	return dialect.Failed(d, rows.Err(), list)
}

// DescribeQuery takes the types of stored columns from their tables, because the driver does not give all of them.
func (d family) DescribeQuery(ctx context.Context, conn *sql.Conn, query string) ([]dialect.QueryColumn, error) {
	out, err := d.resultColumns(ctx, conn, query+" LIMIT 0")
	if err != nil {
		return nil, err
	}
	shown, err := d.rewritten(ctx, conn, query)
	if err != nil || len(shown.columns) != len(out) {
		return out, nil // without the privilege to see what is behind a view
	}
	known := map[record.TablePath]*dialect.TableInfo{}
	for i, from := range shown.columns {
		if from.table.Table == "" {
			continue
		}
		info, asked := known[from.table]
		if !asked {
			if info, err = d.Describe(ctx, conn, from.table); err != nil {
				return nil, err
			}
			known[from.table] = info
		}
		if info == nil || info.Schema.Index(from.column) < 0 {
			continue
		}
		c := info.Schema.Columns[info.Schema.Index(from.column)]
		c.Name, c.NotNull, c.Default, c.Comment = out[i].Name, false, nil, "" // an outer join may return null for it
		out[i] = dialect.QueryColumn{Column: c, Table: from.table, Stored: from.column}
	}
	return out, nil
}

func (d family) resultColumns(ctx context.Context, conn *sql.Conn, query string) ([]dialect.QueryColumn, error) {
	rows, err := conn.QueryContext(ctx, query)
	if err != nil {
		return nil, dialect.Failed(d, err, query)
	}
	defer rows.Close()
	types, err := rows.ColumnTypes()
	if err != nil {
		return nil, dialect.Failed(d, err, query)
	}
	var out []dialect.QueryColumn
	for _, t := range types {
		full := strings.ToLower(t.DatabaseTypeName())
		name, unsigned := strings.CutPrefix(full, "unsigned ")
		if unsigned {
			full = name + " unsigned"
		}
		typ := mysqlColumn{kind: name, full: full}
		if precision, scale, ok := t.DecimalSize(); ok && scale <= 30 {
			typ.precision, typ.scale = int(min(precision, 65)), int(scale)
		}
		c := dialect.QueryColumn{Column: record.Column{Name: t.Name()}}
		switch name {
		case "enum", "set", "bit":
			c.Source = name
		case "timestamp":
			c.Source = "timestamp(6)"
		}
		c.Type, _ = typ.typeOf(d.target)
		out = append(out, c)
	}
	return out, dialect.Failed(d, rows.Err(), query)
}

// Estimate asks the optimizer, which knows how much a table has grown since it was analyzed.
func (d family) Estimate(ctx context.Context, conn *sql.Conn, path record.TablePath) (int64, bool, error) {
	rows, err := conn.QueryContext(ctx, "EXPLAIN SELECT * FROM "+d.Table(path))
	if err != nil {
		return 0, false, nil // without the privilege to see what is behind a view
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return 0, false, err
	}
	var n sql.NullInt64
	into := make([]any, len(names))
	for i, name := range names {
		if into[i] = new(any); strings.EqualFold(name, "rows") {
			into[i] = &n
		}
	}
	count := 0
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return 0, false, err
		}
		count++
	}
	return n.Int64, n.Valid && count == 1, rows.Err()
}

// Used returns the tables that a query reads, also behind views.
func (d family) Used(ctx context.Context, conn *sql.Conn, statement string, write bool) ([]record.TablePath, error) {
	if write {
		return nil, nil
	}
	shown, err := d.rewritten(ctx, conn, statement)
	return shown.tables, err
}

func (d family) Referenced(ctx context.Context, conn *sql.Conn, path record.TablePath) (any bool, err error) {
	const ask = "SELECT COUNT(*) > 0 FROM information_schema.referential_constraints WHERE unique_constraint_schema = COALESCE(?, DATABASE()) AND referenced_table_name = ?"
	return any, dialect.Failed(d, conn.QueryRowContext(ctx, ask, d.named(path)...).Scan(&any), ask)
}
