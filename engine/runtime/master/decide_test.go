package master

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/record"
	"seikan/engine/runtime/rpc"
)

const running = "1 is RUNNING within 0s"

func TestAJobRunsOnWorkersWithItsTags(t *testing.T) {
	t.Parallel()
	tagged := func(j *JobSnapshot) { j.Summary.Tags = map[string]string{"team": "red", "zone": "x"} }
	red := map[string]string{"team": "red", "zone": "x", "more": "y"}
	facts().node("a", tags(map[string]string{"team": "red"})).job("1", state.Pending, tagged).
		want(t, "1 is FAILING within 1m30s NoEnoughResourceException: no worker has enough capacity: 1 lacking the tags map[team:red zone:x]")
	facts().node("a").node("b", tags(red)).job("1", state.Pending, tagged).want(t, running)
	facts().node("a").node("b", tags(red)).job("1", state.Running, tagged).want(t, "1/1 begins on b:5801")
}

// A pipeline takes 1 + committers + parallelism slots: here 4.
func TestStaticSlotsAreCounted(t *testing.T) {
	t.Parallel()
	facts().node("a", slots(4)).job("1", state.Pending).want(t, running)
	facts().node("a", slots(3)).job("1", state.Pending).
		want(t, "1 is FAILING within 1m30s NoEnoughResourceException: no worker has enough capacity: 1 with fewer than 1 free slots")
	facts().node("a", slots(2)).node("b", slots(2)).job("1", state.Pending).want(t, running)
	busy := facts().node("a", slots(4)).node("b", slots(3)).job("0", state.Running, placed(state.PipelineRunning, time.Minute)).
		says("0", "head", rpc.Running).says("0", "chain-0", rpc.Running).says("0", "chain-1", rpc.Running)
	if used := newDecider(busy.Snapshot).usageByNode(); used["a"].slots != 3 || used["b"].slots != 1 {
		t.Errorf("slots taken: %v, not 2 of the head and 1 of a subtask, and 1", used)
	}
	busy.job("1", state.Pending).want(t, "1 is FAILING within 1m30s NoEnoughResourceException: no worker has enough capacity: 2 with fewer than 1 free slots")
}

// A coordinator takes more than one slot, and its job may have ended.
func TestHungTaskKeepsItsSlots(t *testing.T) {
	t.Parallel()
	hung := func(n *NodeSnapshot) {
		key := rpc.TaskKey{JobID: "gone", Pipeline: 1, Attempt: 1, Role: rpc.Coordinator}
		n.Tasks[key] = rpc.TaskReport{TaskKey: key, State: rpc.Running, Slots: 2}
	}
	f := facts().node("a", slots(5), hung).job("1", state.Pending)
	f.Wait = true
	f.want(t, "1 holds: no worker has enough capacity: 1 with fewer than 1 free slots")
	facts().node("a", slots(6), hung).job("1", state.Pending).want(t, running)
	for _, specs := range DesiredTasks(facts().node("a").node("b").job("1", state.Running, placed(state.PipelineRunning, time.Minute)).Snapshot) {
		for _, s := range specs {
			if want := map[rpc.Role]int{rpc.Coordinator: 2, rpc.Subtask: 1}[s.Role]; s.Slots != want {
				t.Errorf("%s is ordered with %d slots, not %d", s.Role, s.Slots, want)
			}
		}
	}
}

func TestDynamicSlotsAreBoundedByMemory(t *testing.T) {
	t.Parallel()
	facts().node("a", memory(99)).job("1", state.Pending).
		want(t, "1 is FAILING within 1m30s NoEnoughResourceException: no worker has enough capacity: 1 with less than 100 bytes of free memory (env memory.bytes)")
	facts().node("a", memory(100)).job("1", state.Pending).want(t, running)
	busy := facts().node("a", memory(150)).node("b", memory(150)).job("0", state.Running, placed(state.PipelineRunning, time.Minute)).
		says("0", "head", rpc.Running).says("0", "chain-0", rpc.Running).says("0", "chain-1", rpc.Running).job("1", state.Pending)
	busy.Wait = true
	busy.want(t, "1 holds: no worker has enough capacity: 2 with less than 100 bytes of free memory (env memory.bytes)")
}

