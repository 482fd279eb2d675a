package mongodb

import (
	"maps"
	"slices"
	"sync"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

var withoutExtra = option.Option{Key: "without-extra-fields", Group: option.Reading, Since: "0.4.0", Type: option.List,
	Doc: "Collections whose inferred columns lack `_extra_fields`, as `database.collection`. " +
		"A document that needs that column is a rejected row."}

// extraFields has, by table, the fields without a column that differences have named.
type extraFields struct {
	mu    sync.Mutex
	named map[string][]string
}

// name returns a field, or "" if too many of the table have been named.
func (e *extraFields) name(table, field string) string {
	e.mu.Lock()
	defer e.mu.Unlock()
	if slices.Contains(e.named[table], field) {
		return field
	}
	if len(e.named[table]) >= document.MaxNamedFields {
		return ""
	}
	if e.named == nil {
		e.named = map[string][]string{}
	}
	e.named[table] = append(e.named[table], field)
	return field
}

// ReportExtra reports the values that a decoder has put into document.Extra since the last call. Other fields are no difference if
// the job's schema asks for that column.
func (s *Source) ReportExtra(t *record.Schema, d *document.Decoder, differs report.Reporter) {
	counts := d.TakeExtra()
	for _, field := range slices.Sorted(maps.Keys(counts)) {
		switch {
		case t.Index(field) >= 0 && field != document.Extra:
			differs(report.Difference{Code: report.ValuesNulled, Table: t.Table(), Column: field, Count: counts[field],
				Cause:  "some values do not fit their column, which is null in these rows; " + document.Extra + " has them",
				Remedy: "copy to a new table, with a schema whose type holds all values, such as double or string"})
		case s.reading.Declared(t.Path) == nil:
			cause := "a field has no column, so its values are JSON text in " + document.Extra
			if why := document.WhyNoColumn(t, field); why != "" {
				cause += ": " + why
			}
			differs(report.Difference{Code: report.ColumnOmitted, Table: t.Table(), Count: counts[field],
				Column: s.extra.name(t.Table(), field),
				Cause:  cause,
				Remedy: "copy to a new table, with a schema that has the field"})
		}
	}
}
