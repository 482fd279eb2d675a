package source

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// readVerbatim gives the columns types that hold all their values, if the rows go to a database of the same kind. The tables are still
// ordered and divided by their logical types.
func (s *Source) readVerbatim(job plugin.Job) {
	targetSystem := job.TargetSystem
	v := s.dialect.Abilities().ExactTyper
	if v == nil {
		return
	}
	// MySQL must accept its invalid dates as bounds. In the job's own SQL, that mode could change the result.
	s.config.Verbatim = s.dialect.Traits().InvalidDates && !s.hasOwnQuery() &&
		(s.dialect.Traits().System == targetSystem || slices.ContainsFunc(s.tables, (*table).orderedByTime))
	if s.dialect.Traits().System != targetSystem {
		s.readWide(job)
		return
	}
	if s.dialect.Traits().VerbatimSessions {
		s.config.Verbatim = true
	}
	widen := logicalWidening(job, s.dialect)
	for _, t := range s.tables {
		t.logical, t.schema = widened(t.schema, widen), verbatim(v, t.schema)
	}
}

// verbatim returns a table with types that hold all its values.
func verbatim(v dialect.ExactTyper, t *record.Schema) *record.Schema {
	columns := make([]record.Column, len(t.Columns))
	for i, c := range t.Columns {
		columns[i] = v.Verbatim(c)
	}
	return t.WithColumns(columns)
}

// orderedByTime reports whether the bounds of ranges or positions may be dates.
func (t *table) orderedByTime() bool {
	temporal := func(o orderColumn) bool { return o.typ.Kind.Temporal() }
	return (t.column != nil && temporal(*t.column)) || slices.ContainsFunc(t.key, temporal)
}

// Logical implements plugin.VerbatimSource.
func (s *Source) Logical(name string) (*record.Schema, string) {
	t, err := s.find(name)
	if err != nil || t.logical == nil || !slices.ContainsFunc(t.schema.Columns, func(c record.Column) bool { return c.Verbatim || c.Numeral != nil }) {
		return nil, ""
	}
	return t.logical, s.dialect.Traits().System
}

// Printer implements plugin.VerbatimSource.
func (s *Source) Printer(c record.Column) func([]byte, arrow.Array, int) []byte {
	return s.dialect.SpecialPrinter(c)
}

// Literals implements plugin.VerbatimSource.
func (s *Source) Literals(c record.Column) plugin.Literals {
	if !dialect.HasLiterals(s.dialect, c) {
		return nil
	}
	return s.dialect.Abilities().DynamicTyper
}
