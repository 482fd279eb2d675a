package state

import (
	"context"
	"time"

	"seikan/db"
)

// TableCheck is the last comparison of a table of a saved job.
type TableCheck struct {
	Job, Table string
	Began      time.Time
	Equal      time.Time // when it was last found equal
	Difference string    // "" if there was none, or if the table was copied again since
}

// AllTables is the Table of a comparison that has failed.
const AllTables = "*"

// differs holds for the rows c of table_check whose difference still applies.
const differs = `(c.difference <> '' AND NOT EXISTS (SELECT 1 FROM schedule s JOIN source_table t ON t.job_id = s.job_id
	WHERE s.name = c.job_name AND t.name = c.name AND t.since_ms > c.checked_ms))`

func (j *Jobs) tableChecks(ctx context.Context, where string, args ...any) ([]TableCheck, error) {
	return list(ctx, j, func(r *row) TableCheck { return TableCheck{r.text(), r.text(), r.time(), r.time(), r.text()} },
		"SELECT job_name, name, checked_ms, equal_ms, iif("+differs+", difference, '') FROM table_check c WHERE "+where+" ORDER BY 1, 2", args...)
}

// TableChecks returns the checks of a saved job.
func (j *Jobs) TableChecks(ctx context.Context, name string) ([]TableCheck, error) {
	return j.tableChecks(ctx, "job_name = ?", name)
}

// Differences returns the checks of all jobs that have a Difference.
func (j *Jobs) Differences(ctx context.Context) ([]TableCheck, error) {
	return j.tableChecks(ctx, differs)
}

// SaveTableChecks records the difference of each table, if the job is the last run of a saved job. It forgets other tables unless
// differences has AllTables.
func (j *Jobs) SaveTableChecks(ctx context.Context, jobID string, began time.Time, differences map[string]string) error {
	return j.do(ctx, "record the comparison of job "+jobID, func() ([]db.Statement, error) {
		return []db.Statement{db.S(`INSERT INTO table_check SELECT s.name, key, ?, iif(value = '', ?, NULL), value FROM schedule s, json_each(?) WHERE s.job_id = ?
			ON CONFLICT DO UPDATE SET checked_ms = excluded.checked_ms, equal_ms = COALESCE(excluded.equal_ms, equal_ms), difference = excluded.difference`,
			ms(began), ms(began), detailOf(differences), jobID),
			db.S("DELETE FROM table_check WHERE ? AND checked_ms <> ? AND job_name IN (SELECT name FROM schedule WHERE job_id = ?)", differences[AllTables] == "", ms(began), jobID)}, nil
	})
}

// SaveEqualTable records that one table was found equal, if the job is the last run of a saved job.
func (j *Jobs) SaveEqualTable(ctx context.Context, jobID string, began time.Time, table string) error {
	return j.do(ctx, "record the comparison of job "+jobID, func() ([]db.Statement, error) {
		return []db.Statement{db.S(`INSERT INTO table_check SELECT name, ?, ?, ?, '' FROM schedule WHERE job_id = ?
			ON CONFLICT DO UPDATE SET checked_ms = excluded.checked_ms, equal_ms = excluded.equal_ms, difference = ''`,
			table, ms(began), ms(began), jobID)}, nil
	})
}

// Tables returns the tables of a job by name and pipeline. Only sources that can resync have any. A table in which a comparison
// has found a difference is out of sync.
func (j *Jobs) Tables(ctx context.Context, jobID string) ([]Table, error) {
	tables, err := j.reportedTables(ctx, jobID)
	if len(tables) == 0 {
		return tables, err
	}
	checks, err := j.tableChecks(ctx, differs+" AND job_name IN (SELECT name FROM schedule WHERE job_id = ?)", jobID)
	for _, c := range checks {
		for i, t := range tables {
			if t.Name == c.Table && t.State == TableFollowing {
				tables[i].State, tables[i].Reason = TableOutOfSync, c.Difference
			}
		}
	}
	return tables, err
}

// countDifferences moves the tables that Tables reports as out of sync to that state.
func (j *Jobs) countDifferences(ctx context.Context, counts map[string]TableCounts) error {
	ids, err := list(ctx, j, (*row).text, `SELECT t.job_id FROM table_check c CROSS JOIN schedule s ON s.name = c.job_name
		CROSS JOIN source_table t ON t.job_id = s.job_id AND t.name = c.name WHERE c.difference <> '' AND t.state = 'following' AND t.since_ms <= c.checked_ms`)
	for _, id := range ids {
		if counts[id][TableFollowing] > 0 {
			counts[id][TableFollowing]--
			counts[id][TableOutOfSync]++
		}
	}
	return err
}
