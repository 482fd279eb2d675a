package reporting

import (
	"log/slog"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/db/state/statetest"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

// changeLog is a source of changes.
type changeLog struct {
	plugin.Source
	plugin.ChangeSource
}

func (changeLog) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{Unbounded: true, Replayable: true}
}

// attempts runs the attempts of a pipeline with a log and a target that appends, as far as they concern the notes.
type attempts struct {
	Coordinator
	t        *testing.T
	jobs     *state.Jobs
	plan     *plan.Plan
	pipeline *plan.Pipeline
	task     plugin.Task
	account  *Account
	saved    int64 // the checkpoint that the next attempt restores
}

func newAttempts(t *testing.T, oldestRelease string) *attempts {
	a := &attempts{t: t, jobs: statetest.New(t), plan: &plan.Plan{OldestRelease: oldestRelease}}
	a.pipeline, _ = pipelineInto(1)
	a.pipeline.Parallelism = 1
	a.pipeline.Source.Source = changeLog{}
	a.pipeline.Source.ChangeSource = changeLog{}
	id := statetest.Start(t, a.jobs, state.Submit{Mode: "STREAMING"})
	a.task = plugin.Task{JobID: id, RunID: "run", Pipeline: 1, Notes: a.jobs.Notes(id)}
	return a
}

func (a *attempts) ok(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

func (a *attempts) Task(string) plugin.Task {
	t := a.task
	t.CleanStop = a.account.CleanStop()
	return t
}

func (a *attempts) note(key notekey.Key) string {
	text, err := a.task.Notes.Get(a.t.Context(), key)
	a.ok(err)
	return text
}

func (a *attempts) set(key notekey.Key, text string) {
	a.ok(a.task.Notes.Set(a.t.Context(), key, text))
}

func (a *attempts) begin() {
	row, err := a.jobs.StartAttempt(a.t.Context(), a.task.JobID, 1)
	a.ok(err)
	a.task.Attempt = row.Attempt
	a.account = New(Config{Pipeline: a.pipeline, Manifest: &checkpoint.Manifest{Checkpoint: a.saved}, Jobs: a.jobs, Log: slog.New(slog.DiscardHandler)}, a)
	a.account.cfg.Plan = a.plan
	a.ok(a.account.LoadLastStop(a.t.Context()))
}

// doubtsInOlder is the decision of a log's reader in releases 0.4.0 and 0.5.0.
func (a *attempts) doubtsInOlder() bool {
	began := a.note(notekey.LogBegan(1))
	continues := a.note(notekey.LogStopped(1)) == began && strings.HasPrefix(began, a.task.RunID+" ")
	return began != "" && !continues
}

// ending is how an attempt ends.
type ending string

const (
	failsAtOnce ending = "fails before its first row"
	isKilled    ending = "is killed"
	stopsEarly  ending = "stops before it has passed the rows of earlier attempts"
	stops       ending = "stops"
)

// run is an attempt of a release. "" is the present one.
func (a *attempts) run(older string, end ending) {
	a.begin()
	ctx := a.t.Context()
	switch {
	case end == failsAtOnce:
	case older != "":
		a.runOlder(older, end)
	default:
		a.ok(NoteWriting(ctx, a.pipeline, a.task, !a.plan.Has(release.Feeds)))
		if end != isKilled {
			a.saved++
			a.account.add(checkpoint.Ack{Recovered: end == stops})
			a.account.NoteStopped(ctx, a.saved)
		}
	}
}

func (a *attempts) runOlder(older string, end ending) {
	doubts := a.doubtsInOlder()
	a.set(notekey.LogBegan(1), a.task.AttemptID())
	if older == "0.5.0" {
		a.set(notekey.Writing(1), a.task.RunID)
	}
	if end == isKilled {
		return
	}
	a.saved++
	if older == "0.5.0" {
		a.set(notekey.Stopped(1), a.task.AttemptID())
		a.set(notekey.Writing(1), "")
	}
	if end == stops || !doubts {
		a.set(notekey.LogStopped(1), a.task.AttemptID())
	}
}

// Three attempts end in every way, on the nodes of a cluster before, during and after an upgrade.
func TestEveryReleaseTellsACleanStopFromAnUncleanOne(t *testing.T) {
	t.Parallel()
	endings := []ending{failsAtOnce, isKilled, stopsEarly, stops}
	for name, c := range map[string]struct {
		oldest   string
		releases [3]string
	}{
		"one release":         {},
		"after 0.4.0":         {"", [3]string{"0.4.0", "0.4.0", ""}},
		"after 0.5.0":         {"", [3]string{"0.5.0", "", ""}},
		"to an old node":      {"0.5.0", [3]string{"", "0.5.0", ""}},
		"back to an old node": {"0.5.0", [3]string{"0.5.0", "", "0.5.0"}},
		"beside an old node":  {oldest: "0.5.0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newAttempts(t, c.oldest)
			for n := range 4 * 4 * 4 {
				a.task.JobID = statetest.Start(t, a.jobs, state.Submit{Mode: "STREAMING"})
				a.task.Notes = a.jobs.Notes(a.task.JobID)
				history := []ending{endings[n/16], endings[n/4%4], endings[n%4]}
				isAhead, isWriting := false, false
				for i, end := range history {
					a.run(c.releases[i], end)
					isAhead = end == isKilled || (isAhead && end != stops)
					isWriting = (end == isKilled && c.releases[i] != "0.4.0") || (isWriting && end == failsAtOnce)
				}
				a.begin()
				if got := a.Task("").Interrupted(); got != isAhead || a.account.lastStop.Load().whileWriting != isWriting {
					t.Errorf("after %q, the last stop is %+v", history, *a.account.lastStop.Load())
				}
				if c.oldest == "" {
					continue
				}
				if a.doubtsInOlder() != isAhead || (a.note(notekey.Writing(1)) != "") != isWriting {
					t.Errorf("after %q, release 0.5.0 doubts: %v, with the note %q", history, a.doubtsInOlder(), a.note(notekey.Writing(1)))
				}
				hasStopped := history[2] == stops || history[2] == stopsEarly
				if got := a.note(notekey.Stopped(1)) == a.task.PreviousAttemptID(); got != hasStopped {
					t.Errorf("after %q, release 0.5.0 finds a stop: %v", history, got)
				}
			}
		})
	}
}

func TestAnOlderCheckpointIsNoCleanStop(t *testing.T) {
	t.Parallel()
	for _, oldest := range []string{"", "0.5.0"} {
		a := newAttempts(t, oldest)
		a.run("", stops)
		a.run("", stops)
		a.saved--
		a.task.RunID = "another"
		a.begin()
		if a.account.CleanStop() {
			t.Errorf("with the oldest release %q, the stop is clean", oldest)
		}
	}
}

func TestAReplacedAttemptCannotRecordItsStop(t *testing.T) {
	t.Parallel()
	a := newAttempts(t, "")
	a.begin()
	replaced := *a
	replaced.account.coordinator = &replaced
	a.saved = 1
	a.run("", isKilled)
	replaced.account.NoteStopped(t.Context(), 1)
	a.begin()
	if a.account.CleanStop() {
		t.Error("the stop is clean")
	}
}