func TestJobWithoutCapacityIsRejectedOrQueued(t *testing.T) {
	t.Parallel()
	small := func(j *JobSnapshot) { j.Summary.Pipelines[0].Parallelism, j.Summary.Pipelines[0].Committers = 1, 0 }
	f := facts().node("a", slots(2)).job("1", state.Pending).job("2", state.Pending, small)
	f.want(t, "1 is FAILING within 1m30s NoEnoughResourceException: no worker has enough capacity: 1 with fewer than 1 free slots\n2 is RUNNING within 0s")
	f.Wait = true
	f.want(t, "1 holds: the job exceeds the empty cluster: no worker has enough capacity: 1 with fewer than 1 free slots; "+
		"add capacity, or lower the job's parallelism or memory.bytes\n2 is RUNNING within 0s")
	busy := facts().node("a", slots(4)).job("0", state.Pending, small).job("1", state.Pending).job("2", state.Pending, small)
	busy.Wait = true
	busy.want(t, "0 is RUNNING within 0s\n1 holds: no worker has enough capacity: 1 with fewer than 1 free slots\n2 holds: waiting behind an earlier job")
	f.Wait, f.Now = false, lease/2 // workers may not have reported to a new master yet
	for id, n := range f.Nodes {
		n.Heard = f.Now
		f.Nodes[id] = n
	}
	f.want(t, "1 holds: no worker has enough capacity: 1 with fewer than 1 free slots\n2 holds: waiting behind an earlier job")
}

func TestSilentWorkerIsChosenLast(t *testing.T) {
	t.Parallel()
	facts().node("a", silent(lease*3/4)).node("b").job("1", state.Running).want(t, "1/1 begins on b:5801")
	facts().node("a", silent(lease*3/4)).job("1", state.Running).want(t, "1/1 begins on a:5801")
}

// Lost nodes do not use up job.retry.times.
func TestOnlyTheJobsOwnFailuresUseUpRetries(t *testing.T) {
	t.Parallel()
	broke := func(r *rpc.TaskReport) { r.Error = "the target is away" }
	link := func(r *rpc.TaskReport) { r.Error, r.Link = "the link broke", true }
	two := func(a, b []func(*NodeSnapshot)) *table {
		return facts().node("a", a...).node("b", b...).job("1", state.Running, placed(state.PipelineRunning, time.Minute)).says("1", "head", rpc.Running).says("1", "chain-0", rpc.Running)
	}
	two(nil, nil).says("1", "chain-1", rpc.Failed, broke).want(t, "1/1 is FAILED: the target is away FAILURE")
	two(nil, []func(*NodeSnapshot){silent(lease + 1)}).want(t, "1/1 is FAILED: node b:5801 was lost while it ran subtask 1 OFFLINE")
	two(nil, nil).says("1", "chain-1", rpc.Stopped).want(t, "1/1 is FAILED: subtask 1 on node b:5801 was stopped MOVED")
	two(nil, nil).says("1", "chain-1", rpc.Stopped, func(r *rpc.TaskReport) { r.StopReason = "the lease expired" }).
		want(t, "1/1 is FAILED: subtask 1 on node b:5801 was stopped: the lease expired MOVED")
	two(nil, []func(*NodeSnapshot){silent(lease * 3 / 4)}).says("1", "chain-0", rpc.Failed, broke).want(t, "1/1 is FAILED: the target is away OFFLINE")
	two([]func(*NodeSnapshot){drained(time.Second)}, nil).says("1", "chain-0", rpc.Failed, broke).want(t, "1/1 is FAILED: the target is away MOVED")
	// A subtask that lost its coordinator may only have lost the coordinator's node.
	late := func(r *rpc.TaskReport) {
		link(r)
		r.SinceGeneration = 101
	}
	two(nil, nil).says("1", "chain-1", rpc.Failed, late).want(t, "") // the coordinator's node reported before that
	two([]func(*NodeSnapshot){silent(lease + 1)}, nil).says("1", "chain-1", rpc.Failed, late).want(t, "1/1 is FAILED: node a:5801 was lost while it ran subtask 0 OFFLINE")
	two(nil, nil).says("1", "chain-1", rpc.Failed, link).want(t, "1/1 is FAILED: the link broke FAILURE")
	two(nil, nil).says("1", "chain-1", rpc.Failed, link).says("1", "head", rpc.Stopped).want(t, "1/1 is FAILED: coordinator on node a:5801 was stopped MOVED")
	two([]func(*NodeSnapshot){func(n *NodeSnapshot) { n.Info.Incarnation = "a.2" }}, nil).says("1", "chain-1", rpc.Failed, link).
		want(t, "1/1 is FAILED: node a:5801 was lost while it ran subtask 0 OFFLINE")
	two(nil, nil).says("1", "chain-1", rpc.Failed, link).says("1", "head", rpc.Failed, broke).want(t, "1/1 is FAILED: the target is away FAILURE")
}

