package cli_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
)

// searchPosition is search for the state of a SQL source, which has its keys in base64.
func (h *hunt) searchPosition(what, text string) {
	h.t.Helper()
	h.search(what, strings.ReplaceAll(text, base64.StdEncoding.EncodeToString([]byte(marker)), marker))
}

// searchEncoded searches the manifests and the lists of cursors below dir, which must have both.
func (h *hunt) searchEncoded(dir string) {
	h.t.Helper()
	field := regexp.MustCompile(`"(?:data|token)":"([^"]+)"`)
	var fields, lists int
	for _, path := range h.files(dir) {
		content, _ := os.ReadFile(path) // a running node may delete files
		if z, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
			text, _ := io.ReadAll(z)
			h.searchPosition(path, string(text))
			lists++
		}
		for _, match := range field.FindAllSubmatch(content, -1) {
			text, _ := base64.StdEncoding.DecodeString(string(match[1]))
			h.searchPosition(path, string(text))
			fields++
		}
	}
	if fields == 0 || lists == 0 {
		h.t.Errorf("%s has %d states and %d lists of cursors", dir, fields, lists)
	}
}

func TestAJobContinuesFromSealedPositionsAfterAKeyRotation(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	h.query("in.db", `CREATE TABLE t (email TEXT PRIMARY KEY NOT NULL);
		WITH RECURSIVE n(i) AS (SELECT 10000 UNION ALL SELECT i + 1 FROM n WHERE i < 12999) INSERT INTO t SELECT 'MARKER' || i FROM n; SELECT 1`)
	h.query("out.db", "CREATE TABLE t (email TEXT); SELECT 1")
	const job = `env { job.name = people, checkpoint.interval = 100, read_limit.rows_per_second = %[2]d }
		source { Jdbc { url = "jdbc:sqlite:%[1]s/in.db", table_path = t, incremental_column = email } }
		transform { Mask { columns { email = hash } } }
		sink { Jdbc { url = "jdbc:sqlite:%[1]s/out.db", table = t, generate_sink_sql = true
			is_exactly_once = true, enable_upsert = false, batch_size = 10 } }`
	h.file("slow.conf", fmt.Sprintf(job, h.dir, 10))
	h.file("fast.conf", fmt.Sprintf(job, h.dir, 1_000_000))
	h.output(0, "job", "submit", "slow.conf", "--job-id", "7")
	node.waitFor("a position in the ledger", func() bool { return h.query("out.db", "SELECT max(length(token)) > 0 FROM seikan_ledger") == "1" })
	h.output(0, "job", "stop", "7", "--savepoint")
	h.ended(node, 1)
	h.searchEncoded("checkpoints")
	h.searchPosition("the ledger", h.query("out.db", "SELECT max(token) FROM seikan_ledger"))

	for _, step := range []string{"add", "reseal", "retire"} {
		h.output(0, "cluster", "key", step)
	}
	h.output(0, "job", "restore", "7", "fast.conf")
	h.ended(node, 2)
	h.query("in.db", "INSERT INTO t VALUES ('MARKER2'); SELECT 1")
	h.output(0, "job", "submit", "fast.conf")
	h.ended(node, 3)
	h.expect("out.db", "SELECT count(*) || ' ' || count(DISTINCT email) FROM t", "3001 3001")
}

func TestAJobResumesFromASealedLedger(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", `CREATE TABLE t (email TEXT PRIMARY KEY NOT NULL, n INTEGER);
		WITH RECURSIVE n(i) AS (SELECT 10000 UNION ALL SELECT i + 1 FROM n WHERE i < 14999) INSERT INTO t SELECT 'MARKER' || i, i FROM n; SELECT 1`)
	h.query("out.db", `CREATE TABLE t (email TEXT, n INTEGER);
		CREATE TRIGGER halt BEFORE INSERT ON t WHEN new.n = 14990 BEGIN SELECT raise(ABORT, 'halt'); END; SELECT 1`)
	h.file("job.conf", `env { job.name = people, job.retry.times = 0 }
		source { Jdbc { url = "jdbc:sqlite:in.db", table_path = t } }
		transform { Mask { columns { email = hash } } }
		sink { Jdbc { url = "jdbc:sqlite:out.db", table = t, generate_sink_sql = true
			is_exactly_once = true, enable_upsert = false, batch_size = 10 } }`)
	h.output(1, "run", "job.conf")
	h.expect("out.db", "SELECT max(length(token)) > 0 FROM seikan_ledger", "1")
	h.searchPosition("the ledger", h.query("out.db", "SELECT max(token) FROM seikan_ledger"))
	h.query("out.db", "DROP TRIGGER halt; SELECT 1")
	h.output(0, "run", "job.conf", "--restore", "last")
	h.expect("out.db", "SELECT count(*) || ' ' || count(DISTINCT email) FROM t", "5000 5000")
}
