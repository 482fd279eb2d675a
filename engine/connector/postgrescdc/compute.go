package postgrescdc

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

// computedColumn is a generated column whose operands the rows of a layout have.
type computedColumn struct {
	*formula
	column int
	inputs []int // the column of each operand
}

// addGenerated notes how the rows get the values of a generated column.
func (l *layout) addGenerated(column int) {
	columns := l.definition.Columns
	c := computedColumn{formula: columns[column].Formula, column: column}
	for i := 0; c.formula != nil && i < len(c.Operands); i++ {
		o := c.Operands[i]
		c.inputs = append(c.inputs, slices.IndexFunc(columns, func(f columnFacts) bool { return f.Number == o.Number && f.Type == o.Type }))
	}
	if c.formula == nil || slices.Contains(c.inputs, -1) {
		l.fetched = append(l.fetched, column)
		return
	}
	l.computed = append(l.computed, c)
}

// unobtainable returns a generated column whose values the rows cannot get, or "".
func (l *layout) unobtainable() string {
	columns := l.definition.schema.Columns
	if len(l.fetched) > 0 && len(l.key) == 0 {
		return columns[l.fetched[0]].Name
	}
	for _, i := range l.key {
		if l.definition.Columns[i].Generated {
			return columns[i].Name
		}
	}
	return ""
}

// uncomputedChange is a change whose rows lack the values of computed columns.
type uncomputedChange struct {
	event  int // of the chunk
	layout *layout
	full   bool // the old row has the operands, too
}

// noteGenerated asks for the generated values of the last event of the chunk. It reports whether its new row needs a lookup.
func (r *receiver) noteGenerated(k *knownRelation) bool {
	if r.tables[k.table].Unidentified && k.layout.unobtainable() != "" {
		return false
	}
	last := len(r.chunk.events) - 1
	if len(k.layout.computed) > 0 {
		r.chunk.uncomputed = append(r.chunk.uncomputed, uncomputedChange{event: last, layout: k.layout, full: k.full})
	}
	row := r.chunk.events[last].After
	if row == nil {
		return false
	}
	for _, i := range k.layout.fetched {
		row[i] = unchanged
	}
	return len(k.layout.fetched) > 0
}

// compute fills in the computed columns of a chunk whose other values are complete, except in the events that have failed.
func (s *stream) compute(c *chunk, failed map[int]error) error {
	rows := map[*layout][][][]byte{}
	for _, u := range c.uncomputed {
		if failed[u.event] != nil {
			continue
		}
		e := &c.events[u.event]
		if e.Before != nil && u.full {
			rows[u.layout] = append(rows[u.layout], e.Before)
		}
		if e.After != nil && !e.Gone {
			rows[u.layout] = append(rows[u.layout], e.After)
		}
	}
	for l, all := range rows {
		for _, column := range l.computed {
			if err := s.catalog.evaluate(s.ctx, l, column, all); err != nil {
				t := l.definition.schema
				return &plugin.TableError{Table: t.Table(), Err: advice.Errorf("compute the generated column %s of table %s: %w",
					advice.Column(t.Columns[column.column].Name), advice.Plain(l.table), err)}
			}
		}
	}
	return nil
}

// evaluate has the server compute a column of some rows.
func (s *session) evaluate(ctx context.Context, l *layout, c computedColumn, all [][][]byte) error {
	for rows := range slices.Chunk(all, maxParameters/max(len(c.inputs), 1)) {
		var raw [][]byte
		var oids []uint32
		var formats []int16
		for _, row := range rows {
			for _, i := range c.inputs {
				raw = append(raw, row[i])
				oids = append(oids, l.columns[i].sent)
				formats = append(formats, l.formats[i])
			}
		}
		result := s.conn.ExecParams(ctx, c.query(len(rows)), raw, oids, formats, []int16{1, l.formats[c.column]})
		err := s.scan(result, "SELECT "+c.Expression, func(row [][]byte) error {
			rows[binary.BigEndian.Uint32(row[0])][c.column] = bytes.Clone(row[1])
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// query returns the statement that takes the operands of so many rows, and gives the index and the result of each.
func (f *formula) query(rows int) string {
	const index = "ctid" // no operand can have the name of a system column
	names := index
	for _, o := range f.Operands {
		names += ", " + quoted(o.Name)
	}
	tuples := make([]string, rows)
	for row := range tuples {
		tuple := strconv.Itoa(row)
		for i, o := range f.Operands {
			tuple += ",$" + strconv.Itoa(row*len(f.Operands)+i+1)
			if o.Collation != "" {
				tuple += " COLLATE " + o.Collation
			}
		}
		tuples[row] = "(" + tuple + ")"
	}
	return fmt.Sprintf("SELECT %s, %s FROM (VALUES %s) t (%s)", index, f.Expression, strings.Join(tuples, ","), names)
}
