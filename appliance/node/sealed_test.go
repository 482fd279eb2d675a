package node

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/api"
	"seikan/db/backup"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/rpc"
)

// submitSealed submits a job that does not end and has a sealed value.
func (l *loner) submitSealed(id string) {
	l.t.Helper()
	text := `{"env":{"job.name":"hush","job.mode":"STREAMING","read_limit.rows_per_second":10},"source":[{"plugin_name":"FakeSource","row.num":100000000,"split.num":10000,"schema":{"fields":{"id":"bigint"}}}],
		"sink":[{"plugin_name":"Assert","rules":{"row_rules":[{"rule_type":"MIN_ROW","rule_value":1}]}}]}`
	root, err := conf.Parse("job.json", []byte(text), conf.Options{})
	if err != nil {
		l.t.Fatal(err)
	}
	sealed, err := l.node.keys.Sealer.Load().Seal(root, func(_, key string) bool { return key == "job.name" })
	if err != nil {
		l.t.Fatal(err)
	}
	stored := string(conf.JSON(sealed))
	if !strings.Contains(stored, job.Sealed) {
		l.t.Fatalf("nothing is sealed in %s", stored)
	}
	if _, err := l.node.jobs.CreateJob(l.t.Context(), state.Submit{ID: id, Name: "n", Mode: "STREAMING", Text: stored, TextFormat: "json"}, "op-"+id); err != nil {
		l.t.Fatal(err)
	}
}

// runs reports whether tasks of a job are running.
func (l *loner) runs() bool {
	for _, task := range l.node.worker.Tasks() {
		if task.Role == rpc.Coordinator && task.State == rpc.Running {
			return true
		}
	}
	return false
}

