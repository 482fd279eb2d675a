//go:build cdc

package resync

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

// database is a new database, and its client.
type database struct {
	t          testing.TB
	kind, name string
	login      string // options of a job file
	client     []string
}

var databases atomic.Int64

func newDatabase(t testing.TB, kind, script string) database {
	t.Helper()
	prefix := strings.ToUpper(kind)
	env := parts.Env(t, kind, prefix+"_ADDR", prefix+"_USER", prefix+"_PASSWORD", prefix+"_DB")
	address := env[prefix+"_ADDR"]
	user := env[prefix+"_USER"]
	password := env[prefix+"_PASSWORD"]
	open := func(name string) database {
		host, port, _ := net.SplitHostPort(address)
		protocol := "mysql"
		client := []string{"mariadb", "--no-defaults", "--skip-ssl", "-BN", "-h", host, "-P", port, "-u", user, "-p" + password, name}
		if kind == "postgres" {
			protocol = "postgresql"
			client = []string{"psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-F", " ", "-P", "null=NULL", fmt.Sprintf("postgresql://%s:%s@%s/%s", user, password, address, name)}
		}
		return database{t, kind, name, fmt.Sprintf(`url = "jdbc:%s://%s/%s", username = %q, password = %q`, protocol, address, name, user, password), client}
	}
	admin := open(env[prefix+"_DB"])
	d := open(fmt.Sprintf("resync_%d_%d", os.Getpid(), databases.Add(1)))
	admin.run("CREATE DATABASE " + d.name)
	t.Cleanup(func() {
		if kind != "postgres" {
			admin.run("DROP DATABASE " + d.name)
			return
		}
		wait.NoError(t, "the database is dropped", func() error { // once the server has noticed that the job is gone
			_, err := admin.try("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = '" + d.name + "'; DROP DATABASE " + d.name + " WITH (FORCE)")
			return err
		})
	})
	d.run(script)
	return d
}

func (d database) try(script string) (string, error) {
	c := exec.Command(d.client[0], d.client[1:]...)
	c.Stdin = strings.NewReader(script + ";\n")
	out, err := c.CombinedOutput()
	return strings.NewReplacer("\t", " ", "\n", ", ").Replace(strings.TrimSpace(string(out))), err
}

// run returns the rows of statements, separated by commas, with spaces between their values.
func (d database) run(script string) string {
	d.t.Helper()
	if script == "" {
		return ""
	}
	out, err := d.try(script)
	if err != nil {
		d.t.Fatalf("%s: %v: %s", script, err, out)
	}
	return out
}

// either returns the statement for the kind of d.
func (d database) either(postgres, mysql string) string {
	if d.kind == "postgres" {
		return postgres
	}
	return mysql
}

// job is a streaming job from one database to another.
type job struct {
	t              *testing.T
	source, target database
	dir            string
	process        *testbed.Background

	// The parts of its file.
	tables, env, options, transforms, sink string
	sinks                                  string // in place of the target
}

// bothWays runs a test from PostgreSQL to MySQL, and back.
func bothWays(t *testing.T, test func(j *job)) { eachWay(t, "", test) }

// eachWay is bothWays, except that the way from the source further is a variation. It is for rules of the engine.
func eachWay(t *testing.T, further string, test func(j *job)) {
	t.Parallel()
	for _, kinds := range [][2]string{{"postgres", "mysql"}, {"mysql", "postgres"}} {
		t.Run(kinds[0], func(t *testing.T) {
			if kinds[0] == further {
				seeds.Variation(t)
			}
			t.Parallel()
			test(newJob(t, kinds[0], kinds[1]))
		})
	}
}

func newJob(t *testing.T, source, target string) *job {
	j := &job{t: t, source: newDatabase(t, source, ""), target: newDatabase(t, target, ""), dir: t.TempDir()}
	t.Cleanup(func() {
		j.kill()
		if t.Failed() {
			t.Logf("the job's log:\n%s", j.log())
		}
	})
	return j
}

