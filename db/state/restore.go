package state

import (
	"context"
	"fmt"

	"seikan/db"
)

// RestoredState describes a state that was restored from a backup.
type RestoredState struct {
	Incarnation string // the new ID of the cluster
	From        string // the backup
	// ^Attempt and Checkpoint are the highest numbers found outside the state, for example in the
	// checkpoint storage.
	Attempt, Checkpoint int64
}

// afterRestore is the minimum by which numbers are increased.
const afterRestore = 1_000_000

// AfterRestore must be the first change of a restored state. It starts a new incarnation of the
// cluster and increases its epoch and the attempt and checkpoint numbers of its jobs, so that
// numbers assigned after the backup are not reused. They exceed those in the backup, those that
// were found, and the Unix time in seconds, so that restoring a backup twice does not assign the
// same numbers. It also sets Coverage.Restored, and ends all sessions and invitations, which may
// have ended after the backup. Calling it again for the same incarnation changes nothing.
func (j *Jobs) AfterRestore(ctx context.Context, r RestoredState) error {
	return j.do(ctx, "begin a new incarnation after a restore", func() ([]db.Statement, error) {
		rows, err := j.query(ctx, "SELECT count(*) FROM incarnation WHERE id = ?", r.Incarnation)
		if err != nil {
			return nil, err
		}
		if rows[0].number() > 0 {
			return nil, nil
		}
		now := j.now()
		attempt := max(now.Unix(), r.Attempt+afterRestore)
		checkpoint := max(now.Unix(), r.Checkpoint+afterRestore)
		more := int64(afterRestore)
		return []db.Statement{
			db.S("INSERT INTO incarnation_start(incarnation, event_id) SELECT ?, COALESCE(max(id), 0) FROM event", r.Incarnation),
			db.S("INSERT INTO incarnation(id, began_ms, restored_from, settled) VALUES (?, ?, ?, 0)", r.Incarnation, now.UnixMilli(), r.From),
			db.S(`INSERT INTO leader(one, epoch, node, since_ms) VALUES (1, ?, '', ?)
				ON CONFLICT (one) DO UPDATE SET epoch = max(epoch + ?, excluded.epoch), node = '', since_ms = excluded.since_ms`,
				now.Unix(), now.UnixMilli(), more),
			db.S("UPDATE job SET attempt = max(attempt + ?, ?), version = version + 1", more, attempt),
			db.S("UPDATE pipeline SET attempt = max(attempt + ?, ?), last_checkpoint = max(last_checkpoint + ?, ?)",
				more, attempt, more, checkpoint),
			db.S(`UPDATE schedule SET version = version + 1, origin = json_set(COALESCE(NULLIF(origin, ''), '{}'),
				'$.coverage.restored', ?, '$.coverage.unchecked', json('true')) WHERE NOT continuous`, now.Unix()),
			db.S("DELETE FROM session"),
			db.S("UPDATE user SET version = max(version + ?, ?)", more, now.Unix()), // an invitation is valid for one version
		}, nil
	})
}

// BeginIncarnation records the ID of a cluster that starts with an empty state. Calling it again
// changes nothing.
func (j *Jobs) BeginIncarnation(ctx context.Context, id string) error {
	return j.do(ctx, "begin an incarnation", func() ([]db.Statement, error) {
		return []db.Statement{db.S(`INSERT INTO incarnation(id, began_ms, restored_from, settled) VALUES (?, ?, '', 1)
			ON CONFLICT DO NOTHING`, id, j.now().UnixMilli())}, nil
	})
}

// Incarnation identifies a cluster's state since it was created or restored.
type Incarnation struct {
	ID           string
	RestoredFrom string // the backup it started from; empty: none
	Settled      bool   // newer checkpoints than the backup were adopted, so jobs may start
}

// Incarnation returns the current incarnation, or ErrNotFound if none was recorded.
func (j *Jobs) Incarnation(ctx context.Context) (Incarnation, error) {
	rows, err := j.query(ctx, "SELECT id, restored_from, settled FROM incarnation ORDER BY seq DESC LIMIT 1")
	if err != nil {
		return Incarnation{}, err
	}
	if len(rows) == 0 {
		return Incarnation{}, fmt.Errorf("incarnation of the cluster: %w", ErrNotFound)
	}
	r := rows[0]
	return Incarnation{ID: r.text(), RestoredFrom: r.text(), Settled: r.number() == 1}, nil
}

// Incarnations returns all incarnations of the cluster, the current one last. No other cluster
// shares any of them.
func (j *Jobs) Incarnations(ctx context.Context) (all []Incarnation, err error) {
	rows, err := j.query(ctx, "SELECT id, restored_from, settled FROM incarnation ORDER BY seq")
	for _, r := range rows {
		all = append(all, Incarnation{ID: r.text(), RestoredFrom: r.text(), Settled: r.number() == 1})
	}
	return all, err
}

// Settle records that the checkpoints that are newer than the backup were adopted.
func (j *Jobs) Settle(ctx context.Context, incarnation string) error {
	return j.do(ctx, "settle incarnation "+incarnation, func() ([]db.Statement, error) {
		return []db.Statement{db.S("UPDATE incarnation SET settled = 1 WHERE id = ?", incarnation)}, nil
	})
}

