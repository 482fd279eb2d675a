package postgrescdc

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash/crc32"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// loggedMessage is one of the replication protocol, with the place and the transaction that the server names for it.
type loggedMessage struct {
	at   cdc.Offset
	xid  string
	data []byte
}

func xlogData(message []byte) []byte { return slices.Concat([]byte{'w'}, make([]byte, 24), message) }

func keepalive(end lsn, replyRequested byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{'k'}, uint64(end)), 0, 0, 0, 0, 0, 0, 0, 0, replyRequested)
}

// awaitIdle checks that a keepalive passes through an open log.
func (s *scene) awaitIdle(log cdc.Log, server walSender) {
	_, err := server.Write(encoded(&pgproto3.CopyData{Data: keepalive(7<<32, 0)}))
	must(s.t, "send a keepalive", err)
	if e, err := log.Next(s.ctx, wait.Timeout); e == nil || e.Kind != cdc.Idle || e.Offset != "7/0" {
		s.t.Fatalf("a keepalive at 7/0 became %+v, with the error %v", e, err)
	}
}

// read polls the catalog, and prints the events up to the end of the log. It takes the messages from a function of the server and not
// from a replication session, so that nothing depends on the time.
func (s *scene) read() error {
	const changes = `SELECT lsn, xid, encode(data, 'hex') FROM pg_logical_slot_get_binary_changes(%s, NULL, NULL,
'proto_version', '1', 'publication_names', %s, 'binary', '%t', 'messages', 'true')`
	s.messages = nil
	for _, row := range s.sql(fmt.Sprintf(changes, literal(s.db.slot), literal(s.db.publication.name), !s.db.text.Load())) {
		fields := strings.Split(row, "|")
		data, err := hex.DecodeString(fields[2])
		must(s.t, "decode a message", err)
		s.messages = append(s.messages, loggedMessage{cdc.Offset(fields[0]), fields[1], xlogData(data)})
	}
	reopened := s.receiver == nil
	if err := s.feed(s.messages); err != nil {
		return err
	}
	r := s.receiver
	if !reopened {
		r.poll = time.Time{}
		must(s.t, "poll the catalog", r.compare())
	}
	for round := 0; round < 4 && (r.pending || r.due != 0); round++ { // a gap stays due
		end, err := parseLSN(cdc.Offset(s.sql("SELECT pg_current_wal_insert_lsn()")[0]))
		must(s.t, "find the end of the log", err)
		if err := s.feed([]loggedMessage{{data: keepalive(end, 0)}}); err != nil {
			return err
		}
	}
	return nil
}

// feed passes messages to the receiver as one chunk, and prints its events. Transactions without any are left out.
func (s *scene) feed(messages []loggedMessage) error {
	if s.receiver == nil {
		catalog, err := s.db.session(s.ctx)
		must(s.t, "open a session", err)
		s.t.Cleanup(func() { _ = catalog.close() })
		log := &stream{db: s.db, tables: slices.Clone(s.tables), catalog: catalog, text: s.db.text.Load(), ctx: s.ctx,
			chunks: make(chan *chunk, 1), spare: make(chan *chunk, 1), layouts: make([]*layout, len(s.tables))}
		s.receiver = &receiver{s: log, relations: map[uint32]*knownRelation{}, chunk: &chunk{}}
		must(s.t, "read the catalog", s.receiver.track(s.tables))
	}
	r := s.receiver
	var got, want []string
	for _, m := range messages {
		r.poll = time.Now().Add(time.Hour)
		buffer := bytes.Clone(m.data)
		if err := r.handleCopyData(buffer); err != nil {
			return err
		}
		clear(buffer) // as the next message would
		if bytes.HasPrefix(m.data, xlogData([]byte("C"))) {
			want = append(want, m.xid, string(m.at))
		}
	}
	if err := r.sendChunk(); err != nil {
		return err
	}
	for began := 0; ; {
		e, err := r.s.Next(s.ctx, 0)
		switch {
		case e == nil:
			if !slices.Equal(got, want) {
				s.t.Errorf("the transactions and their ends are %s, but the server names %s", got, want)
			}
			return err
		case e.Kind == cdc.Begin:
			began = len(s.lines)
			got = append(got, fmt.Sprint(e.Transaction.Number))
		case e.Kind == cdc.Commit:
			got = append(got, string(e.Offset))
			if len(s.lines) > began {
				s.print("commit")
			}
		case e.Kind != cdc.Idle:
			s.print("%s %s", s.tables[e.Table].Path.Table, s.eventText(e))
			s.apply(e)
		}
	}
}

