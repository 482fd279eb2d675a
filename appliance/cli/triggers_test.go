package cli_test

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// datedJob appends n rows with its run_date and its region to a table of NAME.db.
func datedJob(name, table, sinkOptions string) string {
	return fmt.Sprintf(`env { job.name = %s, job.retry.times = 0, parameters { region = eu, n = 1 } }
source { FakeSource { row.num = ${n}, schema { fields { id = int } } } }
transform { Sql { query = "select '${run_date}' as d, '${region}' as region, '${fixed:a}' as fixed from dual" } }
sink { Jdbc { url = "jdbc:sqlite:%[1]s.db", driver = "org.sqlite.JDBC", generate_sink_sql = true, table = %q, %s } }`,
		name, table, sinkOptions)
}

// shows waits until a command prints a match of pattern.
func (h *hunt) shows(node *process, pattern string, args ...string) {
	h.t.Helper()
	node.waitFor(pattern, func() bool { return regexp.MustCompile(pattern).MatchString(h.output(0, args...)) })
}

func TestAJobRunsAfterAnotherWithItsDate(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	if err := os.Mkdir(filepath.Join(h.dir, "jobs"), 0o700); err != nil {
		t.Fatal(err)
	}
	h.file("jobs/a.conf", datedJob("report", "t", ""))
	h.file("jobs/b.conf", datedJob("load", "t", ""))
	h.file("jobs/seikan-jobs.yaml", "a.conf: {after: load}\nb.conf: {after: report}")
	h.says(3, "cycle: report after load after report\nnothing was saved", "apply", "jobs")
	h.file("jobs/seikan-jobs.yaml", "a.conf: {after: load, labels: [nightly], time_limit: 1h}\nb.conf: {labels: [nightly, raw]}")
	h.says(0, `load +created.*\nreport +created +after load`, "apply", "jobs", "-i", "fixed=b")
	h.says(3, "cycle", "job", "save", "-n", "load", "--after", "report")
	h.says(3, "no such saved job", "job", "save", "-n", "load", "--after", "none")
	h.output(0, "export", "copy")
	h.says(0, `unchanged.*\n.*unchanged`, "apply", "copy")

	h.says(3, `no parameter "fixed"`, "job", "run", "load", "-i", "fixed=c")
	h.says(3, "run_date: expected", "job", "run", "load", "-i", "run_date=today")
	h.says(3, "cannot run with these values", "job", "run", "load", "-i", "n=many")
	h.output(0, "job", "run", "load", "-i", "region=us", "-i", "n=2", "-i", "run_date=2024-01-09")
	h.ended(node, 2)
	const rows = "SELECT group_concat(d || region || fixed, ' ') FROM t"
	h.expect("load.db", rows, "2024-01-09usb 2024-01-09usb")
	h.expect("report.db", rows, "2024-01-09eub")
	const history = "node/state/history.db"
	node.waitFor("the parameters and the settings in SQL", func() bool {
		const recorded = `SELECT count(*) FROM events WHERE attrs_json ->> 'parameters' ->> 'region' = 'us'`
		const settings = "SELECT after_job_key || labels_json || time_limit_ms FROM saved_jobs WHERE trigger_type = 'after'"
		return h.query(history, recorded) == "1" && h.query(history, settings) == `load["nightly"]3600000`
	})

	h.says(0, `STATUS +HEALTH\nload [^\n]*\n$`, "job", "saved", "--label", "raw")
	h.says(0, `skipped load: .*no trigger to pause`, "job", "pause", "--label", "nightly")
	h.says(0, `after load \(paused\)`, "job", "saved")
	h.says(0, "report ran after load and has become manual", "job", "remove", "load")
	h.says(0, `report +1 +manual +-`, "job", "saved")

	h.file("bad.conf", datedJob("bad", "t", `user = "${region}"`))
	h.says(3, "parameter region cannot be used in the .* option", "job", "save", "bad.conf")
}

