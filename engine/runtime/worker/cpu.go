package worker

import "time"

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
)

// cpuMeter measures the node's use of its processors.
type cpuMeter struct {
	cpu       CPU
	at        time.Time // of the last measurement
	used      time.Duration
	limit     float64
	limitRead time.Time
	recent    float64 // the part of the limit that was used between the last two measurements
}

// measure takes the next measurement, unless the last one is too recent.
func (m *cpuMeter) measure(now time.Time) {
	elapsed := now.Sub(m.at)
	if m.cpu.Used == nil || elapsed < shortestMeasurement {
		return
	}
	if now.Sub(m.limitRead) >= rereadLimitEvery {
		m.limit = m.cpu.Limit()
		m.limitRead = now
	}
	used := m.cpu.Used()
	if !m.at.IsZero() {
		m.recent = min(1, (used-m.used).Seconds()/elapsed.Seconds()/m.limit)
	}
	m.at = now
	m.used = used
}

func (m *cpuMeter) isBusy() bool { return m.recent >= busyFrom }
