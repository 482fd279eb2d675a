package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// redshiftDialect is for Amazon Redshift. It does not enforce keys, so rows are deleted before they are inserted again, and it cannot
// keep a ledger.
type redshiftDialect struct{ variant }

func (d redshiftDialect) Traits() dialect.Traits {
	t := d.variant.Traits()
	t.MaxName = 127
	t.MaxParameters = 32767
	t.RowComparisons = false
	t.Savepoints = false
	t.TransactionalDDL = false
	return t
}

func (redshiftDialect) Guard(string, bool) string        { return "" }
func (redshiftDialect) Upsert([]string, []string) string { return "" }
func (redshiftDialect) LedgerDDL(string) string          { return "" }
func (redshiftDialect) SameName(a, b string) bool        { return strings.EqualFold(a, b) }
func (redshiftDialect) Bulk(context.Context, *sql.Conn, *dialect.Target) (dialect.BulkTable, error) {
	return nil, nil
}

func (redshiftDialect) Hash(expr string, parts int) string {
	return fmt.Sprintf("((FNV_HASH(%s) & 2147483647) %% %d)", expr, parts)
}

// Ascending compares texts by their bytes, as Redshift always does.
func (redshiftDialect) Ascending(expr string, _ record.Column, _ bool) string {
	return expr + " NULLS FIRST"
}

// Describe finds names as the server stores them.
func (d redshiftDialect) Describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*dialect.TableInfo, error) {
	path.Schema = strings.ToLower(path.Schema)
	path.Table = strings.ToLower(path.Table)
	return d.variant.Describe(ctx, conn, path)
}

// Estimate always counts: the statistics are for administrators.
func (redshiftDialect) Estimate(context.Context, *sql.Conn, record.TablePath) (int64, bool, error) {
	return 0, false, nil
}

// Retype can only make a VARCHAR longer.
func (d redshiftDialect) Retype(table string, _, c record.Column, typ string) string {
	return "ALTER TABLE " + table + " ALTER COLUMN " + d.Quote(c.Name) + " TYPE " + typ
}

// Binder gives arrays as JSON.
func (d redshiftDialect) Binder(t record.Type) (func(arrow.Array) dialect.Cell, error) {
	if t.Kind != record.Array {
		return d.variant.Binder(t)
	}
	print := textvalue.Printer(t, textvalue.Options{})
	return func(a arrow.Array) dialect.Cell {
		return func(i int) (driver.Value, error) { return string(print(nil, a, i)), nil }
	}, nil
}

// Shape implements dialect.TableShaper. There are no indexes.
func (redshiftDialect) Shape(t dialect.NewTable) []string {
	out := t.Usual[:1]
	for _, s := range t.Usual[1:] {
		if !strings.HasPrefix(s, "CREATE ") {
			out = append(out, s)
		}
	}
	return out
}

// ReadRows asks for texts, because some types have a binary format of their own.
func (d redshiftDialect) ReadRows(ctx context.Context, conn *sql.Conn, statement string, args []any, schema *record.Schema, into *array.RecordBuilder) (dialect.RowReader, error) {
	return readPgTexts(ctx, conn, d, statement, args, schema, into)
}
