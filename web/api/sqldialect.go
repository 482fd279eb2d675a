package api

import (
	"context"
	"errors"
	"strconv"
	"time"

	"seikan/db/query"
	"seikan/db/query/pgsql"
	"seikan/engine/foundation/lazyregexp"
)

// postgresPrefix begins a query in the dialect of the PostgreSQL port. As part of the text, it stays with saved queries and links,
// and release 0.4.0 refuses such a query instead of running it in SQLite's dialect.
var postgresPrefix = lazyregexp.New(`(?i)^\s*SET\s+dialect\s*=\s*postgres\s*;`)

// sqlRows is a result in either dialect.
type sqlRows struct {
	*query.Rows
	typed []pgsql.Column // nil unless the query was translated
}

// startQuery runs a query in the dialect that its text names. The offset of an error is that in this text.
func startQuery(ctx context.Context, g *query.Gateway, q query.Query) (sqlRows, error) {
	prefix := len(postgresPrefix.FindString(q.SQL))
	if prefix == 0 {
		rows, err := g.Query(ctx, q)
		return sqlRows{Rows: rows}, err
	}
	if len(q.Args) > 0 {
		return sqlRows{}, badParams("Parameters need SQLite's dialect or a PostgreSQL client.")
	}
	q.Dialect = query.Postgres
	statement, err := translateQuery(q.SQL[prefix:], q.By.User)
	if err != nil {
		g.Reject(q, err)
		return sqlRows{}, withOffset(err, prefix, func(offset int) int { return offset })
	}
	q.Text, q.SQL = q.SQL, statement.SQL
	rows, err := g.Query(ctx, q)
	if err != nil {
		return sqlRows{}, withOffset(err, prefix, statement.Position)
	}
	if len(statement.Result) != len(rows.Columns) {
		return sqlRows{Rows: rows}, nil
	}
	for i, c := range statement.Result {
		rows.Columns[i].Name = c.Name
		if c.Type == "interval" || c.Type == "bool" {
			rows.Columns[i].Kind = "text"
		}
	}
	return sqlRows{rows, statement.Result}, nil
}

// translateQuery translates a text that must be a single query.
func translateQuery(text, user string) (none pgsql.Statement, _ error) {
	all, err := pgsql.Parse(text, pgsql.Session{User: user, Database: "history", Settings: map[string]string{"timezone": "UTC"}})
	switch {
	case err != nil:
		return none, err
	case len(all) == 0:
		return none, &query.Error{Code: query.BadSQL, Message: "The query is empty.", Offset: -1}
	case len(all) > 1:
		return none, &query.Error{Code: query.BadSQL, Message: "Only one statement can run at a time. Remove the others.", Offset: all[1].Start}
	case all[0].Kind != pgsql.Select:
		return none, &query.Error{Code: query.BadSQL, Message: "This statement needs a PostgreSQL client. Use SELECT.", Offset: all[0].Start}
	}
	return all[0], nil
}

// withOffset returns an error with its place in the user's text, which has prefix bytes before the statement.
func withOffset(err error, prefix int, position func(int) int) error {
	known, ok := errors.AsType[*query.Error](err)
	if !ok || known.Offset < 0 {
		return err
	}
	moved := *known
	if moved.Offset = position(known.Offset); moved.Offset >= 0 {
		moved.Offset += prefix
	}
	return &moved
}

// Row returns the current row. Intervals and booleans, which SQLite has as numbers, become text.
func (r sqlRows) Row() []any {
	row := r.Rows.Row()
	for i, c := range r.typed {
		row[i] = typedValue(row[i], c.Type)
	}
	return row
}

func typedValue(value any, t pgsql.Type) any {
	switch v := value.(type) {
	case int64:
		if t == "bool" {
			return strconv.FormatBool(v != 0)
		}
		if t == "interval" {
			return pgsql.IntervalText(float64(v))
		}
	case float64:
		if t == "interval" {
			return pgsql.IntervalText(v)
		}
	case string:
		if t == "date" {
			return v[:min(len(v), len(time.DateOnly))]
		}
	}
	return value
}
