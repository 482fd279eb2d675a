package cdc

import (
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// checkMaskedNames stops a table with masks if a Columns event gives one of its columns the name of another. Masks and targets
// find columns by name, so the values of a masked column could continue under a name that has no mask.
func (f *follower) checkMaskedNames(e *Event) error {
	t := f.section.Tables[e.Table]
	masked := f.reader.task.Targets().Masked(t.Table())
	if !masked || f.repeated() || f.muted[e.Table] || !reusesName(e, t, f.section.Kept[t.Table()]) {
		return nil
	}
	const text = "a column of table %s has taken the name of another one, so a mask may no longer apply to its values; " +
		"correct the masks, %s"
	return f.fail(t.Table(), advice.Errorf(text, advice.Table(t.Table()), advice.Text(plugin.StartAnew)))
}

// reusesName reports whether a Columns event gives a column a name that another one has in t, or in kept, which may be nil.
func reusesName(e *Event, t, kept *record.Schema) bool {
	return e.HidesRenames || slices.ContainsFunc(e.Changes, func(c record.ColumnChange) bool {
		taken := t.Index(c.Column.Name) >= 0 || (kept != nil && kept.Index(c.Column.Name) >= 0)
		return c.Kind == record.RenameColumn && c.OldName != c.Column.Name && taken
	})
}

// checkOmittedNames stops a table if a Columns event renames a column that a transform leaves out, and gives its name to another
// one. The transform only notices a name that is gone.
func (f *follower) checkOmittedNames(e *Event) error {
	table := f.section.Tables[e.Table].Table()
	omitted := f.reader.task.Targets().Omitted(table)
	for _, old := range omitted {
		name, renamed := e.Renamed[old]
		if renamed && e.Schema.Index(old) >= 0 && !slices.Contains(omitted, name) && !f.repeated() && !f.muted[e.Table] {
			const text = "the excluded column %s of table %s was renamed to %s; exclude that name, too, and restore the job"
			return f.fail(table, advice.Errorf(text, advice.Plain(old), advice.Table(table), advice.Plain(name)))
		}
	}
	return nil
}
