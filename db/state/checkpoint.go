package state

import (
	"context"
	"fmt"
	"time"

	"seikan/db"
	"seikan/engine/secret"
)

// Kind is the type of a checkpoint, as SeaTunnel spells it.
type Kind string

const (
	// a regular checkpoint
	Periodic Kind = "checkpoint"
	// requested by a user
	Savepoint      Kind = "savepoint"
	CompletedPoint Kind = "completed-point" // the end of a batch job
	// before a schema change
	SchemaChangeBefore Kind = "schema-change-before-point"
	// after a schema change
	SchemaChangeAfter Kind = "schema-change-after-point"
)

// CheckpointStatus starts as PENDING and becomes COMPLETED or ABORTED. A COMPLETED checkpoint
// becomes ABORTED if it is discarded, for example because the job is restored from an older one.
type CheckpointStatus string

const (
	// its manifest is not stored yet
	CheckpointPending CheckpointStatus = "PENDING"
	// a job can be restored from it
	CheckpointCompleted CheckpointStatus = "COMPLETED"
	// it failed or was discarded
	CheckpointAborted CheckpointStatus = "ABORTED"
)

// Key identifies a checkpoint. Numbers increase per pipeline and are never reused.
type Key struct {
	JobID      string `json:"JobID"`
	PipelineID int64  `json:"PipelineID"`
	ID         int64  `json:"ID"`
}

// String describes the checkpoint for messages.
func (k Key) String() string {
	return fmt.Sprintf("checkpoint %d of pipeline %d of job %s", k.ID, k.PipelineID, k.JobID)
}

// Checkpoint is a row of the checkpoint table.
type Checkpoint struct {
	Key
	Kind         Kind             `json:"Kind"`
	Status       CheckpointStatus `json:"Status"`
	RunID        string           `json:"RunID"`
	Attempt      int64            `json:"Attempt"` // of the pipeline
	Triggered    time.Time        `json:"Triggered"`
	Completed    time.Time        `json:"Completed"`
	Manifest     Manifest         `json:"Manifest"`
	Acknowledged bool             `json:"Acknowledged"` // all its commits are done
	Error        string           `json:"Error"`        // why it was aborted
}

// Manifest refers to the manifest of a checkpoint in the checkpoint storage.
type Manifest struct {
	Name     string `json:"Name"`
	Size     int64  `json:"Size"` // bytes
	Checksum string `json:"Checksum"`
	Inline   []byte `json:"Inline"`  // the whole manifest, up to MaxInline bytes; not in lists
	Settled  bool   `json:"Settled"` // it contains no commits, so completing it acknowledges all earlier ones
}

// MaxInline is the size, in bytes, up to which a manifest is also stored in its row.
const MaxInline = 32 << 10

// BeginCheckpoint assigns the next number of the pipeline and inserts a PENDING row. The same write
// records that the commits of the completed checkpoints up to acknowledged are done (see
// AcknowledgeCommits). It returns ErrConflict if attempt is no longer the current one or the job
// has ended.
func (j *Jobs) BeginCheckpoint(ctx context.Context, jobID string, pipelineID, attempt int64, kind Kind, acknowledged int64) (Checkpoint, error) {
	op := j.newID()
	what := fmt.Sprintf("begin %s of pipeline %d of job %s", kind, pipelineID, jobID)
	return guarded(ctx, j, what, op, func(ctx context.Context) (d decision[Checkpoint], err error) {
		job, err := j.mustFind(ctx, jobID)
		if err != nil {
			return d, err
		}
		p, found, err := j.findPipeline(ctx, jobID, pipelineID)
		switch {
		case err != nil:
			return d, err
		case !found:
			return d, fmt.Errorf("pipeline %d of job %s: %w", pipelineID, jobID, ErrNotFound)
		case job.Status.Ended():
			return d, fmt.Errorf("%w: job %s has ended %s", ErrConflict, jobID, job.Status)
		case p.Attempt != attempt:
			return d, fmt.Errorf("%w: attempt %d of pipeline %d has replaced attempt %d", ErrConflict, p.Attempt, pipelineID, attempt)
		}
		c := Checkpoint{Key: Key{jobID, pipelineID, p.LastCheckpoint + 1}, Kind: kind, Status: CheckpointPending,
			RunID: job.RunID, Attempt: attempt, Triggered: j.now()}
		d.result = c
		d.statements = append(notEnded(jobID), db.Guard(
			"(SELECT last_checkpoint = ? AND attempt = ? FROM pipeline WHERE job_id = ? AND id = ?)",
			p.LastCheckpoint, attempt, jobID, pipelineID)...)
		d.statements = append(d.statements,
			db.S("UPDATE pipeline SET last_checkpoint = ? WHERE job_id = ? AND id = ?", c.ID, jobID, pipelineID),
			db.S(`INSERT INTO checkpoint(job_id, pipeline_id, id, kind, status, run_id, attempt, trigger_ms, manifest, size,
				checksum, commits_acknowledged, error, op_id) VALUES (?, ?, ?, ?, 'PENDING', ?, ?, ?, '', 0, '', 0, '', ?)`,
				jobID, pipelineID, c.ID, string(kind), job.RunID, attempt, c.Triggered.UnixMilli(), op))
		if acknowledged > 0 {
			d.statements = append(d.statements, acknowledge(Key{jobID, pipelineID, acknowledged}))
		}
		return d, nil
	})
}

