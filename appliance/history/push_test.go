package history

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/runtime/rpc"
)

func subtask(elapsed time.Duration, sink rpc.Load) []rpc.TaskReport {
	sink.Vertex = 2
	sink.QueueLimit = 10
	sink.Elapsed = elapsed.Microseconds()
	key := rpc.TaskKey{JobID: "0", Pipeline: 1, Attempt: 1, Role: rpc.Subtask}
	return []rpc.TaskReport{{TaskKey: key, State: rpc.Running, Load: []rpc.Load{{Vertex: 1, Elapsed: sink.Elapsed}, sink}}}
}

func TestOnlyIdlePipelinesHaveNoRows(t *testing.T) {
	t.Parallel()
	sinks := map[string]rpc.Load{
		"idle": {Busy: 900, Lag: 3}, "one row": {RowsOut: 1}, "stuck": {Busy: 5e6}, "behind": {Lag: 60_000}, "queued": {Queue: 1},
	}
	for name, sink := range sinks {
		s := &Sampler{}
		now := time.Now()
		var b views.Batch
		s.Sample(subtask(step, rpc.Load{}), views.Usage{}, now, now, false, &views.Batch{})
		s.Sample(subtask(2*step, sink), views.Usage{}, now, now, true, &b)
		want := [3]int{2, 2, 1}
		if name == "idle" {
			want = [3]int{}
		}
		if got := [3]int{len(b.Measures[0].Jobs), len(b.Measures[1].Jobs), len(b.Tasks)}; got != want {
			t.Errorf("%s: the step, the minute and the tasks have %v rows, want %v", name, got, want)
		}
	}
}

func TestHoldersGetEachSampleOnceDespiteOutages(t *testing.T) {
	t.Parallel()
	files := map[string]*copied{"a": newCopied(t, 1), "b": newCopied(t, 1)}
	now := files["a"].past.now
	holders, life := []string{"a"}, "first"
	var unreachable, answerLost error
	p := &Pusher{Journal: &Journal{}, Log: files["a"].Log, Holders: func() []string { return holders }}
	p.Send = func(ctx context.Context, holder string, batches []views.Batch) (string, error) {
		if unreachable != nil {
			return "", unreachable
		}
		k := files[holder].keeper(&now)
		k.Collect = func(context.Context) ([]views.Batch, error) { return batches, nil }
		if err := k.Pass(ctx); err != nil {
			t.Error(err)
		}
		return life, answerLost
	}
	sampler := &Sampler{Node: "n9"}
	var rows int64
	oneRow := func(after time.Duration) {
		now = now.Add(after)
		rows++
		var b views.Batch
		sampler.Sample(subtask(time.Duration(rows)*step, rpc.Load{RowsOut: rows}), views.Usage{}, now, now, false, &b)
		p.Journal.add(b, now)
		p.push(t.Context(), now)
		p.sending.Wait()
	}
	const total = "SELECT sum(rows_out) FROM metrics_5s"
	answerLost = errInjected
	oneRow(step)
	unreachable = errInjected
	oneRow(step)
	oneRow(2 * journalKept)
	unreachable, answerLost = nil, nil
	holders = []string{"a", "b"}
	oneRow(step)
	files["a"].expect(total, "4")
	files["b"].expect(total, "4")

	oneRow(step)
	files["b"], life = newCopied(t, 1), "second" // it gets the last minutes again, and older rows from another holder
	oneRow(step)
	files["a"].expect(total, "6")
	files["b"].expect(total, "4")
}

func TestAHolderAdoptsWhatOnlyAnotherNodeHas(t *testing.T) {
	t.Parallel()
	holder, leaving := newCopied(t, 1), newCopied(t, 1)
	leaving.past.ended("older", state.Finished)
	leaving.pass()
	now := leaving.past.now.Add(time.Hour)
	k := holder.keeper(&now)
	k.Gap = &Gap{Log: k.Log, Now: k.Now, Others: func(context.Context) (map[string]Coverage, bool) { return nil, true }}
	k.Gap.Fetch = func(ctx context.Context, node string, since, until time.Time) (string, error) {
		part := filepath.Join(t.TempDir(), "part")
		return part, views.Extract(ctx, node, part, "1.2.3", since, until)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- k.Run(ctx) }()
	wait.For(t, "the holder lacks nothing", k.Complete)
	if k.Adopt(ctx, leaving.path+".missing", time.Time{}, now) == nil {
		t.Error("a history that cannot be read counts as adopted")
	}
	succeed(t, k.Adopt(ctx, leaving.path, time.Time{}, now))
	holder.expect("SELECT job_id FROM job_runs ORDER BY 1", "0", "older")
	stop()
	succeed(t, <-ended)
}

func TestAMinuteAddsUpTheProcessesOfANodeByRun(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 1)
	c.pass()
	now := c.past.now.Truncate(minute).Add(minute)
	restored := views.Run{StartKey: views.StartKey{JobID: "0", StartNo: 2}, JobKey: "0", SubmitMS: now.UnixMilli() + 1}
	succeed(t, c.To.Put(t.Context(), views.Batch{Runs: []views.Run{restored}}))
	sendTwice := func(_ context.Context, _ string, batches []views.Batch) (string, error) {
		return "", errors.Join(c.To.Put(t.Context(), batches[0]), c.To.Put(t.Context(), batches[0]))
	}
	for _, run := range []int64{1, 2, 2} {
		tasks := subtask(step, rpc.Load{RowsOut: 10})
		tasks[0].RunNo = run
		tasks[0].Counters = map[string]int64{"SinkWriteCount#a": 10}
		r := &Recorder{Sampler: &Sampler{Node: "n9"}, Tasks: func() []rpc.TaskReport { return tasks }}
		r.Usage = func() views.Usage { return views.Usage{} }
		r.Step(now)
		r.Flush(t.Context(), &Pusher{Journal: &Journal{}, Log: c.Log, Holders: func() []string { return []string{"a"} }, Send: sendTwice}, now)
		now = now.Add(step)
	}
	c.expect("SELECT sum(rows_out) FROM metrics_1m GROUP BY run_id ORDER BY run_id", "10", "20")
	c.expect("SELECT rows_out FROM node_metrics_1m", "30")
}
