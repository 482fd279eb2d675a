package state

import (
	"context"
	"fmt"
	"iter"
	"math"
	"time"

	"seikan/engine/foundation/notekey"
)

// CommandKind is the kind of the event that says, in Message, with which command a job without a cluster was started.
// Detail has its variables as JSON. Neither has secrets.
const CommandKind = "COMMAND"

// DefaultName is the name that SeaTunnel gives to a job without a name.
const DefaultName = "SeaTunnel_Job"

// Identity returns what the runs of the same job have in common: the name or, without one, the path of the job file. Both are
// empty for a run that is its own job.
func (j *Jobs) Identity(ctx context.Context, job Job) (name, file string, err error) {
	if job.Name != "" && job.Name != DefaultName {
		return job.Name, "", nil
	}
	e, _, err := j.newestOf(ctx, job.ID, FileKind)
	return "", e.Message, err
}

// IdentityOfRun is Identity for the job with an ID.
func (j *Jobs) IdentityOfRun(ctx context.Context, jobID string) (name, file string, _ error) {
	run, err := j.mustFind(ctx, jobID)
	if err != nil {
		return "", "", err
	}
	return j.Identity(ctx, run)
}

// RunFilter selects among the runs of a job. A decision asks for the run that it needs, and never searches the most recent ones:
// any number of failed starts may follow that run.
type RunFilter struct {
	where string // a condition on the table job
	args  []any
}

const (
	hasCheckpointed = "EXISTS (SELECT 1 FROM pipeline WHERE job_id = job.id AND last_checkpoint > 0)"
	// hasCounted needs the name of a counter.
	hasCounted = `EXISTS (SELECT 1 FROM json_each(iif(json_valid(metrics_json), metrics_json, '{}'))
		WHERE instr(key || '#', ? || '#') = 1 AND value > 0)`
)

// The filters without arguments.
var (
	// FinishedRuns have the status Finished.
	FinishedRuns = RunFilter{where: "+status = 'FINISHED'"} // the plus keeps SQLite from walking the finished runs of all jobs
	// DeliveringRuns have moved the cursors of their job. A resumed run has delivered only its own claim, and does not count.
	DeliveringRuns = RunFilter{where: "+status = 'FINISHED' AND run_no = 1 AND NOT no_cursors"}
	// ActiveRuns have not ended.
	ActiveRuns = RunFilter{where: "finish_ms IS NULL"}
	// EndedRuns are all others.
	EndedRuns = RunFilter{where: "+finish_ms IS NOT NULL"}
	// WritingRuns have counted a written row at their end.
	WritingRuns = RunFilter{hasCounted, []any{"SinkWriteCount"}}
	// EffectiveRuns are all but those that failed or were canceled before they read a row or began a checkpoint.
	EffectiveRuns = RunFilter{"status NOT IN ('FAILED', 'CANCELED') OR " + hasCheckpointed + " OR " + hasCounted, []any{"SourceReceivedCount"}}
	// NodeBoundRuns have a plan with local data. Failed batch runs are left out, because their node may have been the cause.
	NodeBoundRuns = RunFilter{where: `NOT (status = 'FAILED' AND mode = 'BATCH') AND instr(shape, '"node_bound":') > 0`}
)

// InterruptedSince selects the runs that have ended without finishing, and not before a time.
func InterruptedSince(at time.Time) RunFilter {
	return RunFilter{"+status <> 'FINISHED' AND +finish_ms >= ?", []any{at.UnixMilli()}}
}

// RunsWith selects the runs that were submitted with some parameters.
func RunsWith(p Parameters) RunFilter {
	const hasThem = "EXISTS (SELECT 1 FROM event WHERE job_id = job.id AND kind = ? AND message = ? AND detail ->> 'parameters' = ?)"
	return RunFilter{hasThem, []any{AuditKind, JobSubmitted, string(p)}}
}

// RunsContaining selects the runs whose stored text has all of some parts.
func RunsContaining(parts []string) RunFilter {
	const hasAll = "NOT EXISTS (SELECT 1 FROM json_each(?) WHERE instr(job.text, value) = 0)"
	return RunFilter{hasAll, []any{detailOf(parts)}}
}

// LastRun returns the first result of EachRun, and false if there is none.
func (j *Jobs) LastRun(ctx context.Context, name, file string, filters ...RunFilter) (_ Job, found bool, _ error) {
	for run, err := range j.EachRun(ctx, name, file, filters...) {
		return run, err == nil, err
	}
	return Job{}, false, nil
}

// runsPerPage limits the size of an answer of the store.
const runsPerPage = 100

// EachRun yields all runs of a job that pass the filters, without their texts, the last one to start first. name and file are the
// results of Identity; if both are empty, there are no runs. An error is the last result.
func (j *Jobs) EachRun(ctx context.Context, name, file string, filters ...RunFilter) iter.Seq2[Job, error] {
	if name+file == "" {
		return func(func(Job, error) bool) {}
	}
	where, arg := sameJobCondition(name, file)
	return j.EachRunOfAnyJob(ctx, append([]RunFilter{{where, []any{arg}}}, filters...)...)
}

