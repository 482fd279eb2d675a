package state

import (
	"context"
	"fmt"
	"strings"
	"time"

	"seikan/db"
)

// The kinds of archived history.
const (
	// Kinds of archived history.
	ArchiveRuns   = "runs"
	ArchiveEvents = "events"
)

// Batch is a set of rows that is being archived. Its rows do not change, and no other batch starts
// before they are deleted from the store, so that a node that continues another node's batch writes
// the same file with the same name.
type Batch struct {
	Kind  string // ArchiveRuns or ArchiveEvents
	ID    string
	First time.Time // of its first row
	Rows  int64
}

var batchTables = map[string]struct{ table, at, order string }{
	ArchiveRuns:   {"job_run", "finish_ms", "finish_ms, job_id, run_no"},
	ArchiveEvents: {"event", "at_ms", "id"},
}

// maxBatchBytes limits the texts in a batch of more than one row.
const maxBatchBytes = 8 << 20

// bytesOf is SQL for the size of texts in bytes: length alone counts characters.
func bytesOf(columns ...string) string {
	return "length(CAST(" + strings.Join(columns, " AS BLOB)) + length(CAST(") + " AS BLOB))"
}

// NextBatch returns the batch in progress, or a new one with at most limit expired rows and 8 MiB
// of text. A single larger row is its own batch. Rows is 0 if there is nothing to archive.
func (j *Jobs) NextBatch(ctx context.Context, kind string, d Expired, limit int) (Batch, error) {
	b, err := j.begun(ctx, kind)
	if err != nil || b.Rows > 0 {
		return b, err
	}
	id := j.newID()
	var some, mark db.Statement // whether anything has expired, and how to start a batch of it
	switch kind {
	case ArchiveRuns:
		some = db.S("SELECT EXISTS (SELECT 1 FROM job_run WHERE finish_ms < ?)", d.Runs.UnixMilli())
		mark = db.S(`UPDATE job_run SET batch = ? WHERE (job_id, run_no) IN (SELECT job_id, run_no FROM (
			SELECT job_id, run_no, row_number() OVER o AS n, sum(`+bytesOf("text", "metrics_json", "error")+`) OVER o AS bytes
			FROM (SELECT * FROM job_run WHERE finish_ms < ? ORDER BY finish_ms, job_id, run_no LIMIT ?)
			WINDOW o AS (ORDER BY finish_ms, job_id, run_no ROWS UNBOUNDED PRECEDING)) WHERE n = 1 OR bytes <= ?)`,
			id, d.Runs.UnixMilli(), int64(limit), int64(maxBatchBytes))
	case ArchiveEvents:
		// IDs and times increase together, so the newest event before a time is the last one to
		// archive. The newest event of all stays, so that its ID is never reused.
		const old = `FROM event WHERE id <= min((SELECT max(id) FROM event) - 1, max(?,
			COALESCE((SELECT id FROM event WHERE at_ms < ? ORDER BY at_ms DESC, id DESC LIMIT 1), 0)))`
		some = db.S("SELECT EXISTS (SELECT 1 "+old+")", d.Event, d.Events.UnixMilli())
		mark = db.S(`UPDATE event SET batch = ? WHERE id IN (SELECT id FROM (
			SELECT id, row_number() OVER o AS n, sum(`+bytesOf("message", "detail")+`) OVER o AS bytes
			FROM (SELECT id, message, detail `+old+` ORDER BY id LIMIT ?)
			WINDOW o AS (ORDER BY id ROWS UNBOUNDED PRECEDING)) WHERE n = 1 OR bytes <= ?)`,
			id, d.Event, d.Events.UnixMilli(), int64(limit), int64(maxBatchBytes))
	default:
		return b, fmt.Errorf("archive %q: unknown kind of history", kind)
	}
	rows, err := j.query(ctx, some.SQL, some.Args...)
	if err != nil || rows[0].number() == 0 {
		return b, err
	}
	table := batchTables[kind].table
	err = j.do(ctx, "begin a batch of "+kind, func() ([]db.Statement, error) {
		return append(db.Guard("NOT EXISTS (SELECT 1 FROM "+table+" WHERE batch IS NOT NULL)"), mark), nil
	})
	if err != nil {
		return b, err
	}
	return j.begun(ctx, kind)
}

func (j *Jobs) begun(ctx context.Context, kind string) (Batch, error) {
	t, ok := batchTables[kind]
	if !ok {
		return Batch{}, fmt.Errorf("archive %q: unknown kind of history", kind)
	}
	rows, err := j.query(ctx, fmt.Sprintf("SELECT batch, min(%s), count(*) FROM %s WHERE batch IS NOT NULL GROUP BY batch LIMIT 1", t.at, t.table))
	if err != nil || len(rows) == 0 {
		return Batch{Kind: kind}, err
	}
	return Batch{Kind: kind, ID: rows[0].text(), First: rows[0].time(), Rows: rows[0].number()}, nil
}

// ArchivedRun is a run with the text of its job, in which secrets are encrypted.
type ArchivedRun struct {
	Run
	Text       string
	TextFormat string
}

// BatchRuns reads up to limit runs of a batch, in the order in which they ended, and skips the
// first n.
func (j *Jobs) BatchRuns(ctx context.Context, id string, n, limit int) ([]ArchivedRun, error) {
	rows, err := j.query(ctx, "SELECT "+runColumns+`, text, text_format FROM job_run WHERE batch = ?
		ORDER BY finish_ms, job_id, run_no LIMIT ? OFFSET ?`, id, int64(limit), int64(n))
	var out []ArchivedRun
	for _, r := range rows {
		out = append(out, ArchivedRun{scanRun(r), r.text(), r.text()})
	}
	return out, err
}

// BatchEvents reads up to limit events of a batch, in order, and skips the first n.
func (j *Jobs) BatchEvents(ctx context.Context, id string, n, limit int) ([]Event, error) {
	rows, err := j.query(ctx, "SELECT "+eventColumns+" FROM event WHERE batch = ? ORDER BY id LIMIT ? OFFSET ?", id, int64(limit), int64(n))
	return scanEvents(rows), err
}

// DropBatch deletes the rows of a batch after they were archived. It returns ErrConflict if the
// number of rows has changed.
func (j *Jobs) DropBatch(ctx context.Context, b Batch) error {
	table := batchTables[b.Kind].table
	return j.do(ctx, "drop a batch of "+b.Kind, func() ([]db.Statement, error) {
		now, err := j.begun(ctx, b.Kind)
		if err != nil {
			return nil, err
		}
		if now.ID != b.ID {
			return nil, nil // another node has dropped it
		}
		if now.Rows != b.Rows {
			return nil, fmt.Errorf("%w: batch %s has %d rows, not %d", ErrConflict, b.ID, now.Rows, b.Rows)
		}
		out := append(db.Guard("(SELECT count(*) FROM "+table+" WHERE batch = ?) = ?", b.ID, b.Rows), dropReports(b)...)
		outcomes, err := j.keepOutcomesOf(ctx, b)
		if err != nil {
			return nil, err
		}
		out = append(out, outcomes...)
		return append(out, db.S("DELETE FROM "+table+" WHERE batch = ?", b.ID)), nil
	})
}
