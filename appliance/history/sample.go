package history

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/runtime/rpc"
	"seikan/engine/runtime/task"
)

// The steps in which a node records what its tasks do.
const (
	step   = 5 * time.Second
	minute = time.Minute
)

// Sampler turns the reports of this node's tasks into the rows of metrics_5s, metrics_1m and tasks.
type Sampler struct {
	Node string // its ID
	// Tables returns the tables of a job's vertices, to tell the sinks of a pipeline apart. It may return nil.
	Tables func(jobID string) map[int64][]string

	before  map[rpc.TaskKey]rpc.TaskReport
	started map[rpc.TaskKey]time.Time
	stored  map[rpc.TaskKey]time.Time          // when the row of a task was added last
	tables  map[rpc.TaskKey]map[int64][]string // what Tables has returned
	minute  map[counterKey]*amount
	rows    [2]int64 // read and written in this minute
	// wholeMinute is false in the first and the last minute of the process.
	wholeMinute bool

	mu    sync.Mutex
	begun map[rpc.TaskKey]time.Time // since the last sample
	ended []endedTask
	gone  []views.Checkpoint
}

type endedTask struct {
	rpc.TaskReport
	at time.Time
}

// counterKey is where rows are counted.
type counterKey struct {
	job              string
	run              int64
	pipeline, vertex int64
	table            string
}

// amount is what happened at a place.
type amount struct {
	in, out, bytes, bytesIn int64
	hasIn, hasOut, hasBytes bool
	busy, blocked, elapsed  int64
	rows                    int64 // of all tables of the vertex
	queue, queues           int64 // thousandths, and how many were added
	lags                    []int64
}

// Began notes when a task has started to work.
func (s *Sampler) Began(k rpc.TaskKey, at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.begun == nil {
		s.begun = map[rpc.TaskKey]time.Time{}
	}
	s.begun[k] = at
}

// Ended takes the last report of a task. Tasks may end between two samples.
func (s *Sampler) Ended(r rpc.TaskReport, at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = append(s.ended, endedTask{r, at})
}

// Dropped takes checkpoints whose rows are being deleted from the state. Copy may have missed the newest of them.
func (s *Sampler) Dropped(all []state.Checkpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range all {
		if time.Since(c.Triggered) < minute {
			s.gone = append(s.gone, checkpointOf(c))
		}
	}
}

// Sample adds the reports of the tasks that run to a batch, and those of the tasks that have ended since the last call. at
// is the begin of the step that has passed; full says that a minute has passed with it.
func (s *Sampler) Sample(running []rpc.TaskReport, use views.Usage, at, now time.Time, full bool, b *views.Batch) {
	s.mu.Lock()
	ended, begun := s.ended, s.begun
	b.Checkpoints = append(b.Checkpoints, s.gone...)
	s.ended = nil
	s.begun = nil
	s.gone = nil
	s.mu.Unlock()
	if s.before == nil {
		s.before = map[rpc.TaskKey]rpc.TaskReport{}
		s.started = map[rpc.TaskKey]time.Time{}
		s.stored = map[rpc.TaskKey]time.Time{}
		s.tables = map[rpc.TaskKey]map[int64][]string{}
		s.minute = map[counterKey]*amount{}
	}
	maps.Copy(s.started, begun)
	sums := map[counterKey]*amount{}
	over := map[rpc.TaskKey]bool{}
	for _, e := range ended {
		over[e.TaskKey] = true
		s.add(sums, e.TaskReport)
		b.Tasks = append(b.Tasks, s.taskOf(e.TaskReport, e.at, e.at))
		delete(s.before, e.TaskKey)
		delete(s.started, e.TaskKey)
	}
	alive := make(map[rpc.TaskKey]bool, len(running))
	for _, r := range running {
		if r.State.Ended() || over[r.TaskKey] {
			continue
		}
		alive[r.TaskKey] = true
		last := s.before[r.TaskKey]
		s.add(sums, r)
		if r.State != last.State || len(r.Load) != len(last.Load) {
			delete(s.stored, r.TaskKey)
		}
		s.before[r.TaskKey] = r
		use.SlotsUsed += int64(r.Slots)
	}
	maps.DeleteFunc(s.before, func(k rpc.TaskKey, _ rpc.TaskReport) bool { return !alive[k] })
	maps.DeleteFunc(s.started, func(k rpc.TaskKey, _ time.Time) bool { return !alive[k] })
	maps.DeleteFunc(s.stored, func(k rpc.TaskKey, _ time.Time) bool { return !alive[k] })
	maps.DeleteFunc(s.tables, func(k rpc.TaskKey, _ map[int64][]string) bool { return !alive[k] })
	use.RowsIn, use.RowsOut = traffic(sums)
	b.Measures = append(b.Measures, views.Measures{Node: s.Node, AtMS: at.UnixMilli(), Jobs: samplesOf(sums), Usage: use})
	for p, a := range sums {
		if s.minute[p] == nil {
			s.minute[p] = &amount{}
		}
		s.minute[p].merge(a)
	}
	s.rows[0], s.rows[1] = s.rows[0]+use.RowsIn, s.rows[1]+use.RowsOut
	s.addTasks(now, full, b)
	if !full {
		return
	}
	use.RowsIn, use.RowsOut = s.rows[0], s.rows[1]
	b.Measures = append(b.Measures, views.Measures{Node: s.Node, AtMS: at.Truncate(minute).UnixMilli(), Minute: true,
		Partial: !s.wholeMinute, Jobs: samplesOf(s.minute), Usage: use})
	s.wholeMinute = true
	s.minute, s.rows = map[counterKey]*amount{}, [2]int64{}
}

