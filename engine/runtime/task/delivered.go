package task

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"seikan/engine/jobfile/change"
	"seikan/engine/plugin"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
)

// delivered returns the list of what earlier runs have delivered, or nil if the run neither uses nor moves cursors.
func (e Environment) delivered(ctx context.Context, t plugin.Task) (*incremental.List, error) {
	if noCursors, err := e.Jobs.NoCursors(ctx, t.JobID); err != nil || noCursors {
		return nil, err
	}
	return &incremental.List{Jobs: e.Jobs, Blobs: e.Blobs, Log: t.Log, JobID: t.JobID, Pipeline: t.Pipeline, Now: time.Now}, nil
}

// beginDeliveries lets the list of delivered data compare the job with the version that has produced the list.
func (pc *PipelineCoordinator) beginDeliveries(ctx context.Context, restored checkpoint.Enumeration) error {
	list, p := pc.cfg.Delivered, pc.cfg.Pipeline
	if list == nil {
		return nil
	}
	start := incremental.Start{
		Resumed:  restored.State != nil || restored.Done,
		Upgraded: pc.cfg.Plan.Upgraded("0.3.0"),
		Contents: func(table string, route int) incremental.Contents { return pc.contentsOf(ctx, table, route) },
		Rereads:  p.Rereads,
		Prunes:   func(table string) bool { return p.Prunes(table) != nil },
	}
	for _, pipeline := range pc.cfg.Plan.Pipelines {
		if pipeline.Source.Source.Traits().OnlyNew {
			start.Version.Tables = append(start.Version.Tables, pc.cfg.Plan.VersionOf(pipeline).Tables...)
		} else {
			start.Others.Tables = append(start.Others.Tables, pc.cfg.Plan.VersionOf(pipeline).Tables...)
		}
	}
	var err error
	if start.Approval, err = approvalOf(ctx, list); err != nil {
		return err
	}
	differences, err := list.Begin(ctx, start)
	for _, d := range differences {
		pc.account.planned.Report(pc.cfg.Log, d)
	}
	return err
}

// approvalOf returns the approval of the run that uses a list, or nil.
func approvalOf(ctx context.Context, list *incremental.List) (approval *change.Approval, _ error) {
	text, err := list.Jobs.Approval(ctx, list.JobID)
	if err == nil && text != "" {
		err = json.Unmarshal([]byte(text), &approval)
	}
	if err != nil {
		return nil, fmt.Errorf("read the approval of the run: %w", err)
	}
	return approval, nil
}

// contentsOf implements incremental.Start.Contents. The routes of a table are in the order of its targets.
func (pc *PipelineCoordinator) contentsOf(ctx context.Context, table string, route int) incremental.Contents {
	target := pc.cfg.Pipeline.Targets(table)[route]
	sink := pc.cfg.Pipeline.Sinks[target.Sink]
	counted, ok := sink.Tables[target.Table].Sink.(plugin.CountedSink)
	if !ok {
		return incremental.Unknown
	}
	switch rows, err := counted.CountTarget(ctx, pc.task(sink.Action), 1); {
	case err != nil: // the table keeps its state, and the report says so
		return incremental.Unknown
	case rows == 0:
		return incremental.Empty
	}
	return incremental.HasRows
}

// finishDeliveries adds what the run has delivered to the list.
func (pc *PipelineCoordinator) finishDeliveries(ctx context.Context) error {
	counters, _ := pc.account.totals()
	hasRead := func(table string) bool { return counters["SourceReceivedCount#"+table] > 0 }
	if err := pc.cfg.Delivered.Settle(ctx, hasRead); err != nil {
		return err
	}
	return pc.cfg.Delivered.Finish(ctx)
}
