//go:build releases

package releases

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/wait"
)

var ledgerProducts = []string{"sqlite", "postgres", "mysql"}

// ledgerSample is a job that was killed in the middle of a table, with its ledger ahead of its last checkpoint. The
// target database is stored as a list of statements.
func ledgerSample(product string) string { return "ledger-" + product + ".tar.zst" }

const (
	ledgerRows = 10_000
	// The target has no key, so a row that is written again shows.
	ledgerTarget = "CREATE TABLE copied (id INT, name VARCHAR(20))"
	ledgerRow    = "%d,row %[1]d"
)

func writeLedgerJob(s *site, target *database, limit string) string {
	return s.writeMovableJob(`env { job.mode = BATCH, job.name = ledger, checkpoint.interval = 5000, ` + limit + ` }
source { Jdbc { url = "jdbc:sqlite:source.db", table_path = items } }
sink { ` + target.sink("copied", "is_exactly_once = true, enable_upsert = false, batch_size = 100") + ` }`)
}

func TestLedgerResumesInTheMiddleOfATable(t *testing.T) {
	t.Parallel()
	for _, product := range ledgerProducts {
		t.Run(product, func(t *testing.T) {
			t.Parallel()
			eachSite(t, ledgerSample(product), func(t *testing.T, s *site) {
				target := s.newDatabase(product)
				var statements []string
				must(t, json.Unmarshal([]byte(s.read("target.json")), &statements))
				for _, statement := range statements {
					target.exec(statement)
				}
				s.run("run", "-q", writeLedgerJob(s, target, ""), "--restore", "401")
				sameRows(t, "the target", target.rows("SELECT id, name FROM copied"), numbered(ledgerRow, 1, ledgerRows))
				sameRows(t, "rows that the ledger counts", target.rows("SELECT sum(written_rows) FROM seikan_ledger"), []string{fmt.Sprint(ledgerRows)})
			})
		})
	}
}

var ledgerDDL = regexp.MustCompile(`(?s)CREATE TABLE.*?\n +\)[^\n]*`)

// createItems fills the table items of source.db.
func createItems(s *site) {
	source := s.sqlite("source.db")
	source.exec("CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)")
	source.exec("INSERT INTO items VALUES " + strings.Join(numbered("(%d, 'row %[1]d')", 1, ledgerRows), ", "))
	must(s.t, source.Close())
}

func recordLedger(s *site, product, file string) {
	createItems(s)
	target := s.newDatabase(product)
	target.exec(ledgerTarget)
	conf := writeLedgerJob(s, target, "read_limit.rows_per_second = 500")
	ddl := ledgerDDL.FindString(s.run("check", conf))

	p := s.start("run", "-q", conf, "--job-id", "401")
	s.waitForJob("401", "has a checkpoint with rows", func(j job) bool { return j.checkpoint() >= 2 }) // the first one is taken at the start
	written := func() int { return len(target.values("SELECT id FROM copied")) }
	atCheckpoint := written()
	wait.For(s.t, "the ledger is ahead of the checkpoint", func() bool { return written() > atCheckpoint })
	p.stop(syscall.SIGKILL)
	if j := s.waitForJob("401", "has ended", job.ended); j.checkpoint() != 2 || written() == ledgerRows {
		s.t.Fatalf("the job was killed too late, at checkpoint %d: record it again", j.checkpoint())
	}

	statements, err := json.Marshal([]string{ledgerTarget, ddl, dump(target, product, "copied"), dump(target, product, "seikan_ledger")})
	must(s.t, err)
	s.write("target.json", string(statements))
	must(s.t, target.Close())
	s.pack(file, homeDir, "target.db", "target.db-wal", "target.db-shm", conf)
}

// dump returns a statement that inserts the rows of a table.
func dump(db *database, product, table string) string {
	binary := "X'%x'"
	if product == "postgres" {
		binary = `'\x%x'`
	}
	var rows []string
	for _, row := range db.values("SELECT * FROM " + table) {
		literals := make([]string, len(row))
		for i, value := range row {
			switch v := value.(type) {
			case nil:
				literals[i] = "NULL"
			case []byte:
				literals[i] = fmt.Sprintf(binary, v)
			case int64:
				literals[i] = fmt.Sprint(v)
			case string:
				literals[i] = "'" + strings.ReplaceAll(v, "'", "''") + "'"
			default:
				db.t.Fatalf("table %s has a value of type %T: add its literal here", table, value)
			}
		}
		rows = append(rows, "("+strings.Join(literals, ", ")+")")
	}
	return "INSERT INTO " + table + " VALUES " + strings.Join(rows, ", ")
}
