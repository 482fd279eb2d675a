package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"seikan/appliance/mux"
	"seikan/engine/jobfile/job"
	"seikan/engine/runtime/rpc"
)

// Keyring holds the cluster key, which proves membership and seals the values of sensitive options. The node
// that forms the cluster creates the key, and other nodes receive it over the connection between nodes when
// they join. It is never written to the state store, checkpoints, or backups.
type Keyring struct {
	*Env
	Gossip *Gossip
	Peers  *Peers

	shut   shutJobs
	Sealer atomic.Pointer[job.Sealer] // nil: no cluster key
}

// Open reads the cluster key when the node starts.
func (k *Keyring) Open() error {
	key, err := ReadKey(k.Config.ClusterKeyFile)
	if err != nil {
		return fmt.Errorf("read the cluster key: %w; the user of the node must be able to read it (chown, seatunnel.seikan.cluster-key-file)", err)
	}
	k.Guard = mux.NewGuard(mux.GuardConfig{Members: MemberTexts(k.Config.Network.Members), Log: k.Log})
	return k.useKey(key)
}

// useKey activates a key. An empty key means that there is none yet.
func (k *Keyring) useKey(key []byte) error {
	if len(key) == 0 {
		return nil
	}
	sealer, err := job.NewSealer(key)
	if err != nil {
		return err
	}
	k.Sealer.Store(sealer)
	k.Guard.SetKey(key)
	if l := k.Gossip.List(); l != nil {
		l.TakeKey()
	}
	return nil
}

// FormerKeySuffix ends the name of the file that keeps a cluster key after its replacement.
const FormerKeySuffix = ".old"

// Former returns the sealer of the key that the present one has replaced.
func (k *Keyring) Former() (*job.Sealer, error) {
	path := k.Config.ClusterKeyFile + FormerKeySuffix
	key, err := ReadKey(path)
	switch {
	case err != nil:
		return nil, err
	case len(key) == 0:
		return nil, fmt.Errorf("put the former key into %s on every node", path)
	}
	return job.NewSealer(key)
}

// reread activates the key that an administrator copies to this node while it waits for a cluster.
func (k *Keyring) reread() {
	if k.Disk.ClusterID() != "" {
		return
	}
	key, err := ReadKey(k.Config.ClusterKeyFile)
	if err != nil || len(key) == 0 || bytes.Equal(key, k.Guard.Key()) {
		return
	}
	if k.useKey(key) == nil { // else it is still being copied
		k.Log.Info("cluster key found", "file", k.Config.ClusterKeyFile)
	}
}

// keepKey writes a new key to its file, unless the file exists, and activates the key in the file.
func (k *Keyring) keepKey(key []byte) error {
	key, err := writeKey(k.Config.ClusterKeyFile, key)
	if err != nil {
		return fmt.Errorf("save the cluster key: %w; make %s writable for this user, or put the key there", err, k.Config.ClusterKeyFile)
	}
	return k.useKey(key)
}

// makeKey creates the key of a new cluster.
func (k *Keyring) makeKey() error {
	if k.Guard.Key() != nil {
		return nil
	}
	return k.keepKey(newKey())
}

// takeKey gets the key from a node of the cluster. It tries one node after the other.
func (k *Keyring) takeKey(ctx context.Context, addrs []string) error {
	if k.Guard.Key() != nil {
		return nil
	}
	var all []error
	for _, addr := range addrs {
		var key []byte
		asking, cancel := context.WithTimeout(ctx, 5*time.Second)
		conn, err := k.Peers.Dial(addr)
		if err == nil {
			err = rpc.Ask(asking, conn, "cluster-key", nil, &key)
		}
		cancel()
		switch {
		case err != nil:
			all = append(all, err)
		case len(key) > 0:
			return k.keepKey(key)
		default: // the cluster has no key
			return nil
		}
	}
	return fmt.Errorf("get the cluster key from the cluster: %w", errors.Join(all...))
}
