package task

import "seikan/engine/plugin"

// TableProgress is how far a table of the source has been read.
type TableProgress struct {
	Table          string
	Read, Estimate int64 // rows; Estimate is 0 if it is unknown
	Done           bool
}

// tableSplits counts the splits of one table that an attempt knows.
type tableSplits struct {
	open int // not read to their end
	rows int64
}

// countSplit notes a split that is to be read; e.mu is held.
func (e *Enumeration) countSplit(s plugin.Split) {
	e.total.add(s)
	if s.Table != "" {
		t := e.tables[s.Table]
		e.tables[s.Table], e.dividing = tableSplits{t.open + 1, t.rows + s.Rows}, s.Table
	}
}

// Tables returns the progress of the source's tables, or nil before Prepare. A source divides one table after the other.
func (a *Attempt) Tables() []TableProgress {
	a.mu.Lock()
	e := a.enumeration
	a.mu.Unlock()
	if e == nil {
		return nil
	}
	var out []TableProgress
	e.mu.Lock()
	for _, schema := range a.cfg.Pipeline.Source.Tables {
		name := schema.Table()
		t, known := e.tables[name]
		out = append(out, TableProgress{Table: name, Estimate: t.rows, Done: t.open == 0 && (e.done || known && name != e.dividing)})
	}
	e.mu.Unlock()
	sums := map[string]*Counter{}
	a.Counters.addTo(sums) // afterwards, so that a table that is done has all its rows
	for i, p := range out {
		if out[i].Read = a.cfg.Manifest.Counters["SourceReceivedCount#"+p.Table]; sums[p.Table] != nil {
			out[i].Read += sums[p.Table].Read.Load()
		}
	}
	return out
}
