package postgrescdc

import (
	"testing"
	"time"
)

// pausesIn returns how often a receiver pauses in a second. Each read takes a millisecond and has one message, except that
// after a pause, which has the gathered ones.
func pausesIn(behind bool, size, gathered int) (pauses int) {
	p := readPacer{behind: behind}
	now := epoch
	for now.Sub(epoch) < time.Second {
		now = now.Add(time.Millisecond)
		p.received(size)
		if !p.drained(now) {
			continue
		}
		pauses++
		now = now.Add(backlogPause)
		for range gathered {
			p.received(size)
		}
	}
	return pauses
}

func TestOnlyABacklogOfSmallChangesIsReadWithPauses(t *testing.T) {
	equal(t, "current changes", pausesIn(false, 200, worthwhileMessages), 0)
	equal(t, "large changes", pausesIn(true, smallRead, worthwhileMessages), 0)
	equal(t, "a backlog", pausesIn(true, 200, worthwhileMessages), 40)
	equal(t, "a backlog through small buffers", pausesIn(true, 200, worthwhileMessages/10), 3)
}
