package api

import (
	"cmp"
	"fmt"
	"time"
)

// BackupStatus is the state of a cluster's backups.
type BackupStatus struct {
	Storage  string        `json:"storage"`
	Behind   time.Duration `json:"behind_ns"`        // changes older than this are in the newest backup
	Newest   string        `json:"newest,omitempty"` // name of the object; empty: this master has made none yet
	Number   int64         `json:"number,omitempty"`
	Taken    time.Time     `json:"taken,omitzero"`
	Bytes    int64         `json:"bytes,omitempty"` // stored size
	Failures int64         `json:"failures,omitempty"`
	Error    string        `json:"error,omitempty"`   // of the last failure
	Took     time.Duration `json:"took_ns,omitempty"` // duration of the newest backup
	Late     string        `json:"late,omitempty"`    // why backups cannot be as recent as promised
}

// Warning is a problem that an administrator should know of, "" for none. Nodes with a map-store call it;
// nil is the response of a master without one.
func (b *BackupStatus) Warning() string {
	switch {
	case b == nil:
		return "the state is not backed up: the master's hazelcast.yaml has no map-store, though this node's does"
	case b.Behind >= BackupsBehind:
		return fmt.Sprintf("the newest backup of the state is %v behind: %s", b.Behind.Round(time.Second), cmp.Or(b.Error, b.Late, "backups take that long"))
	}
	return b.Late
}

// BackupsBehind is how far the newest backup may be behind before a warning is shown.
const BackupsBehind = 30 * time.Second

// KeyStatus says whether the master has the cluster key, and how many jobs wait for it.
type KeyStatus struct {
	File    string `json:"file"`              // path on the master
	Missing bool   `json:"missing,omitempty"` // false: there is a key, but it may be a different one
	Jobs    int    `json:"jobs"`              // number of jobs that wait for the key that sealed them
}

// Warning is a problem that an administrator should know of, "" for none.
func (k *KeyStatus) Warning() string {
	switch {
	case k == nil || k.Jobs == 0:
		return ""
	case k.Missing:
		return fmt.Sprintf("the cluster key %s is missing; jobs whose secrets it seals wait for it: %d", k.File, k.Jobs)
	}
	return fmt.Sprintf("the cluster key %s is not the one that sealed the secrets of some jobs; jobs waiting for the old key: %d", k.File, k.Jobs)
}