// LiveJobsContaining lists the jobs that have not ended and whose stored text contains part.
func (j *Jobs) LiveJobsContaining(ctx context.Context, part string) (ids []string, err error) {
	status, args := Live().where()
	rows, err := j.query(ctx, "SELECT id FROM job WHERE "+status+" AND instr(text, ?) > 0 ORDER BY id", append(args, part)...)
	if err != nil {
		return nil, fmt.Errorf("search the texts of jobs: %w", err)
	}
	for _, r := range rows {
		ids = append(ids, r.text())
	}
	return ids, nil
}

// AdoptCheckpoint adds a COMPLETED checkpoint whose manifest is in the checkpoint storage but not
// in the state, because it is newer than the backup that was restored. Its commits count as not
// acknowledged, so the pipeline repeats them. It returns ErrConflict unless the checkpoint belongs
// to the job's current run, is newer than every completed one of its pipeline, and has no row or a
// PENDING one, or if the job is finished or canceled. Calling it again changes nothing.
func (j *Jobs) AdoptCheckpoint(ctx context.Context, c Checkpoint) error {
	if len(c.Manifest.Inline) > MaxInline {
		c.Manifest.Inline = nil
	}
	op := j.newOp()
	_, err := once(ctx, j, "adopt "+c.Key.String(), op, func() (d decision[struct{}], err error) {
		job, err := j.mustFind(ctx, c.JobID)
		if err != nil {
			return d, err
		}
		rows, err := j.query(ctx, `SELECT id, status, manifest FROM checkpoint WHERE job_id = ? AND pipeline_id = ?
			AND (id = ? OR id > ? AND status = 'COMPLETED') ORDER BY id`, c.JobID, c.PipelineID, c.ID, c.ID)
		if err != nil {
			return d, err
		}
		for _, r := range rows {
			id := r.number()
			status := CheckpointStatus(r.text())
			manifest := r.text()
			switch {
			case id == c.ID && status == CheckpointCompleted && manifest == c.Manifest.Name:
				return d, nil
			case id > c.ID:
				return d, fmt.Errorf("%w: checkpoint %d is COMPLETED", ErrConflict, id)
			case status != CheckpointPending:
				return d, fmt.Errorf("%w: its row is %s", ErrConflict, status)
			}
		}
		if job.RunID != c.RunID || job.Status == Finished || job.Status == Canceled {
			return d, fmt.Errorf("%w: the job is %s in run %s, but the checkpoint belongs to run %s", ErrConflict, job.Status, job.RunID, c.RunID)
		}
		var inline any
		if c.Manifest.Inline != nil {
			inline = c.Manifest.Inline
		}
		d.statements = db.Guard("EXISTS (SELECT 1 FROM job WHERE id = ? AND run_id = ? AND status NOT IN ('FINISHED', 'CANCELED'))",
			c.JobID, c.RunID)
		d.statements = append(d.statements, db.Guard(`NOT EXISTS (SELECT 1 FROM checkpoint WHERE job_id = ? AND pipeline_id = ?
			AND (id > ? AND status = 'COMPLETED' OR id = ? AND status <> 'PENDING'))`, c.JobID, c.PipelineID, c.ID, c.ID)...)
		d.statements = append(d.statements,
			db.S(`INSERT INTO pipeline(job_id, id, run_no, status, allowed_ms, restores, attempt, last_checkpoint, error, epoch, op_id)
				VALUES (?, ?, ?, ?, 0, 0, ?, ?, '', ?, ?) ON CONFLICT (job_id, id) DO UPDATE
				SET attempt = max(attempt, excluded.attempt), last_checkpoint = max(last_checkpoint, excluded.last_checkpoint), op_id = excluded.op_id`,
				c.JobID, c.PipelineID, job.RunNo, string(PipelineInitializing), c.Attempt, c.ID, j.epoch, op),
			db.S(`INSERT INTO checkpoint(job_id, pipeline_id, id, kind, status, run_id, attempt, trigger_ms, complete_ms, manifest, size,
				checksum, manifest_inline, commits_acknowledged, error, op_id)
				VALUES (?, ?, ?, ?, 'COMPLETED', ?, ?, max(?, COALESCE((SELECT max(trigger_ms) + 1 FROM checkpoint WHERE job_id = ?), 0)),
				?, ?, ?, ?, ?, 0, '', ?) ON CONFLICT (job_id, pipeline_id, id) DO UPDATE SET kind = excluded.kind, status = 'COMPLETED',
				run_id = excluded.run_id, attempt = excluded.attempt, trigger_ms = excluded.trigger_ms, complete_ms = excluded.complete_ms,
				manifest = excluded.manifest, size = excluded.size, checksum = excluded.checksum, manifest_inline = excluded.manifest_inline`,
				c.JobID, c.PipelineID, c.ID, string(c.Kind), c.RunID, c.Attempt, j.now().UnixMilli(), c.JobID, j.now().UnixMilli(),
				c.Manifest.Name, c.Manifest.Size, c.Manifest.Checksum, inline, op),
			j.event(c.JobID, "ADOPTED", c.Key.String(), ""))
		return d, nil
	})
	return err
}
