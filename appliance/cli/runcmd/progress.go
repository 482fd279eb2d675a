package runcmd

import (
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"seikan/appliance/cli/terminal"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// progressEvery is SeaTunnel's shipped print-job-metrics-info-interval.
const progressEvery = 60 * time.Second

// barsEvery is how often the bars are updated.
const barsEvery = 200 * time.Millisecond

// progressing is a job whose progress can be shown.
type progressing interface {
	JobID() string
	Counters() map[string]int64
	Before() map[string]int64 // the counters at the start of this run
	Progress() []master.PipelineProgress
}

// ShowProgress draws a bar for each pipeline on a terminal, and otherwise logs SeaTunnel's progress box, or a line for people,
// every minute. The returned function ends it; finished says whether everything was read.
func (r Request) ShowProgress(t *terminal.Terminal, run progressing, every time.Duration, log *slog.Logger) func(finished bool) {
	if every <= 0 {
		every = progressEvery
	}
	done := make(chan bool, 1)
	var wg sync.WaitGroup
	switch {
	case r.Quiet:
	case t.Err.Bars():
		wg.Go(func() { drawBars(t, run, r.Digest != nil, done) })
	default:
		wg.Go(func() { r.logProgress(run, every, log, done) })
	}
	return func(finished bool) {
		done <- finished
		wg.Wait()
	}
}

func (r Request) logProgress(run progressing, every time.Duration, log *slog.Logger, done <-chan bool) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	last := time.Now()
	var previous map[string]int64
	for {
		select {
		case <-done:
			return
		case now := <-tick.C:
			if previous == nil { // known only after the job was planned
				previous = run.Before()
			}
			m := run.Counters()
			rows := func(of map[string]int64) (read, written int64) {
				return task.Sum(of, "SourceReceivedCount"), task.Sum(of, "SinkWriteCount")
			}
			read, written := rows(m)
			if r.People != nil {
				log.Info(fmt.Sprintf("%s read and %s written so far", terminal.Quantity(read, "row"), terminal.Grouped(written)))
				continue
			}
			lastRead, lastWritten := rows(previous)
			log.Info("\n" + progressBox(run.JobID(), read, written, lastRead, lastWritten, last, now))
			last, previous = now, m
		}
	}
}

// drawBars draws until done. Transient bars are then removed.
func drawBars(t *terminal.Terminal, run progressing, transient bool, done <-chan bool) {
	ui := mpb.New(mpb.WithOutput(t.Err.Raw), mpb.WithRefreshRate(barsEvery))
	t.SetAbove(ui)
	defer t.SetAbove(nil)
	lines := map[int]*line{}
	update := func() {
		now := time.Now()
		for _, p := range run.Progress() {
			if lines[p.ID] == nil {
				lines[p.ID] = newLine(ui, barName(t, p)+" ")
			}
			lines[p.ID].update(p, now)
		}
	}
	tick := time.NewTicker(barsEvery)
	defer tick.Stop()
	for {
		select {
		case finished := <-done:
			update()
			for _, l := range lines {
				if transient {
					l.bar.Abort(true)
				} else {
					l.end(finished)
				}
			}
			ui.Wait()
			return
		case <-tick.C:
			update()
		}
	}
}

// line is one pipeline's line on the screen.
type line struct {
	bar        *mpb.Bar
	mu         sync.Mutex
	throughput throughput
}

func newLine(ui *mpb.Progress, name string) *line {
	l := &line{}
	text := decor.Any(func(decor.Statistics) string {
		l.mu.Lock()
		defer l.mu.Unlock()
		return " " + l.throughput.String()
	})
	l.bar = ui.New(0, mpb.BarStyle().Lbound("[").Rbound("]").Tip(">").Filler("=").Padding(" "),
		mpb.BarWidth(22), mpb.PrependDecorators(decor.Name(name, decor.WCSyncSpaceR)), mpb.AppendDecorators(text))
	return l
}

func (l *line) update(p master.PipelineProgress, now time.Time) {
	l.mu.Lock()
	l.throughput.add(p, now)
	total, done := l.throughput.total, l.throughput.done
	l.mu.Unlock()
	if total > 0 {
		l.bar.SetTotal(max(total, 1), false)
		l.bar.SetCurrent(min(done, total-1)) // a full bar is a finished one
	}
}

func (l *line) end(finished bool) {
	l.mu.Lock()
	l.throughput.finished = finished
	total := max(l.throughput.total, 1)
	l.mu.Unlock()
	if finished {
		l.bar.SetTotal(total, true)
	} else {
		l.bar.Abort(false)
	}
}
