package postgrescdc

import (
	"fmt"
	"slices"
	"time"

	"seikan/engine/connector/cdc"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// receiver turns messages into events.
type receiver struct {
	s         *stream
	chunk     *chunk
	relations map[uint32]*known
	tables    []*record.Schema // with their columns at this place
	at        lsn              // the end of the newest transaction
	inside    bool             // a transaction
	xid       uint32           // of that transaction
}

// known is a relation of the log and the table that it is.
type known struct {
	*relation
	table  int // among those of the stream, or -1
	layout *layout
}

// data reads a message of the replication protocol.
func (r *receiver) data(message []byte) error {
	in := input{rest: message}
	switch kind := in.byte(); kind {
	case 'k':
		end := lsn(in.uint64())
		if in.uint64(); in.byte() == 1 {
			r.s.ask()
		}
		if !r.inside && end > r.at {
			r.at = end
			r.chunk.events = append(r.chunk.events, cdc.Event{Kind: cdc.Idle, Offset: end.offset()})
		}
		return in.err()
	case 'w':
		in.take(24) // its place in the log, the end of the log, the clock of the server
		if in.short {
			return errShort
		}
		return r.change(input{rest: r.chunk.keep(in.rest)})
	}
	return nil
}

func (r *receiver) add(e cdc.Event) { r.chunk.events = append(r.chunk.events, e) }

func (r *receiver) change(in input) error {
	switch kind := in.byte(); kind {
	case beginMessage:
		at, micros, number := lsn(in.uint64()), in.uint64(), in.uint32()
		r.inside, r.xid = true, number
		r.add(cdc.Event{Kind: cdc.Begin, Transaction: cdc.Transaction{Number: uint64(number), At: at.offset(), Time: epoch.Add(time.Duration(micros) * time.Microsecond)}})
	case commitMessage:
		in.take(9)
		r.at, r.inside = lsn(in.uint64()), false
		r.add(cdc.Event{Kind: cdc.Commit, Offset: r.at.offset()})
	case relationMessage:
		id, rel, err := in.relation()
		if err != nil {
			return err
		}
		return r.relation(id, rel)
	case insertMessage, updateMessage, deleteMessage:
		return r.row(kind, &in)
	case truncateMessage:
		n := in.uint32()
		in.byte()
		for range n {
			if k := r.relations[in.uint32()]; k != nil && k.table >= 0 {
				r.add(cdc.Event{Kind: cdc.Cleared, Table: k.table})
			}
		}
	}
	return in.err()
}

// relation learns the columns of a table. It comes before the first row, and again after each change.
func (r *receiver) relation(id uint32, rel *relation) error {
	k := &known{relation: rel}
	r.relations[id] = k
	k.table = slices.IndexFunc(r.s.tables, func(t *record.Schema) bool { return t.Path.Schema == rel.schema && t.Path.Table == rel.name })
	if k.table < 0 {
		return nil
	}
	columns, err := r.s.catalog.describe(r.s.ctx, id, rel.columns)
	if err != nil {
		return err
	}
	if next, changes := changed(r.tables[k.table], columns); next != nil {
		r.add(cdc.Event{Kind: cdc.Columns, Table: k.table, Schema: next, Changes: changes})
		for _, c := range changes {
			unknown := func(s column) bool { return s.Name == c.Column.Name && s.computed }
			if c.Kind == record.AddColumn && slices.ContainsFunc(columns, unknown) && r.s.db.log != nil {
				r.s.db.log.Warn("the new column may have values in old rows, which the log does not contain; seikan verify --repair copies them", "table", quoted(rel.schema, rel.name), "column", c.Column.Name)
			}
		}
		r.tables[k.table] = next
	}
	k.layout, err = layoutOf(r.tables[k.table], rel, columns)
	if err != nil {
		return plugin.Permanent(err)
	}
	r.chunk.described = append(r.chunk.described, described{event: len(r.chunk.events), table: k.table, layout: k.layout})
	return nil
}

func (r *receiver) row(kind byte, in *input) error {
	id := in.uint32()
	k := r.relations[id]
	if k == nil {
		return fmt.Errorf("a change of table %d, which the log has not described", id)
	}
	if k.table < 0 {
		return nil
	}
	e := cdc.Event{Kind: cdc.Insert, Table: k.table}
	part := in.byte()
	if part == 'K' && k.layout.unidentified != "" {
		return k.unidentified()
	}
	var err error
	if part != 'N' {
		if e.Before, _, err = r.values(k, in); err != nil {
			return err
		}
	}
	if kind == deleteMessage {
		e.Kind = cdc.Delete
		r.add(e)
		return nil
	}
	if kind == updateMessage {
		e.Kind = cdc.Update
		if part != 'N' {
			in.byte()
		}
	}
	var lacks bool
	if e.After, lacks, err = r.values(k, in); err != nil {
		return err
	}
	r.add(e)
	if lacks && e.Before != nil { // the whole old row, or its key
		lacks = false
		for i, v := range e.After {
			if isUnchanged(v) && e.Before[i] != nil {
				e.After[i] = e.Before[i]
				if slices.Contains(k.layout.foreign, i) {
					r.chunk.foreign = append(r.chunk.foreign, foreign{value: &e.After[i], oid: k.layout.columns[i].sent})
				}
			} else if isUnchanged(v) { // it was not null, but is not in the replica identity of the table or of its partition
				lacks = true
			}
		}
	}
	if lacks {
		r.chunk.missing = append(r.chunk.missing, missing{event: len(r.chunk.events) - 1, layout: k.layout, xid: r.xid})
	}
	return nil
}

// unidentified says that the old rows of the log do not have the key.
func (k *known) unidentified() error {
	table := quoted(k.schema, k.name)
	return plugin.Permanent(fmt.Errorf("the log does not say which rows of table %s were changed, because column %s is not in its replica identity; "+
		"ALTER TABLE %s REPLICA IDENTITY FULL, and copy the table again", table, k.layout.unidentified, table))
}

// values reads a row and arranges it like the columns of the table. lacks reports whether it has values that are unchanged.
func (r *receiver) values(k *known, in *input) (row [][]byte, lacks bool, err error) {
	row = r.chunk.row(len(k.columns))
	if lacks, err = in.row(row); err != nil {
		return nil, false, fmt.Errorf("table %s: %w", quoted(k.schema, k.name), err)
	}
	if !k.layout.straight {
		sent := row
		row = r.chunk.row(len(k.layout.from))
		for i, from := range k.layout.from {
			if row[i] = nil; from >= 0 {
				row[i] = sent[from]
			}
		}
	}
	for _, i := range k.layout.foreign {
		if v := row[i]; v != nil && !isUnchanged(v) {
			r.chunk.foreign = append(r.chunk.foreign, foreign{value: &row[i], oid: k.layout.columns[i].sent})
		}
	}
	return row, lacks, nil
}
