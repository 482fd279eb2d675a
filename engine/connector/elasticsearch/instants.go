package elasticsearch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// A source may deliver a column as instants in one run and as local times in another, see record.Meaning.LocalZone. An
// index keeps the form for which it was created, because the other would give its documents new IDs.

// recordedKind returns the kind of a column when the sink created the index, or false if the index does not tell.
func (m mapping) recordedKind(column string) (record.Kind, bool) {
	i := slices.IndexFunc(m.Meta.Columns, func(recorded [2]string) bool { return recorded[0] == column })
	if i < 0 {
		return record.Null, false
	}
	t, err := record.ParseType(m.Meta.Columns[i][1])
	return t.Kind, err == nil
}

// keptForm returns a column as it is written to the index. inID indicates that the column is part of the IDs.
func (m mapping) keptForm(c record.Column, inID bool) record.Column {
	kind, recorded := m.recordedKind(c.Name)
	hasInstants := kind == record.TimestampTZ && m.Meta.Types == nativeTypes
	hasLocalTimes := kind == record.Timestamp || (!recorded && inID)
	switch {
	case c.Type.Kind == record.Timestamp && c.TextZone() != nil && hasInstants:
		c.Type.Kind = record.TimestampTZ
		c.Zone, c.LocalZone = nil, c.Zone
	case c.Type.Kind == record.TimestampTZ && c.LocalZone != nil && hasLocalTimes:
		c.Type.Kind = record.Timestamp
		c.Zone, c.LocalZone = c.LocalZone, nil
	}
	return c
}

// keptForms returns a table as it is written to an index. That is the table itself unless a column has another form.
func (t *target) keptForms(table *record.Schema, m mapping) *record.Schema {
	columns := make([]record.Column, len(table.Columns))
	for i, c := range table.Columns {
		columns[i] = m.keptForm(c, slices.Contains(t.idColumns, c.Name))
	}
	if slices.EqualFunc(columns, table.Columns, func(a, b record.Column) bool { return a.Type.Kind == b.Type.Kind }) {
		return table
	}
	return table.WithColumns(columns)
}

// reportUnlikeIDs reports an alias whose indexes keep a time of the ID in different forms.
func (s *sink) reportUnlikeIDs(ctx context.Context, task plugin.Task, name string, table *record.Schema) error {
	times := slices.DeleteFunc(slices.Clone(table.Columns), func(c record.Column) bool {
		return !c.Type.Kind.Temporal() || !slices.Contains(s.keys, c.Name)
	})
	if len(times) == 0 || !isIndexName(name) {
		return nil
	}
	var indexes []definition
	err := s.policy(task).Do(ctx, func() (err error) {
		indexes, err = s.target.definitionsAt(ctx, indexPath(name)+"/_mapping")
		return err
	})
	if err != nil && !retry.IsPermanent(err) { // as in readMapping
		return fmt.Errorf("read the mapping: %w", err)
	}
	for _, c := range times {
		if hasSeveralForms(c, indexes) {
			task.Report(report.Difference{Code: report.ChangesMissed, Table: table.Table(), Column: c.Name, Remedy: writeToOneIndex,
				Cause: "the indexes of the alias have a time in their IDs in different forms, so changes miss the documents of older ones"})
		}
	}
	return nil
}

// hasSeveralForms reports whether some indexes disagree about the form of a column of the IDs.
func hasSeveralForms(c record.Column, indexes []definition) bool {
	kinds := map[record.Kind]bool{}
	for _, d := range indexes {
		kinds[d.mapping().keptForm(c, true).Type.Kind] = true
	}
	return len(kinds) > 1
}

// converted returns a batch of l.input with the columns of l.table. The result needs no release, and is valid as long as b.
func (l *layout) converted(b *record.Batch) *record.Batch {
	if l.table == l.input {
		return b
	}
	fields := b.Data.Schema().Fields()
	columns := slices.Clone(b.Data.Columns())
	for i, c := range l.table.Columns {
		if c.Type.Kind == l.input.Columns[i].Type.Kind {
			continue
		}
		from, to := c.LocalZone, time.UTC
		if c.Type.Kind == record.Timestamp {
			from, to = time.UTC, c.Zone
		}
		moved := fit.Rezone(columns[i], from, to) // in memory that the garbage collector frees
		fields[i].Type = c.Type.Arrow()
		columns[i] = array.MakeFromData(array.NewData(fields[i].Type, moved.Len(), moved.Data().Buffers(), nil, moved.NullN(), 0))
	}
	data := array.NewRecordBatch(arrow.NewSchema(fields, nil), columns, b.Data.NumRows())
	for _, values := range columns {
		values.Release() // the reference that data has taken
	}
	return b.With(l.table, data)
}

var _ plugin.ZoneKeeper = (*sink)(nil)

// KeptZones returns the zones in which the index has the times of the columns that the sink converts, for verify.
func (s *sink) KeptZones(ctx context.Context) (map[string]*time.Location, error) {
	t := s.target
	var m mapping
	if !t.perRow {
		var err error
		if m, err = t.mappingOf(ctx, t.name); err != nil && !retry.IsPermanent(err) { // as in readMapping
			return nil, err
		}
	}
	zones := map[string]*time.Location{}
	for i, c := range t.keptForms(t.table, m).Columns {
		if c.Type.Kind != t.table.Columns[i].Type.Kind {
			zones[c.Name] = cmp.Or(c.Zone, time.UTC)
		}
	}
	return zones, nil
}

// showsInstants reports whether the timestamps that the source reads into a column are instants. A date is one, unless
// the sink has made its field for local times.
func (m mapping) showsInstants(c record.Field) bool {
	f, _ := field{Properties: m.Properties}.find(c.Name)
	if !f.hasDatesFor(c.Type) {
		return false
	}
	if m.Meta.Copy && m.Meta.Instants == nil { // release 0.3.0 has copied the dates of another index
		return true
	}
	return !slices.ContainsFunc(m.Meta.Columns, func(recorded [2]string) bool {
		if !strings.HasPrefix(c.Name+".", recorded[0]+".") || slices.Contains(m.Meta.Instants, recorded[0]) {
			return false
		}
		t, err := record.ParseType(recorded[1])
		return err == nil && (t.Contains(record.Timestamp) || t.Kind == record.Date)
	})
}

// hasDatesFor reports whether all timestamps within a type are read from dates.
func (f field) hasDatesFor(t record.Type) bool {
	switch t.Kind {
	case record.Array:
		return f.hasDatesFor(*t.Elem)
	case record.Row:
		return !slices.ContainsFunc(t.Fields, func(member record.Field) bool { return !f.Properties[member.Name].hasDatesFor(member.Type) })
	}
	return f.isDate() || !t.Contains(record.Timestamp)
}

// showsInstants reports whether a column has timestamps that are instants in all indexes with its field.
func (t *table) showsInstants(c record.Field) bool {
	found := false
	for _, m := range t.indexes {
		if _, mapped := (field{Properties: m.Properties}).find(c.Name); !mapped {
			continue
		}
		if !m.showsInstants(c) {
			return false
		}
		found = true
	}
	return found && c.Type.Contains(record.Timestamp)
}
