package views

import (
	"context"
	"time"
)

const (
	// markThinned is the mark with the time until which checkpoints are thinned out, in milliseconds.
	markThinned   = "thinned_until"
	thinnedAtOnce = 5000
	// routine selects the completed periodic checkpoints between two times, except the last 20 of each pipeline, which may be restorable.
	routine = ` FROM checkpoint AS c WHERE trigger_ms > ?1 AND trigger_ms <= ?2 AND kind = 'CHECKPOINT' AND status = 'COMPLETED'
		AND EXISTS (SELECT 1 FROM checkpoint n WHERE n.run = c.run AND n.pipeline = c.pipeline AND n.id >= c.id + 20)`
)

// thinCheckpoints replaces some routine checkpoints that are older than a day by daily statistics. It reports whether there may be more.
func (w *Writer) thinCheckpoints(ctx context.Context, now time.Time) (more bool, err error) {
	from, err := w.Mark(ctx, markThinned)
	if err != nil {
		return false, err
	}
	until, err := w.number(ctx, "SELECT COALESCE(max(trigger_ms), 0) FROM (SELECT trigger_ms FROM checkpoint WHERE trigger_ms > ? AND trigger_ms < ? ORDER BY trigger_ms LIMIT ?)",
		from, now.Truncate(time.Minute).UnixMilli()-dayMS, thinnedAtOnce)
	if err != nil || until == 0 {
		return false, err
	}
	return true, w.write(ctx, func() error {
		if err := w.exec(ctx, `INSERT INTO checkpoint_day(run, pipeline, date_utc, completed, total_ms, max_ms, total_bytes, max_bytes)
			SELECT run, pipeline, date(trigger_ms / 1000, 'unixepoch'), 1, complete_ms - trigger_ms, complete_ms - trigger_ms, bytes, bytes`+routine+`
			ON CONFLICT DO UPDATE SET completed = completed + 1, total_ms = total_ms + excluded.total_ms, max_ms = max(max_ms, excluded.max_ms),
			total_bytes = total_bytes + excluded.total_bytes, max_bytes = max(max_bytes, excluded.max_bytes)`, from, until); err != nil {
			return err
		}
		if err := w.exec(ctx, "DELETE"+routine, from, until); err != nil {
			return err
		}
		return w.putMark(ctx, markThinned, until)
	})
}
