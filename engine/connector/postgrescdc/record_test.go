//go:build cdc

package postgrescdc

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/gob"
	"flag"
	"fmt"
	"maps"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/appliance/testbed/parts"
)

var update = flag.Bool("update", false, "run the scripts in testdata on a server, and rewrite their results and tapes")

// TestRecord runs the scripts of TestScripts on a server. -run TestRecord/FILE/SCRIPT records only some of them.
func TestRecord(t *testing.T) {
	if !*update {
		return
	}
	env := parts.Own(t, "postgres").Env
	s := &server{t: t, address: env["POSTGRES_ADDR"], user: env["POSTGRES_USER"], password: env["POSTGRES_PASSWORD"]}
	s.conn = s.connect("postgres")
	s.exec("CREATE DATABASE shop", "ALTER SYSTEM SET autovacuum = off", "ALTER SYSTEM SET synchronous_commit = on",
		"ALTER SYSTEM SET max_slot_wal_keep_size = '1GB'", "ALTER SYSTEM SET timezone = 'UTC'", "SELECT pg_reload_conf()",
		"CREATE ROLE owner LOGIN SUPERUSER PASSWORD 'x'", "CREATE ROLE reader LOGIN REPLICATION PASSWORD 'x'", "CREATE ROLE guest LOGIN PASSWORD 'x'")
	s.conn = s.connect("shop")
	live := &liveServer{server: s, idle: map[string][]*pgconn.PgConn{}}
	for _, file := range scriptFiles(t) {
		t.Run(file, func(t *testing.T) { live.record(t, file) })
	}
}

// liveServer implements recorder. It reuses sessions, because their first queries of the catalog are slow.
type liveServer struct {
	*server
	mu   sync.Mutex
	idle map[string][]*pgconn.PgConn // by their parameters
}

func (s *liveServer) record(t *testing.T, file string) {
	earlier, _ := readTapes(file) // a new file has none
	tapes := map[string]tape{}
	var texts []string
	for _, script := range readScripts(t, file) {
		tapes[script.name] = earlier[script.name]
		t.Run(script.name, func(t *testing.T) {
			s.exec("SELECT pg_terminate_backend(active_pid, 60000) FROM pg_replication_slots",
				"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots", "DROP OWNED BY owner, reader, guest CASCADE")
			tapes[script.name] = tape{}
			script.text = newScene(t, tapes[script.name], s).play(script.text)
		})
		texts = append(texts, script.text)
	}
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	must(t, "encode the tapes", gob.NewEncoder(w).Encode(tapes))
	must(t, "compress the tapes", w.Close())
	must(t, "write the tapes", os.WriteFile("testdata/"+file+".tape.gz", packed.Bytes(), 0o644))
	must(t, "write the results", os.WriteFile("testdata/"+file+".txt", []byte(strings.Join(texts, "\n\n")+"\n"), 0o644))
}

func (s *liveServer) login(parameters map[string]string) (*pgconn.PgConn, error) {
	config, err := pgconn.ParseConfig(fmt.Sprintf("postgres://%s:x@%s/shop?sslmode=disable", parameters["user"], s.address))
	if err != nil {
		return nil, err
	}
	maps.Copy(config.RuntimeParams, parameters)
	return pgconn.ConnectConfig(context.Background(), config)
}

func (s *liveServer) session(parameters map[string]string) (ask func([]byte) []byte, release func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := fmt.Sprint(parameters)
	if len(s.idle[key]) == 0 {
		conn, err := s.login(parameters)
		if err != nil {
			s.t.Errorf("log in: %v", err)
			return nil, func() {}
		}
		s.idle[key] = append(s.idle[key], conn)
	}
	conn := s.idle[key][0]
	s.idle[key] = s.idle[key][1:]
	release = func() {
		s.forward(conn, encoded(&pgproto3.Query{String: "ROLLBACK; RESET ALL"}))
		s.mu.Lock()
		defer s.mu.Unlock()
		s.idle[key] = append(s.idle[key], conn)
	}
	return func(request []byte) []byte { return s.forward(conn, request) }, release
}

func (s *liveServer) forward(conn *pgconn.PgConn, request []byte) (answer []byte) {
	_, err := conn.Conn().Write(request)
	for err == nil {
		var message pgproto3.BackendMessage
		message, err = conn.Frontend().Receive()
		switch message.(type) {
		case nil, *pgproto3.NoticeResponse:
		case *pgproto3.ReadyForQuery:
			return append(answer, encoded(message)...)
		default:
			answer = append(answer, encoded(message)...)
		}
	}
	s.t.Errorf("ask the server: %v", err)
	return answerWith("ERROR 42000")
}

func (s *liveServer) hold(application string) {
	conn, err := s.login(map[string]string{"user": "owner", "replication": "database", "application_name": application})
	must(s.t, "log in", err)
	s.t.Cleanup(func() { _ = conn.Conn().Close() })
	db := &database{slot: "s", publication: publication{name: "s"}}
	must(s.t, "hold the slot", startReplication(s.t.Context(), conn, db.startReplicationStatement(0, false)))
}
