package master

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// pipelineCounters are the counters of one pipeline, either as reported by the tasks of its newest attempt (the
// coordinator reports those of earlier attempts) or from its last manifest, which is exact.
type pipelineCounters struct {
	attempt  int64
	placed   int  // number of tasks in the attempt, 0 until its row is read
	fromZero bool // nothing was counted before this attempt, so a partial sum is never a step back
	tasks    map[rpc.TaskKey]map[string]int64
	// before is the sum before this attempt, used until all its tasks have reported. It is nil if it is unknown.
	before map[string]int64
	final  map[string]int64 // nil until the pipeline has finished
}

// begin starts counting a new attempt.
func (pc *pipelineCounters) begin(attempt int64) {
	if pc.known() {
		sum := map[string]int64{}
		pc.addTo(sum)
		pc.before = sum
	}
	pc.attempt = attempt
	pc.placed = 0
	pc.fromZero = false
	pc.final = nil
	clear(pc.tasks)
}

func (pc *pipelineCounters) complete() bool { return pc.placed > 0 && len(pc.tasks) >= pc.placed }

// known reports whether the sum covers all tasks. A new master has heard from only a few at first, and a partial
// sum would look like a job that started over.
func (pc *pipelineCounters) known() bool {
	return pc.final != nil || pc.before != nil || pc.fromZero || pc.complete()
}

func (pc *pipelineCounters) addTo(sum map[string]int64) {
	switch {
	case pc.final != nil:
		addCounters(sum, pc.final)
	case pc.before != nil && !pc.complete():
		addCounters(sum, pc.before)
	default:
		for _, counters := range pc.tasks {
			addCounters(sum, counters)
		}
	}
}

func addCounters(sum, counters map[string]int64) {
	for k, n := range counters {
		sum[k] += n
	}
}

// jobCounters are the counters of all jobs that run, by job and pipeline.
type jobCounters struct {
	*term
	byJob     map[string]map[int]*pipelineCounters
	uncounted []finishedAttempt // attempts whose counters countFinals has yet to read
	finishes  chan struct{}     // signals that uncounted has grown
}

func newJobCounters(t *term) *jobCounters {
	return &jobCounters{term: t, byJob: map[string]map[int]*pipelineCounters{}, finishes: make(chan struct{}, 1)}
}

// of returns the counters of a pipeline; c.mu is held.
func (c *jobCounters) of(job string, pipeline int) *pipelineCounters {
	if c.byJob[job] == nil {
		c.byJob[job] = map[int]*pipelineCounters{}
	}
	pc := c.byJob[job][pipeline]
	if pc == nil {
		pc = &pipelineCounters{tasks: map[rpc.TaskKey]map[string]int64{}}
		c.byJob[job][pipeline] = pc
	}
	return pc
}

// count stores the counters a task reported; c.mu is held. Counters of an earlier attempt are replaced all at
// once, because the new coordinator reports them as well.
func (c *jobCounters) count(report rpc.TaskReport) {
	pc := c.of(report.JobID, report.Pipeline)
	if report.Attempt < pc.attempt {
		return
	}
	if report.Attempt > pc.attempt {
		pc.begin(report.Attempt)
	}
	pc.tasks[report.TaskKey] = maps.Clone(report.Counters)
}

// expect notes how many tasks each of a job's pipelines has, according to its rows.
func (c *jobCounters) expect(job string, pipelines map[int]PipelineSnapshot) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, p := range pipelines {
		if id == saveModePipeline { // it has no counters
			continue
		}
		pc := c.of(job, id)
		if p.Row.Attempt > pc.attempt {
			pc.begin(p.Row.Attempt)
		}
		if p.Row.Attempt == pc.attempt {
			pc.placed = len(p.Placement)
			if pc.attempt == 1 && p.Row.Status == state.PipelineCreated {
				pc.fromZero = true
			}
		}
	}
}

// countWithin limits how long manifests are read for their counters, countAtOnce how many are read at the same
// time.
const (
	countWithin = 3 * time.Second
	countAtOnce = 4
)

// finishedAttempt is an attempt of a pipeline that has finished.
type finishedAttempt struct {
	job      string
	pipeline int
	attempt  int64
}

// countLater queues a finished attempt for countFinals.
func (c *jobCounters) countLater(f finishedAttempt) {
	c.mu.Lock()
	c.of(f.job, f.pipeline)
	c.uncounted = append(c.uncounted, f)
	c.mu.Unlock()
	signal(c.finishes)
}

