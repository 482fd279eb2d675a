package cli_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestAFailureIsReportedOnceAndResolved(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	node := h.startNode()
	var outage atomic.Bool
	messages := make(chan string, 10)
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); outage.Load() {
			http.Error(w, "cannot serve "+r.URL.Path, http.StatusServiceUnavailable)
		} else {
			messages <- string(body)
		}
	}))
	defer hook.Close()
	received := func(pattern string) {
		t.Helper()
		node.waitFor("a message", func() bool { return len(messages) > 0 })
		if got := <-messages; !regexp.MustCompile(pattern).MatchString(got) || strings.Contains(got, "PRIVATE") {
			t.Errorf("%s does not match %s", got, pattern)
		}
	}
	h.output(0, "alert", "channel", "set", "team", "--kind", "webhook", "url="+hook.URL+"/MARKER-token", "secret=MARKER")
	h.output(0, "alert", "channel", "test", "team")
	received(`"status":"test"`)

	outage.Store(true)
	h.file("load.conf", fmt.Sprintf("env { job.name = load }\nsource { LocalFile { path = %q, file_format_type = text } }\nsink { Console {} }", h.dir+"/in.txt"))
	h.output(0, "job", "save", "load.conf")
	for run := range 2 {
		h.output(0, "job", "run", "load")
		h.ended(node, run+1)
	}
	h.says(anyCode, `load.*in\.txt`, "doctor")
	node.waitFor("a failed delivery", func() bool { return strings.Contains(h.output(0, "alert", "channel", "list"), "503") })
	outage.Store(false)
	received(`Job load failed.*in\.txt.*/console/jobs/\d+`)

	h.file("in.txt", "a")
	h.output(0, "job", "run", "load")
	received(`Resolved: Job load works again`)
	node.waitFor("the alert in SQL", func() bool { return h.query("node/state/history.db", "SELECT count(resolved_ms) FROM alerts") == "1" })

	if err := os.Remove(h.dir + "/in.txt"); err != nil {
		t.Fatal(err)
	}
	h.output(0, "job", "run", "load")
	received(`Job load failed`)
	h.output(0, "job", "remove", "load", "-m", "cluster")
	received(`Closed, because the job was removed: Job load failed`)
	h.searchFiles("node")

	h.file("in.txt", `O' PRIVATE "x`)
	h.file("load.conf", fmt.Sprintf(`env { job.name = load, job.retry.times = 0 }
source { LocalFile { path = %q, file_format_type = text, schema { fields { id = int } } } }
sink { Console {} }`, h.dir+"/in.txt"))
	h.output(0, "job", "save", "load.conf")
	h.output(0, "job", "run", "load")
	received(`Job load failed.*more rows were rejected than the job allows \(LocalFile, line \d+ of the job file\)`)
	h.says(anyCode, "PRIVATE", "doctor")

	h.output(0, "alert", "rule", "remove", "rejected_rows")
	h.output(0, "alert", "rule", "set", "differ", "--kind", "differences", "--job", "load")
	h.output(0, "alert", "rule", "remove", "failed")
	h.file("in.txt", oneBadRow)
	h.file("load.conf", rejecting(h.dir+"/in.txt", "env { job.name = load, dirty.max-count = 1 }"))
	h.says(0, `Report: 2 rows written to 1 table, 1 difference(?s:.*)rows_rejected`, "job", "submit", "load.conf", "--wait")
	received(`The target of job load differs from its source.*the report has differences: rows_rejected`)
	checkOneRejected(t, reportIn(t, h.output(0, "job", "report", "load", "-o", "json")))
	h.file("in.txt", "1\n")
	h.says(0, "no known differences", "job", "run", "load.conf", "--wait", "--strict")
	received(`Resolved: Job load reports no differences`)

	h.output(0, "alert", "channel", "set", "team", "--kind", "webhook", "url="+hook.URL, "language=zh")
	h.output(0, "alert", "channel", "test", "team")
	received(`测试消息.*通知渠道 team 工作正常`)
	h.file("in.txt", oneBadRow)
	h.output(0, "job", "submit", "load.conf", "--wait")
	received(`作业 load 的目标端与数据源存在差异.n原因：报告中有差异：rows_rejected.n开始时间：.*下一步：按作业报告.*集群：`)
}