func TestRetriesBackOffAndEnd(t *testing.T) {
	t.Parallel()
	failed := func(f state.FailureHistory, ago time.Duration) *table {
		return facts().node("a").node("b").job("1", state.Running, placed(state.PipelineFailed, ago, falls(f)))
	}
	begins := "1/1 begins on a:5801 b:5801"
	for _, c := range []struct {
		falls state.FailureHistory
		waits time.Duration
	}{
		{state.FailureHistory{Failures: 1, Last: state.ReasonFailure}, 3 * time.Second},
		{state.FailureHistory{Failures: 2, Last: state.ReasonFailure}, 6 * time.Second},
		{state.FailureHistory{Failures: 3, Offline: 9, Moved: 9, Last: state.ReasonFailure}, 12 * time.Second},
		{state.FailureHistory{Offline: 1, Last: state.ReasonOffline}, 0},
		{state.FailureHistory{Offline: 3, Last: state.ReasonOffline}, 6 * time.Second},
		{state.FailureHistory{Failures: 3, Offline: 50, Last: state.ReasonOffline}, time.Minute - time.Millisecond},
		{state.FailureHistory{Failures: 3, Moved: 50, Last: state.ReasonMoved}, 0},
	} {
		if c.waits > 0 {
			failed(c.falls, c.waits-time.Millisecond).want(t, "")
		}
		failed(c.falls, c.waits+time.Millisecond).want(t, begins)
	}
	failed(state.FailureHistory{Failures: 4, Last: state.ReasonFailure}, time.Hour).want(t, "1 is FAILING within 1m30s pipeline 1:")
	for _, c := range []struct {
		r    restartPolicy
		want time.Duration
	}{{restartPolicy{3, 3 * time.Second}, time.Hour}, {restartPolicy{100, 3 * time.Second}, 2 * (3 + 6 + 12 + 24 + 48 + 95*60) * time.Second}, {restartPolicy{3, time.Hour}, 6 * time.Hour}} {
		if got := c.r.window(); got != c.want {
			t.Errorf("%+v counts in a window of %v, want %v", c.r, got, c.want)
		}
	}
}

