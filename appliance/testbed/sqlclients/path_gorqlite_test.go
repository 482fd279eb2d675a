//go:build sqlclients

package sqlclients_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rqlite/gorqlite"
)

func init() { paths = append(paths, path{name: "gorqlite", ask: each(askGorqlite)}) }

// askGorqlite lets the client discover the cluster first.
func askGorqlite(t testing.TB, n *node, query string) (out answer) {
	t.Helper()
	c, err := gorqlite.Open(fmt.Sprintf("http://ana:%s@127.0.0.1:%d/?level=strong", n.token, n.Home.HTTP))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if leader, err := c.Leader(); err != nil || !strings.HasSuffix(leader, fmt.Sprint(":", n.Home.HTTP)) {
		t.Errorf("the leader is %q, %v", leader, err)
	}
	result, err := c.QueryOne(query)
	if err != nil {
		return answer{Error: err.Error()}
	}
	out.Columns = result.Columns()
	for result.Next() {
		row, err := result.Slice()
		if err != nil {
			return answer{Error: err.Error()}
		}
		out.Rows = append(out.Rows, row)
	}
	return out
}
