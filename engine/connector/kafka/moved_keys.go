package kafka

import (
	"bytes"
	"context"
	"fmt"
	"hash/maphash"
	"maps"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// Kafka orders the messages of a key only as long as the key stays in one partition. It moves if the topic gets more partitions, or if
// its bytes change, as with another type of a key column. A consumer may then apply an old change after a newer one.

var publishAnew = advice.Define("%s", advice.New("publish the table to a new topic, and fill an empty target from that").
	For(advice.Copy, "publish the tables under a new topic prefix with --restart, and copy those topics to empty tables"))

// maxPlacements limits the keys that a table remembers. Beyond it, the table keeps a sample of them.
const maxPlacements = 1 << 16

// placements remembers the partitions in which the readers of a table have seen keys. It is safe for concurrent use.
type placements struct {
	mu         sync.Mutex
	partitions map[uint64]int32 // by the hash of topic and key
	skipped    uint64           // hashes with one of these bits are not in the sample
	reported   bool
}

var keySeed = maphash.MakeSeed()

// findMoved returns the first of some messages whose key was in another partition. It returns only one for each table.
func (p *placements) findMoved(messages []plugin.Message) *plugin.Message {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.partitions == nil {
		p.partitions = map[uint64]int32{}
	}
	for i := 0; i < len(messages) && !p.reported; i++ {
		m := &messages[i]
		hash := maphash.Bytes(keySeed, keyValues(m.Key)) ^ maphash.String(keySeed, m.Topic)
		if len(m.Key) == 0 || hash&p.skipped != 0 {
			continue
		}
		if before, known := p.partitions[hash]; known && before != m.Partition {
			p.reported = true
			return m
		}
		p.partitions[hash] = m.Partition
		if len(p.partitions) > maxPlacements {
			p.skipped = p.skipped<<1 | 1
			maps.DeleteFunc(p.partitions, func(hash uint64, _ int32) bool { return hash&p.skipped != 0 })
		}
	}
	return nil
}

// keyValues returns a key without its embedded schema, or the number of its schema in a registry.
func keyValues(key []byte) []byte {
	const registryPrefix = 5
	if len(key) > registryPrefix && key[0] == 0 {
		return key[registryPrefix:]
	}
	if at := bytes.LastIndex(key, []byte(`},"payload":`)); at >= 0 {
		return key[at:]
	}
	return key
}

// reportMovedKeys looks at r.messages, if the targets replace rows by their key.
func (r *reader) reportMovedKeys(a *progress) {
	if a.table.placements == nil || !r.task.Overwrites {
		return
	}
	if m := a.table.placements.findMoved(r.messages); m != nil {
		r.task.ReportFor(a.table.schema.Table(), report.Difference{Code: report.ChangesMissed, Example: a.partition.at(m.Offset),
			Cause:  "the changes of a key are in several partitions, so an old change may replace a newer one",
			Remedy: publishAnew})
	}
}

// reportMovingKeys reports if the keys of a change stream go to other partitions than when the run first wrote to the topic.
func (e *encoding) reportMovingKeys(ctx context.Context) error {
	if !e.s.ordersByKey || e.task.Notes == nil {
		return nil
	}
	partitions := e.toTopic.partitions
	if inUse, known := e.s.topics.inUse.Load(e.s.topic); known {
		partitions = max(partitions, inUse.(int))
	}
	if partitions == e.checkedPartitions {
		return nil
	}
	placement := fmt.Sprint(partitions)
	for _, c := range e.s.columns.keySchema.Columns {
		if partitions > 1 {
			placement += " " + c.Name + " " + c.Type.Text()
		}
	}
	note := notekey.KeyPlacement(e.s.topic, e.s.table)
	first, err := e.task.Notes.Get(ctx, note)
	if err == nil && first == "" {
		first, err = placement, e.task.Notes.Set(ctx, note, placement)
	}
	if err != nil {
		return fmt.Errorf("remember the partitions of topic %s: %w", e.s.topic, err)
	}
	e.checkedPartitions = partitions
	if first != placement {
		e.task.ReportFor(e.s.table, report.Difference{Code: report.ChangesMissed, Example: "topic " + e.s.topic,
			Cause:  "the topic has more partitions or the table another key than before, so consumers may apply an old change after a newer one",
			Remedy: publishAnew})
	}
	return nil
}
