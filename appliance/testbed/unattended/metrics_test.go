//go:build processes

package unattended

import (
	"fmt"
	"regexp"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// csvJob fails if its file has anything but numbers.
func csvJob(name, path string) string {
	return fmt.Sprintf(`env { job.name = %q, job.retry.times = 0 }
source { LocalFile { path = %q, file_format_type = csv, schema { fields { id = int } } } }
sink { Console {} }`, name, path)
}

// waitSample waits until a line of a node's metrics matches a pattern, and returns it.
func waitSample(t testing.TB, n *testbed.Node, pattern string) (line string) {
	t.Helper()
	sample := regexp.MustCompile("(?m)^" + pattern + "$")
	wait.For(t, pattern, func() bool {
		text, _ := get("http://" + httpAddr(n) + "/metrics") // the node may be starting
		line = sample.FindString(text)
		return line != ""
	})
	return line
}

func TestSeriesOutlastTheExpiryOfRunsAndARestart(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := newCluster(t, 1)
	n := c.Nodes[0]
	n.Home.Engine = append(n.Home.Engine, "history-job-expire-minutes: 1")
	must(t, n.Home.Write())
	c.StartAll()
	save(t, n, csvJob("orders", write(t, c.Dir, "in.csv", "1\n")))
	n.Run("seikan", "job", "run", "orders")
	success := waitSample(t, n, "seikan_saved_job_last_success.*")
	write(t, c.Dir, "in.csv", "x\n")
	n.Run("seikan", "job", "run", "orders")
	waitSample(t, n, `job_count.*"failed"} 1`)
	waitSample(t, n, `job_count.*"failed"} 0`)
	waitSample(t, n, `job_count.*"finished"} 0`)
	n.Kill()
	n.Start()
	waitSample(t, n, regexp.QuoteMeta(success))
	waitSample(t, n, `seikan_saved_job_status.*"FAILED"} 1`)
	waitSample(t, n, `seikan_saved_job_condition.*"failed".* 1`)
	waitSample(t, n, `seikan_saved_job_failing\{.* 1`)
}
