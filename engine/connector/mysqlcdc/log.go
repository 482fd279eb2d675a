package mysqlcdc

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"seikan/engine/connector/cdc"
	"seikan/engine/plugin"
)

// log implements cdc.Log.
type log struct {
	db     *database
	in     *events
	tables []*table
	maps   map[uint64]*table // by the ID in the log; nil for tables of others

	at    offset  // the end of the newest transaction
	gtids gtidSet // the same; nil if not known
	moved bool    // at is further than what Next has returned
	// searchEnd is where the log ended when the server began to search it for GTIDs; empty once it has found a transaction.
	searchEnd cdc.Offset

	transaction cdc.Transaction
	gtid        string
	warned      time.Time
	open        bool // a transaction has begun
	compound    bool // it is not a single statement, so only a commit or a rollback ends it
	told        bool // Next has returned its beginning
	rows        *rows
	out         cdc.Event

	pending *cdc.Event      // comes before the first event of the log
	observe func(statement) // is called for each statement on tables; may be nil
}

// Next implements cdc.Log.
func (l *log) Next(ctx context.Context, wait time.Duration) (*cdc.Event, error) {
	if e := l.pending; e != nil {
		l.pending = nil
		return e, nil
	}
	until := time.Now().Add(wait)
	for {
		if l.rows != nil {
			if !l.told {
				l.told = true
				l.out = cdc.Event{Kind: cdc.Begin, Transaction: l.transaction}
				return &l.out, nil
			}
			if more, err := l.rows.next(&l.out); more || err != nil {
				return &l.out, err
			}
			l.rows = nil
		}
		e, err := l.in.next(max(time.Until(until), 0))
		if err != nil {
			return nil, l.db.explain(err)
		}
		if e != nil {
			if done, err := l.read(ctx, e); done || err != nil {
				return &l.out, err
			}
		}
		if e != nil && (l.open || time.Now().Before(until)) {
			continue
		}
		if l.moved && !l.open && !l.searching() {
			l.moved = false
			l.out = cdc.Event{Kind: cdc.Idle, Offset: l.at.text()}
			return &l.out, nil
		}
		if e == nil {
			return nil, nil
		}
	}
}

// searching reports whether the position is that of a heartbeat from the part of the log that the server skips. Transactions that the job
// has read may follow it, so the job must not continue there.
func (l *log) searching() bool {
	if l.searchEnd == "" {
		return false
	}
	end, err := parseOffset(l.searchEnd)
	return err == nil && l.at.compareFiles(end) < 0
}

// read takes an event. It reports whether out is the next one for the job.
func (l *log) read(ctx context.Context, e *event) (bool, error) {
	switch e.kind {
	case rotateEvent:
		if len(e.body) > 8 {
			l.at.file, l.at.pos = string(e.body[8:]), binary.LittleEndian.Uint64(e.body)
		}
	case gtidEvent, anonymousGTIDEvent, taggedGTIDEvent:
		l.gtid = ""
		if e.kind == gtidEvent && len(e.body) > 24 {
			l.gtid = uuid.UUID(e.body[1:17]).String() + ":" + fmt.Sprint(binary.LittleEndian.Uint64(e.body[17:]))
		}
		l.begin(e)
	case mariaGTIDEvent:
		if len(e.body) > 12 {
			l.gtid = fmt.Sprintf("%d-%d-%d", binary.LittleEndian.Uint32(e.body[8:]), l.in.server, binary.LittleEndian.Uint64(e.body))
		}
		l.begin(e)
		l.compound = len(e.body) > 12 && e.body[12]&mariaStandalone == 0 // in place of BEGIN
	case queryEvent, mariaQueryEvent:
		return l.query(ctx, e)
	case xidEvent, xaPrepareEvent:
		return l.commit(e), nil
	case heartbeatEvent:
		if !l.open {
			l.forward(e)
		}
	case previousGTIDsEvent, mariaGTIDListEvent:
		if l.gtids == nil { // a job that began at a position learns the GTIDs in the next file
			if l.gtids = previousGTIDs(e); l.gtids != nil {
				l.at.gtids = l.gtids.String()
			}
		}
	case tableMapEvent:
		l.open, l.compound = true, true // also if the log was opened inside a transaction
		return l.describe(ctx, e)
	case partialUpdateEvent:
		c := cursor{b: e.body}
		if t := l.maps[c.uint(6)]; t != nil {
			return false, plugin.Permanent(fmt.Errorf("the log has only parts of changed JSON values in table %s; run SET GLOBAL binlog_row_value_options = '' on the server, and submit the job again to copy the table anew", t.schema.Table()))
		}
	default:
		if how, ok := rowEvents[e.kind]; ok {
			return false, l.change(e, how)
		}
	}
	return false, nil
}

