package ledger

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/record"
)

// Releases before 0.6.0 ignore these kinds of marks.
const (
	// fed is a feed.Record. The origin is the record as JSON, and the ID depends only on the table and the feed.
	fed MarkKind = "feed"
	// superseded says that a job must commit nothing more. The target is the ID of that job.
	superseded MarkKind = "superseded"

	feedKinds = "('" + string(fed) + "', '" + string(superseded) + "')"
)

// fencedAttempt is in the ledger rows of a run that another job has superseded. No attempt reaches it.
const fencedAttempt = int64(1) << 62

func recordID(r feed.Record) string { return Mark{Kind: fed, Target: r.Table, Origin: r.Feed}.id() }

func supersededID(jobID string) string { return Mark{Kind: superseded, Target: jobID}.id() }

// Feeds are the records of a database.
type Feeds struct {
	Records    []feed.Record
	Superseded map[string]string // see plugin.Feeds
	KnowsJob   bool              // see plugin.Feeds
	// Listed indicates that the database has a list, and that the user may read all of them.
	Listed bool

	lists map[string]record.TablePath // that has a record, by recordID
}

// ReadFeeds returns at least the records of some tables. jobID is for KnowsJob. It must not run in a transaction.
func ReadFeeds(ctx context.Context, conn *sql.Conn, d dialect.Dialect, tables []record.TablePath, jobID string) (Feeds, error) {
	lists, err := markLists(ctx, conn, d, tables)
	if err != nil {
		return Feeds{}, err
	}
	f := Feeds{Superseded: map[string]string{}, Listed: len(lists) > 0, lists: map[string]record.TablePath{}}
	for _, list := range lists {
		err := f.readList(ctx, conn, d, list, jobID)
		if err != nil && !retry.IsPermanent(err) {
			return Feeds{}, err
		}
		f.Listed = f.Listed && err == nil
	}
	return f, nil
}

func (f *Feeds) readList(ctx context.Context, conn *sql.Conn, d dialect.Dialect, list record.TablePath, jobID string) (damaged error) {
	query := "SELECT kind, table_name, origin, job_id, released FROM " + d.Table(list) + " WHERE kind IN " + feedKinds +
		" AND (released = 0 OR job_id = " + d.Parameter(1) + ") ORDER BY id"
	err := dialect.Texts(ctx, conn, d, query, []any{jobID}, func(row []string) {
		f.KnowsJob = f.KnowsJob || row[3] == jobID
		if row[4] != "0" {
			return
		}
		if MarkKind(row[0]) == superseded {
			f.Superseded[row[1]] = row[3]
			return
		}
		r := feed.Record{Table: row[1], JobID: row[3]}
		if err := json.Unmarshal([]byte(row[2]), &r); err != nil {
			damaged = retry.Permanent(err) // so the record does not count as missing
			return
		}
		f.Records = append(f.Records, r)
		f.lists[recordID(r)] = list
	})
	if err != nil {
		return err
	}
	return damaged
}

// WriteFeeds changes the records of some tables. by says which job does so. It must not run in a transaction.
func WriteFeeds(ctx context.Context, conn *sql.Conn, d dialect.Dialect, tables []record.TablePath, by Marking, c plugin.FeedChange) error {
	if len(c.Release)+len(c.Fence) > 0 {
		stored, err := ReadFeeds(ctx, conn, d, tables, "")
		if err != nil {
			return err
		}
		if err := stored.end(ctx, conn, d, by, c); err != nil {
			return err
		}
	}
	if c.Revives {
		list, _, err := OwnList(ctx, conn, d)
		if err != nil {
			return err
		}
		if err := releaseRows(ctx, conn, d, map[record.TablePath][]string{{Table: list}: {supersededID(by.JobID)}}); err != nil {
			return err
		}
	}
	if err := setRecords(ctx, conn, d, by, c); err != nil || len(c.ReleaseMasks) == 0 {
		return err
	}
	return ReleaseMarks(ctx, conn, d, tables, marksOfMasks(c.ReleaseMasks))
}

func marksOfMasks(masks []plugin.MaskRecord) (marks []Mark) {
	for _, m := range masks {
		marks = append(marks, Mark{Kind: Masked, Target: m.Table, Origin: m.Text})
	}
	return marks
}

