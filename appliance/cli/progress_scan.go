package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/clock"
)

// scanStatus shows in one line what a command does before its job runs. A nil scanStatus shows nothing.
type scanStatus struct {
	t       *terminal
	subject string
	total   int64  // bytes of the source, from the last pass that knew them
	stop    func() // nil unless the line is shown
}

func (r runRequest) newScanStatus(t *terminal, subject string) *scanStatus {
	if r.quiet || r.compat || !t.err.bars() {
		return nil
	}
	return &scanStatus{t: t, subject: short(subject, 20)} // a line that wraps cannot be redrawn
}

// begin shows a step until the next one or end. It measures the files that are read under the context that it returns.
func (s *scanStatus) begin(ctx context.Context, doing string) context.Context {
	if s == nil {
		return ctx
	}
	s.end()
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

func (s *scanStatus) draw(ctx context.Context, doing string, files *file.Activity) {
	began := time.Now()
	var before int64
	for {
		ended := clock.Sleep(ctx, barsEvery) != nil
		read, total := files.Bytes()
		s.total = cmp.Or(total, s.total)
		if ended {
			s.t.setStatus("")
			return
		}
		if read < before { // another pass
			began = time.Now().Add(-barsEvery)
		}
		before = read
		s.t.setStatus(doing + " " + s.subject + "  " + scanProgress(read, s.total, time.Since(began)))
	}
}

// end removes the line.
func (s *scanStatus) end() {
	if s != nil && s.stop != nil {
		s.stop()
		s.stop = nil
	}
}

// scanProgress describes a pass over files. total is 0 if it is unknown.
func scanProgress(read, total int64, took time.Duration) string {
	if read == 0 {
		return elapsed(took)
	}
	rate := float64(read) / took.Seconds()
	if total < read {
		return fmt.Sprintf("%s  %s/s", size(read), size(int64(rate)))
	}
	left := time.Duration(float64(total-read) / rate * float64(time.Second))
	return fmt.Sprintf("%d%% of %s  %s/s  %s left", 100*read/total, size(total), size(int64(rate)), left.Round(time.Second))
}

// setStatus replaces the status line. An empty text removes it.
func (t *terminal) setStatus(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.drawStatus(text)
}

// drawStatus is setStatus while t.mu is held.
func (t *terminal) drawStatus(text string) {
	if text != t.status {
		t.status = text
		_, _ = io.WriteString(t.err.w, "\r\x1b[K"+text) // only the looks depend on it
	}
}
