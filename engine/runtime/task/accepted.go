package task

import "time"

// recountEvery is how often an idle writer is asked about its buffered rows, which it may send in the background.
const recountEvery = 250 * time.Millisecond

// noteUnwritten records that a writer has taken rows of a table.
func (r *sinkRunner) noteUnwritten(t *sinkTable, rows int64) {
	if !t.listed {
		t.listed = true
		r.unwritten = append(r.unwritten, t)
	}
	t.unwritten += rows
}

// countAccepted counts the rows that have left the writers' buffers as written, unless they were rejected. After a
// barrier, all have. It stops at the first table whose rows still wait, so that its cost does not depend on the number
// of tables.
func (r *sinkRunner) countAccepted(barrier bool) {
	progress := false
	for range len(r.unwritten) {
		t := r.unwritten[0]
		left, all := t.countAccepted(barrier)
		if left == 0 && !all {
			break
		}
		r.queue.backlog.tableWritten(t.name, all)
		progress = true
		r.unwritten = r.unwritten[1:]
		t.listed = !all
		if t.listed {
			r.unwritten = append(r.unwritten, t)
		}
	}
	if progress {
		r.queue.backlog.written(len(r.unwritten) == 0, r.meter.now())
	}
}

// countAccepted returns how many rows have left the writer's buffer, and whether none remain.
func (t *sinkTable) countAccepted(barrier bool) (left int64, all bool) {
	left = t.unwritten
	if !barrier {
		left = max(0, left-t.group.bufferedRows(t))
	}
	rejected := min(left, t.rejected.Load())
	t.rejected.Add(-rejected)
	t.counter.Written.Add(left - rejected)
	t.unwritten -= left
	return left, t.unwritten == 0
}
