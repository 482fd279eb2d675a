//go:build cdc

package differential

import (
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/failpoint"
)

var swapPoints = slices.Concat(failpoint.SwapPoints, failpoint.SwitchPoints)

// swapRun is a mirror that a test kills at failpoints.
type swapRun struct {
	mirror
	command []string
	running *exec.Cmd
}

func newSwapRun(t *testing.T, source, script, address string) *swapRun {
	from := newServer(t, source, fmt.Sprint("w", streamDatabases.Add(1)))
	from.run(t, script)
	r := &swapRun{mirror: mirror{Shell: contract.NewShell(t), t: t, from: from}}
	r.Env = []string{"SEIKAN_FAILPOINT=" + filepath.Join(r.Dir, "failpoint")}
	r.command = []string{"copy", from.url(), address, "--follow", "--yes", "--set", "checkpoint.interval=300"}
	return r
}

func (r *swapRun) start() { r.running = r.Start(r.command...) }

// killAt waits until cause has led the job to a failpoint.
func (r *swapRun) killAt(point string, cause func()) {
	r.t.Helper()
	r.Put(filepath.Join(r.Dir, "failpoint"), point)
	cause()
	if err := r.Wait(r.running); r.running.ProcessState.Exited() {
		r.Must(fmt.Errorf("the job has ended before %s: %v", point, err))
	}
}

// shows waits until a table has a state.
func (r *swapRun) shows(state string) {
	r.t.Helper()
	r.Must(wait.Poll(func() error {
		out, err := r.ask("jobs", "show", r.job())
		if !strings.Contains(out, state) {
			return fmt.Errorf("%q is not in %s: %v", state, out, err)
		}
		return nil
	}))
}

func (r *swapRun) ask(args ...string) (string, error) {
	return tryClient("", []string{"SEIKAN_STATE_DIR=" + r.Dir + "/state"}, r.running.Path, args...)
}

func (r *swapRun) job() string {
	out, _ := r.ask("jobs") // there may be none yet
	return jobID.FindString(out)
}

func (r *swapRun) resync(table string) error {
	return r.Run("job", "resync", r.job(), table, "-m", "local", "--yes")
}

// numbers returns the values of the column n.
func numbers(in server, table string) (string, error) {
	out, err := in.try("SELECT n FROM " + table + " ORDER BY n;")
	return strings.Join(strings.Fields(out), " "), err
}

func hasNumbers(in server, table, want string) error {
	got, err := numbers(in, table)
	if got != want {
		return fmt.Errorf("table %s has %q, want %q: %v", table, got, want, err)
	}
	return nil
}

// equals waits until a table has the rows of the source.
func (r *swapRun) equals(to server, table string) {
	r.t.Helper()
	want, err := numbers(r.from, table)
	r.Must(cmp.Or(err, wait.Poll(func() error { return hasNumbers(to, table, want) })))
}

// swapKeyless kills the swaps of a table without a key, and repeats them while rows are inserted. At the end, it cuts over.
func swapKeyless(t *testing.T, source string, to server, points []string) {
	script := "CREATE TABLE audit (n int); INSERT INTO audit VALUES (1), (1), (2); CREATE TABLE bare (n int); INSERT INTO bare VALUES (1);"
	if source == "postgres" {
		script += "ALTER TABLE audit REPLICA IDENTITY FULL"
	}
	r := newSwapRun(t, source, script, to.url())
	r.start()
	for i, point := range points {
		r.shows("audit: following")
		r.equals(to, "audit")
		old, err := numbers(to, "audit")
		r.killAt(point, func() { r.Must(r.resync("audit")) })
		r.Must(cmp.Or(err, hasNumbers(to, "audit", old)))
		r.start()
		for n := range 20 {
			r.from.run(t, fmt.Sprintf("INSERT INTO audit VALUES (%d)", 100*(i+1)+n))
		}
		r.equals(to, "audit")
	}
	r.from.run(t, "TRUNCATE audit; INSERT INTO audit VALUES (5), (5), (6)")
	r.equals(to, "audit")
	r.stop(r.running)
	r.from.run(t, "INSERT INTO bare VALUES (2); UPDATE audit SET n = 7 WHERE n = 6")
	r.Must(r.Run(append(r.command, "--cutover")...))
	r.Must(cmp.Or(hasNumbers(to, "audit", "5 5 7"), hasNumbers(to, "bare", "1 2")))
}

