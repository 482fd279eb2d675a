//go:build processes

package growth

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"seikan/db/state"
	_ "seikan/engine/connector/console"
	_ "seikan/engine/connector/fakesource"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// The kinds of jobs, with which their names begin.
const (
	idle     = "idle"
	changing = "changing" // on a hollow worker, its source has another state at each barrier
)

// tasksPerJob are a coordinator and a subtask.
const tasksPerJob = 2

// jobText returns a streaming job without rows. env has additional options.
func jobText(kind string, id int, env string) string {
	return fmt.Sprintf(`env { job.name = "%s-%d", job.mode = STREAMING, %s }
source { FakeSource { row.num = 0, schema { fields { id = int } } } }
sink { Console {} }`, kind, id, env)
}

// plan plans a job for a hollow worker.
func (c *hollowCluster) plan(ctx context.Context, jobs *state.Jobs, row state.Job, log *slog.Logger) (*plan.Plan, error) {
	file, err := submit.ParseStored(row, nil)
	if err != nil {
		return nil, err
	}
	summary, err := master.ReadPlanSummary(row.Shape)
	if err != nil {
		return nil, err
	}
	common := plugin.Job{ID: row.ID, Log: log, Started: true, OldestRelease: summary.OldestRelease}
	common.AcceptedSchemas = task.AcceptedSchemas(jobs, common)
	p, err := plan.Build(ctx, file, common)
	if err != nil {
		return nil, err
	}
	source := &p.Pipelines[0].Source.Source
	*source = countedSource{*source, &c.barriers}
	if strings.HasPrefix(row.Name, changing) {
		*source = changingSource{*source, c.config.Checkpoint.Interval / 2}
	}
	return p, nil
}

// countedSource counts the barriers that have led to a stored or a skipped checkpoint.
type countedSource struct {
	plugin.Source
	barriers *atomic.Int64
}

func (s countedSource) Reader(ctx context.Context, t plugin.Task) (plugin.Reader, error) {
	reader, err := s.Source.Reader(ctx, t)
	return countedReader{reader, s.barriers}, err
}

type countedReader struct {
	plugin.Reader
	barriers *atomic.Int64
}

func (r countedReader) CheckpointComplete(context.Context, int64, []plugin.Split) error {
	r.barriers.Add(1)
	return nil
}

// changingSource finds no splits, but its enumerator's state changes at an interval.
type changingSource struct {
	plugin.Source
	interval time.Duration
}

func (s changingSource) Enumerator(context.Context, plugin.Task, *plugin.State) (plugin.Enumerator, error) {
	return &changingEnumerator{interval: s.interval}, nil
}

type changingEnumerator struct {
	interval time.Duration
	calls    int
}

func (e *changingEnumerator) Discover(context.Context) (plugin.Discovery, error) {
	e.calls++
	return plugin.Discovery{Again: e.interval}, nil
}

func (e *changingEnumerator) Snapshot() (plugin.State, error) {
	return plugin.State{Version: 1, Data: fmt.Append(nil, e.calls)}, nil
}

func (e *changingEnumerator) Close() error { return nil }
