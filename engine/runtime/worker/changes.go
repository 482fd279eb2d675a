package worker

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"seikan/engine/runtime/rpc"
)

// nextReport makes the next report of a session. Unless sample is set, it looks only at the tasks whose state has changed.
func (w *Worker) nextReport(s *session, sample bool) *rpc.Report {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refreshVolumes()
	if w.cpu.measure(w.now()) {
		w.apportionWork()
	}
	rules := w.lease.current()
	r := &rpc.Report{
		Seq:                s.next(w.now()),
		Epoch:              rules.Epoch(),
		ObservedGeneration: rules.ObservedGeneration(),
		Volumes:            maps.Clone(w.volumes.names),
		Changes:            true,
		Partial:            s.answered,
	}
	if node := w.nodeInfo(); !r.Partial || !reflect.DeepEqual(node, s.node) {
		r.Node = node
		s.node = node
	}
	if !r.Partial {
		clear(s.reported)
	}
	for key, sent := range s.reported {
		if w.tasks[key] != sent.task {
			r.Gone = append(r.Gone, key)
			delete(s.reported, key)
		}
	}
	allEnded := true
	for key, t := range w.tasks {
		sent := s.reported[key]
		if sent == nil {
			sent = &sentTask{task: t}
			s.reported[key] = sent
		}
		if sent.needsLook(sample) {
			if change, differs := sent.update(t.sample(sample)); differs {
				r.Tasks = append(r.Tasks, change)
			}
		}
		allEnded = allEnded && sent.last.State.Ended()
	}
	w.awaitAnswer(s, allEnded)
	return r
}

// nodeInfo returns the present state of the node; w.mu is held.
func (w *Worker) nodeInfo() rpc.NodeInfo {
	node := w.cfg.Info()
	node.Draining = node.Draining || w.draining
	node.Volumes = true
	node.Busy = w.cpu.isBusy()
	node.Millicores = int(1000 * w.cpu.limit)
	node.CPU = w.cpu.percent
	return node
}

// sentTask is what a session has sent about a task.
type sentTask struct {
	task    *runningTask
	last    rpc.TaskReport
	moves   int // runningTask.moves at the last look
	skipped int // samples since then
}

// restingSamples is how many samples leave out a task that rests. New rows end the rest at once, so only gauges are late.
const restingSamples = 4

// needsLook reports whether a report must look at the task.
func (s *sentTask) needsLook(sample bool) bool {
	if s.task.currentState() != s.last.State {
		return true
	}
	if !sample {
		return false
	}
	moves, current := s.task.pulse()
	rested := s.last.Idle || s.last.CurrentCheckpoint != 0
	if rested && moves == s.moves && current == s.last.CurrentCheckpoint && s.skipped < restingSamples {
		s.skipped++
		return false
	}
	s.moves = moves
	s.skipped = 0
	return true
}

// pulse returns what changes as soon as a subtask or a coordinator ends its rest, at a fraction of the cost of a report.
func (r *runningTask) pulse() (moves int, currentCheckpoint int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.coordinator != nil {
		return 0, r.coordinator.CurrentCheckpoint()
	}
	if r.subtask != nil {
		r.count()
	}
	return r.moves, 0
}

// count brings the counters of a subtask up to date; r.mu is held.
func (r *runningTask) count() {
	if moved := r.counters.Changed(&r.seen); len(moved) > 0 {
		r.counted = rpc.MergeCounters(r.counted, moved)
		r.moves++
	}
}

// update returns what to send for the task's present report, and whether the master needs it.
func (s *sentTask) update(now rpc.TaskReport) (change rpc.TaskReport, differs bool) {
	change, differs = now.Since(s.last)
	working := len(now.Load) > 0 && !now.Idle
	differs = differs || working || !slices.EqualFunc(now.Load, s.last.Load, sameGauges) || !sameProgress(now.Progress, s.last.Progress)
	if differs {
		s.last = now
	}
	return change, differs
}

// lagTolerance is the change of an idle task's lag, in milliseconds, that is not worth a report.
const lagTolerance = 1000

func sameLag(a, b int64) bool { return max(a-b, b-a) < lagTolerance }

// sameGauges compares the loads of a vertex without their times, which always grow.
func sameGauges(a, b rpc.Load) bool {
	return a.Queue == b.Queue && a.Stalled == b.Stalled && a.Log == b.Log && sameLag(a.Lag, b.Lag)
}

// sameProgress ignores Writes.Quiet, which the master continues by itself.
func sameProgress(a, b *rpc.Progress) bool {
	if a == nil || b == nil {
		return a == b
	}
	if !sameLag(a.Unread, b.Unread) || !maps.Equal(a.Tables, b.Tables) {
		return false
	}
	if a.Writes == nil || b.Writes == nil {
		return a.Writes == b.Writes
	}
	return a.Writes.Seen == b.Writes.Seen && maps.Equal(a.Writes.Recent, b.Writes.Recent)
}

// idleAfter is longer than the window of the master's rates, so that they have fallen to zero.
const idleAfter = 6 * time.Second

// idleness finds out from the samples of a subtask's load whether the subtask is idle.
type idleness struct {
	previous []rpc.Load
	active   int64 // rpc.Load.Elapsed when it last had rows or work
}

// observe takes the next sample, and returns rpc.TaskReport.Idle.
func (i *idleness) observe(load []rpc.Load, streaming bool) bool {
	if len(load) == 0 {
		return false
	}
	if streaming { // the source may wait for rows inside a poll, which is no work
		load = slices.Clone(load)
		load[0].Busy = 0
	}
	if !slices.EqualFunc(i.previous, load, hasRested) {
		i.active = load[0].Elapsed
	}
	i.previous = load
	return load[0].Elapsed-i.active >= idleAfter.Microseconds()
}

// hasRested reports whether a vertex has had no rows between two samples, and has mostly waited for some.
func hasRested(before, now rpc.Load) bool {
	hasRows := now.RowsIn != before.RowsIn || now.RowsOut != before.RowsOut || now.QueueRows > 0
	worked := now.Busy - before.Busy + now.Backpressured - before.Backpressured
	return !hasRows && 2*worked <= now.Elapsed-before.Elapsed
}

// sample returns the task's report, with its load if asked; Worker.mu is held.
func (r *runningTask) sample(withLoad bool) rpc.TaskReport {
	out := r.report()
	if withLoad && out.State == rpc.Running {
		out.Load = r.load()
		out.Progress = r.progress()
		out.Idle = r.idleness.observe(out.Load, r.streaming.Load())
		r.effort.observe(out.Load)
	}
	if out.Idle {
		r.effort.average = 0
		r.work = 0
	}
	out.Work = r.work
	return out
}
