package node

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/verify"
)

// TestRepairOfASavedJob: a repair keeps the rows of other days, and does not undo a mask.
func TestRepairOfASavedJob(t *testing.T) {
	t.Parallel()
	c := newConsoleTest(t)
	c.signIn()
	for _, name := range []string{"daily", "daily ${run_date}"} {
		repairSavedJob(t, c, name)
	}
}

func repairSavedJob(t *testing.T, c *consoleTest, name string) {
	path := filepath.Join(t.TempDir(), "data.db")
	data, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	defer data.Close()
	exec := func(statements string) {
		t.Helper()
		if _, err := data.Exec(statements); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(want string) {
		t.Helper()
		var got string
		if err := data.QueryRow("SELECT group_concat(note) FROM (SELECT note FROM t ORDER BY id)").Scan(&got); err != nil || got != want {
			t.Fatalf("the target has %q, want %q: %v", got, want, err)
		}
	}
	save := func(transform string) {
		text, _ := json.Marshal(fmt.Sprintf(`env { job.name = %[3]q }
			source { Jdbc { url = "jdbc:sqlite:%[1]s", query = "SELECT id, note FROM s WHERE day = '${run_date}'" } }
			%[2]s
			sink { Jdbc { url = "jdbc:sqlite:%[1]s", generate_sink_sql = true, table = t, primary_keys = [id] } }`, path, transform, name))
		c.call(route("POST", "/saved-jobs"), "/saved-jobs", `{"name":"`+name+`","text":`+string(text)+`}`, 200)
	}
	exec(`CREATE TABLE s (id INTEGER PRIMARY KEY, day TEXT, note TEXT);
		CREATE TABLE t (id INTEGER PRIMARY KEY, note TEXT);
		INSERT INTO s VALUES (1, '2026-01-01', 'a'), (2, '2026-01-02', 'b');
		INSERT INTO t VALUES (1, 'a')`)
	save("")
	run, err := c.nodes[0].services.Saved.Act(t.Context(),
		savedjob.Action{Name: name, Action: savedjob.Run, Parameters: map[string]string{"run_date": "2026-01-02"}})
	if err != nil {
		t.Fatal(err)
	}
	c.reaches(run.JobID, state.Finished)
	repair := func() (string, []verify.Compared) {
		t.Helper()
		done, err := c.nodes[0].compare(t.Context(), api.CompareRequest{ID: run.JobID, Op: state.RandomID(), Repair: true})
		if err != nil {
			t.Fatal(err)
		}
		<-done.done
		return done.result.Error, done.result.Results
	}

	exec("UPDATE t SET note = 'x' WHERE id = 2")
	if problem, results := repair(); problem != "" || !results[0].Equal() || results[0].Outside != 1 {
		t.Fatalf("the repair of one day: %s %+v", problem, results)
	}
	expect("a,b")

	save(`transform { Mask { columns { note = "hash" } } }`)
	exec("UPDATE t SET note = 'masked'")
	if problem, _ := repair(); !strings.Contains(problem, "the job has changed since this run") {
		t.Errorf("the repair of an old run: %q", problem)
	}
	expect("masked,masked")
}