// begin notes the start of a transaction. The server may have skipped what is before it.
func (l *log) begin(e *event) {
	l.forward(e)
	at := l.at
	at.pos -= uint64(e.size)
	l.transaction = cdc.Transaction{Name: l.gtid, At: at.text(), Time: e.time}
	l.open, l.compound, l.told, l.searchEnd = true, false, false, ""
	l.warn(e.time)
}

// warn tells that the server will soon delete what the job has not read.
func (l *log) warn(read time.Time) {
	now := time.Now()
	if kept := l.db.kept(); kept > 0 && now.Sub(read) > kept/2 && now.Sub(l.warned) > time.Hour && l.db.log != nil {
		l.warned = now
		l.db.log.Warn("the job is far behind: it reads changes that the server will soon delete; raise binlog_expire_logs_seconds until it has caught up",
			"behind", now.Sub(read).Round(time.Minute), "kept for", kept)
	}
}

// forward moves the position to the end of an event. The log has only 32 bits of it.
func (l *log) forward(e *event) {
	if e.end == 0 {
		return
	}
	end := l.at.pos&^(1<<32-1) | uint64(e.end)
	if end < l.at.pos {
		end += 1 << 32
	}
	l.moved = l.moved || end > l.at.pos
	l.at.pos = end
}

// commit notes the end of a transaction.
func (l *log) commit(e *event) bool {
	if l.gtid != "" && l.gtids != nil {
		if err := l.gtids.Update(l.gtid); err == nil {
			l.at.gtids = l.gtids.String()
		}
	}
	l.forward(e)
	l.open, l.compound, l.gtid = false, false, ""
	if !l.told {
		return false
	}
	l.told, l.moved = false, false
	l.out = cdc.Event{Kind: cdc.Commit, Offset: l.at.text()}
	return true
}

// query reads a statement: the limits of a transaction, a statement inside one, or DDL.
func (l *log) query(ctx context.Context, e *event) (bool, error) {
	q, err := l.db.queryOf(e, l.compound) // such as SAVEPOINT, or the CREATE TABLE of CREATE TABLE ... SELECT
	if err != nil {
		return false, err
	}
	switch {
	case q.text == "BEGIN", strings.HasPrefix(q.text, "XA START"):
		if !l.open {
			l.begin(e)
		}
		l.compound = true
		return false, nil
	case q.text == "COMMIT", q.text == "ROLLBACK":
		return l.commit(e), nil
	case l.db.log == nil:
	case strings.HasPrefix(q.text, "XA ROLLBACK "):
		l.db.log.Warn("an XA transaction was rolled back after it had been prepared, when the log had its rows already; if it changed tables of this job, seikan verify --repair corrects the target",
			"transaction", strings.TrimPrefix(q.text, "XA ROLLBACK "))
	case strings.HasPrefix(q.text, "ROLLBACK TO ") && l.told:
		l.db.log.Warn("a transaction was rolled back to a savepoint, and the log has the undone rows because it also changed a non-transactional table; seikan verify --repair corrects the target",
			"transaction", l.gtid)
	}
	committed := !l.compound && l.commit(e)
	if st := l.db.parse(q.escaped(), q.database); st.verb != "" {
		if found, err := l.statement(ctx, st, q.text); found || err != nil {
			return found, err
		}
	}
	return committed, nil
}

// describe reads the format of the rows that follow. It reports whether the table has other columns than before.
func (l *log) describe(ctx context.Context, e *event) (bool, error) {
	id, database, name, rest, err := tableOf(e.body)
	if err != nil {
		return false, err
	}
	t := l.find(string(database), string(name))
	l.maps[id] = t
	if t == nil || bytes.Equal(t.raw, rest.b) {
		return false, nil
	}
	raw := bytes.Clone(rest.b)
	m, err := parseTableMap(database, name, rest)
	if err != nil {
		return false, err
	}
	if other, err := l.db.adapt(ctx, t.schema, m); other != nil || err != nil {
		l.out = t.changeTo(other)
		return true, err
	}
	t.raw = raw
	return false, t.fit(l.db, m)
}

func (l *log) find(database, name string) *table {
	for _, t := range l.tables {
		if l.db.sameName(t.schema.Path.Database, database) && l.db.sameName(t.schema.Path.Table, name) {
			return t
		}
	}
	return nil
}

// Decoder implements cdc.Log.
func (l *log) Decoder(table int) (cdc.Decoder, error) { return l.newDecoder(l.tables[table]) }

// Confirm implements cdc.Log. The server keeps its log for a time that it knows.
func (l *log) Confirm(cdc.Offset) {}

func (l *log) Close() error { return l.in.close() }
