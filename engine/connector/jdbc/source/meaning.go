package source

import (
	"cmp"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// contents has the types whose values a database checks, by their names in its catalog.
var contents = map[string]record.Content{
	"uuid":             record.UUID,
	"uniqueidentifier": record.UUID,
	"json":             record.JSON,
	"jsonb":            record.JSON,
}

// contentOf returns the Content that the declaration of a column guarantees. An array that is read as one text has none.
func contentOf(d dialect.Dialect, c record.Column) record.Content {
	name, _, _ := strings.Cut(c.Source, "(")
	switch {
	case !d.Traits().Typed:
		return ""
	case c.Type.Kind == record.Array && c.Type.Elem.Kind == record.String:
		return contents[strings.TrimSuffix(name, "[]")]
	case c.Type.Kind == record.String:
		return cmp.Or(contents[name], c.Content) // a dialect may know more than the name says
	}
	return ""
}

// markContents sets the Content of the columns of a table that is not shared yet.
func markContents(d dialect.Dialect, t *record.Schema) {
	for i, c := range t.Columns {
		t.Columns[i].Content = contentOf(d, c)
	}
}

// MeaningOf implements cdc.Interpreter.
func (c *Capture) MeaningOf(table string, column record.Column) record.Meaning {
	m := column.Meaning
	m.Content = contentOf(c.dialect, column)
	m.Zone = cmp.Or(m.Zone, c.config.LocalZone(column))
	if !strings.HasPrefix(column.Source, "longtext") {
		return m
	}
	// Only the catalog tells MariaDB's JSON from a text. The snapshot reads the column as planned, and the log must agree.
	t, err := c.find(table)
	if err != nil { // the table has joined later
		return m
	}
	if i := t.logged.Index(column.Name); i >= 0 && t.logged.Columns[i].Origin == column.Origin {
		m.Content = t.logged.Columns[i].Content
	}
	return m
}
