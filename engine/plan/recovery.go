package plan

import (
	"context"
	"slices"

	"seikan/engine/foundation/release"
	"seikan/engine/plugin"
	"seikan/engine/plugin/recovery"
)

// This file gathers the facts of a pipeline for recovery.Decide.

// targetFacts returns what a target does with rows that are read again.
func (p *Pipeline) targetFacts(at Target) recovery.Facts {
	s := p.Sinks[at.Sink]
	stages := s.Guarantee == plugin.TwoPhaseCommit
	return recovery.Facts{
		Upserts:   !s.Appends(at.Table),
		HoldsBack: stages,
		Published: !stages,
	}
}

// Appends reports whether the sink of a table adds a row that is written again.
func (s *SinkNode) Appends(table int) bool {
	reporter := s.Tables[table].GuaranteeReporter
	return !s.Overwrites && !s.Factory.StoresNothing && (reporter == nil || !reporter.Overwrites())
}

// Postponement says which barriers wait while a reader is at an uncertain record.Position.
type Postponement struct {
	All   bool // a checkpoint would publish a part of the split
	Final bool // a target has a part of the split, so the readers must not stop
}

// Postponement returns the Postponement for the rows of a source table.
func (p *Pipeline) Postponement(table string) Postponement { return p.postponements[table] }

// MoveWaits reports whether a drain must let the readers complete their splits, however long that takes.
func (p *Pipeline) MoveWaits() bool { return p.moveWaits }

// WholeSplits reports whether all barriers wait for the end of a split that has delivered rows, because a sink cannot continue it.
func (p *Pipeline) WholeSplits() bool { return p.wholeSplits }

func (s *SinkNode) needsWholeSplits() bool {
	for _, t := range s.Tables {
		if t.WholeSplitSink != nil && t.WholeSplitSink.NeedsWholeSplits() {
			return true
		}
	}
	return false
}

// planPostponements sets the results of Postponement, MoveWaits and WholeSplits.
func (b *builder) planPostponements(p *Pipeline) {
	traits := p.Source.Source.Traits()
	splitsEnd := !traits.Unbounded && !traits.Concurrent && p.Source.ChangeSource == nil
	p.wholeSplits = splitsEnd && slices.ContainsFunc(p.Sinks, (*SinkNode).needsWholeSplits)
	if traits.Replayable || p.Source.ChangeSource != nil || !b.common.Has(release.WholeSplits) {
		return
	}
	p.postponements = map[string]Postponement{}
	for _, table := range p.Source.Tables {
		postponed := p.postponementOf(b.ctx, table.Table())
		p.postponements[table.Table()] = postponed
		p.moveWaits = p.moveWaits || (postponed.Final && !traits.Unbounded)
	}
}

func (p *Pipeline) postponementOf(ctx context.Context, table string) (out Postponement) {
	for _, at := range p.Targets(table) {
		facts := p.targetFacts(at)
		facts.Bounded = true
		switch recovery.Decide(recovery.Move, facts) {
		case recovery.HoldBack:
			out.All = true
		case recovery.Wait:
			out.Final = true
			// A replacement holds its rows back until its first checkpoint.
			replacer := p.Sinks[at.Sink].Tables[at.Table].DataReplacer
			out.All = out.All || (replacer != nil && len(replacer.Replaces(ctx)) > 0)
		}
	}
	return out
}

// Interruption is how the reading of a source table has ended.
type Interruption struct {
	// Unplanned indicates that the sinks may have got rows after the restored checkpoint.
	Unplanned bool
	// Uncertain indicates that this checkpoint has rows beyond its positions.
	Uncertain bool
	// Forgotten indicates that checkpoints were deleted, and with them the splits that a ledger names.
	Forgotten bool
}

// Repeating returns the targets of a source table that may get rows twice after an interruption. source has the traits of the
// pipeline's source.
func (p *Pipeline) Repeating(source plugin.SourceTraits, table string, i Interruption) []Target {
	return slices.DeleteFunc(slices.Clone(p.Targets(table)), func(at Target) bool {
		facts := p.targetFacts(at)
		hasLedger := p.Sinks[at.Sink].Guarantee == plugin.Ledger && source.Replayable
		findsSameSplits := !i.Forgotten || !source.Varies
		skipsKnownRows := hasLedger && findsSameSplits
		// A queue delivers the rows of a checkpoint again if their acknowledgement is lost.
		aheadOfPosition := ((facts.Published || i.Forgotten) && !skipsKnownRows) || source.Consumes
		facts.Published = i.Uncertain || (i.Unplanned && aheadOfPosition)
		facts.Exact = !facts.Published
		return recovery.Decide(recovery.Restart, facts) != recovery.Repeat
	})
}

// MayRepeat reports whether an unplanned interruption can repeat rows in a target.
func (p *Pipeline) MayRepeat() bool {
	traits := p.Source.Source.Traits()
	for _, table := range p.Source.Tables {
		if len(p.Repeating(traits, table.Table(), Interruption{Unplanned: true})) > 0 {
			return true
		}
	}
	return false
}

// SurvivesCancel reports whether a target appends, and the ledgers tell exactly where a run continues that has only its splits.
func (p *Pipeline) SurvivesCancel() bool {
	traits := p.Source.Source.Traits()
	traits.Varies = false
	for _, table := range p.Source.Tables {
		if len(p.Repeating(traits, table.Table(), Interruption{Unplanned: true, Forgotten: true})) > 0 {
			return false
		}
	}
	return !p.Overwrites()
}

// RoutesByCount is plugin.Task.RoutesByCount.
func (p *Pipeline) RoutesByCount() bool {
	hasNoKey := func(t SinkTable) bool { return t.Schema.PrimaryKey == nil }
	return slices.ContainsFunc(p.Sinks, func(s *SinkNode) bool {
		return s.Guarantee == plugin.Ledger && s.Replicas > 1 && slices.ContainsFunc(s.Tables, hasNoKey)
	})
}

// Effects is what a run does to the rows that its targets have. It is a stored format.
type Effects struct {
	Appends    bool `json:"appends,omitempty"`    // a target adds a row again that it has
	Overwrites bool `json:"overwrites,omitempty"` // a target is written by key, or replaced
	Repeats    bool `json:"repeats,omitempty"`    // see Pipeline.MayRepeat
}

// Effects returns the effects of all pipelines. A hosted sink may have any.
func (p *Plan) Effects(ctx context.Context) *Effects {
	var out Effects
	for _, pipeline := range p.Pipelines {
		out.Repeats = out.Repeats || pipeline.MayRepeat()
		for i, s := range pipeline.Sinks {
			if s.Factory.StoresNothing {
				continue
			}
			for k, t := range s.Tables {
				overwrites := pipeline.targetFacts(Target{Sink: i, Table: k}).Upserts || len(t.replaces(ctx)) > 0
				out.Appends = out.Appends || !overwrites || s.hosted() != nil
				out.Overwrites = out.Overwrites || overwrites || s.hosted() != nil
			}
		}
	}
	return &out
}
