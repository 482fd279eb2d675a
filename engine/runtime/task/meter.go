package task

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/plan"
	"seikan/engine/runtime/rpc"
)

// meter measures what a goroutine spends its time on, one stage after the other. Only that goroutine enters
// stages, a few times a batch and never for a row.
type meter struct {
	now   func() time.Time
	stage int // written with mu, by the goroutine itself

	mu    sync.Mutex
	began time.Time
	since time.Time // when the present stage began
	spent []time.Duration
}

// idle is the stage without work, in every meter.
const idle = 0

func newMeter(now func() time.Time, stages int) *meter {
	t := now()
	return &meter{now: now, began: t, since: t, spent: make([]time.Duration, stages)}
}

// enter begins a stage and returns the one that it ends.
func (m *meter) enter(stage int) (before int) {
	before = m.stage
	if before != stage {
		now := m.now()
		m.mu.Lock()
		m.move(stage, now)
		m.mu.Unlock()
	}
	return before
}

func (m *meter) move(stage int, now time.Time) { // m.mu is held
	m.spent[m.stage] += now.Sub(m.since)
	m.stage, m.since = stage, now
}

// read returns the time spent in each stage, the present one included, and the time since the meter was made.
func (m *meter) read() (spent []time.Duration, elapsed time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.now()
	spent = slices.Clone(m.spent)
	spent[m.stage] += now.Sub(m.since)
	return spent, now.Sub(m.began)
}

// readMeter measures the goroutine of the reader and the transforms. Its stages are idle, the work of each of these
// vertices, and the wait for each sink.
type readMeter struct {
	*meter
	rows  []rowCount
	after [][]int   // for each vertex, the stages of the vertices after it
	last  time.Time // when the newest batch was read
}

type rowCount struct{ in, out, bytesIn atomic.Int64 }

func newReadMeter(now func() time.Time, p *plan.Pipeline) *readMeter {
	vertices := 1 + len(p.Transforms)
	m := &readMeter{meter: newMeter(now, 1+vertices+len(p.Sinks)), rows: make([]rowCount, vertices), after: make([][]int, vertices)}
	for v := vertices - 1; v >= 0; v-- {
		var after []int
		for i, t := range p.Transforms {
			if slices.Contains(t.Inputs, v) {
				after = append(after, workOf(i+1))
				after = append(after, m.after[i+1]...)
			}
		}
		for i, s := range p.Sinks {
			if slices.Contains(s.Inputs, v) {
				after = append(after, m.waitFor(i))
			}
		}
		slices.Sort(after)
		m.after[v] = slices.Compact(after)
	}
	return m
}

// workOf is the stage in which a vertex works: the source is vertex 0, as in plan.Pipeline.
func workOf(vertex int) int { return 1 + vertex }

// waitFor is the stage in which a sink's queue is full.
func (m *readMeter) waitFor(sink int) int { return 1 + len(m.rows) + sink }

// working returns the vertex that works or has worked last, as its goroutine sees it.
func (m *readMeter) working() int {
	if m.stage == idle || m.stage > len(m.rows) {
		return 0
	}
	return m.stage - 1
}

// Sleeping notes that the source has nothing to read for a while. (clock.Observer)
func (m *readMeter) Sleeping(now bool) {
	if now {
		m.enter(idle)
	} else {
		m.enter(workOf(0))
	}
}

// writeMeter measures the goroutine of a sink.
type writeMeter struct {
	*meter
	rows rowCount
}

// writing is the stage in which a sink works.
const writing = 1

func newWriteMeter(now func() time.Time) *writeMeter {
	return &writeMeter{meter: newMeter(now, 2)}
}

// Load returns what each vertex has done, nil until all plugins are open.
func (c *Subtask) Load() []rpc.Load {
	if c.activity.Load().(string) == starting {
		return nil
	}
	spent, elapsed := c.meter.read()
	out := make([]rpc.Load, 0, len(c.meter.rows)+len(c.runners))
	for v := range c.meter.rows {
		l := rpc.Load{Vertex: c.cfg.FirstVertex + v, Busy: spent[workOf(v)].Microseconds(), Elapsed: elapsed.Microseconds(),
			RowsIn: c.meter.rows[v].in.Load(), RowsOut: c.meter.rows[v].out.Load(), BytesIn: c.meter.rows[v].bytesIn.Load()}
		var blocked time.Duration
		for _, stage := range c.meter.after[v] {
			blocked += spent[stage]
		}
		l.Backpressured = blocked.Microseconds()
		out = append(out, l)
	}
	if source := c.cfg.Pipeline.Source.ChangeSource; source != nil {
		out[0].Log = source.RetainedLog()
	}
	for i, rs := range c.runners {
		l := c.sinkLoad(rs)
		l.Vertex = c.cfg.FirstVertex + len(out)
		l.Elapsed = elapsed.Microseconds()
		l.Blocking = spent[c.meter.waitFor(i)].Microseconds()
		out = append(out, l)
	}
	return out
}

// sinkLoad adds up the writers of a sink.
func (c *Subtask) sinkLoad(rs []*sinkRunner) rpc.Load {
	now := c.meter.now()
	l := rpc.Load{Lag: max(0, c.lag.read(now).Milliseconds())}
	fullest := -1.0
	for _, r := range rs {
		spent, _ := r.meter.read()
		l.Busy += spent[writing].Microseconds() / int64(len(rs))
		l.RowsIn += r.meter.rows.in.Load()
		l.RowsOut += r.meter.rows.out.Load()
		l.QueueRows += r.queue.rows.Load()
		l.BytesIn += r.meter.rows.bytesIn.Load()
		lag, waited := r.queue.backlog.read(now)
		l.Lag = max(l.Lag, lag.Milliseconds())
		collecting := !c.traits.Unbounded && r.activity.Load() == "idle" // the writer waits for more rows of a slow source
		if waited >= c.stallLimit() && !collecting {
			l.Stalled = max(l.Stalled, waited.Milliseconds())
		}
		bytes, limit := r.queue.size()
		if fill := float64(bytes) / float64(limit); fill > fullest {
			fullest = fill
			l.Queue = bytes
			l.QueueLimit = limit
		}
	}
	return l
}
