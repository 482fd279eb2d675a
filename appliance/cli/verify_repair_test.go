package cli_test

import (
	"fmt"
	"strings"
	"testing"
)

const (
	dailyRows = `CREATE TABLE s (id INTEGER PRIMARY KEY, day TEXT, note TEXT);
		INSERT INTO s VALUES (1, '2020-01-01', 'a'), (2, '2999-01-02', 'b'); SELECT 1`
	dailyJob = `env { job.name = "%s" }
		source { Jdbc { url = "jdbc:sqlite:${from:in}.db", query = "SELECT * FROM s %s", split.size = "${size:9}" } }
		transform { %s }
		sink { Jdbc { url = "jdbc:sqlite:out.db", generate_sink_sql = true, table = "${to:t}", primary_keys = [id] } }`
	dailyNotes = "SELECT group_concat(note) FROM (SELECT note FROM t ORDER BY id)"
)

func TestARepairKeepsTheRowsOfOtherRuns(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", dailyRows)
	h.query("out.db", `CREATE TABLE t (id INTEGER PRIMARY KEY, day TEXT, note TEXT);
		CREATE TABLE other AS SELECT 1 AS id, 'foreign' AS note; SELECT 1`)
	for _, c := range []struct{ name, where, transform, want string }{
		{"variable", "WHERE day = '${day}'", "", "a,b"},
		{"clock", "WHERE day > current_date", "", "a,b"},
		{"transform", "", `Sql { query = "select * from s where day = '${day}'" }`, "a,b"},
		{"constant", "WHERE id = 2", "", "b"},
	} {
		h.file("job.conf", fmt.Sprintf(dailyJob, c.name, c.where, c.transform))
		h.output(0, "run", "job.conf", "-i", "day=2999-01-02")
		for _, job := range [][]string{{c.name}, {"job.conf", "-i", "day=2999-01-02"}} {
			h.query("out.db", "REPLACE INTO t VALUES (1, '2020-01-01', 'a'), (2, '', 'wrong'); SELECT 1")
			h.output(0, append([]string{"verify", "--repair", "--yes"}, job...)...)
			if got := h.query("out.db", dailyNotes); got != c.want {
				t.Errorf("%s: the repair of %s leaves %q, want %q", c.name, job[0], got, c.want)
			}
		}
	}

	h.query("second.db", "CREATE TABLE s (id INTEGER PRIMARY KEY, day TEXT, note TEXT); INSERT INTO s VALUES (3, '', 'c'); SELECT 1")
	h.file("job.conf", fmt.Sprintf(dailyJob, "shops", "", ""))
	h.output(0, "run", "job.conf", "-i", "from=second")
	h.says(0, `"outside": ?1`, "verify", "job.conf", "--repair", "--yes", "-o", "json")
	h.expect("out.db", dailyNotes, "a,b,c")
	h.expect("out.db", "SELECT note FROM other", "foreign")
}

func TestARepairRefusesAnOutdatedRun(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", dailyRows)
	const name, where = "daily [${run_date}]", "WHERE day = '${run_date}'"
	repair := []string{"verify", "daily [2020-01-01]", "--repair", "--yes"}
	h.file("job.conf", fmt.Sprintf(dailyJob, name, where, ""))
	h.output(0, "run", "job.conf", "-i", "run_date=2020-01-01")
	h.output(0, "run", "job.conf", "-i", "run_date=2999-01-02")
	h.query("out.db", "UPDATE t SET note = 'x'; SELECT 1")
	h.output(0, repair...)
	h.expect("out.db", dailyNotes, "a,x")

	const forget = `UPDATE job SET text = json_remove(text, '$.variable_templates')
		WHERE name LIKE '%2999%' RETURNING name`
	h.expect("local/local.db", forget, "daily [2999-01-02]") // as 0.3.0 stored it
	h.output(0, "verify", "daily [2999-01-02]", "--repair", "--yes")
	h.expect("out.db", dailyNotes, "a,b")

	h.file("job.conf", fmt.Sprintf(dailyJob, name, where, "Mask { columns { note = hash } }"))
	h.output(0, "run", "job.conf", "-i", "run_date=2999-01-02")
	h.query("out.db", "UPDATE t SET note = 'masked'; SELECT 1")
	h.says(1, "the job has changed since this run", repair...)
	h.expect("out.db", dailyNotes, "masked,masked")
}

func TestARepairKeepsTheRowsOfARenamedJob(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", dailyRows)
	h.query("second.db", "CREATE TABLE s (id INTEGER PRIMARY KEY, day TEXT, note TEXT); INSERT INTO s VALUES (3, '', 'c'); SELECT 1")
	unnamed := strings.Replace(fmt.Sprintf(dailyJob, "", "", ""), `job.name = ""`, "", 1)
	h.file("old.conf", unnamed)
	h.file("new.conf", unnamed)
	h.file("unknown.conf", strings.Replace(unnamed, "${from:", "${shop:", 1))
	h.output(0, "run", "old.conf", "-i", "from=second")
	h.output(0, "run", "new.conf")
	h.says(1, "only in the target", "verify", "unknown.conf")
	h.says(0, "3 rows in the target, the rows of this run are equal", "verify", "new.conf", "--repair", "--yes")
	h.says(1, "not deleted, because .*: 1 row", "verify", "unknown.conf", "--repair", "--yes")
	h.expect("out.db", dailyNotes, "a,b,c")
}

func TestARefusedRepairShowsNoValuesWhateverTheRunsAreNamed(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", dailyRows)
	h.file("job.conf", fmt.Sprintf(dailyJob, "m-${n}", "", ""))
	h.output(0, "run", "job.conf", "-i", "n=mon")
	h.file("job.conf", fmt.Sprintf(dailyJob, "m-${n}", "", "Mask { columns { note = hash } }"))
	h.output(0, "run", "job.conf", "-i", "n=tuesday")
	h.says(1, `^\s*error: .*the job has changed since this run.*\s*$`, "verify", "m-mon", "--repair", "--yes")
	h.expect("out.db", "SELECT min(length(note)) FROM t", "64")
}
