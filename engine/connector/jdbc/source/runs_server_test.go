//go:build databases

package source

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
)

// reading is all that a reader has said about a table.
type reading struct {
	rows, rejected []string
	positions      map[int64]positionToken // by number of rows
}

func readInBatches(t *testing.T, db, options string, batchRows int) reading {
	t.Helper()
	s := mustSource(t, db, "table_list = [{table_path = t"+options+"}]")
	task, bad := jdbctest.Tolerant(t)
	task.BatchRows = batchRows
	r, err := s.Reader(t.Context(), task)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if err := r.Add(t.Context(), jdbctest.SplitsOf(t, s)[0]); err != nil {
		t.Fatal(err)
	}
	out := reading{positions: map[int64]positionToken{}}
	for done := false; !done; {
		e, err := r.Poll(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if e.Batch == nil {
			continue
		}
		to := e.Batch.To
		if to.Rows-e.Batch.From.Rows > int64(batchRows) {
			t.Errorf("a batch has the rows from %d to %d", e.Batch.From.Rows, to.Rows)
		}
		if done = to.Done; !done {
			var token positionToken
			if err := json.Unmarshal(to.Token, &token); err != nil {
				t.Fatal(err)
			}
			out.positions[to.Rows] = token
		}
		out.rows = append(out.rows, plugintest.Rows(e.Batch)...)
		e.Batch.Release()
	}
	for _, row := range *bad {
		out.rejected = append(out.rejected, fmt.Sprint(row.At.Rows, string(row.Raw), row.Err))
	}
	return out
}

// A batch of one row has no run.
func TestRunsYieldTheRowsRejectionsAndPositionsOfSingleRows(t *testing.T) {
	t.Parallel()
	const values = `i, CASE WHEN i > 20 THEN floor(sqrt(i)) END, CASE WHEN i % 37 < 2 THEN 'NaN' ELSE i / 4.0 END,
		CASE WHEN i % 50 = 0 THEN 'infinity' ELSE date '2026-01-01' + i END, nullif(repeat('x', i % 40), 'x')`
	const mysqlValues = `i, CASE WHEN i > 20 THEN floor(sqrt(i)) END, i / 4.0,
		CASE WHEN i % 50 < 2 THEN '0000-00-00' ELSE date '2026-01-01' + INTERVAL i DAY END, nullif(repeat('é', i % 400), 'é')`
	for key, options := range map[string]string{" PRIMARY KEY": "", "": ", partition_column = k"} {
		columns := "id int" + key + ", k int, n numeric(9,2), d date, s text"
		compareRuns(t, jdbctest.PostgresDB(t, jdbctest.PostgresSeries("t", columns, 1000, values)...), options)
		statements := jdbctest.MySQLSeries("t", columns, 1000, mysqlValues)
		statements[1] = strings.Replace(statements[1], "INSERT", "INSERT IGNORE", 1)
		compareRuns(t, jdbctest.MySQLDB(t, "mysql", statements...), options)
	}
}

func compareRuns(t *testing.T, db, options string) {
	want := readInBatches(t, db, options, 1)
	if len(want.rejected) == 0 || len(want.rows)+len(want.rejected) != 1000 {
		t.Fatalf("%d rows are read, and %d rejected", len(want.rows), len(want.rejected))
	}
	for _, batchRows := range []int{2, 7, 300} {
		got := readInBatches(t, db, options, batchRows)
		jdbctest.WantRows(t, got.rows, want.rows...)
		jdbctest.WantRows(t, got.rejected, want.rejected...)
		for rows, token := range got.positions {
			if !reflect.DeepEqual(token, want.positions[rows]) {
				t.Fatalf("batches of %d, after %d rows: got %+v, want %+v", batchRows, rows, token, want.positions[rows])
			}
		}
	}
}
