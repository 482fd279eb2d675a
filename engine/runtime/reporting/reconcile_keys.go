package reporting

import (
	"slices"
	"sync"
	"sync/atomic"

	"seikan/engine/plan"
	"seikan/engine/plugin"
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
	fields   fieldSet
}

func (s *KeySets) of(d *plan.Destination) *targetKeys {
	keys, _ := s.targets.LoadOrStore(d.ID, &targetKeys{free: &s.free, attempts: map[int]int64{}})
	return keys.(*targetKeys)
}

// add adds keys that an attempt of a pipeline writes. A restart empties the set, because it writes some rows again.
func (t *targetKeys) add(pipeline int, attempt int64, keys BatchKeys) (found tally) {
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

// MayRepeatKeys reports whether rows of a table may replace each other in its target.
func MayRepeatKeys(t plan.SinkTable) bool { return len(t.ReplacingKey) > 0 && !t.Destination.Distinct }

// Observed is what the comparison must know about the batches that one writer of a table has got in this attempt. The zero value
// does not look for repeated keys. It is not safe for concurrent use.
type Observed struct {
	tally tally
	keys  *targetKeys // nil unless repeated keys are looked for
}

// WatchKeys makes Observe look for keys that a destination has got before.
func (o *Observed) WatchKeys(sets *KeySets, d *plan.Destination) { o.keys = sets.of(d) }

// Observe counts a batch that a task writes to a table. It overwrites buffer, which the tables of one goroutine may share.
func (o *Observed) Observe(task *plugin.Task, planned *plan.SinkTable, b *record.Batch, buffer *BatchKeys) {
	if planned.Destination == nil || b.Rows() == 0 {
		return
	}
	if slices.ContainsFunc(b.Kinds, func(kind record.RowKind) bool { return kind != record.Insert }) {
		o.tally.Changes++
		o.keys = nil
	}
	if o.keys == nil {
		return
	}
	buffer.read(b, planned.ReplacingKey)
	o.tally.add(o.keys.add(task.Pipeline, task.Attempt, *buffer))
	o.tally.keysChecked += int64(b.Rows())
	if planned.MergesFields() {
		o.tally.disjoint += o.keys.addFields(b, planned.ReplacingKey, *buffer)
	}
}

// AddTo adds what Observe has counted to the counts of a checkpoint.Account. rejected is the number of rows that the writer has
// rejected.
func (o *Observed) AddTo(counts map[string]int64, step plan.Step, rejected int64) {
	if o.tally == (tally{}) {
		return
	}
	observed := o.tally
	observed.keysRejected = rejected
	for name, n := range observed.counts() {
		counts[CountKey(name, step)] = *n
	}
}

// counts returns the fields of a tally by their names in checkpoint.Account, which has Written already.
func (t *tally) counts() map[string]*int64 {
	return map[string]*int64{
		"changes":        &t.Changes,
		"disjoint_rows":  &t.disjoint,
		"key_sets":       &t.keySets,
		"keys_checked":   &t.keysChecked,
		"keys_forgotten": &t.keysForgotten,
		"keys_repeated":  &t.keysRepeated,
		"keys_rejected":  &t.keysRejected,
	}
}
