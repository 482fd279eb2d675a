package incremental

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/change"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/storage"
)

// A job without a list may be an earlier job under another name. The records in its targets name the list of that job.

// Owner returns the feed.Record.Owner of the job with a name or file.
func Owner(name, file string) string { return ownerOf(folderOf(name, file)) }

func ownerOf(folder string) string { return path.Base(folder) }

// Heir is a job that has no list yet. The zero Heir is a job on a machine without a state.
type Heir struct {
	// Forgotten indicates that a user has deleted an earlier list, and so asked to start over.
	Forgotten bool

	list List
}

// NewHeir returns nil if a job has a list. jobID is that of its present run, or "".
func NewHeir(ctx context.Context, jobs *state.Jobs, blobs storage.Store, name, file, jobID string) (*Heir, error) {
	h := &Heir{list: List{Jobs: jobs, Blobs: blobs, JobID: jobID, folder: folderOf(name, file)}}
	v, err := h.list.inventory(ctx)
	if err != nil || len(in(partsFolder, v.stored))+len(in(partsFolder, v.copied)) > 0 {
		return nil, err
	}
	h.Forgotten = len(in(tombstonesFolder, v.stored)) > 0 || slices.Contains(v.copied, h.list.folder+forgottenMark)
	return h, nil
}

// Estate is the list of another job.
type Estate struct {
	// Available indicates that this state has the list, and that no other job needs it.
	Available bool
	// SavedJob is the name of the saved job that owns the list, or "".
	SavedJob string
	// Claimant is the interrupted run that has the Claim, unless that is the run of the Heir.
	Claimant state.Job
	Claim    feed.Claim

	list   List
	feeds  map[string]bool
	tracks []track
	// renamed has the tracks whose tables the Heir calls otherwise, by ID.
	renamed map[string]track
}

// Has reports whether the list has the position of a feed.
func (e *Estate) Has(id string) bool { return e.feeds[id] }

// OriginOf returns where the list has last read a table, if it has done so for the same targets and with the same definition.
func (e *Estate) OriginOf(table change.Table) (feed.Origin, bool) {
	for _, t := range e.tracks {
		if t.Name != table.Name || t.Dormant || len(t.Sources) == 0 {
			continue
		}
		differs := func(is change.Route) bool {
			was := t.clone().find(is)
			if was == nil || was.Unused {
				return true
			}
			was.respell(change.Source, is)
			return !maps.Equal(was.Digests, is.Digests)
		}
		return t.Sources[0].Origin, !slices.ContainsFunc(table.Routes, differs)
	}
	return feed.Origin{}, false
}

// Recognizes reports whether a source proves by its items that the list has read a table from it.
func (e *Estate) Recognizes(source plugin.WitnessSource, table string) bool {
	return slices.ContainsFunc(e.tracks, func(t track) bool {
		delivered := func(key string) (string, bool) {
			i, known := e.list.known[t.Scope+key]
			return i.version, known
		}
		return t.Name == table && len(t.Sources) > 0 && source.Recognize(table, t.Sources[0].Filed, delivered) == feed.Same
	})
}

var validOwner = lazyregexp.New(`^[0-9a-f]{32}$`)

// Examine returns the list that a feed.Record names by its owner and its job. reads reports whether the Heir reads a table.
func (h *Heir) Examine(ctx context.Context, owner, jobID string, reads func(table string) bool) (*Estate, error) {
	if h.list.Jobs == nil || !validOwner.MatchString(owner) { // any writer of the target may have changed the owner
		return &Estate{}, nil
	}
	jobs := h.list.Jobs
	e := &Estate{list: List{Jobs: jobs, Blobs: h.list.Blobs, Log: slog.New(slog.DiscardHandler), folder: Root + owner + "/"}}
	if _, err := e.list.refresh(ctx); err != nil {
		return nil, err
	}
	tracks, err := tracksIn(e.list.known)
	if err != nil || len(tracks) == 0 {
		return e, err
	}
	e.tracks = tracks
	e.feeds = map[string]bool{}
	for _, t := range tracks {
		for _, r := range t.Routes {
			e.feeds[r.Feed] = true
		}
	}
	if e.SavedJob, err = savedJobOf(ctx, jobs, owner); err != nil || e.SavedJob != "" {
		return e, err
	}
	if slices.ContainsFunc(tracks, func(t track) bool { return !t.Dormant && !reads(t.Name) }) {
		return e, nil
	}
	if e.Available, err = h.mayTake(ctx, jobID); err != nil || !e.Available {
		return e, err
	}
	r, err := e.list.findInterrupted(ctx, func(run state.Job) bool { return run.ID != h.list.JobID })
	e.Claimant, e.Claim = r.job, r.claim
	return e, err
}

func savedJobOf(ctx context.Context, jobs *state.Jobs, owner string) (string, error) {
	all, err := jobs.SavedJobHeads(ctx)
	for _, s := range all {
		isFile := filepath.IsAbs(s.Name) // a job without a name is saved under its path
		if Owner(s.Name, "") == owner || (isFile && Owner("", s.Name) == owner) {
			return s.Name, nil
		}
	}
	return "", err
}

// mayTake reports whether the job of an earlier run is idle.
func (h *Heir) mayTake(ctx context.Context, jobID string) (bool, error) {
	jobs := h.list.Jobs
	name, file, err := jobs.IdentityOfRun(ctx, jobID)
	if errors.Is(err, state.ErrNotFound) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	for run, err := range jobs.EachRun(ctx, name, file, state.ActiveRuns) {
		if err != nil || run.ID != h.list.JobID {
			return false, err
		}
	}
	return true, nil
}

// Inherit copies a list to the Heir, and with move deletes the original. That must stay if its job may have a target of its own.
// The claims come first, because a job with a part is no Heir any more.
func (h *Heir) Inherit(ctx context.Context, e *Estate, move bool) error {
	blobs := h.list.Blobs
	from, to := e.list.folder, h.list.folder
	names, err := list(ctx, blobs, from)
	if err != nil || len(names) == 0 { // an earlier call has moved it
		return err
	}
	whole := List{Blobs: blobs, JobID: "inherit", folder: from}
	if _, err := whole.refresh(ctx); err != nil {
		return err
	}
	if err := whole.known.rename(e.renamed); err != nil {
		return err
	}
	reserved := slices.Concat(in(splitsFolder, names), in(claimsFolder, names))
	if err := copyObjects(ctx, blobs, reserved, from, to); err != nil {
		return err
	}
	if err := write(ctx, blobs, to+partsFolder+"0000000000000-"+state.RandomID()+"-merged", whole.known); err != nil || !move {
		return err
	}
	if err := deleteCopy(ctx, h.list.Jobs, from); err != nil {
		return err
	}
	return blobs.Delete(ctx, names...)
}
