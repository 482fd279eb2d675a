package postgrescdc

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"

	"seikan/appliance/testbed/wait"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/cdc/cdctest"
	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

var databases atomic.Int64

// server is a database of its own on a real server.
type server struct {
	t              testing.TB
	conn           *pgconn.PgConn
	address, name  string
	user, password string
}

// versions are the parts with the versions to test.
var versions = seeds.Plus([]string{"postgres"}, "postgres17", "postgres18")

func everywhere(t *testing.T, test func(t *testing.T, s *server)) {
	cdctest.Everywhere(t, versions, newServer, test)
}

func newServer(t testing.TB, part string, statements ...string) *server {
	t.Helper()
	key := strings.ToUpper(part)
	return databaseOn(t, key, parts.Env(t, part, key+"_ADDR", key+"_USER", key+"_PASSWORD"), statements...)
}

// databaseOn creates a database, and removes it with its slots at the end of the test.
func databaseOn(t testing.TB, key string, env map[string]string, statements ...string) *server {
	t.Helper()
	s := &server{t: t, address: env[key+"_ADDR"], name: fmt.Sprintf("cdc_%d_%d", os.Getpid(), databases.Add(1)), user: env[key+"_USER"], password: env[key+"_PASSWORD"]}
	main := s.connect("postgres")
	run(t, main, "CREATE DATABASE "+s.name)
	_ = main.Close(t.Context())
	t.Cleanup(func() {
		main := s.connect("postgres") // the test may have restarted the server
		if s.conn != nil {
			_ = s.conn.Close(context.Background())
		}
		const slots = "SELECT count(pg_terminate_backend(active_pid)) FROM pg_replication_slots WHERE database = '%[1]s'"
		run(t, main, fmt.Sprintf(slots, s.name))
		wait.For(t, "no slot is in use", func() bool {
			return run(t, main, fmt.Sprintf("SELECT count(*) FROM pg_replication_slots WHERE database = '%s' AND active", s.name))[0] == "0"
		})
		run(t, main, fmt.Sprintf("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = '%s'", s.name))
		run(t, main, "DROP DATABASE "+s.name+" WITH (FORCE)")
		_ = main.Close(context.Background())
	})
	s.conn = s.connect(s.name)
	s.exec(statements...)
	return s
}

func (s *server) connect(database string) *pgconn.PgConn {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	conn, err := pgconn.Connect(ctx, fmt.Sprintf("postgres://%s:%s@%s/%s?sslmode=disable", s.user, s.password, s.address, database))
	if err != nil {
		s.t.Fatal(err)
	}
	return conn
}

func run(t testing.TB, conn *pgconn.PgConn, statement string) (out []string) {
	t.Helper()
	results, err := conn.Exec(context.Background(), statement).ReadAll()
	if err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	for _, r := range results {
		for _, row := range r.Rows {
			cells := make([]string, len(row))
			for i, v := range row {
				cells[i] = string(v)
			}
			out = append(out, strings.Join(cells, "|"))
		}
	}
	return out
}

func (s *server) exec(statements ...string) {
	s.t.Helper()
	for _, text := range statements {
		run(s.t, s.conn, text)
	}
}

func (s *server) rows(query string) []string {
	s.t.Helper()
	return run(s.t, s.conn, query)
}

// block returns the options of a source. Each database has its own slot.
func (s *server) block(options string) string {
	return fmt.Sprintf("base-url = \"jdbc:postgresql://%s/%s\", username = %s, password = %q, slot.name = %s\n%s", s.address, s.name, s.user, s.password, s.name, options)
}

func (s *server) follow(options string, from *cdctest.Saved) *cdctest.Run {
	s.t.Helper()
	return cdctest.Start(s.t, "Postgres-CDC", s.block(options), from)
}

// database returns what a job uses to manage its slot.
func (s *server) database() *database {
	s.t.Helper()
	c, err := jdbcsource.CaptureConnection(cdctest.Job, jdbcsource.CaptureOptions{URL: "jdbc:postgresql://" + s.address + "/" + s.name, User: s.user, Password: s.password, Timeout: slotWaitTimeout})
	if err != nil {
		s.t.Fatal(err)
	}
	return &database{conn: c, user: s.user, slot: s.name, publication: publication{name: s.name}}
}

// reader creates a user who may read the log and some tables but owns nothing, and returns the database as that user's jobs see it.
func (s *server) reader(tables string) *server {
	s.t.Helper()
	r := *s
	r.user, r.password = s.name+"_reader", "x"
	s.exec("CREATE ROLE "+r.user+" LOGIN REPLICATION PASSWORD 'x'", "GRANT SELECT ON "+tables+" TO "+r.user)
	s.t.Cleanup(func() { s.exec("DROP OWNED BY "+r.user, "DROP ROLE "+r.user) })
	return &r
}

// warnings returns those of seikan check for a source that it accepts.
func (s *server) warnings(options string) error {
	s.t.Helper()
	tree, err := conf.Parse("job.conf", []byte(s.block(options)), conf.Options{})
	if err != nil {
		s.t.Fatal(err)
	}
	opts, _ := spec().Parse(tree)
	if _, err := newSource(s.t.Context(), plugin.Job{Streaming: true}, opts); err != nil {
		s.t.Fatal(err)
	}
	return opts.Unused()
}

// memoryNotes implements plugin.Notes.
type memoryNotes map[notekey.Key]string

func (n memoryNotes) Get(_ context.Context, key notekey.Key) (string, error) { return n[key], nil }

func (n memoryNotes) Set(_ context.Context, key notekey.Key, text string) error {
	n[key] = text
	return nil
}

func same(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s:\n%s\nwant\n%s", what, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
