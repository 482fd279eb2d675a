//go:build kafka

// Package hosted runs SeaTunnel's published connector jars in the program, kills and restores their jobs, and reads the results
// with each system's own client. Only the release check may run these tests, because they download jars and servers.
package hosted

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

// The variables that name the homes of parts/connectorjars.sh.
const (
	currentHome = "CONNECTORJARS_HOME"
	oldHome     = "CONNECTORJARS_OLD_HOME"
)

// Options of env.
const (
	streaming = "job.mode = STREAMING, checkpoint.interval = 1000"
	batch     = "job.mode = BATCH, checkpoint.interval = 1000"
	slowly    = "read_limit.rows_per_second = 400"
	fullSpeed = ""
)

var (
	kills = seeds.Count(2, 20)
	// rowCount outlasts all kills of a job that reads slowly.
	rowCount = 5000 * (kills + 1)
)

// useHome skips the test in the gate, and otherwise lets its jobs use the jars of a home.
func useHome(t *testing.T, home string) {
	seeds.Variation(t)
	t.Setenv("SEATUNNEL_HOME", parts.Own(t, "connectorjars").Env[home])
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// job is a job in local mode, with all its runs.
type job struct {
	*testbed.Background
	t                   *testing.T
	dir                 string
	env, sources, sinks string

	pace      string
	committed string // the option that settles a commit in doubt
}

// status is what seikan jobs show prints.
type status struct {
	Status      string
	Read        int
	Checkpoints []checkpoint
	Report      struct{ Differences []difference }
}

type checkpoint struct {
	Status    string
	Triggered time.Time
}

type difference struct{ Code string }

func newJob(t *testing.T, env, sources, sinks string) *job {
	j := &job{t: t, dir: t.TempDir(), env: env, sources: sources, sinks: sinks}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the job:\n%s\nits last run:\n%.8000s", j.text(), j.output())
		}
	})
	return j
}

func (j *job) path(name string) string { return filepath.Join(j.dir, name) }

func (j *job) text() string {
	sinks := strings.Replace(j.sinks, "{", "{ "+j.committed+"\n", 1)
	return fmt.Sprintf("env { job.name = hosted\n%s\n%s }\nsource { %s }\nsink { %s }\n", j.env, j.pace, j.sources, sinks)
}

// output returns what the latest run has printed.
func (j *job) output() string {
	text, err := os.ReadFile(j.path("log"))
	check(j.t, err)
	return string(text)
}

// start starts the job, or restores it if it has run before.
func (j *job) start(pace string) {
	j.pace = pace
	check(j.t, os.WriteFile(j.path("job.conf"), []byte(j.text()), 0o600))
	check(j.t, os.RemoveAll(j.path("log")))
	j.Background = testbed.StartBackground(j.t, j.path("state"), j.path("log"), "run", j.path("job.conf"), "--restore", "last")
}

// status is empty until the job is recorded.
func (j *job) status() (s status) {
	if out, err := testbed.Command(j.t, j.path("state"), "jobs", "show", "hosted", "-o", "json").Output(); err == nil {
		check(j.t, json.Unmarshal(out, &s))
	}
	return s
}

var commitInDoubt = regexp.MustCompile(`hosted\.committed = \[".*?"\]`)

// finished reports whether the job has succeeded. A failure ends the test, unless a repeated commit has failed: the job is then
// restored as the error advises, and the comparison of the target shows whether the first commit had taken effect.
func (j *job) finished() bool {
	j.t.Helper()
	if j.Running() {
		return false
	}
	if j.ProcessState.Success() {
		return true
	}
	remedy := commitInDoubt.FindString(j.output())
	if remedy == "" || remedy == j.committed {
		j.t.Fatal("the job has failed:", j.ProcessState)
	}
	j.t.Log("restoring with", remedy)
	j.committed = remedy
	j.start(j.pace)
	return false
}

// awaitRows waits until the job has read further rows, or has finished.
func (j *job) awaitRows() {
	j.t.Helper()
	lowest := j.status().Read
	wait.For(j.t, "further rows", func() bool {
		s := j.status()
		if s.Status != "RUNNING" {
			return j.finished()
		}
		lowest = min(lowest, s.Read) // a restore returns to the count of its checkpoint
		return j.finished() || s.Read > lowest
	})
}

// awaitCheckpoint waits until a checkpoint that starts from now on is complete, or the job has finished.
func (j *job) awaitCheckpoint() {
	j.t.Helper()
	now := time.Now()
	isNew := func(c checkpoint) bool { return c.Status == "COMPLETED" && c.Triggered.After(now) }
	wait.For(j.t, "a checkpoint", func() bool { return j.finished() || slices.ContainsFunc(j.status().Checkpoints, isNew) })
}

// awaitProgress waits until a checkpoint covers new rows.
func (j *job) awaitProgress() {
	j.t.Helper()
	j.awaitRows()
	j.awaitCheckpoint()
}

// awaitGrowth waits until the job has committed further rows to a folder, or has finished.
func (j *job) awaitGrowth(f folder) {
	j.t.Helper()
	j.awaitRows() // a restore may first complete an earlier commit
	before := len(f.lines())
	wait.For(j.t, "further files", func() bool { return j.finished() || len(f.lines()) > before })
	j.t.Log("rows in the target:", len(f.lines()))
}

// killRepeatedly runs the job slowly and kills it whenever await returns. It then restores the job at full speed.
func (j *job) killRepeatedly(await func()) {
	j.t.Helper()
	for done := range kills {
		j.start(slowly)
		await()
		j.Kill()
		if j.status().Status != "FINISHED" {
			continue
		}
		if done == 0 {
			j.t.Fatal("the job has finished before the first kill")
		}
		j.t.Logf("the job has finished after %d of %d kills", done, kills)
		return
	}
	j.start(fullSpeed)
}

func (j *job) awaitEnd() {
	j.t.Helper()
	wait.For(j.t, "the end of the job", j.finished)
}

// awaitRowsOf waits until read returns exactly the wanted rows.
func (j *job) awaitRowsOf(what string, read func() []string, want []string) {
	j.t.Helper()
	wait.Equal(j.t, what, func() string {
		if j.finished() {
			j.t.Fatal("the stream has ended")
		}
		return compare(read(), want).String()
	})
}
