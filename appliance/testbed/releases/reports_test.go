//go:build releases

package releases

import (
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/wait"
)

// reportsSample has job 801, whose report has two rejected rows, both locally and on a stopped node. The node also has the job of
// pauseCutover.
const reportsSample = "reports.tar.zst"

func TestReportsAreKept(t *testing.T) {
	t.Parallel()
	eachSite(t, reportsSample, func(t *testing.T, local *site) {
		checkPricesReport(local, "jobs", "sql --local")
		node := local.onNode()
		node.startNode()
		checkListings(node)
		checkPricesReport(node, "job", "sql")
	})
}

// checkPricesReport reads the report of job 801 with the commands for jobs and for the history.
func checkPricesReport(s *site, jobs, sql string) {
	s.t.Helper()
	var shown struct {
		Report struct {
			Differences []struct {
				Code  string
				Count int
			}
		}
	}
	s.decode(&shown, jobs, "report", "801")
	if found := shown.Report.Differences; len(found) != 1 || found[0].Code != "rows_rejected" || found[0].Count != 2 {
		s.t.Fatalf("the report of seikan %s has the differences %v", jobs, found)
	}
	const query = "SELECT code, affected_count FROM report_differences d JOIN job_runs r USING (run_id) WHERE r.job_id = '801'"
	wait.Equal(s.t, "the report in the history", func() string {
		r := s.try("", append(strings.Fields(sql), "-o", "csv", "-c", query)...)
		return difference(strings.Fields(r.stdout+r.stderr), []string{"code,affected_count", "rows_rejected,2"})
	})
}

func recordReports(local *site, file string) {
	conf := writePricesJob(local)
	local.runFile(conf, "--job-id", "801")

	node := local.onNode()
	server := node.startNode()
	node.runFile(conf, "--job-id", "801")
	pauseCutover(node)
	checkPricesReport(node, "job", "sql")
	recordListings(node, "job report 801", "job report shop", "job saved")
	server.stop(syscall.SIGTERM)
	node.pack(file, homeDir, "shop.conf")
}
