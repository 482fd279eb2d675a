package mysql

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

var (
	_ dialect.OpaqueTyper  = dorisDialect{}
	_ dialect.NestedParser = dorisDialect{}
)

const stateTypes = "bitmap|hll|quantile_state|percentile|agg_state"

var (
	// stateType matches the types that hold the state of an aggregate function.
	stateType = lazyregexp.New(`(?i)^(` + stateTypes + `)\b`)
	// NestedType matches the nested types of Doris and StarRocks.
	NestedType = lazyregexp.New(`(?i)^(array|map|struct)\b`)
	// unsortableType matches the types that ORDER BY refuses.
	unsortableType = lazyregexp.New(`(?i)^(jsonb?|variant|array|map|struct|varbinary|` + stateTypes + `)\b`)
	// refusedOrder matches the errors for them.
	refusedOrder = lazyregexp.New(`must use with specific function|not support order-by`)
)

// StateReader reports whether a type of Doris or StarRocks holds the state of an aggregate function, which a plain SELECT
// does not deliver. If so, it returns the function that makes a text of the state, or "" if there is none.
func StateReader(product jdbcurl.Product, declared string) (function string, isState bool) {
	switch name := strings.ToLower(stateType.FindString(declared)); {
	case name == "bitmap":
		return "bitmap_to_string", true
	case name == "hll" && product == jdbcurl.Doris:
		return "hll_to_base64", true
	default:
		return "", name != ""
	}
}

// Selected reads the states of aggregate functions as text.
func (d dorisDialect) Selected(expr string, c record.Column) string {
	if function, _ := StateReader(d.target.Product, c.Source); function != "" {
		return function + "(" + expr + ")"
	}
	return d.variant.Selected(expr, c)
}

// Opaque implements dialect.OpaqueTyper.
func (d dorisDialect) Opaque(c record.Column) bool {
	function, isState := StateReader(d.target.Product, c.Source)
	return isState && function == ""
}

// Sortable implements dialect.Types.
func (dorisDialect) Sortable(c record.Column) bool {
	return c.Content != record.JSON && !unsortableType.MatchString(c.Source)
}

// RefusesOrder implements dialect.OpaqueTyper. A result describes nested values and states as texts. LIMIT 0 would not do
// instead of EXPLAIN, because Doris checks the order after it has simplified the plan. Other errors are left to the read.
func (d dorisDialect) RefusesOrder(ctx context.Context, conn *sql.Conn, query string) bool {
	err := dialect.Scan(ctx, conn, d, "EXPLAIN "+query, func([]any) {})
	e, fromServer := errors.AsType[*mysql.MySQLError](err)
	return fromServer && refusedOrder.MatchString(e.Message)
}

// SendsNull implements dialect.OpaqueTyper.
func (d dorisDialect) SendsNull(ctx context.Context, conn *sql.Conn, expr, from string) (isNull bool, _ error) {
	query := "SELECT /*+ SET_VAR(query_timeout = 10) */ " + expr + " FROM " + from + " WHERE " + expr + " IS NOT NULL LIMIT 1"
	err := dialect.Scan(ctx, conn, d, query, func(row []any) { isNull = row[0] == nil })
	return isNull, err
}

// MisreadsEscapes implements dialect.NestedParser.
func (d dorisDialect) MisreadsEscapes(stored record.Column) bool {
	return d.target.Product == jdbcurl.Doris && NestedType.MatchString(stored.Source)
}
