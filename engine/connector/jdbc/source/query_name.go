package source

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// StoredAs implements plugin.Qualifier.
func (s *Source) StoredAs(table string) record.TablePath {
	t, err := s.find(table)
	if err != nil {
		return record.TablePath{}
	}
	return t.storedAs
}

// completeName adds the database of the URL to storedAs, and names the rows of a query after its table.
func (t *table) completeName(ctx context.Context, c connection.Config, job plugin.Job) error {
	if t.matched {
		t.storedAs = t.path
	}
	if t.storedAs.Table == "" {
		return nil
	}
	if c.Target != nil {
		t.storedAs.Database = cmp.Or(t.storedAs.Database, c.Target.Database)
	}
	if t.schema.Table() != plugin.UnnamedTable {
		return nil
	}
	keeps, err := job.KeepsTableNames(ctx)
	if !keeps {
		t.schema.Path.Table = t.storedAs.Table
	}
	return err
}

// tableOfQuery returns the table of a query's first stored column. If the server does not say which that is, or gives the table
// behind a view, it returns the first table in the text. The result is zero for a query without a table.
func tableOfQuery(d dialect.Dialect, query string, columns []dialect.QueryColumn) record.TablePath {
	tokens := tokensOf(d, query)
	for _, c := range columns {
		namesTable := func(t sqltext.Token) bool { return strings.EqualFold(t.Name(), c.Table.Table) }
		if c.Table.Table != "" && slices.ContainsFunc(tokens, namesTable) {
			return c.Table
		}
	}
	switch parts := sqltext.FirstTable(tokens); {
	case len(parts) == 0:
		return record.TablePath{}
	case len(parts) == 1:
		return record.TablePath{Table: parts[0]}
	case len(parts) == 2 && d.Traits().SchemaFirst:
		return record.TablePath{Schema: parts[0], Table: parts[1]}
	default:
		return record.TablePath{Database: parts[max(0, len(parts)-3)], Table: parts[len(parts)-1]}
	}
}
