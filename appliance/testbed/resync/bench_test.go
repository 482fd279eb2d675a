//go:build cdc

package resync

import (
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
	"seikan/engine/manage/savedjob"
)

// BenchmarkSaveAChange measures how long saving a mask for one table interrupts the changes of another: the longest time between
// two arrivals in the target, by the server's clock. It reports the same time without a save as the baseline.
func BenchmarkSaveAChange(b *testing.B) {
	if _, err := parts.Start("postgres"); err != nil {
		b.Fatal(err)
	}
	for _, tables := range []int{50, 1000} {
		b.Run(fmt.Sprint("tables=", tables), func(b *testing.B) { benchmarkSave(b, tables) })
	}
}

func benchmarkSave(b *testing.B, tables int) {
	j := newSavedJob(b)
	j.source.run(fmt.Sprintf(`SET synchronous_commit = off; CREATE TABLE trickle (id serial PRIMARY KEY);
SELECT format('CREATE TABLE t%%s (id int PRIMARY KEY, mail text); INSERT INTO t%%1$s VALUES (1, ''ana@example.com'')', i)
FROM generate_series(2, %d) i \gexec
SELECT 1`, tables))
	j.target.run("CREATE TABLE trickle (id int PRIMARY KEY, arrived timestamptz DEFAULT clock_timestamp())")
	save := func(transform string) {
		request := savedjob.Request{Settings: savedjob.Settings{Trigger: savedjob.Continuous}, Text: fmt.Sprintf(
			`env { job.name = %s, job.mode = STREAMING, checkpoint.interval = 1000 }
source { Postgres-CDC { %s, slot.name = %s, table-pattern = %q } }
transform { %s }
sink { Jdbc { %s, generate_sink_sql = true } }`,
			savedName, j.source.login, j.source.name, j.table(".*"), transform, j.target.login)}
		if err := j.ask("saved.save", request, nil); err != nil {
			b.Fatal(err)
		}
		j.awaitFollowing()
	}
	save("")
	startTrickle(j)
	j.longestGap(func() {}) // the first changes
	baseline := j.longestGap(func() {})
	longest := 0.0
	masked := 1
	for b.Loop() {
		masked++
		longest = max(longest, j.longestGap(func() {
			save(fmt.Sprintf(`Mask { table_transform = [{ table_path = %q, columns { mail = "null" } }] }`,
				j.table(fmt.Sprint("t", masked))))
			wait.Arrived(b, "the masked row", func() bool { return j.target.run(fmt.Sprint("SELECT mail FROM t", masked)) == "NULL" })
		}))
	}
	b.ReportMetric(baseline, "baseline-gap-ms")
	b.ReportMetric(longest, "longest-gap-ms")
}

// startTrickle inserts 20 rows a second until the end of the benchmark.
func startTrickle(j savedJob) {
	c := exec.CommandContext(j.t.Context(), j.source.client[0], j.source.client[1:]...)
	c.Stdin = strings.NewReader("INSERT INTO trickle DEFAULT VALUES \\watch 0.05\n")
	if err := c.Start(); err != nil {
		j.t.Fatal(err)
	}
	j.t.Cleanup(func() { _ = c.Wait() }) // the context has killed it
}

// longestGap returns the longest time between two arrivals in milliseconds, from before an action until 50 rows after it.
func (j savedJob) longestGap(action func()) float64 {
	const newest = "SELECT coalesce(max(id), 0) FROM trickle"
	first := j.target.run(newest)
	action()
	arrived := newest + " HAVING max(id) > 50 + " + j.source.run(newest)
	wait.Arrived(j.t, "later rows", func() bool { return j.target.run(arrived) != "" })
	gap, err := strconv.ParseFloat(j.target.run(`SELECT 1000 * extract(epoch FROM max(gap))
FROM (SELECT arrived - lag(arrived) OVER (ORDER BY arrived) AS gap FROM trickle WHERE id >= `+first+") gaps"), 64)
	if err != nil {
		j.t.Fatal(err)
	}
	return gap
}