func setRecords(ctx context.Context, conn *sql.Conn, d dialect.Dialect, by Marking, c plugin.FeedChange) error {
	if len(c.Set)+len(c.SetMasks) == 0 {
		return nil
	}
	rows := map[string]Mark{}
	for _, m := range marksOfMasks(c.SetMasks) {
		rows[m.id()] = m
	}
	for _, r := range c.Set {
		text, err := json.Marshal(r)
		if err != nil {
			return err
		}
		rows[recordID(r)] = Mark{Kind: fed, Target: r.Table, Origin: string(text)}
	}
	return dialect.InShortTransaction(ctx, context.WithoutCancel(ctx), conn, d, func(ctx context.Context) error {
		return writeMarks(ctx, conn, d, by, rows)
	})
}

// end releases and fences records.
//
// A writer inserts a ledger row, then looks for the mark, and updates one of its rows in every transaction. So it either finds the
// mark, or its row was committed before the mark, and is raised by the second pass.
func (f Feeds) end(ctx context.Context, conn *sql.Conn, d dialect.Dialect, by Marking, c plugin.FeedChange) error {
	raise := func(ctx context.Context) error { return f.raiseAttempts(ctx, conn, d, c.Fence) }
	err := dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, d, func(ctx context.Context) error {
		if err := f.release(ctx, conn, d, by, c); err != nil {
			return err
		}
		return raise(ctx)
	})
	if err != nil || len(c.Fence) == 0 {
		return err
	}
	return dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, d, raise)
}

func (f Feeds) release(ctx context.Context, conn *sql.Conn, d dialect.Dialect, by Marking, c plugin.FeedChange) error {
	fenced := map[string]record.TablePath{} // the lists, by job
	for _, r := range c.Fence {
		if list, found := f.lists[recordID(r)]; found {
			fenced[r.JobID] = list
		}
	}
	released := map[string]bool{}
	for _, r := range c.Release {
		released[recordID(r)] = true
	}
	byList := map[record.TablePath][]string{}
	for _, r := range f.Records {
		id := recordID(r)
		if _, isFenced := fenced[r.JobID]; isFenced || released[id] {
			byList[f.lists[id]] = append(byList[f.lists[id]], id)
		}
	}
	if err := releaseRows(ctx, conn, d, byList); err != nil {
		return err
	}
	for _, jobID := range slices.Sorted(maps.Keys(fenced)) {
		mark := map[string]Mark{supersededID(jobID): {Kind: superseded, Target: jobID}}
		if err := upsertMarks(ctx, conn, d, fenced[jobID], by, mark); err != nil {
			return err
		}
	}
	return nil
}

// raiseAttempts waits for the open transactions of some streams, and makes their later ones fail.
func (f Feeds) raiseAttempts(ctx context.Context, conn *sql.Conn, d dialect.Dialect, streams []feed.Record) error {
	raised := map[string]bool{}
	for _, r := range streams {
		ledger, found := f.lists[recordID(r)]
		if !found || r.Ledger == "" || raised[r.RunID+" "+r.Ledger] {
			continue
		}
		raised[r.RunID+" "+r.Ledger] = true
		ledger.Table = r.Ledger // both are in the default schema of their job
		exists, err := dialect.Exists(ctx, conn, d, ledger)
		if err != nil {
			return err
		}
		if !exists {
			continue
		}
		update := fmt.Sprintf("UPDATE %s SET attempt = %d WHERE run_id = %s", d.Table(ledger), fencedAttempt, d.Parameter(1))
		if _, err := conn.ExecContext(ctx, update, r.RunID); err != nil {
			return dialect.Failed(d, err, update)
		}
	}
	return nil
}

// ErrSuperseded means that another job has taken over the target. Nothing more was written.
var ErrSuperseded = advice.Errorf("another job has taken over or cut over the tables of the target, so this one has stopped writing; " +
	"remove it, or start it over to take the tables back")

// CheckSuperseded returns a permanent ErrSuperseded if a job must commit nothing more. list is the result of OwnList.
func CheckSuperseded(ctx context.Context, conn *sql.Conn, d dialect.Dialect, list, jobID string) error {
	query := "SELECT 1 FROM " + d.Quote(list) + " WHERE released = 0 AND id = " + d.Parameter(1)
	var one int
	err := conn.QueryRowContext(ctx, query, supersededID(jobID)).Scan(&one)
	if err == nil {
		return retry.Permanent(ErrSuperseded)
	}
	if errors.Is(err, sql.ErrNoRows) || d.Classify(err) == dialect.Permanent { // a job without access to the list has no record
		return nil
	}
	return dialect.Failed(d, err, query)
}
