package task

import (
	"slices"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/rpc"
)

// tableSplits counts the splits of one table that an attempt knows.
type tableSplits struct {
	open  int   // not read to their end
	rows  int64 // estimate of all
	read  int64 // rows of the splits that are read to their end
	began time.Time
}

// countSplit notes a split that is to be read; e.mu is held.
func (e *Enumeration) countSplit(s plugin.Split) {
	e.total.add(s)
	t := e.tables[s.Table]
	if t == nil {
		t = &tableSplits{}
		e.tables[s.Table] = t
	}
	t.open++
	t.rows += s.Rows
	e.dividing = s.Table
}

// countFinished notes the end of a split; e.mu is held.
func (e *Enumeration) countFinished(s plugin.Split, end record.Position) {
	e.finished.add(s)
	if s.Table == "" {
		e.logRead = time.Now()
	}
	e.tables[s.Table].open--
	e.tables[s.Table].read += end.Rows
}

// copiedTable returns the table that a split copies, or false if the split has no end. The caller passes the source's
// traits, which may take as long to compute as there are tables.
func copiedTable(source *plan.SourceNode, traits plugin.SourceTraits, ofSplit string) (name string, ok bool) {
	switch {
	case traits.Resyncs:
		return ofSplit, ofSplit != "" // the other splits are of the log
	case len(source.Tables) == 1:
		return source.Tables[0].Table(), !traits.Unbounded
	default:
		return ofSplit, !traits.Unbounded
	}
}

// TableProgress returns the tables that have yet to be copied, or nil before Prepare.
func (pc *PipelineCoordinator) TableProgress() *rpc.Progress {
	pc.mu.Lock()
	e := pc.enumeration
	pc.mu.Unlock()
	if e == nil {
		return nil
	}
	source := pc.cfg.Pipeline.Source
	out := &rpc.Progress{}
	traits := pc.traits
	e.mu.Lock()
	defer e.mu.Unlock()
	for key, t := range e.tables {
		if pending := t.open > 0 || (key == e.dividing && !e.done); !pending {
			continue
		}
		name, copied := copiedTable(source, traits, key)
		if !copied {
			continue
		}
		p := rpc.TableProgress{Pending: true, Estimate: t.rows, Copied: t.read}
		if !t.began.IsZero() {
			p.Copying = max(1, time.Since(t.began).Milliseconds())
		}
		out.AddTable(name, p)
	}
	log := e.tables[""] // the splits of a log have no table
	awaitsHandover := len(e.handover.found) > 0 && e.open == 0
	logUnread := log == nil || log.open == 0 || awaitsHandover
	if logUnread && !e.done && e.reports.following() {
		out.Unread = time.Since(e.logRead).Milliseconds()
	}
	firstCopy := traits.Resyncs && log == nil && pc.cfg.Manifest.Enumeration.State == nil
	plainCopy := !traits.Unbounded && !traits.Resyncs
	if firstCopy || (plainCopy && (!e.done || out.Tables[""].Pending)) {
		for _, t := range source.Tables {
			if e.tables[t.Table()] == nil {
				out.AddTable(t.Table(), rpc.TableProgress{Pending: true})
			}
		}
	}
	return out
}

// TableProgress returns the rows of the open splits, and the lag of each table. It is nil until all plugins are open.
func (c *Subtask) TableProgress() *rpc.Progress {
	if c.activity.Load().(string) == starting {
		return nil
	}
	now := c.meter.now()
	out := &rpc.Progress{Unread: max(0, c.lag.read(now).Milliseconds()), Writes: c.writes.read(now)}
	source := c.cfg.Pipeline.Source
	for _, value := range c.openSplits.Range {
		s := value.(openSplit)
		if name, ok := copiedTable(source, c.traits, s.table); ok {
			out.AddTable(name, rpc.TableProgress{Copied: s.rows})
		}
	}
	for _, r := range slices.Concat(c.runners...) {
		for table, oldest := range r.queue.backlog.byTable() {
			for _, name := range c.cfg.Pipeline.Origins(r.node.Inputs, table) {
				out.AddTable(name, rpc.TableProgress{Lag: max(1, now.Sub(oldest).Milliseconds())})
			}
		}
	}
	return out
}

// openSplit is how far a subtask has read a split.
type openSplit struct {
	table string
	rows  int64
}

// TableProgress is how far a table of the source has been read.
type TableProgress struct {
	Table          string
	Read, Estimate int64         // rows; Estimate is 0 if it is unknown
	Left           time.Duration // 0 if it is unknown
	Done           bool
}

// Tables returns the progress of the source's tables, or nil before Prepare.
func (a *Attempt) Tables() (out []TableProgress) {
	all := a.TableProgress()
	if all == nil {
		return nil
	}
	for _, report := range a.Loads() {
		if report.Progress != nil {
			all.Add(*report.Progress)
		}
	}
	sums := map[string]*Counter{}
	a.Counters.addTo(sums) // afterwards, so that a table that is done has all its rows
	a.enumeration.mu.Lock()
	defer a.enumeration.mu.Unlock()
	for _, schema := range a.cfg.Pipeline.Source.Tables {
		name := schema.Table()
		t, known := all.Tables[name], a.enumeration.tables[name] != nil
		p := TableProgress{
			Table:    name,
			Read:     a.cfg.Manifest.Counters["SourceReceivedCount#"+name],
			Estimate: t.Estimate,
			Left:     t.Left(),
			Done:     !t.Pending && (known || a.enumeration.done),
		}
		if sums[name] != nil {
			p.Read += sums[name].Read.Load()
		}
		out = append(out, p)
	}
	return out
}
