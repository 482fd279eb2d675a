package master

import (
	"testing"
	"time"

	"seikan/engine/runtime/rpc"
)

// loadTest reports the load of subtasks of job 1 to a master whose clock it moves.
type loadTest struct {
	*loads
	t  *testing.T
	at time.Time
}

func newLoadTest(t *testing.T) *loadTest {
	l := &loadTest{t: t, at: time.Unix(1000, 0)}
	l.loads = newLoads(func() time.Time { return l.at })
	return l
}

// running reports a subtask that began some seconds ago. Its source has been busy half the time with 100 rows a second, and then
// waited for its sink.
func (l *loadTest) running(subtask int, attempt int64, seconds int64) {
	l.report("n:5801", rpc.TaskReport{TaskKey: key(subtask, attempt), State: rpc.Running, Load: []rpc.Load{
		{Vertex: 1, Busy: seconds * 5e5, Backpressured: seconds * 5e5, Elapsed: seconds * 1e6, RowsOut: 100 * seconds},
		{Vertex: 2, Busy: seconds * 1e6, Elapsed: seconds * 1e6, RowsIn: 100 * seconds, RowsOut: 90 * seconds, Queue: 3, QueueLimit: 4, Blocking: seconds * 5e5, Lag: 70},
	}})
}

func key(subtask int, attempt int64) rpc.TaskKey {
	return rpc.TaskKey{JobID: "1", Pipeline: 1, Attempt: attempt, Role: rpc.Subtask, Subtask: subtask}
}

func (l *loadTest) wantRate(source, sink float64) {
	l.t.Helper()
	if got, known := l.rates()["1"]; !known || got != (JobRate{SourceRowsPerS: source, SinkRowsPerS: sink, LagMS: 70}) {
		l.t.Errorf("%+v, %v", got, known)
	}
}

func (l *loadTest) wantNoRate() {
	l.t.Helper()
	if got, known := l.rates()["1"]; known {
		l.t.Errorf("the job has the rate %+v, want none", got)
	}
}

func TestLiveIsTheMeanOfTheLastSeconds(t *testing.T) {
	t.Parallel()
	l := newLoadTest(t)
	l.running(0, 1, 1)
	l.wantRate(100, 90) // since its start
	for s := range int64(20) {
		l.at = l.at.Add(time.Second)
		l.running(0, 1, 2+s)
	}
	if n := len(l.jobs["1"].tasks[key(0, 1)].reports); n > 7 {
		t.Errorf("%d reports are kept", n)
	}
	got := l.live("1").Tasks[0]
	if got.Node != "n:5801" || got.Vertices[0] != (LiveVertex{Vertex: 1, RowsOut: 2100, RowsPerS: 100, BusyRatio: .5, BackpressuredRatio: .5, QueueFillRatio: -1, LagMS: -1}) ||
		got.Vertices[1] != (LiveVertex{Vertex: 2, RowsIn: 2100, RowsOut: 1890, RowsPerS: 90, BusyRatio: 1, QueueFillRatio: .75, LagMS: 70}) {
		t.Errorf("%+v", got)
	}
	l.at = l.at.Add(time.Minute) // the node is silent
	l.wantNoRate()
	l.report("", rpc.TaskReport{TaskKey: key(0, 1), State: rpc.Finished})
	if got := l.live("1"); got != nil {
		t.Errorf("%+v runs", got)
	}
}

// A new master knows the sums since the subtasks started, which are no rates.
func TestNewMasterWaitsForTwoReportsOfEachSubtask(t *testing.T) {
	t.Parallel()
	l := newLoadTest(t)
	l.running(0, 1, 1000)
	l.running(1, 1, 2000)
	l.wantNoRate()
	if got := l.live("1"); len(got.Tasks) != 2 || len(got.Tasks[1].Vertices) != 0 {
		t.Errorf("%+v", got)
	}
	l.running(0, 1, 1001)
	l.wantNoRate()
	l.running(1, 1, 2001)
	l.wantRate(200, 180)
}

