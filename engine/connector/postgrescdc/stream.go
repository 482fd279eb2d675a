package postgrescdc

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/record"
)

// stream is an open slot. One goroutine receives changes, and another tells the server what the job does not need any more. So the
// connection lives on while nobody takes the changes.
type stream struct {
	db      *database
	tables  []*record.Schema
	conn    *pgconn.PgConn
	catalog *session
	text    bool // the values come as text
	ctx     context.Context
	cancel  context.CancelFunc
	ended   sync.WaitGroup

	chunks chan *chunk
	spare  chan *chunk
	err    error // why chunks is closed

	current *chunk // the chunk from which Next returns events
	next    int    // index of the next event in current

	confirmed atomic.Uint64
	askedAt   atomic.Uint64 // how far the server had sent its log when it asked for a status update; 0 once that is answered
	statusDue chan struct{} // the server has asked for a status update, or there is an offset to confirm
	recheck   atomic.Bool   // the next query of the catalog is due

	layouts []*layout // of the rows of each table, as of the event that Next has returned
}

const (
	statusInterval = time.Second     // how often the server is asked for the end of the log
	receiveTimeout = 2 * time.Minute // of silence, after which the connection counts as lost
)

// openStream begins to receive the changes after from.
func (db *database) openStream(ctx context.Context, from lsn, tables []*record.Schema) (*stream, error) {
	catalog, err := db.session(ctx)
	if err != nil {
		return nil, err
	}
	s := &stream{db: db, tables: tables, catalog: catalog, text: db.text.Load(), chunks: make(chan *chunk, 1), spare: make(chan *chunk, 3), statusDue: make(chan struct{}, 1),
		layouts: make([]*layout, len(tables))}
	if s.conn, err = db.replicate(ctx, catalog, from, s.text); err != nil {
		return nil, errors.Join(err, catalog.close())
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.ended.Go(s.sendStatusUpdates)
	s.ended.Go(func() { db.monitorRetention(s.ctx) })
	s.ended.Go(func() {
		defer close(s.chunks)
		s.err = s.receive(from)
		s.cancel()
	})
	return s, nil
}

// Next implements cdc.Log.
func (s *stream) Next(ctx context.Context, wait time.Duration) (*cdc.Event, error) {
	for s.current == nil || s.next == len(s.current.events) {
		if s.current != nil {
			s.adoptLayouts(s.next)
			s.current.reset()
			select {
			case s.spare <- s.current:
			default:
			}
			s.current = nil
		}
		var open bool
		select {
		case s.current, open = <-s.chunks:
		default:
			timer := time.NewTimer(wait)
			select {
			case s.current, open = <-s.chunks:
				timer.Stop()
			case <-timer.C:
				return nil, nil
			case <-ctx.Done():
				timer.Stop()
				return nil, ctx.Err()
			}
		}
		if !open {
			return nil, s.err
		}
		s.next = 0
	}
	s.adoptLayouts(s.next)
	e := &s.current.events[s.next]
	s.next++
	if e.Kind == cdc.Altered {
		s.db.reported.Store(s.tables[e.Table].Table(), time.Now())
	}
	return e, nil
}

// adoptLayouts learns the layouts that the log has given up to an event of the current chunk.
func (s *stream) adoptLayouts(event int) {
	c := s.current
	for len(c.described) > 0 && c.described[0].event <= event {
		s.layouts[c.described[0].table] = c.described[0].layout
		c.described = c.described[1:]
	}
}

// Confirm implements cdc.Log.
func (s *stream) Confirm(at cdc.Offset) {
	if n, err := parseLSN(at); err == nil && uint64(n) > s.confirmed.Load() {
		s.confirmed.Store(uint64(n))
		s.requestStatusUpdate()
	}
}

// Recheck implements cdc.ReusableLog.
func (s *stream) Recheck() { s.recheck.Store(true) }

func (s *stream) requestStatusUpdate() {
	select {
	case s.statusDue <- struct{}{}:
	default:
	}
}

// Close implements cdc.Log.
func (s *stream) Close() error {
	s.cancel()
	_ = s.conn.Conn().SetDeadline(time.Now()) // ends Receive
	s.ended.Wait()
	_ = s.conn.Conn().Close() // the server ends the session; after a Terminate message, it would first send what it has
	return s.catalog.close()
}

// sendStatusUpdates tells the server what has been confirmed. It asks for an answer, which says how far the log has been searched.
func (s *stream) sendStatusUpdates() {
	tick := time.NewTicker(statusInterval)
	defer tick.Stop()
	for {
		replyRequested := byte(0)
		select {
		case <-s.ctx.Done():
			return
		case <-s.statusDue:
		case <-tick.C:
			replyRequested = 1
		}
		at := s.confirmed.Load()
		text := statusUpdate(at, at, replyRequested)
		if received := s.askedAt.Swap(0); received > at {
			// A server that shuts down waits until the end of its log is flushed, which takes an idle job a minute. Without a
			// flush position it is content with the written one, and leaves the slot where it is.
			text = append(text, statusUpdate(received, 0, 0)...)
		}
		if _, err := s.conn.Conn().Write(text); err != nil {
			return // receive fails, too
		}
	}
}

// statusUpdate returns a CopyData message with a standby status update. Only flushed moves the slot.
func statusUpdate(written, flushed uint64, replyRequested byte) []byte {
	text := []byte{'d', 0, 0, 0, 38, 'r'}
	applied := flushed
	for _, n := range []uint64{written, flushed, applied, uint64(time.Since(epoch).Microseconds())} {
		text = binary.BigEndian.AppendUint64(text, n)
	}
	return append(text, replyRequested)
}

// receive passes on the changes in chunks.
func (s *stream) receive(from lsn) error {
	r := &receiver{s: s, relations: map[uint32]*knownRelation{}, at: from, chunk: &chunk{}}
	if err := r.track(s.tables); err != nil {
		return err
	}
	in := s.conn.Frontend()
	gate := postgres.GateOf(s.conn)
	gate.Guard(dialect.RowGuard{Limit: s.db.rowLimit})
	for {
		if waits := in.ReadBufferLen() == 0; waits || r.chunk.full() {
			if err := r.sendChunk(); err != nil {
				return err
			}
			if waits && gate.Drained() && r.pace.drained(time.Now()) {
				if err := clock.Sleep(s.ctx, backlogPause); err != nil {
					return err
				}
			}
			if waits {
				if err := s.conn.Conn().SetReadDeadline(time.Now().Add(receiveTimeout)); err != nil {
					return err
				}
				if s.ctx.Err() != nil { // Close may have set its deadline before
					return s.ctx.Err()
				}
			}
		}
		message, err := in.Receive()
		if err != nil {
			return advice.Errorf("read the PostgreSQL log: %w", err)
		}
		switch m := message.(type) {
		case *pgproto3.CopyData:
			r.skipped = gate.TakeSkipped()
			r.pace.received(len(m.Data))
			if err := r.handleCopyData(m.Data); err != nil {
				return err
			}
		case *pgproto3.ErrorResponse:
			return s.failed(pgconn.ErrorResponseToPgError(m), from)
		case *pgproto3.CopyDone:
			return advice.AboutSetup(errors.New("the server ended replication because it is shutting down"))
		case *pgproto3.NoticeResponse, *pgproto3.ParameterStatus:
		default:
			return fmt.Errorf("the server has sent an unexpected %T instead of its log", m)
		}
	}
}

// sendChunk passes on the current chunk.
func (r *receiver) sendChunk() error {
	if len(r.chunk.events) == 0 {
		return nil
	}
	if err := r.s.complete(r.chunk); err != nil {
		return err
	}
	select {
	case r.s.chunks <- r.chunk:
	case <-r.s.ctx.Done():
		return r.s.ctx.Err()
	}
	select {
	case r.chunk = <-r.s.spare:
	default:
		r.chunk = &chunk{}
	}
	return nil
}
