package worker

import (
	"maps"
	"testing"

	"seikan/engine/runtime/rpc"
)

func TestReportsHaveOnlyWhatHasChanged(t *testing.T) {
	w, r := draining(t)
	w.cfg.Info = func() rpc.NodeInfo { return rpc.NodeInfo{ID: "n"} }
	r.restoredCounters = map[string]int64{"a": 1, "b": 0}
	s := newSession()
	for range 2 { // until the master answers
		if got := w.nextReport(s, false); got.Partial || got.Node.ID != "n" || len(got.Tasks[0].Counters) != 2 {
			t.Errorf("a complete report is %+v", got)
		}
	}
	s.answered = true
	if got := w.nextReport(s, true); !got.Partial || got.Node.ID != "" || len(got.Tasks) != 0 {
		t.Errorf("without a change, the report is %+v", got)
	}
	r.restoredCounters = map[string]int64{"a": 1, "b": 2}
	if got := w.nextReport(s, true).Tasks[0].Counters; !maps.Equal(got, map[string]int64{"b": 2}) {
		t.Errorf("the moved counters are %v", got)
	}
	r.stop("the test asks")
	<-r.ended
	if got := w.nextReport(s, false).Tasks[0]; got.State != rpc.Stopped || got.StopReason != "the test asks" || len(got.Counters) != 0 {
		t.Errorf("the stopped task is %+v", got)
	}
	w.apply(answer(1, 1), s)
	if got := w.nextReport(s, false); len(got.Gone) != 1 || len(got.Tasks) != 0 {
		t.Errorf("the forgotten task leaves %+v", got)
	}
}

func TestLoadOfAnIdleSubtaskIsNotSent(t *testing.T) {
	var sent sentTask
	var rest idleness
	second := int64(0)
	count := func(rows, lag int64) (reports int) {
		for range 60 {
			second++
			polling := rpc.Load{Elapsed: second * 1e6, Busy: second * 1e6, RowsOut: rows}
			load := []rpc.Load{polling, {Elapsed: second * 1e6, RowsIn: rows, Lag: lag}}
			if _, differs := sent.update(rpc.TaskReport{Load: load, Idle: rest.observe(load, true)}); differs {
				reports++
			}
		}
		return reports
	}
	for _, c := range []struct {
		rows, lag int64
		want      int
	}{{1, 0, 7}, {1, 0, 0}, {1, 20, 0}, {1, 5000, 1}, {2, 0, 7}} {
		if got := count(c.rows, c.lag); got != c.want {
			t.Errorf("%+v: %d reports in a minute", c, got)
		}
	}
}

func TestRestingTaskIsSampledRarelyUntilItsCountersMove(t *testing.T) {
	_, r := draining(t)
	sent := sentTask{task: r, last: rpc.TaskReport{State: rpc.Running, Idle: true}}
	for sample := 1; sample <= 2*(restingSamples+1); sample++ {
		if got, want := sent.needsLook(true), sample%(restingSamples+1) == 0; got != want {
			t.Errorf("sample %d looks at the task: %v", sample, got)
		}
	}
	r.moves++
	if !sent.needsLook(true) {
		t.Error("moved counters are not reported")
	}
}
