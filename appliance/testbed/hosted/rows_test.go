//go:build kafka

package hosted

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
)

const schema = "schema { fields { id = bigint, v = string } }"

// row is a row of any table of these tests.
type row struct {
	ID int
	V  string
}

// String returns the row as the clients print it.
func (r row) String() string { return fmt.Sprintf("%d\t%s", r.ID, r.V) }

// Formats of numbered.
const (
	asText = "%d\tv%[1]d"
	asJSON = `{"id":%d,"v":"v%[1]d"}`
	asSQL  = "(%d,'v%[1]d')"

	// A table of wide rows exceeds what the host reads ahead, so checkpoints fall inside it.
	asWideText = "%d\t%01000[1]d"
	asWideJSON = `{"id":%d,"v":"%01000[1]d"}`
)

// numbered returns count rows with the IDs from first on.
func numbered(format string, first, count int) []string {
	rows := make([]string, count)
	for i := range rows {
		rows[i] = fmt.Sprintf(format, first+i)
	}
	return rows
}

// mismatch is how a target differs from the wanted rows.
type mismatch struct{ lost, repeated, foreign []string }

func compare(got, want []string) (m mismatch) {
	seen := map[string]bool{}
	for _, r := range want {
		seen[r] = false
	}
	for _, r := range got {
		switch again, wanted := seen[r]; {
		case !wanted:
			m.foreign = append(m.foreign, r)
		case again:
			m.repeated = append(m.repeated, r)
		default:
			seen[r] = true
		}
	}
	for _, r := range want {
		if !seen[r] {
			m.lost = append(m.lost, r)
		}
	}
	return m
}

// String is empty if nothing differs.
func (m mismatch) String() string {
	describe := func(kind string, rows []string) string {
		if len(rows) == 0 {
			return ""
		}
		return fmt.Sprintf("%d rows are %s, such as %.60q. ", len(rows), kind, rows[0])
	}
	return describe("lost", m.lost) + describe("repeated", m.repeated) + describe("not in the source", m.foreign)
}

func exactlyOnce(t *testing.T, got, want []string) {
	t.Helper()
	if text := compare(got, want).String(); text != "" {
		t.Error(text)
	}
}

func atLeastOnce(t *testing.T, got, want []string) {
	t.Helper()
	m := compare(got, want)
	t.Logf("%d repeats of %d rows", len(m.repeated), len(want))
	if m.lost != nil || m.foreign != nil {
		t.Error(m)
	}
}

// fileSource returns the block of a native source of rowCount numbered rows.
func fileSource(t *testing.T, format string, first int) string {
	path := filepath.Join(t.TempDir(), "rows.json")
	check(t, os.WriteFile(path, []byte(strings.Join(numbered(format, first, rowCount), "\n")), 0o600))
	return fmt.Sprintf("LocalFile { path = %q, file_format_type = json, %s }", path, schema)
}

// folder is the target of a native sink that delivers exactly once, so any loss or repeat is the source's.
type folder struct {
	t    *testing.T
	path string
}

func newFolder(t *testing.T) folder { return folder{t, filepath.Join(t.TempDir(), "out")} }

func (f folder) sink(format, options string) string {
	return fmt.Sprintf("LocalFile { path = %q, tmp_path = %q, file_format_type = %s\n%s }\n", f.path, f.path+".staged", format, options)
}

func (f folder) lines() (lines []string) {
	names, err := filepath.Glob(filepath.Join(f.path, "*json"))
	check(f.t, err)
	for _, name := range names {
		text, err := os.ReadFile(name)
		check(f.t, err)
		lines = append(lines, strings.Fields(string(text))...)
	}
	return lines
}

func (f folder) rows() []string { return decodeRows(f.t, f.lines()) }

func decodeRows(t *testing.T, objects []string) (rows []string) {
	for _, object := range objects {
		var r row
		check(t, json.Unmarshal([]byte(object), &r))
		rows = append(rows, r.String())
	}
	return rows
}

// client is a running program of parts/clients.
type client struct {
	requests io.Writer
	answers  *bufio.Scanner
	log      string
}

func startClient(t *testing.T, part string, args ...string) *client {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	check(t, err)
	defer log.Close()
	c := parts.Command(part, append([]string{"client"}, args...)...)
	c.Stderr = log
	requests, err := c.StdinPipe()
	check(t, err)
	answers, err := c.StdoutPipe()
	check(t, err)
	check(t, c.Start())
	t.Cleanup(func() {
		_ = c.Process.Kill() // it may have failed
		_ = c.Wait()         // it reports the kill
	})
	return &client{requests: requests, answers: bufio.NewScanner(answers), log: log.Name()}
}

// ask sends a request and returns the lines of its answer.
func (c *client) ask(t *testing.T, words ...string) (lines []string) {
	t.Helper()
	_, err := fmt.Fprintln(c.requests, strings.Join(words, "\t"))
	for err == nil && c.answers.Scan() {
		if c.answers.Text() == "" {
			return lines
		}
		lines = append(lines, c.answers.Text())
	}
	log, err := os.ReadFile(c.log)
	check(t, err)
	t.Fatalf("the client has ended:\n%s", log[max(len(log)-4000, 0):])
	return nil
}
