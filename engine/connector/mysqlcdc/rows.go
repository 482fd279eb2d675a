package mysqlcdc

import (
	"bytes"
	"compress/zlib"
	"errors"
	"fmt"
	"io"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// rowEvents are the events with rows.
var rowEvents = map[byte]rowEvent{
	writeRowsV1: {cdc.Insert, false, false}, writeRowsV1 + 1: {cdc.Update, false, false}, deleteRowsV1: {cdc.Delete, false, false},
	writeRowsV2: {cdc.Insert, true, false}, writeRowsV2 + 1: {cdc.Update, true, false}, deleteRowsV2: {cdc.Delete, true, false},
	mariaWriteRowsV1: {cdc.Insert, false, true}, mariaWriteRowsV1 + 1: {cdc.Update, false, true}, mariaDeleteRowsV1: {cdc.Delete, false, true},
	mariaWriteRowsV2: {cdc.Insert, true, true}, mariaWriteRowsV2 + 1: {cdc.Update, true, true}, mariaDeleteRowsV2: {cdc.Delete, true, true},
	partialUpdateEvent: {cdc.Update, true, false},
}

type rowEvent struct {
	kind       cdc.EventKind
	extra      bool // the header has more fields
	compressed bool
}

// table is a table of the job.
type table struct {
	number   int
	schema   *record.Schema
	raw      []byte // the newest map of the table
	version  int    // of formats
	formats  []format
	texts    []textDecoder // nil for UTF-8
	unsigned []bool
	members  [][]string // of ENUM and SET columns
	doubtful []doubtfulMember
	wire     []format // as the log has the columns
	place    []int    // of these columns in the schema; -1 for hidden ones
	before   [][]byte
	after    [][]byte

	written, reported int // the newest log.epoch with rows, and with a Broken event
	cascaded          int // the same for a Cascaded event
}

// rows has the rows of an event.
type rows struct {
	t    *table
	kind cdc.EventKind
	c    cursor

	unchecked bool       // see cdc.Event
	place     *cdc.Place // of the next row; nil unless the job needs it
}

// change begins to read the rows of an event.
func (l *log) change(e *event, how rowEvent) error {
	c := cursor{b: e.body}
	id := c.uint(6)
	t, mapped := l.maps[id]
	unchecked := c.uint(2)&noForeignKeyChecks != 0
	if how.extra {
		c.take(int(c.uint(2)) - 2)
	}
	n := c.length()
	if !mapped && c.bad {
		return errShort
	}
	if !mapped && n > 0 { // an event without columns only ends a statement
		return retry.Permanent(advice.AboutSetup(fmt.Errorf("the log has rows without the name of their table after %s; "+
			"name the start of a transaction as the position, see SHOW BINLOG EVENTS", l.at.place())))
	}
	if a, watched := l.mappedAncestors[id]; watched && !unchecked {
		l.checkAncestor(a, e, how, c)
	}
	if t == nil {
		return nil
	}
	full := all(c.take((n+7)/8), n)
	if how.kind == cdc.Update {
		full = all(c.take((n+7)/8), n) && full
	}
	var err error
	switch {
	case c.bad:
		err = advice.Errorf("table %s: %w", advice.Table(t.schema.Table()), errShort)
	case e.kind == partialUpdateEvent:
		err = advice.AboutSetup(fmt.Errorf("the log has only parts of changed JSON values in table %s; "+
			"run SET GLOBAL binlog_row_value_options = '' on the server", t.schema.Table()))
	case n != len(t.wire):
		err = advice.AboutSetup(fmt.Errorf("a change of table %s has %d columns; its description in the log has %d",
			t.schema.Table(), n, len(t.wire)))
	case !full:
		err = advice.AboutSetup(fmt.Errorf("the log has only some columns of a change in table %s; "+
			"run SET GLOBAL binlog_row_image = 'FULL' on the server", t.schema.Table()))
	case e.cut:
		err = l.tooLarge(t, int64(e.size))
	case how.compressed && l.db.rowLimit.Refuses(inflatedSize(c.b)):
		err = l.tooLarge(t, inflatedSize(c.b))
	case how.compressed:
		c.b, err = inflate(c.b)
	}
	if err != nil {
		l.broken(t, err)
		return nil
	}
	if unchecked && how.kind == cdc.Delete {
		l.db.reportUncheckedDelete(t.schema.Table())
	}
	l.reportBegin()
	l.write(t)
	l.rows = &rows{t: t, kind: how.kind, c: c, unchecked: unchecked}
	if l.db.notesPlaces {
		l.rows.place = &cdc.Place{File: l.at.file, Pos: l.startOf(e), GTID: l.gtid}
	}
	return nil
}

// startOf returns where an event, or the compressed transaction that has it, begins in its file. It is 0 if the server does not say so.
func (l *log) startOf(e *event) int64 {
	if e.end == 0 {
		return 0
	}
	size := e.size
	if l.in.inner != nil {
		size = l.in.payload.size
	}
	return int64(l.endOf(e)) - int64(size)
}

// tooLarge returns the error for an event above the job's limit. The server gives a large row an event of its own.
func (l *log) tooLarge(t *table, size int64) error {
	return advice.Errorf("table %s: a change after %s: %w",
		advice.Table(t.schema.Table()), advice.Place(l.at.place()), l.db.rowLimit.Exceeded(size))
}

// noForeignKeyChecks is a flag of a row event.
const noForeignKeyChecks = 2

// reportUncheckedDelete warns once for each table. That is a difference if a copy of the source's foreign keys would act.
func (db *database) reportUncheckedDelete(table string) {
	if _, before := db.unchecked.LoadOrStore(table, true); before {
		return
	}
	d := report.Difference{
		Code:   report.TargetDiscards,
		Table:  table,
		Cause:  "rows were deleted with foreign_key_checks = 0, so the source has kept the rows that refer to them",
		Remedy: "if a foreign key of the target cascades from this table, drop it and resync the referring tables",
	}
	if _, cascades := db.cascadesFrom.Load(table); cascades {
		db.differences.Report(db.log, d)
	} else if db.log != nil {
		db.log.Warn(d.Cause, "table", table, "help", d.Remedy)
	}
}

// all reports whether the first n bits are set.
func all(bits []byte, n int) bool {
	for i := range n {
		if i/8 >= len(bits) || bits[i/8]&(1<<(i%8)) == 0 {
			return false
		}
	}
	return true
}

// next fills in the next change. It reports whether there was one.
func (r *rows) next(e *cdc.Event) (bool, error) {
	if len(r.c.b) == 0 {
		return false, nil
	}
	*e = cdc.Event{Kind: r.kind, Table: r.t.number, Unchecked: r.unchecked}
	if r.place != nil {
		e.Place = new(*r.place)
		r.place.Row++
	}
	if r.kind != cdc.Insert {
		if err := r.row(r.t.before); err != nil {
			return false, err
		}
		e.Before = r.t.before
	}
	if r.kind != cdc.Delete {
		if err := r.row(r.t.after); err != nil {
			return false, err
		}
		e.After = r.t.after
	}
	return true, nil
}

func (r *rows) row(into [][]byte) error {
	nulls := r.c.take((len(r.t.wire) + 7) / 8)
	if r.c.bad {
		return errShort
	}
	for i, f := range r.t.wire {
		var v []byte
		if nulls[i/8]&(1<<(i%8)) == 0 {
			var err error
			if v, err = f.value(&r.c); err != nil {
				return advice.Errorf("table %s, column %d: %w", advice.Table(r.t.schema.Table()), i+1, err)
			}
		}
		if at := r.t.place[i]; at >= 0 {
			into[at] = v
		}
	}
	if r.c.bad {
		return errShort
	}
	return nil
}

// inflatedSize returns the length of the result of inflate, or 0 if b is too short.
func inflatedSize(b []byte) int64 {
	if len(b) == 0 || len(b) < 1+int(b[0]&7) {
		return 0
	}
	return int64(bigUint(b[1 : 1+b[0]&7]))
}

// maxInflation is the greatest ratio of zlib.
const maxInflation = 1032

// inflate unpacks MariaDB's log_bin_compress: a byte with the number of bytes of the length, the length, and zlib.
func inflate(b []byte) ([]byte, error) {
	if len(b) == 0 || len(b) < 1+int(b[0]&7) {
		return nil, errShort
	}
	size := int(b[0] & 7)
	n := bigUint(b[1 : 1+size])
	in, err := zlib.NewReader(bytes.NewReader(b[1+size:]))
	if err != nil || n > min(maxEvent, maxInflation*uint64(len(b))) {
		return nil, errors.Join(errShort, err)
	}
	out := make([]byte, n)
	_, err = io.ReadFull(in, out)
	return out, err
}