func TestABackfillRunsEachDayAndResumes(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	backfill := []string{"job", "backfill", "daily", "--from", "2024-02-28", "--to", "2024-03-01", "-i", "region=us"}
	save := func(text string) {
		h.file("job.conf", text)
		h.output(0, "job", "save", "job.conf")
	}
	save("env { job.name = daily }\nsource { FakeSource { schema { fields { id = int } } } }\nsink { Console {} }")
	h.says(0, "has no backfill", backfill[:3]...)
	h.says(3, "nothing in the job depends on the date", backfill[:7]...)
	save(datedJob("daily", "t", "data_save_mode = DROP_DATA"))
	h.says(3, "each run would replace", backfill...)
	save(datedJob("daily", "t_${run_date}", "data_save_mode = DROP_DATA"))
	h.says(0, `2024-02-28 .*\n2024-02-29 .*\n2024-03-01 `, append(backfill, "--dry-run")...)

	save(datedJob("daily", "t", ""))
	h.file("next.conf", datedJob("next", "t", ""))
	h.output(0, "job", "save", "next.conf", "--after", "daily")
	target := h.sqlite("daily.db")
	target(`CREATE TABLE t (d TEXT, region TEXT, fixed TEXT);
		CREATE TRIGGER leap BEFORE INSERT ON t WHEN new.d = '2024-02-29' BEGIN SELECT RAISE(ABORT, 'no leap day'); END`)
	h.output(0, "job", "backfill", "daily", "--from", "2024-02-29", "--to", "2024-03-01")
	h.shows(node, `stopped +0 of 2`, "job", "backfill", "daily")
	h.says(0, `canceled +0 of 2`, "job", "backfill", "daily", "--cancel")
	h.says(1, "no backfill that has stopped", "job", "backfill", "daily", "--resume")
	h.output(0, backfill...)
	h.shows(node, `stopped +1 of 3 +the run for 2024-02-29`, "job", "backfill", "daily")
	h.says(1, "resume it, or cancel it", backfill...)
	target("DROP TRIGGER leap")
	h.output(0, "job", "backfill", "daily", "--resume")
	h.shows(node, `finished +3 of 3`, "job", "backfill", "daily")
	h.expect("daily.db", "SELECT group_concat(d || region, ' ') FROM t", "2024-02-28us 2024-02-29us 2024-03-01us")
	h.says(0, `next +1 +after daily +- +- +-`, "job", "saved")
}

// sqlite returns a function that executes statements in a database.
func (h *hunt) sqlite(file string) func(statements string) {
	db, err := sql.Open("sqlite", filepath.Join(h.dir, file)+"?_pragma=busy_timeout(30000)")
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(func() { _ = db.Close() }) // nothing is pending
	return func(statements string) {
		if _, err := db.ExecContext(h.t.Context(), statements); err != nil {
			h.t.Fatal(err)
		}
	}
}

func TestRunningALabelLeavesFollowersToTheirUpstreamJob(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	for _, name := range []string{"load", "clean", "audit"} {
		h.file(name+".conf", datedJob(name, "t", ""))
	}
	h.output(0, "job", "save", "load.conf", "-i", "fixed=b", "--label", "nightly")
	h.output(0, "job", "save", "clean.conf", "-i", "fixed=b", "--after", "load")
	h.output(0, "job", "save", "audit.conf", "-i", "fixed=b", "--after", "clean", "--label", "nightly")
	h.says(0, "skipped audit: it starts when clean has finished", "job", "run", "--label", "nightly")
	h.ended(node, 3)
	h.expect("audit.db", "SELECT count(*) FROM t", h.query("load.db", "SELECT count(*) FROM t"))
}

func TestARunFailsAtItsTimeLimit(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	h.output(0, "alert", "rule", "set", "failed", "--kind", "failed")
	h.output(0, "job", "save", h.slow(), "--time-limit", "1s", "--label", "slow")
	h.output(0, "job", "run", "--label", "slow")
	h.shows(node, `slow.*time limit of 1s`, "alert", "list")
	h.shows(node, `slow.*FAILED`, "job", "saved")
}
