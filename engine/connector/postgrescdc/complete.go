package postgrescdc

import (
	"bytes"
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// incompleteUpdate is an update whose log entry lacks large values that it has not changed, or any new row with fetched columns.
type incompleteUpdate struct {
	event  int // of the chunk
	layout *layout
	xid    uint32 // of its transaction
	// survivor says that it is no such update, but a change that has left a key which another row may have. See takenKeys.
	survivor bool
}

// rows returns the row that has the key, and the one that lacks values.
func (m incompleteUpdate) rows(c *chunk) (key, lacking [][]byte) {
	e := &c.events[m.event]
	if m.survivor {
		return e.Before, e.Survivor
	}
	return e.After, e.After
}

// OmitUnchanged implements cdc.PartialLog.
func (db *database) OmitUnchanged(tables []*record.Schema) {
	db.omitted = map[string][]string{}
	for _, t := range tables {
		db.omitted[t.Table()] = schemadiff.Key(t)
	}
}

// omit leaves the missing values out of an update, if the targets keep them. A row with a new key or with generated
// columns needs all. So does the insert that the server makes of an update by which a row enters a row filter.
func (db *database) omit(e *cdc.Event, m incompleteUpdate) bool {
	if e.Kind != cdc.Update || len(m.layout.computed)+len(m.layout.fetched) > 0 {
		return false
	}
	t := m.layout.definition.schema
	if key := db.omitted[t.Table()]; len(key) == 0 || m.survivor || e.Before != nil || !slices.Equal(key, schemadiff.Key(t)) || t.HasUniqueKey() {
		return false
	}
	for i, v := range e.After {
		if isUnchanged(v) {
			e.After[i] = nil
			e.Unchanged = append(e.Unchanged, i)
		}
	}
	return true
}

// maxParameters is the server's limit for a statement.
const maxParameters = 65535

// complete adds to a chunk what the log does not have.
func (s *stream) complete(c *chunk) error {
	failed, err := s.convert(c.foreign)
	if err != nil {
		return err
	}
	defer c.announce(failed, func(table int) string { return s.tables[table].Table() })
	lookups := slices.DeleteFunc(c.missing, func(m incompleteUpdate) bool { return s.db.omit(&c.events[m.event], m) })
	if len(lookups) > 0 {
		if err := s.catalog.awaitVisible(s.ctx, lookups); err != nil {
			return err
		}
	}
	slices.SortStableFunc(lookups, func(a, b incompleteUpdate) int { return c.events[a.event].Table - c.events[b.event].Table })
	for rest := lookups; len(rest) > 0; {
		l := rest[0].layout
		n := 1
		for n < len(rest) && rest[n].layout == l && (n+1)*len(l.key) < maxParameters {
			n++
		}
		if err := s.catalog.current(s.ctx, c, l, rest[:n]); err != nil {
			return &plugin.TableError{Table: l.definition.schema.Table(),
				Err: advice.Errorf("read the values of table %s that the log does not have: %w", advice.Plain(l.table), err)}
		}
		rest = rest[n:]
	}
	if err := s.compute(c, failed); err != nil {
		return err
	}
	return s.placeGone(c, lookups)
}

// placeGone sets the Offset of the updates whose rows the lookups have not found.
func (s *stream) placeGone(c *chunk, lookups []incompleteUpdate) error {
	gone := slices.DeleteFunc(lookups, func(m incompleteUpdate) bool { return !c.events[m.event].Gone })
	if len(gone) == 0 {
		return nil
	}
	end, err := s.db.End(s.ctx)
	if err != nil {
		return err
	}
	for _, m := range gone {
		c.events[m.event].Offset = end
	}
	return nil
}

// fill replaces the unchanged values of a row by copies of others.
func fill(row, values [][]byte) {
	for i, v := range row {
		if isUnchanged(v) {
			row[i] = bytes.Clone(values[i])
		}
	}
}

var (
	_ cdc.ReusableLog = (*stream)(nil)
	_ cdc.PartialLog  = (*database)(nil)
)
