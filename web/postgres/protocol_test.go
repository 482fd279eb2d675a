package postgres

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/db/query"
)

// endless is a query that never ends by itself.
const endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"

func code(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return "none: " + errText(err)
}

func errText(err error) string {
	if err == nil {
		return "no error"
	}
	return err.Error()
}

func TestAQueryEndsWhenItIsCanceledOrItsClientDisconnects(t *testing.T) {
	t.Parallel()
	e := serve(t, nil)
	c := e.connect(t, "")
	canceled := make(chan error, 1)
	go func() { // until the query has begun, there is nothing to cancel
		for {
			select {
			case <-canceled:
				return
			case <-time.After(5 * time.Millisecond):
				_ = c.PgConn().CancelRequest(t.Context())
			}
		}
	}()
	_, err := c.Exec(t.Context(), endless)
	close(canceled)
	if code(err) != "57014" {
		t.Fatalf("canceled: %v", err)
	}
	<-e.ran
	for pause := 20 * time.Millisecond; pause < 5*time.Second; pause *= 2 { // on a busy machine, the first clients may leave before their query begins
		ctx, leave := context.WithTimeout(t.Context(), pause)
		_, err := e.connect(t, "").Exec(ctx, endless) // at its end, ctx closes the connection
		leave()
		if err == nil {
			t.Fatal("the query ended by itself")
		}
		select {
		case <-e.ran:
			return
		case <-time.After(5 * time.Second):
		}
	}
	t.Error("the query still runs after its client has gone")
}

func TestErrorsHaveCodesAndPositionsAndLeaveTheConnectionUsable(t *testing.T) {
	t.Parallel()
	c := serve(t, nil).connect(t, "")
	for _, simple := range []bool{false, true} {
		for query, want := range map[string]struct {
			code     string
			position int32
		}{
			"SELECT 1 +":                         {"42601", 0},
			"DELETE FROM job_runs":               {"25006", 1},
			"/* é */ SELEC 1":                    {"42601", 9},
			"SHOW nothing":                       {"42704", 0},
			"SET client_encoding = 'LATIN1'":     {"22023", 0},
			"SELECT 1; SELECT 2; DROP TABLE job": {"25006", 21},
		} {
			var err error
			if simple {
				_, err = c.PgConn().Exec(t.Context(), query).ReadAll()
			} else {
				_, err = c.Exec(t.Context(), query)
			}
			var e *pgconn.PgError
			if !errors.As(err, &e) || e.Code != want.code || (want.position > 0 && e.Position != want.position) {
				t.Errorf("%s: %v at %v, want %v", query, err, e, want)
			}
		}
	}
	var n int
	if err := c.QueryRow(t.Context(), "SELECT 7").Scan(&n); err != nil || n != 7 {
		t.Errorf("afterwards: %d, %v", n, err)
	}
}

func TestTransactionsFailAsAWhole(t *testing.T) {
	t.Parallel()
	c := serve(t, nil).connect(t, "")
	for _, step := range []struct {
		query, tag, code string
		status           byte
	}{
		{"BEGIN", "BEGIN", "", 'T'}, {"SELECT 1", "SELECT 1", "", 'T'}, {"SAVEPOINT a", "SAVEPOINT", "", 'T'}, {"SELECT nothing", "", "42703", 'E'},
		{"SELECT 1", "", "25P02", 'E'}, {"ROLLBACK TO SAVEPOINT a", "ROLLBACK", "", 'T'}, {"SELECT 1", "SELECT 1", "", 'T'}, {"SELECT nothing", "", "42703", 'E'},
		{"COMMIT", "ROLLBACK", "", 'I'}, {"SELECT 1", "SELECT 1", "", 'I'},
	} {
		tag, err := c.Exec(t.Context(), step.query)
		if tag.String() != step.tag || (step.code != "" && code(err) != step.code) || (step.code == "" && err != nil) || c.PgConn().TxStatus() != step.status {
			t.Fatalf("%s: %q, %v, status %c", step.query, tag, err, c.PgConn().TxStatus())
		}
	}
}

func TestACursorReturnsRowsInParts(t *testing.T) {
	t.Parallel()
	c := serve(t, nil).connect(t, "")
	if _, err := c.Exec(t.Context(), "DECLARE c CURSOR FOR SELECT 1"); code(err) != "25P01" {
		t.Errorf("without a transaction: %v", err)
	}
	tx, err := c.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(t.Context(), "DECLARE c NO SCROLL CURSOR FOR SELECT run_id FROM job_runs ORDER BY run_id"); err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"1-1", "2-1", ""} {
		rows, err := tx.Query(t.Context(), "FETCH FORWARD 1 FROM c")
		if err != nil {
			t.Fatal(err)
		}
		got, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil || strings.Join(got, ",") != want {
			t.Errorf("part %d is %q, %v", i, got, err)
		}
	}
	if err := tx.Commit(t.Context()); err != nil {
		t.Error(err)
	}
	if _, err := c.Exec(t.Context(), "FETCH c"); code(err) != "34000" {
		t.Errorf("after the transaction: %v", err)
	}
}