func TestAContinuousJobIsRetriedWithoutLimit(t *testing.T) {
	t.Parallel()
	failed := func(ago time.Duration, change func(*JobSnapshot, *PipelineSnapshot)) *table {
		return facts().node("a").node("b").job("1", state.Running, placed(state.PipelineFailed, ago), func(j *JobSnapshot) {
			p := j.Pipelines[1]
			p.Failures = state.FailureHistory{Failures: 50, Last: state.ReasonFailure}
			p.Outlasts, p.Outage = true, Wait{Detail: "away"}
			change(j, &p)
			j.Pipelines[1] = p
		})
	}
	const holds, begins, fails = "1 holds: away", "\n1/1 begins on a:5801 b:5801", "1 is FAILING within 1m30s pipeline 1:"
	same := func(*JobSnapshot, *PipelineSnapshot) {}
	failed(time.Minute-time.Millisecond, same).want(t, holds)
	failed(time.Minute, same).want(t, holds+begins)
	failed(time.Second, func(j *JobSnapshot, _ *PipelineSnapshot) { j.Summary.RetryWaitMS = 0 }).want(t, holds)
	failed(0, func(_ *JobSnapshot, p *PipelineSnapshot) { p.Row.Permanent = true }).want(t, holds+"\n"+fails)
	failed(0, func(_ *JobSnapshot, p *PipelineSnapshot) { p.Failures.Panics = 4 }).want(t, holds+"\n"+fails)
	failed(0, func(j *JobSnapshot, _ *PipelineSnapshot) {
		j.Job.Status = state.DoingSavepoint
		j.Job.Desired = state.WantSavepoint
	}).want(t, fails)
}

func TestPipelineLeavesADrainingNodeFromACheckpoint(t *testing.T) {
	t.Parallel()
	on := func(since time.Duration, s state.PipelineStatus) *table {
		return facts().node("a").node("b", drained(since)).node("c").job("1", state.Running, placed(s, time.Minute/2)).
			says("1", "head", rpc.Running).says("1", "chain-0", rpc.Running)
	}
	f := on(time.Second, state.PipelineRunning).says("1", "chain-1", rpc.Running)
	f.want(t, "")
	for instance, specs := range DesiredTasks(f.Snapshot) {
		for _, s := range specs {
			if s.Move != (s.Role == rpc.Coordinator) {
				t.Errorf("%v: %s has Move = %v", instance, s.Role, s.Move)
			}
		}
	}
	f.says("1", "head", rpc.Finished, func(r *rpc.TaskReport) { r.Kind = record.Checkpoint })
	f.want(t, "1/1 is CANCELED: moved to other nodes: a node is draining MOVED")
	on(moveWithin+time.Second, state.PipelineRunning).says("1", "chain-1", rpc.Running).
		want(t, "1/1 is CANCELED: node b:5801 is draining: no checkpoint within 15s MOVED")
	on(time.Second, state.PipelineCreated).want(t, "1/1 is CANCELED: node b:5801 is draining: subtask 1 was not started there MOVED")
	facts().node("a").node("b", drained(time.Second)).node("c").job("1", state.Running, placed(state.PipelineCanceled, time.Second, falls(state.FailureHistory{Moved: 1, Last: state.ReasonMoved}))).
		want(t, "1/1 begins on a:5801 c:5801")
}

// Workers write state blobs and complete sinks only if the task requests it.
func TestTasksAreToldToUseStateBlobsAndToComplete(t *testing.T) {
	t.Parallel()
	f := facts().node("a").node("b").job("1", state.Running, placed(state.PipelineRunning, time.Second))
	desired := DesiredTasks(f.Snapshot)
	if len(desired) == 0 {
		t.Fatal("no tasks are desired")
	}
	for instance, specs := range desired {
		for _, s := range specs {
			if s.StateBlobs != (s.Role == rpc.Coordinator) || !s.Completes {
				t.Errorf("%v: %+v", instance, s)
			}
		}
	}
}

