package cli

import (
	"context"
	"encoding/json"
	"fmt"

	"seikan/appliance/api"
	"seikan/appliance/local"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/plugin/incremental"
)

// jobStore has the jobs of this user's local mode, or of a cluster.
type jobStore interface {
	Job(ctx context.Context, id string) (state.Job, error)
	Jobs(ctx context.Context, f state.Filter, after string, limit int) (jobs []state.Job, next string, err error)
	Pipelines(ctx context.Context, id string) ([]state.Pipeline, error)
	Checkpoints(ctx context.Context, id string, limit int) ([]state.Checkpoint, error)
	Runs(ctx context.Context, id string) ([]state.Run, error)
	Events(ctx context.Context, id string, after int64, limit int) ([]state.Event, error)
	SetDesired(ctx context.Context, id string, want state.Desired) (state.Job, error)
	Counters(ctx context.Context, j state.Job) (map[string]int64, error)
	Tables(ctx context.Context, id string) ([]state.Table, error)
	CountTables(ctx context.Context) (map[string]state.TableCounts, error)
	ReportOfRun(ctx context.Context, id string, runNo int64) (report.Report, error)
	Cutover(ctx context.Context, id string) (state.Cutover, error)
	RequestResync(ctx context.Context, id, table string, prune bool) (state.Resync, error)
	SchemaChanges(ctx context.Context, id string) ([]state.SchemaChange, error)
	DecideSchemaChanges(ctx context.Context, id string, changes []string, d schemachange.Decision) ([]state.SchemaChange, error)
	// Forget deletes the list of what a job has delivered, and returns false if there is none. The job has a name or a file.
	Forget(ctx context.Context, name, file string) (bool, error)
	// Reap marks jobs whose process has died as failed.
	Reap(ctx context.Context) error
}

// rows is embedded under this name, since Jobs is a method of it.
type rows = state.Jobs

// localJobs is the state of local mode.
type localJobs struct {
	*rows
	l *local.State
}

func (b localJobs) Counters(_ context.Context, j state.Job) (map[string]int64, error) {
	return b.l.Counters(j)
}
func (b localJobs) Forget(ctx context.Context, name, file string) (bool, error) {
	return incremental.Forget(ctx, b.l.Jobs, b.l.Master.Blobs, name, file)
}
func (b localJobs) SetDesired(ctx context.Context, id string, want state.Desired) (state.Job, error) {
	return b.l.Service().Stop(ctx, id, want)
}
func (b localJobs) RequestResync(ctx context.Context, id, table string, prune bool) (state.Resync, error) {
	return b.l.Service().Resync(ctx, id, table, prune)
}
func (b localJobs) Reap(ctx context.Context) error { return b.l.Reap(ctx) }

// clusterJobs are the jobs of a cluster, whose master detects dead nodes.
type clusterJobs struct{ *api.Client }

func (clusterJobs) Reap(context.Context) error { return nil }

// Counters returns the counters of a job. Those of a job that has ended are in its row.
func (b clusterJobs) Counters(ctx context.Context, j state.Job) (counters map[string]int64, err error) {
	if !j.Status.Ended() {
		return b.Client.Counters(ctx, j)
	}
	if j.Metrics != "" {
		if err = json.Unmarshal([]byte(j.Metrics), &counters); err != nil {
			return nil, fmt.Errorf("read the counters of job %s: %w", j.ID, err)
		}
	}
	return counters, nil
}
