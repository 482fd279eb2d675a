package cli_test

import (
	"strings"
	"testing"
)

func TestFlagsOfLaterSeaTunnelReleasesStartNoJob(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", "CREATE TABLE t (id INTEGER PRIMARY KEY); INSERT INTO t VALUES (1), (2); SELECT 1")
	h.query("out.db", "CREATE TABLE t (id INTEGER PRIMARY KEY); INSERT INTO t VALUES (41); SELECT 1")
	h.file("job.conf", `source { Jdbc { url = "jdbc:sqlite:in.db", table_path = t } }
		sink { Jdbc { url = "jdbc:sqlite:out.db", table = t, generate_sink_sql = true, data_save_mode = DROP_DATA } }`)
	h.startNode()
	command := func(flags string) []string { return strings.Fields("seatunnel.sh -c job.conf " + flags) }
	for _, c := range []struct {
		flags string
		code  int
		says  string
	}{
		{"-m local --dry-run static", 0, "is valid"},
		{"--dry-run=connect", 0, "is valid"},
		{"-d sample --sample-limit 1", 0, "1 row of t"},
		{"-d sample --sample-print-data", 0, "2 rows of t"},
		{"--sample-print-data", 234, "requires --dry-run sample"},
		{"--dry-run", 234, "expected a value"},
		{"--dry-run --async", 234, "expected static, connect or sample"},
		{"--dry-run sample --sample-limit 0", 234, "expected a number of rows"},
		{"--dryrun static", 234, "did you mean --dry-run"},
		{"--DRY-RUN=static", 234, "did you mean --dry-run"},
		{"--sample-limit 1", 234, "requires --dry-run sample"},
		{"--checkpoint-overview 7", 234, "seikan checkpoint list"},
		{"--checkpoint-history=7", 234, "seikan checkpoint list"},
		{"--restore-job 7", 1, "not found"},
		{"--restore-with-checkpoint 7", 1, "not found"},
		{"-m local --restore-with-checkpoint 7", 1, "not found"},
		{"--restore-job 7 --set-job-id 8", 234, "keeps its ID"},
		{"--savepoint-job 7", 1, "not found"},
		{"--cancel 7", 0, "not found"},
		{"--force-cancel 7", 0, "not found"},
		{"-f 7", 0, "not found"},
	} {
		h.says(c.code, c.says, command(c.flags)...)
		if got := h.query("out.db", "SELECT group_concat(id) FROM t"); got != "41" {
			t.Fatalf("after %s, the target has %s instead of its old row", c.flags, got)
		}
	}
	h.says(0, "online, master", "seatunnel-cluster.sh", "--member")
	h.says(0, "-cj is ignored in local mode", command("--close -m local")...)
	h.says(0, "unknown option -d ignored", command("-d -f --checkpoint-interval 5 --verbose --retry 3 -m local")...)
	h.expect("out.db", "SELECT group_concat(id) FROM t", "1,2")
}
