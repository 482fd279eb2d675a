package node

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/config"
	"seikan/appliance/testbed/wait"
)

func TestTheHistoryShowsTheRowsOfAGroupOnlyToItsMembers(t *testing.T) {
	t.Parallel()
	port := freePorts(t, 1)[0]
	c := newTeamTest(t, func(cfg *config.Config) {
		cfg.SQL = config.SQL{PostgresPort: port, Time: time.Minute, Rows: 100, Bytes: 1 << 20, Memory: 64 << 20}
	})
	const errors = "SELECT message FROM exceptions"
	get := func(address string) func(user string) string {
		return func(user string) string {
			status, answer := c.send(user, "GET", address, "")
			if status != 200 {
				t.Fatalf("%s by %s: %d %.300s", address, user, status, answer)
			}
			return answer
		}
	}
	ways := map[string]func(user string) string{
		"the API":    get(c.base + "/sql?sql=" + url.QueryEscape(errors)),
		"a download": get(c.base + "/sql/history.db"),
		"rqlite":     get("http://" + c.nodes[0].HTTPAddr + "/db/query?q=" + url.QueryEscape(errors)),
		"PostgreSQL": func(user string) (message string) {
			conn, err := pgx.Connect(t.Context(), fmt.Sprintf("postgres://%s:%s@127.0.0.1:%d/history", user, c.tokens[user], port))
			c.ok(err)
			defer func() { _ = conn.Close(t.Context()) }()
			c.ok(conn.QueryRow(t.Context(), errors).Scan(&message))
			return message
		},
		"a search": func(user string) string { // a match confirms a guess
			if strings.Contains(get(c.base+"/events?q="+rowValue)(user), c.run) {
				return rowValue
			}
			return ""
		},
	}
	for _, way := range []string{"a search", "the API"} {
		wait.For(t, way+" finds the error", func() bool { return strings.Contains(ways[way]("in-operator"), rowValue) })
	}
	for way, read := range ways {
		for user, want := range map[string]bool{"in-operator": true, "out-admin": true, "out-operator": false, "in-analyst": false} {
			if got := strings.Contains(read(user), rowValue); got != want {
				t.Errorf("%s shows the row to %s: %v", way, user, got)
			}
		}
	}
}
