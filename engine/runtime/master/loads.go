package master

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/runtime/rpc"
)

// Sample is what the vertices of a job did in SampleEvery.
type Sample struct {
	Begin    time.Time
	Vertices []VertexSample // ordered by ID
}

// VertexSample adds up the subtasks of a vertex. Times and rows are those of the sample alone, Queue and QueueLimit
// those at its end, and Lag is the greatest.
type VertexSample struct {
	rpc.Load
	Subtasks int
}

// SampleEvery is the length of a Sample.
const SampleEvery = 5 * time.Second

const (
	keptSamples   = 120             // of a job: 10 minutes
	keptVertices  = 200_000         // in the samples of all jobs, some 20 MB; with more, each job keeps fewer samples
	liveWindow    = 5 * time.Second // over which Live and Rates take the mean
	silentTooLong = 15 * time.Second
)

// loads are the loads that subtasks have reported: those of the last seconds for each subtask, and Samples for each job.
type loads struct {
	now      func() time.Time
	mu       sync.Mutex
	jobs     map[string]*jobLoad
	nodes    map[string]*time.Time // when each last reported, by address
	vertices int                   // in the samples of all jobs
}

type jobLoad struct {
	tasks   map[rpc.TaskKey]*taskLoad // of the newest attempt of each pipeline
	samples []Sample
	pending map[int]rpc.Progress // from the coordinator of each pipeline
}

type taskLoad struct {
	node       string
	heard      time.Time
	reports    [][]rpc.Load // the newest last, the first about liveWindow before it
	lastSample time.Time    // to which it contributed last
	rows       []rowRate    // by vertex
	progress   *rpc.Progress
	// idleUntil is when the node of an idle subtask last reported, and so confirmed its load. It is nil while the subtask works.
	idleUntil *time.Time
}

// rowRate has the last two reports with new rows of a vertex. Slow sinks take longer for a batch than the time between
// reports.
type rowRate struct{ previous, last rpc.Load }

func (r *rowRate) add(l rpc.Load) {
	if l.RowsOut != r.last.RowsOut {
		r.previous, r.last = r.last, l
	}
}

// perSecond returns the rate between first and now. If a vertex that is not idle has had too few new rows in this time,
// it is the rate of its newest rows, which falls while no more come.
func (r *rowRate) perSecond(first, now rpc.Load) float64 {
	rows := now.RowsOut - first.RowsOut
	micros := now.Elapsed - first.Elapsed
	worked := now.Busy - first.Busy + now.Backpressured - first.Backpressured
	tooFewBatches := r.previous.Elapsed <= first.Elapsed
	mostlyWorking := 2*worked > micros
	if tooFewBatches && mostlyWorking {
		rows = r.last.RowsOut - r.previous.RowsOut
		micros = max(r.last.Elapsed-r.previous.Elapsed, now.Elapsed-r.last.Elapsed)
	}
	return float64(rows) / float64(max(micros, 1)) * 1e6
}

func newLoads(now func() time.Time) *loads {
	return &loads{now: now, jobs: map[string]*jobLoad{}, nodes: map[string]*time.Time{}}
}

// heardFrom notes a report of a node. It must precede the reports of idle subtasks.
func (l *loads) heardFrom(node string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.nodes[node] == nil {
		l.nodes[node] = new(time.Time)
	}
	*l.nodes[node] = l.now()
}

// job returns the loads of a job, which it creates if necessary; l.mu is held.
func (l *loads) job(id string) *jobLoad {
	if l.jobs[id] == nil {
		l.jobs[id] = &jobLoad{tasks: map[rpc.TaskKey]*taskLoad{}, pending: map[int]rpc.Progress{}}
	}
	return l.jobs[id]
}

// confirmed returns until when the subtask's newest load is known to have held.
func (t *taskLoad) confirmed() time.Time {
	if t.idleUntil != nil && t.idleUntil.After(t.heard) {
		return *t.idleUntil
	}
	return t.heard
}

// skipIdleTime adds the report that an idle subtask has left out a second before now, with the rows of last.
func (t *taskLoad) skipIdleTime(last, now []rpc.Load) {
	omitted := slices.Clone(now)
	for i := range min(len(last), len(now)) {
		omitted[i].Elapsed -= time.Second.Microseconds()
		omitted[i].RowsIn = last[i].RowsIn
		omitted[i].RowsOut = last[i].RowsOut
	}
	t.reports = [][]rpc.Load{omitted}
	t.rows = nil
}

