//go:build databases

package differential

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed"
)

// jobOptions choose how the tables are divided.
type jobOptions struct {
	parallelism int
	splitRows   int // 0: the default
}

var (
	qualifier = regexp.MustCompile(`^(differential_source_\d+\.)?(public\.)?`)
	rawNumber = regexp.MustCompile(`^` + rowNumber + ` = (\d+)`)
)

// runCopy runs the job of seikan copy, and lets it continue after rejected rows.
func runCopy(t *testing.T, from, to string, options jobOptions) report {
	dir := t.TempDir()
	draft := testbed.Command(t, dir, "copy", from, to, "--print")
	draft.Stderr = t.Output()
	printed, err := draft.Output()
	if err != nil {
		t.Fatalf("copy --print: %v", err)
	}
	job := string(printed)
	if options.splitRows > 0 {
		job = strings.Replace(job, "Jdbc {", fmt.Sprintf("Jdbc {\nsplit.size = %d\n", options.splitRows), 1)
	}
	job += fmt.Sprintf(`env { parallelism = %d, job.retry.times = 0, dirty.max-count = 100000, dirty.sink { LocalFile { path = %q, file_format_type = json } } }`,
		options.parallelism, filepath.Join(dir, "rejected"))
	file := filepath.Join(dir, "job.conf")
	if err := os.WriteFile(file, []byte(job), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := testbed.Command(t, dir, "run", file).CombinedOutput()
	if err != nil {
		t.Fatalf("%+v: %v\n%s", options, err, out[max(0, len(out)-1500):])
	}
	return report{rejected: rejectedRows(t, filepath.Join(dir, "rejected")), warnings: warningsIn(string(out))}
}

// rejectedRows reads the output of env.dirty.sink.
func rejectedRows(t *testing.T, dir string) map[rowID][]string {
	out := map[rowID][]string{}
	files, _ := filepath.Glob(filepath.Join(dir, "*.json")) // the pattern is valid
	for _, file := range files {
		lines, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range bytes.Lines(lines) {
			var letter struct {
				Raw   []byte
				Error string
				Table string `json:"table_name"`
			}
			if err := json.Unmarshal(line, &letter); err != nil || !rawNumber.Match(letter.Raw) {
				t.Fatalf("a rejected row is %.500s: %v", line, err)
			}
			id := rowID{qualifier.ReplaceAllString(letter.Table, ""), string(rawNumber.FindSubmatch(letter.Raw)[1])}
			out[id] = append(out[id], letter.Error)
		}
	}
	return out
}
