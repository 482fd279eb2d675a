package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"golang.org/x/sync/errgroup"

	"seikan/db/state"
	"seikan/storage"
)

// lookAhead is how many checkpoint numbers are tried after the newest known one: more than one, since a checkpoint may
// have been aborted, but few, since jobs wait for this and Swift is slow to say that an object does not exist.
const lookAhead = 2

// unlisted finds manifests of a job that the storage has but does not list yet, by trying their names:
// checkpoints and attempts are numbered consecutively. It starts after the newest checkpoint that is known to
// be complete or is listed, and tries the known attempt and the next one. Pipelines of which nothing is known
// are not found.
func unlisted(
	ctx context.Context, blobs storage.Store, jobID string, rows map[int][]state.Checkpoint, stored []Object,
) (all []Object, err error) {
	type seen struct {
		complete int64 // the newest checkpoint that is listed or COMPLETED
		highest  int64 // the newest checkpoint of any status
		attempt  int64 // the newest attempt
	}
	pipelines := map[int]*seen{}
	note := func(pipeline int, id, attempt int64, complete bool) {
		p := pipelines[pipeline]
		if p == nil {
			p = &seen{}
			pipelines[pipeline] = p
		}
		p.highest = max(p.highest, id)
		p.attempt = max(p.attempt, attempt)
		if complete {
			p.complete = max(p.complete, id)
		}
	}
	listed := map[string]bool{}
	for _, s := range stored {
		listed[s.Name] = true
		note(s.Pipeline, s.Checkpoint, s.Attempt, true)
	}
	for pipeline, all := range rows {
		for _, c := range all {
			note(pipeline, c.ID, c.Attempt, c.Status == state.CheckpointCompleted)
		}
	}
	for pipeline, p := range pipelines {
		next := max(p.complete+1, p.highest-lookAhead)
		for until := p.highest + lookAhead; next <= until; {
			found, err := probe(ctx, blobs, jobID, pipeline, next, until, p.attempt, listed)
			if err != nil {
				return nil, err
			}
			next = until + 1
			for _, o := range found {
				all = append(all, o)
				until = max(until, o.Checkpoint+lookAhead)
			}
		}
	}
	return all, nil
}

// probe tries the names of the manifests from one checkpoint to another, for an attempt and the next one.
func probe(
	ctx context.Context, blobs storage.Store, jobID string, pipeline int, from, to, attempt int64, listed map[string]bool,
) (found []Object, err error) {
	var mu sync.Mutex
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(8)
	for id := from; id <= to; id++ {
		for a := attempt; a <= attempt+1; a++ {
			o := Object{JobID: jobID, Pipeline: pipeline, Checkpoint: id, Attempt: a}
			o.Name = ManifestName(&Manifest{JobID: jobID, Pipeline: pipeline, Checkpoint: id, Attempt: a})
			if listed[o.Name] {
				continue
			}
			g.Go(func() error {
				info, err := blobs.Stat(ctx, o.Name)
				if errors.Is(err, storage.ErrNotExist) {
					return nil
				}
				if err != nil {
					return fmt.Errorf("look for manifest %s: %w", o.Name, err)
				}
				o.Size = info.Size
				mu.Lock()
				defer mu.Unlock()
				found = append(found, o)
				return nil
			})
		}
	}
	return found, g.Wait()
}
