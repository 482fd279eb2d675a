package task

import (
	"maps"
	"strconv"
	"sync"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

// The names of the counts in checkpoint.Account.
const (
	filteredRows = "filtered"
	rejectedRows = "rejected"
	writtenRows  = "written"
	deletedRows  = "deleted"
	skippedRows  = "skipped" // not read again, because the ledgers of the targets were ahead of the checkpoint
)

// countKey returns the key of a step's count in checkpoint.Account.
func countKey(name string, step plan.Step) string {
	return name + "@" + strconv.Itoa(step.Vertex) + "#" + step.Table
}

// transformRows is what a transform has done with the rows of a batch, except for passing them on.
type transformRows struct {
	step               plan.Step
	filtered, rejected int64
}

// addTransformRows counts what the transforms have done with a batch that the sinks have got. Only the reader's
// goroutine calls it.
func (c *Subtask) addTransformRows(rows []transformRows) {
	if len(rows) > 0 && c.transformCounts == nil {
		c.transformCounts = map[string]int64{}
	}
	for _, r := range rows {
		c.transformCounts[countKey(filteredRows, r.step)] += r.filtered
		c.transformCounts[countKey(rejectedRows, r.step)] += r.rejected
	}
}

// readerAccount returns the part of the reader and the transforms in the answer to a barrier.
func (c *Subtask) readerAccount() checkpoint.Account {
	return checkpoint.Account{
		Differences: report.Merge(c.settledDifferences(), c.cfg.Task.Differences.Take()),
		Counts:      maps.Clone(c.transformCounts),
	}
}

// account returns the runner's part in the answer to a barrier.
func (r *sinkRunner) account() checkpoint.Account {
	out := checkpoint.Account{Differences: r.differences.Take(), Counts: r.observedCounts()}
	p := r.subtask.cfg.Pipeline
	if len(p.Sinks) == 1 { // the counters are this sink's
		return out
	}
	for name, t := range r.tables {
		step := plan.Step{Vertex: p.SinkVertex(r.index), Table: name}
		out.Counts[countKey(writtenRows, step)] = t.counter.Written.Load()
		out.Counts[countKey(rejectedRows, step)] = t.counter.Dirty.Load()
		out.Counts[countKey(deletedRows, step)] = t.counter.writtenKinds.deletes.Load()
	}
	return out
}

// addCounts adds the counts that are not zero to sum, which may be nil, and returns the result.
func addCounts(sum, counts map[string]int64) map[string]int64 {
	for key, n := range counts {
		if n == 0 {
			continue
		}
		if sum == nil {
			sum = map[string]int64{}
		}
		sum[key] += n
	}
	return sum
}

// account is what a coordinator knows for the report. It takes every answer to a barrier, also that to an aborted one,
// because an abort undoes nothing.
type account struct {
	restored *checkpoint.Manifest
	earlier  map[string]int64 // see earlierCounts

	mu       sync.Mutex
	planned  report.Set // known before any row is read; each attempt finds them again, so manifests leave them out
	found    report.Set // by the tasks of this attempt and earlier ones
	answers  map[int]checkpoint.Ack
	resynced map[string]bool     // source tables that are being copied again
	saved    []report.Difference // in the newest manifest
}

func newAccount(restored *checkpoint.Manifest, planned []report.Difference) *account {
	a := &account{restored: restored, answers: map[int]checkpoint.Ack{}, resynced: map[string]bool{}}
	a.planned.Add(planned...)
	a.found.Add(restored.Account.Differences...)
	return a
}

// add takes a subtask's answer to a barrier.
func (a *account) add(ack checkpoint.Ack) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if ack.Change == 0 { // the answer to a probe has no counts
		a.answers[ack.Subtask] = checkpoint.Ack{Counters: ack.Counters, Account: checkpoint.Account{Counts: ack.Account.Counts}}
	}
	a.addDifferences(ack.Account.Differences)
}

// addDifferences adds what a task has found. A plugin that is created again repeats what it told the plan.
func (a *account) addDifferences(differences []report.Difference) {
	for _, d := range differences {
		if d.Count > 0 || !a.planned.Has(d) {
			a.found.Add(d)
		}
	}
}

// totals returns the counters and the counts of all attempts, as of each subtask's newest answer.
func (a *account) totals() (counters, counts map[string]int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	counters = addCounts(nil, a.restored.Counters)
	counts = addCounts(addCounts(nil, a.earlier), a.restored.Account.Counts)
	for _, ack := range a.answers {
		counters = addCounts(counters, ack.Counters)
		counts = addCounts(counts, ack.Account.Counts)
	}
	return counters, counts
}

// saveIn adds the account to a manifest. No subtask has passed a later barrier than that of the manifest.
func (a *account) saveIn(m *checkpoint.Manifest) {
	_, counts := a.totals()
	m.Account = checkpoint.Account{Differences: a.found.List(), Counts: counts}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.saved = m.Account.Differences
}

// forgetResynced forgets the changed values of each table whose resync has begun, because the resync overwrites them
// and counts them again.
func (a *account) forgetResynced(p *plan.Pipeline, tables []plugin.TableStatus) {
	a.mu.Lock()
	defer a.mu.Unlock()
	names := map[string]bool{}
	for _, t := range tables {
		copying := t.State == plugin.TableWaiting || t.State == plugin.TableCopying
		wasCopying, known := a.resynced[t.Table]
		a.resynced[t.Table] = copying
		if !copying || wasCopying || !known {
			continue
		}
		names[t.Table] = true
		for _, to := range p.Targets(t.Table) {
			sink := p.Sinks[to.Sink]
			name := sink.Tables[to.Table].Table
			names[name] = names[name] || len(p.Origins(sink.Inputs, name)) == 1
		}
	}
	if len(names) > 0 {
		a.found.Delete(func(d report.Difference) bool { return names[d.Table] && countsValues(d) })
	}
}

func countsValues(d report.Difference) bool {
	ofValues := d.Code == report.ValuesRounded || d.Code == report.ValuesChanged || d.Code == report.ValuesNulled
	return ofValues && d.Count > 0
}
