package master

import (
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/record"
	"seikan/engine/runtime/rpc"
)

// after lets time pass, while the nodes that are not dead report.
func (t *table) after(d time.Duration) *table {
	t.Now += d
	for id, n := range t.Nodes {
		if !n.Dead {
			n.Heard = t.Now
			t.Nodes[id] = n
		}
	}
	if t.Balance != nil {
		t.Balance.observe(t.Snapshot)
	}
	return t
}

// joined has four jobs on a, and b has just joined.
func joined() *table {
	f := facts().node("a").start(1, 1, 1, 1).node("b")
	f.Balance = newBalance(usualBalanceTimes)
	return f.after(0)
}

// answers makes the coordinator of a job answer its desired task: with its last checkpoint, or else with a reason.
func (t *table) answers(job, abandoned string) *table {
	return t.says(job, "head", rpc.Running, func(r *rpc.TaskReport) {
		for _, specs := range DesiredTasks(t.Snapshot) {
			for _, spec := range specs {
				if spec.TaskKey == r.TaskKey {
					r.Rebalance = spec.Rebalance
				}
			}
		}
		r.Abandoned, r.Movable = abandoned, true
		if abandoned == "" {
			r.State, r.Kind = rpc.Finished, record.Checkpoint
		}
	})
}

func TestPipelinesMoveOneAtATimeOnceTheWorkersAreStable(t *testing.T) {
	t.Parallel()
	f := joined()
	f.after(29*time.Second).want(t, "")
	f.after(time.Second).want(t, "0/1 moves to b:5801")
	f.step().after(10*time.Second).want(t, "")
	f.answers("0", "").want(t, "0/1 is CANCELED: moved to balance the cluster, from a:5801 to b:5801 MOVED")
	f.step().want(t, "0/1 begins on b:5801")
	f.step().want(t, "")
	f.after(2*time.Second).want(t, "1/1 moves to b:5801")
	f.step().answers("1", "").step().step().after(time.Minute).want(t, "")

	f.Jobs = f.Jobs[:2] // those on a end
	f.node("a").after(8*time.Minute).want(t, "")
	f.after(time.Minute).want(t, "0/1 moves to a:5801")
}

func TestPipelinesThatMustStayAreNotMoved(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*table, *JobSnapshot){
		"batch":           func(_ *table, j *JobSnapshot) { j.Job.Mode = "BATCH" },
		"local files":     func(_ *table, j *JobSnapshot) { j.Summary.Pipelines[0].NodeBound = "LocalFile" },
		"bound":           func(_ *table, j *JobSnapshot) { j.Summary.Binding = &Binding{} },
		"no key":          func(_ *table, j *JobSnapshot) { j.Missing.Detail = "the cluster key" },
		"not movable":     func(f *table, j *JobSnapshot) { f.says(j.Job.ID, "head", rpc.Running) },
		"no memory there": func(f *table, _ *JobSnapshot) { f.node("b", memory(99)) },
		"other checkpoints": func(f *table, _ *JobSnapshot) {
			f.node("b", func(n *NodeSnapshot) { n.Info.CheckpointFolder = "its own" })
		},
		"turned off": func(f *table, _ *JobSnapshot) { f.Balance = nil },
	} {
		t.Run(name, func(t *testing.T) {
			f := joined().after(time.Minute)
			for i := range f.Jobs {
				change(f, &f.Jobs[i])
			}
			f.want(t, "")
		})
	}
}

func TestAFailedCheckpointAbandonsTheMoveWithBackoff(t *testing.T) {
	t.Parallel()
	f := joined().after(time.Minute).step()
	f.answers("0", "the storage is full").want(t, "0/1 stays: the storage is full")
	f.step().after(29*time.Second).want(t, "")
	f.after(time.Second).want(t, "1/1 moves to b:5801")
	f.step().after(3*time.Minute).want(t, "1/1 stays: its coordinator did not answer")
	f.step().after(59*time.Second).want(t, "")
	f.after(time.Second).want(t, "2/1 moves to b:5801")
}

func TestAPipelineThatFailsOnItsNewNodeReturns(t *testing.T) {
	t.Parallel()
	denied := func(r *rpc.TaskReport) { r.Error, r.Permanent = "no pg_hba.conf entry", true }
	f := joined().after(time.Minute).step().answers("0", "").step()
	f.Balance = nil // as for a new master
	f.step().says("0", "chain-0", rpc.Failed, denied).
		want(t, "0/1 stays: it failed on node b:5801 and returns to where it ran\n0/1 is FAILED: no pg_hba.conf entry MOVED")
	f.step().want(t, "0/1 begins on a:5801")
	f.step().says("0", "chain-0", rpc.Failed, denied).want(t, "0/1 is FAILED: no pg_hba.conf entry FAILURE")
}

func TestStreamingPipelinesWaitForANodeThatAnnouncesItsReturn(t *testing.T) {
	t.Parallel()
	stopped := func(announced bool) *table {
		f := facts().node("b").start(1).node("a")
		f.node("b", drained(0), func(n *NodeSnapshot) { n.Info.Restarting = announced })
		return f.says("0", "chain-0", rpc.Finished).answers("0", "").step()
	}
	returned := func(n *NodeSnapshot) { n.Info.Incarnation = "b.2" }
	mounting := func(n *NodeSnapshot) { n.Info.Waits = "the checkpoint directory" }
	const moves = "0/1 begins on a:5801"
	stopped(true).after(10*time.Second).want(t, "")
	stopped(true).node("b", returned, mounting).want(t, "")
	stopped(true).node("b", returned).want(t, "0/1 begins on b:5801")
	stopped(true).after(11*time.Second).want(t, moves)
	stopped(false).want(t, moves)

	files := stopped(true).node("b", returned, func(n *NodeSnapshot) { n.Info.Volumes = true })
	files.Jobs[0].Summary.Pipelines[0] = PipelineSummary{ID: 1, Parallelism: 1, NodeBound: "LocalFile", Paths: []string{"/data"}}
	files.want(t, "")

	batch := stopped(true)
	batch.Jobs[0].Job.Mode = "BATCH"
	batch.want(t, moves)
	stopping := stopped(true)
	stopping.Jobs[0].Job.Status, stopping.Jobs[0].Job.Desired = state.DoingSavepoint, state.WantSavepoint
	stopping.want(t, moves)
}
