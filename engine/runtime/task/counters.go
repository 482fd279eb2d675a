package task

import (
	"cmp"
	"strings"
	"sync"
	"sync/atomic"

	"seikan/engine/record"
)

// Counters counts rows and bytes for each table.
type Counters struct {
	mu     sync.RWMutex
	tables map[string]*Counter
	parts  []*Counters
}

// Counter counts one table's rows and their size in memory. Read includes rows that are rejected, and Written only
// those that the target has accepted.
type Counter struct {
	Read, ReadBytes, Written, WrittenBytes, Dirty atomic.Int64
	readKinds, writtenKinds                       kindCounter
	notKept                                       atomic.Int64 // of Dirty
}

// kindCounter counts changes by kind. The two rows of an update count once.
type kindCounter struct{ inserts, updates, deletes atomic.Int64 }

func (k *kindCounter) add(b *record.Batch) {
	var rows [4]int64
	if b.Kinds == nil {
		rows[record.Insert] = int64(b.Rows())
	}
	for _, kind := range b.Kinds {
		rows[kind&3]++
	}
	k.inserts.Add(rows[record.Insert])
	k.updates.Add(rows[record.UpdateAfter])
	k.deletes.Add(rows[record.Delete])
}

// alwaysReported is how many of a Counter's fields Map returns even if they are zero.
const alwaysReported = 5

// NewCounters starts from a map that Map returned; nil for zero.
func NewCounters(restored map[string]int64) *Counters {
	c := &Counters{tables: map[string]*Counter{}}
	for key, n := range restored {
		name, table, _ := strings.Cut(key, "#")
		t := c.Table(table)
		for _, f := range t.fields() {
			if f.name == name {
				f.value.Store(n)
			}
		}
	}
	return c
}

// field is one number of a Counter, with its name in checkpoints and reports.
type field struct {
	name  string
	value *atomic.Int64
}

const counterFields = 12

func (t *Counter) fields() [counterFields]field {
	return [...]field{
		{"SourceReceivedCount", &t.Read},
		{"SourceReceivedBytes", &t.ReadBytes},
		{"SinkWriteCount", &t.Written},
		{"SinkWriteBytes", &t.WrittenBytes},
		{"DirtyCount", &t.Dirty},
		{"SourceInserts", &t.readKinds.inserts},
		{"SourceUpdates", &t.readKinds.updates},
		{"SourceDeletes", &t.readKinds.deletes},
		{"SinkInserts", &t.writtenKinds.inserts},
		{"SinkUpdates", &t.writtenKinds.updates},
		{"SinkDeletes", &t.writtenKinds.deletes},
		{"DirtyNotKept", &t.notKept},
	}
}

// Table returns the counter of a table.
func (c *Counters) Table(table string) *Counter {
	c.mu.RLock()
	t := c.tables[table]
	c.mu.RUnlock()
	if t != nil {
		return t
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	t = c.tables[table]
	if t == nil {
		t = &Counter{}
		c.tables[table] = t
	}
	return t
}

// Map returns every counter as "SourceReceivedCount#<table>", SeaTunnel's metric names.
func (c *Counters) Map() map[string]int64 {
	sums := map[string]*Counter{}
	c.addTo(sums)
	out := make(map[string]int64, len(sums)*alwaysReported)
	for table, t := range sums {
		for i, f := range t.fields() {
			if n := f.value.Load(); n != 0 || i < alwaysReported {
				out[f.name+"#"+table] = n
			}
		}
	}
	return out
}

// ofTable returns all counters of one table under the keys of Map, without those of the parts.
func (c *Counters) ofTable(table string) map[string]int64 {
	c.mu.RLock()
	t := cmp.Or(c.tables[table], &Counter{})
	c.mu.RUnlock()
	out := make(map[string]int64, counterFields)
	for _, f := range t.fields() {
		out[f.name+"#"+table] = f.value.Load()
	}
	return out
}

// addTo adds the counters and those of their parts to sums by table.
func (c *Counters) addTo(sums map[string]*Counter) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for table, t := range c.tables {
		sum := sums[table]
		if sum == nil {
			sum = &Counter{}
			sums[table] = sum
		}
		into := sum.fields()
		for i, f := range t.fields() {
			into[i].value.Add(f.value.Load())
		}
	}
	for _, p := range c.parts {
		p.addTo(sums)
	}
}

// reset goes back to what Map returned before.
func (c *Counters) reset(before map[string]int64) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for table, t := range c.tables {
		for _, f := range t.fields() {
			f.value.Store(before[f.name+"#"+table])
		}
	}
}

// part makes counters that are included in c.
func (c *Counters) part() *Counters {
	p := NewCounters(nil)
	c.include(p)
	return p
}

// include adds the counts of part to those of c.
func (c *Counters) include(part *Counters) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.parts = append(c.parts, part)
}

// Since returns how far counters have grown since before. They may be lower after a restart from an older
// checkpoint; that counts as zero.
func Since(counters, before map[string]int64) map[string]int64 {
	out := make(map[string]int64, len(counters))
	for key, n := range counters {
		out[key] = max(0, n-before[key])
	}
	return out
}

// Sum adds up the counter called name over all tables.
func Sum(counters map[string]int64, name string) int64 {
	var n int64
	for key, v := range counters {
		if k, _, _ := strings.Cut(key, "#"); k == name {
			n += v
		}
	}
	return n
}

// countKinds counts the changes of a batch once all nodes are upgraded: a release with format 2 takes any unknown
// counter for a row count.
func (c *Subtask) countKinds(k *kindCounter, b *record.Batch) {
	if c.cfg.Task.Completes {
		k.add(b)
	}
}
