package master

import (
	"context"
	"maps"
	"slices"

	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/release"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/task"
)

// Summarize reduces a plan to what the master needs of it.
func Summarize(p *plan.Plan) *PlanSummary {
	s := &PlanSummary{
		NoPrepare:           !task.HasSaveModes(p),
		Replaces:            replaces(p),
		Mirror:              p.Env.Mirror,
		VerbatimLog:         slices.ContainsFunc(p.Pipelines, readsLogVerbatim),
		RetryTimes:          int64(p.Env.RetryTimes),
		CheckpointTimeoutMS: p.Env.CheckpointTimeout.Milliseconds(),
		DirtyMaxCount:       p.Env.Dirty.MaxCount,
		RetryWaitMS:         p.Env.RetryInterval.Milliseconds(),
		MemoryBytes:         p.Env.MemoryBytes,
		Tags:                p.Env.Tags(),
		EnvOptions:          p.Env.Options(),
		Dag:                 dag(p),
		Flows:               p.Flows(),
		Masked:              p.MaskedTargets(),
		Delivery:            deliveryOf(p),
		DeliveryReason:      deliveryReasonOf(p),
		SeaTunnelZone:       p.Env.SeaTunnelZone(),
		OldestRelease:       p.OldestRelease,
		Overwrites:          pluginsOf(p, func(s *plan.SinkNode) bool { return s.Overwrites }),
		Ledgers:             pluginsOf(p, func(s *plan.SinkNode) bool { return s.Guarantee == plugin.Ledger }),
	}
	s.addHosted(p)
	s.Spreads = spreads(p)
	s.Servers = serversOf(s.Flows)
	if !p.Env.Streaming {
		s.Connections = p.Connections
		s.Effects = p.Effects(context.Background())
	}
	for _, pl := range p.Pipelines {
		bound := pl.NodeBound()
		rerun, direct := rerunOf(pl)
		s.Pipelines = append(s.Pipelines, PipelineSummary{
			ID:          pl.ID,
			Parallelism: pl.Parallelism,
			Committers:  pl.Slots() - 1 - pl.Parallelism,
			NodeBound:   bound.Reason,
			Paths:       bound.Paths,
			Rerun:       rerun,
			Direct:      direct,
			OnlyNew:     pl.Source.Source.Traits().OnlyNew,
			MoveWaits:   pl.MoveWaits(),

			SavepointWaits: pl.SavepointWaits(),
		})
	}
	return s
}

// oneNodeGate is the gate with which a test keeps the tasks of a pipeline with shared files together, in a build with failpoints.
const oneNodeGate = "files-on-one-node"

// spreads returns PlanSummary.Spreads. The job's paths do not include those of its rejected rows, which the coordinator also commits.
func spreads(p *plan.Plan) bool {
	if _, kept := failpoint.Gate(oneNodeGate); kept || !p.Has(release.SpreadFiles) || p.LocalData().Reason == "" {
		return false
	}
	if p.Dirty == nil {
		return true
	}
	for _, t := range p.Dirty.Tables {
		if t.NodeBound != nil && t.NodeBound.NodeBound().Reason != "" {
			return false
		}
	}
	return true
}

// replaces reports whether a sink of the job deletes what its target holds.
func replaces(p *plan.Plan) bool {
	var sinks []*plan.SinkNode
	for _, pipeline := range p.Pipelines {
		sinks = append(sinks, pipeline.Sinks...)
	}
	if p.Dirty != nil {
		sinks = append(sinks, p.Dirty)
	}
	for _, s := range sinks {
		for _, t := range s.Tables {
			if r := t.DataReplacer; r != nil && len(r.Replaces(context.Background())) > 0 {
				return true
			}
		}
	}
	return false
}

// deliveryOf returns the weakest guarantee of a plan's sinks. If a source cannot continue where it was, a restart may
// lose rows.
func deliveryOf(p *plan.Plan) string {
	out := "exactly-once"
	for _, pl := range p.Pipelines {
		if t := pl.Source.Source.Traits(); !t.Stored && !t.Replayable && !t.Rereads {
			return "best-effort"
		}
		for _, s := range pl.Sinks {
			if !pl.Deliver(s).ExactlyOnce {
				out = "at-least-once"
			}
		}
	}
	return out
}

// pluginsOf returns the sink plugins all of whose sinks in the plan meet a condition, sorted.
func pluginsOf(p *plan.Plan, condition func(s *plan.SinkNode) bool) (names []string) {
	allMeet := map[string]bool{}
	for _, pl := range p.Pipelines {
		for _, s := range pl.Sinks {
			name := DagVertex{Type: "sink", Name: s.Action}.Plugin()
			if soFar, seen := allMeet[name]; soFar || !seen {
				allMeet[name] = condition(s)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(allMeet)) {
		if allMeet[name] {
			names = append(names, name)
		}
	}
	return names
}

// readsLogVerbatim reports whether a source of changes saves its table definitions with verbatim types. Releases of
// format 2 cannot decode a log with such definitions.
func readsLogVerbatim(p *plan.Pipeline) bool {
	for _, t := range p.Source.Tables {
		if len(t.Columns) > 0 && t.Columns[0].Verbatim {
			return p.Source.Source.Traits().Resyncs
		}
	}
	return false
}

// deliveryReasonOf explains the first sink that does not get its rows exactly once, or returns "".
func deliveryReasonOf(p *plan.Plan) string {
	for _, pipeline := range p.Pipelines {
		for _, sink := range pipeline.Sinks {
			if d := pipeline.Explain(sink); !d.ExactlyOnce {
				return d.Reason
			}
		}
	}
	return ""
}
