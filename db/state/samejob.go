package state

import (
	"context"
	"fmt"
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

// SameJob lists the jobs with a name, without their texts, the last one to start first. If name is empty, it lists those
// without a name that were started from a file.
func (j *Jobs) SameJob(ctx context.Context, name, file string, limit int) ([]Job, error) {
	where, arg := sameJobCondition(name, file)
	rows, err := j.query(ctx, "SELECT "+jobColumns+" FROM job WHERE "+where+" ORDER BY submit_ms DESC, id DESC LIMIT ?", arg, int64(max(limit, 1)))
	if err != nil {
		return nil, fmt.Errorf("list the runs of %s: %w", name+file, err)
	}
	var out []Job
	for _, r := range rows {
		out = append(out, scanJob(r))
	}
	return out, nil
}

// sameJobCondition returns the condition on the table job for the runs of a job, and its argument.
func sameJobCondition(name, file string) (where, arg string) {
	if name == "" {
		return "id IN (SELECT job_id FROM event WHERE kind = '" + FileKind + "' AND message = ?)", file
	}
	return "name = ?", name
}

// WrittenAlike returns the IDs of the jobs that have a name, or a value with a conf.Node.Template, the last one to start first.
func (j *Jobs) WrittenAlike(ctx context.Context, name, template string, limit int) ([]string, error) {
	const query = "SELECT id FROM job WHERE name = NULLIF(?, '') OR instr(text, ?) > 0 ORDER BY submit_ms DESC, id DESC LIMIT ?"
	return list(ctx, j, (*row).text, query, name, template, int64(limit))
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
