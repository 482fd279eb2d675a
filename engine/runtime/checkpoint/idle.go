package checkpoint

import (
	"time"

	"seikan/engine/record"
)

// A pipeline is idle once it has stored a checkpoint without new rows and without commits. Its periodic checkpoints then begin
// with a probe, and are skipped if the probe finds no change. (Invariant 14) That ends if the storage loses the checkpoint (vanished.go).

// Probe is the kind of a barrier that only asks what has changed since the stored checkpoint whose number it has. It passes the
// readers and the queues of the sinks like any barrier, but no connector sees it, so it needs no number of its own.
const Probe record.BarrierKind = "probe"

// Change is the answer to a Probe. The zero value marks the answers to other barriers.
type Change uint8

// The answers to a Probe, in ascending order.
const (
	Unchanged     Change = iota + 1
	PositionMoved        // a reader has advanced without rows, and nothing else has changed
	Changed
)

// Postponed is a preliminary answer to any other barrier: the subtask is working towards a position from which it can resume. Each
// such answer restarts the checkpoint's timeout.
const Postponed = Changed + 1

// PositionInterval is the usual Config.PositionInterval. Only a build with failpoints changes it.
var PositionInterval = time.Minute

// minOverdue is the least time after which a barrier is overdue. A barrier may wait a second for a reader's Poll.
const minOverdue = 5 * time.Second

// pendingProbe is a Probe that is under way.
type pendingProbe struct {
	since    time.Duration
	answered map[int]bool // by subtask
}

// Current returns the number of the stored checkpoint that stands for the skipped ones. It returns 0 if checkpoints are not being
// skipped, or if the newest barrier has failed or is overdue.
func (p *Protocol) Current(now time.Duration) int64 {
	overdue := now-p.nextPeriodic > max(2*p.cfg.Interval, minOverdue)
	if !p.skipping || overdue {
		return 0
	}
	return p.recorded
}

// awaitsProbe reports whether the periodic checkpoint that is due depends on a probe. A probe that times out is followed by an
// ordinary checkpoint, whose failure is recorded and names the subtask.
func (p *Protocol) awaitsProbe(now time.Duration) bool {
	if !p.idle || p.requested() || p.committed < p.recorded {
		return false
	}
	return p.probe == nil || p.cfg.Timeout <= 0 || now-p.probe.since < p.cfg.Timeout
}

// sendProbe starts a probe, unless one is under way.
func (p *Protocol) sendProbe(now time.Duration) []Decision {
	if p.probe != nil {
		return nil
	}
	p.probe = &pendingProbe{since: now, answered: map[int]bool{}}
	return []Decision{Send{record.Barrier{Checkpoint: p.recorded, Kind: Probe}}}
}

// probed takes a subtask's answer to a probe.
func (p *Protocol) probed(now time.Duration, e Ack) []Decision {
	if p.probe == nil || e.Checkpoint != p.recorded {
		return nil
	}
	positionDue := e.Change == PositionMoved && now-p.recordedAt >= p.cfg.PositionInterval
	if e.Change == Changed || positionDue {
		p.idle = false
		return nil
	}
	p.probe.answered[e.Subtask] = true
	if len(p.probe.answered) < p.cfg.Subtasks {
		return nil
	}
	p.probe = nil
	p.skipping = true
	p.nextPeriodic = now + p.cfg.Interval
	return []Decision{Skip{p.recorded}}
}
