package cli_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// says runs a command, which must exit with code and print a match of pattern.
func (h *hunt) says(code int, pattern string, args ...string) {
	h.t.Helper()
	if out := h.output(code, args...); !regexp.MustCompile(pattern).MatchString(out) {
		h.t.Errorf("%v does not print %s:\n%s", args, pattern, out)
	}
}

func TestJobsLiveInAFolder(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	const sales = `env { job.name = sales }
source { FakeSource { row.num = %d, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:%s", driver = "org.sqlite.JDBC", generate_sink_sql = true, table = t, %s } }`
	h.file("sales.conf", fmt.Sprintf(sales, 1, "out.db", `password = "MARKER"`))
	h.output(0, "job", "save", "sales.conf", "--schedule", "0 2 29 2 *")
	h.output(0, "job", "save", "sales.conf", "-n", "../订单")
	h.output(0, "export", "jobs")
	h.searchFiles("jobs")
	h.says(0, `unchanged.*\n.*unchanged`, "apply", "jobs")

	h.file("jobs/sales.conf", fmt.Sprintf(sales, 3, "elsewhere.db", `password = "******"`))
	h.says(3, "nothing was saved", "apply", "jobs")
	h.file("jobs/sales.conf", fmt.Sprintf(sales, 3, "out.db", ""))
	h.file("jobs/seikan-jobs.yaml", "sales.conf: {shedule: '@daily'}")
	h.says(3, "shedule", "apply", "jobs")
	h.file("jobs/seikan-jobs.yaml", "")
	if err := os.Remove(filepath.Join(h.dir, "jobs/订单.conf")); err != nil {
		t.Fatal(err)
	}
	h.says(0, `\bchanged.*\n.*removed`, "apply", "jobs", "--prune", "--dry-run")
	h.says(0, `\bchanged`, "apply", "jobs")
	h.says(0, `订单.*\n.*0 2 29 2`, "job", "saved")
	h.says(0, `password`, "job", "versions", "sales", "--show", "2")
	h.says(0, `unchanged.*\n.*removed`, "apply", "jobs", "--prune")

	h.file("sales", "a file with the name of a saved job is not run")
	h.output(0, "job", "run", "sales")
	h.ended(node, 1)
	h.output(0, "job", "save", "-n", "sales", "--restore-version", "1")
	h.output(0, "job", "run", "sales")
	h.ended(node, 2)
	h.expect("out.db", "SELECT count(*) FROM t", "4")
	node.waitFor("the versions in SQL", func() bool { return h.query("node/state/history.db", "SELECT count(*) FROM job_versions") == "3" })
	h.searchFiles("node")
}

func TestAnEditedStreamKeepsItsPosition(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	const stream = `env { job.name = clicks, job.mode = STREAMING, checkpoint.interval = 100, read_limit.rows_per_second = ${rate} }
source { FakeSource { row.num = 2000, split.num = 1000, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:out.db", driver = "org.sqlite.JDBC", generate_sink_sql = true, table = t } }`
	h.file("clicks.conf", stream)
	h.output(0, "job", "save", "clicks.conf", "--trigger", "continuous", "-i", "rate=10")
	rows := func(n int) {
		t.Helper()
		node.waitFor("rows", func() bool { return h.query("out.db", fmt.Sprintf("SELECT count(*) >= %d FROM t", n)) == "1" })
	}
	rows(1)
	h.file("other.conf", stream[:strings.Index(stream, "sink")]+"sink { Console {} }")
	h.says(3, "cannot resume from its position", "job", "save", "other.conf", "-i", "rate=10")
	h.file("other.conf", stream+"\n"+`transform { Sql { query = "select misspelled as id from dual" } }`)
	h.says(3, "cannot be planned.*misspelled", "job", "save", "other.conf", "-i", "rate=10")
	h.says(3, "cannot be planned.*misspelled", "job", "save", "other.conf", "-i", "rate=10", "--apply", "start_over")
	h.says(0, `clicks +1 .*RUNNING`, "job", "saved")
	h.output(0, "job", "save", "clicks.conf", "-i", "rate=100000")
	rows(2000)
	h.output(0, "job", "pause", "clicks")
	h.ended(node, 2)
	h.expect("out.db", "SELECT count(*) FROM t", "2000")
	h.expect("node/state/history.db", "SELECT count(DISTINCT job_id) FROM job_runs", "1")
	h.output(0, "job", "run", "clicks", "--start-over")
	rows(4000)
}

func TestAContinuousJobOutlastsAnOutage(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	node := h.startNode()
	var available atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !available.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer server.Close()
	save := func(name, env, source string) {
		h.file("job.conf", fmt.Sprintf(`env { job.name = %s, job.mode = STREAMING, checkpoint.interval = 100, job.retry.interval.seconds = 0, %s }
source { %s }
sink { Http { url = %q, retry = 0 } }`, name, env, source, server.URL))
		h.output(0, "job", "save", "job.conf", "--trigger", "continuous")
	}
	shows := func(pattern string, args ...string) {
		t.Helper()
		node.waitFor(pattern, func() bool { return regexp.MustCompile(pattern).MatchString(h.output(0, args...)) })
	}
	h.output(0, "alert", "rule", "set", "stalled", "--kind", "stalled")
	const oneRow = "FakeSource { row.num = 1, schema { fields { id = int } } }"
	save("limited", "job.retry.times = 3", oneRow)
	save("unplanned", "", fmt.Sprintf(`Jdbc { url = "jdbc:postgresql://%s/shop", user = ann, query = "select 1" }`, refusing(t)))
	idOf := func(name string) string {
		return h.query("node/state/history.db", "SELECT job_id FROM job_runs WHERE job_name = '"+name+"'")
	}
	waits := func(name string) {
		node.waitFor("a waiting job", func() bool {
			return strings.Contains(h.output(anyCode, "job", "show", idOf(name)), "waiting: retrying until this error is resolved")
		})
	}
	waits("unplanned")
	h.output(0, "job", "pause", "unplanned")
	shows(`(?s)limited[^\n]*FAILED.*unplanned[^\n]*CANCELED`, "job", "saved")

	save("patient", "", oneRow)
	shows(`patient.*keeps failing`, "alert", "list")
	waits("patient")
	available.Store(true)
	node.waitFor("the end of the alert", func() bool {
		return h.query("node/state/history.db", "SELECT count(resolved_ms) FROM alerts WHERE subject = 'patient'") == "1"
	})
	h.says(0, `patient.*RUNNING`, "job", "saved")
}
