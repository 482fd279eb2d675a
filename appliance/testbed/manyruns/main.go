// Manyruns multiplies the finished runs of a stopped node that is a cluster of its own, for the console's benchmark: 50,000 real runs take
// half an hour. The copies are spread over the last 20 hours, so that both the state and the history keep them. Events and metrics are not copied.
//
//	go run ./appliance/testbed/manyruns STATE_DIRECTORY RUNS
package main

import (
	"database/sql"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	_ "modernc.org/sqlite"
)

// spread is the age of the oldest copies.
const spread = 20 * time.Hour

// table is a table with rows of runs.
type table struct {
	name      string
	originals string            // the condition for the rows that are copied
	changed   map[string]string // the columns that differ in copy number k, besides times
}

const (
	// An ID has its time in milliseconds above 22 other bits.
	earlierID     = "CAST(%s - ((k * :step) << 22) AS TEXT)"
	firstRuns     = "(SELECT min(id) FROM job WHERE status = 'FINISHED' GROUP BY name)"
	firstRecorded = "(SELECT min(n) FROM run WHERE status = 'FINISHED' GROUP BY name)"
	// copyNumber is beyond the numbers that the history has given.
	copyNumber = "%s + k * 1000000"
)

func stateTable(name, idColumn string) table {
	return table{name, idColumn + " IN " + firstRuns, map[string]string{idColumn: fmt.Sprintf(earlierID, idColumn)}}
}

func historyTable(name string) table {
	return table{name, "run IN " + firstRecorded, map[string]string{"run": fmt.Sprintf(copyNumber, "run")}}
}

// The table that selects the originals is the last one of each list.
var (
	stateTables   = []table{stateTable("job_run", "job_id"), stateTable("pipeline", "job_id"), stateTable("job_source", "job_id"), stateTable("job", "id")}
	historyTables = []table{historyTable("pipeline"), historyTable("task"), historyTable("table_stat"), historyTable("report"), historyTable("report_table"), {
		"run", "n IN " + firstRecorded, map[string]string{
			"n":      fmt.Sprintf(copyNumber, "n"),
			"job_id": fmt.Sprintf(earlierID, "job_id"),
			"run_id": fmt.Sprintf(earlierID, "job_id") + " || '-1'",
			"run_no": "run_no - k - 1",
		}}}
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: manyruns STATE_DIRECTORY RUNS")
	}
	runs, err := strconv.Atoi(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	if err := multiply(os.Args[1], runs); err != nil {
		log.Fatal(err)
	}
}

// multiply changes Raft's snapshot, from which the node rebuilds its state when it starts.
func multiply(dir string, runs int) error {
	snapshots, err := filepath.Glob(filepath.Join(dir, "raft/store/rsnapshots/*.db"))
	if err != nil || len(snapshots) != 1 {
		return fmt.Errorf("%s has %d snapshots instead of one: run more jobs first", dir, len(snapshots))
	}
	state, err := sql.Open("sqlite", snapshots[0])
	if err != nil {
		return err
	}
	defer state.Close()
	history, err := sql.Open("sqlite", filepath.Join(dir, "history.db"))
	if err != nil {
		return err
	}
	defer history.Close()
	var originals int
	if err := state.QueryRow("SELECT count(*) FROM " + firstRuns).Scan(&originals); err != nil {
		return err
	}
	copies := (runs + originals - 1) / max(originals, 1)
	if err := copyRows(state, stateTables, copies); err != nil {
		return err
	}
	return copyRows(history, historyTables, copies)
}

func copyRows(database *sql.DB, tables []table, copies int) error {
	step := spread.Milliseconds() / int64(copies)
	for _, t := range tables {
		var columns string
		if err := database.QueryRow("SELECT group_concat(name) FROM pragma_table_info(?)", t.name).Scan(&columns); err != nil {
			return fmt.Errorf("table %s: %w", t.name, err)
		}
		statement := fmt.Sprintf(`WITH RECURSIVE copies(k) AS (SELECT 1 UNION ALL SELECT k + 1 FROM copies WHERE k < :copies)
			INSERT INTO %[1]s SELECT %[2]s FROM %[1]s, copies WHERE %[3]s`, t.name, t.values(strings.Split(columns, ",")), t.originals)
		if _, err := database.Exec(statement, sql.Named("copies", copies), sql.Named("step", step)); err != nil {
			return fmt.Errorf("table %s: %w", t.name, err)
		}
	}
	return nil
}

// values returns the select list of a copy.
func (t table) values(columns []string) string {
	values := make([]string, len(columns))
	for i, name := range columns {
		switch name {
		case "submit_ms", "schedule_ms", "start_ms", "finish_ms":
			values[i] = name + " - k * :step"
		default:
			values[i] = strconv.Quote(name)
		}
		if changed, differs := t.changed[name]; differs {
			values[i] = changed
		}
	}
	return strings.Join(values, ", ")
}
