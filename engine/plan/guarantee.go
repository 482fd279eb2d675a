package plan

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// Delivery is the guarantee for one path from a source to a sink.
type Delivery struct {
	ExactlyOnce bool
	Unverified  bool // a hosted plugin is involved, so not even at-least-once is known
	Reason      string
}

// replayable reports whether a sink can drop rows that it already has by their number. The rows of live tables have no
// lasting number. That does not matter if a single writer gets all rows of a split: then the source continues where
// this writer stopped.
func (p *Pipeline) replayable(replicas int) bool {
	t := p.Source.Source.Traits()
	return t.Replayable && (!t.Live || p.scattering(replicas) == "")
}

// scattering says why the rows of a split may reach several writers, or returns "".
func (p *Pipeline) scattering(replicas int) string {
	switch {
	case max(p.sinkCount, len(p.Sinks)) > 1 || replicas > 1:
		return "several writers get the rows of a table that may change, so the source cannot continue where each has stopped"
	case !p.KeepsRows() && len(p.Source.Source.Tables()) != 1:
		return "the job transforms the rows of several tables that may change, so the source cannot continue where the target has stopped"
	}
	return ""
}

// Explain is Deliver, with the shape of the pipeline as the reason if that rules out a ledger.
func (p *Pipeline) Explain(s *SinkNode) Delivery {
	d := p.Deliver(s)
	if t := p.Source.Source.Traits(); !d.ExactlyOnce && !d.Unverified && t.Replayable && t.Live {
		d.Reason = cmp.Or(p.scattering(s.Replicas), d.Reason)
	}
	return d
}

// ExactlyOnce reports whether all sinks of p write each row once.
func (p *Pipeline) ExactlyOnce() bool {
	return !slices.ContainsFunc(p.Sinks, func(s *SinkNode) bool { return !p.Deliver(s).ExactlyOnce })
}

// Overwrites reports whether all sinks replace a row that is written again, by its key.
func (p *Pipeline) Overwrites() bool {
	return !slices.ContainsFunc(p.Sinks, func(s *SinkNode) bool { return !s.Overwrites })
}

// Deliver returns the guarantee for a sink of p.
func (p *Pipeline) Deliver(s *SinkNode) Delivery {
	if p.Source.hosted() != nil || s.hosted() != nil {
		return Delivery{Unverified: true, Reason: NotVerified}
	}
	t := p.Source.Source.Traits()
	t.Replayable = p.replayable(s.Replicas)
	keepsPosition := t.Stored || t.Replayable
	if s.Guarantee == plugin.Idempotent && t.Unbounded && keepsPosition && !s.Factory.StoresNothing {
		return Delivery{Reason: lateUpserts}
	}
	return Deliver(t, s.Guarantee)
}

// lateUpserts is the guarantee of a stream of upserts without a ledger, which would refuse the writes of an earlier attempt.
const lateUpserts = "rows since the last checkpoint may be written again, as idempotent upserts; " +
	"a write that a frozen node or a proxy has delayed may replace a newer row"

// Deliver returns the guarantee for a source with the traits t and a sink that promises g.
func Deliver(t plugin.SourceTraits, g plugin.Guarantee) Delivery {
	switch {
	case t.Rereads:
		return Delivery{Reason: "the source reads some rows again after a failure"}
	case !t.Stored && !t.Replayable:
		return Delivery{Reason: "the source keeps no position: a restart reads again from its beginning or loses in-flight rows"}
	case g == plugin.TwoPhaseCommit:
		return Delivery{ExactlyOnce: true, Reason: "rows are staged and published by the checkpoint that saves the source's position"}
	case g == plugin.Ledger && t.Replayable:
		return Delivery{ExactlyOnce: true, Reason: "the target keeps each split's position in the transaction that writes its rows"}
	case g == plugin.Ledger:
		return Delivery{Reason: "the source cannot replay the same rows from a position, so a ledger in the target cannot tell them apart"}
	case g == plugin.Idempotent:
		return Delivery{Reason: "rows since the last checkpoint may be written again, as idempotent upserts"}
	}
	return Delivery{Reason: "rows since the last checkpoint may be written again after a failure"}
}

// askGuarantee asks the sink itself what it can guarantee, if it knows better than its options.
func (s *SinkNode) askGuarantee(ctx context.Context) (err error) {
	s.Overwrites = s.Guarantee == plugin.Idempotent
	for i, t := range s.Tables {
		g := t.GuaranteeReporter
		if g == nil {
			return nil
		}
		if i == 0 {
			s.Overwrites = true
			if s.Guarantee, err = g.Guarantee(ctx); err != nil {
				return err
			}
		}
		s.Overwrites = s.Overwrites && g.Overwrites()
	}
	return nil
}

// checkGuarantees rejects jobs that require a guarantee that cannot be met.
func (b *builder) checkGuarantees(plan *Plan) {
	for _, p := range plan.Pipelines {
		for _, s := range p.Sinks {
			delivery := p.Deliver(s)
			upToSource := delivery.Unverified && s.Guarantee == plugin.TwoPhaseCommit
			if delivery.ExactlyOnce || upToSource || !s.requiresExactlyOnce() {
				continue
			}
			at := s.Tables[0].Options.Pos()
			if s.exactlyOnceGiven() {
				at = s.Tables[0].Options.KeyPos(s.Factory.ExactlyOnceOption)
			}
			b.problems.Add(conf.Diagnostic{Code: "CFG-070", Pos: at,
				Warning: b.env.BestEffort,
				Help:    "turn the sink's exactly-once option off, or accept repeated rows with env { guarantee = best-effort }"}.
				Saying("%s → %s cannot be exactly-once: %s",
					advice.Vertex(p.Source.Action), advice.Vertex(s.Action), advice.Text(delivery.Reason)))
		}
	}
}

// requiresExactlyOnce reports whether it is a problem if rows do not reach the sink exactly once. A sink that merely
// stages its rows by default accepts that.
func (s *SinkNode) requiresExactlyOnce() bool {
	return s.Guarantee == plugin.Ledger || (s.Guarantee == plugin.TwoPhaseCommit && s.exactlyOnceGiven())
}

// exactlyOnceGiven reports whether the job file turns the sink's exactly-once option on.
func (s *SinkNode) exactlyOnceGiven() bool {
	key, options := s.Factory.ExactlyOnceOption, s.Tables[0].Options
	return key != "" && options.Given(key) && options.Bool(key)
}
