package history

import (
	"context"
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/runtime/rpc"
)

func cpu() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkKeepHistory measures what a node spends on the history while 100 jobs run in a cluster of three: a checkpoint of each
// job every 10 seconds, and samples of all nodes. One iteration is a minute.
func BenchmarkKeepHistory(b *testing.B) {
	const jobs, nodes = 100, 3
	p := newPast(b, 0)
	j := p.rows(p.store)
	attempts := make([]state.Pipeline, jobs)
	for i := range attempts {
		id := fmt.Sprint(i)
		if _, err := j.CreateJob(b.Context(), state.Submit{ID: id, Name: "job " + id, Mode: "STREAMING", Text: "{}", TextFormat: "json"}, "s"+id); err != nil {
			b.Fatal(err)
		}
		for _, s := range []state.Status{state.Created, state.Pending, state.Running} {
			if _, err := j.SetStatus(b.Context(), id, nil, s); err != nil {
				b.Fatal(err)
			}
		}
		var err error
		if attempts[i], err = j.StartAttempt(b.Context(), id, 1); err != nil {
			b.Fatal(err)
		}
	}
	c := &copied{t: b, past: p, path: b.TempDir() + "/" + views.File}
	c.reopen()
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	c.Now = func() time.Time { return now }
	var rows int64
	tasks := func(node int) []rpc.TaskReport {
		var out []rpc.TaskReport
		for i := node; i < jobs; i += nodes {
			key := rpc.TaskKey{JobID: fmt.Sprint(i), Pipeline: 1, Attempt: 1, Role: rpc.Subtask}
			out = append(out, rpc.TaskReport{TaskKey: key, State: rpc.Running, Slots: 1,
				Counters: map[string]int64{"SourceReceivedCount#a": rows, "SourceReceivedBytes#a": rows, "SinkWriteCount#a": rows, "SinkWriteBytes#a": rows},
				Load:     []rpc.Load{{Vertex: 1, Elapsed: rows, RowsOut: rows}, {Vertex: 2, Elapsed: rows, RowsIn: rows, RowsOut: rows, QueueLimit: 1, Lag: 1}}})
		}
		return out
	}
	others := []*Sampler{{Node: "0"}, {Node: "1"}, {Node: "2"}}
	var waiting []views.Batch
	k := &Keeper{Copy: c.Copy, Log: c.Log, Now: c.Now, Kept: 400 * 24 * time.Hour, MetricsKept: 30 * 24 * time.Hour,
		Self:  func() views.Node { return views.Node{ID: "0"} },
		Nodes: func() []views.Node { return nil }, Collect: func(context.Context) ([]views.Batch, error) {
			out := waiting
			waiting = nil
			return out, nil
		},
		Totals: func(context.Context, TotalsRequest) (Totals, error) {
			out := map[string]map[string]int64{}
			for _, id := range c.LiveIDs() {
				out[id] = map[string]int64{"SourceReceivedCount#a": rows, "SourceReceivedBytes#a": rows, "SinkWriteCount#a": rows, "SinkWriteBytes#a": rows}
			}
			return Totals{Counters: out}, nil
		}}
	if err := k.Pass(b.Context()); err != nil {
		b.Fatal(err)
	}
	var spent time.Duration
	for b.Loop() {
		for s := range 60 {
			now = now.Add(time.Second)
			rows += 1000
			for i := s % 10; i < jobs; i += 10 {
				id := fmt.Sprint(i)
				cp, err := j.BeginCheckpoint(b.Context(), id, 1, attempts[i].Attempt, state.Periodic, 0)
				if err == nil {
					err = j.CompleteCheckpoint(b.Context(), cp.Key, state.Manifest{Name: "seikan/" + id + "/1/000000000001-1.manifest", Size: 1000, Settled: true})
				}
				if err == nil && cp.ID > 3 {
					err = j.DeleteCheckpoints(b.Context(), id, 1, []int64{cp.ID - 3})
				}
				if err != nil {
					b.Fatal(err)
				}
			}
			if s%5 == 4 {
				for i, o := range others {
					var batch views.Batch
					o.Sample(tasks(i), views.Usage{}, now.Truncate(step), now, s == 59, &batch)
					waiting = append(waiting, batch)
				}
			}
			before := cpu()
			if err := k.Pass(b.Context()); err != nil {
				b.Fatal(err)
			}
			spent += cpu() - before
		}
	}
	b.ReportMetric(100*spent.Seconds()/(60*float64(b.N)), "%core")
	size, err := os.Stat(c.path)
	if err == nil {
		b.ReportMetric(float64(size.Size())/float64(b.N), "file-bytes/op")
	}
}
