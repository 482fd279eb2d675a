package worker

import (
	"math"
	"time"

	"seikan/engine/runtime/rpc"
)

// CPU tells a worker how much processor time its node has and uses.
type CPU struct {
	Used  func() time.Duration // since the process began
	Limit func() float64       // in processors
}

const (
	// shortestMeasurement spans several periods of a control group's quota.
	shortestMeasurement = 500 * time.Millisecond
	// rereadLimitEvery is how soon a changed quota is noticed.
	rereadLimitEvery = 10 * time.Second
	// busyFrom is the part of its limit from which a node is rpc.NodeInfo.Busy.
	busyFrom = 0.8
	// averageOver is the time constant of the averages.
	averageOver = 15 * time.Second
	// percentStep is the least change of a percentage that is reported.
	percentStep = 5
)

// cpuMeter measures the node's use of its processors.
type cpuMeter struct {
	cpu       CPU
	at        time.Time // of the last measurement
	used      time.Duration
	limit     float64
	limitRead time.Time
	recent    float64 // the part of the limit that was used between the last two measurements
	average   float64 // of recent
	percent   int     // average, as it is reported
}

// measure takes the next measurement unless the last one is too recent, and reports whether it has.
func (m *cpuMeter) measure(now time.Time) bool {
	elapsed := now.Sub(m.at)
	if m.cpu.Used == nil || elapsed < shortestMeasurement {
		return false
	}
	if now.Sub(m.limitRead) >= rereadLimitEvery {
		m.limit = m.cpu.Limit()
		m.limitRead = now
	}
	used := m.cpu.Used()
	if !m.at.IsZero() {
		m.recent = min(1, (used-m.used).Seconds()/elapsed.Seconds()/m.limit)
		m.average = averaged(m.average, m.recent, elapsed)
		m.percent = inSteps(m.percent, m.average)
	}
	m.at = now
	m.used = used
	return true
}

func (m *cpuMeter) isBusy() bool { return m.recent >= busyFrom }

// averaged returns an exponential moving average after a value that has held for some time.
func averaged(average, value float64, held time.Duration) float64 {
	return value + (average-value)*math.Exp(-held.Seconds()/averageOver.Seconds())
}

// inSteps returns the percentage to report for a ratio. It is the reported one until the ratio is most of a step away.
func inSteps(reported int, ratio float64) int {
	percent := 100 * ratio
	if math.Abs(percent-float64(reported)) < 0.8*percentStep {
		return reported
	}
	return percentStep * int(math.Round(percent/percentStep))
}

// effort estimates how much processor time a subtask takes, relative to others. Go does not account that time to goroutines.
type effort struct {
	busy, bytes int64 // the sums of the last sample
	elapsed     int64
	average     float64
}

// observe takes the next sample of the subtask's load. Busy time alone would count the wait for a slow target, and bytes alone
// would miss a costly transform, so the estimate is their geometric mean. The source's time is left out, since it may wait in a poll.
func (e *effort) observe(load []rpc.Load) {
	if len(load) == 0 || load[0].Elapsed <= e.elapsed {
		return
	}
	next := effort{elapsed: load[0].Elapsed}
	for _, vertex := range load[1:] {
		next.busy += vertex.Busy
		next.bytes += vertex.BytesIn
	}
	micros := next.elapsed - e.elapsed
	rate := math.Sqrt(max(0, float64(next.busy-e.busy)*float64(next.bytes-e.bytes))) / float64(micros)
	next.average = averaged(e.average, rate, time.Duration(micros)*time.Microsecond)
	*e = next
}

// apportionWork divides the node's use of its processors among its subtasks; w.mu is held.
func (w *Worker) apportionWork() {
	var total float64
	for _, t := range w.tasks {
		if t.effort.average > 0 && !t.Ended() {
			total += t.effort.average
		}
	}
	for _, t := range w.tasks {
		share := 0.0
		if total > 0 && t.streaming.Load() {
			share = min(1, t.effort.average/total)
		}
		t.work = inSteps(t.work, share*w.cpu.average)
	}
}