func TestADatabaseSwapsATableWithoutAKey(t *testing.T) {
	seeds.Variation(t) // package wholedatabase resyncs such a table without kills
	for _, product := range []string{"postgres", "MySQL"} {
		t.Run(product, func(t *testing.T) {
			t.Parallel()
			swapKeyless(t, product, newServer(t, product, "swapped"), swapPoints)
		})
	}
}

// swapOnlyOwnTargets changes tables whose targets are the job's own, have or get a foreign row, or feed a materialized view.
func swapOnlyOwnTargets(t *testing.T, to clickHouse) {
	script := ""
	for _, table := range []string{"own", "filled", "viewed", "joined", "replaced", "labeled", "doubted"} {
		script += fmt.Sprintf("CREATE TABLE %s AS SELECT 1 n; ALTER TABLE %[1]s REPLICA IDENTITY FULL;", table)
	}
	r := newSwapRun(t, "postgres", script, to.url())
	r.command = append(r.command, "--set", "data_save_mode=APPEND_DATA", "--set", "checkpoint.interval=600000")
	_, err := clickHouse{address: to.address, name: "default"}.try(fmt.Sprintf(
		"CREATE DATABASE %s\nCREATE TABLE %[1]s.filled ENGINE = MergeTree ORDER BY () AS SELECT toInt32(9) n", to.name))
	r.Must(err)
	r.start()
	r.shows("own: following")
	_, err = to.try("CREATE MATERIALIZED VIEW seen ENGINE = Log AS SELECT n FROM viewed")
	r.Must(err)
	_, err = to.try(`ALTER TABLE own ADD COLUMN unused Nullable(String), ADD COLUMN derived Nullable(Int64) DEFAULT n + 1
		ALTER TABLE labeled ADD COLUMN label String
		ALTER TABLE labeled UPDATE label = 'checked' WHERE 1 SETTINGS mutations_sync = 1`)
	r.Must(err)
	r.from.run(t, "INSERT INTO joined VALUES (3); INSERT INTO replaced VALUES (3)")
	r.equals(to, "joined")
	r.equals(to, "replaced")
	_, err = to.try("INSERT INTO joined VALUES (9)\nTRUNCATE TABLE replaced\nINSERT INTO replaced VALUES (9)")
	r.Must(err)
	r.from.run(t, `BEGIN; UPDATE filled SET n = 2; UPDATE viewed SET n = 2; UPDATE own SET n = 2;
		UPDATE joined SET n = 2; UPDATE labeled SET n = 2; DELETE FROM replaced; COMMIT`)
	r.equals(to, "own")
	r.shows("filled: out of sync")
	r.shows("viewed: out of sync")
	r.shows("labeled: out of sync")
	r.Must(hasNumbers(to, "labeled WHERE label = 'checked'", "1"))
	r.Must(cmp.Or(hasNumbers(to, "filled", "1 9"), hasNumbers(to, "viewed", "1")))
	r.Fails("cannot be resynced", r.resync("viewed"))
	r.Must(r.resync("filled"))
	r.equals(to, "filled")
	r.shows("filled: following")
	r.shows("joined: out of sync")
	r.shows("replaced: out of sync")
	r.from.run(t, "INSERT INTO replaced VALUES (4)")
	r.Must(cmp.Or(hasNumbers(to, "joined", "1 3 9"), wait.Poll(func() error { return hasNumbers(to, "replaced", "4 9") })))
	r.Must(r.resync("joined"))
	r.equals(to, "joined")
	r.shows("joined: following")

	r.from.run(t, "INSERT INTO own VALUES (3)")
	r.equals(to, "own")
	r.stop(r.running)
	_, err = to.try("INSERT INTO joined VALUES (9)")
	r.from.run(t, "INSERT INTO own VALUES (4); INSERT INTO joined VALUES (4)")
	r.start()
	r.Must(cmp.Or(err, wait.Poll(func() error { return hasNumbers(to, "joined", "2 2 4 9") })))
	r.from.run(t, "INSERT INTO own VALUES (5)")
	r.equals(to, "own")
	r.shows("joined: following")     // a stop leaves no doubt
	r.Must(r.running.Process.Kill()) // no checkpoint has the last inserts
	_ = r.running.Wait()
	r.from.run(t, "INSERT INTO doubted VALUES (2)") // the job cannot know that it has not written this row before
	_, err = to.try("INSERT INTO doubted VALUES (9)")
	r.Must(err)
	r.start()
	r.shows("joined: out of sync")
	r.equals(to, "own")
	r.shows("own: following")
	r.shows("doubted: out of sync")
	r.Must(cmp.Or(hasNumbers(to, "joined", "2 2 4 4 9"), hasNumbers(to, "doubted", "1 2 9")))
	if tables, err := to.try("SHOW TABLES LIKE '%seikan%'"); tables != "" || err != nil {
		t.Errorf("staging tables are left: %q, %v", tables, err)
	}
	r.stop(r.running)
}

