package reporting

import (
	"slices"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/runtime/checkpoint"
)

// lateStart names the mark in checkpoint.Account for a step whose count lacks the rows before a restore.
const lateStart = "late_start"

// earlierCounts returns the counts that a checkpoint of a release before 0.3.0 lacks, as far as its counters determine
// them, and marks the other steps with lateStart. It returns nothing for a checkpoint that has its counts.
func earlierCounts(p *plan.Pipeline, m *checkpoint.Manifest) map[string]int64 {
	if !m.Dialect.OldDefaults() || len(m.Account.Counts) > 0 || len(AddCounts(nil, m.Counters)) == 0 {
		return nil
	}
	counts := map[string]int64{}
	for _, path := range p.Paths() {
		for _, step := range path {
			if isTransform(p, step) {
				counts[CountKey(lateStart, step)] = 1
			}
		}
	}
	if len(p.Sinks) == 1 { // the counters are this sink's
		return counts
	}
	sinksOf := map[string][]int{}
	for i, s := range p.Sinks {
		for _, t := range s.Tables {
			sinksOf[t.Table] = append(sinksOf[t.Table], i)
		}
	}
	for table, sinks := range sinksOf {
		hasOtherInputs := func(i int) bool { return !slices.Equal(p.Sinks[i].Inputs, p.Sinks[sinks[0]].Inputs) }
		equalShares := len(sinks) == 1 || (m.Counters["DirtyCount#"+table] == 0 && !slices.ContainsFunc(sinks, hasOtherInputs))
		for _, i := range sinks {
			step := plan.Step{Vertex: p.SinkVertex(i), Table: table}
			if !equalShares {
				counts[CountKey(lateStart, step)] = 1
				continue
			}
			counts[CountKey(WrittenRows, step)] = m.Counters["SinkWriteCount#"+table] / int64(len(sinks))
			counts[CountKey(DeletedRows, step)] = m.Counters["SinkDeletes#"+table] / int64(len(sinks))
		}
	}
	return counts
}

func isTransform(p *plan.Pipeline, step plan.Step) bool {
	return step.Vertex > 0 && step.Vertex < p.SinkVertex(0)
}

// noteLateStart adds to the note of a table which of its counts lack the rows before a restore.
func noteLateStart(t *report.Table, p *plan.Pipeline, path []plan.Step, counts map[string]int64) {
	var late []string
	for _, step := range path {
		switch {
		case counts[CountKey(lateStart, step)] == 0:
		case isTransform(p, step):
			late = []string{"filtered"}
		default:
			late = append(late, "written")
		}
	}
	if late != nil {
		addNote(t, strings.Join(late, " and ")+" rows are counted only since the restore from a release before 0.3.0")
	}
}

// noteSkipped explains in the note of a table why its counts do not add up after a restart from the position in a
// ledger. A ledger has only the numbers of the rows that were read and written.
func noteSkipped(t *report.Table, path []plan.Step, counts map[string]int64) {
	if hasSkipped(path, counts) && t.Read > t.Written+t.Filtered+t.Rejected {
		addNote(t, "rows that were filtered or rejected between the last checkpoint and a restart are counted only as read")
	}
}

// noteSkippedValues warns that such a restart may also have lost the counts of the values that the sink's options changed.
func noteSkippedValues(t *report.Table, sink plan.SinkTable, path []plan.Step, counts map[string]int64) {
	if sink.Values.NeedsLimits() && hasSkipped(path, counts) {
		addNote(t, "values that rounding or out_of_range changed between the last checkpoint and a restart are not counted")
	}
	if sink.Values.RemovesNUL && hasSkipped(path, counts) {
		addNote(t, "values that lost NUL characters between the last checkpoint and a restart are not counted")
	}
}

func hasSkipped(path []plan.Step, counts map[string]int64) bool {
	return slices.ContainsFunc(path, func(step plan.Step) bool { return counts[CountKey(SkippedRows, step)] > 0 })
}

func addNote(t *report.Table, note string) { t.Note = strings.TrimPrefix(t.Note+"; "+note, "; ") }
