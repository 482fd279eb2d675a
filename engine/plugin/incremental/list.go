// Package incremental remembers what the runs of a job have delivered, so that the next run reads only what is new. The
// list is kept in the checkpoint storage, with a copy in the state (copy.go).
//
// A run reserves what it will deliver before it reads (a claim), and adds the claim to the list once the last checkpoint
// is committed and before the job is finished. So after a crash at any point either the list has it, or the job has not
// finished, and the next start reads the data again or resumes that run.
//
// Start with List.Claim and List.Finish; verdictOn decides about the claims of other runs. An item must never enter the
// list before its rows are committed.
//
// The items belong to a source and its targets. List.Begin compares each table with its track, the definition that has
// produced its items, and decider.decideTable says whether the table keeps them. feeds.go recognizes a source or a target at another
// address, and inherit.go a job under another name.
package incremental

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/seal"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin"
	"seikan/storage"
)

// List is what the runs of the same job have delivered, as one pipeline of a run sees it. It implements plugin.DeliveryHistory.
type List struct {
	Jobs     *state.Jobs
	Blobs    storage.Store
	Log      *slog.Logger
	JobID    string
	Pipeline int
	Now      func() time.Time
	// Sealer seals and opens the versions of items, such as cursors. It may be nil if only tracks or names of claims are needed.
	Sealer *seal.Sealer
	// KeepsCopy indicates that the run has release.CopiedCursors.
	KeepsCopy bool

	folder string
	parts  map[string]bool // names of those in known
	known  items
	// exposed indicates that a stored version should be sealed, and is not.
	exposed bool

	decisions           map[string]decision // of Begin, by table
	evidence            Evidence            // of Begin; may be nil
	hasClaim, hasSplits bool
	progress            *progress // of Begin; nil without evidence
}

var _ plugin.DeliveryHistory = (*List)(nil)

func (l *List) open(ctx context.Context) error {
	if l.folder != "" {
		return nil
	}
	job, err := l.Jobs.Job(ctx, l.JobID)
	if err != nil {
		return err
	}
	name, file, err := l.Jobs.Identity(ctx, job)
	if err != nil {
		return err
	}
	if name == "" && file == "" {
		return retry.Permanent(advice.Errorf("the earlier runs of a job without a name cannot be found: %s",
			advice.Set("job.name", "").Worded("set job.name in env")))
	}
	l.folder = folderOf(name, file)
	if err = l.reconcile(ctx); err != nil {
		l.folder = "" // the next call tries again
	}
	return err
}

// Known implements plugin.DeliveryHistory.
func (l *List) Known(ctx context.Context) (func(key string) (string, bool), error) {
	if err := l.open(ctx); err != nil {
		return nil, err
	}
	if _, err := l.refresh(ctx); err != nil {
		return nil, err
	}
	return func(key string) (string, bool) {
		i, known := l.known[key]
		return i.version, known
	}, nil
}

// Items returns the keys and versions of the items that the last call of Known has found.
func (l *List) Items() iter.Seq2[string, string] { return maps.All(l.known.versions()) }

// refresh reads the parts of the list that are new. Except for the first time, it returns their items.
func (l *List) refresh(ctx context.Context) (items, error) {
	isFirst := l.parts == nil
	fresh := items{} // of all rounds, because a later round skips the parts that an earlier one has read
	for {
		names, err := list(ctx, l.Blobs, l.folder+partsFolder)
		if err != nil {
			return nil, err
		}
		if l.parts == nil {
			l.parts, l.known = map[string]bool{}, items{}
		}
		var gone bool
		for _, name := range names {
			if l.parts[name] || l.isOfOtherPipeline(name) {
				continue
			}
			part, err := l.readOpened(ctx, name)
			if errors.Is(err, storage.ErrNotExist) { // another run has merged it into a new part
				gone = true
				break
			}
			if err != nil {
				return nil, err
			}
			l.parts[name] = true
			if !isFirst {
				maps.DeleteFunc(part, func(key string, i item) bool { return l.known[key] == i }) // a merged part repeats them
				fresh.merge(part)
			}
			if len(l.known) == 0 {
				l.known = part
			} else {
				l.known.merge(part)
			}
		}
		if !gone {
			return fresh, nil
		}
	}
}

