package source

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
)

// ViewQueries implements plugin.Selector. It goes by names, so it may also return a view whose name a query uses for something else.
func (s *Source) ViewQueries(ctx context.Context) (queries []string, err error) {
	native := s.dialect.Abilities().Native
	var from []string
	for _, t := range s.tables {
		if isStored := t.matched || s.begin != nil; !isStored && t.command == "" {
			from = append(from, t.from)
		}
	}
	if native == nil || from == nil {
		return nil, nil
	}
	err = s.WithConnection(ctx, func(conn *sql.Conn) error {
		for known := ""; ; {
			names := namesIn(slices.Concat(from, queries), s.dialect.Traits().Flavor)
			if len(names) <= len(known) {
				return nil
			}
			known = names
			queries = nil
			err := dialect.Texts(ctx, conn, s.dialect, native.Views(names), nil, func(row []string) { queries = append(queries, row[0]) })
			if err != nil {
				return err
			}
		}
	})
	if retry.IsPermanent(err) { // the user may not ask
		return []string{""}, nil
	}
	return queries, err
}

// namesIn returns the words and quoted names of some SQL texts as a list of strings.
func namesIn(texts []string, flavor sqltext.Flavor) string {
	names := map[string]bool{}
	for _, text := range texts {
		for _, token := range sqltext.Scan(text, flavor) {
			if !strings.ContainsAny(token.Text, `'\?`) { // no string, and nothing that needs an escape
				names[sqltext.String(token.Name(), flavor)] = true
			}
		}
	}
	return "lower(" + strings.Join(slices.Sorted(maps.Keys(names)), "), lower(") + ")"
}
