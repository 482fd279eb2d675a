package cli_test

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
)

func TestARetryOfAFileRowKeepsWhatTheTargetHasSince(t *testing.T) {
	h := newHunt(t)
	h.query("to.db", `CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT);
		CREATE TRIGGER picky BEFORE INSERT ON t WHEN new.v = 'bad' BEGIN SELECT RAISE(ABORT, 'not wanted'); END`)
	h.file("in.csv", "1,a\n2,bad\n3,bad\nx,y\n")
	h.file("load.conf", `env { job.name = load, dirty.max-count = 9 }
source { LocalFile { path = in.csv, file_format_type = csv, schema { fields { id = bigint, v = string } } } }
sink { Jdbc { url = "jdbc:sqlite:to.db", database = main, table = t, generate_sink_sql = true, primary_keys = [id] } }`)
	h.output(0, "run", "load.conf")
	h.says(0, `(?s)x,y.*3 rows kept`, "job", "rejected", "-m", "local", "load")
	h.says(1, `(?s)not wanted.*0 rows retried`, "job", "rejected", "-m", "local", "load", "--retry")
	h.query("to.db", "DROP TRIGGER picky; INSERT INTO t VALUES (3, 'newer')")
	h.says(1, `(?s)may be newer.*1 row retried, 2 rows kept`, "job", "rejected", "-m", "local", "load", "--retry")
	h.expect("to.db", "SELECT group_concat(id || v) FROM t", "1a,2bad,3newer")
	h.says(0, `1 row discarded`, "job", "rejected", "-m", "local", "load", "--discard", "--search", "wanted")
	h.says(0, `(?s)x,y.*1 row kept`, "job", "rejected", "-m", "local", "load")
	h.says(0, `(?s)rows_rejected.*\(2\)`, "jobs", "report", "load") // the kept row and the discarded one
}

func TestRejectedRowsStayAnIssueUntilNoRunKeepsAny(t *testing.T) {
	h := newHunt(t)
	h.query("from.db", "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT); INSERT INTO t VALUES (1, 'a'), (2, 'bad')")
	h.query("to.db", `CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT);
		CREATE TRIGGER picky BEFORE INSERT ON t WHEN new.v = 'bad' BEGIN SELECT RAISE(ABORT, 'not wanted'); END`)
	h.file("load.conf", `env { job.name = load, dirty.max-count = 9 }
source { Jdbc { url = "jdbc:sqlite:from.db", table_path = t } }
sink { Jdbc { url = "jdbc:sqlite:to.db", database = main, table = t, generate_sink_sql = true, primary_keys = [id] } }`)
	node := h.startNode()
	call := h.signIn()
	answers := func(path, pattern string) bool {
		_, answer := call("GET", path, "")
		return regexp.MustCompile(pattern).MatchString(answer)
	}
	const firing = `"kind":"rejected_rows"[^}]*"fired_ms":\d+[^}]*}`
	const resolved = `"kind":"rejected_rows"[^}]*"resolved_ms":[1-9]`
	h.output(0, "alert", "rule", "set", "open", "--kind", "rejected_rows")
	for run := 1; run <= 2; run++ {
		h.execute("from.db", "UPDATE t SET id = id + 1 WHERE v = 'bad'")
		h.output(0, "job", "submit", "load.conf", "--wait")
		issue := fmt.Sprintf(`"kind":"rows_rejected"[^}]*"job_name":"load"[^}]*"count":%d`, run)
		node.waitFor("the issue", func() bool { return answers("/overview", issue) })
	}
	node.waitFor("the alert", func() bool { return answers("/alerts", firing) })

	h.query("to.db", "DROP TRIGGER picky")
	h.says(0, `1 row retried, 0 rows kept\nother runs.* 1 row.*--all-runs`, "job", "rejected", "-m", "cluster", "load", "--retry")
	if !answers("/overview", `"kind":"rows_rejected"[^}]*"count":1`) || answers("/alerts", resolved) {
		t.Error("the row of the first run is no longer open")
	}
	h.says(0, `1 row discarded, 0 rows kept`, "job", "rejected", "-m", "cluster", "load", "--all-runs", "--discard")
	node.waitFor("the end of the issue and the alert", func() bool {
		return !answers("/overview", "rows_rejected") && answers("/alerts", resolved)
	})
}

