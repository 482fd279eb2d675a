package endtoend

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/storage"
)

func resize(t *testing.T, kind string) {
	keys, folder := storageKeys(t, kind)
	three := startCluster(t, 3, withBackups(keys, folder, "recovery"))
	client := three.Client()
	jobs := three.numbered(client, 4)
	three.waitMoving(client, jobs)
	three.disaster(client, jobs)

	other := newCluster(t, 1, withBackups(keys, folder, "another"))
	other.Nodes[0].Start()
	wait.For(other.t, "the backup of another cluster is refused", func() bool { return other.Logged("the backup belongs to another cluster", "clusterName") > 0 })
	other.Nodes[0].Kill()

	one := newCluster(t, 1, withBackups(keys, folder, "recovery"))
	one.takeKey(three)
	keys = maps.Clone(keys)
	keys["namespace"] = folder + "/imap/copied"
	back := futureBackups(t, openStore(t, keys))
	if out, err := one.Nodes[0].Try("seikan", "restore", "--cluster", "copied"); err == nil || !strings.Contains(out, "written by a newer version") {
		t.Errorf("seikan restore of a backup that a newer version wrote: %v, %s", err, out)
	}
	one.Nodes[0].Start()
	wait.For(one.t, "the backup of a newer version is refused", func() bool { return one.Logged("the backup was written by a newer version") > 0 })
	one.Nodes[0].Kill()
	if restored(one.Nodes[0]) {
		t.Error("it is restored")
	}
	one.Nodes[0].Wipe()
	back()

	for _, c := range []*cluster{one, newCluster(t, 3, withBackups(keys, folder, "recovery"))} {
		if c != one {
			c.takeKey(three)
		}
		told := len(c.Nodes) - 1 // has the highest port, so it would not form a cluster by itself
		c.Nodes[told].Run("seikan", "restore", "--cluster", "copied")
		c.StartAll() // at the same time
		for i := range c.Nodes {
			if restored(c.Nodes[i]) != (i == told) {
				t.Errorf("node %d of %d begins a cluster with the backup: %v", i, len(c.Nodes), restored(c.Nodes[i]))
			}
		}
		client = c.Client()
		c.waitMoving(client, jobs)
		if c == one {
			c.disaster(client, jobs)
		} else {
			c.finish(client, jobs)
			c.comesLate(told)
		}
	}
}

// comesLate prepares a node to form a cluster although one exists: it must report that, overwrite nothing, and
// join once the backup is removed.
func (c *cluster) comesLate(i int) {
	c.t.Helper()
	c.Nodes[i].Wipe()
	c.Nodes[i].Run("seikan", "restore", "--cluster", "copied", "--force") // --force, since that cluster is alive
	began := c.Logged("formed a new cluster")
	c.Nodes[i].Start()
	dir := c.Nodes[i].Path("state/restore")
	wait.For(c.t, "the node says that its backup is not used", func() bool { return c.Logged("the prepared backup is not used", "remove "+dir) > 0 })
	if n := c.Logged("formed a new cluster"); n != began {
		c.t.Errorf("%d clusters were formed, %d before", n, began)
	}
	if err := os.RemoveAll(dir); err != nil {
		c.t.Fatal(err)
	}
	c.WaitHealthy()
}

// takeKey copies the cluster key of another cluster.
func (c *cluster) takeKey(from *cluster) {
	c.t.Helper()
	key, err := os.ReadFile(filepath.Join(from.Dir, "seikan-cluster.key"))
	if err == nil {
		err = os.WriteFile(filepath.Join(c.Dir, "seikan-cluster.key"), key, 0o600)
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// futureBackups changes every backup as if a newer version had written it: eight magic bytes, the version, the
// length of the header, the header, and a checksum of all these. back restores them.
func futureBackups(t *testing.T, blobs storage.Store) (back func()) {
	t.Helper()
	were := map[string][]byte{}
	put := func(name string, data []byte) {
		t.Helper()
		if _, err := blobs.Put(t.Context(), name, bytes.NewReader(data)); err != nil {
			t.Fatal(err)
		}
	}
	page, err := blobs.List(t.Context(), "state/", "", 1000)
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range page.Objects {
		if !strings.HasSuffix(o.Name, ".snap") {
			continue // a heartbeat, not a backup
		}
		r, err := blobs.Get(t.Context(), o.Name, 0, -1)
		if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(r)
		_ = r.Close()
		if err != nil || !bytes.HasPrefix(data, []byte("SEIKANDB")) {
			t.Fatalf("%s is no backup: %v", o.Name, err)
		}
		were[o.Name] = bytes.Clone(data)
		binary.BigEndian.PutUint32(data[8:], binary.BigEndian.Uint32(data[8:])+1)
		header := 16 + binary.BigEndian.Uint32(data[12:])
		sum := sha256.Sum256(data[:header])
		copy(data[header:], sum[:])
		put(o.Name, data)
	}
	if len(were) == 0 {
		t.Fatal("there are no backups")
	}
	return func() {
		for name, data := range were {
			put(name, data)
		}
	}
}
