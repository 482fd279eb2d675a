//go:build databases

package wholedatabase

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/location"
)

// events is a job that appends the new rows of a table. Its fields may change between its runs.
type events struct {
	t              *testing.T
	source, target database
	state, file    string
	name, env      string
	rows           int
}

const (
	eventsTable = "CREATE TABLE events (id int PRIMARY KEY);"
	eventsLog   = "CREATE TABLE events (id int);"
	eventCounts = "SELECT count(*), count(DISTINCT id) FROM events"
)

// eachEvents runs a test on a job that has delivered one row.
func eachEvents(t *testing.T, test func(*events)) {
	t.Parallel()
	for _, kind := range seeds.Plus([]string{"postgres"}, "mariadb", "mysql") {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			e := newEvents(t, kind)
			e.delivers()
			test(e)
		})
	}
}

func newEvents(t *testing.T, kind string) *events {
	source, target := newDatabase(t, kind, eventsTable), newDatabase(t, kind, eventsLog)
	return &events{t: t, source: source, target: target, state: t.TempDir(), file: filepath.Join(t.TempDir(), "job.conf"), name: "events"}
}

func (e *events) command(flags ...string) []string {
	e.t.Helper()
	const text = `env { job.name = %s, job.retry.times = 0, defaults = "copy"
%s }
source { Jdbc { %s, table_path = events, incremental_column = id } }
sink { Jdbc { %s, generate_sink_sql = true, table = events, enable_upsert = false, batch_size = 5, create_constraints = false } }`
	if err := os.WriteFile(e.file, fmt.Appendf(nil, text, e.name, e.env, e.source.jdbc(), e.target.jdbc()), 0o600); err != nil {
		e.t.Fatal(err)
	}
	return append([]string{"run", e.file}, flags...)
}

func (e *events) add(n int) {
	var values []string
	for range n {
		e.rows++
		values = append(values, fmt.Sprintf("(%d)", e.rows))
	}
	e.source.run("INSERT INTO events VALUES " + strings.Join(values, ", "))
}

// run adds a row, and runs the job.
func (e *events) run(code int, flags ...string) string {
	e.t.Helper()
	e.add(1)
	return seikan(e.t, e.state, code, e.command(flags...)...)
}

// delivers checks that a run leaves each row in the target once, and has nothing to report.
func (e *events) delivers(flags ...string) {
	e.t.Helper()
	out := e.run(0, flags...)
	contains(e.t, out, "no known differences")
	if strings.Contains(out, "WARN") || strings.Contains(out, "warning") {
		e.t.Errorf("a harmless run warns:\n%s", out)
	}
	e.target.expect(eventCounts, fmt.Sprint(e.rows, e.rows))
}

// proxied returns the database at another address.
func (d database) proxied() database {
	d.url, _ = jdbctest.CountRoundTrips(d.t, d.url)
	return d
}

func TestP17ACursorKnowsItsJobHoweverItIsSpelled(t *testing.T) {
	eachEvents(t, func(e *events) {
		source, target := e.source, e.target
		e.source = source.proxied()
		e.delivers()
		e.target = target.proxied()
		e.delivers()
		e.name = "renamed"
		e.delivers()
		e.name = "events"
		e.source, e.target = source, target
		e.delivers()
	})
}

func TestP17AnotherStateDoesNotAppendTheSameRows(t *testing.T) {
	eachEvents(t, func(e *events) {
		first := e.state
		e.state = e.t.TempDir()
		contains(e.t, seikan(e.t, e.state, 3, "check", e.command()[1]), "would add them again")
		contains(e.t, e.run(1), "would add them again", "--restart")
		e.target.expect(eventCounts, "1 1")
		e.state = first
		e.delivers()

		e.state = e.t.TempDir()
		contains(e.t, e.run(0, "--restart"), "rows_repeated")
		e.target.expect(eventCounts, "7 4")
		e.target.run("DELETE FROM events")
		e.state = e.t.TempDir()
		e.delivers()
		e.delivers()
	})
}

func TestP17ACursorDoesNotAppendWhatAnotherJobHasReloaded(t *testing.T) {
	eachEvents(t, func(e *events) {
		e.add(2)
		reload := filepath.Join(e.t.TempDir(), "reload.conf")
		const text = `source { Jdbc { %s, table_path = events } }
sink { Jdbc { %s, generate_sink_sql = true, table = events, enable_upsert = false, data_save_mode = DROP_DATA } }`
		if err := os.WriteFile(reload, fmt.Appendf(nil, text, e.source.jdbc(), e.target.jdbc()), 0o600); err != nil {
			e.t.Fatal(err)
		}
		seikan(e.t, e.t.TempDir(), 0, "run", reload)
		contains(e.t, e.run(1), "has reloaded", "empty the targets")
		e.target.expect(eventCounts, "3 3")
		e.target.run("DELETE FROM events")
		e.delivers()
		e.delivers()
	})
}

