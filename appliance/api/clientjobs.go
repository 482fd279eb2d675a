package api

import (
	"context"
	"errors"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/manage/submit"
)

// Job returns a job without its secrets.
func (c *Client) Job(ctx context.Context, id string) (j state.Job, err error) {
	err = MethodJob.Call(ctx, c, JobRequest{ID: id}, &j)
	return j, err
}

// Jobs lists jobs, the most recently submitted first.
func (c *Client) Jobs(ctx context.Context, f state.Filter, after string, limit int) ([]state.Job, string, error) {
	var page JobPage
	err := MethodJobs.Call(ctx, c, JobsRequest{f, after, limit}, &page)
	return page.Jobs, page.Next, err
}

// Pipelines returns the pipelines of the current run.
func (c *Client) Pipelines(ctx context.Context, id string) (out []state.Pipeline, err error) {
	err = MethodJobPipelines.Call(ctx, c, JobRequest{ID: id}, &out)
	return out, err
}

// Checkpoints returns the newest checkpoints.
func (c *Client) Checkpoints(ctx context.Context, id string, limit int) (out []state.Checkpoint, err error) {
	err = MethodJobCheckpoints.Call(ctx, c, JobRequest{ID: id, Limit: limit}, &out)
	return out, err
}

// Runs returns the ended runs.
func (c *Client) Runs(ctx context.Context, id string) (out []state.Run, err error) {
	err = MethodJobRuns.Call(ctx, c, JobRequest{ID: id}, &out)
	return out, err
}

// Events returns events in order.
func (c *Client) Events(ctx context.Context, id string, after int64, limit int) (out []state.Event, err error) {
	err = MethodJobEvents.Call(ctx, c, JobRequest{ID: id, After: after, Limit: limit}, &out)
	return out, err
}

// SetDesired records the desired state of a job.
func (c *Client) SetDesired(ctx context.Context, id string, want state.Desired) (j state.Job, err error) {
	err = MethodSetDesired.Call(ctx, c, JobRequest{ID: id, Want: want}, &j)
	return j, err
}

// Counters returns a job's final or current counters.
func (c *Client) Counters(ctx context.Context, j state.Job) (map[string]int64, error) {
	p, err := c.Progress(ctx, j.ID)
	return p.Counters, err
}

// Progress returns the progress of a job.
func (c *Client) Progress(ctx context.Context, id string) (p JobProgress, err error) {
	err = MethodJobProgress.Call(ctx, c, JobRequest{ID: id}, &p)
	return p, err
}

// Submit submits a job. It is safe to call it again with the same request.
func (c *Client) Submit(ctx context.Context, sub submit.Request) (j state.Job, err error) {
	method := MethodJobSubmit
	if sub.From > 0 {
		method = MethodJobRestore
	}
	err = method.Call(ctx, c, sub, &j)
	return j, err
}

// StartRequest is a start.Request with the text of its file.
type StartRequest struct {
	Job       string            `json:"job,omitempty"`
	File      *submit.Request   `json:"file,omitempty"`
	Key       string            `json:"key"`
	Variables map[string]string `json:"variables,omitempty"`
}

// Forget deletes the list of what a job has delivered, and returns false if there is none. The job has a name or a file.
func (c *Client) Forget(ctx context.Context, name, file string) (found bool, err error) {
	err = MethodJobForget.Call(ctx, c, ForgetRequest{name, file}, &found)
	return found, err
}

// MoveRequest gives a job with local files another node.
type MoveRequest struct {
	Job  string `json:"job"`  // its name, or the ID of a run
	Node string `json:"node"` // ID or address
}

// ForgetRequest names a job by its name or, if it has none, by the path of its file.
type ForgetRequest struct {
	Name string `json:"name,omitempty"`
	File string `json:"file,omitempty"`
}

// Tables returns the tables of a job with their states. Nodes of older versions know none.
func (c *Client) Tables(ctx context.Context, id string) (out []state.Table, err error) {
	if err = MethodJobTables.Call(ctx, c, JobRequest{ID: id}, &out); errors.Is(err, ErrRequest) {
		return nil, nil
	}
	return out, err
}

// ReportOfRun returns the report of a run, or state.ErrNoReport. Nodes of older versions know none.
func (c *Client) ReportOfRun(ctx context.Context, id string, runNo int64) (out report.Report, err error) {
	if err = MethodJobReport.Call(ctx, c, JobRequest{ID: id, Run: runNo}, &out); errors.Is(err, ErrRequest) {
		return out, state.ErrNoReport
	}
	return out, err
}

// CountTables counts the tables of the jobs that have not ended, by job. Nodes of older versions know none.
func (c *Client) CountTables(ctx context.Context) (out map[string]state.TableCounts, err error) {
	if err = MethodJobsTables.Call(ctx, c, Empty{}, &out); errors.Is(err, ErrRequest) {
		return nil, nil
	}
	return out, err
}

// RequestResync asks a job to copy a table again, see state.Jobs.RequestResync.
func (c *Client) RequestResync(ctx context.Context, id, table string, prune bool) (out state.Resync, err error) {
	err = MethodJobResync.Call(ctx, c, ResyncRequest{id, table, prune}, &out)
	return out, err
}

// SchemaChanges returns the schema changes of a job, see state.Jobs.SchemaChanges.
func (c *Client) SchemaChanges(ctx context.Context, id string) (out []state.SchemaChange, err error) {
	err = MethodJobSchema.Call(ctx, c, JobRequest{ID: id}, &out)
	return out, err
}

// DecideSchemaChanges approves or ignores schema changes, see state.Jobs.DecideSchemaChanges.
func (c *Client) DecideSchemaChanges(
	ctx context.Context, id string, changes []string, decision schemachange.Decision,
) (out []state.SchemaChange, err error) {
	err = MethodJobSchemaDecide.Call(ctx, c, SchemaDecision{id, changes, decision}, &out)
	return out, err
}

// SchemaDecision is a decision about the schema changes of a job that have some IDs.
type SchemaDecision struct {
	ID       string                `json:"id"`
	Changes  []string              `json:"changes"`
	Decision schemachange.Decision `json:"decision"`
}

// ResyncRequest asks a job to copy a table again.
type ResyncRequest struct {
	ID    string `json:"id"`
	Table string `json:"table"`
	Prune bool   `json:"prune,omitempty"`
}
