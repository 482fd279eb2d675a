package sqlite

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"

	"modernc.org/sqlite"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Describe reads the catalog in one snapshot, because another job may drop a table, such as the ledger, between two statements.
func (d files) Describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*dialect.TableInfo, error) {
	const begin, end = "SAVEPOINT seikan_describe", "RELEASE seikan_describe" // unlike BEGIN, valid within a transaction too
	uncanceled := context.WithoutCancel(ctx)
	if _, err := conn.ExecContext(uncanceled, begin); err != nil {
		return nil, dialect.Failed(d, err, begin)
	}
	info, err := d.describe(ctx, conn, path)
	_, endErr := conn.ExecContext(uncanceled, end)
	return info, cmp.Or(err, dialect.Failed(d, endErr, end))
}

func (d files) describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*dialect.TableInfo, error) {
	const find = `SELECT name, type, wr FROM pragma_table_list WHERE schema = 'main' AND name = ? COLLATE NOCASE`
	var name, kind string
	var withoutRowID bool
	switch err := conn.QueryRowContext(ctx, find, path.Table).Scan(&name, &kind, &withoutRowID); {
	case err == sql.ErrNoRows:
		return nil, nil
	case err != nil:
		return nil, dialect.Failed(d, err, find)
	}
	schema := &record.Schema{Catalog: d.Name(), Path: path}
	info := &dialect.TableInfo{Schema: schema}
	key, err := d.columns(ctx, conn, name, info)
	if err != nil {
		return nil, err
	}
	if len(key) > 0 {
		schema.PrimaryKey = &record.PrimaryKey{Columns: key}
		for i := range schema.Columns {
			// An alias of the row ID and the keys of a table WITHOUT ROWID are never null.
			if c := &schema.Columns[i]; len(key) == 1 && c.Name == key[0] && strings.EqualFold(c.Source, "INTEGER") {
				c.NotNull = true
			}
		}
	}
	if err := d.indexes(ctx, conn, name, schema); err != nil {
		return nil, err
	}
	if err := d.describeNative(ctx, conn, name, schema); err != nil {
		return nil, err
	}
	if kind == "table" && !withoutRowID {
		info.RowID = freeName(schema, "rowid", "_rowid_", "oid")
	}
	return info, nil
}

// freeName returns the first name that is not the name of a column.
func freeName(s *record.Schema, names ...string) string {
next:
	for _, n := range names {
		for _, c := range s.Columns {
			if strings.EqualFold(c.Name, n) {
				continue next
			}
		}
		return n
	}
	return ""
}

func (d files) columns(ctx context.Context, conn *sql.Conn, table string, info *dialect.TableInfo) (key []string, err error) {
	// hidden is 1 for hidden columns of virtual tables, and 2 or 3 for generated columns.
	const list = `SELECT name, type, "notnull", dflt_value, pk, hidden > 1 FROM pragma_table_xinfo(?) WHERE hidden <> 1 ORDER BY cid`
	rows, err := conn.QueryContext(ctx, list, table)
	if err != nil {
		return nil, dialect.Failed(d, err, list)
	}
	defer rows.Close()
	var order []int
	for rows.Next() {
		var c record.Column
		var text sql.NullString
		var pk int
		var generated bool
		if err := rows.Scan(&c.Name, &c.Source, &c.NotNull, &text, &pk, &generated); err != nil {
			return nil, dialect.Failed(d, err, list)
		}
		c.Type, c.Length = sqliteType(c.Source)
		c.Default = sqliteDefault(text)
		info.Defaults = info.Defaults || text.Valid
		info.Schema.Columns = append(info.Schema.Columns, c)
		if generated {
			info.Generated = append(info.Generated, c.Name)
		}
		if pk > 0 {
			for len(key) < pk {
				key = append(key, "")
			}
			key[pk-1] = c.Name
		}
		order = append(order, pk)
	}
	if err := rows.Err(); err != nil {
		return nil, dialect.Failed(d, err, list)
	}
	if len(order) == 0 {
		return nil, fmt.Errorf("table %s has no columns", table)
	}
	return key, nil
}

