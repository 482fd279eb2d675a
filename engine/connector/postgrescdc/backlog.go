package postgrescdc

import "time"

// The server sends each change by itself. While the receiver takes each at once, it travels in a packet of its own, which costs
// both sides more than decoding it. If the receiver pauses, the server's kernel joins the changes into large packets.

const (
	backlogAge   = time.Second // of a transaction when it is sent; younger ones never wait
	backlogPause = 20 * time.Millisecond

	smallRead  = 8 << 10 // bytes
	smallReads = 4       // in a row show that the receiver keeps up with the server

	// Pauses that gather fewer messages on average may fill the buffers and stop the server, so none follows for a while.
	worthwhileMessages = 1500
	maxSurplus         = 10 * worthwhileMessages
	pauseBackoff       = 20 * backlogPause
)

// readPacer decides when the receiver of a backlog pauses. The zero value is ready to use.
type readPacer struct {
	behind    bool // the last message was a part of a transaction that is older than backlogAge
	bytes     int  // since the socket was last drained
	small     int  // consecutive small reads
	paused    bool // the last run of small reads ended with a pause
	messages  int  // since that pause
	surplus   int  // by which the last pauses have exceeded worthwhileMessages
	notBefore time.Time
}

// received notes a message.
func (p *readPacer) received(bytes int) {
	p.bytes += bytes
	p.messages++
}

// drained is called when all that has arrived is read. It reports whether to wait for backlogPause.
func (p *readPacer) drained(now time.Time) bool {
	p.small++
	if p.bytes >= smallRead || !p.behind {
		p.small = 0
	}
	p.bytes = 0
	if p.small < smallReads {
		return false
	}
	if p.paused {
		p.surplus = min(p.surplus+p.messages-worthwhileMessages, maxSurplus)
	}
	if p.surplus < 0 {
		p.surplus = 0
		p.notBefore = now.Add(pauseBackoff)
	}
	p.small = 0
	p.messages = 0
	p.paused = !now.Before(p.notBefore)
	return p.paused
}
