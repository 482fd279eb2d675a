package node

import (
	"errors"
	"fmt"
	"net/http/httptest"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"seikan/appliance/config"
	"seikan/appliance/testbed/ports"
	"seikan/db/state"
	"seikan/web/auth"
)

func TestPostgresClientsReadTheHistoryOfANode(t *testing.T) {
	t.Parallel()
	free, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	s := startCluster(t, 1, func(cfg *config.Config) {
		cfg.HTTP.BindAddress = "127.0.0.1"
		cfg.SQL = config.SQL{PostgresPort: free[0], Time: 10 * time.Second, Rows: 100, Bytes: 1 << 20, Memory: 64 << 20}
	}).nodes[0]
	if err := s.http.accounts.AddUser(t.Context(), state.Actor{}, "ana", auth.Analyst, "correct horse battery"); err != nil {
		t.Fatal(err)
	}
	_, token, err := s.http.accounts.NewToken(httptest.NewRequest("POST", "/", nil), &auth.Login{Name: "ana", Role: auth.Analyst}, "psql", auth.Analyst, 1)
	if err != nil {
		t.Fatal(err)
	}
	c, err := pgx.Connect(t.Context(), fmt.Sprintf("postgres://ana:%s@127.0.0.1:%d/history", token, free[0]))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close(t.Context()) }()
	wait.For(t, "the history has the node", func() bool {
		var nodes int
		var notYet *pgconn.PgError
		if err := c.QueryRow(t.Context(), "SELECT count(*) FROM nodes").Scan(&nodes); err != nil && (!errors.As(err, &notYet) || notYet.Code != "57P03") {
			t.Fatal(err)
		}
		return nodes > 0
	})
}
