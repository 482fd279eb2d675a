package task

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"seikan/engine/plan"
	"seikan/engine/record"
)

// KeySets has the keys that the subtasks of a job on one node have written to targets that are not counted.
type KeySets struct {
	free    atomic.Int64 // bytes
	targets sync.Map     // *targetKeys by plan.Destination.ID
}

// NewKeySets returns empty sets.
func NewKeySets() *KeySets {
	sets := &KeySets{}
	sets.free.Store(keyMemory)
	return sets
}

// targetKeys has the keys of one target.
type targetKeys struct {
	free *atomic.Int64

	mu       sync.Mutex
	set      keySet
	attempts map[int]int64 // by pipeline, the newest attempt that has added keys
}

func (s *KeySets) of(d *plan.Destination) *targetKeys {
	keys, _ := s.targets.LoadOrStore(d.ID, &targetKeys{free: &s.free, attempts: map[int]int64{}})
	return keys.(*targetKeys)
}

// add adds keys that an attempt of a pipeline writes. A restart empties the set, because it writes some rows again.
func (t *targetKeys) add(pipeline int, attempt int64, keys batchKeys) (found tally) {
	t.mu.Lock()
	defer t.mu.Unlock()
	newest, known := t.attempts[pipeline]
	if attempt < newest { // the subtask is about to be stopped
		return found
	}
	if known && attempt > newest {
		t.set.clear(t.free)
	}
	if !known || attempt > newest {
		t.attempts[pipeline] = attempt
		found.keySets = 1
	}
	found.keysRepeated, found.keysForgotten = t.set.add(keys, t.free)
	return found
}

// mayRepeatKeys reports whether rows of a table may replace each other in its target.
func mayRepeatKeys(t plan.SinkTable) bool { return len(t.ReplacingKey) > 0 && !t.Destination.Distinct }

// watchKeys makes the runners look for repeated keys in the targets that will not be counted.
func (c *Subtask) watchKeys(ctx context.Context) {
	if c.cfg.Keys == nil {
		return
	}
	starts := sync.OnceValue(func() targetStarts { return loadStarts(ctx, c.cfg.Task) })
	for _, r := range slices.Concat(c.runners...) {
		for _, t := range r.node.Tables {
			if mayRepeatKeys(t) && !starts()[t.Destination.ID].Empty {
				r.tables[t.Table].keys = c.cfg.Keys.of(t.Destination)
			}
		}
	}
}

// observe counts what the comparison must know about a batch for a table.
func (r *sinkRunner) observe(t *sinkTable, b *record.Batch) {
	planned := &r.node.Tables[t.position]
	if planned.Destination == nil || b.Rows() == 0 {
		return
	}
	if slices.ContainsFunc(b.Kinds, func(kind record.RowKind) bool { return kind != record.Insert }) {
		t.observed.Changes++
		t.keys = nil
	}
	if t.keys == nil {
		return
	}
	task := &r.subtask.cfg.Task
	r.batchKeys.read(b, planned.ReplacingKey)
	t.observed.add(t.keys.add(task.Pipeline, task.Attempt, r.batchKeys))
	t.observed.keysChecked += int64(b.Rows())
}

// observedCounts returns what observe has counted, for checkpoint.Account.
func (r *sinkRunner) observedCounts() map[string]int64 {
	counts := map[string]int64{}
	for name, t := range r.tables {
		observed := t.observed
		if observed == (tally{}) {
			continue
		}
		observed.keysRejected = t.counter.Dirty.Load()
		step := plan.Step{Vertex: r.subtask.cfg.Pipeline.SinkVertex(r.index), Table: name}
		for count, n := range observed.counts() {
			counts[countKey(count, step)] = *n
		}
	}
	return counts
}

// counts returns the fields of a tally by their names in checkpoint.Account, which has Written already.
func (t *tally) counts() map[string]*int64 {
	return map[string]*int64{
		"changes":        &t.Changes,
		"key_sets":       &t.keySets,
		"keys_checked":   &t.keysChecked,
		"keys_forgotten": &t.keysForgotten,
		"keys_repeated":  &t.keysRepeated,
		"keys_rejected":  &t.keysRejected,
	}
}