// CompleteCheckpoint is the commit point: the manifest is durable, and from now on its commits are
// executed. It returns ErrConflict if the checkpoint was aborted, its attempt was replaced, or a
// later checkpoint is complete, which includes its commits: then this write was delayed for a long
// time. Completing a checkpoint again with the same manifest is not an error.
func (j *Jobs) CompleteCheckpoint(ctx context.Context, k Key, m Manifest) error {
	if len(m.Inline) > MaxInline {
		return fmt.Errorf("complete %v: the manifest has %d bytes, more than the %d that a row can hold", k, len(m.Inline), MaxInline)
	}
	const newest = "NOT EXISTS (SELECT 1 FROM checkpoint WHERE job_id = ? AND pipeline_id = ? AND id > ? AND status = 'COMPLETED')"
	var inline any
	if m.Inline != nil {
		inline = m.Inline
	}
	return j.changeCheckpoint(ctx, "complete", k, func(ctx context.Context, c Checkpoint) ([]db.Statement, error) {
		switch {
		case c.Status == CheckpointCompleted && c.Manifest.Name == m.Name && c.Manifest.Checksum == m.Checksum:
			return nil, nil
		case c.Status != CheckpointPending:
			return nil, fmt.Errorf("%w: it is %s %s", ErrConflict, c.Status, c.Error)
		}
		rows, err := j.query(ctx, "SELECT "+newest, k.JobID, k.PipelineID, k.ID)
		if err != nil {
			return nil, err
		}
		if rows[0].number() == 0 {
			return nil, fmt.Errorf("%w: a later checkpoint is COMPLETED", ErrConflict)
		}
		guards := append(pending(k), db.Guard(newest, k.JobID, k.PipelineID, k.ID)...)
		out := append(guards,
			db.S(`UPDATE checkpoint SET status = 'COMPLETED', complete_ms = ?, manifest = ?, size = ?, checksum = ?,
				manifest_inline = ? WHERE job_id = ? AND pipeline_id = ? AND id = ?`,
				j.now().UnixMilli(), m.Name, m.Size, m.Checksum, inline, k.JobID, k.PipelineID, k.ID))
		if m.Settled {
			out = append(out, acknowledge(k))
		}
		return out, nil
	})
}

// AbortCheckpoint aborts a pending checkpoint. It returns ErrConflict if the checkpoint is
// COMPLETED.
func (j *Jobs) AbortCheckpoint(ctx context.Context, k Key, reason string) error {
	return j.changeCheckpoint(ctx, "abort", k, func(_ context.Context, c Checkpoint) ([]db.Statement, error) {
		switch c.Status {
		case CheckpointAborted:
			return nil, nil
		case CheckpointCompleted:
			return nil, fmt.Errorf("%w: it is COMPLETED", ErrConflict)
		}
		return append(pending(k),
			db.S("UPDATE checkpoint SET status = 'ABORTED', error = ? WHERE job_id = ? AND pipeline_id = ? AND id = ?",
				secret.Mask(reason), k.JobID, k.PipelineID, k.ID)), nil
	})
}

// AcknowledgeCommits records that all commits of a completed checkpoint are done. This includes
// those of earlier checkpoints, since every manifest contains all uncommitted ones.
func (j *Jobs) AcknowledgeCommits(ctx context.Context, k Key) error {
	return j.changeCheckpoint(ctx, "acknowledge commits of", k, func(_ context.Context, c Checkpoint) ([]db.Statement, error) {
		if c.Status != CheckpointCompleted {
			return nil, fmt.Errorf("%w: it is %s", ErrConflict, c.Status)
		}
		if c.Acknowledged {
			return nil, nil
		}
		return []db.Statement{acknowledge(k)}, nil
	})
}

func acknowledge(k Key) db.Statement {
	return db.S(`UPDATE checkpoint SET commits_acknowledged = 1
		WHERE job_id = ? AND pipeline_id = ? AND id <= ? AND status = 'COMPLETED'`, k.JobID, k.PipelineID, k.ID)
}

func (j *Jobs) changeCheckpoint(ctx context.Context, what string, k Key, decide func(context.Context, Checkpoint) ([]db.Statement, error)) error {
	_, err := guarded(ctx, j, what+" "+k.String(), j.newID(), func(ctx context.Context) (d decision[struct{}], err error) {
		c, err := j.Checkpoint(ctx, k)
		if err == nil {
			d.statements, err = decide(ctx, c)
		}
		return d, err
	})
	return err
}

// pending guards that the checkpoint is PENDING and belongs to the current attempt of its pipeline.
func pending(k Key) []db.Statement {
	return db.Guard(`EXISTS (SELECT 1 FROM checkpoint c JOIN pipeline p ON p.job_id = c.job_id AND p.id = c.pipeline_id
		AND p.attempt = c.attempt WHERE c.job_id = ? AND c.pipeline_id = ? AND c.id = ? AND c.status = 'PENDING')`,
		k.JobID, k.PipelineID, k.ID)
}
