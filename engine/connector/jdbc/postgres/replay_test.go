package postgres

import (
	"flag"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
)

var _ = flag.Bool("update", false, "write the files in testdata anew; see package replaytest")

var (
	pathOf   = replaytest.Path
	pathsOf  = replaytest.Paths
	columnOf = replaytest.Column
)

// replay connects to the test's recording, and runs statements.
func replay(t *testing.T, statements ...string) (*replaytest.Session, server) {
	t.Helper()
	e := replaytest.Endpoint(t, replaytest.Server(t, "postgres17"))
	d := New(e.Target).(server)
	s := replaytest.Connect(t, replaytest.NewGolden(t), d, e)
	s.Exec(statements...)
	return s, d
}

// asGuest lets a session continue in a role that every server has, and that has no privileges on tables.
const asGuest = "SET ROLE pg_checkpoint"

func dialectOf(p jdbcurl.Product) dialect.Dialect { return New(&jdbcurl.Target{Product: p}) }

func offline() server { return dialectOf(jdbcurl.PostgreSQL).(server) }
