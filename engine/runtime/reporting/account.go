package reporting

import (
	"context"
	"log/slog"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

// The names of the counts in checkpoint.Account.
const (
	FilteredRows = "filtered"
	RejectedRows = "rejected"
	WrittenRows  = "written"
	DeletedRows  = "deleted"
	SkippedRows  = "skipped" // not read again, because the ledgers of the targets were ahead of the checkpoint
)

// CountKey returns the key of a step's count in checkpoint.Account.
func CountKey(name string, step plan.Step) string {
	return name + "@" + strconv.Itoa(step.Vertex) + "#" + step.Table
}

// AddCounts adds the counts that are not zero to sum, which may be nil, and returns the result.
func AddCounts(sum, counts map[string]int64) map[string]int64 {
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

// Config describes the attempt that an Account belongs to.
type Config struct {
	Plan      *plan.Plan
	Pipeline  *plan.Pipeline
	Manifest  *checkpoint.Manifest // the restored checkpoint, or an empty one
	Timeout   time.Duration        // of checkpoints
	Clustered bool                 // other pipelines may run on other nodes
	Log       *slog.Logger
	Leftovers Leftovers
	Jobs      *state.Jobs // may be nil
	// StoreReport stores the pipeline's report; nil: nobody does.
	StoreReport func(context.Context, report.Report) error
	// SaveModeDifferences returns those that the pipeline's save modes have found. It may be nil.
	SaveModeDifferences func(context.Context) ([]report.Difference, error)
	// Claim is state.Notes.Claim.
	Claim func(ctx context.Context, key notekey.Key, text string) (bool, error)
}

// Coordinator is what an Account asks of the pipeline's coordinator.
type Coordinator interface {
	// Task returns the identity with which the plugin of a vertex is called.
	Task(action string) plugin.Task
	// Sinks returns the sinks of the pipeline, followed by dirty.sink.
	Sinks() []*plan.SinkNode
	// TableStates returns the newest states of the source's tables, if it has any.
	TableStates() []plugin.TableStatus
}

// Leftovers knows the columns and targets that changes of the job have left behind.
type Leftovers interface {
	// ReviewLeftovers finds out which of them have been dropped meanwhile.
	ReviewLeftovers(ctx context.Context)
	// LeftDifferences describes the others. It does not block.
	LeftDifferences() []report.Difference
}

// Account is what a coordinator knows for the report. It takes every answer to a barrier, also that to an aborted one,
// because an abort undoes nothing. It is safe for concurrent use.
type Account struct {
	// Reported takes the differences that the enumerator, the committers and the completers find.
	Reported report.Set
	// Planned takes the differences that each attempt finds again, so manifests leave them out.
	Planned report.Set
	// Unenforced takes the differences that do not fail a strict job.
	Unenforced report.Set
	// LiveCounters returns the present counters of all subtasks. It is nil unless they run in this process, and is set before use.
	LiveCounters func() map[string]int64

	cfg         Config
	coordinator Coordinator
	earlier     map[string]int64 // see earlierCounts
	countsTwice bool             // the restored counters have rows that are read again; set by FindRepeats

	checkpointed chan struct{}                 // has an element if a checkpoint has been recorded since the report was looked at
	drained      atomic.Bool                   // see Drained
	cutsOver     atomic.Bool                   // see BeginCutover
	compared     atomic.Pointer[compared]      // empty until the targets are compared
	lastStop     atomic.Pointer[lastStop]      // see LoadLastStop
	storedReport atomic.Pointer[report.Report] // nil if it is not known what the state store has

	mu       sync.Mutex
	found    report.Set // by the tasks of this attempt and earlier ones
	answers  map[int]checkpoint.Ack
	resynced map[string]bool     // source tables that are being copied again
	saved    []report.Difference // in the newest manifest
}

// New returns the account of an attempt, which continues that of the restored checkpoint.
func New(cfg Config, coordinator Coordinator) *Account {
	a := &Account{
		cfg:          cfg,
		coordinator:  coordinator,
		earlier:      earlierCounts(cfg.Pipeline, cfg.Manifest),
		checkpointed: make(chan struct{}, 1),
		answers:      map[int]checkpoint.Ack{},
		resynced:     map[string]bool{},
	}
	if cfg.Plan != nil {
		a.Planned.Add(plannedDifferences(cfg.Plan, cfg.Pipeline)...)
	}
	a.found.Add(cfg.Manifest.Account.Differences...)
	a.compared.Store(&compared{})
	a.lastStop.Store(&lastStop{})
	return a
}

// Ack takes a subtask's answer to a barrier.
func (a *Account) Ack(ack checkpoint.Ack) {
	a.forgetResynced(a.cfg.Pipeline, a.coordinator.TableStates())
	a.add(ack)
	a.addDifferences(a.Reported.Take()) // the enumerator's, which a later attempt would not find again
}

// Drained notes that the source was read to its end, and that all rows are committed.
func (a *Account) Drained() { a.drained.Store(true) }

// Counters returns the counters of all attempts, as of each subtask's newest answer.
func (a *Account) Counters() map[string]int64 {
	counters, _ := a.totals()
	return counters
}

// Counts is Counters for the counts of checkpoint.Account.
func (a *Account) Counts() map[string]int64 {
	_, counts := a.totals()
	return counts
}

func (a *Account) add(ack checkpoint.Ack) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if ack.Change == 0 { // the answer to a probe has no counts
		a.answers[ack.Subtask] = checkpoint.Ack{Counters: ack.Counters, Account: checkpoint.Account{Counts: ack.Account.Counts},
			Recovered: ack.Recovered}
	}
	a.addDifferences(ack.Account.Differences)
}

// addDifferences adds what a task has found. A plugin that is created again repeats what it told the plan.
func (a *Account) addDifferences(differences []report.Difference) {
	for _, d := range ForAllNodes(a.cfg.Plan, differences) {
		if d.Count > 0 || !a.Planned.Has(d) {
			a.found.Add(d)
		}
	}
}

// totals returns the counters and the counts of all attempts, as of each subtask's newest answer.
func (a *Account) totals() (counters, counts map[string]int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	counters = AddCounts(nil, a.cfg.Manifest.Counters)
	counts = AddCounts(AddCounts(nil, a.earlier), a.cfg.Manifest.Account.Counts)
	for _, ack := range a.answers {
		counters = AddCounts(counters, ack.Counters)
		counts = AddCounts(counts, ack.Account.Counts)
	}
	return counters, counts
}

// SaveIn adds the account to a manifest. No subtask has passed a later barrier than that of the manifest.
func (a *Account) SaveIn(m *checkpoint.Manifest) {
	_, counts := a.totals()
	m.Account = checkpoint.Account{Differences: a.found.List(), Counts: counts}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.saved = m.Account.Differences
}

// forgetResynced forgets the changed values of each table whose resync has begun, because the resync overwrites them
// and counts them again. The resync also fills a gap, see FindGap.
func (a *Account) forgetResynced(p *plan.Pipeline, tables []plugin.TableStatus) {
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
		a.found.Delete(func(d report.Difference) bool { return names[d.Table] && (countsValues(d) || isGap(d)) })
	}
}

func countsValues(d report.Difference) bool {
	ofValues := d.Code == report.ValuesRounded || d.Code == report.ValuesChanged || d.Code == report.ValuesNulled
	return ofValues && d.Count > 0
}

// HasChanged reports whether there are other differences than in the newest manifest.
func (a *Account) HasChanged() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return !reflect.DeepEqual(a.saved, a.found.List())
}

// KeptRows reports whether a target of a table has told this run of rows that it could not delete.
func (a *Account) KeptRows(table string, route int) bool {
	at := a.cfg.Pipeline.Targets(table)[route]
	input := a.cfg.Pipeline.Sinks[at.Sink].Tables[at.Table].Schema.Table()
	return slices.ContainsFunc(a.found.List(), func(d report.Difference) bool {
		return d.Code == report.RowsExtra && d.Table == input
	})
}
