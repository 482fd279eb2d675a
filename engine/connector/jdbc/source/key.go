package source

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// UniqueKey implements plugin.KeyedSource.
func (s *Source) UniqueKey(name string) []string {
	t, err := s.find(name)
	switch {
	case err != nil, t.parent: // a key does not extend to the tables that inherit
		return nil
	case t.info == nil:
		return t.queryKey
	case t.schema.PrimaryKey != nil:
		return t.schema.PrimaryKey.Columns
	}
	if keys := t.schema.NotNullKeys(); len(keys) > 0 {
		return keys[0]
	}
	return nil
}

// findQueryKey sets queryKey if a query beside table_path returns the key of that table, and no row of it twice.
// stored is the only table that the query reads.
func (t *table) findQueryKey(ctx context.Context, conn *sql.Conn, d dialect.Dialect, query string, stored *dialect.TableInfo) {
	o := outlineOf(d, query)
	groups := o.find(0, "GROUP") < len(o) // WITH ROLLUP adds rows without a key
	if t.path.Table == "" || len(t.key) == 0 || stored.Parent || groups || !o.readsOnly(t.path.Table) {
		return
	}
	if !t.unique && mayReturnSets(ctx, conn, d, query) {
		return
	}
	for _, k := range t.key {
		t.queryKey = append(t.queryKey, k.name)
	}
}

// mayReturnSets reports whether a query names a function that makes several rows of one. If the database does not tell, it may.
func mayReturnSets(ctx context.Context, conn *sql.Conn, d dialect.Dialect, query string) bool {
	list := d.Traits().SetFunctions
	if list == "" {
		return false
	}
	sets := map[string]bool{}
	if err := dialect.Scan(ctx, conn, d, list, func(row []any) { sets[strings.ToLower(fmt.Sprint(row[0]))] = true }); err != nil {
		return true
	}
	tokens := sqltext.Scan(query, sqltext.PostgreSQL)
	for i, token := range tokens[1:] {
		if token.Is("(") && sets[strings.ToLower(tokens[i].Name())] {
			return true
		}
	}
	return false
}
