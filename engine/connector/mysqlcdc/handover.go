package mysqlcdc

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

var _ cdc.SavepointLocator = (*database)(nil)

// savedOffset is Debezium's position. Until a job has delivered a change, it is between two transactions. Afterwards it is
// at the BEGIN of the last transaction, which may have been delivered in part.
type savedOffset struct {
	offset
	event  uint64 // the number of events between pos and the one with the last change
	rows   uint64 // the number of changes that were delivered of that event
	second uint64 // its timestamp
	origin uint64 // its server ID
}

func parseSaved(values map[string]string) (s savedOffset, err error) {
	number := func(text string) uint64 {
		n, failed := strconv.ParseUint(text, 10, 63)
		err = errors.Join(err, failed)
		return n
	}
	s.offset = offset{file: values["file"], pos: number(values["pos"]), gtids: values["gtids"]}
	s.event = number(cmp.Or(values["event"], "0"))
	s.rows = number(cmp.Or(values["row"], "0"))
	s.second = number(cmp.Or(values["ts_sec"], "0"))
	s.origin = number(cmp.Or(values["server_id"], "0"))
	if err != nil {
		return s, fmt.Errorf("%w: it is not a position in a binary log", plugin.ErrPositionGone)
	}
	return s, nil
}

func (s savedOffset) mismatch() error {
	return fmt.Errorf("%w: this server's log has other events at %s", plugin.ErrOtherSource, s.place())
}

// Locate implements cdc.SavepointLocator.
func (db *database) Locate(ctx context.Context, values map[string]string, tables []*record.Schema) (h cdc.Handover, _ error) {
	saved, err := parseSaved(values)
	if err != nil {
		return h, err
	}
	files, err := db.files(ctx)
	if err != nil {
		return h, err
	}
	if !slices.Contains(files, saved.file) {
		return h, fmt.Errorf("%w: it has deleted the file %.100q of its binary log, or is another server", plugin.ErrPositionGone, saved.file)
	}
	from, err := db.boundaryBefore(ctx, saved)
	if err != nil {
		return h, err
	}
	if err := db.checkUnaltered(ctx, from, tables); err != nil {
		return h, err
	}
	if saved.rows > 0 {
		h, err = db.deliveredRows(ctx, saved, tables)
	}
	h.Offset = from.text()
	return h, err
}

// boundaryBefore returns the last place between two transactions that is not after a saved position. It reads the file from its
// beginning, because a transaction begins with its GTID, which precedes that position.
func (db *database) boundaryBefore(ctx context.Context, saved savedOffset) (offset, error) {
	boundary := offset{file: saved.file, pos: 4, server: db.server()}
	l, err := db.openAt(ctx, boundary, nil, randomID)
	if err != nil {
		return boundary, err
	}
	defer l.Close()
	for l.at.pos < saved.pos || (l.inTransaction && l.in.inner != nil) { // the events of a compressed transaction have the same position
		e, err := l.awaitEvent()
		if err != nil {
			return boundary, err
		}
		if e.kind == heartbeatEvent || l.at.file != saved.file {
			break
		}
		if err := l.read(ctx, e); err != nil {
			return boundary, err
		}
		l.advanceTo(e)
		if !l.inTransaction {
			boundary = l.at
		}
	}
	if l.at.compareFiles(saved.offset) != 0 || !l.hasRead(saved.gtids) {
		return boundary, saved.mismatch()
	}
	if l.inTransaction && saved.rows == 0 && saved.event > 0 { // it is unknown which rows were delivered
		return boundary, saved.mismatch()
	}
	return boundary, nil
}

// hasRead reports whether the log has reached some transactions, counting the current one.
func (l *log) hasRead(gtids string) bool {
	want := parseGTIDs(gtids, l.db.mariadb)
	if want == nil {
		return true
	}
	if l.gtids == nil {
		return false
	}
	have := l.gtids.Clone()
	if l.gtid != "" && have.Update(l.gtid) != nil {
		return false
	}
	return have.Contain(want)
}

// checkUnaltered returns an error unless the tables have had their present definitions since a place in the log.
func (db *database) checkUnaltered(ctx context.Context, from offset, tables []*record.Schema) error {
	altered := -1
	_, err := db.scoutAhead(ctx, from, func(st *statement) bool {
		if st.action != harmless {
			altered = slices.IndexFunc(tables, func(t *record.Schema) bool { return st.defines(db.key(t.Path)) })
		}
		return altered < 0
	})
	if altered >= 0 {
		return fmt.Errorf("%w: the log has DDL for table %s after %s", plugin.ErrOtherSchema, tables[altered].Table(), from.place())
	}
	return err
}

// deliveredRows returns Skip and MayRepeat of a cdc.Handover.
func (db *database) deliveredRows(ctx context.Context, saved savedOffset, tables []*record.Schema) (h cdc.Handover, _ error) {
	l, err := db.openAt(ctx, offset{file: saved.file, pos: saved.pos, server: db.server()}, tables, randomID)
	if err != nil {
		return h, err
	}
	defer l.Close()
	for index := uint64(0); index <= saved.event; {
		e, err := l.awaitEvent()
		if err != nil {
			return h, err
		}
		if e.kind == rotateEvent || e.kind == formatEvent { // each connection begins with these
			continue
		}
		if err := l.read(ctx, e); err != nil {
			return h, err
		}
		isLast := index == saved.event
		limit := uint64(math.MaxUint64)
		if isLast {
			limit = saved.rows
		}
		changes, rows, err := l.skipChanges(limit)
		if err != nil {
			return h, err
		}
		matches := changes == saved.rows && e.time.Unix() == int64(saved.second) && uint64(l.in.server) == saved.origin
		if !l.inTransaction || (isLast && !matches) {
			return h, saved.mismatch()
		}
		h.Skip += rows
		index++
	}
	// Debezium makes a delete and an insert of this, with the same position. The savepoint may be between them.
	if changesKey(tables[l.out.Table], l.out) {
		h.Skip--
		h.MayRepeat = true
	}
	return h, nil
}

// skipChanges counts up to limit changes that the last event has made to the tables, and leaves the last of them in l.out.
func (l *log) skipChanges(limit uint64) (changes uint64, rows int64, _ error) {
	for _, e := range l.queue {
		if e.Kind == cdc.Broken {
			return 0, 0, e.Err
		}
	}
	pending := l.rows
	l.rows = nil
	l.queue = nil
	for pending != nil && changes < limit {
		if more, err := pending.next(&l.out); !more {
			return changes, rows, err
		}
		changes++
		rows++
		if pending.kind == cdc.Update {
			rows++
		}
	}
	return changes, rows, nil
}

func changesKey(t *record.Schema, e cdc.Event) bool {
	return e.Kind == cdc.Update && slices.ContainsFunc(schemadiff.Key(t), func(column string) bool {
		i := t.Index(column)
		return !bytes.Equal(e.Before[i], e.After[i])
	})
}
