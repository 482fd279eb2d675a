//go:build cdc

package differential

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// streamCounts are the totals of all jobs. tables and equal count only those of mirrors.
type streamCounts struct {
	jobs, statements, alterations, kills, tables, equal atomic.Int64
	reports                                             sync.Map // of the mirrored tables that differ, by test and table
}

// TestChangesArriveOrTheJobSaysWhereNot checks P9 for change data capture. Generated statements change rows and definitions while the job is
// killed and restored. In the end, each table is equal, or is reported as out of sync or failed.
func TestChangesArriveOrTheJobSaysWhereNot(t *testing.T) {
	total := countStreams(t)
	products := []string{"postgres", "MySQL", "postgres17", "MariaDB"}
	seeds.Each(t, 2, 60, func(t *testing.T, seed uint64) {
		t.Parallel()
		for i, product := range products {
			target := products[(i+[]int{0, 1, 2, 0, 3}[seed%5])%len(products)]
			t.Run(product+"_to_"+target, func(t *testing.T) {
				t.Parallel()
				name := fmt.Sprint(seed, "_", i)
				follow(t, rand.New(rand.NewPCG(seed, uint64(i))), newServer(t, product, "s"+name), newServer(t, target, "t"+name), seed, total)
			})
		}
	})
}

// countStreams returns totals, which it checks at the end of the test.
func countStreams(t *testing.T) *streamCounts {
	var total streamCounts
	t.Cleanup(func() {
		tables, equal := total.tables.Load(), total.equal.Load()
		t.Logf("%d jobs, %d changes of rows, %d of definitions, %d kills; %d of %d mirrored tables are equal",
			total.jobs.Load(), total.statements.Load(), total.alterations.Load(), total.kills.Load(), equal, tables)
		percent := int64(95)
		if tables < 96 { // a small sample: a soak test with all its seeds has at least so many
			percent = 80
		}
		if !seeds.Replaying() && equal*100 < tables*percent {
			t.Errorf("fewer than %d%% are equal", percent)
			for name, report := range total.reports.Range {
				t.Logf("%s: %.600s", name, report)
			}
		}
	})
	return &total
}

func newServer(t *testing.T, product, role string) server {
	if strings.HasPrefix(product, "postgres") {
		return newPostgres(t, product, role)
	}
	d := newMySQL(t, product, role)
	d.reset(t)
	return d
}

// follow runs one job under a generated workload.
func follow(t *testing.T, r *rand.Rand, from, to server, seed uint64, total *streamCounts) {
	mirror, duringCopy := seed%7 != 6, seed%3 == 2
	w := newWorkload(t, r, from, from.family() == to.family(), total)
	j := newStream(t, r, from, to, w.names(), mirror)
	total.jobs.Add(1)
	if j.start(); !duringCopy {
		j.catchUp()
	}
	for range 5 {
		for range 2 {
			for range r.IntN(5) {
				w.step()
			}
			switch r.IntN(4) {
			case 0:
				j.catchUp()
			case 1:
				if j.kill() {
					total.kills.Add(1)
				}
			}
		}
		j.start()
	}
	compareStream(t, w, j)
	for _, table := range w.tables { // each table must still get changes
		w.insert(table)
	}
	reported := compareStream(t, w, j)
	for _, name := range slices.Sorted(maps.Keys(reported)) {
		t.Logf("mirror = %v: table %s is reported: %.600s", mirror, name, reported[name])
		if mirror {
			total.reports.Store(t.Name()+", table "+name, reported[name])
		}
	}
	if mirror {
		total.tables.Add(int64(len(w.tables)))
		total.equal.Add(int64(len(w.tables) - len(reported)))
	}
}

// compareStream waits until each table is equal or reported. It returns the reports of those that differ.
func compareStream(t *testing.T, w *workload, j *stream) (reported map[string]string) {
	source := dump(t, j.from)
	wait.Equal(t, "each table is equal or reported", func() string {
		if reported = map[string]string{}; !j.catchUp() {
			reported["*"] = j.failure()
			return ""
		}
		states, reader := j.states(), &changingServer{server: j.to}
		target := dump(t, reader)
		if reader.err != nil {
			return reader.err.Error()
		}
		for _, table := range w.tables {
			switch state, found := states[table.name], j.difference(table, source[table.name], target[table.name]); {
			case strings.HasPrefix(state, "out of sync"), strings.HasPrefix(state, "failed"):
				if found != "" {
					reported[table.name] = state
				}
			case found != "", state != "following":
				return fmt.Sprintf("table %s is %q: %s", table.name, state, found)
			}
		}
		return ""
	})
	return reported
}

// changingServer is a target whose queries may fail, because a job alters its tables.
type changingServer struct {
	server
	err error
}

func (d *changingServer) run(_ *testing.T, script string) (out string) {
	if d.err == nil {
		out, d.err = d.try(script)
	}
	return out
}

// difference returns the first one between a table and its copy, or "".
func (j *stream) difference(table *liveTable, source, target *content) string {
	if target == nil {
		return "the target lacks it"
	}
	labels := func(c *content) []string {
		return slices.Sorted(slices.Values(mapped(c.columns, func(c storedColumn) string { return c.name })))
	}
	columns, copies := labels(source), labels(target)
	if j.early { // a job that starts over drops no column of an existing table
		copies = slices.DeleteFunc(copies, func(name string) bool { return !slices.Contains(columns, name) })
	}
	if !slices.Equal(columns, copies) {
		return fmt.Sprintf("the columns %q became %q", columns, copies)
	}
	want, got := rowsByKey(table, source), rowsByKey(table, target)
	for key, rows := range want {
		if len(rows) != 1 || len(got[key]) != 1 {
			return fmt.Sprintf("the source has row %s %d times, and the target %d times", key, len(rows), len(got[key]))
		}
		for _, c := range source.columns {
			v, copied := rows[0][c.name], got[key][0][c.name]
			same := v.means(copied)
			if j.from.product() == j.to.product() {
				same = (v.class == null) == (copied.class == null) && v.printed == copied.printed
			}
			if !same && (j.from.family() == j.to.family() || !j.said().warnsOf(table.name, c.name)) {
				return fmt.Sprintf("row %s, column %s (%s): %s became %s", key, c.name, c.definition, v, copied)
			}
		}
	}
	if len(want) != len(got) {
		return fmt.Sprintf("%d rows became %d", len(want), len(got))
	}
	return ""
}

// rowsByKey returns rows as values by column, since the order of columns may differ.
func rowsByKey(table *liveTable, c *content) map[string][]map[string]value {
	out := map[string][]map[string]value{}
	for _, rows := range c.rows {
		for _, values := range rows {
			row := map[string]value{}
			for i, v := range values {
				row[c.columns[i].name] = v
			}
			key := row[table.id].text + "/" + row["tenant"].text
			out[key] = append(out[key], row)
		}
	}
	return out
}
