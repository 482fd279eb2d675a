package plan

import (
	"context"
	"slices"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// shareTargets tells each plugin.SharedTargetSink which sinks of the job have the same target.
func shareTargets(plan *Plan) {
	var all []plugin.ResolvedSink
	for _, p := range plan.Pipelines {
		for _, s := range p.Sinks {
			for _, t := range s.Tables {
				all = append(all, t.ResolvedSink)
			}
		}
		if plan.Dirty != nil { // it has a committer in each pipeline
			all = append(all, plan.Dirty.Tables[0].ResolvedSink)
		}
	}
	byKey := map[string][]plugin.Sink{}
	untold := map[plugin.Sink]plugin.SharedTargetSink{}
	for _, s := range all {
		if c := s.SharedTargetSink; c != nil {
			key := c.TargetKey()
			byKey[key] = append(byKey[key], s.Sink)
			untold[s.Sink] = c
		}
	}
	for _, sinks := range byKey {
		for _, s := range sinks {
			if shared := untold[s]; shared != nil {
				delete(untold, s)
				shared.ShareTarget(sinks)
			}
		}
	}
}

// checkReplacedInputs rejects jobs with a sink that replaces what one of their sources reads.
func (b *builder) checkReplacedInputs(plan *Plan) {
	type read struct {
		action string
		data   plugin.Dataset
	}
	// The first thing that a source reads within each place. Sources are only asked if a sink replaces something.
	reads := sync.OnceValue(func() map[string]read {
		within := map[string]read{}
		for _, p := range plan.Pipelines {
			r := p.Source.DataReader
			if r == nil {
				continue
			}
			for _, d := range r.Reads(b.ctx) {
				for _, place := range d.Within {
					if _, known := within[place]; !known {
						within[place] = read{p.Source.Action, d}
					}
				}
			}
		}
		return within
	})
	for _, p := range plan.Pipelines {
		for _, s := range preparedSinks(plan, p) {
			for _, t := range s.Tables {
				for _, d := range t.replaces(b.ctx) {
					found, ok := reads()[d.Within[len(d.Within)-1]]
					if !ok {
						continue
					}
					b.problems.Add(conf.Diagnostic{Code: "CFG-071", Pos: t.Options.Pos(), Label: "its save mode deletes the old data",
						Help: swapOrAppend}.
						Saying("%s would replace %s, and %s reads %s", advice.Vertex(s.Action), d.Name, advice.Vertex(found.action), found.data.Name))
				}
			}
		}
	}
}

// checkReplacedDeliveries rejects jobs that read only what is new, and replace by it everything that was delivered before.
func (b *builder) checkReplacedDeliveries(plan *Plan) {
	for _, p := range plan.Pipelines {
		if !p.Source.Source.Traits().OnlyNew {
			continue
		}
		for _, s := range p.Sinks {
			for _, t := range s.Tables {
				if len(t.replaces(b.ctx)) > 0 {
					b.problems.Add(conf.Diagnostic{Code: "CFG-072", Pos: t.Options.Pos(),
						Label: "its save mode deletes the data of earlier runs", Help: appendOrDeliverAll}.
						Saying("%s would replace everything with the new data, because %s reads only what is new",
							advice.Vertex(s.Action), advice.Vertex(p.Source.Action)))
				}
			}
		}
	}
}

// Replaces reports whether a sink of the pipeline deletes what its target holds.
func (p *Pipeline) Replaces(ctx context.Context) bool {
	for _, s := range p.Sinks {
		for _, t := range s.Tables {
			if len(t.replaces(ctx)) > 0 {
				return true
			}
		}
	}
	return false
}

// Replaced returns the data that the sinks of the job delete.
func (p *Plan) Replaced(ctx context.Context) (out []plugin.Dataset) {
	for _, pipeline := range p.Pipelines {
		for _, s := range pipeline.Sinks {
			for _, t := range s.Tables {
				out = append(out, t.replaces(ctx)...)
			}
		}
	}
	return out
}

// RefusedDeletions returns the errors of all sinks that would not let a new run replace their targets, see plugin.DeletionChecker.
func (p *Plan) RefusedDeletions(ctx context.Context) (refusals []error) {
	for _, pipeline := range p.Pipelines {
		for _, s := range preparedSinks(p, pipeline) {
			for _, t := range s.Tables {
				checker := t.DeletionChecker
				if checker == nil {
					continue
				}
				if err := checker.CheckDeletion(ctx); err != nil {
					refusals = append(refusals, err)
				}
			}
		}
	}
	return refusals
}

// replaces returns the data that the sink of a table deletes.
func (t SinkTable) replaces(ctx context.Context) []plugin.Dataset {
	if r := t.DataReplacer; r != nil {
		return r.Replaces(ctx)
	}
	return nil
}

// preparedSinks returns the sinks of a pipeline, followed by dirty.sink.
func preparedSinks(plan *Plan, p *Pipeline) []*SinkNode {
	if plan.Dirty == nil {
		return p.Sinks
	}
	return append(slices.Clip(p.Sinks), plan.Dirty)
}

var (
	appendData         = advice.Set("data_save_mode", "APPEND_DATA")
	swapOrAppend       = advice.Define("write to another location and swap the two after the job, or %s", appendData)
	appendOrDeliverAll = advice.Define("%s to keep the data, or remove discovery_mode or incremental_column to deliver everything again",
		appendData)
)
