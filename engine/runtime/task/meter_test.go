package task

import (
	"context"
	"errors"
	"reflect"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/rpc"
)

// fakeClock is a clock that tests advance by hand.
type fakeClock struct{ at time.Time }

func (c *fakeClock) now() time.Time       { return c.at }
func (c *fakeClock) pass(d time.Duration) { c.at = c.at.Add(d) }

// A source that feeds two transforms; the first feeds sink 0, the second sink 1.
func branching() *plan.Pipeline {
	return &plan.Pipeline{Source: &plan.SourceNode{}, Transforms: []*plan.TransformNode{{Inputs: []int{0}}, {Inputs: []int{0}}},
		Sinks: []*plan.SinkNode{{Inputs: []int{1}}, {Inputs: []int{2}}}}
}

func TestVertexIsBackpressuredWhileLaterOnesWork(t *testing.T) {
	t.Parallel()
	clock := &fakeClock{time.Unix(1000, 0)}
	m := newReadMeter(clock.now, branching())
	c := &Subtask{meter: m, cfg: SubtaskConfig{Pipeline: branching(), FirstVertex: 7}}
	c.activity.Store("reading")
	clock.pass(time.Second) // idle
	for stage, d := range map[int]time.Duration{workOf(0): 2, workOf(1): 3, workOf(2): 4, m.waitFor(0): 5} {
		m.enter(stage)
		clock.pass(d * time.Second)
	}
	m.enter(workOf(0))
	clock.pass(time.Second)
	m.Sleeping(true)
	clock.pass(10 * time.Second) // the source has nothing to read
	m.Sleeping(false)
	clock.pass(time.Second) // not finished
	s := int64(time.Second / time.Microsecond)
	want := []rpc.Load{
		{Vertex: 7, Busy: 4 * s, Backpressured: 12 * s, Elapsed: 27 * s},
		{Vertex: 8, Busy: 3 * s, Backpressured: 5 * s, Elapsed: 27 * s},
		{Vertex: 9, Busy: 4 * s, Elapsed: 27 * s},
	}
	if got := c.Load(); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nwant %+v", got, want)
	}
}

func TestQueueIsFullWithManySmallBatches(t *testing.T) {
	t.Parallel()
	q := newQueue(NewBudget(1000))
	other := newQueue(q.budget)
	other.add(100, 1)
	want := func(bytes, limit int64) {
		t.Helper()
		if b, l := q.size(); b != bytes || l != limit {
			t.Errorf("%d of %d, not %d of %d", b, l, bytes, limit)
		}
	}
	want(0, 900)
	for range queueLength / 2 {
		q.items <- item{}
	}
	q.add(32, 1)
	want(32, 64)
	other.add(868, 1)
	want(32, 32) // the job's other queue has all the rest
}

// While a sink hangs it is busy, and the source before it is backpressured.
func TestSlowSinkIsTheBottleneck(t *testing.T) {
	t.Parallel()
	source := &fakeSource{schema: table("t"), rounds: splits(1, 100*queueLength)}
	sink := newSink(plugin.AtLeastOnce)
	p := newPipeline(t, source, 1, sink)
	a := p.next()
	var seconds atomic.Int64
	a.cfg.Task.Now = func() time.Time { return time.Unix(seconds.Load(), 0) }
	sink.write = func(ctx context.Context, _ *fakeWriter) error {
		for ctx.Err() == nil {
			seconds.Add(1)
			l := a.Loads()[0].Load
			if l[0].Backpressured > 10*l[0].Busy && l[1].Busy > l[1].Elapsed/2 && l[1].Queue == l[1].QueueLimit && l[1].Blocking == l[0].Backpressured {
				return errTest
			}
			runtime.Gosched()
		}
		return ctx.Err()
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if _, err := a.Run(ctx); !errors.Is(err, errTest) {
		t.Fatalf("%+v, %v", a.Loads(), err)
	}
}
