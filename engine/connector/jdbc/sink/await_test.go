package sink

import (
	"context"
	"database/sql"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbctest"
)

// TestOnlyATaskWaitsForItsServer connects to a port that closes each connection, as a server does while it starts.
func TestOnlyATaskWaitsForItsServer(t *testing.T) {
	t.Parallel()
	for name, connect := range map[string]func(context.Context, dialect.Dialect, connection.Config) (*connection.Lease, *sql.Conn, error){"Plan": connection.Open, "Task": connection.Await} {
		for _, scheme := range []string{"postgresql", "mysql"} {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			const enough = 5 // a single attempt makes up to two connections, the second one without encryption
			var n atomic.Int64
			go func() {
				for {
					conn, err := l.Accept()
					if err != nil {
						return // the test has ended
					}
					if n.Add(1) == enough {
						cancel()
					}
					_ = conn.Close()
				}
			}()
			c, d, err := connection.Parse(jdbctest.Job(t), jdbctest.Options(t, Spec(), "jdbc:"+scheme+"://"+l.Addr().String()+"/x", "user = u, password = p"), true)
			if err != nil {
				t.Fatal(err)
			}
			_, _, err = connect(ctx, d, c)
			if err == nil || !strings.Contains(err.Error(), "the connection to the server is lost") || strings.Contains(err.Error(), "\n") {
				t.Errorf("%s, %s: %v", name, scheme, err)
			}
			if waited := n.Load() >= enough; waited != (name == "Task") {
				t.Errorf("%s, %s: %d connections", name, scheme, n.Load())
			}
		}
	}
}

// A port at which nothing has ever listened is probably a mistake, so the job fails soon.
func TestNobodyWaitsForAnUnknownServer(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	for _, scheme := range []string{"postgresql", "mysql"} {
		c, d, err := connection.Parse(jdbctest.Job(t), jdbctest.Options(t, Spec(), "jdbc:"+scheme+"://"+l.Addr().String()+"/x", "user = u, password = p, connection_check_timeout_sec = 600"), true)
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err = connection.Await(t.Context(), d, c); err == nil || !strings.Contains(err.Error(), "refused") {
			t.Errorf("%s: %v", scheme, err)
		}
	}
}
