package source

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Limits of a statement that searches several tables.
const (
	searchedTables = 100
	searchedValues = 10_000
)

// Indexed implements cdc.KeyFinder.
func (c *Capture) Indexed(name string, columns []string) bool {
	t, err := c.find(name)
	if err != nil || slices.ContainsFunc(columns, func(column string) bool { return t.schema.Index(column) < 0 }) {
		return false
	}
	isOutside := func(column string) bool { return !slices.Contains(columns, column) }
	return slices.ContainsFunc(dialect.KeysOf(t.info.Schema), func(key []string) bool { return !slices.ContainsFunc(key, isOutside) })
}

// Matches implements cdc.KeyFinder. A search that the database refuses counts as a match.
func (c *Capture) Matches(ctx context.Context, searches []cdc.Search) (matches []cdc.Search, err error) {
	values := 1
	for _, search := range searches {
		values = max(values, len(search.Keys)*len(search.Columns))
	}
	err = (&Connection{c.config}).Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		for some := range slices.Chunk(searches, min(max(searchedValues/values, 1), searchedTables)) {
			found, err := c.matchesOn(ctx, conn, some)
			if err != nil {
				return err
			}
			matches = append(matches, found...)
		}
		return nil
	})
	return matches, err
}

// matchesOn asks in one statement. If the database refuses that, it halves the searches until it has found the table at fault.
func (c *Capture) matchesOn(ctx context.Context, conn *sql.Conn, searches []cdc.Search) (matches []cdc.Search, _ error) {
	var selects []string
	var args []any
	for i, search := range searches {
		t, err := c.find(search.Table)
		if err != nil {
			return nil, err
		}
		condition, more := t.finds(c.dialect, search, len(args)+1)
		selects = append(selects, fmt.Sprintf("(SELECT %d FROM %s WHERE %s LIMIT 1)", i, t.from, condition))
		args = append(args, more...)
	}
	err := dialect.Texts(ctx, conn, c.dialect, strings.Join(selects, " UNION ALL "), args, func(row []string) {
		i, _ := strconv.Atoi(row[0]) // a constant of the statement
		matches = append(matches, searches[i])
	})
	isRefused := retry.IsPermanent(err) || (err != nil && c.dialect.Classify(err) == dialect.RejectedRow)
	switch {
	case !isRefused:
		return matches, err
	case len(searches) == 1 && cause.Of(err).Code == cause.TableMissing:
		return nil, nil
	case len(searches) == 1:
		return searches, nil
	}
	first, err := c.matchesOn(ctx, conn, searches[:len(searches)/2])
	if err != nil {
		return nil, err
	}
	second, err := c.matchesOn(ctx, conn, searches[len(searches)/2:])
	return slices.Concat(first, second), err
}

// FoundPage implements cdc.KeyFinder.
func (c *Capture) FoundPage(ctx context.Context, t *record.Schema, search cdc.Search, after []byte) (*cdc.Page, error) {
	s, err := c.unchanged(ctx, t)
	if err != nil {
		return nil, err
	}
	now := s.tables[0]
	if slices.ContainsFunc(search.Columns, func(name string) bool { return now.schema.Index(name) < 0 }) {
		return nil, &cdc.ChangedError{Now: now.logged}
	}
	now.search = &search
	return s.page(ctx, c.Visible(t), after)
}

// finds returns the condition for the rows of a search. first is the number of its first parameter.
func (t *table) finds(d dialect.Dialect, search cdc.Search, first int) (condition string, args []any) {
	schema := cmp.Or(t.logical, t.schema)
	var names []string
	var columns []record.Column
	for _, name := range search.Columns {
		c := schema.Columns[schema.Index(name)]
		c.Name = "" // an equality needs no bound that depends on the row
		columns = append(columns, c)
		names = append(names, "tmp."+d.Quote(name))
	}
	alternatives := make([]string, len(search.Keys))
	terms := make([]string, len(columns))
	for k, key := range search.Keys {
		for i, value := range key {
			terms[i] = d.Compared(first+len(args), columns[i])
			if len(key) > 1 {
				terms[i] = names[i] + " = " + terms[i]
			}
			args = append(args, value)
		}
		alternatives[k] = strings.Join(terms, " AND ")
	}
	if len(columns) == 1 {
		return names[0] + " IN (" + strings.Join(alternatives, ", ") + ")", args
	}
	return "(" + strings.Join(alternatives, " OR ") + ")", args
}