// addTasks adds the running tasks whose state is new and, after a full minute, those that have worked in it.
func (s *Sampler) addTasks(now time.Time, full bool, b *views.Batch) {
	var worked map[pipelineKey]bool
	if full {
		worked = activePipelines(s.minute)
	}
	for key, r := range s.before {
		stored, known := s.stored[key]
		outdated := worked[pipelineKey{key.JobID, int64(key.Pipeline)}] || now.Sub(stored) >= idleTasksEvery
		if !known || outdated {
			b.Tasks = append(b.Tasks, s.taskOf(r, now, time.Time{}))
			s.stored[key] = now
		}
	}
}

// traffic is how many rows sources have read and sinks have written: only they count bytes.
func traffic(sums map[counterKey]*amount) (in, out int64) {
	for _, a := range sums {
		if a.hasBytes && a.queues == 0 {
			in += a.out
		}
		if a.hasBytes && a.queues > 0 {
			out += a.out
		}
	}
	return in, out
}

func sumsAt(sums map[counterKey]*amount, p counterKey) *amount {
	if sums[p] == nil {
		sums[p] = &amount{}
	}
	return sums[p]
}

// add adds what a subtask did since its last report.
func (s *Sampler) add(sums map[counterKey]*amount, r rpc.TaskReport) {
	if r.Role != rpc.Subtask || len(r.Load) == 0 {
		return
	}
	last := s.before[r.TaskKey]
	earlier := map[int]rpc.Load{}
	for _, l := range last.Load {
		earlier[l.Vertex] = l
	}
	var byTable map[int]map[string]*counted
	if !maps.Equal(r.Counters, last.Counters) {
		byTable = s.byTable(r, task.Since(r.Counters, last.Counters))
	}
	for _, l := range r.Load {
		e := earlier[l.Vertex]
		p := counterKey{r.JobID, r.RunNo, int64(r.Pipeline), int64(l.Vertex), ""}
		load := amount{busy: l.Busy - e.Busy, blocked: l.Backpressured - e.Backpressured, elapsed: l.Elapsed - e.Elapsed,
			rows: max(l.RowsIn-e.RowsIn, l.RowsOut-e.RowsOut)}
		if l.QueueLimit > 0 {
			load.queue = min(1000, l.Queue*1000/l.QueueLimit)
			load.queues = 1
			if l.Lag >= 0 {
				load.lags = []int64{l.Lag}
			}
		}
		tables := byTable[l.Vertex]
		for table, rows := range tables {
			p.table = table
			all := load
			all.out = rows.out
			all.bytes = rows.bytes
			all.hasOut = true
			all.hasBytes = true
			if len(tables) == 1 {
				all.in = l.RowsIn - e.RowsIn
				all.bytesIn = l.BytesIn - e.BytesIn
				all.hasIn = true
			}
			sumsAt(sums, p).merge(&all)
		}
		if len(tables) == 0 {
			load.in = l.RowsIn - e.RowsIn
			load.out = l.RowsOut - e.RowsOut
			load.hasIn = true
			load.hasOut = true
			load.bytesIn = l.BytesIn - e.BytesIn
			sumsAt(sums, p).merge(&load)
		}
	}
}

type counted struct{ out, bytes int64 }