// A node that starts with a different cluster key logs an error at once. Jobs that the old key sealed wait
// instead of failing, others run, and all continue once the old key is back.
func TestJobsSealedWithAnotherKeyWaitAndTheNodeSaysSo(t *testing.T) {
	l := newLoner(t)
	l.backups = nil
	l.serve()
	l.submitSealed("1")
	wait.For(l.t, "the job runs", l.runs)
	if k, err := l.node.keys.Status(t.Context(), api.Empty{}); err != nil || k.Warning() != "" {
		t.Errorf("of the right key: %+v, %v", k, err)
	}
	l.stop()
	key, err := os.ReadFile(l.keyFile())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(l.keyFile(), []byte(strings.Repeat("0f", 32)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	l.serve()
	wait.For(l.t, "the job says what it waits for", func() bool {
		p, err := l.node.jobAPI.Progress(t.Context(), api.JobRequest{ID: "1"})
		return err == nil && strings.Contains(p.Waiting, "a different cluster key") && strings.Contains(p.Waiting, l.keyFile())
	})
	if j, err := l.node.jobs.Job(t.Context(), "1"); err != nil || j.Status != state.Running || l.runs() {
		t.Errorf("the job is %s and runs: %v (%v)", j.Status, l.runs(), err)
	}
	if log := l.log.String(); strings.Count(log, "THE CLUSTER KEY HAS CHANGED") != 1 || !strings.Contains(log, "jobs=1") {
		t.Error("the log does not say so once")
	}
	if s, err := l.node.clusterAPI.Status(t.Context()); err != nil || s.Key == nil || s.Key.Warning() == "" || !strings.Contains(strings.Join(s.Warnings, "\n"), s.Key.Warning()) {
		t.Errorf("the cluster's status is %+v (%v)", s, err)
	}
	row, err := l.node.jobs.Job(t.Context(), "1")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.node.services.Jobs.SubmitText(t.Context(), submit.Request{ID: "3", Format: "json", Text: row.Text}); err == nil || !strings.Contains(err.Error(), "job.name") || l.knows("3") {
		t.Errorf("a job is taken that nobody here can open: %v", err)
	}
	l.submit("2")
	l.stop()
	if err := os.WriteFile(l.keyFile(), key, 0o600); err != nil {
		t.Fatal(err)
	}
	l.serve()
	wait.For(l.t, "the job runs again", l.runs)
}

// An encrypted backup waits for the cluster key and names its file. No new key is created in the meantime.
func TestARestoreWaitsForTheKey(t *testing.T) {
	l := newLoner(t)
	l.serve()
	l.submit("1")
	l.backUp()
	l.loseDisk()
	hidden := l.keyFile() + ".hidden"
	if err := os.Rename(l.keyFile(), hidden); err != nil {
		t.Fatal(err)
	}
	if err := l.start(); err != nil {
		t.Fatal(err)
	}
	wait.For(l.t, "it names the key file", func() bool {
		return l.node.WaitingFor.Load() != nil && strings.Contains(*l.node.WaitingFor.Load(), l.keyFile())
	})
	if _, err := os.Stat(l.keyFile()); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("another key was made (%v)", err)
	}
	if err := os.Rename(hidden, l.keyFile()); err != nil {
		t.Fatal(err)
	}
	wait.For(l.t, "the cluster is restored", func() bool { return l.node.Ready(t.Context()) })
	if !l.knows("1") {
		t.Error("the job is gone")
	}
}

// A job with sealed secrets waits for the missing cluster key, even in a cluster restored from an unencrypted
// backup.
func TestSealedJobsWaitForTheKey(t *testing.T) {
	l := newLoner(t)
	l.serve()
	l.submitSealed("1")
	hidden := l.keyFile() + ".hidden"
	waits := func(name string) {
		t.Helper()
		if err := os.Rename(l.keyFile(), hidden); err != nil {
			t.Fatal(err)
		}
		l.serve()
		wait.For(l.t, name+": the job says what it waits for", func() bool {
			p, err := l.node.jobAPI.Progress(t.Context(), api.JobRequest{ID: "1"})
			return err == nil && strings.Contains(p.Waiting, l.keyFile())
		})
		if j, err := l.node.jobs.Job(t.Context(), "1"); err != nil || j.Status != state.Running || l.runs() {
			t.Errorf("%s: the job is %s and runs: %v (%v)", name, j.Status, l.runs(), err)
		}
		if _, err := os.Stat(l.keyFile()); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: another key was made (%v)", name, err)
		}
		if b, err := l.node.uploads.backupsHere(t.Context(), api.Empty{}); l.backups != nil && (err != nil || b == nil || !strings.Contains(b.Warning(), l.keyFile())) {
			t.Errorf("%s: nothing says that the state is not backed up: %+v, %v", name, b, err)
		}
		if f := (restBackend{l.node}).Facts(t.Context()); l.backups != nil && (f.BackupAge == nil || *f.BackupAge <= api.BackupsBehind) {
			t.Errorf("%s: no alarm goes off: %v", name, f.BackupAge)
		}
		secret := `{"env":{},"source":[{"plugin_name":"FakeSource","schema":{"fields":{"n":"int"}}}],"sink":[{"plugin_name":"Assert","password":"geheim","rules":{"row_rules":[{"rule_type":"MIN_ROW","rule_value":0}]}}]}`
		if _, err := l.node.services.Jobs.SubmitText(t.Context(), submit.Request{Format: "json", Text: secret}); err == nil || !strings.Contains(err.Error(), l.keyFile()) {
			t.Errorf("%s: a secret is stored in clear: %v", name, err)
		}
		if err := os.Rename(hidden, l.keyFile()); err != nil {
			t.Fatal(err)
		}
		wait.For(l.t, name+": the job runs", l.runs)
	}
	wait.For(l.t, "the job runs", l.runs)
	l.stop()
	waits("disk kept")

	l.stop()
	backups := l.backups
	l.backups = nil
	l.serve()
	u := &backup.Uploader{Store: backups, Folder: "copied", Cluster: l.name, ClusterID: l.node.Disk.ClusterID(), Source: l.node.Raft.Backup,
		Version: l.node.Master.Jobs.Changes, Log: slog.New(slog.DiscardHandler)}
	if _, err := u.Now(t.Context()); err != nil {
		t.Fatal(err)
	}
	l.loseDisk()
	l.backups = backups
	waits("restored")
}
