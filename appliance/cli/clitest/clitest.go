// Package clitest has what the unit tests of the commands share: a terminal that keeps its output, golden files, and a sample job.
package clitest

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/cli/terminal"
	"seikan/db/state"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// Golden compares text with testdata/name.
func Golden(t *testing.T, name, text string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if text != string(want) {
		t.Errorf("%s differs (go test -update rewrites it)\n--- got\n%s\n--- want\n%s", path, text, want)
	}
}

// Began is when the job of Ended has started.
var Began = time.Date(2024, 10, 23, 20, 5, 13, 120e6, time.UTC)

// Ended is a job that ended with this status.
func Ended(status state.Status) state.Job {
	j := state.Job{ID: "871234567890123456", Name: "orders", Mode: "BATCH", Status: status, RunNo: 1,
		Submitted: Began.Add(-300 * time.Millisecond), Started: Began, Finished: Began.Add(2900 * time.Millisecond)}
	if status == state.Failed {
		j.Error = "pipeline 1: <it> & \"that\""
	}
	return j
}

// Counters are those of a job that has read 32 rows of two tables.
var Counters = map[string]int64{"SourceReceivedCount#db.a": 20, "SourceReceivedCount#db.b": 12, "SourceReceivedBytes#db.a": 200,
	"SinkWriteCount#db.a": 32, "SinkWriteBytes#db.a": 320, "DirtyCount#db.a": 0}

// Capture is a terminal whose outputs are kept.
func Capture() (t *terminal.Terminal, out, errs *bytes.Buffer) {
	out, errs = new(bytes.Buffer), new(bytes.Buffer)
	return terminal.New(strings.NewReader(""), out, errs), out, errs
}
