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

var _ dialect.OpaqueTyper = dorisDialect{}

const stateTypes = "bitmap|hll|quantile_state|percentile|agg_state"

var (
	// stateType matches the types that hold the state of an aggregate function.
	stateType = lazyregexp.New(`(?i)^(` + stateTypes + `)\b`)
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
