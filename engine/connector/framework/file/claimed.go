package file

import (
	"context"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The next run continues after the content that this one has claimed. So a run reads exactly that content if the file still has it,
// and otherwise notes the content that it reads instead.

// claim returns what the run has claimed of the file of a piece. It has no digest unless the table compares contents.
func (p piece) claim() delivery { return parseDelivery(p.Claim) }

// fileOf returns the input file for a claim.
func (t *table) fileOf(claim delivery, info Info) *input {
	if claim.digest == 0 {
		return t.file(info)
	}
	return t.exactFile(info)
}

// comparison is the key of table.compared.
type comparison struct {
	path    string
	claimed content
	now     delivery
}

// stillHas reports whether a file begins with the rows of a claim. All pieces of a file share one answer.
func (t *table) stillHas(ctx context.Context, claim delivery, now Info) (bool, error) {
	key := comparison{path: now.Path, claimed: claim.content, now: deliveryOf(now)}
	if answer, isKnown := t.compared.Load(key); isKnown {
		return answer.(bool), nil
	}
	d, err := t.compare(ctx, claim.content, claim.from, now)
	if err != nil {
		return false, err
	}
	has := !d.again && !d.completes
	t.compared.Store(key, has)
	return has, nil
}

// asClaimed returns the version in which to read a file: the claimed one if the file has only grown or was sent again, else now.
func (t *table) asClaimed(ctx context.Context, claim delivery, now Info) (Info, error) {
	if claim.digest == 0 || claim.matches(now) {
		return now, nil
	}
	if isObject := now.Version != 0; !isObject { // an object can only be read in its present version
		if has, err := t.stillHas(ctx, claim, now); err != nil || has {
			return claim.info(now.Path), err
		}
	}
	if claim.from == 0 {
		return now, nil
	}
	d, err := t.compare(ctx, claim.base, 0, now)
	if err == nil && d.from != claim.from {
		err = t.cannotResume(advice.Errorf("%s had grown, but no longer continues the %d bytes that an earlier run has delivered; "+
			"put back the version with which this run began", advice.Place(now.Path), advice.Plain(claim.base.size)))
	}
	return now, err
}

// noteRevision records that the targets get a file in another version than the run has claimed. The next run would otherwise take
// a file that was corrected after a failure for one that has changed since its delivery.
func (t *table) noteRevision(ctx context.Context, task plugin.Task, p piece, now Info) error {
	claim := p.claim()
	if claim.digest == 0 {
		hasChanged := p.Revised || now.Size != p.Size || (p.Modified != 0 && now.ModTime.UnixNano() != p.Modified)
		if !p.Whole || !hasChanged || task.Attempt <= 1 {
			return nil
		}
		return t.noteVersion(ctx, task, p, version(now))
	}
	// All pieces of a file have the version in which it was cut, and the last one notes it.
	isRevised := (p.Revised && p.To < 0) || (p.Whole && !claim.matches(now))
	if !isRevised || task.Notes == nil {
		return nil
	}
	d := deliveryOf(now)
	var err error
	if _, d.digest, err = t.digests(ctx, now, 0); err != nil {
		return err
	}
	return t.noteVersion(ctx, task, p, d.String())
}

// noteVersion sets the version in which the file of a piece counts as delivered.
func (t *table) noteVersion(ctx context.Context, task plugin.Task, p piece, delivered string) error {
	if !t.onlyNew || task.Notes == nil {
		return nil
	}
	return task.Notes.Set(ctx, t.revisionNote(p), delivered)
}

// repeats reports whether a target adds the rows of a piece to those of an earlier content. A binary file replaces its copy.
func (t *table) repeats(task plugin.Task, p piece) bool {
	claim := p.claim()
	return (claim.again || claim.repeats) && t.format.Name() != binaryFormat && !task.Targets().Upserts(t.schema.Table())
}

// reportRepeated reports all rows of a piece that repeats. A count for each batch would miss those that a ledger skips.
func reportRepeated(task plugin.Task, table string, p piece, rows int64) {
	if rows == 0 {
		return
	}
	if !p.claim().again {
		task.ReportFor(table, report.Difference{Code: report.RowsRepeated, Example: string(p.Path),
			Cause:  "a target that appends may have rows of a file already, from an interrupted run or from a file that is gone",
			Remedy: "delete the earlier rows of the file from the target; a target that is written by key repeats none"})
		return
	}
	task.ReportFor(table, report.Difference{Code: report.RowsRepeated, Count: rows, Example: string(p.Path),
		Cause:  "a changed file was read again, and a target that appends still has the rows of its earlier version",
		Remedy: "delete the earlier rows of the file from the target; a target that is written by key repeats none"})
}

// repeated is the reader of a piece that repeats.
type repeated struct {
	plugin.SplitReader
	rows  int64 // of the piece so far
	ended func(rows int64)
}

// Next implements plugin.SplitReader.
func (r *repeated) Next(ctx context.Context) (*record.Batch, error) {
	b, err := r.SplitReader.Next(ctx)
	if b != nil {
		r.rows += int64(b.Rows())
	}
	if err == plugin.ErrEnd {
		r.ended(r.rows)
	}
	return b, err
}
