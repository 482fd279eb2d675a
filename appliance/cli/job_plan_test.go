package cli_test

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/engine/manage/savedjob"
)

// execute runs statements on a database of the bench.
func (h *hunt) execute(file, statements string) {
	h.t.Helper()
	db, err := sql.Open("sqlite", filepath.Join(h.dir, file)+"?_pragma=busy_timeout(10000)")
	if err != nil {
		h.t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec(statements); err != nil {
		h.t.Fatal(err)
	}
}

// signIn returns a function that calls the console's API as an operator.
func (h *hunt) signIn() func(method, path, body string) (status int, answer string) {
	const password = "a-long-password-1"
	add := h.command("user", "add", "ana", "--role", "operator")
	add.Stdin = strings.NewReader(password + "\n")
	h.finish(add).check(h.t, 0, nil, nil)
	jar, _ := cookiejar.New(nil) // it never fails
	call := func(method, path, body string) (int, string) {
		h.t.Helper()
		url := fmt.Sprintf("http://127.0.0.1:%d/api/v1%s", h.home.HTTP, path)
		r, err := http.NewRequestWithContext(h.t.Context(), method, url, strings.NewReader(body))
		if err != nil {
			h.t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json")
		response, err := (&http.Client{Jar: jar}).Do(r)
		if err != nil {
			h.t.Fatal(err)
		}
		defer response.Body.Close()
		answer, _ := io.ReadAll(response.Body)
		return response.StatusCode, string(answer)
	}
	call("POST", "/session", fmt.Sprintf(`{"name": "ana", "password": %q}`, password))
	return call
}

// plan returns what seikan job plan says about a file.
func (h *hunt) plan(args ...string) savedjob.Review {
	h.t.Helper()
	var printed struct{ Plan *savedjob.Review }
	r := h.finish(h.command(append([]string{"job", "plan", "-o", "json"}, args...)...))
	if err := json.Unmarshal([]byte(r.out), &printed); err != nil || printed.Plan == nil || len(printed.Plan.Tables) == 0 {
		h.t.Fatalf("%v: %v\n%s%s", args, err, r.out, r.err)
	}
	return *printed.Plan
}

const people = `CREATE TABLE people (id INTEGER PRIMARY KEY, tax TEXT, changed INTEGER);
INSERT INTO people VALUES (1, 'a', 1), (2, 'b', 2), (3, 'c', 3)`

// peopleJob returns a job that copies what is new in the table people, through a query.
func peopleJob(query, sink string) string {
	return fmt.Sprintf(`env { job.name = people }
source { Jdbc { url = "jdbc:sqlite:in.db", driver = "org.sqlite.JDBC", table_path = people, incremental_column = changed } }
transform { Sql { query = %q } }
sink { Jdbc { url = "jdbc:sqlite:out.db", driver = "org.sqlite.JDBC", generate_sink_sql = true, %s } }`, query, sink)
}

func TestP13AChangeIsPlannedBeforeItIsSaved(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	h.execute("in.db", people)
	const all, fewer = "select * from dual", "select id, changed from dual where id > 1"
	const upserts = `table = t, primary_keys = [id], data_save_mode = UPSERT_DATA`
	if err := os.Mkdir(filepath.Join(h.dir, "jobs"), 0o700); err != nil {
		t.Fatal(err)
	}
	h.file("jobs/people.conf", peopleJob(all, upserts))
	h.says(0, "nothing to compare", "job", "plan", "jobs/people.conf")
	h.output(0, "apply", "jobs")
	h.output(0, "job", "run", "people")
	h.ended(node, 1)

	h.file("jobs/people.conf", peopleJob("select misspelled from dual", upserts))
	h.says(3, "cannot be planned.*misspelled", "job", "save", "jobs/people.conf")
	h.file("away.conf", strings.Replace(peopleJob(all, upserts), `"jdbc:sqlite:in.db", driver = "org.sqlite.JDBC"`,
		fmt.Sprintf(`"jdbc:postgresql://%s/shop", user = ann`, refusing(t)), 1))
	h.says(0, "was not compared", "job", "save", "away.conf")

	h.file("jobs/people.conf", peopleJob(fewer, upserts))
	reviewed := h.plan("jobs/people.conf")
	h.says(0, `(?s)copied again +\S*people.*rows:\S*t +no.*column:\S*t.tax +no`, "apply", "jobs", "--dry-run")
	rows := reviewed.Deletions[0].ID
	h.says(3, "does not offer", "job", "save", "jobs/people.conf", "--delete", "table:t")
	h.says(3, "no change offers", "apply", "jobs", "--delete", "table:t")
	h.execute("in.db", "ALTER TABLE people ADD COLUMN note TEXT")
	h.says(1, `(?s)copied again.*has changed since the plan`, "job", "save", "jobs/people.conf", "--plan", reviewed.Digest)
	body := fmt.Sprintf(`{"text": %q, "plan": %q}`, peopleJob(fewer, upserts), reviewed.Digest)
	status, answer := h.signIn()(http.MethodPost, "/saved-jobs", body)
	if status != http.StatusConflict || !strings.Contains(answer, `"plan_changed"`) || !strings.Contains(answer, `"copied_again"`) {
		t.Errorf("a save with an outdated plan: %d %s", status, answer)
	}
	h.says(0, `people +2 `, "job", "saved")

	column := reviewed.Deletions[1].ID
	h.says(0, `(?s)rows:\S+ +no.*column:\S+ +yes`, "apply", "jobs", "--delete", column)
	h.says(0, `(?s)rows:\S+ +no.*column:\S+ +no`, "job", "save", "-n", "people", "--delete", "none")
	h.says(0, `(?s)rows:\S+ +yes.*column:\S+ +yes`, "job", "save", "-n", "people", "--delete", rows, "--delete", column)
	h.file("jobs/people.conf", peopleJob(fewer, upserts+", batch_size = 10"))
	h.says(0, `rows:\S+ +yes`, "job", "save", "jobs/people.conf", "--plan", h.plan("jobs/people.conf").Digest)
	h.output(0, "job", "run", "people")
	h.ended(node, 2)
	h.expect("out.db", "SELECT group_concat(id) FROM (SELECT id FROM t ORDER BY id)", "2,3")
	node.waitFor("the dropped column", func() bool {
		return h.query("out.db", "SELECT count(*) FROM pragma_table_info('t') WHERE name = 'tax'") == "0"
	})
	h.says(0, "0 tables changed, 1 unchanged", "job", "plan", "jobs/people.conf")
}

func TestP13ALocalPlanCountsTheRowsThatWouldBeDuplicated(t *testing.T) {
	h := newHunt(t)
	h.execute("in.db", people)
	h.file("people.conf", peopleJob("select * from dual", "table = t, enable_upsert = false"))
	h.execute("out.db", "CREATE TABLE t (id INTEGER, tax TEXT, changed INTEGER)")
	h.output(0, "run", "people.conf")
	h.file("people.conf", peopleJob("select id, 'hidden' as tax, changed from dual", "table = t, enable_upsert = false"))
	table := h.plan("people.conf", "-m", "local").Tables[0]
	if table.Obstacle != "would_duplicate" || table.Duplicates == nil || *table.Duplicates != 3 {
		t.Fatalf("%+v", table)
	}
	h.says(0, `(?s)out of sync.*3 rows would be written twice.*seikan jobs forget`, "jobs", "plan", "people.conf")

	h.execute("out.db", "DELETE FROM t")
	h.output(0, "jobs", "forget", "people")
	h.output(0, "run", "people.conf")
	h.expect("out.db", "SELECT count(*) FROM t WHERE tax = 'hidden'", "3")
}

func TestP13APlanSaysThatAFirstCursorDuplicatesRows(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	h.execute("in.db", people)
	h.execute("out.db", "CREATE TABLE t (id INTEGER, tax TEXT, changed INTEGER)")
	incremental := peopleJob("select * from dual", "table = t, enable_upsert = false")
	h.file("people.conf", strings.Replace(incremental, ", incremental_column = changed", "", 1))
	h.output(0, "job", "save", "people.conf")
	h.output(0, "job", "run", "people")
	h.ended(node, 1)

	h.file("people.conf", incremental)
	h.says(0, "the next run copies it in full and duplicates the rows", "job", "save", "people.conf")
	h.output(0, "job", "run", "people")
	h.ended(node, 2)
	h.expect("out.db", "SELECT count(*) FROM t", "6")
}

func TestP13TheOldVersionResumesIfTheNewOneFailsBeforeWriting(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	const stream = `env { job.name = clicks, job.mode = STREAMING, checkpoint.interval = 100, read_limit.rows_per_second = 20 }
source { FakeSource { row.num = 1000000, split.num = 1000, schema { fields { id = int, secret = string } } } }
sink { Jdbc { url = "jdbc:sqlite:out.db", driver = "org.sqlite.JDBC", generate_sink_sql = true, table = t } }`
	h.file("clicks.conf", stream)
	h.output(0, "alert", "rule", "set", "failed", "--kind", "failed")
	h.output(0, "job", "save", "clicks.conf", "--trigger", "continuous")
	grows := func() {
		t.Helper()
		before := h.query("out.db", "SELECT count(*) FROM t")
		node.waitFor("more rows", func() bool { return h.query("out.db", "SELECT count(*) > "+before+" FROM t") == "1" })
	}
	shows := func(text string) {
		t.Helper()
		node.waitFor(text, func() bool { return strings.Contains(h.output(0, "job", "saved", "-o", "json"), text) })
	}
	node.waitFor("rows", func() bool { return h.query("out.db", "SELECT count(*) > 0 FROM t") == "1" })

	h.execute("out.db", "CREATE TABLE closed (id INTEGER CHECK (0), secret TEXT)")
	failing := strings.Replace(stream, "table = t", "table = closed, batch_size = 1", 1)
	failing = strings.Replace(failing, "interval = 100", "interval = 600000", 1) // so that the first row precedes any checkpoint
	h.file("clicks.conf", failing)
	h.says(0, "out of sync.*cannot read it again", "job", "save", "clicks.conf")
	shows("version 2 failed before it wrote anything, so version 1 was resumed")
	grows()

	h.file("clicks.conf", failing+"\n"+`transform { Sql { query = "select id from dual" } }`)
	h.output(0, "job", "save", "clicks.conf")
	shows("version 3 failed before it wrote anything, and the job stays stopped")
	h.ended(node, 4)
	node.waitFor("the alert", func() bool {
		return h.query("node/state/history.db", "SELECT count(*) FROM alerts WHERE resolved_ms IS NULL") == "1"
	})
	h.expect("node/state/history.db", "SELECT count(*) FROM events WHERE message LIKE '%version 1 was resumed%'", "1")
}
