package state

import (
	"context"
	"fmt"
	"time"

	"seikan/db"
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
	k := Key{jobID, pipelineID, acknowledged}
	return inBatch(ctx, j, "begin", k, Checkpoint{Key: k, Kind: kind, Status: CheckpointPending, Attempt: attempt}, j.beginCheckpoints)
}

const (
	// joinPipeline and joinCheckpoint join values that begin with a Key.
	joinPipeline   = " JOIN pipeline p ON p.job_id = column1 AND p.id = column2 "
	joinCheckpoint = " JOIN checkpoint c ON c.job_id = column1 AND c.pipeline_id = column2 AND c.id = column3 "
)

// beginCheckpoints takes requests whose ID is that of the acknowledged checkpoint.
func (j *Jobs) beginCheckpoints(ctx context.Context, requests []Checkpoint) ([]outcome[Checkpoint], error) {
	op := j.newOp()
	return guarded(ctx, j, "add its row", op, func(ctx context.Context) (d decision[[]outcome[Checkpoint]], err error) {
		var asked, begun, acknowledged values
		for i, c := range requests {
			asked = append(asked, []any{c.JobID, c.PipelineID, int64(i)})
		}
		rows, err := asked.query(ctx, j, "SELECT job.status, job.run_id, p.attempt, p.last_checkpoint FROM $v LEFT"+joinPipeline+"LEFT JOIN job ON job.id = p.job_id ORDER BY column3")
		d.result = make([]outcome[Checkpoint], len(rows))
		for i, r := range rows {
			c, out := requests[i], &d.result[i]
			status := Status(r.text())
			runID := r.text()
			attempt := r.number()
			last := r.number()
			switch {
			case status == "":
				out.err = fmt.Errorf("pipeline %d of job %s: %w", c.PipelineID, c.JobID, ErrNotFound)
			case status.Ended():
				out.err = fmt.Errorf("%w: job %s has ended %s", ErrConflict, c.JobID, status)
			case attempt != c.Attempt:
				out.err = fmt.Errorf("%w: attempt %d of pipeline %d has replaced attempt %d", ErrConflict, attempt, c.PipelineID, c.Attempt)
			default:
				if c.ID > 0 {
					acknowledged = append(acknowledged, c.row())
				}
				c.ID = last + 1
				c.RunID = runID
				c.Triggered = j.now()
				out.value = c
				begun = append(begun, c.row(attempt, string(c.Kind), runID, c.Triggered.UnixMilli(), fmt.Sprint(op, "-", i)))
			}
		}
		if len(begun) == 0 || (len(begun) < len(rows) && db.IsWeak(ctx)) { // no guard would prove the refusals
			return d, err
		}
		d.statements = append(begun.guard("CROSS"+joinPipeline+`CROSS JOIN job ON job.id = column1
			WHERE p.last_checkpoint = column3 - 1 AND p.attempt = column4 AND job.status NOT IN ('FAILED', 'SAVEPOINT_DONE', 'CANCELED', 'FINISHED')`),
			begun.in("UPDATE pipeline SET last_checkpoint = column3 FROM $v WHERE job_id = column1 AND id = column2"),
			begun.in(`INSERT INTO checkpoint(job_id, pipeline_id, id, attempt, kind, run_id, trigger_ms, op_id, status, manifest, size,
				checksum, commits_acknowledged, error) SELECT *, 'PENDING', '', 0, '', 0, '' FROM $v`))
		d.statements = append(d.statements, acknowledge(acknowledged)...)
		return d, nil
	})
}

func (k Key) row(more ...any) []any { return append([]any{k.JobID, k.PipelineID, k.ID}, more...) }

// CompleteCheckpoint is the commit point: the manifest is durable, and from now on its commits are
// executed. It returns ErrConflict if the checkpoint was aborted, its attempt was replaced, or a
// later checkpoint is complete, which includes its commits: then this write was delayed for a long
// time. Completing a checkpoint again with the same manifest is not an error.
func (j *Jobs) CompleteCheckpoint(ctx context.Context, k Key, m Manifest) error {
	if len(m.Inline) > MaxInline {
		return fmt.Errorf("complete %v: the manifest has %d bytes, more than the %d that a row can hold", k, len(m.Inline), MaxInline)
	}
	_, err := inBatch(ctx, j, "complete", k, Checkpoint{Key: k, Manifest: m}, j.completeCheckpoints)
	return err
}

