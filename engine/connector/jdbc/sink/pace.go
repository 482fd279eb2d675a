package sink

import (
	"context"
	"time"
)

const (
	// flushBytes is the maximum size of the rows that a writer buffers for its next transaction, unless that grows.
	flushBytes = 4 << 20
	// Transactions grow by doubling, up to these limits.
	mostDoublings = 3
	grownBytes    = 16 << 20
	// nearbyBytes replaces grownBytes for a server nearby, where larger transactions gain too little for their memory.
	nearbyBytes = 6 << 20
)

// commitPacer lets the transactions of a first load into PostgreSQL grow while the server is the slower side. At each
// commit, the session waits until its log is on the disk; in a longer transaction, another process of the server has
// written most of the log by then. Other transactions grow if the server is distant.
type commitPacer struct {
	doublings int
	nearby    bool // see measureDistance
	probes    int
	committed time.Time // when the last transaction ended
}

// full reports whether the buffered rows make a transaction. usual is the number of rows of one that has not grown.
func (p commitPacer) full(usual, rows int, bytes int64, endOfSplit bool) bool {
	if endOfSplit { // no more rows may come, and these should not stay in memory
		p.doublings = 0
	}
	maxRows := usual << p.doublings
	maxBytes := min(int64(flushBytes)<<p.doublings, grownBytes)
	if p.nearby {
		maxBytes = min(maxBytes, nearbyBytes)
	}
	return rows >= maxRows || bytes >= maxBytes
}

// after returns the pace after a transaction. grows says that larger ones would be faster.
func (p commitPacer) after(began, ended time.Time, grows bool) commitPacer {
	waited, worked := began.Sub(p.committed), ended.Sub(began)
	switch {
	case !grows:
		p.doublings = 0
	case waited < worked:
		p.doublings = min(p.doublings+1, mostDoublings)
	default:
		p.doublings = max(p.doublings-1, 0)
	}
	p.committed = ended
	return p
}

// mayGrow reports whether the transaction that has just been written may be followed by a larger one.
func (w *tableWriter) mayGrow() bool {
	return w.bulk != nil && w.bulk.Grows() && w.s.grows && !w.strategies.has(savepointPerStatement)
}

// slowCommit is more than a COMMIT usually takes on a server nearby.
const slowCommit = 15 * time.Millisecond

// commitsSlowly reports whether larger transactions would save time in round trips.
func (w *writer) commitsSlowly() bool {
	return w.first.grows && w.commitTime >= slowCommit && !w.d.Traits().LimitedTransactions
}

const (
	nearbyRoundTrip = 5 * time.Millisecond
	// distanceProbes is more than one, because a busy machine can delay an answer.
	distanceProbes = 2
)

// measureDistance times a round trip before transactions outgrow nearbyBytes. The time of a COMMIT would include the last rows.
func (w *writer) measureDistance(ctx context.Context) {
	mayOutgrow := w.pace.doublings > 0 && 2*w.bytes > nearbyBytes
	if !mayOutgrow || w.pace.nearby || w.pace.probes == distanceProbes || w.long != nil {
		return
	}
	w.pace.probes++
	began := time.Now()
	err := w.exec(ctx, "SELECT 1") // the next transaction reports a lost connection
	w.pace.nearby = err == nil && time.Since(began) < nearbyRoundTrip
}