func (d files) indexes(ctx context.Context, conn *sql.Conn, table string, s *record.Schema) error {
	const list = `SELECT i.name, i."unique", c.name, c."desc" FROM pragma_index_list(?) i, pragma_index_xinfo(i.name) c
WHERE i.partial = 0 AND i.origin <> 'pk' AND c.key = 1 ORDER BY i.seq, c.seqno`
	rows, err := conn.QueryContext(ctx, list, table)
	if err != nil {
		return dialect.Failed(d, err, list)
	}
	defer rows.Close()
	var found dialect.Indexes
	for rows.Next() {
		var name string
		var unique, desc bool
		var column sql.NullString
		if err := rows.Scan(&name, &unique, &column, &desc); err != nil {
			return dialect.Failed(d, err, list)
		}
		found.Add(name, unique, column, desc)
	}
	found.Describe(s, "")
	return dialect.Failed(d, rows.Err(), list)
}

// sampleRows is the number of rows that determine the type of a column without a declared type.
const sampleRows = 100

func (d files) DescribeQuery(ctx context.Context, conn *sql.Conn, query string) ([]dialect.QueryColumn, error) {
	var infos []sqlite.ColumnInfo
	err := conn.Raw(func(driverConn any) (err error) {
		infos, err = driverConn.(interface {
			ColumnInfo(string) ([]sqlite.ColumnInfo, error)
		}).ColumnInfo(query)
		return err
	})
	if err != nil {
		return nil, dialect.Failed(d, err, query)
	}
	out := make([]dialect.QueryColumn, len(infos))
	var unknown []int
	for i, info := range infos {
		c := &out[i]
		c.Name = info.Name
		c.Source = info.DeclType
		c.Table.Table = info.TableName
		c.Stored = info.OriginName
		c.Type, c.Length = sqliteType(info.DeclType)
		if info.DeclType == "" {
			unknown = append(unknown, i)
		}
	}
	if len(unknown) > 0 {
		return out, advice.WhileHandlingRows(d.sample(ctx, conn, query, out, unknown)) // an expression may fail on a value, and quote it
	}
	return out, nil
}

// sample determines the types of expressions from the first rows, because SQLite does not declare them.
func (d files) sample(ctx context.Context, conn *sql.Conn, query string, columns []dialect.QueryColumn, unknown []int) error {
	terms := make([]string, len(unknown))
	for i, c := range unknown {
		terms[i] = "typeof(tmp." + d.Quote(columns[c].Name) + ")"
	}
	statement := fmt.Sprintf("SELECT %s FROM (%s) tmp LIMIT %d", strings.Join(terms, ", "), query, sampleRows)
	rows, err := conn.QueryContext(ctx, statement)
	if err != nil {
		return dialect.Failed(d, err, statement)
	}
	defer rows.Close()
	found := make([]string, len(unknown))
	seen := make([]any, len(unknown))
	for i := range seen {
		seen[i] = new(string)
	}
	for rows.Next() {
		if err := rows.Scan(seen...); err != nil {
			return dialect.Failed(d, err, statement)
		}
		for i := range found {
			found[i] = widest(found[i], *seen[i].(*string))
		}
	}
	for i, c := range unknown {
		columns[c].Type, _ = sqliteType(map[string]string{"integer": "BIGINT", "real": "DOUBLE", "blob": "BLOB"}[found[i]])
		columns[c].Native.Typed = columns[c].Stored == "" && columns[c].Type.Kind != record.String
	}
	if err := rows.Err(); err != nil {
		return dialect.Failed(d, err, statement)
	}
	return nil
}

// widest returns a storage class that can hold the values of both.
func widest(a, b string) string {
	switch {
	case a == "" || a == "null" || a == b:
		return b
	case b == "null":
		return a
	case a != "text" && a != "blob" && b != "text" && b != "blob":
		return "real"
	}
	return "text"
}

