package jobgen

import (
	"cmp"
	"context"
	"errors"
	"slices"

	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Catalog is what a connection offers to a copy.
type Catalog struct {
	Kind    string         `json:"kind"`              // database, warehouse, files or topics
	Schemas bool           `json:"schemas"`           // the database has schemas
	Follows bool           `json:"follows"`           // its changes can be followed
	SQL     bool           `json:"sql,omitempty"`     // its tables can be given another key and a cursor
	Checked bool           `json:"checked,omitempty"` // the user's privileges on the tables have been checked
	Tables  []CatalogTable `json:"tables"`            // not of files
	More    bool           `json:"more"`              // the list is incomplete
}

// CatalogTable is a table or a topic.
type CatalogTable struct {
	Name    string          `json:"name"`
	Schema  string          `json:"schema,omitempty"` // also if Name omits it
	Key     []string        `json:"primary_key,omitempty"`
	Keyless bool            `json:"keyless,omitempty"`        // it is known to have no primary key
	Rows    *int64          `json:"estimated_rows,omitempty"` // from the source's statistics
	Problem *TableProblem   `json:"problem,omitempty"`        // the worst one
	Columns []CatalogColumn `json:"columns,omitempty"`        // only if this table was asked for
	Cursors []string        `json:"cursors,omitempty"`        // in a list: the columns of times and numbers that can be the cursor
}

// TableProblem is a check that a table has not passed.
type TableProblem struct {
	Code      string `json:"code"`                // unreadable, hidden_rows or no_key
	Blocks    bool   `json:"blocks,omitempty"`    // the table cannot be copied
	Statement string `json:"statement,omitempty"` // solves the problem when it is run on the source
}

// CatalogColumn is a column of a table.
type CatalogColumn struct {
	Name       string `json:"name"`
	SourceType string `json:"source_type"`       // as the source declares it
	Type       string `json:"type"`              // as which it is read, in the terms of TableChoice.Types
	Cursor     string `json:"cursor,omitempty"`  // time, number or text if it can be the cursor
	Indexed    bool   `json:"indexed,omitempty"` // a key or an index begins with it
}

// Catalog describes a NamedEndpoint. With list, it connects to find the tables.
func (p Endpoint) Catalog(ctx context.Context, job plugin.Job, list bool) (Catalog, error) {
	out := p.emptyCatalog()
	if !list || p.hasFiles() {
		return out, nil
	}
	job.Log = unlogged.Log
	job.Parallelism = 1
	if out.SQL {
		// If a table cannot be described, the names alone let the user avoid it.
		if source, err := (Database{From: p}).openTables(ctx, job); err == nil {
			out.addTables(ctx, source)
			return out, nil
		}
	}
	factory, _ := plugin.FindSource(p.Scheme.Plugin)
	options, problems := factory.Spec.ForConnection().Parse(p.Options)
	if err := problems.Err(); err != nil {
		return out, err
	}
	found, err := factory.Connect(ctx, job, options, "")
	for _, name := range found.Tables {
		out.Tables = append(out.Tables, CatalogTable{Name: name})
	}
	out.More = found.More
	return out, err
}

// CatalogOf describes a NamedEndpoint with one of its tables, including the columns.
func (p Endpoint) CatalogOf(ctx context.Context, job plugin.Job, table string) (Catalog, error) {
	out := p.emptyCatalog()
	job.Log = unlogged.Log
	job.Parallelism = 1
	schema, err := p.describeTable(ctx, job, table)
	if err != nil {
		return out, err
	}
	entry := catalogTable(schema)
	for _, c := range schema.Columns {
		entry.Columns = append(entry.Columns, catalogColumn(schema, c))
	}
	out.Tables = append(out.Tables, entry)
	return out, nil
}

func (p Endpoint) emptyCatalog() Catalog {
	out := Catalog{Kind: "topics", Tables: []CatalogTable{}}
	d := Database{From: p, To: p}
	switch {
	case p.hasFiles():
		out.Kind = "files"
	case p.IsDatabase():
		_, cannotFollow := d.followed()
		out.Kind = "database"
		out.Schemas = d.keepsSchemas()
		out.Follows = cannotFollow == nil || p.Scheme.ReadTables != nil
		out.SQL = p.URL != ""
	case p.StoresTables() && !p.Scheme.Ungrouped:
		out.Kind = "warehouse"
	}
	return out
}

// openTables returns the batch source of the tables, which has described them.
func (d Database) openTables(ctx context.Context, job plugin.Job) (plugin.Source, error) {
	reader, block, err := d.tablesSource(false)
	if err != nil {
		return nil, err
	}
	factory, _ := plugin.FindSource(reader)
	options, problems := factory.Spec.Parse(block)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return factory.New(ctx, job, options)
}

// describeTable returns a table of a database as a generated job reads it.
func (p Endpoint) describeTable(ctx context.Context, job plugin.Job, table string) (*record.Schema, error) {
	if !p.IsDatabase() {
		return nil, errors.New("only the tables of a database have columns to choose from")
	}
	source, err := Database{From: p, Names: []string{table}}.openTables(ctx, job)
	if err != nil {
		return nil, err
	}
	if len(source.Tables()) != 1 {
		return nil, errors.New("the source does not have this table")
	}
	return source.Tables()[0], nil
}

// addTables lists the tables of a Jdbc source with their checks.
func (c *Catalog) addTables(ctx context.Context, source plugin.Source) {
	var surveys []jdbcsource.TableSurvey
	if jdbc, ok := source.(*jdbcsource.Source); ok {
		// A server that only speaks the protocol may lack the statistics. Its tables are listed without checks.
		if found, err := jdbc.Survey(ctx); err == nil {
			surveys = found
		}
	}
	c.Checked = surveys != nil
	for i, t := range source.Tables() {
		var survey jdbcsource.TableSurvey
		if c.Checked {
			survey = surveys[i]
		}
		entry := catalogTable(t)
		entry.Schema = cmp.Or(survey.Schema, t.Path.Schema)
		entry.Cursors = cursorColumns(t)
		entry.Rows = survey.Rows
		entry.Problem = worstProblem(survey, entry.Keyless)
		c.Tables = append(c.Tables, entry)
	}
}

func worstProblem(survey jdbcsource.TableSurvey, keyless bool) *TableProblem {
	switch {
	case survey.Grant != "":
		return &TableProblem{Code: "unreadable", Blocks: true, Statement: survey.Grant}
	case survey.BypassRows != "":
		return &TableProblem{Code: "hidden_rows", Statement: survey.BypassRows}
	case keyless:
		return &TableProblem{Code: "no_key", Statement: survey.AddKey}
	}
	return nil
}

func catalogTable(t *record.Schema) CatalogTable {
	out := CatalogTable{Name: t.Path.Quoted(), Keyless: t.PrimaryKey == nil}
	if !out.Keyless {
		out.Key = t.PrimaryKey.Columns
	}
	return out
}

func catalogColumn(t *record.Schema, c record.Column) CatalogColumn {
	beginsIndex := func(k record.ConstraintKey) bool { return len(k.Columns) > 0 && k.Columns[0].Name == c.Name }
	beginsKey := t.PrimaryKey != nil && slices.Index(t.PrimaryKey.Columns, c.Name) == 0
	return CatalogColumn{
		Name:       c.Name,
		SourceType: cmp.Or(c.Source, c.Type.Text()),
		Type:       cmp.Or(string(c.Content), c.Type.Text()),
		Cursor:     cursorKind(c.Type),
		Indexed:    beginsKey || slices.ContainsFunc(t.Constraints, beginsIndex),
	}
}

// cursorColumns returns CatalogTable.Cursors. Text columns are many, and rarely grow with each change.
func cursorColumns(t *record.Schema) (names []string) {
	for _, c := range t.Columns {
		if jdbcsource.CanBeCursor(c.Type) && c.Type.Kind != record.String {
			names = append(names, c.Name)
		}
	}
	return names
}

// cursorKind returns CatalogColumn.Cursor.
func cursorKind(t record.Type) string {
	switch {
	case !jdbcsource.CanBeCursor(t):
		return ""
	case t.Kind.Numeric():
		return "number"
	case t.Kind == record.String:
		return "text"
	}
	return "time"
}
