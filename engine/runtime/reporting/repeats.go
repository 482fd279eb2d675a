package reporting

import (
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

// This file accounts for the rows that an attempt reads again. (Invariant 15)

// uncertainPrefix precedes the key of a counter or a count. Under that key, checkpoint.Account has the part of the number that
// follows the checkpoint's positions.
const uncertainPrefix = "uncertain:"

// Uncertain returns the entries of checkpoint.Account for counters and counts that follow the last certain position.
func Uncertain(counts map[string]int64) map[string]int64 {
	out := map[string]int64{}
	for key, n := range counts {
		if n != 0 {
			out[uncertainPrefix+key] = n
		}
	}
	return out
}

// Rewind removes the rows that follow the positions of a manifest from its counts, and returns their number by source table.
func Rewind(m *checkpoint.Manifest) (rows map[string]int64) {
	rows = map[string]int64{}
	for entry, n := range m.Account.Counts {
		key, isUncertain := strings.CutPrefix(entry, uncertainPrefix)
		if !isUncertain {
			continue
		}
		delete(m.Account.Counts, entry)
		if _, isCounter := m.Counters[key]; isCounter {
			m.Counters[key] -= n
		} else {
			m.Account.Counts[key] -= n
		}
		if table, ok := strings.CutPrefix(key, "SourceReceivedCount#"); ok {
			rows[table] = n
		}
	}
	return rows
}

// FindRepeats reports the targets that may get rows twice in this attempt. left is what the restored checkpoint has left to read,
// and uncertain is the result of Rewind.
func (a *Account) FindRepeats(left checkpoint.Enumeration, uncertain map[string]int64) {
	p := a.cfg.Pipeline
	wasWriting := a.lastStop.Load().whileWriting && a.cfg.Manifest.Kind != record.CompletedPoint
	traits := p.Source.Source.Traits()
	unfinished := map[string]bool{}
	restarted := map[string]bool{} // tables with an uncertain position, which releases before 0.5.0 stored
	for _, s := range left.Splits {
		unfinished[s.Table] = true
		if s.At.Rows > 0 && len(s.At.Token) == 0 && !s.At.Done && !traits.Replayable && !traits.Unbounded {
			restarted[s.Table] = true
			a.countsTwice = true
		}
	}
	for _, table := range p.Source.Tables {
		if p.Source.ChangeSource != nil && table.PrimaryKey == nil { // the source reloads such a table, or reports it
			continue
		}
		name := table.Table()
		hasRowsLeft := !left.Done || unfinished[name] || unfinished[""]
		interruption := plan.Interruption{Unplanned: wasWriting && hasRowsLeft, Uncertain: uncertain[name] > 0 || restarted[name]}
		if interruption == (plan.Interruption{}) {
			continue
		}
		for _, at := range p.Repeating(traits, name, interruption) {
			a.found.Report(a.cfg.Log, rowsRepeated(p, at))
		}
	}
}

var repeatedRemedy = advice.Define("remove the repeated rows from the target, or %s; a target that is written by key repeats none", runAgain)

func rowsRepeated(p *plan.Pipeline, at plan.Target) report.Difference {
	s := p.Sinks[at.Sink]
	d := report.Difference{Code: report.RowsRepeated, Table: s.Tables[at.Table].Table, Remedy: repeatedRemedy}
	return d.Because("the run was interrupted and reads some rows again, so %s may write them twice", advice.Vertex(s.Action))
}

// withoutDisproved removes the repeats in targets whose count has shown that there are none.
func (a *Account) withoutDisproved(differences []report.Difference) []report.Difference {
	if !slices.ContainsFunc(differences, isRepeat) || a.countsTwice {
		return differences
	}
	var disproved report.Set
	uncounted := 0
	for _, s := range a.cfg.Pipeline.Sinks {
		uncounted += len(s.Tables)
	}
	for at, table := range a.compared.Load().tables {
		if table.Comparison == report.CountsMatch {
			disproved.Add(rowsRepeated(a.cfg.Pipeline, at))
			uncounted--
		}
	}
	return slices.DeleteFunc(differences, func(d report.Difference) bool {
		concernsAllTargets := isRepeat(d) && d.Table == ""
		return disproved.Has(d) || (concernsAllTargets && uncounted == 0)
	})
}

// withoutPendingRepeats removes the repeats that do not fail a strict job yet: it continues to its end, where a count may disprove
// them. Those of an incremental job wait for CheckRepeats.
func (a *Account) withoutPendingRepeats(differences []report.Difference) []report.Difference {
	if a.drained.Load() && !a.cfg.Plan.Env.Streaming && !a.cfg.Pipeline.Source.Source.Traits().OnlyNew {
		return differences
	}
	return slices.DeleteFunc(differences, isRepeat)
}

// CheckRepeats applies env.strict to the repeats of an incremental batch run. Call it once the run counts as delivered, because
// every later start would otherwise resume the run and fail again.
func (a *Account) CheckRepeats() error {
	env := a.cfg.Plan.Env
	if !env.Strict || env.Streaming || !a.cfg.Pipeline.Source.Source.Traits().OnlyNew {
		return nil
	}
	return CheckStrict(env, slices.DeleteFunc(a.differences(a.Counters()), func(d report.Difference) bool { return !isRepeat(d) }))
}

func isRepeat(d report.Difference) bool { return d.Code == report.RowsRepeated }
