package state

import (
	"context"
	"fmt"
	"strings"
)

const checkpointColumns = `job_id, pipeline_id, id, kind, status, run_id, attempt, trigger_ms, complete_ms, manifest, size,
	checksum, commits_acknowledged, error`

func scanCheckpoint(r *row) Checkpoint {
	return Checkpoint{
		Key:  Key{JobID: r.text(), PipelineID: r.number(), ID: r.number()},
		Kind: Kind(r.text()), Status: CheckpointStatus(r.text()), RunID: r.text(), Attempt: r.number(),
		Triggered: r.time(), Completed: r.time(), Manifest: Manifest{Name: r.text(), Size: r.number(), Checksum: r.text()},
		Acknowledged: r.number() == 1, Error: r.text(),
	}
}

// Checkpoint returns a checkpoint with its inline manifest, or ErrNotFound.
func (j *Jobs) Checkpoint(ctx context.Context, k Key) (Checkpoint, error) {
	return j.oneCheckpoint(ctx, k.String(), "job_id = ? AND pipeline_id = ? AND id = ?", k.JobID, k.PipelineID, k.ID)
}

// LatestCheckpoint returns the completed checkpoint with the highest number, of the given kinds or
// of any kind, with its inline manifest, or ErrNotFound.
func (j *Jobs) LatestCheckpoint(ctx context.Context, jobID string, pipelineID int64, kinds ...Kind) (Checkpoint, error) {
	where := "job_id = ? AND pipeline_id = ? AND status = 'COMPLETED'"
	args := []any{jobID, pipelineID}
	if len(kinds) > 0 {
		where += " AND kind IN (?" + strings.Repeat(", ?", len(kinds)-1) + ")"
		for _, k := range kinds {
			args = append(args, string(k))
		}
	}
	return j.oneCheckpoint(ctx, fmt.Sprintf("completed checkpoint of pipeline %d of job %s", pipelineID, jobID), where, args...)
}

func (j *Jobs) oneCheckpoint(ctx context.Context, what, where string, args ...any) (Checkpoint, error) {
	rows, err := j.query(ctx, "SELECT "+checkpointColumns+", manifest_inline FROM checkpoint WHERE "+where+
		" ORDER BY id DESC LIMIT 1", args...)
	if err != nil {
		return Checkpoint{}, err
	}
	if len(rows) == 0 {
		return Checkpoint{}, fmt.Errorf("%s: %w", what, ErrNotFound)
	}
	c := scanCheckpoint(rows[0])
	c.Manifest.Inline = rows[0].blob()
	return c, nil
}

// allCheckpoints is more than any job has.
const allCheckpoints = 100_000

// CompletedCheckpoints lists the completed checkpoints of a pipeline, newest first, without inline
// manifests.
func (j *Jobs) CompletedCheckpoints(ctx context.Context, jobID string, pipelineID int64) ([]Checkpoint, error) {
	return j.listCheckpoints(ctx, "job_id = ? AND pipeline_id = ? AND status = 'COMPLETED' ORDER BY id DESC", jobID, pipelineID)
}

// CheckpointsOf lists the checkpoints of a pipeline, newest first, without inline manifests.
func (j *Jobs) CheckpointsOf(ctx context.Context, jobID string, pipelineID int64, limit int) ([]Checkpoint, error) {
	return j.listCheckpoints(ctx, "job_id = ? AND pipeline_id = ? ORDER BY id DESC LIMIT ?", jobID, pipelineID, int64(max(limit, 1)))
}

// Checkpoints lists the checkpoints of a job, newest first, without inline manifests. The order is
// that of their numbers, not of their times: clocks jump, and those of two masters differ.
func (j *Jobs) Checkpoints(ctx context.Context, jobID string, limit int) ([]Checkpoint, error) {
	return j.listCheckpoints(ctx, "job_id = ? ORDER BY id DESC, pipeline_id LIMIT ?", jobID, int64(max(limit, 1)))
}

func (j *Jobs) listCheckpoints(ctx context.Context, where string, args ...any) ([]Checkpoint, error) {
	rows, err := j.query(ctx, "SELECT "+checkpointColumns+" FROM checkpoint WHERE "+where, args...)
	var out []Checkpoint
	for _, r := range rows {
		out = append(out, scanCheckpoint(r))
	}
	return out, err
}
