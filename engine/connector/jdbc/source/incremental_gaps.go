package source

import (
	"context"
	"slices"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// gap is why the targets lack rows below the cursor. Cursors store these names.
type gap string

const (
	futureCursor   gap = "future"
	restarted      gap = "restarted"
	missedTies     gap = "ties"
	mixedNotations gap = "notations"
	hiddenByZone   gap = "zone"
	replacedRows   gap = "replaced"
	appearedBelow  gap = "appeared"
)

var startOver = advice.Define("empty the targets that only append, and %s, so that the next run copies everything",
	advice.Do(advice.Forget, "run seikan jobs forget NAME (seikan job forget NAME on a cluster)"))

var ifRestarted = advice.Define("if the values have restarted, %s", advice.Text(startOver))

var tellRowsApart = advice.Define("use a target that upserts, or a column with fewer equal values and a key; then %s", advice.Text(startOver))

var unifyNotations = advice.Define("store all times of the column in one notation, or use a target that upserts; then %s", advice.Text(startOver))

var useInstants = advice.Define("use a column of instants, or a target that upserts; then %s", advice.Text(startOver))

var allowLateRows = advice.Define("if rows are written with old values, set incremental_overlap and use a target that upserts; in any case, %s",
	advice.Text(startOver))

var preventReuse = advice.Define("compare the tables with seikan verify; declare the key with AUTOINCREMENT, or use a target that upserts")

// gaps has the difference of each gap.
var gaps = map[gap]report.Difference{
	futureCursor: {
		Cause:  "the cursor had advanced to a time in the future, so the rows that were written meanwhile are missing",
		Remedy: startOver,
	},
	restarted: {
		Cause:  "the values of the incremental column have restarted below the cursor, so the rows with such values are not read",
		Remedy: startOver,
	},
	missedTies: {
		Cause:  "rows were added with a value that an earlier run had read, and could not be told from the delivered ones",
		Remedy: tellRowsApart,
	},
	mixedNotations: {
		Cause:  "rows were written with a time in another notation, which SQLite sorts below the cursor, so they are not read",
		Remedy: unifyNotations,
	},
	hiddenByZone: {
		Cause:  "recent rows have appeared below the cursor, which may have followed times in the future of their zone, so they are not read",
		Remedy: useInstants,
	},
	replacedRows: {
		Cause:  "all delivered rows of a sample have changed: either they were updated, or the IDs have restarted. Those rows are not read",
		Remedy: startOver,
		Strict: report.PassesStrict, // a cursor of IDs is not meant to find updates
	},
	appearedBelow: {
		Cause:  "rows have appeared below the cursor, and are not read: they were written with old values, or the source has other data than before",
		Remedy: allowLateRows,
	},
}

func (a *advance) addGap(g gap) {
	if !slices.Contains(a.next.Gaps, g) {
		a.next.Gaps = append(slices.Clone(a.next.Gaps), g)
	}
}

// report reports that rows of the table are missing.
func (a *advance) report(d report.Difference) {
	d.Code = report.ReadIncomplete
	d.Table = a.table.schema.Table()
	d.Column = a.table.column.name
	a.task.Report(d)
}

// reportGaps reports what the targets lack after the run, and what they may come to lack.
func (a *advance) reportGaps() {
	for _, g := range a.next.Gaps {
		a.report(gaps[g])
	}
	for _, name := range a.next.Unfilled {
		a.task.Report(report.Difference{
			Code:   report.ValuesNulled,
			Table:  a.table.schema.Table(),
			Column: name,
			Cause:  "the rows of earlier runs lack the values of new columns, because copying them again would duplicate them",
			Remedy: startOver,
		})
	}
	isUnguarded := a.facts.activity.Hidden != "" && a.facts.scale != ids && !a.facts.overlaps
	if !isUnguarded || a.upserts || a.greatest == nil {
		return
	}
	a.report(report.Difference{
		Origin: report.Predicted,
		Cause:  "the server does not reveal its open transactions, so rows that they commit below the cursor are missed",
		Remedy: "use a target that replaces rows by a key, or read from the primary server " +
			"with the role pg_read_all_stats (PostgreSQL) or the privilege PROCESS (MySQL, MariaDB)",
		Example: a.facts.activity.Hidden,
	})
}

func (a *advance) reportEmpty(column string) {
	a.task.Report(report.Difference{
		Code:   report.ValuesNulled,
		Table:  a.table.schema.Table(),
		Column: column,
		Cause:  "the column is null in all rows of the target, but has values in rows that earlier runs have copied",
		Remedy: startOver,
		Strict: report.PassesStrict,
	})
}

func (a *advance) reportHeldBack() {
	open := a.settled.holder
	if open.Began.IsZero() {
		a.report(report.Difference{
			Cause:  "rows with a time in the future are held back until that time",
			Remedy: "correct their times, or use a target that replaces rows by a key",
		})
		return
	}
	a.report(report.Difference{
		Cause:  "the newest rows are held back, because an open transaction may still commit older ones",
		Remedy: "run the job again when that transaction has ended",
	}.Counted("%s has had a transaction since %s", open.Session, open.Began.UTC().Format(time.RFC3339)))
}

// reportNulls reports the rows that a run after the first does not read, because their incremental column is null. Unless there are
// more of them than the first run has delivered, only their updates can be missing.
func (a *advance) reportNulls(ctx context.Context) error {
	if !a.table.nullable {
		return nil
	}
	found, err := a.count(ctx, bounds{Null: true})
	if err != nil || found == 0 {
		return err
	}
	if a.first {
		a.next.Nulls = found
		return nil
	}
	a.next.Nulls = min(found, a.stored.Nulls)
	origin := report.Predicted
	if found > a.stored.Nulls {
		origin = report.Observed
	}
	a.report(report.Difference{
		Origin: origin,
		Cause:  "some rows have a null in the incremental column, and only the first run has read such rows",
		Remedy: "set the column of these rows to a new greatest value, such as the current time, and give it a value in every new row",
	})
	return nil
}

// checkColumns looks for new columns with values in delivered rows. Targets that upsert get those rows again.
func (a *advance) checkColumns(ctx context.Context) error {
	t := a.table
	if !a.source.settles || a.source.reviewsSchemas {
		return nil
	}
	a.next.Columns = t.schema.Names()
	omitted := a.task.Targets().Omitted(t.schema.Table())
	var empty []string // an earlier release has not stored the columns
	if a.stored.isBare && !a.first {
		empty = a.task.Targets().EmptyColumns(ctx, t.schema.Table())
	}
	for _, name := range a.next.Columns {
		isNew := a.stored.Columns != nil && !slices.Contains(a.stored.Columns, name) && !a.first
		isUnfilled := slices.Contains(a.stored.Unfilled, name)
		isEmpty := slices.Contains(empty, name)
		if (!isNew && !isUnfilled && !isEmpty) || slices.Contains(omitted, name) {
			continue
		}
		if !isUnfilled {
			delivered := bounds{To: higher(a.stored.Top, a.stored.Value), UpTo: true}
			hasValues, err := a.exists(ctx, delivered, "tmp."+a.source.dialect.Quote(name)+" IS NOT NULL")
			if err != nil {
				return err
			}
			if !hasValues {
				continue
			}
		}
		if isEmpty { // the user may have cleared the column, so it is not copied unasked
			a.reportEmpty(name)
			continue
		}
		if a.upserts {
			report.LogStep(a.log, "the table is read in full, because it has a new column", "table", t.schema.Table(), "column", name)
			a.rewind(nil)
			return nil
		}
		a.next.Unfilled = append(a.next.Unfilled, name)
	}
	return nil
}

// checkRestart finds out why a table no longer has the greatest value that was delivered. Its newest rows may only have been deleted.
func (a *advance) checkRestart(ctx context.Context) error {
	top := higher(a.stored.Top, a.low)
	if top == nil || a.facts.scale != ids || slices.Contains(a.next.Gaps, restarted) {
		return nil
	}
	switch reused, err := a.hasReusedValues(ctx); {
	case err != nil:
		return err
	case reused && a.table.hasOwnQuery: // a delivered row may have returned to the result
		a.report(report.Difference{Cause: "rows have appeared below the cursor, and are not read", Remedy: ifRestarted})
	case reused:
		a.addGap(restarted)
		return nil
	}
	reachesTop := a.reaches && (same(top, a.low) || (a.greatest != nil && compareValues(a.greatest, top) >= 0))
	if reachesTop {
		return nil
	}
	sequence, err := a.sequence(ctx)
	generated := sequence.last
	if err != nil || (generated != nil && compareValues(generated, top) >= 0) {
		return err
	}
	values, _, err := a.newest(ctx, nil, nil, 1)
	if err != nil {
		return err
	}
	a.next.Below = &fall{}
	if len(values) == 0 {
		return nil
	}
	a.next.Below.To = values[0]
	switch {
	case generated != nil:
		a.addGap(restarted)
	case !a.table.hasOwnQuery: // rows leave the result of a query all the time
		a.report(report.Difference{
			Cause: "the greatest value of the incremental column is below the cursor: either the newest rows were deleted, " +
				"or the values have restarted, and the rows with such values are not read",
			Remedy: ifRestarted,
		})
	}
	return nil
}

// hasReusedValues reports whether rows have appeared below the cursor where the last run found none.
func (a *advance) hasReusedValues(ctx context.Context) (bool, error) {
	fell := a.stored.Below
	if fell == nil || a.low == nil {
		return false, nil
	}
	return a.exists(ctx, bounds{From: fell.To, Above: true, To: a.low, UpTo: !a.readsLow}, "")
}

// checkTies finds new rows that targets which append cannot get, because they cannot be told from delivered ones.
func (a *advance) checkTies(ctx context.Context) error {
	zone := bounds{From: a.stored.Value, To: higher(a.stored.Top, a.stored.Value), UpTo: true}
	isCounted := a.stored.Rows != nil || a.stored.Ties > 0
	switch {
	case a.upserts || a.table.overlap != 0 || a.stored.isEmpty():
		return nil
	case a.delivered != nil:
		return a.checkChangedRows(ctx, zone)
	case !isCounted && !a.table.mayRepeat():
		return nil
	}
	found, err := a.count(ctx, zone)
	if err != nil {
		return err
	}
	if a.stored.Ties > 0 {
		a.next.Ties = found
	}
	switch {
	case isCounted && found > max(a.stored.Ties, int64(a.stored.Rows.len())):
		a.addGap(missedTies)
	case !isCounted && found > 1:
		a.report(report.Difference{
			Cause:  plugin.CursorRepeats,
			Remedy: "look for missing rows with seikan verify; only cursors of releases before 0.6.0 miss such rows",
		})
	}
	return nil
}

// checkChangedRows finds the values of a table without a key at which delivered rows have changed.
func (a *advance) checkChangedRows(ctx context.Context, zone bounds) error {
	if !a.isKeyless() || a.delivered.len() == 0 {
		return nil
	}
	delivered, now := a.delivered.counts(), rowCounts{}
	err := a.fingerprints(ctx, a.columns, zone, 0, func(f fingerprint) {
		if delivered[f.Value] != nil {
			now.add(f)
		}
	})
	if err != nil {
		return err
	}
	changes := compareRows(delivered, now)
	a.next.Step.Changed = changes.values
	if len(changes.values) == 0 {
		return nil
	}
	if changes.grown {
		a.addGap(missedTies)
		return nil
	}
	d := report.Difference{
		Cause:  "delivered rows without a key were changed or replaced, so the other rows that now have their value of the incremental column are not read",
		Remedy: tellRowsApart,
	}
	if mayBeVolatile := !changes.kept && !changes.shrunk; mayBeVolatile { // a stored function may change all rows
		isStored, err := a.isStored(ctx)
		if err != nil {
			return err
		}
		if !isStored {
			d.Strict = report.PassesStrict
		}
	}
	a.report(d)
	return nil
}
