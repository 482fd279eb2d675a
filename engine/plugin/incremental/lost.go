package incremental

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin/feed"
)

// restore puts back the objects that only the copy has, unless the storage has all of their items, as after a merge. It reports
// whether it did.
func (l *List) restore(ctx context.Context, missing []string) (bool, error) {
	if len(in(partsFolder, missing)) == 0 {
		return false, nil
	}
	objects, copied, err := l.readCopies(ctx, missing)
	if err != nil {
		return false, err
	}
	whole := List{Blobs: l.Blobs, JobID: "restore", folder: l.folder} // of no run, so it sees all parts and all pipelines see its own
	if _, err := whole.refresh(ctx); err != nil || whole.known.covers(copied) {
		return false, err
	}
	whole.known.merge(copied)
	tracks, err := tracksIn(whole.known)
	if err != nil {
		return false, err
	}
	for i := range tracks {
		tracks[i].Restored = true
	}
	if err := whole.store(ctx, tracks, 0); err != nil { // first, so that a crash cannot hide the loss
		return false, err
	}
	for _, name := range missing {
		if objects[name] == nil {
			continue
		}
		if _, err := l.Blobs.Put(ctx, name, bytes.NewReader(objects[name])); err != nil {
			return false, fmt.Errorf("restore what was delivered: %w", err)
		}
	}
	l.Log.Warn("the checkpoint storage has lost the job's cursors or list of files; continuing from their copy, so rows may repeat")
	return true, nil
}

// readCopies returns the copies of objects by name, and the items of the parts among them.
func (l *List) readCopies(ctx context.Context, names []string) (map[string][]byte, items, error) {
	objects, all := map[string][]byte{}, items{}
	parts := in(partsFolder, names)
	for _, name := range names {
		data, err := l.Jobs.DeliveredCopy(ctx, name)
		if errors.Is(err, state.ErrNotFound) { // another pipeline has found it obsolete
			continue
		}
		if err != nil {
			return nil, nil, err
		}
		objects[name] = data
		if !slices.Contains(parts, name) {
			continue
		}
		part, err := decode(bytes.NewReader(data), "the copy of "+name)
		if err != nil {
			return nil, nil, err
		}
		all.merge(part)
	}
	return objects, all, nil
}

// covers reports whether all has each of the other items, or a later one.
func (all items) covers(other items) bool {
	for key, i := range other {
		if own, found := all[key]; !found || own.at < i.at {
			return false
		}
	}
	return true
}

// lostRun returns the ID of a run that has delivered data although neither the storage nor the copy has a trace of the list, or "".
// That is so after the restore of a backup without copies. Without a restore, an earlier release has forgotten the list.
func (l *List) lostRun(ctx context.Context, v inventory, name, file string) (string, error) {
	if len(v.copied)+len(v.stored) > 0 {
		return "", nil
	}
	return l.Jobs.DeliveredBeforeRestore(ctx, name, file)
}

// checkFirstRun returns an error if the list is empty because it is lost, and reading everything would duplicate rows.
func (l *List) checkFirstRun(ctx context.Context, version change.Version) error {
	if len(l.known) > 0 {
		return nil
	}
	name, file, err := l.Jobs.IdentityOfRun(ctx, l.JobID)
	if err != nil {
		return err
	}
	v, err := l.inventory(ctx)
	if err != nil {
		return err
	}
	earlier, err := l.lostRun(ctx, v, name, file)
	if err != nil || earlier == "" {
		return err
	}
	appends := func(t change.Table) bool {
		return slices.ContainsFunc(t.Routes, func(r change.Route) bool { return !r.Overwrites })
	}
	facts := feed.Table{LostCursor: true, Appends: slices.ContainsFunc(version.Tables, appends)}
	if feed.Decide(feed.Facts{Table: facts}) == feed.Begin {
		l.Log.Warn("the job's cursors or list of files are lost; reading everything again", "earlier", earlier)
		return nil
	}
	return retry.Permanent(advice.Errorf("run %s has delivered data, but the job's cursors or list of files are in neither the "+
		"checkpoint storage nor the restored backup, and reading everything again would duplicate rows. Put %s back into %s, or %s",
		advice.Plain(earlier), advice.Plain(l.folder), advice.Plain(l.Blobs.String()), advice.Text(StartOver)))
}

const (
	repeatedCause = "the checkpoint storage had lost the job's cursors or list of files, and the run continued from their backup, " +
		"so rows that were delivered after that backup may repeat"
	olderStateCause = "the target has got later runs than the job's cursors or list of files know of, so their rows were appended again"
	orphanCause     = "the previous run did not finish and is no longer in the history, so the rows that it has delivered may repeat"
)

// Repeated returns the differences of the targets that have got rows again, because the position was older than their contents.
// hasRead is as in Settle.
func (l *List) Repeated(ctx context.Context, hasRead func(table string) bool) (out []report.Difference, _ error) {
	followsOrphan := sync.OnceValues(func() (bool, error) { return l.followsOrphan(ctx) })
	for name, d := range l.decisions {
		for _, is := range d.table.Routes {
			if is.Overwrites || !hasRead(name) {
				continue
			}
			orphaned, err := followsOrphan()
			if err != nil {
				return nil, err
			}
			var cause string
			switch r := d.track.find(is); {
			case d.track.Restored, d.track.RestoredFor == l.JobID:
				cause = repeatedCause
			case orphaned:
				cause = orphanCause
			case r != nil && r.repeats:
				cause = olderStateCause
			default:
				continue
			}
			out = append(out, d.difference(report.RowsRepeated, "", cause, StartOver, route{Route: is}))
		}
	}
	return out, nil
}

// followsOrphan reports whether an unknown run has a claim, and no later run has added to the list. Generated IDs grow with time.
func (l *List) followsOrphan(ctx context.Context) (bool, error) {
	newest := ""
	for part := range l.parts {
		if job, _, ok := owner(part); ok && job != l.JobID {
			newest = max(newest, job)
		}
	}
	claims, err := list(ctx, l.Blobs, l.folder+claimsFolder)
	if err != nil {
		return false, err
	}
	for _, claim := range claims {
		job, pipeline, ok := owner(claim)
		if !ok || pipeline != l.Pipeline || job < newest {
			continue
		}
		_, err := l.Jobs.Job(ctx, job)
		if errors.Is(err, state.ErrNotFound) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
	}
	return false, nil
}
