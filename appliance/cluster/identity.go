package cluster

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"seikan/appliance/config"
	"seikan/db/durable"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/release"
	"seikan/engine/runtime/checkpoint"
)

// Membership is the record on disk of the cluster that this node belongs to. It is written before any other
// node learns that this node is a member.
type Membership struct {
	Path    string `json:"-"`
	mu      sync.Mutex
	ID      string `json:"cluster_id"`
	Forming bool   `json:"forming"` // see begin
	Lost    string `json:"lost"`    // cluster that Recover abandoned; empty once the recovery is complete
	Planned int    `json:"planned"` // voters to wait for before the new cluster accepts jobs
	// Replaces are the clusters that Recover abandoned, oldest first. Their nodes must not run their jobs again.
	Replaces []string `json:"replaces"`
	// Release is the one that last wrote the record; empty up to 0.3.0.
	Release string `json:"release"`
}

// ReadMembership reads the record from a state directory.
func ReadMembership(dir string) (*Membership, error) {
	m := &Membership{Path: filepath.Join(dir, "cluster.json")}
	data, err := os.ReadFile(m.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err == nil {
		err = json.Unmarshal(data, m)
	}
	if err != nil {
		return nil, fmt.Errorf("read this node's cluster membership: %w", err)
	}
	return m, nil
}

// ClusterID returns the ID of this node's cluster, or "" if it has not joined one.
func (m *Membership) ClusterID() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ID
}

// LostCluster returns the cluster that Recover abandoned, or "" once the recovery is complete.
func (m *Membership) LostCluster() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.Lost
}

// PlannedVoters returns how many voters a new cluster waits for before it accepts jobs, or 0.
func (m *Membership) PlannedVoters() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.Planned
}

// Owner identifies this cluster in the checkpoints that it writes.
func (e *Env) Owner() *checkpoint.Owner {
	return &checkpoint.Owner{Cluster: e.Disk.ClusterID(), Name: e.Config.ClusterName}
}

// Set records that the node is a member of a cluster, which replaces others.
func (m *Membership) Set(id string, replaces []string) error {
	return m.become(membershipFile{ID: id, Replaces: replaces})
}

// Replaced returns the clusters that this node's cluster replaces.
func (m *Membership) Replaced() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.Replaces)
}

// membershipFile is the file format of a Membership after the cluster has been formed or joined.
type membershipFile struct {
	ID      string `json:"cluster_id"`
	Lost    string `json:"lost,omitempty"`
	Planned int    `json:"planned,omitempty"`

	Replaces []string `json:"replaces,omitempty"`
	Release  string   `json:"release"`
}

func (m *Membership) become(n membershipFile) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	failpoint.Point("identity.before")
	if err := m.note(n); err != nil {
		return fmt.Errorf("record this node's cluster membership: %w", err)
	}
	failpoint.Point("identity.after")
	return nil
}

// gathered records that the cluster accepts jobs. If the node crashes before that, it waits for the voters
// again.
func (m *Membership) gathered() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.note(membershipFile{ID: m.ID, Lost: m.Lost, Replaces: m.Replaces}); err != nil {
		return fmt.Errorf("record that the cluster accepts jobs: %w", err)
	}
	return nil
}

// upgraded reports whether the node has been a member with this release before.
func (m *Membership) upgraded() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ID != "" && m.Release == release.Current
}

// noteUpgrade records that a member runs this release. Other nodes record it when they join.
func (m *Membership) noteUpgrade() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ID == "" {
		return nil
	}
	if err := m.note(membershipFile{ID: m.ID, Lost: m.Lost, Planned: m.Planned, Replaces: m.Replaces}); err != nil {
		return fmt.Errorf("record this node's release: %w", err)
	}
	return nil
}

func (m *Membership) note(n membershipFile) error {
	n.Release = release.Current
	data, err := json.Marshal(n)
	if err != nil {
		return err
	}
	if err := durable.Write(m.Path, data); err != nil {
		return err
	}
	m.ID = n.ID
	m.Lost = n.Lost
	m.Planned = n.Planned
	m.Replaces = n.Replaces
	m.Release = n.Release
	return nil
}

// ReadKey reads the cluster key, or returns nil if the file does not exist.
func ReadKey(path string) ([]byte, error) {
	key, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return key, err
}

// BackupsMissing returns an error if the directory for backups is missing on a node that may have lost its state: it has
// a cluster key, but is in no cluster. Elsewhere the node creates the directory.
func BackupsMissing(cfg *config.Config, dir string) error {
	disk, err := ReadMembership(cfg.StateDir)
	if err != nil {
		return err
	}
	key, err := ReadKey(cfg.ClusterKeyFile)
	if err == nil && disk.ClusterID() == "" && len(key) > 0 {
		_, err = os.Stat(dir)
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; mount it, or make the folder if this cluster has never had backups", err)
	}
	return err
}

// writeKey writes the cluster key unless the file exists, and returns what the file contains.
func writeKey(path string, key []byte) ([]byte, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return os.ReadFile(path)
	}
	if err != nil {
		return nil, err
	}
	_, err = f.Write(key)
	return key, errors.Join(err, f.Sync(), f.Close())
}

// RandomID returns n random bytes in hexadecimal.
func RandomID(n int) string {
	b := make([]byte, n)
	_, _ = rand.Read(b) // crypto/rand never returns an error
	return hex.EncodeToString(b)
}