// report takes a subtask's report; without Load it says only that the subtask runs.
func (l *loads) report(node string, r rpc.TaskReport) {
	if r.Role != rpc.Subtask {
		l.reportPending(r)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	j := l.jobs[r.JobID]
	if r.State != rpc.Running {
		if j != nil {
			delete(j.tasks, r.TaskKey)
		}
		return
	}
	j = l.job(r.JobID)
	t := j.tasks[r.TaskKey]
	if t == nil {
		if j.outdated(r.TaskKey) {
			return
		}
		t = &taskLoad{}
		j.tasks[r.TaskKey] = t
	}
	t.node = node
	if len(r.Load) == 0 {
		return
	}
	t.heard = l.now()
	t.progress = r.Progress
	switch {
	case r.Idle:
		t.skipIdleTime(r.Load, r.Load)
		t.idleUntil = l.nodes[node]
	case t.idleUntil != nil:
		t.skipIdleTime(t.reports[len(t.reports)-1], r.Load)
		t.idleUntil = nil
	}
	if before := t.add(r.Load); before != nil {
		l.addToSample(j, t, before, r.Load)
	}
}

// outdated reports whether a newer attempt of the task's pipeline is known. Tasks of older ones are forgotten.
func (j *jobLoad) outdated(key rpc.TaskKey) bool {
	for other := range j.tasks {
		if other.Pipeline == key.Pipeline && other.Attempt > key.Attempt {
			return true
		}
	}
	maps.DeleteFunc(j.tasks, func(other rpc.TaskKey, _ *taskLoad) bool {
		return other.Pipeline == key.Pipeline && other.Attempt < key.Attempt
	})
	return false
}

// add keeps a report and returns the one before it. A subtask that has just started begins from zero; what an older one
// did before the first report to this master is unknown.
func (t *taskLoad) add(now []rpc.Load) (before []rpc.Load) {
	if n := len(t.reports); n > 0 {
		before = t.reports[n-1]
		if len(before) != len(now) || before[0].Elapsed > now[0].Elapsed {
			t.reports = nil
			t.rows = nil
			before = nil
		}
	}
	if len(t.reports) == 0 && elapsed(now) <= liveWindow {
		before = make([]rpc.Load, len(now))
		t.reports = append(t.reports, before)
	}
	if t.rows == nil {
		t.rows = make([]rowRate, len(now))
		for i := range now {
			t.rows[i].last = now[i]
			if before != nil {
				t.rows[i].last = before[i]
			}
			t.rows[i].previous = t.rows[i].last
		}
	}
	for i := range now {
		t.rows[i].add(now[i])
	}
	t.reports = append(t.reports, now)
	for len(t.reports) > 2 && elapsed(now)-elapsed(t.reports[1]) >= liveWindow {
		t.reports = slices.Delete(t.reports, 0, 1)
	}
	return before
}

func elapsed(l []rpc.Load) time.Duration { return time.Duration(l[0].Elapsed) * time.Microsecond }

// addToSample adds what a subtask did between two reports to the job's present sample.
func (l *loads) addToSample(j *jobLoad, t *taskLoad, before, now []rpc.Load) {
	begin := l.now().Truncate(SampleEvery)
	if load := len(j.samples); load == 0 || !j.samples[load-1].Begin.Equal(begin) {
		j.samples = append(j.samples, Sample{Begin: begin})
		l.dropOldSamples(j)
	}
	s := &j.samples[len(j.samples)-1]
	first := !t.lastSample.Equal(begin)
	t.lastSample = begin
	for i, load := range now {
		at, found := slices.BinarySearchFunc(s.Vertices, load.Vertex, func(v VertexSample, id int) int {
			return v.Vertex - id
		})
		if !found {
			s.Vertices = slices.Insert(s.Vertices, at, VertexSample{Load: rpc.Load{Vertex: load.Vertex, Lag: -1}})
			l.vertices++
		}
		sum := &s.Vertices[at]
		previous := before[i]
		if first {
			sum.Subtasks++
			previous.Queue = 0
			previous.QueueLimit = 0
			previous.QueueRows = 0
		}
		sum.Busy += load.Busy - previous.Busy
		sum.Backpressured += load.Backpressured - previous.Backpressured
		sum.Blocking += load.Blocking - previous.Blocking
		sum.Elapsed += load.Elapsed - previous.Elapsed
		sum.RowsIn += load.RowsIn - previous.RowsIn
		sum.RowsOut += load.RowsOut - previous.RowsOut
		sum.Queue += load.Queue - previous.Queue
		sum.QueueLimit += load.QueueLimit - previous.QueueLimit
		sum.QueueRows += load.QueueRows - previous.QueueRows
		if isSink(load) {
			sum.Lag = max(sum.Lag, load.Lag)
		}
	}
}

// dropOldSamples drops a job's oldest samples while a limit is exceeded: at most two at once, so that all jobs keep
// about as many.
func (l *loads) dropOldSamples(j *jobLoad) {
	for range 2 {
		overJobLimit := len(j.samples) > keptSamples
		overTotalLimit := l.vertices > keptVertices && len(j.samples) > 2
		if !overJobLimit && !overTotalLimit {
			return
		}
		l.vertices -= len(j.samples[0].Vertices)
		j.samples = slices.Delete(j.samples, 0, 1)
	}
}

// isSink reports whether a load is that of a sink: only sinks have a queue before them.
func isSink(l rpc.Load) bool { return l.QueueLimit > 0 }

// forget forgets a job.
func (l *loads) forget(jobID string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if j := l.jobs[jobID]; j != nil {
		for _, s := range j.samples {
			l.vertices -= len(s.Vertices)
		}
		delete(l.jobs, jobID)
	}
}

func (l *loads) samples(jobID string) []Sample {
	l.mu.Lock()
	defer l.mu.Unlock()
	j := l.jobs[jobID]
	if j == nil {
		return nil
	}
	var out []Sample
	for _, s := range j.samples {
		s.Vertices = slices.Clone(s.Vertices)
		out = append(withIdleSamples(out, s.Begin.Add(-SampleEvery)), s)
	}
	for _, t := range j.tasks {
		out = withIdleSamples(out, t.confirmed().Truncate(SampleEvery))
	}
	return out[max(0, len(out)-keptSamples):]
}

// withIdleSamples continues samples with empty ones, up to the one that begins at last.
func withIdleSamples(samples []Sample, last time.Time) []Sample {
	if len(samples) == 0 {
		return nil
	}
	previous := samples[len(samples)-1]
	for missing := min(last.Sub(previous.Begin)/SampleEvery, keptSamples); missing > 0; missing-- {
		idle := Sample{Begin: last.Add(-(missing - 1) * SampleEvery)}
		for _, v := range previous.Vertices {
			elapsed := int64(v.Subtasks) * SampleEvery.Microseconds()
			load := rpc.Load{Vertex: v.Vertex, Elapsed: elapsed, QueueLimit: v.QueueLimit, Lag: v.Lag}
			idle.Vertices = append(idle.Vertices, VertexSample{Load: load, Subtasks: v.Subtasks})
		}
		samples = append(samples, idle)
	}
	return samples
}

func (l *loads) live(jobID string) *Live {
	l.mu.Lock()
	defer l.mu.Unlock()
	j := l.jobs[jobID]
	if j == nil || len(j.tasks) == 0 {
		return nil
	}
	out := &Live{At: l.now(), Progress: j.progress(l.now())}
	for key, t := range j.tasks {
		out.Tasks = append(out.Tasks, LiveTask{TaskKey: key, Node: t.node, Vertices: t.live(out.At)})
	}
	slices.SortFunc(out.Tasks, func(a, b LiveTask) int {
		return cmp.Or(a.Pipeline-b.Pipeline, a.Subtask-b.Subtask)
	})
	return out
}

// live returns the means since the oldest report, nothing while they are unknown.
func (t *taskLoad) live(at time.Time) []LiveVertex {
	out := []LiveVertex{}
	if len(t.reports) < 2 || at.Sub(t.confirmed()) > silentTooLong {
		return out
	}
	first, last := t.reports[0], t.reports[len(t.reports)-1]
	micros := float64(last[0].Elapsed - first[0].Elapsed)
	if micros <= 0 {
		return out
	}
	share := func(part int64) float64 { return min(1, max(0, float64(part)/micros)) }
	for i, load := range last {
		before := first[i]
		v := LiveVertex{
			Vertex:             load.Vertex,
			RowsIn:             load.RowsIn,
			RowsOut:            load.RowsOut,
			RowsPerS:           t.rows[i].perSecond(before, load),
			BusyRatio:          share(load.Busy - before.Busy),
			BackpressuredRatio: share(load.Backpressured - before.Backpressured),
			QueueFillRatio:     -1,
			LagMS:              -1,
		}
		if isSink(load) {
			v.QueueFillRatio = min(1, float64(load.Queue)/float64(load.QueueLimit))
			v.LagMS = load.Lag
		}
		out = append(out, v)
	}
	return out
}

// rates adds up the subtasks of each job. A job is left out if the load of a subtask is unknown, because a part would
// look like a slow job.
func (l *loads) rates() map[string]JobRate {
	l.mu.Lock()
	defer l.mu.Unlock()
	at := l.now()
	out := map[string]JobRate{}
	for id, j := range l.jobs {
		if r, known := j.rate(at); known {
			out[id] = r
		}
	}
	return out
}

func (j *jobLoad) rate(at time.Time) (JobRate, bool) {
	r := JobRate{LagMS: -1}
	for _, t := range j.tasks {
		vertices := t.live(at)
		if len(vertices) == 0 {
			return r, false
		}
		r.SourceRowsPerS += vertices[0].RowsPerS
		for _, v := range vertices {
			if v.QueueFillRatio >= 0 {
				r.SinkRowsPerS += v.RowsPerS
				r.LagMS = max(r.LagMS, v.LagMS)
			}
		}
		for _, l := range t.reports[len(t.reports)-1] {
			r.StalledMS = max(r.StalledMS, l.Stalled)
			if r.Log == (plugin.RetainedLog{}) || l.Log.Used(r.LagMS) > r.Log.Used(r.LagMS) {
				r.Log = l.Log
			}
		}
	}
	for _, p := range j.pending {
		r.LagMS = max(r.LagMS, p.Unread)
	}
	return r, len(j.tasks) > 0
}
