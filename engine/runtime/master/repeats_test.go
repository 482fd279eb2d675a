package master

import (
	"testing"

	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
)

// unorderedRows is a query of 30 rows that cannot resume.
const unorderedRows = `query = "WITH RECURSIVE n(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < 30) SELECT id FROM n"`

// interrupted runs a job that takes checkpoints until it fails at its last row, and removes the cause.
func interrupted(t *testing.T, sink string, target ...string) *copying {
	const refuse = "CREATE TRIGGER refuse BEFORE INSERT ON t WHEN new.id = 30 BEGIN SELECT RAISE(ABORT, 'no'); END"
	c := newCopying(t, append(target, refuse)...)
	c.env = "checkpoint.interval = 100, read_limit.rows_per_second = 15"
	c.run(state.Failed, sink+", batch_size = 5", unorderedRows)
	query(t, c.to, "DROP TRIGGER refuse")
	c.env = ""
	return c
}

func TestRowsThatAreReadAgainCountOnce(t *testing.T) {
	t.Parallel()
	const sink = "table = t, primary_keys = [id]"
	c := interrupted(t, sink, "CREATE TABLE t (id INTEGER PRIMARY KEY)")
	r := c.restore(sink, unorderedRows)
	c.want(r, "counts_match replaced=0")
	if table := r.Tables[0]; table.Read != 30 || table.Written != 30 {
		t.Errorf("the report has %+v", table)
	}
}

func TestRepeatedRowsAreADifferenceEvenIfTheTargetIsNotCounted(t *testing.T) {
	t.Parallel()
	c := interrupted(t, "table = t", "CREATE TABLE t (id INTEGER)", "INSERT INTO t VALUES (0)")
	r := c.restore("table = t", unorderedRows)
	c.want(r, "not_compared replaced=0 rows_repeated=0")
	c.wantRows("SELECT count(*) FROM t WHERE id = 1", "2")
	reporttest.Remedy(t, report.RowsRepeated, r.Differences, func(report.Difference) []report.Difference {
		return c.run(state.Finished, "table = t, data_save_mode = DROP_DATA", unorderedRows).Differences
	})
	c.wantRows("SELECT count(*) FROM t", "30")
}

func TestACountDisprovesRepeatedRows(t *testing.T) {
	t.Parallel()
	c := interrupted(t, "table = t", "CREATE TABLE t (id INTEGER)")
	query(t, c.to, "DELETE FROM t")
	c.env = "strict = true"
	c.want(c.restore("table = t", unorderedRows), "counts_match replaced=0")
}

func TestARestoreAfterACancelReportsThatItsLedgerMayNotApply(t *testing.T) {
	t.Parallel()
	const sink = "table = t, enable_upsert = false"
	c := newCopying(t, "CREATE TABLE t (id INTEGER, city TEXT)", "INSERT INTO t VALUES (0, 'Ise')")
	query(t, c.from, "WITH RECURSIVE n(id) AS (SELECT 4 UNION ALL SELECT id + 1 FROM n WHERE id < 1000) INSERT INTO a SELECT id, '' FROM n")
	c.env = "read_limit.rows_per_second = 1"
	c.during = func(job state.Job) {
		noSplits := wait.Poll(func() error {
			_, err := c.local.Jobs.LatestCheckpoint(t.Context(), job.ID, 1)
			return err
		})
		if _, err := c.local.Jobs.SetDesired(t.Context(), job.ID, state.WantCancel); err != nil || noSplits != nil {
			t.Error(err, noSplits)
		}
	}
	c.run(state.Canceled, sink, tableA)
	c.env = ""
	c.during = nil
	reporttest.Find(t, report.RowsRepeated, c.restore(sink, tableA).Differences)
}
