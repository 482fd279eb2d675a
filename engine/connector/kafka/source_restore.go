package kafka

import (
	"context"
	"maps"
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
)

// matchSaved matches the tables to those of the checkpoint from which the job continues; blocks are their options. A table that is
// named after its topics keeps its name when they change, because splits, ledgers and uncommitted work of sinks are saved under it.
func (s *source) matchSaved(job plugin.Job, saved enumeratorState, entries []tables.Entry) error {
	if saved == nil {
		return nil
	}
	for i, t := range s.tables {
		if t.unnamed && saved[t.schema.Table()] == nil {
			switch names := s.formerNames(t, saved); len(names) {
			case 0:
			case 1:
				t.schema = t.schema.Named(record.TablePath{Table: names[0]})
			default:
				return entries[i].Own.Problem("topic", "a separate block for each topic", "the checkpoint has these topics in several tables: %q", names)
			}
		}
		topics := saved[t.schema.Table()]
		for _, topic := range slices.Sorted(maps.Keys(topics)) {
			if !t.reads(topic) && job.Log != nil {
				job.Log.Warn("the job file no longer names a topic, but the restored job still reads it; to leave it out, start a new job", "topic", topic)
			}
		}
		isNew := func(topic string) bool {
			_, ok := topics[topic]
			return !ok
		}
		if !s.streaming && (topics == nil || slices.ContainsFunc(t.topics, isNew)) {
			return entries[i].Own.Problem("topic", "the topics that the job started with", "a BATCH job cannot read other topics after a restore")
		}
	}
	return nil
}

// formerNames returns the saved tables that have topics of t and are no longer in the job.
func (s *source) formerNames(t *table, saved enumeratorState) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(saved)) {
		if s.find(name) == nil && slices.ContainsFunc(slices.Collect(maps.Keys(saved[name])), t.reads) {
			names = append(names, name)
		}
	}
	return names
}

// savedState returns the state of the checkpoint from which the job continues, or nil.
func savedState(ctx context.Context, job plugin.Job) (enumeratorState, error) {
	if job.Saved == nil {
		return nil, nil
	}
	state, err := job.Saved(ctx, job.Pipeline)
	if err != nil {
		return nil, err
	}
	return knownOf(state)
}
