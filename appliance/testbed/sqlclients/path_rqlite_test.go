//go:build sqlclients

package sqlclients_test

import (
	"fmt"
	"strings"
	"testing"
)

func init() { paths = append(paths, path{name: "rqlite", ask: askShell}) }

// shell types lines into rqlite's shell and returns what it prints after each.
func shell(t testing.TB, n *node, lines ...string) []string {
	t.Helper()
	in := strings.Join(lines, "\n") + "\n"
	out := n.run(t, in, []string{"HOME=" + t.TempDir()}, tool(t, "SQLCLIENTS_RQLITE"), "-H", "127.0.0.1", "-p", fmt.Sprint(n.Home.HTTP), "-u", "ana:"+n.token)
	return strings.Split(out, fmt.Sprintf("127.0.0.1:%d> ", n.Home.HTTP))
}

// askShell runs queries in rqlite's shell, which prints tables.
func askShell(t testing.TB, n *node, queries []string) (out []answer) {
	var lines []string
	for _, q := range queries {
		lines = append(lines, strings.ReplaceAll(q, "\n", " "))
	}
	for _, text := range shell(t, n, lines...)[1 : 1+len(queries)] {
		out = append(out, table(text))
	}
	return out
}

// table reads a table with lines of | and +.
func table(text string) (out answer) {
	for line := range strings.Lines(text) {
		switch {
		case strings.HasPrefix(line, "+"):
			continue
		case !strings.HasPrefix(line, "| "):
			return answer{Error: text}
		}
		var row []any
		for cell := range strings.SplitSeq(strings.Trim(line, "|\n"), "|") {
			cell = strings.TrimSpace(cell)
			if out.Columns == nil || cell != "<nil>" {
				row = append(row, cell)
			} else {
				row = append(row, nil)
			}
		}
		if out.Columns != nil {
			out.Rows = append(out.Rows, row)
			continue
		}
		for _, name := range row {
			out.Columns = append(out.Columns, name.(string))
		}
	}
	return out
}

func TestShellListsViews(t *testing.T) {
	got := shell(t, start(t), ".tables", ".schema", ".ready", ".status", ".nodes", "DELETE FROM run")
	for i, want := range []string{"version v8 (Seikan ", "| job_runs ", "| CREATE VIEW job_runs (run_id TEXT, ", "ready", "read_only: true", "leader: true", "can only be read"} {
		if i >= len(got) || !strings.Contains(got[i], want) {
			t.Errorf("answer %d lacks %q: %q", i, want, got[min(i, len(got)-1)])
		}
	}
}
