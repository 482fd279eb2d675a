package query

import (
	"io"
	"time"
)

// answer is a result as it is sent.
type answer struct {
	out        io.Writer
	limits     Limits
	head       head
	documented map[string]string // kinds of columns
	seen       []kinds           // nil once the head is sent
	frame      []byte
	flushed    time.Time
	rows       int
	bytes      int64
	truncated  bool
	lost       error // nobody reads the answer
}

// Rows are sent when there are enough of them, or after a moment, so that a slow query shows what it has found.
const (
	flushSize  = 32 << 10
	flushAfter = 100 * time.Millisecond
)

func (a *answer) begin(names []string, documented map[string]string) {
	for _, n := range names {
		a.head.Columns = append(a.head.Columns, Column{Name: n})
	}
	a.documented = documented
	a.seen = make([]kinds, len(names))
	a.flushed = time.Now()
}

// add adds the row that s has read, unless the result has reached a limit.
func (a *answer) add(s *statement) (done bool, err error) {
	before := len(a.frame)
	fits := false
	if a.rows < a.limits.Rows {
		a.frame, fits = s.appendRow(a.frame, a.seen, a.limits.Bytes-a.bytes)
	}
	if !fits {
		a.frame, a.truncated = a.frame[:before], true
		return true, nil
	}
	a.rows++
	a.bytes += int64(len(a.frame) - before)
	if len(a.frame) < flushSize && time.Since(a.flushed) < flushAfter {
		return false, nil
	}
	return false, a.flush()
}

func (a *answer) flush() error {
	if a.seen != nil {
		for i, k := range a.seen {
			a.head.Columns[i].Kind = k.kind(a.documented[a.head.Columns[i].Name])
		}
		a.seen = nil
		if a.lost = writeJSON(a.out, frameHead, a.head); a.lost != nil {
			return a.lost
		}
	}
	if len(a.frame) > frameHeader {
		if _, a.lost = a.out.Write(finish(a.frame)); a.lost != nil {
			return a.lost
		}
		a.frame = a.frame[:frameHeader]
	}
	a.flushed = time.Now()
	return nil
}