// P5: whatever makes no progress is ended in time.
func TestEveryTransientStateEnds(t *testing.T) {
	t.Parallel()
	since := func(d time.Duration) func(*JobSnapshot) { return func(j *JobSnapshot) { j.Since = time.Hour - d } }
	bound := func(j *JobSnapshot) { j.Summary.Pipelines[0].NodeBound = "LocalFile" }
	cancel := func(j *JobSnapshot) { j.Job.Desired = state.WantCancel }
	planning := func(j *JobSnapshot) { j.Summary, j.Planning = nil, true }
	facts().job("1", state.Initializing, planning, since(time.Minute)).want(t, "")
	facts().job("1", state.Initializing, planning, since(3*time.Minute)).
		want(t, "1 is FAILING within 1m30s planning took longer than 2m0s: a source or sink does not respond")
	facts().job("1", state.Initializing, planning, cancel).want(t, "1 is CANCELING within 2m0s")

	slow := func(ago time.Duration) *table {
		return facts().node("a").node("b").job("1", state.Running, placed(state.PipelineCreated, ago)).says("1", "head", rpc.Running).
			says("1", "chain-0", rpc.Starting, func(r *rpc.TaskReport) { r.Activity = "opening its reader" })
	}
	slow(startWithin-time.Second).want(t, "")
	slow(startWithin+time.Second).want(t, "1/1 is FAILED: no progress for 10m0s: subtask 0 on node a:5801 is STARTING, opening its reader; "+
		"subtask 1 on node b:5801 was not started; coordinator on node a:5801 is RUNNING FAILURE")

	// A task that does not stop is abandoned.
	hung := func(ago time.Duration) *table {
		return facts().node("a").node("b").job("1", state.Running, placed(state.PipelineFailed, ago, falls(state.FailureHistory{Failures: 1, Last: state.ReasonFailure}))).says("1", "chain-1", rpc.Running)
	}
	hung(abandonAfter-time.Second).want(t, "")
	hung(abandonAfter+time.Second).want(t, "1/1 begins on a:5801 b:5801")
	long := func(ago, lease time.Duration) *table { // a node that still holds a lease is not abandoned as soon
		f := hung(ago)
		f.Lease = lease
		return f
	}
	long(2*abandonAfter, 2*time.Minute).want(t, "")
	long(4*time.Minute+time.Second, 2*time.Minute).want(t, "1/1 begins on a:5801 b:5801")

	saving := func(d time.Duration) *table {
		return facts().node("a").job("1", state.DoingSavepoint, bound, since(d), placed(state.PipelineFailed, 2*time.Minute, func(p *PipelineSnapshot) {
			p.Placement = Placement{"head": {Node: "b", Incarnation: "b.1"}}
		}))
	}
	waits := "1 holds: waiting for node b: the job reads or writes files on it, and it is offline (all tasks of this pipeline run on one node: LocalFile)"
	saving(time.Minute).want(t, waits)
	saving(savepointWithin+time.Second).want(t, waits+"\n1 is FAILING within 1m30s the savepoint took longer than 10m0s; restore the job from its latest checkpoint (-r)")
}

func TestPlacementInDoubtKeepsItsSlots(t *testing.T) {
	t.Parallel()
	sent := Placement{"head": {Node: "a", Incarnation: "a.1", Addr: "a:5801"}, "chain-0": {Node: "a", Incarnation: "a.1", Addr: "a:5801"}, "chain-1": {Node: "a", Incarnation: "a.1", Addr: "a:5801"}}
	u := inDoubt{}
	u.note(Begin{JobID: "1", Pipeline: 1, Placement: sent}, state.ErrConflict, 0)
	if len(u) != 0 {
		t.Error("a refused write is open")
	}
	u.note(Begin{JobID: "1", Pipeline: 1, Placement: sent}, state.ErrUnknown, time.Hour-time.Second)
	f := facts().node("a", slots(4)).node("b", slots(9)).job("0", state.Running).job("1", state.Running)
	f.Jobs[1].InDoubt = u.of(f.Jobs[1], f.Now)
	f.want(t, "0/1 begins on b:5801\n1/1 begins on a:5801")
	if later := u.of(f.Jobs[1], f.Now+inDoubtFor); later != nil {
		t.Errorf("%v is in flight for ever", later)
	}
}

