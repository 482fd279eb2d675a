package checkpoint

import (
	"context"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/record"
)

// attemptRows are the checkpoint rows of one attempt of a pipeline. Once another attempt has replaced it, all
// its changes are refused.
type attemptRows struct {
	jobs     *state.Jobs
	jobID    string
	pipeline int64
	attempt  int64
}

// NewRows returns the checkpoint rows of an attempt of a pipeline.
func NewRows(jobs *state.Jobs, jobID string, pipeline int, attempt int64) Rows {
	return attemptRows{jobs, jobID, int64(pipeline), attempt}
}

func (r attemptRows) key(id int64) state.Key {
	return state.Key{JobID: r.jobID, PipelineID: r.pipeline, ID: id}
}

func (r attemptRows) Begin(ctx context.Context, kind record.BarrierKind, acknowledged int64) (int64, error) {
	c, err := r.jobs.BeginCheckpoint(ctx, r.jobID, r.pipeline, r.attempt, state.Kind(kind), acknowledged)
	return c.ID, err
}

func (r attemptRows) Complete(ctx context.Context, id int64, ref Ref) error {
	return r.jobs.CompleteCheckpoint(ctx, r.key(id), state.Manifest{
		Name:     ref.Name,
		Size:     ref.Size,
		Checksum: ref.SHA256,
		Inline:   ref.Inline,
		Settled:  ref.Settled,
	})
}

func (r attemptRows) Abort(ctx context.Context, id int64, reason string) error {
	failpoint.Point("abort.before")
	defer failpoint.Point("abort.after")
	return r.jobs.AbortCheckpoint(ctx, r.key(id), reason)
}

func (r attemptRows) Acknowledge(ctx context.Context, id int64) error {
	failpoint.Point("acknowledge.before")
	defer failpoint.Point("acknowledge.after")
	return r.jobs.AcknowledgeCommits(ctx, r.key(id))
}
