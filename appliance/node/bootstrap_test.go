package node

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/cluster"
	"seikan/appliance/cluster/member"
	"seikan/appliance/config"
	"seikan/appliance/mux"
	"seikan/db/backup"
	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/storage"
)

func TestNewClusterRestoresTheNewestValidBackup(t *testing.T) {
	l := newLoner(t)
	l.serve()
	first := l.incarnation()
	l.submit("1")
	l.backUp()
	l.submit("2")
	l.backUp()
	l.submit("3")
	epoch, err := l.node.jobs.Epoch(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	l.stop() // with the disk intact, nothing is restored
	l.serve()
	if i := l.incarnation(); i != first || !l.knows("3") {
		t.Fatalf("a backup was restored over live data: %+v", i)
	}
	newest := l.backUp()
	l.loseDisk()
	data, err := os.ReadFile(newest)
	if err == nil {
		err = os.WriteFile(newest, data[:len(data)-3], 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	l.serve()
	second := l.incarnation()
	if second.ID == first.ID || second.ID != l.node.Disk.ClusterID() || second.RestoredFrom == "" || strings.HasSuffix(newest, second.RestoredFrom) || !second.Settled {
		t.Errorf("the new incarnation is %+v after %+v", second, first)
	}
	if !l.knows("1") || !l.knows("2") {
		t.Error("jobs that were backed up are gone")
	}
	if now, err := l.node.jobs.Epoch(t.Context()); err != nil || now < epoch+1_000_000 {
		t.Errorf("the epoch is %d after %d (%v)", now, epoch, err)
	}
	if !strings.Contains(l.log.String(), "A BACKUP IS DAMAGED") {
		t.Error("nothing is said of the damaged backup")
	}
	l.submit("4")
	l.backUp()
	l.loseDisk()
	l.serve()
	if !l.knows("4") {
		t.Error("the second life was not backed up")
	}
}

// awayStore is a storage that can be made unavailable.
type awayStore struct {
	storage.Store
	away atomic.Bool
}

func (s *awayStore) List(ctx context.Context, prefix, after string, limit int) (storage.Page, error) {
	if s.away.Load() {
		return storage.Page{}, &storage.Error{Op: "list", Path: "away", Err: syscall.ECONNREFUSED}
	}
	return s.Store.List(ctx, prefix, after, limit)
}

// A restored state is used only after newer checkpoints have been added to it. A node that is killed before
// that starts over.
func TestInterruptedFormationStartsOver(t *testing.T) {
	l := newLoner(t)
	l.serve()
	l.submit("1")
	l.backUp()
	l.loseDisk()
	away := &awayStore{Store: l.store("checkpoints")}
	away.away.Store(true)
	l.blobs = away
	if err := l.start(); err != nil {
		t.Fatal(err)
	}
	wait.For(l.t, "the restored state cannot be settled", func() bool { return strings.Contains(l.log.String(), "connection refused") && l.node.Raft.IsLeader() })
	if l.node.Ready(t.Context()) || l.node.Disk.ClusterID() != "" {
		t.Error("a cluster is formed though its state is not settled")
	}
	if _, err := l.node.services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: "env {}"}); err == nil {
		t.Error("a job is accepted before the state is settled")
	}
	l.stop()
	if text, err := os.ReadFile(filepath.Join(l.stateDir(), "cluster.json")); err != nil || !strings.Contains(string(text), `"forming":true`) {
		t.Fatalf("nothing says that the node was forming a cluster: %s %v", text, err)
	}
	away.away.Store(false)
	l.serve()
	if i := l.incarnation(); i.RestoredFrom == "" || !i.Settled || !l.knows("1") {
		t.Errorf("after the second try: %+v, job known: %v", i, l.knows("1"))
	}
}

func TestOnlyAClusterThatWasNotFormedToTheEndIsThrownAway(t *testing.T) {
	t.Parallel()
	for note, kept := range map[string]bool{
		`{"cluster_id":"","forming":true}`:   false,
		`{"cluster_id":"c1"}`:                true,
		`{"cluster_id":"c1","forming":true}`: true,
		`{"cluster_id":""}`:                  true, // it has joined a cluster, but has not recorded it yet
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "cluster.json"), []byte(note), 0o600); err != nil {
			t.Fatal(err)
		}
		leave(t, dir, "node")
		raftDir := filepath.Join(dir, "raft")
		for _, name := range []string{"lock", "node-id", "members.json", "store/raft.db"} {
			path := filepath.Join(raftDir, name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		m, err := cluster.ReadMembership(dir)
		if err == nil {
			err = cluster.DropUnfinished(m, raftDir)
		}
		if err != nil {
			t.Fatal(err)
		}
		for name, want := range map[string]bool{"lock": true, "node-id": true, "members.json": kept, "store": kept} {
			if _, err := os.Stat(filepath.Join(raftDir, name)); (err == nil) != want {
				t.Errorf("%s: %s is there: %v", note, name, err == nil)
			}
		}
		// A node in a cluster no longer needs the copy of the backup, which would stay on the disk forever.
		if _, err := os.Stat(filepath.Join(dir, "restore")); (err == nil) != (m.ClusterID() == "") {
			t.Errorf("%s: the copy of a backup is there: %v", note, err == nil)
		}
	}
}

// leave puts the copy of a backup into a state directory, as a crash would leave it.
func leave(t *testing.T, stateDir, by string) {
	t.Helper()
	dir := filepath.Join(stateDir, "restore")
	err := os.MkdirAll(dir, 0o700)
	for name, text := range map[string]string{"state.db": "a database", "restore.json": `{"from":"b","by":"` + by + `"}`} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// A backup that the node downloaded by itself is not an administrator's decision: it does not force a second
// cluster, and the node joins an existing one.
func TestOnlyARestoreThatWasOrderedForcesAClusterOrBlocksAJoin(t *testing.T) {
	t.Parallel()
	for by, ordered := range map[string]bool{"seikan restore": true, "node": false, "": true} { // "": written by a version that did not record it
		dir := t.TempDir()
		leave(t, dir, by)
		disk, err := cluster.ReadMembership(dir)
		if err != nil {
			t.Fatal(err)
		}
		s := assemble(&core{Env: &cluster.Env{Config: &config.Config{StateDir: dir}, Disk: disk, Guard: &mux.Guard{}}})
		if got := s.formation.Identity().Forms; (got == member.ByRestore) != ordered {
			t.Errorf("by %q: it says that it forms a cluster by %q", by, got)
		}
		err = s.formation.Follow(t.Context(), member.Decision{Do: member.Join}) // no node is there to join
		if refused := err != nil && strings.Contains(err.Error(), "`seikan restore` has prepared"); refused != ordered {
			t.Errorf("by %q: %v", by, err)
		}
		if _, err := os.Stat(filepath.Join(dir, "restore")); (err == nil) != ordered {
			t.Errorf("by %q: the copy is there: %v", by, err == nil)
		}
	}
}

// An unreadable note may be from an administrator: the other nodes wait, and this node says what is wrong.
func TestNodeWithUnreadableMembershipFileIsNotNew(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	leave(t, dir, "seikan restore")
	if err := os.WriteFile(filepath.Join(dir, "restore", "restore.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	disk, err := cluster.ReadMembership(dir)
	if err != nil {
		t.Fatal(err)
	}
	s := assemble(&core{Env: &cluster.Env{Config: &config.Config{StateDir: dir}, Disk: disk}})
	if got := s.formation.Identity().Forms; got != member.ByRestore {
		t.Errorf("it forms a cluster by %q", got)
	}
	if _, err := s.bootstrap.InitialState(t.Context()); err == nil || !strings.Contains(err.Error(), "seikan restore") {
		t.Errorf("it would form one: %v", err)
	}
	if err := disk.Set("c1", nil); err != nil {
		t.Fatal(err)
	}
	if got := s.formation.Identity(); got.Forms != "" || got.ClusterID != "c1" {
		t.Errorf("in a cluster it says %+v", got)
	}
}

// The newest backup is looked up again, since another one may have been made or put back in the meantime.
func TestNodeRefreshesItsOwnCopy(t *testing.T) {
	l := newLoner(t)
	l.serve()
	l.submit("1")
	l.backUp()
	l.submit("2")
	newest := l.backUp()
	l.loseDisk()
	if err := os.Rename(newest, l.dir+"/hidden"); err != nil {
		t.Fatal(err)
	}
	away := &awayStore{Store: l.store("checkpoints")}
	away.away.Store(true)
	l.blobs = away
	if err := l.start(); err != nil {
		t.Fatal(err)
	}
	wait.For(l.t, "the restored state cannot be settled", func() bool {
		return strings.Contains(l.log.String(), "not in a cluster yet") && l.node.Raft.IsLeader()
	})
	if l.node.bootstrap.Staged() {
		t.Error("a node's own copy is taken for an ordered restore")
	}
	l.stop()
	if _, err := os.Stat(filepath.Join(l.stateDir(), "restore", "restore.json")); err != nil {
		t.Fatalf("nothing was copied: %v", err)
	}
	if err := os.Rename(l.dir+"/hidden", newest); err != nil {
		t.Fatal(err)
	}
	away.away.Store(false)
	l.serve()
	if i := l.incarnation(); !strings.HasSuffix(newest, i.RestoredFrom) || !l.knows("2") {
		t.Errorf("it was restored from %s, not from %s", i.RestoredFrom, newest)
	}
}

// A node with a copy of the configuration does not run the jobs of a live cluster, and says which cluster runs
// them. It restores the backup once that cluster is dead.
func TestRestoreIsRejectedWhileTheClusterRuns(t *testing.T) {
	t.Parallel()
	l, copied := newLoner(t), newLoner(t)
	l.serve()
	l.submit("1")
	l.backUp()
	copied.backups = l.backups
	key, err := os.ReadFile(l.keyFile())
	if err == nil {
		err = errors.Join(os.MkdirAll(filepath.Dir(copied.keyFile()), 0o700), os.WriteFile(copied.keyFile(), key, 0o600))
	}
	if err == nil {
		err = copied.start()
	}
	if err != nil {
		t.Fatal(err)
	}
	wait.For(copied.t, "it names the cluster that lives", func() bool {
		why := copied.node.WaitingFor.Load()
		return why != nil && strings.Contains(*why, l.node.Addr()) && strings.Contains(*why, "member list")
	})
	if copied.node.Disk.ClusterID() != "" {
		t.Error("there are two clusters with one past")
	}
	l.stop()
	wait.For(copied.t, "the cluster is restored", func() bool { return copied.node.Ready(t.Context()) })
	if !copied.knows("1") {
		t.Error("the job is gone")
	}
}

// Two clusters with the same example configuration do not run each other's jobs.
func TestTheBackupOfAnotherClusterIsRefused(t *testing.T) {
	l := newLoner(t)
	l.serve()
	l.submit("1")
	l.backUp()
	l.loseDisk()
	l.name = "another"
	if err := l.start(); err != nil {
		t.Fatal(err)
	}
	wait.For(l.t, "the other cluster's backup is refused", func() bool {
		return l.node.WaitingFor.Load() != nil && strings.Contains(*l.node.WaitingFor.Load(), "clusterName")
	})
	if why := *l.node.WaitingFor.Load(); !strings.Contains(why, `"test"`) || !strings.Contains(why, `"another"`) || l.node.Disk.ClusterID() != "" {
		t.Errorf("it says %q and is in cluster %q", why, l.node.Disk.ClusterID())
	}
}

// `seikan restore` prepares a node for a cluster of any size, but never a node that has data.
func TestARestoreIsPreparedForANodeWithoutACluster(t *testing.T) {
	l := newLoner(t)
	l.serve()
	l.submit("1")
	cfg, key := l.node.Config, l.node.Guard.Key()
	l.backUp()
	l.stop()
	i, err := backup.Newest(t.Context(), l.backups, key, backup.Selector{Folder: "copied"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cluster.LockStopped(cfg); err == nil || !strings.Contains(err.Error(), "never restored over live data") {
		t.Errorf("over live data: %v", err)
	}
	other := newLoner(t) // another cluster, without backups of its own
	other.name, other.backups = "larger", nil
	cfg2 := *cfg
	cfg2.StateDir = other.stateDir()
	if err := os.MkdirAll(other.stateDir(), 0o700); err != nil {
		t.Fatal(err)
	}
	v, err := cluster.LockStopped(&cfg2)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(v.BeginWith(t.Context(), l.backups, i, key, state.Revocations{}), v.Close()); err != nil {
		t.Fatal(err)
	}
	if disk, err := cluster.ReadMembership(other.stateDir()); err != nil || !assemble(&core{Env: &cluster.Env{Config: &cfg2, Disk: disk}}).bootstrap.Staged() {
		t.Errorf("the node does not know that a restore was ordered (%v)", err)
	}
	other.serve()
	if got := other.incarnation(); !other.knows("1") || got.RestoredFrom != i.Name {
		t.Errorf("the prepared cluster is %+v, job known: %v", got, other.knows("1"))
	}
	wait.For(other.t, "what was prepared is removed", func() bool {
		_, err := os.Stat(filepath.Join(other.stateDir(), "restore"))
		return errors.Is(err, fs.ErrNotExist)
	})
	other.stop()
	other.serve()
	if !other.knows("1") {
		t.Error("the job is gone after a restart")
	}
}

// A restore cannot run while the node or another restore uses the same directory.
func TestARestoreIsAlone(t *testing.T) {
	l := newLoner(t)
	l.backups = nil
	cfg := config.Config{StateDir: l.stateDir(), Role: config.Hybrid}
	refused := func(says ...string) {
		t.Helper()
		v, err := cluster.LockStopped(&cfg)
		if err == nil {
			_ = v.Close()
			t.Error("the node is not held by anybody")
			return
		}
		for _, want := range append(says, cfg.StateDir) {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%v does not say %q", err, want)
			}
		}
	}
	v, err := cluster.LockStopped(&cfg)
	if err != nil {
		t.Fatal(err)
	}
	refused("another `seikan restore`")
	if _, err := cluster.Lock(filepath.Join(cfg.StateDir, "raft", "lock"), 0); !errors.Is(err, cluster.ErrLocked) {
		t.Errorf("the node could be started meanwhile: %v", err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	l.serve()
	refused("is running", "stop it first")
	l.stop()
	refused("in cluster")
}
