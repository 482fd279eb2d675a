package master

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

// steppedMaster is a master with a real store and one worker, whose steps and messages a test makes itself.
type steppedMaster struct {
	*leadership
	t        *testing.T
	session  *session
	assigned rpc.Assignments
}

func withRunningJobs(t *testing.T, jobs int) *steppedMaster {
	c, _ := leading(t)
	c.Lease = time.Hour
	m := &steppedMaster{leadership: newLeadership(c, c.Jobs, 0), t: t, assigned: rpc.Assignments{}}
	summary := &PlanSummary{NoPrepare: true, Pipelines: []PipelineSummary{{ID: 1, Parallelism: 1}}}
	for i := range jobs {
		id := fmt.Sprint(i)
		if _, err := c.Jobs.CreateJob(t.Context(), state.Submit{ID: id, Name: id, Mode: "STREAMING", Text: "{}", TextFormat: "json"}, id); err != nil {
			t.Fatal(err)
		}
		m.planner.plans[id] = &planning{begun: true, done: true, summary: summary, cancel: func() {}}
	}
	first := &rpc.Report{Node: rpc.NodeInfo{ID: "a", Incarnation: "a.1", Addr: "a:5801"}, Changes: true}
	m.session = m.workers.openSession(first)
	m.workers.admit(m.session, []*rpc.Report{first})
	for m.settle(); len(m.assigned) < 2*jobs; m.settle() {
		for _, spec := range m.answer().Tasks {
			m.report(rpc.TaskReport{TaskKey: spec.TaskKey, State: rpc.Running, Counters: map[string]int64{"a": 1, "b": 1}})
		}
	}
	return m
}

// settle takes steps until one has nothing to do, and returns the most jobs that one has looked at.
func (m *steppedMaster) settle() (jobs int) {
	for acted := true; acted; {
		var err error
		if acted, err = m.step(m.t.Context()); err != nil {
			m.t.Fatal(err)
		}
		jobs = max(jobs, len(m.lastSnapshot.Jobs))
	}
	return jobs
}

func (m *steppedMaster) report(tasks ...rpc.TaskReport) {
	m.workers.handleReport(m.session, &rpc.Report{Partial: true, Tasks: tasks})
}

func (m *steppedMaster) answer() *rpc.DesiredTasks {
	message := m.workers.answer(m.session)
	m.assigned.Apply(message)
	return message
}

func TestMasterDecidesAndSendsOnlyWhatHasChanged(t *testing.T) {
	t.Parallel()
	m := withRunningJobs(t, 10)
	want := func(what string, jobs, tasks, gone int) {
		t.Helper()
		decided := m.settle()
		if got := m.answer(); decided != jobs || len(got.Tasks) != tasks || len(got.Gone) != gone {
			t.Errorf("%s: decided for %d jobs, and sent %+v", what, decided, got)
		}
	}
	want("no change", 0, 0, 0)
	m.report(rpc.TaskReport{TaskKey: key(0, 1), State: rpc.Running, Counters: map[string]int64{"b": 5}})
	want("a counter has moved", 0, 0, 0)
	if got := m.counters.total("1"); !maps.Equal(got, map[string]int64{"a": 2, "b": 6}) {
		t.Errorf("the counters are %v", got)
	}
	if err := m.jobs.MarkOutOfSync(t.Context(), "2", 1, 1, "orders", "a reason"); err != nil {
		t.Fatal(err)
	}
	want("a request for a table", 1, 2, 0)
	if _, err := m.jobs.SetDesired(t.Context(), "3", state.WantCancel); err != nil {
		t.Fatal(err)
	}
	want("a job is canceled", 1, 0, 2)
	m.report(rpc.TaskReport{TaskKey: key(0, 1), State: rpc.Failed})
	want("a task has failed, too", 2, 0, 2)
	if used := newDecider(m.lastSnapshot).usageByNode()["a"]; len(m.assigned) != 16 || used.subtasks != 10 {
		t.Errorf("%d tasks are assigned, and take %+v", len(m.assigned), used)
	}
}

// Invariant 7.
func TestAttemptIsNotConfirmedWhileItsLossIsInDoubt(t *testing.T) {
	t.Parallel()
	m := withRunningJobs(t, 1)
	m.clock.counted += 2 * m.cluster.Lease
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := m.act(interrupted, m.decide(nil, nil)); err == nil {
		t.Fatal("the write has succeeded")
	}
	m.leases.renew(m.session.instance, m.now())
	m.report()
	m.decide(nil, nil)
	if got := m.answer().Tasks; len(got) != 2 || !got[0].Lost || !got[1].Lost {
		t.Errorf("the returned node is to run %v", m.assigned)
	}
	m.settle()
	if rows, err := m.jobs.Pipelines(t.Context(), "0"); err != nil || rows[0].Status != state.PipelineFailed {
		t.Errorf("the pipeline is %+v: %v", rows, err)
	}
}