// Such a job must not crash the master.
func TestJobWithUnreadableRowsFails(t *testing.T) {
	t.Parallel()
	broken := func(j *JobSnapshot) {
		j.Summary = nil
		j.PlanErr = errors.New("the stored plan summary: broken")
	}
	cancel := func(j *JobSnapshot) { j.Job.Desired = state.WantCancel }
	fails := "1 is FAILING within 1m30s the stored plan summary: broken"
	for _, s := range []state.Status{state.Initializing, state.Created, state.Pending, state.Scheduled, state.Running, state.DoingSavepoint} {
		facts().node("a").job("1", s, broken).want(t, fails)
	}
	facts().node("a").job("1", state.Running, broken, cancel).want(t, fails) // its uncommitted work cannot be committed
	facts().node("a").job("1", state.Initializing, broken, cancel).want(t, "1 is CANCELING within 2m0s")
	facts().node("a").job("1", state.Failing, broken).want(t, "1 ends FAILED, forced false")
	facts().node("a").job("1", state.Canceling, broken).want(t, "1 ends CANCELED, forced false")
}

// Checkpoints of a canceled job are deleted, those of a failed job are not.
func TestJobStoppedBeforeItsStartKeepsItsCheckpoints(t *testing.T) {
	t.Parallel()
	desired := func(d state.Desired, from string) func(*JobSnapshot) {
		return func(j *JobSnapshot) { j.Job.Desired, j.Job.RestoredFrom = d, from }
	}
	for _, d := range []state.Desired{state.WantSavepoint, state.WantStop} {
		facts().node("a").job("1", state.Pending, desired(d, "latest")).want(t, "1 is FAILING within 1m30s stopped before it ran; its checkpoints are kept")
		facts().node("a").job("1", state.Pending, desired(d, "")).want(t, "1 is CANCELING within 2m0s")
	}
	facts().node("a").job("1", state.Pending, desired(state.WantCancel, "latest")).want(t, "1 is CANCELING within 2m0s")
}

// After a restart of all nodes the master may be ready long before the workers.
func TestNoJobIsRejectedWithoutWorkers(t *testing.T) {
	t.Parallel()
	master := func(n *NodeSnapshot) { n.Info.Role = "master" }
	waits := "1 holds: waiting for a worker: none is online\n2 holds: waiting for a worker: none is online"
	facts().job("1", state.Pending).job("2", state.Pending).want(t, waits)
	facts().node("m", master).node("a", silent(lease+1)).job("1", state.Pending).job("2", state.Pending).want(t, waits)
	facts().node("m", master).node("a", slots(1)).job("1", state.Pending).
		want(t, "1 is FAILING within 1m30s NoEnoughResourceException: no worker has enough capacity: 1 with fewer than 2 free slots")
}

// It may be lost, and would delay the job by a lease.
func TestDisconnectedWorkerIsChosenLast(t *testing.T) {
	t.Parallel()
	left := func(n *NodeSnapshot) { n.Disconnected = true }
	facts().node("a", left).node("b", slots(9)).job("1", state.Running).want(t, "1/1 begins on b:5801")
	facts().node("a", left).job("1", state.Running).want(t, "1/1 begins on a:5801")
}

