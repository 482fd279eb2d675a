package mysqlcdc

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync"
	"time"

	"github.com/google/uuid"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// log implements cdc.Log.
type log struct {
	db        *database
	in        *events
	tables    []*table
	named     map[record.TablePath]*table // by database.key
	databases map[string]bool             // of the tables
	maps      map[uint64]*table           // by the ID in the transaction; nil for tables whose rows are skipped
	indirect  map[record.TablePath]bool   // results of changesOthers
	drops     *sync.Map                   // see database.drops

	followsCascades bool                           // only the log of a follower does
	ancestors       map[record.TablePath]*ancestor // by database.key
	mappedAncestors map[uint64]mappedAncestor      // by the ID in the transaction

	at    offset  // the end of the newest transaction
	gtids gtidSet // the transactions up to at; nil if not known
	moved bool    // at is further than what Next has returned
	// searchEnd is where the log ended when the server began to search it for GTIDs; empty once it has found a transaction.
	searchEnd cdc.Offset

	transaction   cdc.Transaction
	gtid          string
	warned        time.Time
	inTransaction bool // a transaction has begun
	compound      bool // the transaction has several statements, so only a commit or a rollback ends it
	beginReported bool // the transaction's Begin event has been queued
	undoable      undoable
	epoch         int              // changes with each transaction and savepoint
	prepared      map[string][]int // the tables of XA transactions that have not ended

	queue []cdc.Event // events that precede those of rows
	taken int         // number of events of queue that Next has returned
	rows  *rows
	out   cdc.Event
}

// Next implements cdc.Log.
func (l *log) Next(ctx context.Context, wait time.Duration) (*cdc.Event, error) {
	var until time.Time // set late, because most calls return a row of the same event
	for {
		if l.taken < len(l.queue) {
			l.taken++
			return &l.queue[l.taken-1], nil
		}
		l.queue = l.queue[:0]
		l.taken = 0
		if l.rows != nil {
			more, err := l.rows.next(&l.out)
			if more && len(l.rows.t.doubtful) > 0 {
				if err := l.spellMembers(ctx, l.rows.t, &l.out); err != nil {
					return nil, err
				}
			}
			if more {
				return &l.out, nil
			}
			if err != nil {
				l.broken(l.rows.t, err)
			}
			l.rows = nil
			continue
		}
		if until.IsZero() {
			until = time.Now().Add(wait)
		}
		e, err := l.in.next(max(time.Until(until), 0))
		if err != nil {
			return nil, l.db.explain(err)
		}
		if e != nil {
			if err := l.read(ctx, e); err != nil {
				return nil, err
			}
			if l.inTransaction || len(l.queue) > 0 || time.Now().Before(until) {
				continue
			}
		}
		if l.moved && !l.inTransaction && !l.searching() {
			l.moved = false
			l.out = cdc.Event{Kind: cdc.Idle, Offset: l.at.text()}
			return &l.out, nil
		}
		if e == nil {
			return nil, nil
		}
	}
}

// reportBegin reports the beginning of the transaction, unless that has been done.
func (l *log) reportBegin() {
	if l.inTransaction && !l.beginReported {
		l.beginReported = true
		l.queue = append(l.queue, cdc.Event{Kind: cdc.Begin, Transaction: l.transaction})
	}
}

func (l *log) report(e cdc.Event) {
	l.reportBegin()
	l.queue = append(l.queue, e)
}

func (l *log) altered(t *table, effect cdc.Effect, statement string) {
	if effect != 0 {
		l.report(cdc.Event{Kind: cdc.Altered, Table: t.number, Effect: effect, Statement: statement})
	}
}