func TestRowsCanBeCopied(t *testing.T) {
	t.Parallel()
	c := serve(t, nil).connect(t, "")
	for query, want := range map[string]string{
		`COPY (SELECT 'a,"b', NULL, 1.5, '') TO STDOUT CSV HEADER`:                             "?column?,?column?,?column?,?column?\n\"a,\"\"b\",,1.5,\"\"\n",
		`COPY (SELECT 'a' || char(9) || 'b\', NULL) TO STDOUT`:                                 "a\\tb\\\\\t\\N\n",
		`COPY job_runs (run_id, status) TO STDOUT WITH (FORMAT csv, DELIMITER ';', HEADER on)`: "run_id;status\n1-1;FINISHED\n2-1;FAILED\n",
	} {
		var out strings.Builder
		if tag, err := c.PgConn().CopyTo(t.Context(), &out, query); err != nil || out.String() != want || !strings.HasPrefix(tag.String(), "COPY ") {
			t.Errorf("%s: %q, %q, %v", query, out.String(), tag, err)
		}
	}
	if _, err := c.PgConn().CopyTo(t.Context(), &strings.Builder{}, "COPY (SELECT nothing) TO STDOUT"); code(err) != "42703" {
		t.Errorf("a wrong query: %v", err)
	}
	if _, err := c.PgConn().CopyFrom(t.Context(), strings.NewReader("x"), "COPY job_runs FROM STDIN"); err == nil {
		t.Error("rows were accepted")
	}
}

func TestTLSHidesTheToken(t *testing.T) {
	t.Parallel()
	web := httptest.NewTLSServer(nil) // has a certificate
	defer web.Close()
	roots := x509.NewCertPool()
	roots.AddCert(web.Certificate())
	e := serve(t, &tls.Config{Certificates: web.TLS.Certificates, NextProtos: []string{"h2"}, MinVersion: tls.VersionTLS12})
	for _, options := range []string{"require", "require&sslnegotiation=direct"} {
		cfg, err := pgx.ParseConfig("postgres://ann:analyst@" + e.addr + "/seikan?sslmode=" + options)
		if err != nil {
			t.Fatal(err)
		}
		cfg.TLSConfig = &tls.Config{RootCAs: roots, ServerName: "example.com", NextProtos: []string{"postgresql"}, MinVersion: tls.VersionTLS12}
		c, err := pgx.ConnectConfig(t.Context(), cfg)
		if err != nil {
			t.Fatalf("%s: %v", options, err)
		}
		if err := c.Ping(t.Context()); err != nil {
			t.Errorf("%s: %v", options, err)
		}
		if err := c.Close(t.Context()); err != nil {
			t.Errorf("%s: %v", options, err)
		}
	}
}

func TestClientsLearnThatTheNodeStops(t *testing.T) {
	t.Parallel()
	server := New(Config{Accounts: accounts{make(chan struct{})}, Log: slog.New(slog.DiscardHandler)})
	ctx, stop := context.WithCancel(t.Context())
	client, conn := net.Pipe()
	ended := make(chan struct{})
	go func() {
		server.serve(ctx, here{conn})
		close(ended)
	}()
	go func() { _, _ = client.Write(written(t)) }()
	front := pgproto3.NewFrontend(client, client)
	for {
		m, err := front.Receive()
		if err != nil {
			t.Fatal(err)
		}
		if _, ok := m.(*pgproto3.ReadyForQuery); ok {
			break
		}
	}
	stop()
	m, err := front.Receive()
	if e, ok := m.(*pgproto3.ErrorResponse); !ok || e.Code != "57P01" {
		t.Errorf("the last message is %+v, %v", m, err)
	}
	<-ended
}