func (s *scene) eventText(e *cdc.Event) string {
	text := map[cdc.EventKind]string{cdc.Insert: "insert", cdc.Update: "update", cdc.Delete: "delete", cdc.Columns: "defined",
		cdc.Cleared: "cleared", cdc.Altered: "altered", cdc.Broken: "broken"}[e.Kind]
	text += s.rowText(" old", e.Table, e.Before) + s.rowText("", e.Table, e.After) + s.rowText(" survivor", e.Table, e.Survivor)
	text += when(e.Gone, " gone by "+string(e.Offset)) + when(e.Unchanged != nil, fmt.Sprint(" unchanged ", e.Unchanged))
	if e.Kind == cdc.Columns {
		text += " " + s.definitionText(e.Schema) + when(!e.Adopted, " not adopted") + when(e.HidesRenames, fmt.Sprint(" renamed ", e.Renamed))
	}
	for _, c := range e.Changes {
		text += "; " + string(c.Kind) + when(c.OldName != "", " "+c.OldName)
		text += when(c.Column.Name != "", " to "+columnText(c.Column)) + when(c.After != "", " after "+c.After)
	}
	for i, name := range []string{" REWRITES", " ADDS", " REMOVES", " DROPS"} {
		text += when(e.Effect&(1<<i) != 0, name)
	}
	return text + when(e.Statement != "", ": "+e.Statement) + when(e.Err != nil, fmt.Sprint(": ", e.Err))
}

func columnText(c record.Column) string {
	return c.Name + " " + c.Type.String() + when(c.Type.Kind == record.String, " "+c.Source) + when(c.NotNull, "!") +
		when(c.Length != nil, fmt.Sprint(" length ", *cmp.Or(c.Length, new(int64)))) + when(c.Default != nil, fmt.Sprintf(" = %#v", c.Default)) +
		when(c.Native.Collation != "", " collate "+c.Native.Collation) + when(c.Native.Domain != "", " domain "+c.Native.Domain) +
		when(c.Comment != "", " comment "+c.Comment) + when(c.Verbatim, " verbatim") + when(c.Numeral != nil, " numeral")
}

// definitionText shows a table and those of its facts that are the same in each recording. "!" is NOT NULL.
func (s *scene) definitionText(t *record.Schema) string {
	d := s.db.definitionOf(t, nil)
	var columns []string
	for i, c := range t.Columns {
		f := d.Columns[i]
		columns = append(columns, fmt.Sprint(f.Number, ":", columnText(c), when(f.Generated, " generated"), when(f.Formula != nil, " by formula")))
	}
	text := fmt.Sprintf("v%d (%s)", t.Version, strings.Join(columns, ", "))
	if t.PrimaryKey != nil {
		text += fmt.Sprint(" key ", t.PrimaryKey.Name, t.PrimaryKey.Columns)
	}
	return text + when(len(t.Constraints) > 0, fmt.Sprint(" ", t.Constraints)) + when(d.Last != len(columns), fmt.Sprint(" last ", d.Last)) +
		when(len(d.Parts) != 1, fmt.Sprint(" parts ", len(d.Parts))) + when(d.Since.Changes > 0, fmt.Sprint(" since change ", d.Since.Changes)) +
		when(d.Gone, " gone") + when(d.Assumed, " assumed") + when(d.Doubt != "", " in doubt") + when(t.Options[wholeKey] == "", " not whole") +
		when(d.Member == "", " unprepared") + when(d.Member == unpublished, " unpublished") + when(d.Unidentified, " deferred: ") + s.db.Unfollowable(t)
}