// keepLateRow adds a row to the target of a job that was killed just before its swap would have replaced the target.
func keepLateRow(t *testing.T, to server) {
	r := newSwapRun(t, "postgres", "CREATE TABLE audit AS SELECT 1 n; ALTER TABLE audit REPLICA IDENTITY FULL", to.url())
	r.start()
	r.shows("audit: following")
	r.equals(to, "audit")
	r.killAt("switch.before", func() { r.from.run(t, "TRUNCATE audit; INSERT INTO audit VALUES (2)") })
	other := contract.NewShell(t)
	other.Must(other.Run("copy", r.from.url(), "--query", "SELECT 9 AS n", strings.TrimSuffix(to.url(), "/")+"/audit", "--yes"))
	r.start()
	r.shows("others have added rows")
	r.Must(hasNumbers(to, "audit", "1 9"))
	r.Must(r.resync("audit"))
	r.equals(to, "audit")
	r.shows("audit: following")
	r.stop(r.running)
}

// neverSwap truncates a table whose target the job may not replace.
func neverSwap(t *testing.T, address string) {
	for _, name := range []string{"unmirrored", "appended", "shared"} {
		t.Run(name, func(t *testing.T) {
			to := clickHouse{address: address, name: name}
			r := newSwapRun(t, "postgres", "CREATE TABLE audit AS SELECT 1 n; ALTER TABLE audit REPLICA IDENTITY FULL", to.url())
			r.mirror.to.address = to.url()
			text, want := r.jobText(), "1 2 9"
			switch name {
			case "unmirrored":
				text += "\nenv { mirror = false }"
			case "appended":
				text = strings.Replace(text, "Postgres-CDC {", "Postgres-CDC {\nkeyless-tables = append\n", 1)
			case "shared":
				const second = "sink {\nClickhouse { host = %q, database = shared, table = audit, username = default, password = \"\" }"
				text = strings.Replace(text, "sink {", fmt.Sprintf(second, strings.TrimPrefix(address, "http://")), 1)
				text = strings.ReplaceAll(text, "Clickhouse {", "Clickhouse {\nplugin_input = rows\n")
				text = strings.Replace(text, "Postgres-CDC {", "Postgres-CDC {\nplugin_output = rows\n", 1)
				want = "1 1 2 2 9"
			}
			r.command = []string{"run", r.File(".conf", text)}
			r.start()
			r.shows("audit: following")
			_, err := to.try("INSERT INTO audit VALUES (9)")
			r.from.run(t, "TRUNCATE audit; INSERT INTO audit VALUES (2)")
			r.shows("audit: out of sync")
			r.Fails("cannot be resynced", r.resync("audit"))
			r.Must(cmp.Or(err, wait.Poll(func() error { return hasNumbers(to, "audit", want) })))
			r.stop(r.running)
		})
	}
}

