//go:build databases

package source

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// changingTable is a table whose column id has the values 10, 20, … 600. It is read in batches of one row, so that a slow machine
// yields the same positions.
type changingTable struct {
	t           *testing.T
	db          string
	source      plugin.Source
	split       plugin.Split
	positions   []record.Position // of the first reading, by number of rows
	differences report.Set
}

// onEachServer runs a test with a new table on each kind of database. group is the value of the column k, with %[1]d for the id.
func onEachServer(t *testing.T, key, group, options string, test func(*changingTable)) {
	var rows []string
	for id := 10; id <= 600; id += 10 {
		rows = append(rows, fmt.Sprintf("(%[1]d, "+group+")", id))
	}
	statements := []string{"CREATE TABLE t (id int NOT NULL, k int" + key + ")", "INSERT INTO t VALUES " + strings.Join(rows, ", ")}
	databases := []string{jdbctest.PostgresDB(t, statements...), jdbctest.MySQLDB(t, "mariadb", statements...)}
	if key != "" { // any other table of SQLite is read by its rowid
		databases = append(databases, jdbctest.SQLiteFile(t, statements[0]+" WITHOUT ROWID", statements[1]))
	}
	for _, db := range databases {
		t.Log(db)
		c := &changingTable{t: t, db: db, source: mustSource(t, db, "table_list = [{table_path = t"+options+"}], resume_without_key = true")}
		c.split = jdbctest.SplitsOf(t, c.source)[0]
		c.positions = []record.Position{{}}
		if err := c.read(c.split, func(b *record.Batch) { c.positions = append(c.positions, b.To) }); err != nil {
			t.Fatal(err)
		}
		test(c)
	}
}

func (c *changingTable) read(split plugin.Split, each func(*record.Batch)) error {
	task := plugintest.Task(c.t, 1)
	task.BatchRows = 1
	task.Differences = &c.differences
	r, err := c.source.Reader(c.t.Context(), task)
	if err != nil {
		return err
	}
	defer r.Close()
	if err := r.Add(c.t.Context(), split); err != nil {
		return err
	}
	for {
		e, err := r.Poll(c.t.Context())
		if err != nil || (e.Batch != nil && e.Batch.To.Done) {
			return err
		}
		if e.Batch != nil {
			each(e.Batch)
			e.Batch.Release()
		}
	}
}

// resume returns the IDs that ledgers take which have these numbers of rows.
func (c *changingTable) resume(ledgers ...int) ([][]string, error) {
	split := c.split
	split.At = c.positions[ledgers[0]]
	for _, rows := range ledgers[1:] {
		split.Ahead = append(split.Ahead, c.positions[rows])
	}
	taken := make([][]string, len(ledgers))
	return taken, c.read(split, func(b *record.Batch) {
		for i, rows := range ledgers {
			for row := range b.Rows() {
				if b.Ordinal(row) > int64(rows) {
					taken[i] = append(taken[i], b.Data.Column(0).ValueStr(row))
				}
			}
		}
	})
}

func (c *changingTable) wantAbove(got []string, id int) {
	c.t.Helper()
	if want := jdbctest.Rows(c.t, c.db, fmt.Sprintf("SELECT id FROM t WHERE id > %d ORDER BY id", id)); !slices.Equal(got, want) {
		c.t.Errorf("got %v, want %v", got, want)
	}
}

const (
	threeGroups = "CASE WHEN %[1]d <= 200 THEN 1 WHEN %[1]d <= 400 THEN 2 ELSE 3 END"
	byGroup     = ", partition_column = k"
)

func TestLedgersThatAreAheadGetTheRowsAfterTheirKey(t *testing.T) {
	t.Parallel()
	test := func(c *changingTable) {
		jdbctest.Exec(t, c.db, "DELETE FROM t WHERE id IN (110, 120, 200)", "INSERT INTO t VALUES (211, 2), (212, 2), (213, 2)")
		ledgers := []int{10, 20, 40, 50, 60}
		taken, err := c.resume(ledgers...)
		if err != nil {
			t.Fatal(err)
		}
		for i, rows := range ledgers {
			c.wantAbove(taken[i], 10*rows)
		}
	}
	onEachServer(t, ", PRIMARY KEY (id)", threeGroups, "", test)
	onEachServer(t, ", PRIMARY KEY (k, id)", threeGroups, "", test)
	onEachServer(t, "", threeGroups, byGroup, test)
}

func TestALedgerThatIsAheadWithoutAKeyIsVerified(t *testing.T) {
	t.Parallel()
	onEachServer(t, "", "1", "", func(c *changingTable) {
		taken, err := c.resume(10, 20)
		if err != nil {
			t.Fatal(err)
		}
		c.wantAbove(taken[0], 100)
		c.wantAbove(taken[1], 200)
		jdbctest.Exec(t, c.db, "DELETE FROM t WHERE id = 150")
		_, err = c.resume(10, 20)
		jdbctest.WantError(t, err, "have changed")
	})
}

func TestChangedTiesAreReadAgain(t *testing.T) {
	t.Parallel()
	for group, readAgainAbove := range map[string]int{threeGroups: 200, "NULL": 0} {
		onEachServer(t, "", group, `, query = "SELECT DISTINCT id, k FROM t"`+byGroup, func(c *changingTable) {
			taken, err := c.resume(25)
			if err != nil || len(c.differences.List()) > 0 {
				t.Fatal(err, c.differences.List())
			}
			c.wantAbove(taken[0], 250)
			jdbctest.Exec(t, c.db, "DELETE FROM t WHERE id = 220")
			taken, err = c.resume(25)
			if found := c.differences.List(); err != nil || len(found) != 1 || found[0].Code != report.RowsRepeated {
				t.Fatal(err, found)
			}
			c.wantAbove(taken[0], readAgainAbove)
		})
	}
}
