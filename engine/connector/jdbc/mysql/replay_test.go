package mysql

import (
	"context"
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

// replay connects to the test's recording of mysql or mariadb, and runs statements.
func replay(t *testing.T, part string, statements ...string) (*replaytest.Session, server) {
	t.Helper()
	e := replaytest.Endpoint(t, replaytest.Server(t, part))
	d := New(e.Target).(server)
	s := replaytest.Connect(t, replaytest.NewGolden(t), d, e)
	s.Exec(statements...)
	return s, d
}

func onBoth(t *testing.T, test func(t *testing.T, s *replaytest.Session, d server)) {
	for _, part := range []string{"mysql", "mariadb"} {
		t.Run(part, func(t *testing.T) {
			s, d := replay(t, part)
			test(t, s, d)
		})
	}
}

// guestOf opens a session of a new user, who has the privileges of texts such as SELECT ON t.
func guestOf(t *testing.T, s *replaytest.Session, privileges ...string) *replaytest.Session {
	t.Helper()
	s.Exec("DROP USER IF EXISTS replay_guest; CREATE USER replay_guest")
	for _, p := range privileges {
		s.Exec("GRANT " + p + " TO replay_guest")
	}
	execAtEnd(t, s, "DROP USER replay_guest")
	e := replaytest.Endpoint(t, s.Endpoint.URL)
	e.Target.User, e.Target.Password = "replay_guest", ""
	return replaytest.Connect(t, s.Golden, New(e.Target), e)
}

func execAtEnd(t *testing.T, s *replaytest.Session, statement string) {
	t.Cleanup(func() {
		if _, err := s.Conn.ExecContext(context.Background(), statement); err != nil {
			t.Errorf("cleaning up with %s: %v", statement, err)
		}
	})
}

func dialectOf(p jdbcurl.Product) dialect.Dialect {
	return New(&jdbcurl.Target{Product: p, TinyIsBit: true})
}

func offline() server { return dialectOf(jdbcurl.MySQL).(server) }