func TestARetryUsesTheSavedVersion(t *testing.T) {
	h := newHunt(t)
	h.query("from.db", "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT); INSERT INTO t VALUES (1, 'a'), (2, 'bad')")
	h.query("to.db", `CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT);
		CREATE TRIGGER picky BEFORE INSERT ON t WHEN new.v = 'bad' BEGIN SELECT RAISE(ABORT, 'not wanted'); END`)
	node := h.startNode()
	save := func(transform, sink string) {
		h.file("load.conf", fmt.Sprintf(`env { job.name = load, dirty.max-count = 9, parameters { low = 5 } }
source { Jdbc { url = "jdbc:sqlite:from.db", table_path = t, where_condition = "where id > ${low}" } }
transform { %s }
sink { Jdbc { url = "jdbc:sqlite:to.db", database = main, generate_sink_sql = true, primary_keys = [id], %s } }`,
			transform, sink))
		h.output(0, "job", "save", "load.conf")
	}
	save("", "table = t")
	h.output(0, "job", "run", "load", "-i", "low=0")
	h.ended(node, 1)
	h.query("to.db", "DROP TRIGGER picky")
	save(`Sql { query = "select * from dual where id <> 2" }`, "table = t")
	h.says(1, `(?s)discard it.*0 rows retried`, "job", "rejected", "-m", "cluster", "load", "--retry")
	h.expect("to.db", "SELECT group_concat(v) FROM t", "a")
	save(`Mask { columns { v = "null" } }`, "table = t")
	h.says(0, `1 row retried`, "job", "rejected", "-m", "cluster", "load", "--retry")
	h.expect("to.db", "SELECT group_concat(coalesce(v, 'null')) FROM t", "a,null")
}

func TestRetriesOfKeylessRowsWriteWhatTheSourceStillHasOnce(t *testing.T) {
	h := newHunt(t)
	h.query("from.db", "CREATE TABLE t (v TEXT); INSERT INTO t VALUES ('twin'), ('twin'), ('old')")
	h.query("to.db", "CREATE TABLE t (v TEXT); CREATE TRIGGER picky BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT, 'not wanted'); END")
	h.file("load.conf", `env { job.name = load, dirty.max-count = 9 }
source { Jdbc { url = "jdbc:sqlite:from.db", table_path = t } }
sink { Jdbc { url = "jdbc:sqlite:to.db", database = main, table = t, generate_sink_sql = true } }`)
	h.output(0, "run", "load.conf")
	h.query("from.db", "DELETE FROM t WHERE v = 'old'")
	h.query("to.db", "DROP TRIGGER picky")
	var retries sync.WaitGroup
	for range 2 {
		retries.Go(func() {
			h.says(1, `(?s)source no longer has.*1 row kept`, "job", "rejected", "-m", "local", "load", "--retry")
		})
	}
	retries.Wait()
	h.expect("to.db", "SELECT group_concat(v) FROM t", "twin,twin")
}

func TestAFullStoreOfRejectedRowsFailsTheJobOrIsReported(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	h.file("in.csv", "1\n"+strings.Repeat("x\n", 10_002))
	h.file("load.conf", `env { job.name = load, dirty.max-count = 99999, dirty.keep-all = ${all} }
source { LocalFile { path = in.csv, file_format_type = csv, schema { fields { id = bigint } } } }
sink { Console {} }`)
	h.output(0, "run", "load.conf", "-i", "all=false")
	id := regexp.MustCompile(`\d{15,}`).FindString(h.output(0, "jobs"))
	h.says(0, `10,?002 rows, 2 not kept`, "job", "show", "-m", "local", id)
	h.says(0, `10,?000 rows kept`, "job", "rejected", "-m", "local", "load")
	// With keep-all, each row costs an fsync, so a few large rows fill the store.
	h.file("in.csv", strings.Repeat("x,"+strings.Repeat("y", 1<<20)+"\n", 65))
	h.says(1, `cannot be kept.*discard`, "run", "load.conf", "-i", "all=true")
}

func TestAScheduledComparisonAlertsOfADifference(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	h.output(0, "alert", "rule", "set", "differs", "--kind", "out_of_sync")
	h.query("from.db", "CREATE TABLE t (id INTEGER PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
	for i, name := range []string{"intact", "tampered"} {
		h.file(name+".conf", fmt.Sprintf(`env { job.name = %[1]s }
source { Jdbc { url = "jdbc:sqlite:%[2]s/from.db", table_path = t } }
sink { Jdbc { url = "jdbc:sqlite:%[2]s/to.db", database = main, table = %[1]s, generate_sink_sql = true } }`, name, h.dir))
		h.output(0, "job", "save", name+".conf")
		h.output(0, "job", "run", name)
		h.ended(node, i+1)
	}
	h.query("to.db", "DELETE FROM tampered WHERE id = 2")
	h.output(0, "job", "save", "intact.conf", "--verify", "* * * * *")
	h.output(0, "job", "save", "tampered.conf", "--verify", "* * * * *")
	time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
	node.waitFor("the alert", func() bool { return strings.Contains(h.output(0, "alert", "list"), "missing 1") })
	if alerts := h.output(0, "alert", "list"); strings.Contains(alerts, "intact") {
		t.Error(alerts)
	}
}
