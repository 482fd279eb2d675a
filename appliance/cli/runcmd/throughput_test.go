package runcmd

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"seikan/appliance/cli/clitest"
	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/option"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

func TestThroughputEstimatesTheRemainingTime(t *testing.T) {
	t.Parallel()
	progress := func(read int64, total, finished task.Progress) master.PipelineProgress {
		return master.PipelineProgress{Running: true, Read: read, ReadBytes: read * 1024, Total: total, Finished: finished}
	}
	for name, c := range map[string]struct {
		first, second master.PipelineProgress // one second apart
		want          string
	}{
		"rows":    {progress(0, task.Progress{Rows: 4000}, task.Progress{}), progress(1000, task.Progress{Rows: 4000}, task.Progress{}), " 25%  1000 of 4000 rows  1000 rows/s  3s left"},
		"bytes":   {progress(0, task.Progress{Bytes: 100}, task.Progress{}), progress(10, task.Progress{Bytes: 100}, task.Progress{Bytes: 50}), " 50% of 0.1 KiB  10 rows  10 rows/s  1s left"},
		"splits":  {progress(0, task.Progress{Splits: 4}, task.Progress{}), progress(10, task.Progress{Splits: 4}, task.Progress{Splits: 1}), " 25%  10 rows  10 rows/s  3s left"},
		"nothing": {progress(0, task.Progress{}, task.Progress{}), progress(20000, task.Progress{}, task.Progress{}), "20.0 k rows  20.0 k rows/s"},
		"stalled": {progress(10, task.Progress{Rows: 40}, task.Progress{}), progress(10, task.Progress{Rows: 40}, task.Progress{}), " 25%  10 of 40 rows  0 rows/s"},
	} {
		var p throughput
		p.add(c.first, clitest.Began)
		p.add(c.second, clitest.Began.Add(time.Second))
		if got := p.String(); got != c.want {
			t.Errorf("%s: %q, not %q", name, got, c.want)
		}
	}
}

func TestThroughputOfAnEndedPipelineIsTheAverage(t *testing.T) {
	t.Parallel()
	p := throughput{rows: 5000, total: 5000, done: 5000, unit: "rows", began: clitest.Began, last: clitest.Began.Add(2 * time.Second), rate: 1, ended: true,
		finished: true}
	if got := p.String(); got != "100%  5000 rows  2500 rows/s" {
		t.Errorf("%q", got)
	}
}

func TestOutputAppearsAboveTheBarsOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	term, out, _ := clitest.Capture()
	var bars bytes.Buffer
	term.Err.Screen = true
	term.SetAbove(&bars)
	for _, s := range []*terminal.Stream{term.Out, term.Err} {
		if _, err := s.Write([]byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	if out.String() != "x" || bars.String() != "x" {
		t.Errorf("redirected stdout got %q, the screen %q", out.String(), bars.String())
	}
}

func TestWrapKeepsWordsAndOwnLines(t *testing.T) {
	t.Parallel()
	got := option.Wrap("one two three\n\nfour", "  ", 10)
	if got != "  one two\n  three\n\n  four" {
		t.Errorf("%q", strings.ReplaceAll(got, " ", "."))
	}
}
