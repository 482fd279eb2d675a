package savedjob

import (
	"context"
	"errors"
	"slices"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/schedule"
)

// JobRemoval is the Removal of one version of a saved job.
type JobRemoval struct {
	Name    string `json:"name"`
	Version int64  `json:"version"`
	SavedMS int64  `json:"saved_ms"` // tells the job from a later one of that name
	Removal
}

// errNotReviewed is inside the error of a removal that would go beyond its review.
var errNotReviewed = advice.Text("it has changed since the review, or was not part of it; review its removal again")

// removeMany reviews or removes jobs one by one, each as Remove does, until the time is up.
func (v *Service) removeMany(ctx context.Context, a BulkAction) (BulkResult, error) {
	names, err := v.choose(ctx, a)
	if err != nil {
		return BulkResult{}, err
	}
	if err := v.followersFirst(ctx, names); err != nil {
		return BulkResult{}, err
	}
	earlier, _, err := v.recorded(ctx, a)
	if err != nil {
		return BulkResult{}, err
	}
	out := emptyResult()
	deadline := v.Now().Add(bulkWithin)
	for i, name := range names {
		if i > 0 && v.Now().After(deadline) {
			out.Remaining = names[i:]
			break
		}
		done, isDone := removalOf(earlier.Removals, name)
		if !isDone {
			done, err = v.removeNext(ctx, a, name, out.Removals)
		}
		switch {
		case isDone || err == nil:
			out.Changed = append(out.Changed, name)
			out.Removals = append(out.Removals, done)
		case ctx.Err() != nil, errors.Is(err, state.ErrUnknown), errors.As(err, new(*db.Unavailable)):
			return out, err
		case errors.Is(err, state.ErrNotFound):
			out.skip(name, "not_saved", notSaved)
		case errors.Is(err, state.ErrForbidden):
			out.skip(name, "group", err)
		case errors.Is(err, errNotReviewed):
			out.skip(name, "not_reviewed", errNotReviewed)
		default:
			out.Skipped = append(out.Skipped, SkippedJob{Name: name, Reason: secret.Conceal(err.Error()), ReasonParts: advice.Pack(err)})
		}
	}
	return out, nil
}

// followersFirst sorts names so that no job becomes manual only to be removed next.
func (v *Service) followersFirst(ctx context.Context, names []string) error {
	all, err := v.Jobs.SavedJobHeads(ctx)
	after := map[string]string{}
	for _, s := range all {
		after[s.Name] = s.After
	}
	depths := map[string]int{}
	for _, name := range names {
		depths[name], _ = schedule.Depth(name, after) // a job that is not saved may come anywhere
	}
	slices.SortStableFunc(names, func(a, b string) int { return depths[b] - depths[a] })
	return err
}

func removalOf(all []JobRemoval, name string) (JobRemoval, bool) {
	i := slices.IndexFunc(all, func(r JobRemoval) bool { return r.Name == name })
	if i < 0 {
		return JobRemoval{}, false
	}
	return all[i], true
}

// removeNext reviews or removes one job. before are the results for the jobs that precede it.
func (v *Service) removeNext(ctx context.Context, a BulkAction, name string, before []JobRemoval) (JobRemoval, error) {
	r := &removal{Service: v, RemoveRequest: RemoveRequest{Name: name, KeepSlot: a.KeepSlot, Purge: a.Purge}}
	if a.DryRun {
		r.gone = slices.Concat(a.Reviewed, before)
		err := r.plan(ctx)
		return r.result(), err
	}
	reviewed, _ := removalOf(a.Reviewed, name) // no job has the version 0
	r.reviewed = &reviewed
	r.record = func() state.BulkRecord { return a.record(ctx, BulkResult{Removals: []JobRemoval{r.result()}}) }
	err := r.remove(ctx)
	if !errors.Is(err, state.ErrNotFound) {
		return r.result(), err
	}
	meanwhile, _, unread := v.recorded(ctx, a) // the first copy of a repeated request may still have been at work
	if done, isDone := removalOf(meanwhile.Removals, name); isDone || unread != nil {
		return done, unread
	}
	return JobRemoval{}, err
}

func (r *removal) result() JobRemoval {
	return JobRemoval{Name: r.Name, Version: r.job.Version, SavedMS: r.job.Changed.UnixMilli(), Removal: r.Removal}
}

// isGone reports whether a review counts a job as removed before this one.
func (r *removal) isGone(name string) bool {
	_, found := removalOf(r.gone, name)
	return found
}

// checkReview returns errNotReviewed if the removal has a review, and would now release something else.
func (r *removal) checkReview(ctx context.Context) error {
	if r.reviewed == nil {
		return nil
	}
	now := &removal{Service: r.Service, RemoveRequest: r.RemoveRequest}
	if err := now.plan(ctx); err != nil {
		return err
	}
	isOther := now.job.Version != r.reviewed.Version || now.job.Changed.UnixMilli() != r.reviewed.SavedMS
	if isOther || slices.ContainsFunc(now.Holdings, r.exceedsReview) {
		return errNotReviewed
	}
	return nil
}

// exceedsReview reports whether a holding goes, now or later, although the removal has a review that does not say so.
func (r *removal) exceedsReview(h Holding) bool {
	covers := func(seen Holding) bool {
		hasGrown := h.Kind == "rejected_rows" && h.Count > seen.Count
		return seen.Kind == h.Kind && seen.Name == h.Name && seen.Server == h.Server && seen.Outcome != Kept && !hasGrown
	}
	return r.reviewed != nil && h.Outcome != Kept && !slices.ContainsFunc(r.reviewed.Holdings, covers)
}
