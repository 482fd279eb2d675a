package raft

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	hraft "github.com/hashicorp/raft"
	rlog "github.com/rqlite/rqlite/v8/store/log"

	"seikan/appliance/testbed/wait"
)

func TestOnlyReplicatedStateIsDiscarded(t *testing.T) {
	t.Parallel()
	v := func(ids ...string) (out []Member) {
		for _, id := range ids {
			name, non := strings.CutPrefix(id, "-")
			out = append(out, Member{ID: name, Addr: name + ":1", Voter: !non})
		}
		return out
	}
	for _, c := range []struct {
		members []Member
		want    damageAction
	}{
		{nil, keepDamaged},
		{v("me"), keepDamaged},
		{v("me", "a"), keepDamaged}, // a alone is not a majority
		{v("me", "a", "b"), discardState},
		{v("me", "a", "b", "c"), discardState},
		{v("me", "-a", "-b"), keepDamaged},
		{v("-me", "a"), discardState},
		{v("-me", "a", "b"), discardState},
		{v("-me"), keepDamaged},
		{v("a", "b"), discardState}, // removed meanwhile
		{append(v("a"), Member{ID: "before", Addr: "me:1", Voter: true}), keepDamaged}, // another id at this address is this node
	} {
		if got := onDamage("me", "me:1", c.members); got != c.want {
			t.Errorf("%v: %v, want %v", c.members, got, c.want)
		}
	}
}

// spoil overwrites 8 KiB of a file: at 0 both meta pages of bbolt, or the header of SQLite.
func spoil(t *testing.T, path string, at int) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if len(data) < at+8192 {
		t.Fatalf("%s has only %d bytes", path, len(data))
	}
	copy(data[at:], bytes.Repeat([]byte{0x5a}, 8192))
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

func snapshotFile(t *testing.T, dir string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, storeDir, snapshotsDir, "*.db"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no snapshot: %v", err)
	}
	return files[0]
}

func TestDamagedNodeRejoinsByItself(t *testing.T) {
	t.Parallel()
	log := func(_ *testing.T, dir string) string { return filepath.Join(dir, storeDir, "raft.db") }
	for name, c := range map[string]struct {
		file func(*testing.T, string) string
		at   int
	}{
		"log":                         {log, 0},
		"snapshot":                    {snapshotFile, 0},
		"snapshot, seen by its check": {snapshotFile, 16384},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes := three(t)
			write(t, nodes[0].LeaderStore(), op("a"))
			n := nodes[2]
			wait.For(t, "the members are kept", func() bool {
				m, _ := recallMembers(n.cfg.Dir)
				return len(m) == 3
			})
			wait.For(t, "there is a snapshot", func() bool { return n.Snapshot() == nil })
			if err := n.stop(); err != nil {
				t.Fatal(err)
			}
			spoil(t, c.file(t, n.cfg.Dir), c.at)
			write(t, nodes[0].LeaderStore(), op("b"))

			back := n.again(t).ready(t)
			if back.ID() == n.ID() {
				t.Error("a node that has forgotten its promises keeps its id")
			}
			wait.For(t, "the old id is gone and the new one votes", func() bool {
				members, err := nodes[0].Members()
				voters := 0
				for _, m := range members {
					if m.ID == n.ID() {
						return false
					}
					if m.Voter {
						voters++
					}
				}
				return err == nil && voters == 3
			})
			nodes[1].kill()
			write(t, back.Forwarding(), op("c"))
			if got := number(t, back.Forwarding(), "SELECT count(*) FROM op"); got != 3 {
				t.Errorf("%d rows", got)
			}
			if _, err := os.Stat(filepath.Join(n.cfg.Dir, damagedDir)); err != nil {
				t.Errorf("the damaged state is not kept for a look: %v", err)
			}
		})
	}
}

// Under its old ID, other nodes would rely on votes and entries that the node has lost. An only
// voter does not start, so that the store can be restored.
func TestNodeWithMissingStoreTakesNewID(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	n := nodes[2]
	wait.For(t, "the members are kept", func() bool {
		m, _ := recallMembers(n.cfg.Dir)
		return len(m) == 3
	})
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(n.cfg.Dir, storeDir)); err != nil {
		t.Fatal(err)
	}
	back := n.again(t).ready(t)
	if back.ID() == n.ID() {
		t.Error("a node that has forgotten its promises keeps its id")
	}
	awaitMember(t, nodes[0], back.ID(), func(m Member) bool { return m.Voter })

	only := single(t)
	wait.For(t, "the members are kept", func() bool {
		m, _ := recallMembers(only.cfg.Dir)
		return len(m) == 1
	})
	if err := only.stop(); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(only.cfg.Dir, storeDir), filepath.Join(only.cfg.Dir, "aside")); err != nil {
		t.Fatal(err)
	}
	if _, err := openNode(t, only.cfg.Dir, only.Addr()); err == nil || !strings.Contains(err.Error(), "the store is missing") {
		t.Fatalf("error is %v", err)
	}
}

