//go:build sqlclients

package sqlclients_test

import (
	"bytes"
	"encoding/csv"
	"testing"
)

func init() {
	paths = append(paths,
		path{name: "seikan sql on the host of the node", ask: each(func(t testing.TB, n *node, query string) answer { return askCLI(t, n, query) }), owner: true},
		path{name: "seikan sql from another host", ask: each(func(t testing.TB, n *node, query string) answer { return askCLI(t, n, query, "--at", n.url) })})
}

func askCLI(t testing.TB, n *node, query string, place ...string) answer {
	t.Helper()
	c := n.Home.Command("seikan", append([]string{"sql", "-o", "csv", "--exact", "-c", query}, place...)...)
	c.Env = append(c.Env, "SEIKAN_TOKEN="+n.token)
	var out, errs bytes.Buffer
	c.Stdout, c.Stderr = &out, &errs
	if c.Run() != nil {
		return answer{Error: errs.String()}
	}
	records, err := csv.NewReader(&out).ReadAll()
	if err != nil || len(records) == 0 {
		t.Fatalf("%s: %v\n%s", query, err, errs.String())
	}
	a := answer{Columns: records[0]}
	for _, r := range records[1:] {
		row := make([]any, len(r))
		for i, v := range r {
			row[i] = v
		}
		a.Rows = append(a.Rows, row)
	}
	return a
}
