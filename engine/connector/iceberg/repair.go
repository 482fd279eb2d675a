package iceberg

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"

	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// RepairSink implements plugin.RepairableSink.
func (s *sink) RepairSink() (plugin.Sink, error) {
	if !s.Overwrites() {
		return nil, errors.New("the job does not replace rows by their key; set " + keysKey + " and " + upsertKey + " = true")
	}
	return s.RetrySink(), nil
}

// RetrySink implements plugin.RepairableSink.
func (s *sink) RetrySink() plugin.Sink { return directSink{s} }

// directSink writes outside the job: it commits at each Prepare.
type directSink struct{ table *sink }

func (d directSink) Join([]plugin.Sink) plugin.JoinedSink { return d }

func (directSink) Committer(context.Context, plugin.Task) (plugin.Committer, error) { return nil, nil }

func (d directSink) Writer(ctx context.Context, task plugin.Task, _ [][]plugin.State) (plugin.Writer, error) {
	task.JobID = ""          // the job's pending replace and resync are not for this writer to carry out
	task.RunID = rand.Text() // its checkpoints have their own numbers
	w, err := joined{d.table}.Writer(ctx, task, nil)
	return &directWriter{Writer: w, committer: &committer{sink: d.table, task: task}}, err
}

type directWriter struct {
	plugin.Writer
	committer *committer
	barrier   record.Barrier
}

func (w *directWriter) Prepare(ctx context.Context, _ record.Barrier) ([]plugin.Prepared, error) {
	w.barrier.Checkpoint++
	prepared, err := w.Writer.Prepare(ctx, w.barrier)
	if err != nil {
		return nil, err
	}
	commits, err := decodeCommits(prepared[0].Commits)
	if err != nil || len(commits) == 0 {
		return make([]plugin.Prepared, 1), err
	}
	c := w.committer
	_, err = c.change(ctx, c.task, func(e *table.Edit) error {
		for key := range e.Table.Properties {
			if strings.HasPrefix(key, backfillProperty) { // the backfill must follow the job's uncommitted rows, and precede these
				return retry.Permanent(errors.New("the job is changing the table's columns; try again after its next checkpoint"))
			}
		}
		return c.apply(ctx, e, commits)
	})
	return make([]plugin.Prepared, 1), c.fail(err)
}
