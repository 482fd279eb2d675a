package incremental

import (
	"context"
	"slices"
	"sync/atomic"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/retry"
)

// A resumed run skips the rows before its checkpoint. A target that was restored in between has the same serial as the cursor, and
// lacks those rows. So a run raises its serials by one before such a checkpoint, and expects that when it is resumed.

// progress is what an attempt knows of that.
type progress struct {
	inherited bool        // an earlier attempt has raised the serials
	tried     atomic.Bool // this attempt may have raised them
	done      atomic.Bool
}

// Advance must precede a checkpoint from which the run may be resumed after some of its rows. It may be called while the source
// uses the list.
func (l *List) Advance(ctx context.Context) error {
	if l.progress == nil || l.progress.done.Load() {
		return nil
	}
	var serials []Serial
	for name, d := range l.decisions {
		for i, is := range d.table.Routes {
			if r := d.track.find(is); r != nil && r.Feed != "" {
				record, _ := recordOf(r.Feed, l.evidence.Target(name, i).Records)
				serials = append(serials, Serial{Table: name, Route: i, Feed: r.Feed, Number: max(r.Serial, record.Serial) + 1})
			}
		}
	}
	l.progress.tried.Store(true)
	denied, err := l.evidence.Write(ctx, serials)
	if err != nil {
		return err
	}
	l.progress.done.Store(true)
	if len(serials) == 0 || denied != nil {
		return nil
	}
	return l.Jobs.Notes(l.JobID).Set(ctx, notekey.AdvancedRecords(l.Pipeline), "true")
}

// hasAdvanced reports whether an earlier attempt of a resumed run has raised the serials. Without its claim, the run has been
// overtaken by another.
func (l *List) hasAdvanced(ctx context.Context, start Start) (bool, error) {
	if !start.Resumed {
		return false, nil
	}
	note, err := l.Jobs.Notes(l.JobID).Get(ctx, notekey.AdvancedRecords(l.Pipeline))
	if err != nil || note == "" {
		return false, err
	}
	claims, err := list(ctx, l.Blobs, l.folder+claimsFolder)
	return slices.Contains(claims, l.claimName()), err
}

// endAdvance follows the last write of the records, and precedes that of the tracks, which then have the same serials.
func (l *List) endAdvance(ctx context.Context) error {
	if p := l.progress; p == nil || !(p.tried.Load() || p.inherited) {
		return nil
	}
	return l.Jobs.Notes(l.JobID).Set(ctx, notekey.AdvancedRecords(l.Pipeline), "")
}

// isVoid reports whether the targets of a resumed run were replaced, so that a new run loses and repeats nothing.
func (d *decider) isVoid(decisions []decision) bool {
	if !d.Resumed || d.Evidence == nil {
		return false
	}
	var isReplaced bool
	for _, one := range decisions {
		for i, is := range one.table.Routes {
			r, target := one.track.find(is), d.Evidence.Target(one.table.Name, i)
			if r == nil || r.Feed == "" || !target.Conclusive {
				continue
			}
			_, found := recordOf(r.Feed, target.Records)
			isReplaced = isReplaced || (!found && (r.Serial > 0 || d.advanced))
		}
	}
	mayHaveRows := func(one decision) bool {
		for i, is := range one.table.Routes {
			if !is.Overwrites && d.Contents(one.table.Name, i) != Empty {
				return true
			}
		}
		return false
	}
	return isReplaced && !slices.ContainsFunc(decisions, mayHaveRows)
}

// giveUp deletes the claim of a void run, and returns its error.
func (l *List) giveUp(ctx context.Context) error {
	if err := l.abandonClaimants(ctx, []string{l.claimName()}); err != nil {
		return err
	}
	if err := l.Blobs.Delete(ctx, l.claimName(), splitsOf(l.claimName())); err != nil {
		return err
	}
	if err := l.reconcile(ctx); err != nil {
		return err
	}
	return retry.Permanent(advice.Errorf("the target was replaced after this run was interrupted, so the run cannot continue; " +
		"start the job again, which copies everything"))
}
