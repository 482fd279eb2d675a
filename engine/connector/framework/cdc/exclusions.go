package cdc

import (
	"encoding/json"
	"maps"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// The column lists match names. When an excluded column or its table gets a name that they do not exclude, the definition of
// the table records the old name in its Options. The column is left out as long as the lists exclude that name.

// originsOption is the key of that record in record.Schema.Options.
const originsOption = "excluded_as"

// origin is the name under which the lists have excluded a column.
type origin struct {
	Table  record.TablePath `json:"table"`
	Column string           `json:"column"`
}

// originsOf returns the origins of the renamed excluded columns of a table, by their present names.
func originsOf(t *record.Schema) (out map[string]origin) {
	if text := t.Options[originsOption]; text != "" {
		_ = json.Unmarshal([]byte(text), &out) // withOrigins has written it
	}
	return out
}

// withOrigins returns t with other origins.
func withOrigins(t *record.Schema, origins map[string]origin) *record.Schema {
	if maps.Equal(originsOf(t), origins) {
		return t
	}
	out := *t
	out.Options = map[string]string{}
	maps.Copy(out.Options, t.Options)
	text, _ := json.Marshal(origins) // it has only texts
	out.Options[originsOption] = string(text)
	return &out
}

// keepExcluded returns after with the origins that keep the excluded columns of before excluded. newName returns the name that a
// column of before has in after, or "".
func (s *source) keepExcluded(before, after *record.Schema, newName func(column string) string) *record.Schema {
	visible := s.capture.Visible(before)
	if visible == before {
		return after
	}
	known, origins := originsOf(before), map[string]origin{}
	for _, c := range before.Columns {
		name := newName(c.Name)
		if visible.Index(c.Name) >= 0 || after.Index(name) < 0 || slices.Contains(schemadiff.Key(after), name) {
			continue
		}
		from, renamed := known[c.Name]
		if !renamed {
			from = origin{before.Path, c.Name}
		}
		if from != (origin{after.Path, name}) {
			origins[name] = from
		}
	}
	return withOrigins(after, origins)
}

// keepLikelyExcluded is keepExcluded for a table whose changes the log has not shown. It reports the columns that it takes for
// excluded ones because of their place and type.
func (s *source) keepLikelyExcluded(before, after *record.Schema, to report.Reporter) *record.Schema {
	if s.capture.Visible(before) == before {
		return after
	}
	renames := likelyRenames(before, after)
	out := s.keepExcluded(before, after, func(column string) string { return schemadiff.NameAfter(column, renames) })
	origins := originsOf(out)
	for _, c := range renames {
		if _, excluded := origins[c.Column.Name]; excluded {
			to(takenForExcluded(after, c))
		}
	}
	return out
}

// takenForExcluded describes a column of t that is left out because of a rename.
func takenForExcluded(t *record.Schema, rename record.ColumnChange) report.Difference {
	return report.Difference{
		Code:    report.ColumnOmitted,
		Table:   t.Table(),
		Column:  rename.Column.Name,
		Cause:   "a column has taken the place of an excluded one and may be the same, so it is left out",
		Remedy:  "if it is another column, remove the old name from the column list, and restore the job",
		Example: schemadiff.Describe([]record.ColumnChange{rename}),
	}
}

// withExclusions returns the Schema of a Columns event for t, in which the excluded columns of t stay excluded.
func (f *follower) withExclusions(t *record.Schema, e *Event) *record.Schema {
	source := f.reader.source
	namesRenames := len(e.Renamed) > 0 || schemadiff.Has(e.Changes, record.RenameColumn)
	if mayBeSwapped := e.Effect&Rewrites != 0; mayBeSwapped && !namesRenames {
		return source.keepLikelyExcluded(t, e.Schema, f.reader.task.Report)
	}
	return source.keepExcluded(t, e.Schema, func(column string) string {
		if name, renamed := e.Renamed[column]; renamed {
			return name
		}
		return schemadiff.NameAfter(column, e.Changes)
	})
}

// planShowsExcluded reports whether the plan has a column that the log has shown to be an excluded one since.
func (s *source) planShowsExcluded(tables []*record.Schema) bool {
	return slices.ContainsFunc(tables, func(t *record.Schema) bool {
		planned := s.planned[t.Table()]
		for name := range originsOf(t) {
			if planned != nil && s.capture.Visible(planned).Index(name) >= 0 && s.capture.Visible(t).Index(name) < 0 {
				return true
			}
		}
		return false
	})
}

// exclude notes which columns the job leaves out. The target of a held table may still get one under its former name.
func (r *tableRows) exclude(visible *record.Schema) {
	r.visible = r.schema
	projection := r.output.projection
	if projection == nil || len(visible.Columns) == len(r.schema.Columns) {
		return
	}
	r.visible = visible
	for i, c := range r.schema.Columns {
		if visible.Index(c.Name) < 0 && !slices.Contains(projection.Columns, i) {
			r.unread = append(r.unread, i)
		}
	}
}

// withoutUnread returns a row in which the excluded values are null, so that none rejects the row or shows in an error. The result is
// valid until the next call.
func (r *tableRows) withoutUnread(row [][]byte) [][]byte {
	if r.unread == nil {
		return row
	}
	r.blanked = append(r.blanked[:0], row...)
	for _, i := range r.unread {
		r.blanked[i] = nil
	}
	return r.blanked
}

// likelyRenames pairs the columns that only before has with those that only after has. A pair has one type, and follows the same
// column.
func likelyRenames(before, after *record.Schema) (out []record.ColumnChange) {
	next := 0 // the column of after that follows the last one with a counterpart
	for _, c := range before.Columns {
		if i := after.Index(c.Name); i >= 0 {
			next = i + 1
			continue
		}
		for i := next; i < len(after.Columns) && before.Index(after.Columns[i].Name) < 0; i++ {
			if after.Columns[i].Type.Kind == c.Type.Kind {
				out = append(out, record.ColumnChange{Kind: record.RenameColumn, OldName: c.Name, Column: after.Columns[i]})
				next = i + 1
				break
			}
		}
	}
	return out
}