// file writes the job file.
func (j *job) file() string {
	var names []string
	for table := range strings.FieldsSeq(j.tables) {
		names = append(names, fmt.Sprintf("%q", j.table(table)))
	}
	text := fmt.Sprintf("env { job.name = resync, job.mode = STREAMING, checkpoint.interval = 500\n%s }\nsource { %s, %s, table-names = [%s]\n%s } }\ntransform { %s }\nsink { %s }\n",
		j.env, j.source.either("Postgres-CDC { slot.name = "+j.source.name, "MySQL-CDC { server-time-zone = UTC"), j.source.login, strings.Join(names, ", "), j.options, j.transforms,
		cmp.Or(j.sinks, "Jdbc { "+j.target.login+", generate_sink_sql = true\n"+j.sink+" }"))
	path := filepath.Join(j.dir, "job.conf")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		j.t.Fatal(err)
	}
	return path
}

// table returns the full name of a table of the source.
func (j *job) table(name string) string {
	return j.source.name + j.source.either(".public.", ".") + name
}

func (j *job) start(args ...string) {
	j.t.Helper()
	j.process = testbed.StartBackground(j.t, j.dir, filepath.Join(j.dir, "log"), append([]string{"run", j.file()}, args...)...)
}

func (j *job) kill() { j.process.Kill() }

// stop ends the job with seikan jobs stop, and returns its ID.
func (j *job) stop(flags ...string) string {
	j.t.Helper()
	id := j.id()
	j.seikan(append([]string{"jobs", "stop", id}, flags...)...)
	<-j.process.Ended
	return id
}

// restart kills the job, and restores it with its file as it is now.
func (j *job) restart() {
	j.t.Helper()
	j.kill()
	j.start("--restore", "last")
}

func (j *job) log() string {
	text, _ := os.ReadFile(filepath.Join(j.dir, "log")) // empty before the start
	return string(text)
}

// await waits until difference returns "", as long as the job runs.
func (j *job) await(what string, difference func() string) {
	j.t.Helper()
	wait.Equal(j.t, what, func() string {
		found := difference()
		select {
		case <-j.process.Ended:
			found = difference()
			if found != "" {
				j.t.Fatalf("%s: %s, and the job has ended", what, found)
			}
		default:
		}
		return found
	})
}

// has waits until a query of the target returns some rows.
func (j *job) has(query, want string) {
	j.t.Helper()
	j.await(query, func() string {
		if got, _ := j.target.try(query); got != want {
			return fmt.Sprintf("got %.500q, want %.500q", got, want)
		}
		return ""
	})
}

// equal waits until a query returns the same rows in the target as in the source.
func (j *job) equal(query string) {
	j.t.Helper()
	j.has(query, j.source.run(query))
}

// logs waits until the job has printed a line with all these parts.
func (j *job) logs(parts ...string) {
	j.t.Helper()
	j.await("the log", func() string {
	lines:
		for line := range strings.Lines(j.log()) {
			for _, part := range parts {
				if !strings.Contains(line, part) {
					continue lines
				}
			}
			return ""
		}
		return fmt.Sprintf("no line has %q", parts)
	})
}

// seikan runs a command that must succeed, and returns its output.
func (j *job) seikan(args ...string) string {
	j.t.Helper()
	out, err := testbed.Command(j.t, j.dir, args...).CombinedOutput()
	if err != nil {
		j.t.Fatalf("seikan %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// hasNoKeyTables waits until the passes of the job have cleaned up.
func (j *job) hasNoKeyTables() {
	j.t.Helper()
	j.has("SELECT count(*) FROM information_schema.tables WHERE table_name LIKE '%seikan_keys%' AND table_schema IN ('public', '"+j.target.name+"')", "0")
}

// state waits until seikan jobs show has a table in a state, such as "out of sync", and returns its line.
func (j *job) state(table, want string) (line string) {
	j.t.Helper()
	j.await("the state of table "+table, func() string {
		out, _ := testbed.Command(j.t, j.dir, "jobs", "show", j.id()).CombinedOutput() // the job may not exist yet
		_, line, _ = strings.Cut(string(out), "table "+j.table(table)+": ")
		line, _, _ = strings.Cut(line, "\n")
		if !strings.HasPrefix(line, want) {
			return fmt.Sprintf("got %q, want %q", line, want)
		}
		return ""
	})
	return line
}

var submittedID = regexp.MustCompile(`Submit job finished, job id: (\d+)`)

// id returns the ID of the newest run in the log, or "" before the first.
func (j *job) id() string {
	runs := submittedID.FindAllStringSubmatch(j.log(), -1)
	if len(runs) == 0 {
		return ""
	}
	return runs[len(runs)-1][1]
}
