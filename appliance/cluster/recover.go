package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"seikan/appliance/config"
	"seikan/db/durable"
	"seikan/db/raft"
	"seikan/engine/runtime/checkpoint"
)

// Recover turns the stopped node on this host into the only voter of its cluster when it starts next. The
// cluster gets a new ID, so that lost nodes are rejected if they come back. It returns the node's address.
func Recover(cfg *config.Config) (addr string, err error) {
	dir := filepath.Join(cfg.StateDir, "raft")
	held, err := Lock(filepath.Join(dir, "lock"), 0)
	switch {
	case errors.Is(err, ErrLocked):
		return "", fmt.Errorf("the node of %s is running: stop it first", cfg.StateDir)
	case err != nil:
		return "", fmt.Errorf("there is no state of a node in %s: %w", cfg.StateDir, err)
	}
	defer held.Close()
	if raft.LacksReplica(dir) {
		return "", errors.New("this node holds no replica of the state: run the command on a node that `seikan cluster status` lists " +
			"with one, or start those nodes with empty disks to restore the backup")
	}
	text, err := os.ReadFile(filepath.Join(dir, "node-id"))
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("there is no state of a node in %s", cfg.StateDir)
	}
	if err != nil {
		return "", fmt.Errorf("read the node's id: %w", err)
	}
	id := strings.TrimSpace(string(text))
	text, err = os.ReadFile(filepath.Join(dir, "members.json"))
	var members []raft.Member
	if err = errors.Join(err, json.Unmarshal(text, &members)); err != nil {
		return "", fmt.Errorf("read the members of the cluster: %w", err)
	}
	for _, m := range members {
		if m.ID == id {
			addr = m.Addr
		}
	}
	if addr == "" {
		return "", fmt.Errorf("this node (%s) is not among the members in its own state", id)
	}
	disk, err := ReadMembership(cfg.StateDir)
	if err != nil {
		return "", err
	}
	if disk.ClusterID() == "" {
		return "", errors.New("this node is in no cluster: there is nothing to recover")
	}
	// The format of hashicorp/raft's manual recovery. The store reads the file once, when it opens.
	peers, err := json.Marshal([]map[string]any{{"id": id, "address": addr, "non_voter": false}})
	if err != nil {
		return "", err
	}
	only, err := json.Marshal([]raft.Member{{ID: id, Addr: addr, Voter: true}})
	if err != nil {
		return "", err
	}
	if err := durable.Write(filepath.Join(dir, "store", "raft", "peers.json"), peers); err != nil {
		return "", fmt.Errorf("write the new members of the store: %w", err)
	}
	if err := durable.Write(filepath.Join(dir, "members.json"), only); err != nil {
		return "", fmt.Errorf("remove the other members: %w", err)
	}
	return addr, disk.become(membershipFile{ID: RandomID(16), Lost: disk.ClusterID(), Replaces: replacing(disk)})
}

// mostReplaced is how many earlier clusters a node remembers: they are part of each handshake.
const mostReplaced = 10

// replacing returns the clusters that a recovered one replaces.
func replacing(disk *Membership) []string {
	all := append(disk.Replaced(), disk.ClusterID())
	return all[max(0, len(all)-mostReplaced):]
}

// ErrOutdated is the error of a node that returns after its cluster was recovered without it.
var ErrOutdated = errors.New("this node's state is outdated")

// outdated ends this node: another cluster has its jobs, and they would run twice.
func (e *Env) outdated(cluster, addr string) {
	e.Fatal(fmt.Errorf("%w: `seikan cluster recover` has replaced cluster %s, which this node belongs to, by cluster %s at %s, which runs its jobs. To join that cluster, "+
		"delete %s and %s and start this node again", ErrOutdated, e.Disk.ClusterID(), cluster, addr, filepath.Join(e.Config.StateDir, "raft"), e.Disk.Path))
}

// AfterRecover starts a new incarnation of the state when the first master takes over after Recover. The lost
// disks may have had newer state: numbers that they assigned must not be reused, and checkpoints that only the
// storage knows are added to the state.
func (b *Bootstrap) AfterRecover(ctx context.Context) error {
	lost := b.Disk.LostCluster()
	if lost == "" {
		return nil
	}
	b.Log.Error("THIS CLUSTER WAS RECOVERED FROM ONE DISK, by `seikan cluster recover`: state that only the lost nodes held is gone, and none of them may come back with its old disk",
		"was", lost, "is", b.Disk.ClusterID())
	if err := b.Raft.ForgetMembers(ctx); err != nil {
		return err
	}
	if err := checkpoint.Recover(ctx, b.Master.Jobs, b.Blobs, b.Disk.ClusterID(), "recovery of cluster "+lost, b.Log); err != nil {
		return err
	}
	return b.Disk.Set(b.Disk.ClusterID(), b.Disk.Replaced())
}