// isOfOtherPipeline reports whether a part was written by another pipeline of this run. Each source has its own new data.
func (l *List) isOfOtherPipeline(name string) bool {
	job, pipeline, ok := owner(name)
	return ok && job == l.JobID && pipeline != l.Pipeline
}

// Claim implements plugin.DeliveryHistory. Of two runs that claim the same item at the same time, the first one to record its claim
// gets it: each writes its claim, records that, and only then reads the claims of the others.
func (l *List) Claim(ctx context.Context, wanted map[string]string) (map[string]string, error) {
	if err := l.open(ctx); err != nil {
		return nil, err
	}
	earlier, err := list(ctx, l.Blobs, l.folder+claimsFolder)
	if err != nil {
		return nil, err
	}
	mine := items{}
	for key, version := range wanted {
		mine[key] = item{version: version}
	}
	if err := l.writeSealed(ctx, l.claimName(), mine); err != nil {
		return nil, err
	}
	order, err := l.Jobs.Reserve(ctx, l.JobID, l.Pipeline)
	if err != nil {
		return nil, err
	}
	if err := l.dropClaimedByOthers(ctx, mine, order); err != nil {
		if !slices.Contains(earlier, l.claimName()) { // the run has read nothing, so it must not hold up others
			err = cmp.Or(l.Blobs.Delete(ctx, l.claimName()), err)
		}
		return nil, err
	}
	fresh, err := l.refresh(ctx) // a run that has just finished has no claim any more
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(mine, func(key string, _ item) bool {
		_, delivered := fresh[key]
		return delivered
	})
	if len(mine) < len(wanted) {
		if err := l.writeSealed(ctx, l.claimName(), mine); err != nil {
			return nil, err
		}
	}
	l.hasClaim = true
	return mine.versions(), l.reconcile(ctx, l.claimName())
}

// dropClaimedByOthers removes from mine what other runs have claimed before, and deletes the claims that it takes over.
func (l *List) dropClaimedByOthers(ctx context.Context, mine items, order int64) error {
	names, err := list(ctx, l.Blobs, l.folder+claimsFolder)
	if err != nil {
		return err
	}
	for _, name := range names {
		job, pipeline, ok := owner(name)
		if !ok || job == l.JobID {
			continue
		}
		r, err := l.runOf(ctx, job, pipeline)
		if err != nil {
			return err
		}
		verdict := verdictOn(r, order)
		if verdict == ignore {
			continue
		}
		theirs, err := read(ctx, l.Blobs, name)
		if errors.Is(err, storage.ErrNotExist) {
			continue // it has finished, and is in the list
		}
		if err != nil {
			return err
		}
		maps.DeleteFunc(theirs, func(key string, _ item) bool {
			_, both := mine[key]
			return !both
		})
		switch {
		case len(theirs) == 0:
		case verdict == unfinished:
			kept, err := list(ctx, l.Blobs, l.folder+splitsFolder)
			if err != nil {
				return err
			}
			return Refusal(ctx, l.Jobs, r.job, slices.Contains(kept, splitsOf(name)))
		case verdict == takeOver:
			l.Log.Info("the data of an interrupted run is read again", "other", job)
			if err := l.Blobs.Delete(ctx, splitsOf(name), name); err != nil {
				return err
			}
		default:
			for key := range theirs {
				delete(mine, key)
			}
			l.Log.Info("another run of this job delivers a part of the new data", "other", job, "count", len(theirs))
		}
	}
	return nil
}

// Claimed implements plugin.DeliveryHistory.
func (l *List) Claimed(ctx context.Context) (map[string]string, error) {
	if err := l.open(ctx); err != nil {
		return nil, err
	}
	mine, err := l.readOpened(ctx, l.claimName())
	if errors.Is(err, storage.ErrNotExist) {
		return nil, advice.Errorf("a later run has taken over the data of this one, or its cursors were reset; start a new run: %w", err)
	}
	l.hasClaim = err == nil
	return mine.versions(), err
}

