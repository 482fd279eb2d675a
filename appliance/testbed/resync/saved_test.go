//go:build cdc

package resync

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// savedName is the name of a savedJob.
const savedName = "edited"

// savedJob is a job from PostgreSQL to PostgreSQL that is saved on a node of its own.
type savedJob struct {
	t              testing.TB
	source, target database
	cluster        *testbed.Cluster
	node           *testbed.Node
}

func newSavedJob(t testing.TB) savedJob {
	j := savedJob{t: t, source: newDatabase(t, "postgres", ""), target: newDatabase(t, "postgres", "")}
	j.cluster = testbed.StartCluster(t, 1, testbed.Options{Programs: []string{testbed.Seikan(t)}})
	j.node = j.cluster.Nodes[0]
	return j
}

func (j savedJob) ask(method string, request, answer any) error {
	return j.cluster.Client().Ask(j.t.Context(), method, request, answer)
}

func (j savedJob) show() (out savedjob.Details, err error) {
	err = j.ask("saved.show", savedjob.Ref{Name: savedName}, &out)
	return out, err
}

// table returns the full name of a table of the source.
func (j savedJob) table(name string) string { return j.source.name + ".public." + name }

// awaitFollowing waits until the newest version runs, and has copied all its tables.
func (j savedJob) awaitFollowing() {
	j.t.Helper()
	wait.NoError(j.t, "the newest version follows its tables", j.following)
}

func (j savedJob) following() error {
	job, err := j.show()
	if err != nil {
		return err
	}
	if job.RunVersion != job.Version || job.Pending || job.Status != string(state.Running) {
		return fmt.Errorf("the job is %+v", job.Job)
	}
	tables, err := j.cluster.Client().Tables(j.t.Context(), job.JobID)
	if err != nil {
		return err
	}
	if len(tables) == 0 {
		return fmt.Errorf("run %s has no tables", job.JobID)
	}
	for _, t := range tables {
		if t.ResyncRequested || (t.State != state.TableFollowing && t.State != state.TableOutOfSync) {
			return fmt.Errorf("a table is %+v", t)
		}
	}
	return nil
}
