package hazard

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/foundation/release"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/runtime/records"
)

// This file tells the cursors of other jobs that a run replaces their rows.

// maxReloads limits feed.Record.ReloadedBy, which would grow without end if the cursor never ran again.
const maxReloads = 8

// markReloads precedes the save modes, so that no crash leaves a replaced table with an unmarked record.
func (g *Guard) markReloads(ctx context.Context, task plugin.Task, allowed func() error) error {
	isResumedStream := g.Plan.Env.Streaming && !g.found.isNew
	if isResumedStream || !g.Plan.Has(release.Feeds) {
		return nil
	}
	replaced, err := g.replacedWithCursors(ctx)
	if err != nil {
		return err
	}
	for p, tables := range replaced {
		found, err := records.Read(ctx, p, g.Plan.VersionOf(p), plugin.FeedRequest{Waits: true, Rows: true})
		if failed, ok := errors.AsType[*records.Error](err); ok {
			return &SinkError{p, failed.Sink, failed.Err}
		}
		if err != nil {
			return err
		}
		for _, target := range found.Targets {
			for writer, marked := range g.reloadedRecords(ctx, found, target, tables) {
				if err := allowed(); err != nil {
					return err
				}
				task.JobID = writer // a record keeps the ID of the cursor's last run
				denied, err := target.Write(ctx, task, plugin.FeedChange{Set: marked})
				if err != nil {
					return &SinkError{p, target.Sink, err}
				}
				if denied != nil {
					task.Log.Debug("the target keeps no record of the replacement", "reason", denied)
				}
			}
		}
	}
	return nil
}

// replacedWithCursors returns the tables that the run replaces in databases with the record of a cursor. It asks no source.
func (g *Guard) replacedWithCursors(ctx context.Context) (map[*plan.Pipeline]map[sinkTable]bool, error) {
	replaced := map[*plan.Pipeline]map[sinkTable]bool{}
	for _, t := range g.found.targets {
		if !t.replaces || t.group.Surveyor == nil || t.pipeline.Source.Source.Traits().OnlyNew {
			continue
		}
		feeds, err := t.group.Surveyor.ReadFeeds(ctx, plugin.FeedRequest{Waits: true})
		if err != nil {
			return nil, &SinkError{t.pipeline, t.sink, err}
		}
		if !slices.ContainsFunc(feeds.Records, func(r feed.Record) bool { return r.Role == feed.Cursor }) {
			continue
		}
		if replaced[t.pipeline] == nil {
			replaced[t.pipeline] = map[sinkTable]bool{}
		}
		for _, index := range t.group.Tables {
			replaced[t.pipeline][sinkTable{t.sink, index}] = true
		}
	}
	return replaced, nil
}

// reloadedRecords returns the marked records of the cursors that may read the same rows as the run, by their feed.Record.JobID.
func (g *Guard) reloadedRecords(
	ctx context.Context, found *records.Pipeline, target *records.Target, replaced map[sinkTable]bool,
) map[string][]feed.Record {
	marked := map[string][]feed.Record{}
	publishesEarly := g.Plan.Env.Streaming || g.Plan.Env.CheckpointInterval > 0
	for _, route := range target.Routes {
		if !replaced[sinkTable{target.Sink, route.At.Table}] {
			continue
		}
		deletesFirst := target.Sink.Tables[route.At.Table].DataReplacer.DeletesFirst(ctx).Exists()
		for _, r := range route.Found {
			isMarked := r.Cleared || slices.Contains(r.ReloadedBy, g.JobID)
			if r.Role != feed.Cursor || isMarked || feed.Compare(r.Origin, route.Own.Origin, found.Witness.Slots) == feed.Other {
				continue
			}
			r.ReloadedBy = append(slices.Clip(r.ReloadedBy), g.JobID)
			r.Cleared = publishesEarly || deletesFirst || !route.HasRows || len(r.ReloadedBy) >= maxReloads
			marked[r.JobID] = append(marked[r.JobID], r)
		}
	}
	return marked
}