func TestDamagedOnlyNodeIsNotDiscarded(t *testing.T) {
	t.Parallel()
	n := single(t)
	write(t, n.LeaderStore(), op("a"))
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(n.cfg.Dir, storeDir, "raft.db")
	good, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	spoil(t, path, 0)
	_, err = openNode(t, n.cfg.Dir, n.Addr())
	var d *damage
	if !errors.As(err, &d) || !strings.Contains(err.Error(), "backup") {
		t.Fatalf("error is %v", err)
	}
	if err := os.WriteFile(path, good, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := number(t, n.again(t).ready(t).LeaderStore(), "SELECT count(*) FROM op"); got != 1 {
		t.Errorf("%d rows after the file was put back", got)
	}
}

func TestANodeKilledWhileItDeletesAnOldSnapshotStarts(t *testing.T) {
	t.Parallel()
	n := single(t)
	write(t, n.LeaderStore(), op("a"))
	if err := errors.Join(n.Snapshot(), n.stop()); err != nil {
		t.Fatal(err)
	}
	emptied := filepath.Join(n.cfg.Dir, storeDir, snapshotsDir, "1-1-1700000000000")
	if err := os.Mkdir(emptied, 0o700); err != nil {
		t.Fatal(err)
	}
	if got := number(t, n.again(t).ready(t).LeaderStore(), "SELECT count(*) FROM op"); got != 1 {
		t.Errorf("%d rows after the start", got)
	}
}

// emptySnapshotMeta truncates the meta.json of a stopped node's only snapshot, and returns its path and former content.
func emptySnapshotMeta(t *testing.T, n *testNode) (path string, content []byte) {
	t.Helper()
	path = filepath.Join(strings.TrimSuffix(snapshotFile(t, n.cfg.Dir), ".db"), metaFile)
	content, err := os.ReadFile(path)
	if err == nil {
		err = os.Truncate(path, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path, content
}

func TestANodeKilledWhileItRewritesTheMetaFileOfASnapshotStarts(t *testing.T) {
	t.Parallel()
	n := single(t)
	write(t, n.LeaderStore(), op("a"))
	if err := errors.Join(n.Snapshot(), n.stop()); err != nil {
		t.Fatal(err)
	}
	emptySnapshotMeta(t, n)
	if got := number(t, n.again(t).ready(t).LeaderStore(), "SELECT count(*) FROM op"); got != 1 {
		t.Errorf("%d rows after the start", got)
	}
}

func TestTheMetaFileOfASnapshotIsRebuiltOnlyFromACompleteLog(t *testing.T) {
	t.Parallel()
	n := single(t)
	write(t, n.LeaderStore(), op("a"))
	if err := errors.Join(n.Snapshot(), n.stop()); err != nil {
		t.Fatal(err)
	}
	store := filepath.Join(n.cfg.Dir, storeDir)
	older := filepath.Join(strings.TrimSuffix(snapshotFile(t, n.cfg.Dir), ".db"), metaFile)
	olderMeta, err := readSnapshotMeta(filepath.Dir(older))
	if err != nil {
		t.Fatal(err)
	}
	_, olderContent := emptySnapshotMeta(t, n)
	requireRebuilt(t, store, older, olderContent)

	withoutSize := bytes.Replace(olderContent, fmt.Appendf(nil, `"Size":%d`, olderMeta.Size), []byte(`"Size":0`), 1)
	if err := os.WriteFile(older, withoutSize, 0o600); err != nil || bytes.Equal(withoutSize, olderContent) {
		t.Fatalf("the size stays in %s (error: %v)", withoutSize, err)
	}
	requireRebuilt(t, store, older, olderContent)

	n = n.again(t).ready(t)
	write(t, n.LeaderStore(), op("b"))
	if err := errors.Join(n.Snapshot(), n.stop()); err != nil {
		t.Fatal(err)
	}
	logs, err := rlog.New(filepath.Join(store, logFile), false)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(logs.DeleteRange(1, olderMeta.Index), logs.Close()); err != nil {
		t.Fatal(err)
	}
	newer, newerContent := emptySnapshotMeta(t, n)
	if err := repairSnapshotMeta(store); !errors.Is(err, hraft.ErrLogNotFound) { // as after a snapshot from the leader
		t.Fatalf("error is %v", err)
	}

	if err := errors.Join(os.Mkdir(filepath.Dir(older), 0o700), os.WriteFile(older, olderContent, 0o600)); err != nil {
		t.Fatal(err)
	}
	requireRebuilt(t, store, newer, newerContent)
}

func requireRebuilt(t *testing.T, store, path string, want []byte) {
	t.Helper()
	if err := repairSnapshotMeta(store); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
		t.Fatalf("%s has %q, want %q (error: %v)", path, got, want, err)
	}
}
