package dialect

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// ANSI has the defaults of a Dialect, for a database on a server that follows the SQL standard. Dialects embed it. Its methods do not
// call those of the embedding type, so a dialect that overrides Quote also overrides Table, and one that overrides Parameter also Compared.
type ANSI struct{}

// Traits are those of the SQL standard, with the limit on parameters that most protocols have.
func (ANSI) Traits() Traits {
	return Traits{SchemaFirst: true, MaxParameters: 65535, RowComparisons: true, Savepoints: true, Typed: true}
}

// File is empty: the database is on a server.
func (ANSI) File(Endpoint) string { return "" }

// Rest keeps the idle connections.
func (ANSI) Rest(context.Context, *sql.DB) error { return nil }

// Unreachable knows no reason without trying.
func (ANSI) Unreachable(Endpoint) *advice.Message { return nil }

// NodeBound is empty: every node reaches the server.
func (ANSI) NodeBound(Endpoint) string { return "" }

// Running lets a statement be canceled.
func (ANSI) Running(ctx context.Context) context.Context { return ctx }

// Quote uses double quotes.
func (ANSI) Quote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// DefaultSchema is unknown.
func (ANSI) DefaultSchema(Endpoint) string { return "" }

// SameName compares exactly, since names are always quoted.
func (ANSI) SameName(a, b string) bool { return a == b }

// Parameter is a question mark.
func (ANSI) Parameter(int) string { return "?" }

// Compared is a question mark without a cast.
func (ANSI) Compared(int, record.Column) string { return "?" }

// Selected reads the column as it is.
func (ANSI) Selected(expr string, _ record.Column) string { return expr }

// First uses LIMIT, which more databases have than FETCH FIRST.
func (ANSI) First(query string, rows int64) string { return fmt.Sprintf("%s LIMIT %d", query, rows) }

// Constant is a string literal.
func (ANSI) Constant(value, _ string) string {
	return "'" + strings.ReplaceAll(value, "'", "''") + "'"
}

// Overriding is empty: an INSERT may set generated keys.
func (ANSI) Overriding() string { return "" }

// Upsert is empty: rows are deleted before they are inserted again.
func (ANSI) Upsert(_, _ []string) string { return "" }

// Truncate uses TRUNCATE TABLE.
func (ANSI) Truncate(table string) string { return "TRUNCATE TABLE " + table }

// Begin uses START TRANSACTION.
func (ANSI) Begin() string { return "START TRANSACTION" }

// Guard takes no lock.
func (ANSI) Guard(string, bool) string { return "" }

// LedgerDDL is empty: the sink is at-least-once.
func (ANSI) LedgerDDL(string) string { return "" }

// Session does not identify the session.
func (ANSI) Session(context.Context, *sql.Conn) (string, error) { return "", nil }

// AltersText is false.
func (ANSI) AltersText(record.Column) bool { return false }

// Used finds no tables.
func (ANSI) Used(context.Context, *sql.Conn, string, bool) ([]record.TablePath, error) {
	return nil, nil
}

// Referenced assumes that foreign keys may refer to any table.
func (ANSI) Referenced(context.Context, *sql.Conn, record.TablePath) (bool, error) {
	return true, nil
}

// Estimate has no statistics, so rows are counted.
func (ANSI) Estimate(context.Context, *sql.Conn, record.TablePath) (int64, bool, error) {
	return 0, false, nil
}

// Duplicate recognizes no duplicate.
func (ANSI) Duplicate(error) bool { return false }

// Hint has no advice.
func (ANSI) Hint(error, string) *advice.Message { return nil }

// Table omits the database, because a connection has only one.
func (d ANSI) Table(path record.TablePath) string {
	if path.Schema != "" {
		return d.Quote(path.Schema) + "." + d.Quote(path.Table)
	}
	return d.Quote(path.Table)
}

// Extreme uses MIN and MAX.
func (ANSI) Extreme(column, from string, greatest bool) string {
	if greatest {
		return "SELECT MAX(" + column + ") FROM " + from
	}
	return "SELECT MIN(" + column + ") FROM " + from
}

// Ignore marks the options of Java drivers and of other databases.
func (ANSI) Ignore(opts *option.Values) {
	for key, reason := range map[string]string{
		"skip_analyze": "statistics are never refreshed", "fetch_size": "rows are always streamed", "decimal_type_narrowing": "it applies only to Oracle",
		"support_upsert_by_query_primary_key_exist": "rows are always upserted",
	} {
		opts.Ignore(key, reason)
	}
}

// InterruptOn does nothing: the driver ends every statement with its context.
func (ANSI) InterruptOn(context.Context, *sql.Conn) (stop func()) { return func() {} }

// PreferIndex leaves the choice to the planner.
func (ANSI) PreferIndex(context.Context, *sql.Conn, record.TablePath, string) error { return nil }

// ColumnName knows no limit.
func (ANSI) ColumnName(name string) string { return name }

// MayCreate leaves the answer to the first CREATE TABLE.
func (ANSI) MayCreate(context.Context, *sql.Conn, string) error { return nil }

// Violations finds none: the database refuses such rows.
func (ANSI) Violations(context.Context, *sql.Conn, []record.TablePath) ([]Violation, error) {
	return nil, nil
}

// Sortable is true.
func (ANSI) Sortable(record.Column) bool { return true }

// ReadsNull is false.
func (ANSI) ReadsNull(record.Column) bool { return false }

// Numeral is nil: every decimal is read as a DECIMAL.
func (ANSI) Numeral(record.Column) *record.Numeral { return nil }

// WideType is the usual type.
func (ANSI) WideType(c, _ record.Column) record.Type { return c.Type }

// SpecialPrinter is nil: a type has all values of its column.
func (ANSI) SpecialPrinter(record.Column) textvalue.Print { return nil }

// BindColumn leaves all columns to Binder.
func (ANSI) BindColumn(*Target, int) func(arrow.Array) Cell { return nil }

// Topic knows no more than SQLSTATE says.
func (ANSI) Topic(error) Topic { return AnyTopic }

// Cause leaves the code to the SQLSTATE.
func (ANSI) Cause(error) cause.Code { return "" }

// OutOfRange recognizes no such error.
func (ANSI) OutOfRange(error) bool { return false }

// Full implements Errors.
func (ANSI) Full(error) bool { return false }