// EachRunOfAnyJob is EachRun for all jobs.
func (j *Jobs) EachRunOfAnyJob(ctx context.Context, filters ...RunFilter) iter.Seq2[Job, error] {
	where := "TRUE"
	var args []any
	for _, f := range filters {
		where += " AND (" + f.where + ")"
		args = append(args, f.args...)
	}
	query := "SELECT " + jobColumns + " FROM job WHERE " + where + " AND (submit_ms, id) < (?, ?) ORDER BY submit_ms DESC, id DESC LIMIT ?"
	return func(yield func(Job, error) bool) {
		beforeMS, beforeID := int64(math.MaxInt64), ""
		for limit := 1; ; limit = runsPerPage { // most callers need only the first run
			page, err := list(ctx, j, scanJob, query, append(args, beforeMS, beforeID, int64(limit))...)
			if err != nil {
				yield(Job{}, fmt.Errorf("list earlier runs: %w", err))
				return
			}
			for _, run := range page {
				if !yield(run, nil) {
					return
				}
				beforeMS, beforeID = run.Submitted.UnixMilli(), run.ID
			}
			if len(page) < limit {
				return
			}
		}
	}
}

// LastRunsBySuffix returns the last run of each name that has a suffix, without its text, the last one to start first.
func (j *Jobs) LastRunsBySuffix(ctx context.Context, suffix string) ([]Job, error) {
	const last = "SELECT id FROM (SELECT id, max(submit_ms) FROM job WHERE substr(name, -length(?1)) = ?1 GROUP BY name)"
	return list(ctx, j, scanJob, "SELECT "+jobColumns+" FROM job WHERE id IN ("+last+") ORDER BY submit_ms DESC, id DESC", suffix)
}

// NotedRun is a run with the text of one of its notes.
type NotedRun struct {
	Job
	Note string
}

// LastRunsByNote returns, for each text that a key has in any job, the last of the FinishedRuns and WritingRuns with that text.
func (j *Jobs) LastRunsByNote(ctx context.Context, key notekey.Key) ([]NotedRun, error) {
	query := "SELECT " + jobColumns + `, note FROM job JOIN (
		SELECT id AS noted, table_name AS note, max(submit_ms) FROM save_mode JOIN job ON job.id = job_id
		WHERE sink = ? AND ` + FinishedRuns.where + " AND " + WritingRuns.where + " GROUP BY table_name) ON id = noted"
	scan := func(r *row) NotedRun { return NotedRun{Job: scanJob(r), Note: r.text()} }
	return list(ctx, j, scan, query, append([]any{key.String()}, WritingRuns.args...)...)
}

// sameJobCondition returns the condition on the table job for the runs of a job, and its argument.
func sameJobCondition(name, file string) (where, arg string) {
	if name == "" {
		return "id IN (SELECT job_id FROM event WHERE kind = '" + FileKind + "' AND message = ?)", file
	}
	return "name = ?", name
}

// WrittenAlike returns the IDs of the jobs that have a value with a conf.Node.Template, or the results of Identity, the last one
// to start first. Of the jobs with the same name and text, it returns only the last. Empty arguments match nothing.
func (j *Jobs) WrittenAlike(ctx context.Context, name, file, template string) ([]string, error) {
	same, arg := sameJobCondition(name, file)
	return list(ctx, j, (*row).text, "SELECT id, max(submit_ms) FROM job WHERE "+same+
		" OR instr(text, NULLIF(?, '')) > 0 GROUP BY name, text ORDER BY 2 DESC, id DESC", arg, template)
}

// ParametersOfRun returns the parameters that the submission of a job has recorded.
func (j *Jobs) ParametersOfRun(ctx context.Context, jobID string) (Parameters, error) {
	const query = "SELECT COALESCE(detail ->> 'parameters', '') FROM event WHERE job_id = ? AND kind = ? AND message = ?"
	found, err := list(ctx, j, (*row).text, query, jobID, AuditKind, JobSubmitted)
	if len(found) == 0 {
		return "", err
	}
	return Parameters(found[0]), err
}

// Command returns the last command that started a job, as recorded in the event, or false if it is not known.
func (j *Jobs) Command(ctx context.Context, jobID string) (Event, bool, error) {
	return j.newestOf(ctx, jobID, CommandKind)
}

// NoCursors returns Submit.NoCursors of a job.
func (j *Jobs) NoCursors(ctx context.Context, jobID string) (bool, error) {
	rows, err := j.query(ctx, "SELECT 1 FROM job WHERE id = ? AND no_cursors", jobID)
	return len(rows) > 0, err
}

// ClaimKind is the kind of the event that says that a pipeline, named in Message, has reserved new data.
const ClaimKind = "NEW_DATA"

// Reserve records that a pipeline has reserved new data, and returns a number that is greater than those of all earlier claims.
func (j *Jobs) Reserve(ctx context.Context, jobID string, pipeline int) (int64, error) {
	if err := j.AddEvent(ctx, jobID, ClaimKind, fmt.Sprintf("pipeline %d", pipeline), ""); err != nil {
		return 0, err
	}
	return j.Reserved(ctx, jobID, pipeline)
}

// Reserved returns the number of a pipeline's last claim, 0 if it has none.
func (j *Jobs) Reserved(ctx context.Context, jobID string, pipeline int) (int64, error) {
	rows, err := j.query(ctx, "SELECT COALESCE(max(id), 0) FROM event WHERE job_id = ? AND kind = ? AND message = ?", jobID, ClaimKind, fmt.Sprintf("pipeline %d", pipeline))
	if err != nil {
		return 0, err
	}
	return rows[0].number(), nil
}

func (j *Jobs) newestOf(ctx context.Context, jobID, kind string) (Event, bool, error) {
	rows, err := j.query(ctx, "SELECT "+eventColumns+" FROM event WHERE job_id = ? AND kind = ? ORDER BY id DESC LIMIT 1", jobID, kind)
	if err != nil || len(rows) == 0 {
		return Event{}, false, err
	}
	return scanEvents(rows)[0], true, nil
}
