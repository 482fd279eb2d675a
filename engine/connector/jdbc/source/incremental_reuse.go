package source

import (
	"context"
	"slices"
	"strconv"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// A database generates an ID again only after its row is gone, and all rows with greater IDs. So a cursor of IDs remembers a few rows at
// doubling distances below it. One that is unchanged proves that no ID up to its own was reused. One that has changed may only have been
// updated, so it counts only if the database reuses IDs by itself, or if no row is unchanged.

// sample has the delivered rows with the sampledIDs of Top.
type sample struct {
	Top  int64   `json:"top"`
	Rows *rowSet `json:"rows"`
}

// sampledIDs returns positive IDs from top down to 1.
func sampledIDs(top int64) (all []int64) {
	for distance := int64(0); distance < top-1; distance = 2*distance + 1 {
		all = append(all, top-distance)
	}
	return append(all, 1)
}

// sampleColumns returns the columns of a sample, or nil if the table's cursor is not a unique ID.
func (a *advance) sampleColumns() []record.Column {
	t := a.table
	if !a.source.settles || !t.column.typ.Kind.Integer() || t.mayRepeat() || t.hasOwnQuery {
		return nil
	}
	columns := []record.Column{t.schema.Columns[t.column.index]}
	for _, c := range t.without(a.task.Pushdown[t.schema.Table()].Omitted).schema.Columns {
		if c.Name != t.column.name && c.Type.Kind != record.Bytes { // those may be large
			columns = append(columns, c)
		}
	}
	return columns
}

func (a *advance) readSample(ctx context.Context, columns []record.Column, top int64) (*rowSet, error) {
	var b bounds
	for _, id := range sampledIDs(top) {
		b.In = append(b.In, storedValue{id})
	}
	var all []fingerprint
	err := a.fingerprints(ctx, columns, b, 0, func(f fingerprint) { all = append(all, f) })
	return newRowSet(columns, all), err
}

// sampleChanges compares the rows of a sample with those that have their IDs now.
type sampleChanges struct {
	changed    []int64 // above kept, the greatest first
	kept       int64   // the greatest ID of an unchanged row, or 0
	lostOldest bool    // the row with the least ID is gone
}

func compareSample(before sample, now *rowSet) (out sampleChanges) {
	delivered, found := before.Rows.counts(), now.counts()
	kept := delivered.within(found)
	for _, id := range sampledIDs(before.Top) {
		value := hashOfID(id)
		switch {
		case delivered[value] == nil:
			continue
		case kept[value] != nil:
			out.kept = id
			return out
		case found[value] != nil:
			out.changed = append(out.changed, id)
		}
		out.lostOldest = found[value] == nil
	}
	return out
}

// checkReuse looks for IDs that were generated again since the last run. Targets that upsert get the newest rows again, but a
// restarted table does not overwrite all that they have.
func (a *advance) checkReuse(ctx context.Context) error {
	before := a.stored.Sample
	if before.Rows == nil || slices.Contains(a.next.Gaps, restarted) {
		return nil
	}
	columns := slices.DeleteFunc(a.sampleColumns(), func(c record.Column) bool { return !slices.Contains(before.Rows.Columns, c.Name) })
	if digestOfColumns(columns) != before.Rows.Form {
		return nil
	}
	now, err := a.readSample(ctx, columns, before.Top)
	if err != nil {
		return err
	}
	changes := compareSample(before, now)
	if changes.changed == nil {
		return nil
	}
	sequence, err := a.sequence(ctx)
	if err != nil {
		return err
	}
	isReplaced := len(changes.changed) > 1 || (sequence.reuses && before.Rows.len() > 1) // new IDs may reach only the oldest row
	mayHaveRestarted := changes.kept == 0 && isReplaced && !changes.lostOldest
	switch {
	case mayHaveRestarted:
		return a.noteReplaced(ctx, before.Top, sequence)
	case sequence.reuses && a.upserts:
		report.LogStep(a.log, "the newest rows are read again, because their IDs may have been reused", "table", a.table.schema.Table())
		from := changes.kept
		if from == 0 {
			from = slices.Min(changes.changed) - 1
		}
		a.rewind(&storedValue{from})
	case sequence.reuses:
		return a.reportReuse(ctx, before.Top, report.Difference{
			Cause:  "the newest delivered rows have changed: either they were updated, or SQLite has reused their IDs. Those rows are not read",
			Remedy: preventReuse,
		})
	}
	return nil
}

// noteReplaced adds the gap of a table whose sampled rows have all changed, unless it no longer reaches the ID top. That is left to
// checkRestart. A view may compute other values for the same rows.
func (a *advance) noteReplaced(ctx context.Context, top int64, generator sequence) error {
	reaches, err := a.exists(ctx, bounds{From: &storedValue{top}}, "")
	if err != nil || !reaches {
		return err
	}
	isStored, err := a.isStored(ctx)
	if isStored || generator.exists {
		a.addGap(replacedRows)
	}
	return err
}

// reportReuse reports a doubt, unless the table no longer reaches the ID top. That is left to checkRestart.
func (a *advance) reportReuse(ctx context.Context, top int64, d report.Difference) error {
	reaches, err := a.exists(ctx, bounds{From: &storedValue{top}}, "")
	if reaches {
		d.Strict = report.PassesStrict
		a.report(d)
	}
	return err
}

// noteSample completes the next cursor for the checkReuse of the next run.
func (a *advance) noteSample(ctx context.Context) error {
	columns := a.sampleColumns()
	top, invalid := strconv.ParseInt(higher(a.next.Top, a.next.Value).text(), 10, 64)
	if len(columns) < 2 || invalid != nil || top < 1 {
		return nil
	}
	rows, err := a.readSample(ctx, columns, top)
	a.next.Sample = sample{Top: top, Rows: rows}
	return err
}
