package revision

import (
	"context"
	"errors"
	"io/fs"

	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/records"
)

// evidence is the incremental.Evidence of a pipeline.
type evidence struct {
	found    *records.Pipeline
	plan     *plan.Plan
	pipeline *plan.Pipeline
	task     plugin.Task
	variable bool // see incremental.Source
	// hasFileOf is incremental.Target.HasFileOf.
	hasFileOf func(sink plugin.AppendingSink, jobID string) (bool, error)

	owner       string            // see feed.Record
	definitions map[string]string // by table
}

// readEvidence implements incremental.Start.ReadEvidence.
func (r *Revision) readEvidence(ctx context.Context, owner string) (incremental.Evidence, error) {
	found, err := records.Read(ctx, r.cfg.Pipeline, r.after, plugin.FeedRequest{Waits: true})
	if err != nil {
		return nil, err
	}
	return &evidence{
		found:       found,
		plan:        r.cfg.Plan,
		pipeline:    r.cfg.Pipeline,
		task:        r.coordinator.Task(""),
		variable:    r.cfg.Plan.HasVariableSource(),
		hasFileOf:   func(sink plugin.AppendingSink, jobID string) (bool, error) { return hasFileOf(ctx, sink, jobID) },
		owner:       owner,
		definitions: r.cfg.Pipeline.Definitions(),
	}, nil
}

// hasFileOf fails only if a later attempt may get an answer.
func hasFileOf(ctx context.Context, sink plugin.AppendingSink, jobID string) (has bool, _ error) {
	found, err := sink.Appending(ctx)
	if err == nil && found.HasFileOf != nil {
		has, err = found.HasFileOf(ctx, jobID)
	}
	if retry.IsPermanent(err) || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, fs.ErrPermission) {
		return false, nil
	}
	return has, err
}

func (e *evidence) Source(table string) incremental.Source {
	return incremental.Source{
		Witness:   e.found.Witness,
		Origin:    e.found.Origin(table),
		Variable:  e.variable,
		Connected: e.pipeline.Source.Connection != "",
		Vouched:   e.plan.Env.SameSource,
		Recognize: func(place string, delivered func(string) (string, bool)) feed.Likeness {
			return e.pipeline.Source.WitnessSource.Recognize(table, place, delivered)
		},
	}
}

func (e *evidence) Target(table string, route int) incremental.Target {
	at := e.pipeline.Targets(table)[route]
	sink := e.pipeline.Sinks[at.Sink]
	target := incremental.Target{Connected: sink.Connection != ""}
	if r := e.found.Route(table, route); r != nil {
		target.Keeps = true
		target.Conclusive = r.Target.Conclusive
		target.Records = r.Found
		target.Alike = e.alike(r)
	} else if appending := sink.Tables[at.Table].AppendingSink; appending != nil {
		target.HasFileOf = func(jobID string) (bool, error) { return e.hasFileOf(appending, jobID) }
	}
	return target
}

// alike returns incremental.Target.Alike.
func (e *evidence) alike(r *records.Route) (found []feed.Record) {
	for _, record := range r.Found {
		readsAlike := record.Role == feed.Cursor && record.Definition == e.definitions[r.Source]
		if readsAlike && feed.Compare(record.Origin, r.Own.Origin, e.found.Witness.Slots) == feed.Same {
			found = append(found, record)
		}
	}
	return found
}

func (e *evidence) Release(ctx context.Context, table string, route int, rivals []feed.Record) error {
	_, err := e.found.Route(table, route).Target.Write(ctx, e.task, plugin.FeedChange{Release: rivals})
	return err
}

func (e *evidence) Write(ctx context.Context, serials []incremental.Serial) (denied []incremental.Serial, _ error) {
	byTarget := map[*records.Target][]incremental.Serial{}
	for _, s := range serials {
		route := e.found.Route(s.Table, s.Route)
		if route == nil {
			denied = append(denied, s)
			continue
		}
		byTarget[route.Target] = append(byTarget[route.Target], s)
	}
	for target, serials := range byTarget {
		var c plugin.FeedChange
		for _, s := range serials {
			record := e.found.Route(s.Table, s.Route).Own
			record.Feed, record.Serial = s.Feed, s.Number
			record.Role = feed.Cursor
			record.Owner, record.Definition = e.owner, e.definitions[s.Table]
			c.Set = append(c.Set, record)
		}
		reason, err := target.Write(ctx, e.task, c)
		if err != nil {
			return nil, err
		}
		if reason != nil {
			e.task.Log.Debug("the target keeps no record of the job", "reason", reason)
			denied = append(denied, serials...)
		}
	}
	return denied, nil
}
