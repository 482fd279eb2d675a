package worker

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"seikan/engine/runtime/rpc"
)

// Rules decide whether a worker may act on the desired tasks it receives. They are pure, so that the cluster
// simulation runs the same code. Times are on the worker's monotonic clock.
type Rules struct {
	epoch      int64
	generation uint64
	expires    time.Time
	length     time.Duration
}

// Epoch is the highest epoch seen.
func (r *Rules) Epoch() int64 { return r.epoch }

// ObservedGeneration is the newest generation of desired tasks applied in Epoch.
func (r *Rules) ObservedGeneration() uint64 { return r.generation }

// Lease is the length of the lease, 0 before the first one.
func (r *Rules) Lease() time.Duration { return r.length }

// Lapsed reports whether tasks must be stopped: a lease was held, and it expires so soon that there is just time
// to stop them. (Invariant 7: the master counts from receiving a report, the worker from sending it, and the
// master may place the tasks elsewhere once the lease has expired.)
func (r *Rules) Lapsed(now time.Time) bool { return !r.expires.IsZero() && !r.held(now) }

// Expires is when Lapsed becomes true unless the lease is renewed; zero before the first lease.
func (r *Rules) Expires() time.Time {
	if r.expires.IsZero() {
		return r.expires
	}
	timeToStop := r.length / 8
	return r.expires.Add(-timeToStop)
}

func (r *Rules) held(now time.Time) bool { return now.Before(r.Expires()) }

// Accept takes in desired tasks that arrived at now and answer the report sent at sent, which is zero if unknown.
//
//   - apply is false if they come from a replaced master (Invariant 6), or a newer generation was applied already.
//   - lapsed reports that the lease expired before they arrived. All tasks must then be stopped, even desired ones,
//     because another node may run them by now.
//   - start reports that a lease is held, without which nothing may be started.
func (r *Rules) Accept(desired *rpc.DesiredTasks, sent, now time.Time) (apply, lapsed, start bool) {
	deposed := desired.Epoch < r.epoch
	overtaken := desired.Epoch == r.epoch && desired.Generation < r.generation
	if deposed || overtaken {
		return false, false, false
	}
	lapsed = r.Lapsed(now)
	r.epoch = desired.Epoch
	r.generation = desired.Generation
	if length := time.Duration(desired.Lease) * time.Millisecond; length > 0 && !sent.IsZero() {
		r.length = length
		if expires := sent.Add(length); expires.After(r.expires) {
			r.expires = expires
		}
	}
	return true, lapsed, r.held(now)
}

// Reconcile compares running tasks with the desired ones. A task that is known here is never started a second
// time, however it ended. It is forgotten once it has ended and is no longer desired.
func Reconcile[T interface{ Ended() bool }](
	here map[rpc.TaskKey]T, desired []rpc.TaskSpec,
) (start []rpc.TaskSpec, stop, forget []rpc.TaskKey) {
	named := make(map[rpc.TaskKey]bool, len(desired))
	for _, s := range desired {
		named[s.TaskKey] = true
		if _, ok := here[s.TaskKey]; !ok {
			start = append(start, s)
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(here), compareKeys) {
		switch {
		case named[key]:
		case here[key].Ended():
			forget = append(forget, key)
		default:
			stop = append(stop, key)
		}
	}
	return start, stop, forget
}

func compareKeys(a, b rpc.TaskKey) int {
	return cmp.Or(
		cmp.Compare(a.JobID, b.JobID),
		cmp.Compare(a.Pipeline, b.Pipeline),
		cmp.Compare(a.Attempt, b.Attempt),
		cmp.Compare(a.Role, b.Role),
		cmp.Compare(a.Subtask, b.Subtask),
	)
}