// broken reports changes that are lost, once in each transaction that has some.
func (l *log) broken(t *table, err error) {
	if t.reported != l.epoch {
		t.reported = l.epoch
		l.report(cdc.Event{Kind: cdc.Broken, Table: t.number, Err: err})
		l.reportUnknownCascades(t)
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

// read takes an event, and reports what it means for the tables.
func (l *log) read(ctx context.Context, e *event) (err error) {
	switch e.kind {
	case rotateEvent:
		l.rotate(e)
	case gtidEvent, anonymousGTIDEvent, taggedGTIDEvent:
		l.gtid = ""
		if e.kind == taggedGTIDEvent {
			l.gtid, err = taggedGTID(e.body)
		} else if e.kind == gtidEvent && len(e.body) > 24 {
			l.gtid = uuid.UUID(e.body[1:17]).String() + ":" + fmt.Sprint(binary.LittleEndian.Uint64(e.body[17:]))
		}
		l.begin(e)
	case mariaGTIDEvent:
		if len(e.body) > 12 {
			l.gtid = fmt.Sprintf("%d-%d-%d", binary.LittleEndian.Uint32(e.body[8:]), l.in.server, binary.LittleEndian.Uint64(e.body))
		}
		l.begin(e)
		l.compound = e.compound()
	case queryEvent, mariaQueryEvent, loadQueryEvent:
		return l.query(ctx, e)
	case xidEvent:
		l.commit(e)
	case xaPrepareEvent:
		l.prepare(e)
	case heartbeatEvent:
		if !l.inTransaction {
			l.advanceTo(e)
		}
	case previousGTIDsEvent, mariaGTIDListEvent:
		if l.gtids == nil { // a job that began at a position learns the GTIDs in the next file
			l.gtids = previousGTIDs(e)
			if l.gtids != nil {
				l.at.gtids = l.gtids.String()
			}
		}
	case tableMapEvent:
		l.inTransaction = true // also if the log was opened inside a transaction
		l.compound = true
		return l.describe(ctx, e)
	case incidentEvent:
		return retry.Permanent(advice.AboutSetup(fmt.Errorf("the server reports that its binary log lacks changes (an INCIDENT "+
			"event after %s); %s", l.at.place(), restartAdvice)))
	default:
		if how, ok := rowEvents[e.kind]; ok {
			return l.change(e, how)
		}
		if !harmlessEvents[e.kind] && !e.ignorable {
			return retry.Permanent(advice.AboutSetup(fmt.Errorf("the binary log has an event of the unknown type %d after %s, "+
				"which may have changed any table; %s", e.kind, l.at.place(), restartAdvice)))
		}
	}
	return err
}

func (l *log) rotate(e *event) {
	if len(e.body) > 8 {
		l.at.file = string(e.body[8:])
		l.at.pos = binary.LittleEndian.Uint64(e.body)
	}
}

// begin notes the start of a transaction. The server may have skipped what is before it.
func (l *log) begin(e *event) {
	l.advanceTo(e)
	at := l.at
	at.pos -= uint64(e.size)
	l.transaction = cdc.Transaction{Name: l.gtid, At: at.text(), Time: e.time}
	l.inTransaction = true
	l.compound = false
	l.beginReported = false
	l.searchEnd = ""
	l.warnIfFarBehind(e.time)
}

// warnIfFarBehind warns that the server will soon delete what the job has not read.
func (l *log) warnIfFarBehind(read time.Time) {
	now := time.Now()
	if kept := l.db.logRetention(); kept > 0 && now.Sub(read) > kept/2 && now.Sub(l.warned) > time.Hour && l.db.log != nil {
		l.warned = now
		l.db.log.Warn("the job is far behind: it reads changes that the server will soon delete; raise binlog_expire_logs_seconds until it has caught up",
			"behind", now.Sub(read).Round(time.Minute), "kept for", kept)
	}
}

// advanceTo moves the position to the end of an event.
func (l *log) advanceTo(e *event) {
	if e.end == 0 {
		return
	}
	end := l.endOf(e)
	l.moved = l.moved || end > l.at.pos
	l.at.pos = end
}

// endOf returns where an event ends in its file. The event has only the low 32 bits of that.
func (l *log) endOf(e *event) uint64 {
	end := l.at.pos&^(1<<32-1) | uint64(e.end)
	if end < l.at.pos {
		end += 1 << 32
	}
	return end
}

// commit notes the end of a transaction.
func (l *log) commit(e *event) {
	if l.gtid != "" && l.gtids != nil {
		if err := l.gtids.Update(l.gtid); err == nil {
			l.at.gtids = l.gtids.String()
		}
	}
	l.reportUndone()
	l.advanceTo(e)
	clear(l.maps)
	clear(l.mappedAncestors)
	if l.beginReported {
		l.moved = false
		l.queue = append(l.queue, cdc.Event{Kind: cdc.Commit, Offset: l.at.text()})
	}
	l.inTransaction = false
	l.compound = false
	l.beginReported = false
	l.gtid = ""
}

// query reads a statement: the limits of a transaction, a statement inside one, or DDL.
func (l *log) query(ctx context.Context, e *event) error {
	q, err := l.db.queryOf(ctx, e, l.compound)
	if err != nil {
		return err
	}
	if done, err := l.control(ctx, e, q); done || err != nil {
		return err
	}
	if !l.inTransaction { // without GTIDs
		l.begin(e)
	}
	l.advanceTo(e)
	if err := l.statement(ctx, l.db.parse(q)); err != nil || l.compound {
		return err
	}
	l.commit(e)
	// The job opens the log again after Columns. Unless that is the last event of the statement, it has to read the statement again.
	if n := len(l.queue); n >= 2 && l.queue[n-2].Kind == cdc.Columns {
		l.queue[n-2].Offset = l.queue[n-1].Offset
	}
	return nil
}

// Decoder implements cdc.Log.
func (l *log) Decoder(table int) (cdc.Decoder, error) { return l.newDecoder(l.tables[table]) }

// Confirm implements cdc.Log. The server keeps its log for a time that it knows.
func (l *log) Confirm(cdc.Offset) {}

func (l *log) Close() error { return l.in.close() }
