package savedjob

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/rejected"
)

// What the cluster itself keeps for a job outlives the job, as it did in release 0.2.0, unless the request is to purge it.

// purged returns a holding that is released only on request. reason says what it is otherwise good for.
func (r *removal) purged(h Holding, reason string) Holding {
	h.Outcome = Released
	if !r.Purge {
		m := advice.New("%s; --purge deletes that", advice.Text(reason)).For(advice.Console, "%s", advice.Text(reason))
		h.Outcome = Kept
		h.Reason = m.Error()
		h.ReasonParts = advice.Pack(m)
	}
	return h
}

func (r *removal) deletes() bool { return r.Purge && !r.dryRun }

// unlessKept returns an error of the checkpoint storage if the removal depends on the storage.
func (r *removal) unlessKept(err error) error {
	if r.Purge || r.dryRun {
		return err
	}
	r.Log.Warn("cannot list what a removed job keeps in the checkpoint storage", "name", r.Name, "error", err)
	return nil
}

func (r *removal) releaseCursors(ctx context.Context) error {
	name, file := r.Name, ""
	if filepath.IsAbs(name) { // a job without a name is saved under its path
		name, file = "", r.Name
	}
	objects, err := incremental.Stored(ctx, r.Rejected.Blobs, name, file)
	if err != nil {
		return r.unlessKept(err)
	}
	copied, err := incremental.HasCopy(ctx, r.Jobs, name, file)
	if err != nil {
		return err
	}
	if len(objects) == 0 && !copied {
		return nil
	}
	h := Holding{Kind: "cursors"}
	for _, o := range objects {
		h.Bytes += o.Size
	}
	r.Holdings = append(r.Holdings, r.purged(h, "a job of the same name continues after the delivered rows and files"))
	if !r.deletes() {
		return nil
	}
	_, err = incremental.Forget(ctx, r.Jobs, r.Rejected.Blobs, name, file)
	return err
}

func (r *removal) releaseRejected(ctx context.Context) error {
	counts, err := rejected.CountByJob(ctx, r.Rejected.Blobs)
	if err != nil {
		return r.unlessKept(err)
	}
	h := Holding{Kind: "rejected_rows"}
	for _, run := range r.runs {
		h.Count += counts[run.ID]
		if counts[run.ID] == 0 || !r.deletes() {
			continue
		}
		if _, err := r.Rejected.Do(ctx, rejected.Request{JobID: run.ID, Action: "discard", Limit: 1}); err != nil {
			return err
		}
	}
	r.addCounted(r.purged(h, "they were never written, and can be retried until they expire"))
	return nil
}

func (r *removal) releaseRules(ctx context.Context) error {
	rules, err := r.Jobs.AlertRules(ctx)
	if err != nil {
		return err
	}
	for _, rule := range rules {
		if rule.Job != r.Name {
			continue
		}
		r.Holdings = append(r.Holdings, r.purged(Holding{Kind: "alert_rule", Name: rule.Name}, "it applies to any job of that name"))
		if !r.deletes() {
			continue
		}
		if err := r.Jobs.RemoveAlertRule(ctx, rule.Name); err != nil && !errors.Is(err, state.ErrNotFound) {
			return err
		}
	}
	return nil
}

// listDeletions lists the requested deletions, which end with the job.
func (r *removal) listDeletions(ctx context.Context) error {
	deletions, err := r.Jobs.Deletions(ctx, r.Name)
	for _, c := range deletions {
		r.Holdings = append(r.Holdings, Holding{Kind: "deletion", Name: c.Name, Outcome: Kept,
			Reason: "the requested deletion is canceled", Statement: c.Statement})
	}
	return err
}

func (r *removal) listFollowers(ctx context.Context) (err error) {
	r.Followers, err = r.followersOf(ctx, r.job)
	r.Followers = slices.DeleteFunc(r.Followers, r.isGone)
	for _, name := range r.Followers {
		r.Holdings = append(r.Holdings, Holding{Kind: "follower", Name: name, Outcome: Released,
			Reason: "it runs after this job, and becomes manual"})
	}
	return err
}

func (r *removal) listVersions(ctx context.Context) error {
	versions, err := r.Jobs.JobVersions(ctx, r.Name)
	r.addCounted(Holding{Kind: "versions", Count: int64(len(versions)), Outcome: Released})
	return err
}
