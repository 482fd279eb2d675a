package mysqlcdc

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"

	_ "github.com/go-sql-driver/mysql"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/cdc/cdctest"
	jdbcsource "seikan/engine/connector/jdbc/source"
)

var databases atomic.Int64

// server is a database of its own on a real server.
type server struct {
	t              testing.TB
	db             *sql.DB
	part           string
	address, name  string
	user, password string
	player         *player // nil unless a tape stands in for the server
}

// products are the parts with the servers to test.
var products = seeds.Plus([]string{"mariadb", "mysql"}, "mysql56")

func everywhere(t *testing.T, test func(t *testing.T, s *server)) {
	cdctest.Everywhere(t, products, newServer, test)
}

func newServer(t testing.TB, part string, statements ...string) *server {
	t.Helper()
	key := strings.ToUpper(part)
	return databaseOn(t, key, parts.Env(t, part, key+"_ADDR", key+"_USER", key+"_PASSWORD"), statements...)
}

// databaseOn creates a database, and removes it at the end of the test.
func databaseOn(t testing.TB, key string, env map[string]string, statements ...string) *server {
	t.Helper()
	s := &server{t: t, part: strings.ToLower(key), address: env[key+"_ADDR"], name: fmt.Sprintf("cdc_%d_%d", os.Getpid(), databases.Add(1)), user: env[key+"_USER"], password: env[key+"_PASSWORD"]}
	s.db = s.open("")
	s.exec("CREATE DATABASE " + s.name + " CHARACTER SET utf8mb4")
	t.Cleanup(func() {
		if _, err := s.db.Exec("DROP DATABASE " + s.name); err != nil {
			t.Error(err)
		}
		_ = s.db.Close()
	})
	_ = s.db.Close()
	s.db = s.open(s.name)
	s.exec(statements...)
	return s
}

func (s *server) open(database string) *sql.DB {
	s.t.Helper()
	db, err := sql.Open("mysql", fmt.Sprintf("%s:%s@tcp(%s)/%s?multiStatements=true", s.user, s.password, s.address, database))
	if err != nil {
		s.t.Fatal(err)
	}
	db.SetMaxOpenConns(1) // settings of the session stay
	return db
}

func (s *server) exec(statements ...string) {
	s.t.Helper()
	for _, text := range statements {
		var err error
		if s.player != nil {
			err = s.player.exec(text)
		} else {
			_, err = s.db.ExecContext(context.Background(), text)
		}
		if err != nil {
			s.t.Fatalf("%.200s: %v", text, err)
		}
	}
}

// block returns the options of a source.
func (s *server) block(options string) string {
	return fmt.Sprintf("base-url = \"jdbc:mysql://%s/%s\", username = %s, password = %q\n%s", s.address, s.name, s.user, s.password, options)
}

func (s *server) follow(options string, from *cdctest.Saved) *cdctest.Run {
	s.t.Helper()
	return cdctest.Start(s.t, "MySQL-CDC", s.block(options), from)
}

func same(t testing.TB, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s:\n%s\nwant\n%s", what, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// position returns the end of the binary log.
func (s *server) position() (file string, pos int64) {
	s.t.Helper()
	ask := "SHOW MASTER STATUS"
	if s.part == "mysql" {
		ask = "SHOW BINARY LOG STATUS"
	}
	rows, err := s.db.Query(ask)
	if err != nil {
		s.t.Fatal(err)
	}
	defer rows.Close()
	names, _ := rows.Columns()
	into := []any{&file, &pos}
	for range names[2:] {
		into = append(into, new(any))
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			s.t.Fatal(err)
		}
	}
	return file, pos
}

// database returns what a job uses to read the log.
func (s *server) database() *database {
	s.t.Helper()
	o := jdbcsource.CaptureOptions{URL: fmt.Sprintf("jdbc:mysql://%s/%s", s.address, s.name), User: s.user, Password: s.password, Timeout: time.Minute}
	c, err := jdbcsource.CaptureConnection(cdctest.Job, o)
	if err != nil {
		s.t.Fatal(err)
	}
	db := &database{conn: c, timeout: o.Timeout}
	if err := db.loadSettings(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	return db
}