func TestP17ARecordTellsWhetherTheCursorApplies(t *testing.T) {
	eachEvents(t, func(e *events) {
		e.target.run("CREATE TABLE dump AS SELECT * FROM seikan_targets")
		const restore = "DELETE FROM seikan_targets; INSERT INTO seikan_targets SELECT * FROM dump; DELETE FROM events WHERE id > 1"
		e.delivers()
		e.target.run(restore)
		contains(e.t, e.run(0), "out_of_sync")
		contains(e.t, e.run(0), "out_of_sync", "empty the targets")
		e.target.run("DELETE FROM events")
		e.delivers()

		older := filepath.Join(e.t.TempDir(), "state")
		if err := os.CopyFS(older, os.DirFS(e.state)); err != nil {
			e.t.Fatal(err)
		}
		e.delivers()
		e.state = older
		contains(e.t, e.run(0), "rows_repeated")
		e.target.expect(eventCounts, fmt.Sprint(e.rows+1, e.rows))

		e.target.run("DELETE FROM events") // as a consumer does
		contains(e.t, e.run(0), "no known differences")
		e.target.expect(eventCounts, "1 1")
	})
}

func TestP17ARenamedDatabaseFileKeepsItsCursor(t *testing.T) {
	t.Parallel()
	source, target := newDatabase(t, "sqlite", eventsTable+"INSERT INTO events VALUES (5)"), newDatabase(t, "sqlite", eventsLog)
	if location.Birth(source.file()) == "" {
		t.Skip("the file system does not tell when a file was created")
	}
	state, renamed := t.TempDir(), filepath.Join(t.TempDir(), "renamed.db")
	copyFrom := func(file, counts string) {
		t.Helper()
		seikan(t, state, 0, "copy", "sqlite:"+file+"/events", "sqlite:"+target.file()+"/events", "--incremental=id", "--set=enable_upsert=false")
		target.expect(eventCounts, counts)
	}
	copyFrom(source.file(), "1 1")
	source.run("INSERT INTO events VALUES (6)")
	if err := os.Rename(source.file(), renamed); err != nil {
		t.Fatal(err)
	}
	copyFrom(renamed, "2 2")
	source.run(eventsTable + "INSERT INTO events VALUES (1)") // the successor under the old name
	copyFrom(source.file(), "3 3")
	copyFrom(newDatabase(t, "sqlite", eventsTable+"INSERT INTO events VALUES (2)").file(), "4 4")
	copyFrom(renamed, "4 4")
}

// A copy of an SQLite file cannot prove that it is the one that has moved.
func TestP17AnUnsureSourceNeedsItsUser(t *testing.T) {
	t.Parallel()
	state, target := t.TempDir(), newDatabase(t, "postgres", eventsLog)
	run := func(code int, rows string, flags ...string) string {
		t.Helper()
		source := newDatabase(t, "sqlite", eventsTable+"INSERT INTO events VALUES "+rows)
		file := jobFile(t, fmt.Sprintf(`env { job.name = events }
source { Jdbc { url = "jdbc:%s", table_path = events, incremental_column = id } }
sink { Jdbc { %s, generate_sink_sql = true, table = events, enable_upsert = false } }`, source.url, target.jdbc()))
		return seikan(t, state, code, append([]string{"run", file}, flags...)...)
	}
	run(0, "(1)")
	contains(t, run(1, "(1), (2)"), "cannot prove", "--same-source")
	target.expect(eventCounts, "1 1")
	contains(t, run(0, "(1), (2)", "--same-source"), "no known differences")
	target.expect(eventCounts, "2 2")
}

func TestP16ACanceledCursorContinuesExactly(t *testing.T) {
	t.Parallel()
	for _, next := range []string{"events", "renamed"} {
		t.Run(next, func(t *testing.T) {
			t.Parallel()
			e := newEvents(t, "postgres")
			e.add(600)
			e.env = "parallelism = 2, read_limit.rows_per_second = 10"
			run := testbed.StartBackground(t, e.state, filepath.Join(t.TempDir(), "output"), e.command()...)
			wait.For(t, "the first rows", func() bool { return e.target.run(eventCounts) != "0 0" })
			if err := run.Process.Signal(syscall.SIGINT); err != nil {
				t.Fatal(err)
			}
			<-run.Ended
			e.add(900) // so a new plan would have other splits
			e.name, e.env = next, "parallelism = 2"
			out := e.run(0)
			contains(t, out, "which was canceled")
			if strings.Contains(out, "rows_repeated") {
				t.Errorf("a false alarm:\n%s", out)
			}
			e.target.expect(eventCounts, fmt.Sprint(e.rows, e.rows))
			e.delivers()
		})
	}
}

