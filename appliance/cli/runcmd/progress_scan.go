package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"seikan/appliance/cli/terminal"
	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/clock"
)

// ScanStatus shows in one line what a command does before its job runs. A nil ScanStatus shows nothing.
type ScanStatus struct {
	t       *terminal.Terminal
	subject string
	total   int64  // bytes of the source, from the last pass that knew them
	stop    func() // nil unless the line is shown
}

// NewScanStatus returns the status line for the steps before a job starts, or nil if the output has no place for one.
func (r Request) NewScanStatus(t *terminal.Terminal, subject string) *ScanStatus {
	if r.Quiet || r.Compat || !t.Err.Bars() {
		return nil
	}
	return &ScanStatus{t: t, subject: terminal.Shorten(subject, 20)} // a line that wraps cannot be redrawn
}

// Begin shows a step until the next one or End. It measures the files that are read under the context that it returns.
func (s *ScanStatus) Begin(ctx context.Context, doing string) context.Context {
	if s == nil {
		return ctx
	}
	s.End()
	ctx, files := file.WithActivity(ctx)
	showing, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { s.draw(showing, doing, files) })
	s.stop = func() {
		cancel()
		wg.Wait()
	}
	return ctx
}

func (s *ScanStatus) draw(ctx context.Context, doing string, files *file.Activity) {
	began := time.Now()
	var before int64
	for {
		ended := clock.Sleep(ctx, barsEvery) != nil
		read, total := files.Bytes()
		s.total = cmp.Or(total, s.total)
		if ended {
			s.t.SetStatus("")
			return
		}
		if read < before { // another pass
			began = time.Now().Add(-barsEvery)
		}
		before = read
		s.t.SetStatus(doing + " " + s.subject + "  " + scanProgress(read, s.total, time.Since(began)))
	}
}

// End removes the line.
func (s *ScanStatus) End() {
	if s != nil && s.stop != nil {
		s.stop()
		s.stop = nil
	}
}

// scanProgress describes a pass over files. total is 0 if it is unknown.
func scanProgress(read, total int64, took time.Duration) string {
	if read == 0 {
		return terminal.Elapsed(took)
	}
	rate := float64(read) / took.Seconds()
	if total < read {
		return fmt.Sprintf("%s  %s/s", terminal.Size(read), terminal.Size(int64(rate)))
	}
	left := time.Duration(float64(total-read) / rate * float64(time.Second))
	return fmt.Sprintf("%d%% of %s  %s/s  %s left", 100*read/total, terminal.Size(total), terminal.Size(int64(rate)), left.Round(time.Second))
}