func (j *Jobs) completeCheckpoints(ctx context.Context, requests []Checkpoint) ([]outcome[struct{}], error) {
	const newest = "NOT EXISTS (SELECT 1 FROM checkpoint WHERE job_id = column1 AND pipeline_id = column2 AND id > column3 AND status = 'COMPLETED')"
	return guarded(ctx, j, "complete its row", j.newOp(), func(ctx context.Context) (d decision[[]outcome[struct{}]], err error) {
		var asked, keys, completed, settled values
		for i, c := range requests {
			asked = append(asked, c.row(int64(i)))
		}
		rows, err := asked.query(ctx, j, "SELECT c.status, c.manifest, c.checksum, c.error, p.attempt = c.attempt, "+newest+" FROM $v LEFT"+joinCheckpoint+"LEFT"+joinPipeline+"ORDER BY column4")
		d.result = make([]outcome[struct{}], len(rows))
		for i, r := range rows {
			k := requests[i].Key
			m := requests[i].Manifest
			out := &d.result[i]
			status := CheckpointStatus(r.text())
			name := r.text()
			checksum := r.text()
			reason := r.text()
			current := r.number()
			last := r.number()
			switch {
			case status == "":
				out.err = fmt.Errorf("%v: %w", k, ErrNotFound)
			case status == CheckpointCompleted && name == m.Name && checksum == m.Checksum:
			case status != CheckpointPending:
				out.err = fmt.Errorf("complete %v: %w: it is %s %s", k, ErrConflict, status, reason)
			case current == 0:
				out.err = fmt.Errorf("complete %v: %w: its attempt was replaced", k, ErrConflict)
			case last == 0:
				out.err = fmt.Errorf("complete %v: %w: a later checkpoint is COMPLETED", k, ErrConflict)
			default:
				var inline any
				if m.Inline != nil {
					inline = m.Inline
				}
				keys = append(keys, k.row())
				completed = append(completed, k.row(j.now().UnixMilli(), m.Name, m.Size, m.Checksum, inline))
				if m.Settled {
					settled = append(settled, k.row())
				}
			}
		}
		if len(keys) == 0 || (len(keys) < len(rows) && db.IsWeak(ctx)) { // no guard would prove the refusals
			return d, err
		}
		d.statements = append(keys.guard(pending+" AND "+newest), completed.in(`UPDATE checkpoint SET status = 'COMPLETED', complete_ms = column4, manifest = column5,
			size = column6, checksum = column7, manifest_inline = column8 FROM $v WHERE job_id = column1 AND pipeline_id = column2 AND id = column3`))
		d.statements = append(d.statements, acknowledge(settled)...)
		return d, nil
	})
}

// AbortCheckpoint aborts a pending checkpoint. It returns ErrConflict if the checkpoint is
// COMPLETED.
func (j *Jobs) AbortCheckpoint(ctx context.Context, k Key, reason string) error {
	return j.changeCheckpoint(ctx, "abort", k, func(c Checkpoint) ([]db.Statement, error) {
		switch c.Status {
		case CheckpointAborted:
			return nil, nil
		case CheckpointCompleted:
			return nil, fmt.Errorf("%w: it is COMPLETED", ErrConflict)
		}
		return append(values{k.row()}.guard(pending),
			db.S("UPDATE checkpoint SET status = 'ABORTED', error = ? WHERE job_id = ? AND pipeline_id = ? AND id = ?",
				storable(reason), k.JobID, k.PipelineID, k.ID)), nil
	})
}

// AcknowledgeCommits records that all commits of a completed checkpoint are done. This includes
// those of earlier checkpoints, since every manifest contains all uncommitted ones.
func (j *Jobs) AcknowledgeCommits(ctx context.Context, k Key) error {
	return j.changeCheckpoint(ctx, "acknowledge commits of", k, func(c Checkpoint) ([]db.Statement, error) {
		if c.Status != CheckpointCompleted {
			return nil, fmt.Errorf("%w: it is %s", ErrConflict, c.Status)
		}
		if c.Acknowledged {
			return nil, nil
		}
		return acknowledge(values{k.row()}), nil
	})
}

func acknowledge(keys values) []db.Statement {
	if len(keys) == 0 {
		return nil
	}
	return []db.Statement{keys.in(`UPDATE checkpoint SET commits_acknowledged = 1 FROM $v
		WHERE job_id = column1 AND pipeline_id = column2 AND id <= column3 AND status = 'COMPLETED' AND commits_acknowledged = 0`)}
}

func (j *Jobs) changeCheckpoint(ctx context.Context, what string, k Key, decide func(Checkpoint) ([]db.Statement, error)) error {
	_, err := guarded(ctx, j, what+" "+k.String(), j.newOp(), func(ctx context.Context) (d decision[struct{}], err error) {
		c, err := j.Checkpoint(ctx, k)
		if err == nil {
			d.statements, err = decide(c)
		}
		return d, err
	})
	return err
}

// pending joins the checkpoints that are PENDING and belong to the current attempt of their pipeline.
const pending = "CROSS" + joinCheckpoint + "CROSS" + joinPipeline + "WHERE p.attempt = c.attempt AND c.status = 'PENDING'"
