package state

import (
	"context"
	"time"
)

// EventNumbering numbers events over all incarnations of the cluster, because a restored state uses IDs again. It has one
// element for each incarnation, the oldest first.
type EventNumbering []eventRange

// eventRange has the events of an incarnation. Their number is base plus their ID.
type eventRange struct {
	base    int64
	beganMS int64
	after   int64 // the last ID of earlier incarnations, or unrecorded
}

// unrecorded is eventRange.after of the first incarnation, and of those that releases up to 0.2.0 began.
const unrecorded = -1

// EventNumbering returns the numbering of all events that were read before the call.
func (j *Jobs) EventNumbering(ctx context.Context) (EventNumbering, error) {
	rows, err := j.query(ctx, `SELECT i.began_ms, COALESCE(s.event_id, ?) FROM incarnation i
		LEFT JOIN incarnation_start s ON s.incarnation = i.id ORDER BY i.seq`, int64(unrecorded))
	var out EventNumbering
	for i, row := range rows {
		r := eventRange{beganMS: row.number(), after: row.number()}
		switch {
		case r.after != unrecorded:
			// The time in microseconds exceeds the numbers of incarnations that the backup does not know, and fits into a double.
			r.base = max(r.beganMS*1000, out.Base())
		case i > 0:
			r.base = out.Base() + 1<<40
		}
		out = append(out, r)
	}
	return out, err
}

// Base returns what the numbers of new events exceed their IDs by.
func (n EventNumbering) Base() int64 {
	if len(n) == 0 {
		return 0
	}
	return n[len(n)-1].base
}

// Of returns the number of an event. Events that were recorded later have higher numbers.
func (n EventNumbering) Of(e Event) int64 {
	base := int64(0)
	for _, r := range n {
		belongs := e.ID > r.after
		if r.after == unrecorded {
			belongs = e.At.UnixMilli() >= r.beganMS
		}
		if belongs {
			base = r.base
		}
	}
	return base + e.ID
}

// Until returns a number that no event up to an ID exceeds.
func (n EventNumbering) Until(id int64) int64 {
	return n.Of(Event{ID: id, At: time.UnixMilli(1 << 60)})
}
