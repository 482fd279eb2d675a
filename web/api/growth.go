package api

import (
	"math"
	"sync"
	"time"

	"seikan/engine/runtime/rpc"
)

// growth remembers counters of the last seconds, to tell how fast they grow.
type growth struct {
	mu   sync.Mutex
	kept []reading // the oldest first
}

type reading struct {
	at       time.Time
	counters map[string]map[string]int64
}

// window is the time over which rates are means, as in master.Live.
const window = 5 * time.Second

func (g *growth) add(at time.Time, counters map[string]map[string]int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.kept = append(g.kept, reading{at, counters})
	for len(g.kept) > 2 && at.Sub(g.kept[1].at) >= window {
		g.kept = g.kept[1:]
	}
	if at.Sub(g.kept[0].at) > 3*window { // nobody was watching
		g.kept = g.kept[len(g.kept)-1:]
	}
}

// of returns how much the counters of a job grow each second; nil if that is not known yet.
func (g *growth) of(jobID string) map[string]float64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.kept) < 2 {
		return nil
	}
	first, last := g.kept[0], g.kept[len(g.kept)-1]
	before, known := first.counters[jobID]
	if !known {
		return nil
	}
	out := map[string]float64{}
	for name, n := range last.counters[jobID] {
		out[name] = float64(max(0, n-before[name])) / last.at.Sub(first.at).Seconds()
	}
	return out
}

// round keeps digits after the decimal point, so that answers do not change with every breath.
func round(n float64, digits int) float64 {
	scale := math.Pow10(digits)
	return math.Round(n*scale) / scale
}

// loads remembers what the tasks of all nodes had done some seconds ago.
type loads struct {
	mu   sync.Mutex
	kept []loadReading // the oldest first
}

type loadReading struct {
	at    time.Time
	tasks map[rpc.TaskKey][]rpc.Load
}

func (l *loads) read(at time.Time, facts NodeFacts) {
	now := loadReading{at, map[rpc.TaskKey][]rpc.Load{}}
	for _, n := range facts.Nodes {
		for _, t := range n.Tasks {
			if len(t.Load) > 0 {
				now.tasks[t.TaskKey] = t.Load
			}
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.kept = append(l.kept, now)
	for len(l.kept) > 2 && at.Sub(l.kept[1].at) >= window {
		l.kept = l.kept[1:]
	}
}

// add tells how fast the tasks of a node are.
func (l *loads) add(n *Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.kept) < 2 {
		return
	}
	first, last := l.kept[0], l.kept[len(l.kept)-1]
	for i := range n.Tasks {
		t := &n.Tasks[i]
		before, now := first.tasks[t.key], last.tasks[t.key]
		if len(before) != len(now) {
			before = make([]rpc.Load, len(now)) // it has started since
		}
		for k, v := range now {
			us := float64(v.Elapsed - before[k].Elapsed)
			if us <= 0 {
				continue
			}
			if v.QueueLimit > 0 { // a sink
				t.RowsPerS += float64(v.RowsOut-before[k].RowsOut) / us * 1e6
			}
			t.BusyRatio = max(t.BusyRatio, round(min(1, float64(v.Busy-before[k].Busy)/us), 2))
		}
		t.RowsPerS = round(t.RowsPerS, 1)
		n.RowsPerS = round(n.RowsPerS+t.RowsPerS, 1)
	}
}
