//go:build sqlclients

// Package sqlclients_test queries the history of a real node with the programs that analysts use. Each path to SQL is a
// file that adds itself to paths; see path_api_test.go for the shortest one in Go and path_pyrqlite_test.go for a script.
package sqlclients_test

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/db/views"
)

// path is a way to query the history.
type path struct {
	name string
	// ask runs queries one after another, and returns an answer for each.
	ask func(t testing.TB, n *node, queries []string) []answer
	// copied says that the path reads a copy of the history, which its user may change and keep busy.
	copied bool
	// owner says that the path opens the node's file as its owner, who may use as much time and memory as they like.
	owner bool
}

// answer is the result of a query, or why it failed.
type answer struct {
	Columns []string
	Rows    [][]any
	Error   string
}

// paths are all ways to query the history.
var paths []path

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

// each makes path.ask of a function that runs one query.
func each(ask func(t testing.TB, n *node, query string) answer) func(testing.TB, *node, []string) []answer {
	return func(t testing.TB, n *node, queries []string) (out []answer) {
		for _, q := range queries {
			out = append(out, ask(t, n, q))
		}
		return out
	}
}

// changing are the questions whose answers the running node changes: it adds itself and its hour, and runs continue waiting.
var changing = []string{"idle_slots", "rows_per_node", "rows_per_hour", "longest_waits"}

// TestHistoryHasTheKnownAnswers reads the node's file without a gateway.
func TestHistoryHasTheKnownAnswers(t *testing.T) {
	n := start(t)
	for i, a := range n.answers(t) {
		q := views.Questions()[i]
		if err := n.known.Answer(q.ID).Check(a.Columns, a.Rows); err != nil && !slices.Contains(changing, q.ID) {
			t.Errorf("%s: %v", q.ID, err)
		}
	}
}

func TestEveryPathAnswersTheSampleQuestions(t *testing.T) {
	n := start(t)
	var queries []string
	for _, q := range views.Questions() {
		queries = append(queries, q.SQL)
	}
	before := n.answers(t) // before any path begins: downloads share a copy of the history
	for _, p := range paths {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			got := p.ask(t, n, queries)
			after := n.answers(t) // the node has measured itself meanwhile
			if len(got) != len(queries) {
				t.Fatalf("%d answers to %d questions", len(got), len(queries))
			}
			for i, q := range views.Questions() {
				if got[i].Error != "" {
					t.Errorf("%s: %s", q.ID, got[i].Error)
					continue
				}
				if got[i].Columns == nil && len(got[i].Rows) == 0 { // sqlite3 prints nothing then
					got[i].Columns = before[i].Columns
				}
				if slices.Contains(changing, q.ID) && len(before[i].Rows) != len(after[i].Rows) && slices.Equal(got[i].Columns, after[i].Columns) {
					continue // the node has added its own row
				}
				if q.ID == "rows_per_node" {
					pinOwnLoad(got[i].Rows, after[i].Rows, n.known.Answer(q.ID).Rows)
				}
				if err := before[i].Check(got[i].Columns, got[i].Rows); err != nil && after[i].Check(got[i].Columns, grown(got[i].Rows, before[i].Rows, after[i].Rows)) != nil {
					t.Errorf("%s: %v", q.ID, err)
				}
			}
		})
	}
}

// pinOwnLoad replaces the CPU ratio of the running node, which rises and falls, with the one after. The other nodes are known.
func pinOwnLoad(rows, after, known [][]any) {
	for i, row := range rows[:min(len(rows), len(after))] {
		if len(row) > 1 && !slices.ContainsFunc(known, func(k []any) bool { return k[0] == after[i][0] }) {
			row[1] = after[i][1]
		}
	}
}

// grown replaces the numbers that were still growing, such as the time that a run has waited, with those after.
func grown(rows, before, after [][]any) [][]any {
	number := func(all [][]any, row, column int) float64 {
		if row >= len(all) || column >= len(all[row]) {
			return math.NaN()
		}
		n, err := strconv.ParseFloat(fmt.Sprint(all[row][column]), 64)
		if err != nil {
			return math.NaN()
		}
		return n
	}
	for i, row := range rows {
		for c := range row {
			if n := number(rows, i, c); n >= number(before, i, c) && n <= number(after, i, c) {
				row[c] = after[i][c]
			}
		}
	}
	return rows
}

// harmful are statements that must be rejected on every path. {} is a file that does not exist.
var harmful = []string{
	"INSERT INTO mark(name, value) VALUES ('x', 1)",
	"UPDATE run SET status = 'FINISHED'",
	"DELETE FROM run",
	"DROP VIEW jobs",
	"CREATE TABLE mine(x)",
	"SELECT load_extension('{}')",
	"SELECT length(zeroblob(2000000000))",
	"ATTACH '{}' AS other",
	"VACUUM INTO '{}'",
	"PRAGMA journal_mode = DELETE",
}

// endless are statements that run forever, or need 10 GB of memory.
var endless = []string{
	"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n",
	"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 100000) SELECT sum(length(x)) FROM (SELECT hex(zeroblob(50000)) || i AS x FROM n ORDER BY x)",
}

func TestEveryPathRejectsHarmfulStatements(t *testing.T) {
	n := start(t)
	for _, p := range paths {
		if p.copied {
			continue
		}
		t.Run(p.name, func(t *testing.T) {
			t.Parallel() // most of the time is the limit of a query
			file := t.TempDir() + "/new.db"
			var queries []string
			for _, q := range harmful {
				queries = append(queries, strings.ReplaceAll(q, "{}", file))
			}
			if !p.owner {
				queries = append(queries, endless...)
			}
			const after = "SELECT count(*) > 0 AS alive FROM job_runs"
			got := p.ask(t, n, append(queries, after))
			for i, q := range queries {
				if got[i].Error == "" {
					t.Errorf("%s was not rejected: %v", q, got[i].Rows)
				}
			}
			if last := got[len(queries)]; last.Error != "" || len(last.Rows) != 1 {
				t.Errorf("the next query: %+v", last)
			}
			if _, err := os.Stat(file); err == nil {
				t.Errorf("a statement has created %s", file)
			}
		})
	}
}
