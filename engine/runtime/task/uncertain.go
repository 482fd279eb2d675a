package task

import (
	"context"
	"maps"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/reporting"
)

// A checkpoint at an uncertain record.Position stores the last certain one. It also notes which part of its counts follows that
// position, so that a restart, which reads these rows again, does not count them twice. See reporting.Rewind.

// uncertainReads has what the reader and the transforms had counted at the last certain position. They are concerned with one split
// at a time, so only its tables are listed.
type uncertainReads struct {
	active   bool             // the reader is at an uncertain position
	counters map[string]int64 // of the split's table, at the certain position
	counts   map[string]int64 // of the transforms, since that position
}

// advance moves a split to the end of a batch that the sinks have got.
func (c *Subtask) advance(s *plugin.Split, to record.Position) {
	if to.Uncertain {
		c.uncertain.active = true
		c.postponed.rule = c.cfg.Pipeline.Postponement(s.Table)
		return
	}
	s.At = to
	c.postponed.requested = false
	c.markCertain(s.Table)
}

// markCertain notes that the reader is at a certain position in a table.
func (c *Subtask) markCertain(table string) {
	if c.traits.Replayable {
		return
	}
	c.postponed.rule = plan.Postponement{}
	c.uncertain = uncertainReads{counters: c.reading.ofTable(table), counts: map[string]int64{}}
}

// uncertainCounts returns the part of the reader's counters and of the transforms' counts that follows the last certain position.
func (u uncertainReads) uncertainCounts(counters map[string]int64) map[string]int64 {
	if !u.active {
		return nil
	}
	since := maps.Clone(u.counts)
	for key, before := range u.counters {
		since[key] = counters[key] - before
	}
	return reporting.Uncertain(since)
}

// markCertain saves the counts of a table before its first rows after a certain position.
func (r *sinkRunner) markCertain(t *sinkTable) {
	if r.subtask.traits.Replayable || r.certain[t] != nil {
		return
	}
	if r.certain == nil {
		r.certain = map[*sinkTable]map[string]int64{}
	}
	r.certain[t] = r.countsOf(t)
}

// countsOf returns the counters and the counts of a table. Buffered rows count as written.
func (r *sinkRunner) countsOf(t *sinkTable) map[string]int64 {
	out := r.counters.ofTable(t.name)
	r.addCounts(out, t)
	buffered := t.unwritten - t.rejected.Load()
	out["SinkWriteCount#"+t.name] += buffered
	if len(r.subtask.cfg.Pipeline.Sinks) > 1 {
		out[reporting.CountKey(reporting.WrittenRows, r.stepOf(t))] += buffered
	}
	return out
}

// uncertainCounts returns the part of the runner's counts that follows the last certain position.
func (r *sinkRunner) uncertainCounts() (since map[string]int64) {
	for t, before := range r.certain {
		since = reporting.AddCounts(since, Since(r.countsOf(t), before))
	}
	return reporting.Uncertain(since)
}

// announceRows precedes the first rows that the sinks get in this attempt.
func (c *Subtask) announceRows(ctx context.Context) error {
	if c.announced {
		return nil
	}
	c.announced = true
	return reporting.NoteWriting(ctx, c.cfg.Pipeline, c.cfg.Task, c.cfg.OlderNodes)
}

// hasRecovered is checkpoint.Ack.Recovered for the open splits at a barrier.
func (c *Subtask) hasRecovered(splits []plugin.Split) bool {
	reader := c.reader.RecoveringReader
	return c.cfg.Task.Interrupted() && (reader == nil || reader.Recovered(splits))
}