func (s *scene) rowText(label string, table int, row [][]byte) string {
	if row == nil {
		return ""
	}
	values, err := s.decoded(table, row)
	for i, v := range values {
		values[i] = abridged(v)
	}
	return label + " (" + strings.Join(values, "|") + ")" + when(err != nil, fmt.Sprint(" rejected: ", err))
}

func abridged(value string) string {
	if len(value) < 100 {
		return value
	}
	return fmt.Sprintf("%.4s… %d bytes %08x", value, len(value), crc32.ChecksumIEEE([]byte(value)))
}

// decoded returns the texts of the Arrow values that a row becomes.
func (s *scene) decoded(table int, row [][]byte) ([]string, error) {
	out := slices.Repeat([]string{"∅"}, len(row))
	if !slices.ContainsFunc(row, func(v []byte) bool { return v != nil }) { // a placeholder may have no layout
		return out, nil
	}
	d, err := s.receiver.s.Decoder(table)
	must(s.t, "make a decoder", err)
	defer d.Release()
	err = d.Add(row)
	batch := d.Build()
	defer batch.Release()
	for i, column := range batch.Columns() {
		if row[i] != nil && s.tables[table].Columns[i].Type.Kind == record.Bytes {
			out[i] = fmt.Sprintf(`\x%x`, column.GetOneForMarshal(0))
		} else if column.IsValid(0) {
			out[i] = string(pgbinary.Printer(s.tables[table].Columns[i].Type)(nil, column, 0))
		}
	}
	return out, err
}

// apply does with an event what a job and its target do.
func (s *scene) apply(e *cdc.Event) {
	if e.Kind == cdc.Columns {
		s.tables[e.Table] = e.Schema
		s.receiver.s.tables[e.Table] = e.Schema
	}
	if e.Table != 0 {
		return
	}
	if e.Kind == cdc.Cleared {
		clear(s.replica)
	}
	if e.Before != nil {
		delete(s.replica, s.keyOf(e.Before))
	}
	for _, row := range [][][]byte{e.Survivor, e.After} {
		var kept [][]byte
		for _, v := range row {
			kept = append(kept, bytes.Clone(v))
		}
		if kept != nil {
			s.replica[s.keyOf(row)] = kept
		}
	}
}

func (s *scene) keyOf(row [][]byte) (key string) {
	for _, name := range schemadiff.Key(s.tables[0]) {
		key += fmt.Sprintf("%x ", row[s.tables[0].Index(name)])
	}
	return key
}

// compare checks that the log has given the first table the bytes that SELECT returns. It prints the decoded values whose texts
// are not those of the server.
func (s *scene) compare() {
	t := s.tables[0]
	query := fmt.Sprintf("SELECT %s FROM %s", strings.Join(t.Names(), ", "), t.Path.Table)
	conn := s.receiver.s.catalog.conn
	texts := conn.ExecParams(s.ctx, query, nil, nil, nil, nil).Read()
	must(s.t, query, texts.Err)
	values := conn.ExecParams(s.ctx, query, nil, nil, nil, s.receiver.s.layouts[0].formats).Read()
	must(s.t, query, values.Err)
	if len(values.Rows) != len(s.replica) {
		s.t.Errorf("the log has left the keys %s, but the table has %d rows", slices.Sorted(maps.Keys(s.replica)), len(values.Rows))
	}
	for n, want := range values.Rows {
		if got := s.replica[s.keyOf(want)]; !reflect.DeepEqual(got, want) {
			s.t.Errorf("the log has given the row\n%.50q, but SELECT returns\n%.50q", got, want)
		}
		decoded, _ := s.decoded(0, want) // \read has printed the error
		for i, text := range texts.Rows[n] {
			if text != nil && decoded[i] != string(text) {
				s.print("%s is %s for the server's %s", t.Columns[i].Name, abridged(decoded[i]), abridged(string(text)))
			}
		}
	}
}