// byTable assigns counters such as SinkWriteCount#shop.orders to vertices. Tables that several sinks write are left out: the
// sinks then count their rows without table.
func (s *Sampler) byTable(r rpc.TaskReport, gained map[string]int64) map[int]map[string]*counted {
	out := map[int]map[string]*counted{}
	source, sinks := r.Load[0].Vertex, []int(nil)
	for _, l := range r.Load {
		if l.QueueLimit > 0 {
			sinks = append(sinks, l.Vertex)
		}
	}
	tables := s.tables[r.TaskKey]
	if tables == nil && len(sinks) > 1 && len(gained) > 0 && s.Tables != nil {
		tables = s.Tables(r.JobID)
		s.tables[r.TaskKey] = tables
	}
	vertexOf := func(table string) int {
		var of []int
		for _, v := range sinks {
			if len(sinks) == 1 || slices.Contains(tables[int64(v)], table) {
				of = append(of, v)
			}
		}
		if len(of) != 1 {
			return 0
		}
		return of[0]
	}
	for name, n := range gained {
		what, table, _ := strings.Cut(name, "#")
		v := source
		if strings.HasPrefix(what, "Sink") {
			v = vertexOf(table)
		}
		if n == 0 || v == 0 || (!isRowCount(what) && !strings.HasSuffix(what, "Bytes")) {
			continue
		}
		if out[v] == nil {
			out[v] = map[string]*counted{}
		}
		if out[v][table] == nil {
			out[v][table] = &counted{}
		}
		if strings.HasSuffix(what, "Bytes") {
			out[v][table].bytes += n
		} else {
			out[v][table].out += n
		}
	}
	return out
}

func (a *amount) merge(o *amount) {
	a.in = a.in + o.in
	a.out = a.out + o.out
	a.bytes = a.bytes + o.bytes
	a.hasIn = a.hasIn || o.hasIn
	a.hasOut = a.hasOut || o.hasOut
	a.hasBytes = a.hasBytes || o.hasBytes
	a.busy = a.busy + o.busy
	a.blocked = a.blocked + o.blocked
	a.elapsed = a.elapsed + o.elapsed
	a.rows = a.rows + o.rows
	a.queue, a.queues = a.queue+o.queue, a.queues+o.queues
	a.bytesIn += o.bytesIn
	a.lags = append(a.lags, o.lags...)
}

// samplesOf returns the samples of the pipelines that were not idle.
func samplesOf(sums map[counterKey]*amount) []views.Sample {
	var out []views.Sample
	active := activePipelines(sums)
	known := func(n int64, has bool) *int64 {
		if !has {
			return nil
		}
		return &n
	}
	for p, a := range sums {
		if !active[pipelineKey{p.job, p.pipeline}] {
			continue
		}
		s := views.Sample{JobID: p.job, StartNo: p.run, Pipeline: p.pipeline, Vertex: p.vertex, Table: p.table,
			RowsIn: known(a.in, a.hasIn), RowsOut: known(a.out, a.hasOut),
			BytesIn: known(a.bytesIn, a.hasIn), BytesOut: known(a.bytes, a.hasBytes), Busy: share(a.busy, a.elapsed), Backpressured: share(a.blocked, a.elapsed)}
		if a.queues > 0 {
			s.Queue = known(a.queue/a.queues, true)
		}
		if a.rows > 0 {
			s.PerRow = known(a.busy*1000/a.rows, true)
		}
		if n := len(a.lags); n > 0 {
			slices.Sort(a.lags)
			s.LagP50, s.LagP95 = &a.lags[(n-1)/2], &a.lags[(n*95+99)/100-1]
		}
		out = append(out, s)
	}
	return out
}

// share is a part in thousandths.
func share(part, all int64) int64 {
	if all <= 0 {
		return 0
	}
	return min(1000, max(0, part*1000/all))
}

func (s *Sampler) taskOf(r rpc.TaskReport, now, ended time.Time) views.Task {
	began, known := s.started[r.TaskKey]
	if !known { // it is still starting, or failed before it ran
		began = now
	}
	t := views.Task{JobID: r.JobID, Pipeline: int64(r.Pipeline), Attempt: r.Attempt, Role: string(r.Role), Subtask: int64(r.Subtask), Node: s.Node,
		Slots: int64(r.Slots), Status: string(r.State), ScheduleMS: ms(cmp.Or(r.Assigned, began)), StartMS: ms(began), FinishMS: ms(ended), Error: firstLine(r.Error)}
	if redacted := r.Failure.WithoutRows(r.Error); redacted != r.Error {
		t.Redacted = firstLine(redacted)
	}
	bytes := s.bytesOf(r)
	for _, l := range r.Load {
		v := views.TaskLoad{Vertex: int64(l.Vertex), RowsIn: l.RowsIn, RowsOut: l.RowsOut, BytesIn: new(l.BytesIn), BusyMS: l.Busy / 1000, BackpressuredMS: l.Backpressured / 1000, ElapsedMS: l.Elapsed / 1000}
		if n, ok := bytes[l.Vertex]; ok {
			v.BytesOut = &n
		}
		t.Vertices = append(t.Vertices, v)
	}
	return t
}

// bytesOf returns the bytes of each vertex whose tables are counted.
func (s *Sampler) bytesOf(r rpc.TaskReport) map[int]int64 {
	out := map[int]int64{}
	if len(r.Load) == 0 {
		return out
	}
	for v, tables := range s.byTable(r, r.Counters) {
		for _, t := range tables {
			out[v] += t.bytes
		}
	}
	return out
}
