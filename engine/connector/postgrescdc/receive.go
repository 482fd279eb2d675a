package postgrescdc

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// receiver turns messages into events.
type receiver struct {
	watcher
	s             *stream
	chunk         *chunk
	relations     map[uint32]*knownRelation
	described     uint32 // the last relation since the last change, or 0
	at            lsn    // the end of the newest transaction
	inTransaction bool
	xid           uint32    // of the current transaction
	position      position  // within the current transaction
	taken         takenKeys // by the current transaction
	committed     uint64    // when the current transaction did, in microseconds on the server's clock
	pace          readPacer

	skipped *dialect.SkippedRow // not nil if only the beginning of the current message was read
}

// knownRelation is a relation of the log and the table that it is.
type knownRelation struct {
	*relation
	table  int // among those of the stream, or -1
	layout *layout
	err    error // why it has no layout
}

// handleCopyData reads a message of the replication protocol.
func (r *receiver) handleCopyData(message []byte) error {
	in := input{rest: message}
	switch kind := in.byte(); kind {
	case 'k': // keepalive
		end := lsn(in.uint64())
		in.uint64()
		if in.byte() == 1 {
			r.s.askedAt.Store(uint64(end))
			r.s.requestStatusUpdate()
		}
		if r.inTransaction || in.short {
			return in.err()
		}
		// A reader that stops between a difference of the catalog and this keepalive must get the difference first.
		for r.at < r.due && r.due < end {
			r.at = r.due
			r.add(cdc.Event{Kind: cdc.Idle, Offset: r.at.offset()})
			if err := r.compare(); err != nil {
				return err
			}
		}
		if end > r.at {
			r.at = end
			r.add(cdc.Event{Kind: cdc.Idle, Offset: end.offset()})
		}
		return r.compare()
	case 'w': // XLogData
		in.take(16) // its place in the log, and the end of the log
		age := time.Duration(in.uint64()-r.committed) * time.Microsecond
		r.pace.behind = r.inTransaction && age > backlogAge
		if in.short {
			return errShort
		}
		return r.handlePgoutput(input{rest: r.chunk.keep(in.rest)})
	default:
		return retry.Permanent(fmt.Errorf("the server has sent a replication message of the unknown kind %q", kind))
	}
}

func (r *receiver) add(e cdc.Event) { r.chunk.events = append(r.chunk.events, e) }

func (r *receiver) handlePgoutput(in input) error {
	switch kind := in.byte(); kind {
	case beginMessage:
		at := lsn(in.uint64())
		micros := in.uint64()
		number := in.uint32()
		r.inTransaction = true
		r.xid = number
		r.committed = micros
		r.position = position{Commit: at}
		r.add(cdc.Event{Kind: cdc.Begin, Transaction: cdc.Transaction{Number: uint64(number), At: at.offset(), Time: epoch.Add(time.Duration(micros) * time.Microsecond)}})
	case commitMessage:
		in.take(9)
		r.at = lsn(in.uint64())
		in.take(8) // the time
		r.inTransaction = false
		if in.short {
			return errShort
		}
		r.add(cdc.Event{Kind: cdc.Commit, Offset: r.at.offset()})
		return r.compare()
	case relationMessage:
		id, rel, err := in.relation()
		if err != nil {
			return err
		}
		return r.relation(id, rel)
	case insertMessage, updateMessage, deleteMessage:
		defer r.advancePosition()
		return r.row(kind, &in)
	case truncateMessage:
		defer r.advancePosition()
		return r.truncate(&in)
	case originMessage, typeMessage, textMessage: // they change no table, and the catalog says more about a type
	default:
		return retry.Permanent(fmt.Errorf("pgoutput has sent a message of the unknown kind %q, which may concern any table", kind))
	}
	return in.err()
}

// advancePosition moves the position after a message with changes.
func (r *receiver) advancePosition() {
	r.position.Changes++
	r.described = 0
}

// known returns the relation of a change.
func (r *receiver) known(id uint32) (*knownRelation, error) {
	if k := r.relations[id]; k != nil {
		return k, nil
	}
	return nil, retry.Permanent(fmt.Errorf("a change of table %d, which the log has not described", id))
}

func (r *receiver) truncate(in *input) error {
	var tables []int
	n := in.uint32()
	in.byte() // CASCADE, RESTART IDENTITY
	if int(n) > len(in.rest)/4 {
		return errShort
	}
	for range n {
		k, err := r.known(in.uint32())
		if err != nil {
			return err
		}
		if k.table < 0 {
			continue
		}
		tables = append(tables, k.table)
		if err := r.truncated(k.table); err != nil {
			return err
		}
	}
	for _, table := range tables {
		r.add(cdc.Event{Kind: cdc.Cleared, Table: table})
	}
	return in.err()
}

// broken reports that a row cannot be read, once in a transaction.
func (r *receiver) broken(k *knownRelation, err error) {
	if t := &r.tables[k.table]; t.failed != r.position.Commit {
		t.failed = r.position.Commit
		r.add(cdc.Event{Kind: cdc.Broken, Table: k.table, Err: advice.Errorf("table %s: %w", advice.Plain(quoted(k.schema, k.name)), err)})
	}
}