// maxParts is how many parts a list has before they are merged.
const maxParts = 16

// Finish adds the claim to the list. Calling it again changes nothing.
func (l *List) Finish(ctx context.Context) error {
	if err := l.open(ctx); err != nil {
		return err
	}
	at := l.Now().UnixMilli()
	if err := l.mergeParts(ctx, at); err != nil {
		return err
	}
	mine, err := read(ctx, l.Blobs, l.claimName())
	if errors.Is(err, storage.ErrNotExist) { // nothing was new, or an earlier call has finished
		return l.reconcile(ctx)
	}
	if err != nil {
		return err
	}
	revised, err := l.Jobs.Notes(l.JobID).WithPrefix(ctx, notekey.Revised(""))
	if err != nil {
		return err
	}
	revised = l.filed(revised)
	for key, i := range mine {
		for unscoped, version := range revised {
			if strings.HasSuffix(key, unscoped) {
				i.version = version
			}
		}
		mine[key] = item{version: i.version, at: max(at, l.known[key].at+1)} // the clocks of nodes may differ
	}
	if len(mine) > 0 {
		name := fmt.Sprintf("%s%s%013d-%s-%d", l.folder, partsFolder, at, l.JobID, l.Pipeline)
		if err := l.writeSealed(ctx, name, mine); err != nil {
			return err
		}
	}
	delivered := []string{l.claimName()}
	if l.hasSplits {
		delivered = append(delivered, splitsOf(l.claimName()))
	}
	if err := l.Blobs.Delete(ctx, delivered...); err != nil {
		return err
	}
	return l.reconcile(ctx)
}

// mergeParts replaces the parts of other runs by one if there are too many, or to seal them. That part has no owner, because
// the other pipelines of this run must still read it.
func (l *List) mergeParts(ctx context.Context, at int64) error {
	names, err := list(ctx, l.Blobs, l.folder+partsFolder)
	names = slices.DeleteFunc(names, func(name string) bool {
		job, _, _ := owner(name)
		return job == l.JobID
	})
	due := len(names) >= maxParts || (l.exposed && len(names) > 0)
	if err != nil || !due {
		return err
	}
	all := items{}
	for _, name := range names {
		part, err := read(ctx, l.Blobs, name)
		if errors.Is(err, storage.ErrNotExist) {
			return nil // another run or pipeline has just merged the parts
		}
		if err != nil {
			return err
		}
		all.merge(part)
	}
	merged := fmt.Sprintf("%s%s%013d-%s-merged", l.folder, partsFolder, at, change.Digest(names...))
	if err := l.writeSealed(ctx, merged, all); err != nil {
		return err
	}
	return l.Blobs.Delete(ctx, names...)
}

func (l *List) claimName() string {
	return fmt.Sprintf("%s%s%s-%d", l.folder, claimsFolder, l.JobID, l.Pipeline)
}

// Forget deletes the list of a job, given by its name or the path of its file. It returns false if there is none. No run may
// be in progress.
func Forget(ctx context.Context, jobs *state.Jobs, blobs storage.Store, name, file string) (bool, error) {
	if err := checkIdle(ctx, jobs, name, file); err != nil {
		return false, err
	}
	l := List{Jobs: jobs, Blobs: blobs, folder: folderOf(name, file)}
	v, err := l.inventory(ctx)
	if err != nil {
		return false, err
	}
	lost, err := l.lostRun(ctx, v, name, file)
	found := lost != "" || len(content(v.stored))+len(content(v.copied)) > 0
	if err != nil || !found {
		return false, err
	}
	if err := jobs.DropUnfinishedKeys(ctx, name); err != nil { // their runs would skip what is forgotten
		return false, err
	}
	if err := l.abandonClaimants(ctx, in(claimsFolder, slices.Concat(v.stored, without(v.copied, v.stored)))); err != nil {
		return false, err
	}
	return true, l.erase(ctx, v)
}
