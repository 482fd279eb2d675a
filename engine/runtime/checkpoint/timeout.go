package checkpoint

import (
	"fmt"
	"time"
)

// timeLeft is how much longer a checkpoint may take, 0 without a timeout.
func (p *Protocol) timeLeft(now time.Duration, cp *pending) time.Duration {
	if p.cfg.Timeout <= 0 {
		return 0
	}
	return max(time.Nanosecond, cp.since+p.timeLimit(cp)-now)
}

// timeLimit is how long a checkpoint may take in all. Each timeout that a last checkpoint survives extends it.
func (p *Protocol) timeLimit(cp *pending) time.Duration {
	return p.cfg.Timeout * time.Duration(cp.timeouts+1)
}

// checkTimeout aborts the pending checkpoint if it has taken too long.
func (p *Protocol) checkTimeout(now time.Duration) []Decision {
	cp := p.pending
	if cp == nil || p.cfg.Timeout <= 0 {
		return nil
	}
	if cp.provisional && cp.step == collecting && !p.requested() { // a slow sink must not cost the job its progress
		cp.since = now
	}
	limit := p.timeLimit(cp)
	if cp.step == storing { // the storage is about to fail with an error that says more
		limit += p.cfg.Timeout / 2
	}
	if now-cp.since < limit {
		return nil
	}
	const reason = "Checkpoint expired before completing. " +
		"Please increase checkpoint timeout in the seatunnel.yaml or jobConfig env."
	if !cp.last || cp.optional {
		return p.abort(now, reason)
	}
	// Readers have stopped at a final barrier, and aborting it would undo their work, so it gets several timeouts.
	cp.timeouts++
	if cp.timeouts <= p.cfg.Tolerable {
		return []Decision{Warn{cp.id, unackedSubtasks(cp, p.cfg.Subtasks), reason}}
	}
	decisions := p.abort(now, reason)
	return append(decisions, p.fail(fmt.Errorf("%s %d: %s", cp.kind, cp.id, reason))...)
}
