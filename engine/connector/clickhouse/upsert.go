package clickhouse

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/lazyregexp"
)

// Overwriting implements warehouse.Server. ClickHouse cannot merge a row into a stored one.
func (s *server) Overwriting(ctx context.Context, _ *warehouse.Sink, t *warehouse.Table) (warehouse.Overwriting, error) {
	stored := storageOf(t)
	o := warehouse.Overwriting{OnAppend: stored.replaces(), Differs: map[string]string{}}
	if !stored.plain() && !stored.replaces() {
		return o, nil
	}
	columns, err := s.Query(ctx, "SELECT name, type, default_expression FROM system.columns WHERE database = "+literal(t.Path.Database)+
		" AND table = "+literal(t.Path.Table)+" AND default_kind IN ('', 'DEFAULT')")
	for _, c := range columns {
		name, declared := c[0], literal(c[1])
		expression := cmp.Or(c[2], stored.computed[name]) // that of the shards, in a Distributed table
		if name == stored.version || name == stored.deleted {
			continue
		}
		if stored.varies(expression) {
			placesRow := slices.Contains(t.Merged, name) || slices.Contains(t.Placing, name) // a row with another value replaces nothing
			if isAssignedOnce(name, expression) && !placesRow {
				o.Differs[name] = "isNotNull(" + s.Quote(name) + ")"
			}
			continue
		}
		reset := cmp.Or(expression, "defaultValueOfTypeName("+declared+")")
		// Unlike the values, their texts can be compared whatever the type is, and are never null.
		o.Differs[name] = fmt.Sprintf("toString(tuple(%s)) != toString(tuple(CAST(%s, %s)))", s.Quote(name), reset, declared)
	}
	return o, err
}

var (
	textLiteral     = lazyregexp.New(`'(?:[^'\\]|\\.)*'`)
	varyingFunction = lazyregexp.New(`(?i)^(now|today|yesterday|utc_?timestamp|current|generate|rand|hostName|dictGet|joinGet)\w*\($`)
	momentaryCall   = lazyregexp.New(`(?i)\b(now|today|yesterday|utc_?timestamp|current|hostName)\w*\(`)
	randomCall      = lazyregexp.New(`(?i)\b(generate|rand)\w*\(`)
	lastWriteName   = lazyregexp.New(`(?i)^(_*|last_?|dt_|date_)(updated?|modified|changed|loaded|synced|ingested|version)(_?(at|on|time|date|ts))?$`)
)

// isAssignedOnce reports whether a default that varies is meant to stay with its row: a generated ID, or a time, unless the name of the
// column says that it is the time of the last write. The server computes other defaults from the row.
func isAssignedOnce(column, expression string) bool {
	expression = textLiteral.ReplaceAllString(expression, "")
	if randomCall.MatchString(expression) {
		return true
	}
	return momentaryCall.MatchString(expression) && !lastWriteName.MatchString(column)
}

// varies reports whether a query cannot repeat a default, because that depends on the time, on chance or on a column that the query
// may not find. Any other default shows whether the server has computed a stored value, or somebody has written it.
func (s *storage) varies(expression string) bool {
	return slices.ContainsFunc(operand.FindAllString(textLiteral.ReplaceAllString(expression, ""), -1), func(word string) bool {
		column, isColumn := s.columns[unquote(word)]
		isHidden := isColumn && (s.distributed || column.defaultKind == "EPHEMERAL")
		return isHidden || varyingFunction.MatchString(word)
	})
}