func TestSettingsAreKept(t *testing.T) {
	t.Parallel()
	c := serve(t, nil).connect(t, "&application_name=report&TimeZone=Europe/Berlin&options=-c%20a.b%3D1%20--c-d%3Dx%5C%20y")
	for _, q := range []string{"SET application_name = 'x'", "SET statement_timeout = '50ms'", "SET search_path TO public"} {
		if _, err := c.Exec(t.Context(), q); err != nil {
			t.Fatal(err)
		}
	}
	if got := c.PgConn().ParameterStatus("application_name"); got != "x" {
		t.Errorf("the client was told %q", got)
	}
	var set [2]string
	if err := c.QueryRow(t.Context(), "SELECT current_setting('a.b'), current_setting('c_d')").Scan(&set[0], &set[1]); err != nil || set != [2]string{"1", "x y"} {
		t.Errorf("settings of the connection are %q, %v", set, err)
	}
	if tag, err := c.Exec(t.Context(), "SHOW ALL"); err != nil || tag.String() != "SHOW" {
		t.Errorf("SHOW ALL: %s, %v", tag, err)
	}
	var at string
	if err := c.QueryRow(t.Context(), "SHOW timezone").Scan(&at); err != nil || at != "Europe/Berlin" {
		t.Errorf("time zone is %q, %v", at, err)
	}
	if _, err := c.Exec(t.Context(), endless); code(err) != "57014" && code(err) != "42601" {
		t.Errorf("after the time limit: %v", err)
	}
}

func TestQueriesAreRecordedAsTheyWereWritten(t *testing.T) {
	t.Parallel()
	e := serve(t, nil)
	c := e.connect(t, "")
	if _, err := c.PgConn().Exec(t.Context(), "SELECT count(*)::text FROM job_runs; SELECT 2 ; ").ReadAll(); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Exec(t.Context(), "DELETE FROM job_runs"); err == nil {
		t.Fatal("no error")
	}
	for _, want := range []string{"SELECT count(*)::text FROM job_runs", "SELECT 2", "DELETE FROM job_runs"} {
		if r := <-e.ran; r.SQL != want || r.By != (query.Asker{User: "ann", Client: "postgres", IP: "127.0.0.1", WithoutRows: true}) {
			t.Errorf("%q of %v, want %q", r.SQL, r.By, want)
		}
	}
}

func TestOtherHostsNeedTLS(t *testing.T) {
	t.Parallel()
	server := New(Config{Accounts: accounts{make(chan struct{})}, Log: slog.New(slog.DiscardHandler)})
	client, conn := net.Pipe()
	go server.serve(t.Context(), elsewhere{conn})
	front := pgproto3.NewFrontend(client, client)
	front.Send(&pgproto3.StartupMessage{ProtocolVersion: pgproto3.ProtocolVersion30, Parameters: map[string]string{"user": "ann"}})
	if err := front.Flush(); err != nil {
		t.Fatal(err)
	}
	m, err := front.Receive()
	if e, ok := m.(*pgproto3.ErrorResponse); !ok || e.Code != "28000" || !strings.Contains(e.Message, "TLS") {
		t.Errorf("the answer is %+v, %v", m, err)
	}
}

// elsewhere is a connection of another host.
type elsewhere struct{ net.Conn }

func (elsewhere) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7), Port: 1} }
func (elsewhere) LocalAddr() net.Addr  { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 2} }

func TestNewerVersionsOfTheProtocolAreNegotiated(t *testing.T) {
	t.Parallel()
	server := New(Config{Accounts: accounts{make(chan struct{})}, Log: slog.New(slog.DiscardHandler)})
	for wanted, want := range map[uint32]uint32{3 << 16: 0, 3<<16 | 2: 0, 3<<16 | 9999: 3<<16 | 2} {
		client, conn := net.Pipe()
		go server.serve(t.Context(), here{conn})
		start := written(t)
		binary.BigEndian.PutUint32(start[4:], wanted)
		go func() { _, _ = client.Write(start) }()
		m, err := pgproto3.NewFrontend(client, client).Receive()
		n, negotiated := m.(*pgproto3.NegotiateProtocolVersion)
		if err != nil || negotiated != (want != 0) || (negotiated && n.NewestMinorProtocol != want) {
			t.Errorf("%x: %+v, %v", wanted, m, err)
		}
		_ = client.Close()
	}
}

func TestClientsMayLeaveAtAnyTime(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	server := New(Config{Accounts: accounts{make(chan struct{})}, Log: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelInfo}))})
	for _, sent := range [][]byte{nil, written(t)[:5], written(t)[:login-10], written(t), written(t, &pgproto3.Query{String: "SHOW ALL"}), written(t, &pgproto3.Query{})[:login+3]} {
		client, conn := net.Pipe()
		ended := make(chan struct{})
		go func() {
			server.serve(t.Context(), here{conn})
			close(ended)
		}()
		go func() { _, _ = io.Copy(io.Discard, client) }()
		_, _ = client.Write(sent) // reads nothing
		_ = client.Close()
		<-ended
	}
	if log.Len() > 0 {
		t.Errorf("the log has %s", log.String())
	}
}
