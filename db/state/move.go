package state

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/db"
)

// Move is a transition of a job to another status.
type Move struct {
	From    []Status // the current status must be one of these; nil: any from which CanMove allows it
	Via     []Status // statuses in between, in the same write; each is recorded as an event
	To      Status
	Allowed time.Duration // how long the job may stay in To before the master escalates; 0: no limit
	Error   string        // shown to users; the first error of a run is kept
	Failure *Failure      // details of Error, unless a pipeline has recorded them; recorded as an event
	Shape   string        // summary of the plan as JSON; empty: unchanged
	Metrics string        // final counters as JSON; empty: unchanged
}

// Allows reports whether a job with the status from can make this transition.
func (m Move) Allows(from Status) bool {
	if m.From != nil && !slices.Contains(m.From, from) {
		return false
	}
	for _, s := range m.Via {
		if !CanMove(from, s) {
			return false
		}
		from = s
	}
	return CanMove(from, m.To)
}

// SetStatus is Move with nothing but a status.
func (j *Jobs) SetStatus(ctx context.Context, id string, from []Status, to Status) (Job, error) {
	return j.Move(ctx, id, Move{From: from, To: to})
}

// FinishJob moves a job to a final status.
func (j *Jobs) FinishJob(ctx context.Context, id string, to Status, message, metrics string) (Job, error) {
	if !to.Ended() || to == Unknowable {
		return Job{}, fmt.Errorf("finish job %s: %s is not a final status", id, to)
	}
	return j.Move(ctx, id, Move{To: to, Error: message, Metrics: metrics})
}

// Move moves a job to another status. It returns ErrConflict if m or CanMove do not allow it. A
// final status ends the run: a row is added to the history and pending checkpoints are aborted.
// Unless the status is FAILED, all commits must be acknowledged (ErrUnacknowledged).
func (j *Jobs) Move(ctx context.Context, id string, m Move) (Job, error) {
	for _, s := range m.From {
		if !m.Allows(s) {
			return Job{}, fmt.Errorf("set status of job %s: no transition from %s to %s", id, s, m.To)
		}
	}
	return j.change(ctx, fmt.Sprintf("set status of job %s to %s", id, m.To), id, j.moving(id, m))
}

// moving is the change that Move makes.
func (j *Jobs) moving(id string, m Move) jobChange {
	m.Error = storable(m.Error)
	return func(ctx context.Context, job *Job) ([]db.Statement, error) {
		if !m.Allows(job.Status) {
			return nil, fmt.Errorf("%w: job %s is %s and cannot become %s now", ErrConflict, id, job.Status, m.To)
		}
		job.Status, job.Allowed = m.To, m.Allowed
		if m.To == Running && job.Started.IsZero() {
			job.Started = j.now()
		}
		if m.To.Ended() {
			job.Finished = j.now()
		}
		if strings.HasPrefix(m.Error, job.Error) { // the first error stays; a later one may add to it
			job.Error = m.Error
		}
		if m.Shape != "" {
			job.Shape = m.Shape
		}
		if m.Metrics != "" {
			job.Metrics = m.Metrics
		}
		var statements []db.Statement
		for _, s := range m.Via {
			statements = append(statements, j.statusEvent(id, s, ""))
		}
		statements = append(statements,
			db.S(`UPDATE job SET status = ?, allowed_ms = ?, start_ms = ?, finish_ms = ?, error = ?, metrics_json = ?,
				shape = ? WHERE id = ?`,
				string(m.To), m.Allowed.Milliseconds(), ms(job.Started), ms(job.Finished), job.Error, job.Metrics, job.Shape, id),
			j.statusEvent(id, m.To, job.Error))
		if m.Failure != nil {
			statements = append(statements, j.event(id, string(ReasonFailure), m.Error, detailOf(m.Failure)))
		}
		if m.To.Ended() {
			end, err := j.end(ctx, id, m.To)
			if err != nil {
				return nil, err
			}
			statements = append(statements, end...)
		}
		outcome, err := j.keepOutcomeOf(ctx, *job)
		if err != nil {
			return nil, err
		}
		parts, err := j.keepErrorParts(ctx, *job, m)
		return slices.Concat(statements, outcome, parts), err
	}
}

// allAcknowledged: acknowledging a checkpoint also acknowledges all earlier ones.
const allAcknowledged = `NOT EXISTS (SELECT 1 FROM checkpoint WHERE job_id = ? AND status = 'COMPLETED'
	AND commits_acknowledged = 0)`

