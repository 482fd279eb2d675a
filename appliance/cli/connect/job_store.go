package connect

import (
	"context"
	"encoding/json"
	"fmt"

	"seikan/appliance/api"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/plugin/incremental"
)

// JobStore has the jobs of this user's local mode, or of a cluster.
type JobStore interface {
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

// Rows is embedded under this name, since Jobs is a method of it.
type Rows = state.Jobs

// LocalJobs is the state of local mode.
type LocalJobs struct {
	*Rows
	State *local.State
}

// Counters implements JobStore.
func (b LocalJobs) Counters(_ context.Context, j state.Job) (map[string]int64, error) {
	return b.State.Counters(j)
}

// Forget implements JobStore.
func (b LocalJobs) Forget(ctx context.Context, name, file string) (bool, error) {
	return incremental.Forget(ctx, b.State.Jobs, b.State.Master.Blobs, name, file)
}

// SetDesired implements JobStore.
func (b LocalJobs) SetDesired(ctx context.Context, id string, want state.Desired) (state.Job, error) {
	return b.State.Service().Stop(ctx, id, want)
}

// RequestResync implements JobStore.
func (b LocalJobs) RequestResync(ctx context.Context, id, table string, prune bool) (state.Resync, error) {
	return b.State.Service().Resync(ctx, id, table, prune)
}

// Reap implements JobStore.
func (b LocalJobs) Reap(ctx context.Context) error { return b.State.Reap(ctx) }

// ClusterJobs are the jobs of a cluster, whose master detects dead nodes.
type ClusterJobs struct{ *api.Client }

// Reap implements JobStore, and has nothing to do.
func (ClusterJobs) Reap(context.Context) error { return nil }

// Counters returns the counters of a job. Those of a job that has ended are in its row.
func (b ClusterJobs) Counters(ctx context.Context, j state.Job) (counters map[string]int64, err error) {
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

// JobOpener calls f with the jobs that a command is about.
type JobOpener func(ctx context.Context, f func(JobStore) error) error

// AllJobs returns the jobs of a store, the newest first.
func AllJobs(ctx context.Context, l JobStore) ([]state.Job, error) {
	var out []state.Job
	for after := ""; ; {
		page, next, err := l.Jobs(ctx, state.Filter{}, after, 500)
		if err != nil {
			return nil, err
		}
		out = append(out, page...)
		if next == "" {
			return out, nil
		}
		after = next
	}
}

// ShownIn returns a job of a store.
func ShownIn(l JobStore, id, name string) *terminal.ShownJob {
	_, onCluster := l.(ClusterJobs)
	return &terminal.ShownJob{ID: id, Name: name, OnCluster: onCluster}
}

// CommandOn returns the command line of a subcommand of seikan jobs for a job of a store.
func CommandOn(t *terminal.Terminal, l JobStore, subcommand, id string) string {
	return t.ReaderOf(ShownIn(l, id, "")).JobsCommand(subcommand, id)
}
