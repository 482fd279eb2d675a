package checkpoint

import (
	"context"
	"fmt"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/storage"
)

// Provisional marks a checkpoint that saves the progress of a batch job and publishes nothing: its commits only keep rows staged.
// The run can give it up, and is then where it would be without it.
type Provisional struct {
	// Base is the number of the newest earlier checkpoint that is not provisional, or 0.
	Base int64 `json:"base"`
}

// ProgressInterval is the time between provisional checkpoints, which leaves them 15 seconds of a minute. Only a build with
// failpoints changes it.
var ProgressInterval = 45 * time.Second

// ProvisionalAfter returns the mark of the provisional checkpoints that follow a restored one. It returns nil if the run could
// not go back: m may have published rows, and retention keeps only savepoints for good. m may be nil.
func ProvisionalAfter(m *Manifest) *Provisional {
	switch {
	case m == nil:
		return &Provisional{}
	case m.Provisional != nil:
		return m.Provisional
	case m.Kind.Final(), len(m.Writers) == 0 && len(m.Commits) == 0:
		return &Provisional{Base: m.Checkpoint}
	}
	return nil
}

// DiscardProvisional deletes the provisional checkpoints at the end of a pipeline's list, for one of its attempts. This must
// happen before their staged rows are removed.
func (r Retention) DiscardProvisional(ctx context.Context, jobID string, pipeline int, attempt int64) error {
	all, err := r.Jobs.CompletedCheckpoints(ctx, jobID, int64(pipeline))
	if err != nil {
		return err
	}
	m, err := Newest(ctx, r.Jobs, r.Blobs, jobID, pipeline, r.Log)
	if err != nil || m == nil || m.Provisional == nil {
		return err
	}
	base := state.Key{JobID: jobID, PipelineID: int64(pipeline), ID: m.Provisional.Base}
	if err := r.Jobs.DiscardProgress(ctx, base, attempt); err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(c state.Checkpoint) bool { return c.ID <= base.ID || string(c.Kind) != string(m.Kind) })
	for i := range all {
		all[i].Status = state.CheckpointAborted
	}
	r.drop(ctx, jobID, base.PipelineID, all)
	return nil
}

// PublishedCounters is Counters without the rows of provisional checkpoints.
func PublishedCounters(ctx context.Context, jobs *state.Jobs, blobs storage.Store, jobID string, pipeline int) (map[string]int64, error) {
	c, err := jobs.LatestCheckpoint(ctx, jobID, int64(pipeline))
	var m *Manifest
	if err == nil {
		m, err = manifestOfRow(ctx, blobs, c)
	}
	if err == nil && m.Provisional != nil {
		m, err = loadManifest(ctx, jobs, blobs, state.Key{JobID: jobID, PipelineID: c.PipelineID, ID: m.Provisional.Base})
	}
	if err != nil {
		return nil, fmt.Errorf("read the counters of pipeline %d of job %s: %w", pipeline, jobID, err)
	}
	return m.Counters, nil
}