// swapIndexes kills the swaps that follow changes of a type, and changes a table without a key.
func swapIndexes(t *testing.T, to store) {
	r := newSwapRun(t, "postgres", `CREATE TABLE places (id int PRIMARY KEY, a int, b int, c int, d int);
		INSERT INTO places VALUES (0, 1, 1, 1, 1); CREATE TABLE visits AS SELECT 1 n; ALTER TABLE visits REPLICA IDENTITY FULL`, to.address)
	holds := func(index, want string) error {
		got, err := to.read(index)
		return cmp.Or(err, contract.Equal(got, want))
	}
	equal := func(table string) string {
		want, err := r.from.try("SELECT to_json(t) FROM " + table + " t")
		r.Must(cmp.Or(err, wait.Poll(func() error { return holds(table, want) })))
		r.shows(table + ": following")
		return want
	}
	curl := func(path string, args ...string) string {
		url := strings.Replace(to.address, "elasticsearch", "http", 1) + path
		out, err := contract.Client("curl", append(args, "--fail", "-sS", "-H", "Content-Type: application/json", url)...)
		r.Must(err)
		return out
	}
	r.start()
	equal("places")
	curl("/places/_mapping", "-X", "PUT", "-d", `{"properties": {"custom": {"type": "ip"}}}`)
	for i, point := range []string{"swap.staged", "switch.before", "switch.after"} {
		old := equal("places")
		r.killAt(point, func() {
			r.from.run(t, fmt.Sprintf("ALTER TABLE places ALTER %c TYPE text; INSERT INTO places (id, %[1]c) VALUES (%d, 'x')", 'a'+i, i+1))
		})
		if point != "switch.after" {
			r.Must(holds("places", old))
		}
		r.start()
	}
	equal("places")
	r.from.run(t, `BEGIN; ALTER TABLE places ALTER d TYPE text; UPDATE places SET d = 'y';
		TRUNCATE places; INSERT INTO places (id, d) VALUES (9, 'z'); COMMIT`)
	equal("places")
	r.from.run(t, "ALTER TABLE visits ALTER n TYPE text; INSERT INTO visits VALUES ('x'), ('x')")
	equal("visits")
	r.from.run(t, "ALTER TABLE visits RENAME n TO page; INSERT INTO visits VALUES ('v')")
	wait.For(t, "the index has the new field", func() bool { return strings.Contains(curl("/visits/_mapping"), "page") })
	r.from.run(t, "TRUNCATE visits; INSERT INTO visits VALUES ('w')") // the old field is the job's own
	equal("visits")
	curl("/visits/_refresh", "-X", "POST")
	_, id, _ := strings.Cut(curl("/visits/_search"), `"_id":"`)
	id, _, _ = strings.Cut(id, `"`)
	curl("/visits/_update/"+id+"?refresh", "-d", `{"doc": {"label": "checked"}}`)
	r.from.run(t, "TRUNCATE visits; INSERT INTO visits VALUES ('y')")
	r.shows("visits: out of sync")
	if found := curl("/visits/_search"); !strings.Contains(found, "checked") {
		t.Errorf("a swap has erased the user's field: %s", found)
	}
	r.Must(r.resync("visits"))
	equal("visits")
	curl("/visits/_mapping", "-X", "PUT", "-d", `{"dynamic": false}`)
	r.from.run(t, "TRUNCATE visits; INSERT INTO visits VALUES ('z')")
	equal("visits")
	_, id, _ = strings.Cut(curl("/visits/_search"), `"_id":"`)
	id, _, _ = strings.Cut(id, `"`)
	curl("/visits/_update/"+id+"?refresh", "-d", `{"doc": {"unmapped": "checked"}}`)
	r.from.run(t, "TRUNCATE visits")
	r.shows("visits: out of sync")
	r.Must(r.resync("visits"))
	equal("visits")
	r.stop(r.running)
	r.Must(r.Run(append(r.command, "--cutover")...))
	indexes := strings.Fields(curl("/_cat/indices/places*,visits*?h=index&expand_wildcards=all"))
	if mapping := curl("/places/_mapping"); len(indexes) != 2 || !strings.Contains(mapping, "custom") {
		t.Errorf("indexes are left, or the user's field is lost: %q, %s", indexes, mapping)
	}
	if strings.Contains(r.Output(), "keeps searching") {
		t.Errorf("a repaired field is reported:\n%s", r.Output())
	}
}
