package worker

import (
	"fmt"
	"testing"
	"time"

	"seikan/engine/runtime/rpc"
)

// measured returns a worker with half a processor, and a function that lets a second pass in which it uses a part of that.
func measured() (w *Worker, second func(part float64)) {
	var used time.Duration
	now := time.Unix(1, 0)
	w = New(Config{CPU: CPU{Used: func() time.Duration { return used }, Limit: func() float64 { return 0.5 }}})
	return w, func(part float64) {
		now = now.Add(time.Second)
		used += time.Duration(part * float64(time.Second/2))
		w.cpu.measure(now)
		w.apportionWork()
	}
}

func TestWorkFollowsTheRowsAndNotTheWaiting(t *testing.T) {
	t.Parallel()
	type pace struct{ busy, bytes int64 } // in a second
	paces := []pace{{600_000, 20e6}, {600_000, 20e6}, {1_000_000, 200}, {0, 0}}
	w, second := measured()
	var tasks []*runningTask
	for i := range paces {
		tasks = append(tasks, &runningTask{state: rpc.Running})
		tasks[i].streaming.Store(true)
		w.tasks[rpc.TaskKey{Subtask: i}] = tasks[i]
	}
	for seconds := range int64(120) {
		for i, p := range paces {
			source := rpc.Load{Elapsed: seconds * 1e6, Busy: seconds * 1e6}
			tasks[i].effort.observe([]rpc.Load{source, {Busy: seconds * p.busy, BytesIn: seconds * p.bytes}})
		}
		second(1)
	}
	got := fmt.Sprint(w.cpu.isBusy(), w.cpu.percent, tasks[0].work, tasks[1].work, tasks[2].work, tasks[3].work)
	if want := "true 100 50 50 0 0"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnIdleNodeReportsNoChangeOfItsCPU(t *testing.T) {
	t.Parallel()
	w, second := measured()
	for i := range 600 {
		second(0.01 + 0.04*float64(i%2))
		if w.cpu.percent != 0 || w.cpu.isBusy() {
			t.Fatalf("after %d seconds, the node reports %d%%", i, w.cpu.percent)
		}
	}
}