// countFinals replaces the counters of finished pipelines with those of their manifests, because an earlier
// master may have received some of the reports. It runs beside the control loop, since the storage may be slow.
func (c *jobCounters) countFinals(ctx context.Context) error {
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(countAtOnce)
	for ctx.Err() == nil {
		c.mu.Lock()
		all := c.uncounted
		c.uncounted = nil
		c.mu.Unlock()
		for _, f := range all {
			group.Go(func() error {
				c.countFinal(inner, f)
				return nil
			})
		}
		select {
		case <-ctx.Done():
		case <-c.finishes:
		}
	}
	return errors.Join(group.Wait(), ctx.Err())
}

func (c *jobCounters) countFinal(ctx context.Context, f finishedAttempt) {
	ctx, cancel := context.WithTimeout(ctx, countWithin)
	defer cancel()
	counters, err := checkpoint.Counters(ctx, c.jobs, c.cluster.Blobs, f.job, f.pipeline)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byJob[f.job] == nil { // the job has ended
		return
	}
	pc := c.of(f.job, f.pipeline)
	if pc.attempt > f.attempt {
		return
	}
	if err != nil { // fall back to what was reported
		counters = map[string]int64{}
		pc.addTo(counters)
	}
	pc.attempt = f.attempt
	pc.final = counters
}

// sum adds up all pipelines of a job; c.mu is held.
func (c *jobCounters) sum(job string) map[string]int64 {
	sum := map[string]int64{}
	for _, pc := range c.byJob[job] {
		pc.addTo(sum)
	}
	return sum
}

// total adds up what the tasks of a job last reported; nil until all of them have reported.
func (c *jobCounters) total(jobID string) map[string]int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := c.byJob[jobID]
	for _, pc := range all {
		if !pc.known() {
			return nil
		}
	}
	if len(all) == 0 {
		return nil
	}
	return c.sum(jobID)
}

// heardOfAll reports whether every task of a job has reported to this master.
func (c *jobCounters) heardOfAll(jobID string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, pc := range c.byJob[jobID] {
		if pc.final == nil && !pc.complete() {
			return false
		}
	}
	return true
}

// reported adds up whatever has been reported, complete or not.
func (c *jobCounters) reported(jobID string) map[string]int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sum(jobID)
}

// final adds up the counters of each pipeline's newest manifest, which are exact, or else what was last reported.
func (c *jobCounters) final(ctx context.Context, jobID string) map[string]int64 {
	ctx, cancel := context.WithTimeout(ctx, countWithin) // the control loop waits for this, and the storage may hang
	defer cancel()
	ctx = db.Weak(ctx) // this node's own copy is as new as what the control loop has just read
	sum := map[string]int64{}
	rows, err := c.jobs.Pipelines(ctx, jobID)
	if err != nil {
		return c.reported(jobID)
	}
	for _, p := range rows {
		if p.ID == saveModePipeline {
			continue
		}
		counters, err := checkpoint.Counters(ctx, c.jobs, c.cluster.Blobs, jobID, int(p.ID))
		if err != nil {
			return c.reported(jobID)
		}
		addCounters(sum, counters)
	}
	return sum
}

// Counters returns the total counters of a job, nil until all its tasks have reported to this master. On other
// nodes the error is ErrNotMaster.
func (c *Cluster) Counters(jobID string) (map[string]int64, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	return l.counters.total(jobID), nil
}

// AllCounters is Counters for all jobs whose tasks have reported, by ID.
func (c *Cluster) AllCounters() (map[string]map[string]int64, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	l.mu.Lock()
	ids := slices.Collect(maps.Keys(l.counters.byJob))
	l.mu.Unlock()
	out := make(map[string]map[string]int64, len(ids))
	for _, id := range ids {
		if total := l.counters.total(id); total != nil {
			out[id] = total
		}
	}
	return out, nil
}

// Progress returns the counters of each of a job's pipelines, as far as they are known, ordered by ID. On other
// nodes the error is ErrNotMaster.
func (c *Cluster) Progress(jobID string) ([]PipelineProgress, error) {
	l := c.current()
	if l == nil {
		return nil, ErrNotMaster
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []PipelineProgress
	for _, id := range slices.Sorted(maps.Keys(l.counters.byJob[jobID])) {
		pc := l.counters.byJob[jobID][id]
		if !pc.known() {
			continue
		}
		sum := map[string]int64{}
		pc.addTo(sum)
		out = append(out, PipelineProgress{ID: id, Running: pc.final == nil, Read: task.Sum(sum, "SourceReceivedCount"),
			ReadBytes: task.Sum(sum, "SourceReceivedBytes"), Written: task.Sum(sum, "SinkWriteCount")})
	}
	return out, nil
}
