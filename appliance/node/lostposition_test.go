package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/incremental"
)

// fileLoader is a node with a job that appends the rows of new files to a folder.
type fileLoader struct {
	*loner
	env string
}

// newFileLoader returns a node that has loaded the row "a".
func newFileLoader(t *testing.T) *fileLoader {
	t.Parallel()
	l := &fileLoader{loner: newLoner(t)}
	l.serve()
	l.must(os.Mkdir(l.path("in"), 0o700))
	l.add("a")
	l.loads(state.Finished, "a")
	return l
}

func (l *fileLoader) path(name string) string { return filepath.Join(l.dir, name) }

func (l *fileLoader) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *fileLoader) add(row string) {
	l.must(os.WriteFile(l.path("in/"+row+".csv"), []byte(row+"\n"), 0o600))
}

// loads runs the job, and checks its status and all rows of its target.
func (l *fileLoader) loads(status state.Status, want string) (state.Job, []report.Difference) {
	l.t.Helper()
	ctx := l.t.Context()
	text := fmt.Sprintf(`env { job.name = load, %s }
		source { LocalFile { path = %q, discovery_mode = new, file_format_type = csv, schema { fields { v = string } } } }
		sink { LocalFile { path = %q, tmp_path = %q, file_format_type = csv } }`, l.env, l.path("in"), l.path("out"), l.path("tmp"))
	job, err := l.node.services.Jobs.SubmitText(ctx, submit.Request{Format: "hocon", Text: text})
	l.must(err)
	job = l.awaitEnd(job.ID)
	files, err := filepath.Glob(l.path("out/*.csv"))
	l.must(err)
	var rows []string
	for _, file := range files {
		data, err := os.ReadFile(file)
		l.must(err)
		rows = append(rows, strings.Fields(string(data))...)
	}
	slices.Sort(rows)
	if got := strings.Join(rows, " "); got != want || job.Status != status {
		l.t.Fatalf("the run is %s with the rows %q, want %s with %q: %s", job.Status, got, status, want, job.Error)
	}
	r, err := l.node.jobs.Report(ctx, job.ID)
	if !errors.Is(err, state.ErrNotFound) {
		l.must(err)
	}
	return job, r.Differences
}

func (l *fileLoader) awaitEnd(id string) (job state.Job) {
	wait.For(l.t, "the run ends", func() (ended bool) {
		var err error
		job, err = l.node.jobs.Job(l.t.Context(), id)
		return err == nil && job.Status.Ended()
	})
	return job
}

func (l *fileLoader) startOver() {
	l.t.Helper()
	l.must(os.RemoveAll(l.path("out")))
	if found, err := incremental.Forget(l.t.Context(), l.node.jobs, l.blobs, "load", ""); err != nil || !found {
		l.t.Fatalf("nothing is forgotten: %v", err)
	}
}

// lastBackup makes a backup, and restarts the node so that it makes no more until restore.
func (l *fileLoader) lastBackup() {
	l.backUp()
	l.stop()
	l.backups = nil
	l.serve()
}

func (l *fileLoader) restore() {
	l.loseDisk()
	l.backups = l.store("backups")
	l.serve()
}

func (l *fileLoader) loseLists() {
	l.must(os.Rename(l.path("checkpoints/"+incremental.Root), l.path("lost")))
}

func TestABackupHasTheDeliveredFiles(t *testing.T) {
	l := newFileLoader(t)
	l.lastBackup()
	l.add("b")
	l.loads(state.Finished, "a b")
	l.loseLists()
	l.restore()
	_, differences := l.loads(state.Finished, "a b b")
	reporttest.Remedy(t, report.RowsRepeated, differences, func(report.Difference) []report.Difference {
		l.startOver()
		_, differences := l.loads(state.Finished, "a b")
		return differences
	})
}

func TestALostListFailsAStrictJobOnce(t *testing.T) {
	l := newFileLoader(t)
	l.env = "strict = true"
	l.loseLists()
	l.add("b")
	l.loads(state.Failed, "a b")
	l.add("c")
	l.loads(state.Finished, "a b c")
}

func TestTheStorageOverridesAnOlderBackup(t *testing.T) {
	for _, forgets := range []bool{false, true} {
		t.Run(fmt.Sprint("forgets ", forgets), func(t *testing.T) {
			l := newFileLoader(t)
			l.lastBackup()
			l.add("b")
			l.loads(state.Finished, "a b")
			if forgets {
				l.startOver()
			}
			l.restore()
			l.add("c")
			if _, differences := l.loads(state.Finished, "a b c"); len(differences) > 0 {
				t.Errorf("the run reports %+v", differences)
			}
		})
	}
}

func TestAForgottenListIsNotLost(t *testing.T) {
	l := newFileLoader(t)
	l.startOver()
	l.backUp()
	l.loseLists()
	l.restore()
	l.loads(state.Finished, "a")
}

func TestABackupWithoutListsStopsTheJob(t *testing.T) {
	for remedy, follow := range map[string]func(*fileLoader){
		"forget":    (*fileLoader).startOver,
		"back into": func(l *fileLoader) { l.must(os.Rename(l.path("lost"), l.path("checkpoints/"+incremental.Root))) },
	} {
		t.Run(remedy, func(t *testing.T) {
			l := newFileLoader(t)
			l.loseLists()
			copies, err := l.node.jobs.DeliveredCopies(t.Context(), incremental.Root)
			l.must(err)
			l.must(l.node.jobs.DeleteDeliveredCopies(t.Context(), copies...))
			l.backUp()
			l.restore()
			l.add("b")
			for range 2 {
				if job, _ := l.loads(state.Failed, "a"); !strings.Contains(job.Error, remedy) {
					t.Fatalf("the error lacks the remedy: %s", job.Error)
				}
			}
			follow(l)
			l.loads(state.Finished, "a b")
		})
	}
}

func TestAnUnknownJobWithCheckpointsIsNotRestored(t *testing.T) {
	t.Parallel()
	l, ctx := &fileLoader{loner: newLoner(t)}, t.Context()
	l.serve()
	start := func(restore bool) error {
		const text = `env { job.mode = STREAMING, checkpoint.interval = 100 }
			source { FakeSource { row.num = 1, schema { fields { id = int } } } }
			sink { Console {} }`
		_, err := l.node.services.Jobs.SubmitText(ctx, submit.Request{ID: "7", Format: "hocon", Text: text, Restore: restore})
		return err
	}
	awaitCheckpoint := func(after int64) (c state.Checkpoint) {
		wait.For(t, "the job takes a checkpoint", func() (taken bool) {
			var err error
			c, err = l.node.jobs.LatestCheckpoint(ctx, "7", 1)
			return err == nil && c.ID > after
		})
		return c
	}
	l.must(start(true)) // there is no trace of the ID
	first := awaitCheckpoint(0)
	l.backUp()
	l.loseDisk()
	l.backups = nil
	l.serve()
	if err := start(true); !errors.Is(err, state.ErrConflict) || l.knows("7") {
		t.Fatalf("the restore is not refused: %v", err)
	}
	l.must(start(false)) // one remedy
	if awaitCheckpoint(0).RunID == first.RunID {
		t.Error("a new job has adopted a checkpoint")
	}
	l.restore() // the other one
	const afterRestore = 1_000_000
	if awaitCheckpoint(afterRestore).RunID != first.RunID {
		t.Error("the job has not continued")
	}
}