// end returns the statements that end a run.
func (j *Jobs) end(ctx context.Context, id string, to Status) ([]db.Statement, error) {
	var out []db.Statement
	if to != Failed {
		rows, err := j.query(ctx, "SELECT "+allAcknowledged, id)
		if err != nil {
			return nil, err
		}
		if rows[0].number() == 0 {
			return nil, fmt.Errorf("%w: job %s cannot be %s before its sinks have committed all data", ErrUnacknowledged, id, to)
		}
		out = db.Guard(allAcknowledged, id)
	}
	resyncs, err := j.reportResyncs(ctx, id, to)
	if err != nil {
		return nil, err
	}
	out = append(out, resyncs...)
	return append(out,
		db.S(`UPDATE pipeline SET status = CASE WHEN ? AND error <> '' THEN 'FAILED' ELSE 'CANCELED' END
			WHERE job_id = ? AND status = 'FINISHED' AND instr(placement, ?) = 1`, to == Failed, id, settling),
		db.S("UPDATE checkpoint SET status = 'ABORTED', error = 'the job ended' WHERE job_id = ? AND status = 'PENDING'", id),
		recordRun(id)), nil
}

// recordRun adds the run that a job has ended to the history.
func recordRun(id string) db.Statement {
	return db.S(`INSERT INTO job_run(job_id, run_no, run_id, restored_from, name, mode, status, text, text_format, submit_ms,
		start_ms, finish_ms, error, owner, metrics_json)
		SELECT id, run_no, run_id, restored_from, name, mode, status, text, text_format, submit_ms,
		start_ms, finish_ms, error, owner, metrics_json FROM job WHERE id = ?`, id)
}

// Restart starts the next run of an ended job from the checkpoint or savepoint named by
// s.RestoredFrom. The job ID, attempts, checkpoint numbers and save modes continue; the run ID is
// kept if s.RunID is empty. op is the ID of the user's request, as in CreateJob.
//
// With s.From the run starts from the checkpoint with that number (ErrNoCheckpoint). If it is not
// the newest, the run gets a new ID, so that sink ledgers start over, and newer checkpoints are
// discarded.
func (j *Jobs) Restart(ctx context.Context, s Submit, op string) (Job, error) {
	_, err := once(ctx, j, "restart job "+s.ID, op, func() (decision[struct{}], error) { return j.restart(ctx, s, op) })
	if err != nil {
		return Job{}, err
	}
	return j.recorded(ctx, s.ID)
}

func (j *Jobs) restart(ctx context.Context, s Submit, op string) (d decision[struct{}], err error) {
	job, err := j.mustFind(ctx, s.ID)
	switch {
	case err != nil:
		return d, err
	case job.submitOp == op:
		return d, nil
	case !job.Status.Ended():
		return d, fmt.Errorf("%w: job %s is %s; only ended jobs can be restarted", ErrConflict, s.ID, job.Status)
	}
	runID := s.RunID
	if runID == "" {
		runID = job.RunID
	}
	restoredFrom, back := s.RestoredFrom, []db.Statement(nil)
	if s.From > 0 {
		if back, err = j.discardNewer(ctx, s.ID, s.From); err != nil {
			return d, err
		}
	}
	if len(back) > 0 {
		restoredFrom = fmt.Sprintf("checkpoint %d", s.From)
		if s.RunID == "" {
			runID = j.newID()
		}
	}
	savepoint, err := j.savepointAt(ctx, s.ID, s.From)
	switch {
	case err != nil:
		return d, err
	case savepoint == 0 || restoredFrom == "":
	case len(back) > 0: // nodes of all releases tell from the first word that newer checkpoints were discarded
		restoredFrom += " (savepoint)"
	default:
		restoredFrom = fmt.Sprintf("savepoint %d", savepoint)
	}
	seen, err := j.guardSeen(ctx, s)
	if err != nil {
		return d, err
	}
	claim, err := j.claimKey(ctx, s)
	if err != nil {
		return d, err
	}
	d.statements = slices.Concat(seen, claim, db.Guard("(SELECT version FROM job WHERE id = ?) = ?", s.ID, job.Version), keepSource(s))
	d.statements = append(d.statements, j.keepApproval(ctx, s)...)
	d.statements = append(d.statements, j.keepGroup(ctx, s)...)
	d.statements = append(d.statements,
		j.keepZone(s.ID),
		db.S(`UPDATE job SET name = ?, mode = ?, status = ?, desired = ?, run_no = run_no + 1, run_id = ?,
				restored_from = ?, text = ?, text_format = ?, submit_ms = ?, start_ms = NULL, finish_ms = NULL, error = '', allowed_ms = 0,
				owner = ?, epoch = ?, version = version + 1, submit_op = ?, op_id = ?, metrics_json = '', shape = '' WHERE id = ?`,
			s.Name, s.Mode, string(Initializing), string(WantRun), runID, restoredFrom, s.Text, s.TextFormat,
			j.now().UnixMilli(), s.Owner, j.epoch, op, op, s.ID),
		j.statusEvent(s.ID, Initializing, ""))
	d.statements = append(d.statements, j.auditOfStart(ctx, JobRestored, s.ID, "")...)
	d.statements = append(d.statements, back...)
	switch {
	case s.Repeats != "":
		d.statements = append(d.statements, j.event(s.ID, RestoredKind, s.Repeats, ""))
	case len(back) > 0:
		d.statements = append(d.statements, j.event(s.ID, RestoredKind, fmt.Sprintf("from checkpoint %d, which is not the newest, as a new run", s.From), ""))
	}
	return d, nil
}
