//go:build releases

package releases

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// bridgeSample is ledgerSample for a database that is reached through its JDBC driver. Source and target are tables of H2,
// which the sample has as a script.
const bridgeSample = "ledger-h2.tar.zst"

// h2 is a new database on the shared server.
type h2 struct {
	*site
	url, lib string
}

func newH2(s *site) h2 {
	env := parts.Env(s.t, "jdbc", "JDBC_HOME", "JDBC_H2_ADDR")
	lib := filepath.Join(env["JDBC_HOME"], "lib")
	must(s.t, os.Symlink(lib, s.path(homeDir, "lib")))
	return h2{s, fmt.Sprintf("jdbc:h2:tcp://%s/%s;DB_CLOSE_DELAY=-1", env["JDBC_H2_ADDR"], uniqueName()), lib}
}

// run runs statements with H2's own client, and returns the values of a query with one column.
func (h h2) run(statements string) (values []string) {
	h.t.Helper()
	h.write("h2.sql", statements)
	out := client(h.t, exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", h.lib+"/*", "org.h2.tools.RunScript",
		"-url", h.url, "-user", "app", "-password", "secret", "-script", h.path("h2.sql"), "-showResults"))
	for _, line := range lines(out) {
		if value, ok := strings.CutPrefix(line, "--> "); ok {
			values = append(values, value)
		}
	}
	return values
}

func (h h2) writeJob(limit string) string {
	login := fmt.Sprintf("url = %q, user = app, password = secret", h.url)
	return h.writeMovableJob(`env { job.mode = BATCH, job.name = bridge, checkpoint.interval = 40000, ` + limit + ` }
source { Jdbc { ` + login + `, table_path = "PUBLIC.ITEMS" } }
sink { Jdbc { ` + login + `, generate_sink_sql = true, table = "PUBLIC.COPIED", is_exactly_once = true, enable_upsert = false, batch_size = 100 } }`)
}

func TestLedgerResumesThroughAJDBCDriver(t *testing.T) {
	t.Parallel()
	eachSite(t, bridgeSample, func(t *testing.T, s *site) {
		db := newH2(s)
		db.run(s.read("database.sql"))
		s.run("run", "-q", db.writeJob(""), "--restore", "403")
		sameRows(t, "the target", db.run("SELECT id || ',' || name FROM copied"), numbered(ledgerRow, 1, ledgerRows))
	})
}

func recordBridge(s *site, file string) {
	db := newH2(s)
	db.run(fmt.Sprintf(`CREATE TABLE items (id INT PRIMARY KEY, name VARCHAR(20)) AS SELECT x, 'row ' || x FROM SYSTEM_RANGE(1, %d); %s`, ledgerRows, ledgerTarget))
	p := s.start("run", "-q", db.writeJob("read_limit.rows_per_second = 100"), "--job-id", "403")
	s.waitForJob("403", "has a checkpoint with rows", func(j job) bool { return j.checkpoint() >= 2 })
	written := func() string { return db.run("SELECT count(*) FROM copied")[0] }
	atCheckpoint := written()
	wait.For(s.t, "the ledger is ahead of the checkpoint", func() bool { return written() != atCheckpoint })
	p.stop(syscall.SIGKILL)
	if j := s.waitForJob("403", "has ended", job.ended); j.checkpoint() != 2 {
		s.t.Fatalf("the job was killed too late, at checkpoint %d: record it again", j.checkpoint())
	}
	db.run(fmt.Sprintf("SCRIPT NOPASSWORDS NOSETTINGS TO '%s'", s.path("database.sql")))
	s.pack(file, homeDir, "job.conf", "h2.sql")
}
