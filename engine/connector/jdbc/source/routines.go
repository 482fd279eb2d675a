package source

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// tablesOfRoutines returns the tables that the source reads through stored functions and procedures, which no plan shows.
func (s *Source) tablesOfRoutines(ctx context.Context, conn *sql.Conn, withoutFilter bool) (paths []record.TablePath, _ error) {
	if s.dialect.Abilities().Server == nil {
		return nil, nil
	}
	flavor := s.dialect.Traits().Flavor
	queries := s.unstoredQueries()
	for i, text := range queries {
		if query, _ := sqltext.Scan(text, flavor).Group(); withoutFilter && query.At(0).Is("SELECT", "WITH") {
			unfiltered, ok := sqltext.WithoutFilter(query)
			if ok {
				queries[i] = unfiltered.In(text)
			}
		}
	}
	definitions, err := definitionsBehind(ctx, conn, s.dialect, queries)
	if err != nil {
		return nil, err
	}
	for _, d := range definitions {
		if d.routine == "" {
			continue
		}
		for _, name := range d.tables(flavor) {
			behind, err := s.dialect.Used(ctx, conn, "SELECT * FROM "+s.dialect.Table(s.pathOf(name)), false)
			if err != nil && !retry.IsPermanent(err) { // a temporary table does not exist yet
				return nil, err
			}
			paths = append(append(paths, s.pathOf(name)), behind...)
		}
	}
	server := s.dialect.Abilities().ObjectRelational
	if server == nil || !slices.ContainsFunc(definitions, func(d definition) bool { return d.isOpaque(flavor) }) {
		return paths, nil
	}
	for _, t := range s.tables {
		if !t.hasOwnQuery || t.command != "" {
			continue
		}
		opened, err := server.Opened(ctx, conn, s.dialect.First("SELECT * FROM "+t.from, 1))
		if err != nil {
			return nil, err
		}
		paths = append(paths, opened...)
	}
	return paths, nil
}

// tables returns the names of the tables from which a routine selects, with each schema that it may mean.
func (d definition) tables(flavor sqltext.Flavor) (names []sqltext.Tokens) {
	schemas := sqltext.Scan(d.schemas, flavor).Split()
	for _, r := range sqltext.SelectedTables(sqltext.Scan(d.text, flavor)) {
		if len(r.Name) > 1 || schemas == nil {
			names = append(names, r.Name)
			continue
		}
		for _, schema := range schemas {
			names = append(names, slices.Concat(schema, r.Name))
		}
	}
	return names
}

// Inline returns sqltext.Inline of a script, with the routines of a Native database. A routine counts as unknown if its name is
// ambiguous, or if it looks for tables in another schema than the script.
func Inline(ctx context.Context, conn *sql.Conn, d dialect.Dialect, script string) (string, error) {
	flavor := d.Traits().Flavor
	plain := sqltext.Inline(script, flavor, nil)
	if d.Abilities().Server == nil || sqltext.Calls(sqltext.Scan(plain, flavor)) == nil {
		return plain, nil
	}
	definitions, err := definitionsBehind(ctx, conn, d, []string{plain})
	var ownSchema string
	if err == nil {
		current := map[sqltext.Flavor]string{sqltext.PostgreSQL: "SELECT current_schema()", sqltext.MySQL: "SELECT DATABASE()"}
		err = dialect.Texts(ctx, conn, d, current[flavor], nil, func(row []string) { ownSchema = row[0] })
	}
	if retry.IsPermanent(err) { // the user may not ask
		return plain, nil
	}
	isOwn := func(schema sqltext.Token) bool { return strings.EqualFold(schema.Name(), ownSchema) }
	bodies := map[string]string{}
	for _, found := range definitions {
		name := strings.ToLower(found.routine)
		_, isAmbiguous := bodies[name]
		schemas := slices.DeleteFunc(sqltext.Scan(found.schemas, flavor), func(t sqltext.Token) bool {
			return t.Is(",", "pg_catalog", `"$user"`, `""`)
		})
		if isAmbiguous || (len(schemas) > 0 && !isOwn(schemas[0])) {
			found.text = ""
		}
		bodies[name] = found.text
	}
	return sqltext.Inline(script, flavor, bodies), err
}