// sqliteType returns the type of a column: by the declared type if it is known, otherwise by SQLite's type affinity
// (https://sqlite.org/datatype3.html, 3.1). A column without a declared type is a STRING.
func sqliteType(declared string) (record.Type, *int64) {
	base, args, _ := strings.Cut(strings.ToUpper(declared), "(")
	args, tail, _ := strings.Cut(args, ")")
	words := strings.Fields(base + " " + tail)
	unsigned := len(words) > 1 && words[len(words)-1] == "UNSIGNED"
	if unsigned {
		words = words[:len(words)-1]
	}
	name := strings.Join(words, " ")
	var numbers []int
	for a := range strings.SplitSeq(args, ",") {
		if n, err := strconv.Atoi(strings.TrimSpace(a)); err == nil {
			numbers = append(numbers, n)
		}
	}
	var length *int64
	if len(numbers) == 1 {
		n := int64(numbers[0])
		length = &n
	}
	switch name {
	case "BOOLEAN", "BOOL", "BIT":
		return record.Of(record.Boolean), nil
	case "TINYINT", "INT1":
		return wider(record.TinyInt, unsigned), nil
	case "SMALLINT", "INT2":
		return wider(record.SmallInt, unsigned), nil
	case "INT", "INT4", "MEDIUMINT":
		return wider(record.Int, unsigned), nil
	case "BIGINT", "INT8", "INTEGER":
		return wider(record.BigInt, unsigned), nil
	case "REAL", "DOUBLE", "DOUBLE PRECISION", "FLOAT":
		return record.Of(record.Double), nil
	case "NUMERIC", "DECIMAL", "DEC", "NUMBER", "DECIMAL_TEXT":
		return decimalType(numbers), nil
	case "DATE":
		return record.Of(record.Date), nil
	case "TIME":
		return temporalType(record.Time, numbers), nil
	case "DATETIME", "TIMESTAMP", "TIMESTAMP WITHOUT TIME ZONE":
		return temporalType(record.Timestamp, numbers), nil
	case "TIMESTAMP_TZ", "TIMESTAMPTZ", "TIMESTAMP WITH TIME ZONE":
		return temporalType(record.TimestampTZ, numbers), nil
	case "BINARY", "VARBINARY":
		return record.Of(record.Bytes), length
	case "":
		return record.Of(record.String), nil
	}
	has := func(part string) bool { return strings.Contains(name, part) }
	switch {
	case has("INT"):
		return record.Of(record.BigInt), nil
	case has("CHAR"), has("CLOB"), has("TEXT"):
		return record.Of(record.String), length
	case has("BLOB"):
		return record.Of(record.Bytes), length
	case has("REAL"), has("FLOA"), has("DOUB"):
		return record.Of(record.Double), nil
	}
	// Type names that SQLite does not know, such as UUID, JSON and STRING, have numeric affinity, which keeps texts.
	return record.Of(record.String), length
}

func wider(k record.Kind, unsigned bool) record.Type {
	switch {
	case !unsigned:
		return record.Of(k)
	case k == record.BigInt:
		return record.DecimalOf(20, 0)
	}
	return record.Of(k + 1)
}

func decimalType(numbers []int) record.Type {
	p, s := 38, 18
	if len(numbers) > 0 {
		p, s = numbers[0], 0
	}
	if len(numbers) > 1 {
		s = numbers[1]
	}
	if p < 1 || p > 38 || s < 0 || s > p {
		p, s = 38, 18
	}
	return record.DecimalOf(p, s)
}

func temporalType(k record.Kind, numbers []int) record.Type {
	t := record.Of(k)
	if len(numbers) == 1 && numbers[0] >= 0 && numbers[0] <= 9 {
		t.Scale = numbers[0]
	}
	return t
}

// sqliteDefault returns the default value of a column if it is a literal text or number.
func sqliteDefault(text sql.NullString) any {
	s := text.String
	if !text.Valid {
		return nil
	}
	if n := len(s); n > 1 && s[0] == '\'' && s[n-1] == '\'' {
		return strings.ReplaceAll(s[1:n-1], "''", "'")
	}
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return n
	}
	if f, err := strconv.ParseFloat(s, 64); err == nil {
		return f
	}
	return nil
}

func (d files) Referenced(ctx context.Context, conn *sql.Conn, path record.TablePath) (any bool, err error) {
	const ask = `SELECT EXISTS (SELECT 1 FROM sqlite_schema s, pragma_foreign_key_list(s.name) f WHERE s.type = 'table' AND f."table" = ? COLLATE NOCASE)`
	return any, dialect.Failed(d, conn.QueryRowContext(ctx, ask, path.Table).Scan(&any), ask)
}