// Nodes of older versions do not measure load.
func TestUnknownLoadIsNotZero(t *testing.T) {
	t.Parallel()
	l := newLoadTest(t)
	l.running(0, 1, 1)
	l.report("old:5801", rpc.TaskReport{TaskKey: key(1, 1), State: rpc.Running})
	l.wantNoRate()
	if got := l.live("1"); len(got.Tasks) != 2 || got.Tasks[1].Node != "old:5801" || len(got.Tasks[1].Vertices) != 0 {
		t.Errorf("%+v", got)
	}
	l.running(0, 2, 1) // the pipeline restarted
	l.wantRate(100, 90)
	l.running(1, 1, 1) // late
	l.wantRate(100, 90)
}

func TestSamplesAddUpSubtasks(t *testing.T) {
	t.Parallel()
	l := newLoadTest(t)
	for s := range int64(1000) {
		l.running(0, 1, 1+s)
		l.running(1, 1, 1+s)
		l.at = l.at.Add(time.Second)
	}
	got := l.samples("1")
	if len(got) != keptSamples {
		t.Errorf("%d samples", len(got))
	}
	want := VertexSample{Subtasks: 2, Load: rpc.Load{Vertex: 2, Busy: 1e7, Elapsed: 1e7, RowsIn: 1000, RowsOut: 900, Queue: 6, QueueLimit: 8, Blocking: 5e6, Lag: 70}}
	last := got[len(got)-1]
	if !last.Begin.Equal(time.Unix(1995, 0)) || last.Vertices[1] != want || last.Vertices[0].Lag != -1 {
		t.Errorf("%+v", last)
	}
	l.forget("1")
	if l.vertices != 0 || l.samples("1") != nil {
		t.Errorf("%d vertices are kept after the job's end", l.vertices)
	}
}

// A sink that needs 20 seconds for a batch of 1000 rows writes 50 rows a second all the time.
func TestRateOfSlowSinkIsSteady(t *testing.T) {
	t.Parallel()
	l := newLoadTest(t)
	busy := int64(0)
	report := func(second int64, idle bool) float64 {
		if !idle {
			busy += 1e6
		}
		l.at = l.at.Add(time.Second)
		l.report("n", rpc.TaskReport{TaskKey: key(0, 1), State: rpc.Running, Load: []rpc.Load{{Vertex: 1, Busy: busy, Elapsed: second * 1e6, RowsOut: min(second, 100) / 20 * 1000}}})
		return l.live("1").Tasks[0].Vertices[0].RowsPerS
	}
	for second := range int64(120) {
		if got := report(1+second, false); second >= 20 && got != 50 {
			t.Errorf("%v rows/s after %d s", got, 1+second)
		}
	}
	for second := range int64(80) { // nothing more comes
		report(121+second, false)
	}
	if got := report(201, false); got > 10 {
		t.Errorf("%v rows/s after 100 s without a row", got)
	}
	for second := range int64(5) {
		report(202+second, true)
	}
	if got := report(207, true); got != 0 {
		t.Errorf("%v rows/s while idle", got)
	}
}

func TestIdleSubtaskKeepsItsLoadWhileItsNodeReports(t *testing.T) {
	t.Parallel()
	l := newLoadTest(t)
	report := func(second, rows int64, idle bool) {
		l.heardFrom("n")
		load := []rpc.Load{{Vertex: 1, Elapsed: second * 1e6, RowsOut: rows}, {Vertex: 2, Elapsed: second * 1e6, RowsOut: rows, QueueLimit: 4, Lag: 70}}
		l.report("n", rpc.TaskReport{TaskKey: key(0, 1), State: rpc.Running, Load: load, Idle: idle, Progress: &rpc.Progress{Writes: &rpc.Writes{}}})
	}
	l.report("n", rpc.TaskReport{TaskKey: rpc.TaskKey{JobID: "1", Pipeline: 1, Role: rpc.Coordinator}, Progress: &rpc.Progress{}})
	report(1000, 50, true) // the first report to a new master
	l.wantRate(0, 0)
	l.at = l.at.Add(time.Minute)
	l.wantNoRate()
	l.heardFrom("n")
	l.wantRate(0, 0)
	if samples, quiet := len(l.samples("1")), l.live("1").Progress.Writes.Quiet; samples != 13 || quiet != 60_000 {
		t.Errorf("%d samples, and the source has been quiet for %d ms", samples, quiet)
	}
	report(1061, 80, false)
	l.wantRate(30, 30)
}
