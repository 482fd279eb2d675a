package postgrescdc

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/retry"
)

// equal compares two values as they are printed.
func equal(t *testing.T, what string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// plainScene has played the first script of rows.txt, with the table t (id int PRIMARY KEY, a int, b text).
func plainScene(t *testing.T) *scene {
	tapes, err := readTapes("rows")
	must(t, "read the tapes", err)
	first := readScripts(t, "rows")[0]
	s := newScene(t, tapes[first.name], nil)
	s.play(first.text)
	return s
}

// openLog opens the log at 0/5, and has the server send some messages.
func (s *scene) openLog(messages ...pgproto3.Message) (cdc.Log, walSender) {
	must(s.t, "stage the slot", s.command("answer", "wal_status => 0/1|reserved|0/9"))
	log, err := s.db.Open(s.ctx, "0/5", s.tables)
	must(s.t, "open the log", err)
	s.t.Cleanup(func() { must(s.t, "close the log", log.Close()) })
	server := <-s.senders
	must(s.t, "set a deadline", server.SetDeadline(time.Now().Add(wait.Timeout)))
	_, err = server.Write(encoded(messages...))
	must(s.t, "send the log", err)
	return log, server
}

func (s *scene) next(log cdc.Log) *cdc.Event {
	e, err := log.Next(s.ctx, wait.Timeout)
	if e == nil {
		s.t.Fatalf("the log has no further event; error %v", err)
	}
	return e
}

func TestOnlyConfirmedOffsetsMoveTheSlot(t *testing.T) {
	t.Parallel()
	s := plainScene(t)
	log, server := s.openLog(&pgproto3.NoticeResponse{}, &pgproto3.ParameterStatus{}, &pgproto3.CopyData{Data: keepalive(5, 0)})
	status := func(replyRequested byte) (positions [3]lsn) { // written, flushed, applied
		for {
			message, err := server.Receive()
			must(t, "receive a status update", err)
			data := message.(*pgproto3.CopyData).Data
			equal(t, "the kind and the size of a status update", fmt.Sprintf("%c %d", data[0], len(data)), "r 34")
			if data[33] == replyRequested {
				_, err = binary.Decode(data[1:], binary.BigEndian, &positions)
				must(t, "decode a status update", err)
				return positions
			}
		}
	}
	s.awaitIdle(log, server)
	equal(t, "the periodic status before a confirmation", status(1), "[0/0 0/0 0/0]")
	log.Confirm("1/10")
	equal(t, "the status after a confirmation", status(0), "[1/10 1/10 1/10]")
	log.Confirm("1/F")
	log.Confirm("wrong")
	_, err := server.Write(encoded(&pgproto3.CopyData{Data: keepalive(8<<32, 1)}))
	must(t, "ask for a status update", err)
	answers := []string{fmt.Sprint(status(0)), fmt.Sprint(status(0))}
	slices.Sort(answers) // a periodic status may have taken the second one along
	same(t, "the answers to a request", answers, "[1/10 1/10 1/10]", "[8/0 0/0 0/0]")
	equal(t, "the request after its answer", log.(*stream).askedAt.Load(), 0)
}

func TestTheEndOfReplicationIsAnError(t *testing.T) {
	s := plainScene(t)
	for _, c := range []struct {
		message         pgproto3.Message
		want            string
		permanent, text bool
	}{
		{&pgproto3.CopyDone{}, "shutting down", false, false},
		{ready, "unexpected *pgproto3.ReadyForQuery", false, false},
		{&pgproto3.CopyData{Data: []byte("x")}, "unknown kind 'x'", true, false},
		{&pgproto3.ErrorResponse{Code: "42704"}, "42704", true, false},
		{&pgproto3.ErrorResponse{Code: "42883"}, "the log is read as text", false, true},
		{&pgproto3.ErrorResponse{Code: "42883"}, "binary 'false'", true, true},
	} {
		log, _ := s.openLog(c.message)
		_, err := log.Next(s.ctx, wait.Timeout)
		cdctest.WantError(t, err, c.want)
		equal(t, c.want+" is permanent", retry.IsPermanent(err), c.permanent)
		equal(t, c.want+" leads to text", s.db.text.Load(), c.text)
	}
	log, server := s.openLog()
	canceled, cancel := context.WithCancel(s.ctx)
	cancel()
	_, err := log.Next(canceled, wait.Timeout)
	equal(t, "the error of a canceled wait", err, context.Canceled)
	must(t, "hang up", server.Close())
	_, err = log.Next(s.ctx, wait.Timeout)
	cdctest.WantError(t, err, "read the PostgreSQL log")
}

func TestRowsKeepTheirOrderAcrossChunksUntilOneIsTooLarge(t *testing.T) {
	s := plainScene(t)
	insert := func(id int32, text []byte) pgproto3.Message {
		return &pgproto3.CopyData{Data: s.change('I', "N\x00\x03b"+string(words(4, id))+"nb"+string(words(int32(len(text))))+string(text))}
	}
	messages := []pgproto3.Message{&pgproto3.CopyData{Data: s.messages[0].data}, &pgproto3.CopyData{Data: s.messages[1].data}}
	for id := range int32(5 * chunkEvents) {
		messages = append(messages, insert(id, nil))
	}
	messages = append(messages, insert(-1, make([]byte, s.job.RowLimit.Bytes)), insert(-2, nil))
	log, server := s.openLog()
	go func() { _, _ = server.Write(encoded(messages...)) }()
	equal(t, "the first event", s.next(log).Kind, cdc.Begin)
	for id := range int32(5 * chunkEvents) {
		if row := s.next(log).After; !slices.Equal(row[0], words(id)) {
			t.Fatalf("row %d is %q", id, row)
		}
	}
	cdctest.WantError(t, s.next(log).Err, "a change in the transaction that commits at")
	equal(t, "the row that is too large", s.next(log).After, "[[] [] []]")
	equal(t, "the key of the next row", s.next(log).After[0], words(-2))
}

func TestACommitThatMayWaitForTheJobIsAnError(t *testing.T) {
	t.Parallel()
	failures := make(chan error, 2)
	for _, standbys := range []string{"ANY 1 (*)", `"Seikan job 1"`} {
		s := plainScene(t)
		s.locked(func() {
			s.staged = slices.Repeat([]stagedAnswer{{"synchronous_standby_names", "5:9:7|" + standbys}}, 100)
		})
		go func() {
			failures <- s.receiver.s.catalog.awaitVisible(s.ctx, []incompleteUpdate{{xid: 6}, {xid: 7}, {xid: 8}})
		}()
	}
	for range cap(failures) {
		cdctest.WantError(t, <-failures, "transaction 7 is committed but not yet visible")
	}
}

func TestAChunkIsBoundedAndForgetsItsEvents(t *testing.T) {
	c := &chunk{events: make([]cdc.Event, chunkEvents-1)}
	first := c.keep([]byte("ab"))
	equal(t, "the room behind a message", cap(first), 2)
	c.keep(make([]byte, chunkBytes-3))
	equal(t, "full below both limits", c.full(), false)
	c.keep([]byte("c"))
	equal(t, "full by size", c.full(), true)
	c.keep(make([]byte, 2*chunkBytes+1))
	equal(t, "a message of an earlier slab", string(first), "ab")
	c.row(1)[0] = first
	c.described, c.missing = make([]described, 1), make([]incompleteUpdate, 1)
	c.foreign, c.uncomputed = make([]unconverted, 1), make([]uncomputedChange, 1)
	c.reset()
	equal(t, "a chunk after a reset", *c, chunk{})
	equal(t, "a row after a reset", c.row(1), "[[]]")
	equal(t, "the room that a large value leaves", cap(c.bytes), 0)
	equal(t, "full by number", (&chunk{events: make([]cdc.Event, chunkEvents)}).full(), true)
}

func TestLayoutsStayWithTheirEventsWhenAFailureIsAnnounced(t *testing.T) {
	c := &chunk{events: []cdc.Event{{Kind: cdc.Insert}, {Kind: cdc.Delete}}}
	for i, name := range []string{"first", "second", "last"} {
		c.described = append(c.described, described{event: i, layout: &layout{table: name}})
	}
	c.announce(map[int]error{0: errors.New("wrong")}, func(int) string { return "t" })
	s := &stream{current: c, layouts: []*layout{{}}}
	for _, want := range []string{"first", "first", "second", "last"} {
		_, err := s.Next(t.Context(), 0)
		must(t, "take an event", err)
		equal(t, "the layout of an event", s.layouts[0].table, want)
	}
}