// A job that needs tags no node has must not block later jobs.
func TestOnlyAJobWithoutCapacityBlocksTheQueue(t *testing.T) {
	t.Parallel()
	red := func(j *JobSnapshot) { j.Summary.Tags = map[string]string{"team": "red"} }
	two := func(nodes *table) *table {
		nodes.Wait = true
		return nodes.job("1", state.Pending, red).job("2", state.Pending)
	}
	team := tags(map[string]string{"team": "red"})
	two(facts().node("a")).want(t, "1 holds: no worker has enough capacity: 1 lacking the tags map[team:red]\n2 is RUNNING within 0s")
	two(facts().node("a").node("b", team, drained(time.Second))).
		want(t, "1 holds: no worker has enough capacity: 1 draining, 1 lacking the tags map[team:red]\n2 is RUNNING within 0s")
	two(facts().node("a").node("b", team, slots(7)).job("0", state.Pending, red)).
		want(t, "0 is RUNNING within 0s\n1 holds: no worker has enough capacity: 1 lacking the tags map[team:red], 1 with fewer than 1 free slots\n2 holds: waiting behind an earlier job")
	two(facts().node("a").node("b", team, memory(199)).job("0", state.Pending, red)).
		want(t, "0 is RUNNING within 0s\n1 holds: no worker has enough capacity: 1 lacking the tags map[team:red], 1 with less than 100 bytes of free memory (env memory.bytes)\n2 holds: waiting behind an earlier job")
}

// A short job waits for every write.
func TestPlannedJobStartsInOneWrite(t *testing.T) {
	t.Parallel()
	moves := func(f *table) (out []string) {
		for _, a := range Decide(f.Snapshot) {
			if m, ok := a.(Move); ok {
				out = append(out, fmt.Sprintf("%s %v %s, shape %v", m.JobID, m.Move.Via, m.Move.To, m.Move.Shape != ""))
				if !m.Move.Allows(f.Jobs[0].Job.Status) {
					t.Errorf("no way leads from %s by %v to %s", f.Jobs[0].Job.Status, m.Move.Via, m.Move.To)
				}
			}
		}
		return out
	}
	for _, c := range []struct {
		status state.Status
		nodes  *table
		want   string
	}{
		{state.Initializing, facts().node("a"), "[1 [CREATED PENDING] RUNNING, shape true]"},
		{state.Created, facts().node("a"), "[1 [PENDING] RUNNING, shape false]"},
		{state.Pending, facts().node("a"), "[1 [] RUNNING, shape false]"},
		{state.Initializing, facts().node("a", slots(1)), "[1 [CREATED] PENDING, shape true]"}, // to fail from there
		{state.Initializing, facts(), "[1 [CREATED] PENDING, shape true]"},
		{state.Created, facts(), "[1 [] PENDING, shape false]"},
		{state.Pending, facts(), "[]"},
	} {
		if got := fmt.Sprint(moves(c.nodes.job("1", c.status))); got != c.want {
			t.Errorf("%s: %s, want %s", c.status, got, c.want)
		}
	}
}

func TestJobWithoutSaveModesSkipsPreparation(t *testing.T) {
	t.Parallel()
	fresh := func(none bool) func(*JobSnapshot) {
		return func(j *JobSnapshot) {
			j.Summary.NoPrepare = none
			j.Pipelines = map[int]PipelineSnapshot{}
		}
	}
	facts().node("a").job("1", state.Running, fresh(true)).want(t, "1/1 begins on a:5801")
	facts().node("a").job("1", state.Running, fresh(false)).want(t, "1/0 begins on a:5801")
}

// Only a task that a node does not report may still be started by a request on its way.
func TestEndedTasksAreNotWaitedFor(t *testing.T) {
	t.Parallel()
	deaf := func(f *NodeSnapshot) { f.ObservedGeneration = 0 } // it does not know that the pipeline has finished
	ended := func(chain rpc.TaskState) *table {
		return facts().node("a", deaf).node("b", deaf).job("1", state.Running, placed(state.PipelineFinished, time.Second)).
			says("1", "head", rpc.Finished).says("1", "chain-0", rpc.Finished).says("1", "chain-1", chain)
	}
	ended(rpc.Finished).want(t, "1 ends FINISHED, forced false")
	ended(rpc.Running).want(t, "")
	unknown := ended(rpc.Finished)
	clear(unknown.Nodes["b"].Tasks)
	unknown.want(t, "")
}
