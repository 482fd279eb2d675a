package pgsql

import (
	"flag"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"seikan/db/query"
)

var update = flag.Bool("update", false, "rewrite the answers in testdata")

// oidOf stands for the OID of a view in testdata, such as {job_runs}.
var oidOf = regexp.MustCompile(`\{(\w+)\}`)

// shown is how many rows of an answer are stored: views and columns are added.
const shown = 5

// TestClients: testdata/clients.txt has the queries that clients send on their own, recorded from a server of PostgreSQL 15,
// with the answers of the history. A block is the client and what was done with it, the query, its parameters and the rows.
func TestClients(t *testing.T) { compare(t, "testdata/clients.txt") }

// TestExpressions: testdata/expressions.txt has queries to which PostgreSQL 15 gives the same answers. Intervals are in seconds here.
func TestExpressions(t *testing.T) { compare(t, "testdata/expressions.txt") }

func compare(t *testing.T, file string) {
	t.Helper()
	t.Parallel()
	stored, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	g := history(t)
	var now []string
	for block := range strings.SplitSeq(strings.TrimSpace(string(stored)), "\n\n") {
		lines := strings.Split(block, "\n")
		if len(lines) < 2 {
			t.Fatalf("%s: no query", block)
		}
		out, params := lines[:2:2], []string(nil)
		if len(lines) > 2 && strings.HasPrefix(lines[2], "? ") {
			out, params = lines[:3:3], strings.Split(lines[2][2:], " ? ")
		}
		got := reply(g, lines[1], params)
		if len(got) > shown {
			got = append(got[:shown:shown], "...")
		}
		for _, row := range got {
			out = append(out, "> "+row)
		}
		if again := strings.Join(out, "\n"); again != block {
			if !*update {
				t.Errorf("got\n%s\n\nwant\n%s\n", again, block)
			}
			now = append(now, again)
		} else {
			now = append(now, block)
		}
	}
	if *update {
		if err := os.WriteFile(file, []byte(strings.Join(now, "\n\n")+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// reply returns the rows of a query, or its error.
func reply(g *query.Gateway, text string, params []string) []string {
	text = oidOf.ReplaceAllStringFunc(text, func(view string) string {
		if oid, ok := catalog().oids["public."+strings.Trim(view, "{}")]; ok {
			return strconv.FormatInt(oid, 10)
		}
		return view
	})
	statements, err := Parse(text, session)
	if err != nil {
		return []string{"error: " + err.Error()}
	}
	args := make([]any, len(params))
	for i, p := range params {
		args[i] = p
		switch statements[0].Params[i] { // as the server binds them
		case "int2", "int4", "int8", "oid":
			args[i], err = strconv.ParseInt(p, 10, 64)
		case "timestamptz", "timestamp":
			at, _ := parseUTC(p)
			args[i] = at.Format(timeLayout)
		}
		if err != nil {
			return []string{"error: " + err.Error()}
		}
	}
	rows, err := answer(g, query.Query{SQL: statements[0].SQL, Args: args, Dialect: query.Postgres})
	switch {
	case err != nil:
		return []string{"error: " + err.Error()}
	case rows == "":
		return nil
	}
	return strings.Split(rows, "\n")
}
