package runcmd

import (
	"fmt"
	"io"
	"strconv"
	"sync"
	"time"

	"seikan/appliance/cli/terminal"
	"seikan/engine/runtime/task"
)

const (
	// tablesEvery is how often the tables are looked at, and activeEvery how often those that are being read get a line.
	tablesEvery = 500 * time.Millisecond
	activeEvery = 5 * time.Second
)

// tableLines prints a line for each table that has been read, and from time to time one for those that are being read.
type tableLines struct {
	out     io.Writer
	printed map[string]bool
}

// ShowTables prints the lines of a job with so many tables until the function that it returns is called.
func ShowTables(out io.Writer, tables int, progress func() []task.TableProgress) (stop func()) {
	l := tableLines{out, map[string]bool{}}
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		tick := time.NewTicker(tablesEvery)
		defer tick.Stop()
		for n := 1; ; n++ {
			select {
			case <-done:
				l.print(progress(), tables, false)
				return
			case <-tick.C:
				l.print(progress(), tables, n%int(activeEvery/tablesEvery) == 0)
			}
		}
	})
	return func() {
		close(done)
		wg.Wait()
	}
}

func (l tableLines) print(all []task.TableProgress, tables int, active bool) {
	var text []byte
	for _, p := range all {
		switch name := terminal.Printable(p.Table); {
		case l.printed[p.Table]:
		case p.Done:
			l.printed[p.Table] = true
			rows := terminal.RoughCount(p.Read) + " rows"
			if p.Read == 1 {
				rows = "1 row"
			}
			text = fmt.Appendf(text, "[%*d/%d] %s: %s read\n", len(strconv.Itoa(tables)), len(l.printed), tables, name, rows)
		case active && p.Left > 0:
			text = fmt.Appendf(text, "%s: %s of about %s rows, %s left\n", name, terminal.RoughCount(p.Read), terminal.RoughCount(p.Estimate),
				p.Left.Round(time.Second))
		case active && p.Read > 0 && p.Estimate > p.Read:
			text = fmt.Appendf(text, "%s: %s of about %s rows\n", name, terminal.RoughCount(p.Read), terminal.RoughCount(p.Estimate))
		case active && p.Read > 0:
			text = fmt.Appendf(text, "%s: %s rows so far\n", name, terminal.RoughCount(p.Read))
		}
	}
	if text != nil {
		_, _ = l.out.Write(text) // a failure to print progress must not stop the job
	}
}