func (r *receiver) row(kind byte, in *input) error {
	id := in.uint32()
	k, err := r.known(id)
	if err != nil || k.table < 0 {
		return err
	}
	if r.repeats(k.table) {
		r.add(r.placeholderEvent(kind, k, in.byte()))
		return nil
	}
	if r.described != 0 && r.described != id { // the server describes a partition right after its table
		if err := r.partition(k.table, r.described); err != nil {
			return err
		}
	}
	start := *in
	err = k.err
	switch {
	case err != nil:
	case r.skipped != nil:
		err = advice.Errorf("a change in the transaction that commits at %s: %w",
			advice.Place(r.position.Commit), r.s.db.rowLimit.Exceeded(r.skipped.Bytes))
	case k.layout.unobtainable() != "" && !r.tables[k.table].Unidentified:
		err = advice.AboutSetup(fmt.Errorf(lacksGenerated+"; "+keyOrSkip, k.layout.unobtainable(), k.layout.table))
	case kind != insertMessage && k.layout.unidentified != "":
		err = advice.AboutSetup(fmt.Errorf("the log does not say which rows were changed, "+
			"because column %s is not in the replica identity; ALTER TABLE %s REPLICA IDENTITY FULL",
			k.layout.unidentified, k.layout.table))
	case kind != insertMessage && r.s.db.followsKeyless && len(k.layout.key) == 0 && !k.full && !r.tables[k.table].Unidentified:
		err = advice.AboutSetup(fmt.Errorf("the log has only some columns of the old rows; ALTER TABLE %s REPLICA IDENTITY FULL",
			k.layout.table))
	default:
		err = r.decode(kind, k, in)
	}
	if err != nil {
		r.broken(k, err)
		r.add(r.placeholderEvent(kind, k, start.byte()))
	} else if len(k.layout.enums) > 0 && kind != deleteMessage {
		return r.checkLabels(k, r.chunk.events[len(r.chunk.events)-1].After)
	}
	return nil
}

// placeholderEvent returns a change without values. The job only counts its rows: it has read them before, or has stopped the table.
func (r *receiver) placeholderEvent(kind byte, k *knownRelation, part byte) cdc.Event {
	row := make([][]byte, len(r.tables[k.table].Columns))
	switch {
	case kind == insertMessage:
		return cdc.Event{Kind: cdc.Insert, Table: k.table, After: row}
	case kind == deleteMessage:
		return cdc.Event{Kind: cdc.Delete, Table: k.table, Before: row}
	case part == 'N':
		return cdc.Event{Kind: cdc.Update, Table: k.table, After: row}
	}
	return cdc.Event{Kind: cdc.Update, Table: k.table, Before: row, After: row}
}

// decode adds the event of a changed row.
func (r *receiver) decode(kind byte, k *knownRelation, in *input) error {
	e := cdc.Event{Kind: cdc.Insert, Table: k.table}
	part := in.byte()
	var lacks bool
	var err error
	if kind != insertMessage && (part == 'K' || part == 'O') { // the old key, or the whole old row
		if e.Before, lacks, err = r.values(k, in); err != nil {
			return err
		}
		if lacks {
			return errors.New("an old row lacks a large value")
		}
		if kind == deleteMessage {
			e.Kind = cdc.Delete
			r.add(e)
			r.watchKey(k)
			r.noteGenerated(k)
			return nil
		}
		part = in.byte()
	}
	if part != 'N' || kind == deleteMessage {
		return fmt.Errorf("a message of the kind %q has a row of the unexpected kind %q", kind, part)
	}
	if kind == updateMessage {
		e.Kind = cdc.Update
	}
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
					r.chunk.foreign = append(r.chunk.foreign, unconverted{value: &e.After[i], oid: k.layout.columns[i].sent, event: len(r.chunk.events) - 1})
				}
			} else if isUnchanged(v) { // it was not null, but is not in the replica identity of the table or of its partition
				lacks = true
			}
		}
	}
	r.watchKey(k)
	if r.noteGenerated(k) || lacks {
		r.chunk.missing = append(r.chunk.missing, incompleteUpdate{event: len(r.chunk.events) - 1, layout: k.layout, xid: r.xid})
	}
	return nil
}

// values reads a row and arranges it like the columns of the table. lacks reports whether it has values that are unchanged.
func (r *receiver) values(k *knownRelation, in *input) (row [][]byte, lacks bool, err error) {
	row = r.chunk.row(len(k.columns))
	if lacks, err = in.row(row); err != nil {
		return nil, false, err
	}
	if !k.layout.straight {
		sent := row
		row = r.chunk.row(len(k.layout.from))
		for i, from := range k.layout.from {
			row[i] = nil
			if from >= 0 {
				row[i] = sent[from]
			}
		}
	}
	for _, i := range k.layout.foreign {
		if v := row[i]; v != nil && !isUnchanged(v) {
			r.chunk.foreign = append(r.chunk.foreign, unconverted{value: &row[i], oid: k.layout.columns[i].sent, event: len(r.chunk.events)})
		}
	}
	for _, i := range k.layout.arrays {
		if v := row[i]; v != nil && !isUnchanged(v) {
			if row[i], err = arrayText(v); err != nil {
				return nil, false, err
			}
		}
	}
	return row, lacks, nil
}
