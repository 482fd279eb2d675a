package source

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// UniqueKey implements plugin.KeyedSource.
func (s *Source) UniqueKey(name string) []string {
	t, err := s.find(name)
	switch {
	case err != nil, t.parent: // a key does not extend to the tables that inherit
		return nil
	case t.info == nil:
		return t.queryKey
	}
	keys := t.schema.NotNullKeys()
	if declared := t.info.Schema.PrimaryKey; declared != nil {
		keys = slices.Insert(keys, 0, declared.Columns)
	}
	isChosen := func(key []string) bool {
		return t.schema.PrimaryKey != nil && schemadiff.SameSet(key, t.schema.PrimaryKey.Columns)
	}
	if len(keys) == 0 {
		return nil
	}
	return keys[max(slices.IndexFunc(keys, isChosen), 0)]
}

// chooseKey applies the option primary_keys. The table is still split and ordered by the keys that the database enforces.
func (t *table) chooseKey(block *option.Values) error {
	names := block.List("primary_keys")
	if len(names) == 0 {
		return nil
	}
	for i, name := range names {
		if t.schema.Index(name) < 0 {
			known := "one of " + strings.Join(t.schema.Names(), ", ")
			return block.Problem("primary_keys", known, "%s has no column %q", t.schema.Table(), name)
		}
		if slices.Contains(names[:i], name) {
			return block.Problem("primary_keys", "each column once", "column %q is listed twice", name)
		}
	}
	keyed := *t.schema
	keyed.PrimaryKey = &record.PrimaryKey{Columns: names}
	t.schema = &keyed
	return nil
}

// keyOfQuery returns the columns of a query that have the key of a stored table, or nil unless the query reads only that
// table, and no row of it twice.
func keyOfQuery(
	ctx context.Context,
	conn *sql.Conn,
	d dialect.Dialect,
	query string,
	columns []dialect.QueryColumn,
	stored *dialect.TableInfo,
) (names []string) {
	o := outlineOf(d, query)
	groups := o.find(0, "GROUP") < len(o) // ROLLUP adds rows without a key
	if stored.Parent || groups || !o.readsOnly(stored.Schema.Path.Table) {
		return nil
	}
	for _, k := range notNullKey(stored.Schema) {
		i := slices.IndexFunc(columns, func(c dialect.QueryColumn) bool {
			return c.Stored == k.name && strings.EqualFold(c.Table.Table, stored.Schema.Path.Table)
		})
		if i < 0 {
			return nil
		}
		names = append(names, columns[i].Name)
	}
	computes := slices.ContainsFunc(columns, func(c dialect.QueryColumn) bool { return c.Stored == "" })
	if computes && mayReturnSets(ctx, conn, d, query) {
		return nil
	}
	return names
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
