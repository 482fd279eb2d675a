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

// Lapsed says whether tasks must be stopped: a lease was held, and it expires so soon that there is just time
// to stop them. (Invariant 7: the master counts from receiving a report, the worker from sending it, and the
// master may place the tasks elsewhere once the lease has expired.)
func (r *Rules) Lapsed(now time.Time) bool { return !r.expires.IsZero() && !r.held(now) }

// Expires is when Lapsed becomes true unless the lease is renewed; zero before the first lease.
func (r *Rules) Expires() time.Time {
	if r.expires.IsZero() {
		return r.expires
	}
	return r.expires.Add(-r.length / 8)
}

func (r *Rules) held(now time.Time) bool { return now.Before(r.Expires()) }

// Accept takes in desired tasks that arrived at now and answer the report sent at sent, which is zero if
// unknown. apply is false if they come from a replaced master (Invariant 6) or a newer generation was applied
// already. lapsed says that the lease expired before they arrived: everything must be stopped, whatever is
// desired, because another node may run it by now. start says that a lease is held, without which nothing may
// be started.
func (r *Rules) Accept(o *rpc.DesiredTasks, sent, now time.Time) (apply, lapsed, start bool) {
	if o.Epoch < r.epoch || o.Epoch == r.epoch && o.Generation < r.generation {
		return false, false, false
	}
	lapsed = r.Lapsed(now)
	r.epoch, r.generation = o.Epoch, o.Generation
	if long := time.Duration(o.Lease) * time.Millisecond; long > 0 && !sent.IsZero() {
		r.length = long
		if u := sent.Add(long); u.After(r.expires) {
			r.expires = u
		}
	}
	return true, lapsed, r.held(now)
}

// Reconcile compares running tasks with the desired ones. A task that is known here is never started a second
// time, however it ended. It is forgotten once it has ended and is no longer desired.
func Reconcile[T interface{ Ended() bool }](here map[rpc.TaskKey]T, desired []rpc.TaskSpec) (start []rpc.TaskSpec, stop, forget []rpc.TaskKey) {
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
	return cmp.Or(cmp.Compare(a.JobID, b.JobID), cmp.Compare(a.Pipeline, b.Pipeline), cmp.Compare(a.Attempt, b.Attempt),
		cmp.Compare(a.Role, b.Role), cmp.Compare(a.Subtask, b.Subtask))
}
