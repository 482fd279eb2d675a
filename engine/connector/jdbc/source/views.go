package source

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// definition is the SQL of a view or a stored routine, see dialect.Native.Views.
type definition struct {
	text    string
	routine string // its name; "" for a view
	schemas string
}

// isOpaque reports whether the text does not show all the SQL that runs.
func (d definition) isOpaque(flavor sqltext.Flavor) bool {
	runsText := func(t sqltext.Token) bool { return t.Is("EXECUTE") }
	return d.text == "" || (d.routine != "" && slices.ContainsFunc(sqltext.Scan(d.text, flavor), runsText))
}

// ViewQueries implements plugin.Selector.
func (s *Source) ViewQueries(ctx context.Context) (queries []string, err error) {
	from := s.unstoredQueries()
	if from == nil {
		return nil, nil
	}
	err = s.WithConnection(ctx, func(conn *sql.Conn) error {
		if s.dialect.Abilities().Native == nil {
			plain, err := s.readsOnlyTables(ctx, conn)
			if !plain {
				queries = []string{""}
			}
			return err
		}
		queries, err = s.queriesBehind(ctx, conn, from)
		return err
	})
	if retry.IsPermanent(err) { // the user may not ask
		return []string{""}, nil
	}
	return queries, err
}

// queriesBehind returns the SQL of the views and routines that some queries use, and "" for each that is opaque.
func (s *Source) queriesBehind(ctx context.Context, conn *sql.Conn, from []string) (queries []string, _ error) {
	flavor := s.dialect.Traits().Flavor
	definitions, err := definitionsBehind(ctx, conn, s.dialect, from)
	for _, d := range definitions {
		if d.isOpaque(flavor) {
			d.text = ""
		}
		queries = append(queries, sqltext.WithoutComments(d.text, flavor))
	}
	return queries, err
}

// isStored reports whether a table is known to be no view or query.
func (s *Source) isStored(t *table) bool { return t.matched || s.begin != nil }

// unstoredQueries returns the SQL of the tables that may be more than a stored table.
func (s *Source) unstoredQueries() (queries []string) {
	for _, t := range s.tables {
		if !s.isStored(t) {
			queries = append(queries, cmp.Or(t.command, t.from))
		}
	}
	return queries
}

// definitionsBehind returns the views and routines that some queries use, also through others. It goes by names, so it may also
// return a view whose name a query uses for something else.
func definitionsBehind(ctx context.Context, conn *sql.Conn, database dialect.Dialect, queries []string) (found []definition, _ error) {
	flavor := database.Traits().Flavor
	texts := slices.Clone(queries)
	for known := -1; len(found) > known && texts != nil; {
		known = len(found)
		var called []string
		for _, text := range texts {
			for _, name := range sqltext.Calls(sqltext.Scan(text, flavor)) {
				called = append(called, strings.ToLower(name.Name()))
			}
		}
		list := database.Abilities().Native.Views(namesIn(texts, flavor))
		err := dialect.Texts(ctx, conn, database, list, nil, func(row []string) {
			d := definition{text: row[0], routine: row[1], schemas: row[2]}
			isUsed := d.routine == "" || slices.Contains(called, strings.ToLower(d.routine))
			if isUsed && !slices.Contains(found, d) {
				found = append(found, d)
				texts = append(texts, d.text, d.schemas)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// standardCalls has the keywords that a parenthesis may follow, and functions and types that no database lets the user define.
var standardCalls = strings.Fields(`SELECT FROM JOIN ON USING WHERE HAVING BY AND OR NOT IN EXISTS ANY ALL BETWEEN LIKE AS WHEN THEN ELSE
	UNION INTERSECT EXCEPT MINUS OVER VALUES DISTINCT CAST CONVERT EXTRACT COALESCE NULLIF ISNULL IFNULL NVL COUNT SUM MIN MAX AVG
	ROW_NUMBER RANK ABS MOD ROUND FLOOR TRUNC UPPER LOWER TRIM SUBSTR SUBSTRING LENGTH CONCAT REPLACE YEAR MONTH DAY
	TO_DATE TO_CHAR TO_TIMESTAMP DATE TIMESTAMP CHAR VARCHAR DECIMAL NUMERIC NUMBER`)

// readsOnlyTables reports whether no view and no stored function can choose the rows, in a database whose definitions are not known.
func (s *Source) readsOnlyTables(ctx context.Context, conn *sql.Conn) (bool, error) {
	stored, err := dialect.StoredTables(ctx, conn, s.dialect)
	if err != nil {
		return false, err
	}
	flavor := s.dialect.Traits().Flavor
	isStored := map[string]bool{}
	for _, listed := range stored {
		isStored[strings.ToLower(strings.ReplaceAll(listed, `"`, ""))] = true
	}
	own := s.dialect.DefaultSchema(s.config.Endpoint)
	isTable := func(path record.TablePath) bool {
		inOwnSchema := path.Schema == "" || strings.EqualFold(path.Schema, own)
		return isStored[strings.ToLower(path.Schema+"."+path.Table)] || (inOwnSchema && isStored[strings.ToLower(path.Table)])
	}
	for _, t := range s.tables {
		if t.command != "" || (!t.hasOwnQuery && !t.matched && !isTable(t.path)) {
			return false, nil
		}
		if !t.hasOwnQuery {
			continue
		}
		query, _ := sqltext.Scan(bracketsAsQuotes.Replace(t.from), flavor).Group()
		with, rest := sqltext.WithClause(query)
		selecting := slices.Concat(with, rest[rest.Find("FROM"):]) // the select list only displays values
		mayBeView := func(r sqltext.TableReference) bool { return !isTable(s.pathOf(r.Name)) }
		mayBeStored := func(name sqltext.Token) bool { return !name.Is(standardCalls...) }
		if slices.ContainsFunc(sqltext.SelectedTables(query), mayBeView) || slices.ContainsFunc(sqltext.Calls(selecting), mayBeStored) {
			return false, nil
		}
	}
	return true, nil
}

var bracketsAsQuotes = strings.NewReplacer("[", `"`, "]", `"`)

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
