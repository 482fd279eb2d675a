package source

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// A column such as now() has another value in each run, so the fingerprints of a query or a view without a key leave it out.

// volatileCall matches the expressions whose value changes although no row does.
var volatileCall = lazyregexp.New(`(?i)\b(current[_ ](date|time|timestamp)|localtime(stamp)?|sys(date|timestamp)|utc_(date|time|timestamp))\b` +
	`|\b(now(64)?|today|age|timeofday|cur(date|time)|get(utc)?date|sys(utc)?datetime(offset)?|(clock|statement|transaction)_timestamp)\s*\(` +
	`|\b(rand|random(blob)?|newid|sys_guid|nextval|(gen_random_|generate)?uuid(_generate_|_short)?(v\d)?)\s*\(` +
	`|\b(unix_timestamp|unixepoch|julianday|date|datetime)\s*\(\s*\)|\bstrftime\s*\(\s*'[^']*'\s*\)|'now'`)

// viewsForFingerprints returns the queries of the views behind each table whose rows a run tells apart by all their columns.
func (s *Source) viewsForFingerprints(ctx context.Context, task plugin.Task) (map[string][]string, error) {
	if task.History == nil || !s.settles || task.Overwrites || s.dialect.Abilities().Native == nil {
		return nil, nil
	}
	views := map[string][]string{}
	for _, t := range s.tables {
		name := t.schema.Table()
		isKeyless := t.onlyNew && !t.hasStableKey() && !task.Targets().Upserts(name)
		if !isKeyless || s.isStored(t) {
			continue
		}
		err := s.WithConnection(ctx, func(conn *sql.Conn) (err error) {
			views[name], err = s.queriesBehind(ctx, conn, []string{cmp.Or(t.command, t.from)})
			return err
		})
		if err != nil && !retry.IsPermanent(err) { // the user may not ask
			return nil, err
		}
	}
	return views, nil
}

// volatileColumns returns a function that reports whether some queries compute a column from the clock or by chance. It goes by names.
func volatileColumns(queries []string, flavor sqltext.Flavor) func(column string) bool {
	type item struct {
		query  string
		tokens sqltext.Tokens
	}
	var items []item
	for _, query := range queries {
		tokens := sqltext.Scan(query, flavor)
		for i, token := range tokens {
			if !token.Is("SELECT") {
				continue
			}
			list := tokens[i+1:]
			for _, expression := range list[:list.Find("FROM", "UNION", ")", ";")].Split() {
				items = append(items, item{query, expression})
			}
		}
	}
	names := map[string]bool{}
	isVolatile := func(token sqltext.Token) bool { return names[strings.ToLower(token.Name())] }
	for known := -1; known < len(names); { // an outer query may rename the column
		known = len(names)
		for _, i := range items {
			if !volatileCall.MatchString(i.tokens.In(i.query)) && !slices.ContainsFunc(i.tokens, isVolatile) {
				continue
			}
			name := i.tokens[len(i.tokens)-1]
			if name.Is(")") { // PostgreSQL names the column after its function
				name = i.tokens[0]
			}
			names[strings.ToLower(name.Name())] = true
		}
	}
	return func(column string) bool {
		isExpression := strings.Contains(column, "(") // MySQL and SQLite name a column after it
		return names[strings.ToLower(column)] || (isExpression && volatileCall.MatchString(column))
	}
}
