package schemadrift

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/change"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// ID returns schemachange.Change.ID.
func (d *Drift) ID() string {
	return change.Digest(d.Source.Table(), fmt.Sprint(columnsOf(d.Target)), fmt.Sprint(columnsOf(d.Source)), fmt.Sprint(d.steps()))
}

// Describe returns the drift as users see it. masked indicates that the table has masks, and repeatable that its rows can be
// copied again without duplicates.
func (d *Drift) Describe(masked, repeatable bool) *schemachange.Change {
	return &schemachange.Change{
		ID:          d.ID(),
		Summary:     schemadiff.Describe(d.Changes),
		OldColumns:  columnsOf(d.Target),
		NewColumns:  columnsOf(d.Source),
		Steps:       d.steps(),
		Masked:      masked,
		Blocked:     d.Blocked(),
		NeedsDrop:   d.needsDrop(),
		CopiesAgain: repeatable && (d.LacksValues() || d.MayLackRows()),
		LeavesGaps:  !repeatable && d.LacksValues(),
	}
}

func columnsOf(t *record.Schema) []schemachange.Column {
	out := make([]schemachange.Column, len(t.Columns))
	for i, c := range t.Columns {
		out[i] = schemachange.Column{Name: c.Name, Type: typeOf(c)}
	}
	return out
}

// typeOf returns the type of a column as its source declares it.
func typeOf(c record.Column) string {
	text := cmp.Or(c.Source, c.Type.String())
	if c.Source == "" && c.Length != nil && *c.Length > 0 {
		return fmt.Sprintf("%s(%d)", text, *c.Length)
	}
	return text
}

// steps returns one step for each column or key that differs, however many changes have led there.
func (d *Drift) steps() (out []schemachange.Step) {
	known := map[string]bool{}
	for _, old := range d.Target.Columns {
		now, exists := d.now(old.Name)
		known[now.Name] = true
		modified := slices.ContainsFunc(d.Changes, func(c record.ColumnChange) bool {
			return c.Kind == record.ModifyColumn && c.Column.Name == now.Name
		})
		step := schemachange.Step{Kind: schemachange.Retyped, Column: now.Name, Type: typeOf(now), OldType: typeOf(old)}
		switch {
		case !exists:
			step = schemachange.Step{Kind: schemachange.Dropped, Column: old.Name, OldType: typeOf(old)}
		case now.Name != old.Name:
			step.Kind = schemachange.Renamed
			step.OldName = old.Name
		case !modified:
			continue
		}
		out = append(out, step)
	}
	for _, c := range d.Source.Columns {
		if !known[c.Name] {
			out = append(out, schemachange.Step{Kind: schemachange.Added, Column: c.Name, Type: typeOf(c)})
		}
	}
	for _, c := range d.Changes {
		switch c.Kind {
		case record.ChangeKey:
			out = append(out, schemachange.Step{Kind: schemachange.KeyChanged, Column: strings.Join(schemadiff.Key(d.Source), ", ")})
		case record.DropUnique:
			out = append(out, schemachange.Step{Kind: schemachange.UniqueDropped, Column: strings.Join(c.Columns, ", ")})
		}
	}
	return out
}

// Remedy is the advice for a change that has not reached the targets.
var Remedy = advice.Define("%s, and approve it", advice.Do(advice.ReviewSchema, "review the change with seikan job schema"))

// Difference returns what the report says of a table whose targets keep their columns.
func Difference(table string, c *schemachange.Change, ignored bool) report.Difference {
	d := report.Difference{
		Code:    report.SchemaDiffers,
		Table:   table,
		Cause:   "the schema of the source has changed, and the target keeps its columns until the change is approved",
		Remedy:  Remedy,
		Example: c.Summary,
	}
	if ignored {
		d.Cause = "a change of the source's schema is ignored, so the target keeps its columns"
	}
	return d
}

// Erased returns what the report says of a dropped column that stays in a target which replaces whole rows.
func Erased(table, column string) report.Difference {
	return report.Difference{
		Code:   report.ValuesNulled,
		Table:  table,
		Column: column,
		Cause:  "the source has dropped the column, and rows that are written again lose their values in it, because they are replaced",
		Remedy: "restore the values from a backup if you need them, or drop the column in the target",
	}
}
