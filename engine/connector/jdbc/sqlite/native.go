package sqlite

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// verbatimMark is in the definition of a table that never had normalized keys, see inspector.
const verbatimMark = "/* copied verbatim */"

// plainType matches the usual type names. Others are quoted, because they may have keywords or punctuation.
var plainType = lazyregexp.New(`(?i)^( ?((tiny|small|medium|big)?int(eger|\d)?|n?(var)?char(acter)?|varying|text|[bc]lob|(var)?binary|real|float|double|precision|` +
	`numeric|decimal(_text)?|bool(ean)?|date|(date)?time|timestamp(_tz)?|unsigned|json|uuid))+( ?\(\d+(, ?\d+)?\))?$`)

// DeclareNative implements dialect.NativeDeclarer.
func (d files) DeclareNative(_ context.Context, _ *sql.Conn, columns []record.Column, _ func(column, missing, instead string)) ([]string, error) {
	out := make([]string, len(columns))
	for i, c := range columns {
		switch {
		case c.Source == "" && c.Native.Typed:
			var err error
			if out[i], err = d.Declare(c, false); err != nil {
				return nil, err
			}
		case c.Source == "" || strings.EqualFold(c.Source, "ANY"): // outside a STRICT table, ANY would turn texts into numbers
			out[i] = "/* any type */"
		case plainType.MatchString(c.Source):
			out[i] = c.Source
		default:
			out[i] = d.Quote(c.Source)
		}
		if c.Native.Collation != "" {
			out[i] += " COLLATE " + c.Native.Collation
		}
	}
	out[len(out)-1] += " " + verbatimMark
	return out, nil
}

// describeNative finds the alias of the row ID and the collations of a table.
func (d files) describeNative(ctx context.Context, conn *sql.Conn, table string, s *record.Schema) error {
	const ask = `SELECT sql LIKE '%collate%', sql NOT LIKE 'CREATE VIRTUAL%' AND NOT EXISTS (SELECT 1 FROM pragma_index_list(s.name) WHERE origin = 'pk')
FROM sqlite_schema s WHERE name = ? AND type = 'table'`
	var collates, rowID bool
	if err := conn.QueryRowContext(ctx, ask, table).Scan(&collates, &rowID); err != nil && err != sql.ErrNoRows {
		return dialect.Failed(d, err, ask)
	}
	if rowID && s.PrimaryKey != nil {
		s.Columns[s.Index(s.PrimaryKey.Columns[0])].Native.Typed = true
	}
	for i := 0; collates && i < len(s.Columns); i++ {
		var err error
		native := &s.Columns[i].Native
		if native.Collation, native.OwnCollation, err = d.collation(ctx, conn, table, s.Columns[i].Name); err != nil {
			return err
		}
	}
	return nil
}

// collation returns NOCASE, RTRIM or "" for a column. No pragma tells it, but the column of a UNION compares like that of its first
// SELECT. It is "" if a unique index has another one, because created indexes get that of the column.
func (d files) collation(ctx context.Context, conn *sql.Conn, table, column string) (name string, isOwn bool, err error) {
	ask := `SELECT found FROM (SELECT CASE WHEN c = 'A' THEN 'NOCASE' WHEN c = 'a ' THEN 'RTRIM' ELSE '' END AS found
  FROM (SELECT ` + d.Quote(column) + ` AS c FROM ` + d.Quote(table) + ` WHERE 0 UNION ALL SELECT 'a' LIMIT 1))
WHERE NOT EXISTS (SELECT 1 FROM pragma_index_list(?) i, pragma_index_xinfo(i.name) x WHERE i."unique" AND x.key AND x.name = ? AND upper(x.coll) <> found)`
	err = dialect.EachRow(ctx, conn, d, ask, []any{table, column}, func(row []driver.Value) bool {
		name = fmt.Sprint(row[0])
		return false
	})
	if err != nil && strings.Contains(err.Error(), "no such collation sequence") { // one that an application defines
		return "", true, nil
	}
	return name, false, err
}
