package history

import (
	"slices"
	"time"
)

// A pipeline without rows still polls its source and passes barriers. Below these limits, that counts as idle.
const (
	idleShare = 50 // thousandths of the time in which a vertex works or is backpressured
	idleLagMS = 1000
)

// idleTasksEvery is how often the times of an idle task are updated.
const idleTasksEvery = 15 * time.Minute

type pipelineKey struct {
	job      string
	pipeline int64
}

// activePipelines returns the pipelines with a vertex that was not idle.
func activePipelines(sums map[counterKey]*amount) map[pipelineKey]bool {
	active := map[pipelineKey]bool{}
	for key, a := range sums {
		if !a.idle() {
			active[pipelineKey{key.job, key.pipeline}] = true
		}
	}
	return active
}

func (a *amount) idle() bool {
	moved := a.rows != 0 || a.out != 0 || a.bytes != 0 || a.bytesIn != 0
	lags := slices.ContainsFunc(a.lags, func(lag int64) bool { return lag >= idleLagMS })
	return !moved && !lags && a.queue == 0 && share(a.busy+a.blocked, a.elapsed) < idleShare
}
