package postgrescdc

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// incompleteUpdate is an update whose log entry lacks large values that it has not changed.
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

// omit leaves the missing values out of an update, if the targets keep them. A row with a new key needs all.
func (db *database) omit(e *cdc.Event, m incompleteUpdate) bool {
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
			return &plugin.TableError{Table: l.definition.schema.Table(), Err: fmt.Errorf("read the values of table %s that the log does not have: %w", l.table, err)}
		}
		rest = rest[n:]
	}
	return nil
}

// names returns the name that the table of a layout has now, or "" if it is gone, and an expression for each of its columns in a row t. One
// that is gone is null.
func (s *session) names(ctx context.Context, l *layout) (table string, only bool, columns []string, err error) {
	const ask = `SELECT c.oid::regclass, c.relkind <> 'p', a.attnum, a.attname, a.atttypid FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
WHERE c.oid = $1 AND a.attnum > 0 AND NOT a.attisdropped`
	d := l.definition
	columns = slices.Repeat([]string{"NULL"}, len(d.Columns))
	err = s.query(ctx, ask, []string{fmt.Sprint(d.OID)}, func(row [][]byte) error {
		table = string(row[0])
		only = string(row[1]) == "t"
		for i, f := range d.Columns {
			if strconv.Itoa(f.Number) != string(row[2]) && (f.Number != 0 || d.schema.Columns[i].Name != string(row[3])) {
				continue
			}
			columns[i] = "t." + quoted(string(row[3]))
			if fmt.Sprint(f.Type) != string(row[4]) {
				columns[i] += "::text::" + d.schema.Columns[i].Source
			}
		}
		return nil
	})
	return table, only, columns, err
}

// current fills in values from the table, as they are by now. The session must see the updates, so that the values are not older
// than they are. If they have changed once more, that change follows in the log.
func (s *session) current(ctx context.Context, c *chunk, l *layout, updates []incompleteUpdate) error {
	table, only, columns, err := s.names(ctx, l)
	if err != nil {
		return err
	}
	var raw [][]byte
	var oids []uint32
	var formats []int16
	places := make([]string, len(updates))
	selected := slices.Repeat([]string{"NULL"}, len(columns))
	for i, u := range updates {
		key, lacking := u.rows(c)
		place := strconv.Itoa(i)
		for _, k := range l.key {
			raw = append(raw, key[k])
			oids = append(oids, l.columns[k].sent)
			formats = append(formats, l.formats[k])
			place += ",$" + strconv.Itoa(len(raw))
		}
		places[i] = "(" + place + ")"
		for j, v := range lacking {
			if isUnchanged(v) {
				selected[j] = columns[j]
			}
		}
	}
	var equal []string
	for i, k := range l.key {
		equal = append(equal, fmt.Sprintf("%s = k.column%d", columns[k], i+2))
		if columns[k] == "NULL" && table != "" {
			return retry.Permanent(fmt.Errorf("its key column %s has been dropped since", l.definition.schema.Columns[k].Name))
		}
	}
	found := make([]bool, len(updates))
	if table != "" {
		from := table
		if only {
			from = "ONLY " + table
		}
		statement := fmt.Sprintf("SELECT k.column1, %s FROM (VALUES %s) k JOIN %s t ON %s", strings.Join(selected, ", "), strings.Join(places, ","), from, strings.Join(equal, " AND "))
		err = s.scan(s.conn.ExecParams(ctx, statement, raw, oids, formats, append([]int16{1}, l.formats...)), statement, func(row [][]byte) error {
			i := binary.BigEndian.Uint32(row[0])
			found[i] = true
			_, lacking := updates[i].rows(c)
			fill(lacking, row[1:])
			return nil
		})
		if err == nil && slices.Contains(found, false) {
			err = s.checkAllRowsVisible(ctx, table)
		}
	}
	for i, u := range updates {
		switch e := &c.events[u.event]; {
		case found[i]:
		case u.survivor:
			e.Survivor = nil
		default: // the row was deleted or moved since, which the log will say as well
			e.Gone = true
			fill(e.After, make([][]byte, len(e.After)))
		}
	}
	return err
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
	_ cdc.Log        = (*stream)(nil)
	_ cdc.PartialLog = (*database)(nil)
)