func TestAnAccountWithoutRecordsKeepsItsCursor(t *testing.T) {
	t.Parallel()
	e := newEvents(t, "postgres")
	role := fmt.Sprint("recordless_", os.Getpid())
	server := newDatabase(t, "postgres", fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD '%[1]s'", role))
	t.Cleanup(func() {
		e.target.run("DROP OWNED BY " + role)
		server.run("DROP ROLE " + role)
	})
	e.target.run("GRANT ALL ON events TO " + role)
	_, address, _ := strings.Cut(e.target.url, "@")
	e.target.url = fmt.Sprintf("postgresql://%s:%[1]s@%s", role, address)
	for range 3 {
		contains(t, e.run(0), "no known differences")
	}
	e.target.expect(eventCounts+"; SELECT to_regclass('seikan_targets') IS NULL", "3 3, t")
}

func TestP17AResumedRunNoticesAReplacedTarget(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	interrupted := func(t *testing.T) *events {
		e := newEvents(t, "postgres")
		e.delivers()
		e.target.run("CREATE TABLE dump AS SELECT * FROM seikan_targets")
		e.add(600)
		e.env = "checkpoint.interval = 100, read_limit.rows_per_second = 10"
		run := testbed.StartBackground(t, e.state, filepath.Join(t.TempDir(), "output"), e.command()...)
		wait.For(t, "the first rows", func() bool { return e.target.run(eventCounts) != "1 1" })
		seikan(t, e.state, 0, "jobs", "stop", e.name, "--savepoint")
		<-run.Ended
		e.env = ""
		return e
	}
	t.Run("restored", func(t *testing.T) {
		t.Parallel()
		e := interrupted(t)
		e.target.run("DELETE FROM seikan_targets; INSERT INTO seikan_targets TABLE dump; DELETE FROM events WHERE id > 1")
		contains(t, e.run(0), "out_of_sync")
		contains(t, e.run(0), "out_of_sync")
	})
	t.Run("reinstalled", func(t *testing.T) {
		t.Parallel()
		e := interrupted(t)
		e.target.run("DROP TABLE events, seikan_targets, seikan_ledger")
		contains(t, e.run(1), "the target was replaced")
		e.delivers()
	})
}

func TestP17AnotherSpellingOfATableAddsNoRowTwice(t *testing.T) {
	t.Parallel()
	e := newEvents(t, "postgres")
	e.delivers()
	file := e.command()[1]
	qualified := jobFile(t, strings.Replace(read(t, file), "table_path = events", "table_path = public.events", 1))
	contains(t, seikan(t, e.state, 1, "run", qualified), "was called events")
	contains(t, seikan(t, e.state, 1, "run", qualified, "--name", "other"), "would add them again")
	e.delivers()
}

func TestP17SourcesThatOnlyLookAlikeHaveTheirOwnCursors(t *testing.T) {
	t.Parallel()
	source, target := newDatabase(t, "postgres", ""), newDatabase(t, "postgres", eventsLog)
	state := t.TempDir()
	for _, id := range []int{9, 1} { // each account finds the table in the schema of its name
		tenant := source.newAccount()
		address, _ := url.Parse(tenant)
		const own = "CREATE SCHEMA AUTHORIZATION %s CREATE TABLE events (id int PRIMARY KEY); INSERT INTO %[1]s.events VALUES (%d)"
		source.run(fmt.Sprintf(own, address.User.Username(), id))
		seikan(t, state, 0, "copy", tenant+"/events", target.url+"/events", "--incremental=id", "--set=enable_upsert=false")
	}
	target.expect(eventCounts, "2 2")

	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `[{"id": %s}]`, r.URL.Query().Get("shop"))
	}))
	defer api.Close()
	for _, shop := range []int{30, 20} {
		seikan(t, state, 0, "run", jobFile(t, fmt.Sprintf(`env { job.name = shop%d }
source { Http { url = "%s/?shop=%[1]d", format = json, schema { fields { id = int } }, incremental { field = id, parameter = after } } }
sink { Jdbc { %[3]s, generate_sink_sql = true, table = events, enable_upsert = false } }`, shop, api.URL, target.jdbc())))
	}
	target.expect(eventCounts, "4 4")
}

func TestP17ARunIntoACopyOfTheTargetLeavesTheCursor(t *testing.T) {
	t.Parallel()
	source, target := newDatabase(t, "sqlite", eventsTable+"INSERT INTO events VALUES (1)"), newDatabase(t, "sqlite", eventsLog)
	state, spare := t.TempDir(), filepath.Join(t.TempDir(), "spare.db")
	copyTo := func(to string) {
		seikan(t, state, 0, "copy", "sqlite:"+source.file()+"/events", "sqlite:"+to+"/events", "--incremental=id", "--set=enable_upsert=false")
	}
	copyTo(target.file())
	target.run("VACUUM INTO '" + spare + "'")
	source.run("INSERT INTO events VALUES (2)")
	copyTo(spare)
	copyTo(target.file())
	target.expect(eventCounts, "2 2")
}

func TestP17ACopyOfADatabaseContinuesThoseOfItsTables(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "sqlite", eventsLog+"CREATE TABLE more (id int); INSERT INTO events VALUES (1); INSERT INTO more VALUES (1)")
	target, state := newDatabase(t, "sqlite", eventsLog+"CREATE TABLE more (id int)"), t.TempDir()
	for _, table := range []string{"/events", "/more", ""} {
		seikan(t, state, 0, "copy", "sqlite:"+source.file()+table, "sqlite:"+target.file()+table, "--incremental=id")
	}
	target.expect(eventCounts+"; SELECT count(*) FROM more", "1 1, 1")
}
