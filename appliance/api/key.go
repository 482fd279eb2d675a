package api

import (
	"fmt"
	"slices"
	"strings"

	"seikan/db/state"
)

// KeyStatus says whether the cluster key matches the state.
type KeyStatus struct {
	File    string `json:"file"`              // path on the master
	Missing bool   `json:"missing,omitempty"` // false: there is a key, but it may be a different one
	Jobs    int    `json:"jobs"`              // number of jobs that wait for the key that sealed them
	// Active is the ID of the key that seals new values.
	Active string `json:"active,omitempty"`
	// Unreadable is what is in use and has secrets that the master cannot open.
	Unreadable []SecretOwner `json:"unreadable,omitempty"`
	// Lacking are the addresses of the nodes that run without the active key.
	Lacking []string `json:"lacking,omitempty"`
}

// SecretOwner is something that has secrets in the state.
type SecretOwner struct {
	Kind string `json:"kind"` // such as state.SealedConnection
	Name string `json:"name"`
}

// Named returns the first owners as a text.
func Named(owners []SecretOwner) string {
	const most = 10
	var names []string
	for _, o := range owners[:min(len(owners), most)] {
		names = append(names, fmt.Sprintf("%s %q", o.Kind, o.Name))
	}
	if len(owners) > most {
		names = append(names, fmt.Sprintf("%d more", len(owners)-most))
	}
	return strings.Join(names, ", ")
}

// Warning is a problem that an administrator should know of, "" for none.
func (k *KeyStatus) Warning() string {
	if k == nil {
		return ""
	}
	var parts []string
	switch {
	case k.Jobs == 0 && len(k.Unreadable) == 0:
	case k.Missing:
		parts = append(parts, fmt.Sprintf("the cluster key %s is missing", k.File))
	default:
		parts = append(parts, fmt.Sprintf("the cluster key %s is not the one that sealed the secrets of some jobs or connections", k.File))
	}
	if len(k.Unreadable) > 0 {
		parts = append(parts, "unreadable: "+Named(k.Unreadable))
	}
	switch {
	case k.Jobs > 0 && k.Missing:
		parts = append(parts, fmt.Sprintf("jobs whose secrets it seals wait for it: %d", k.Jobs))
	case k.Jobs > 0:
		parts = append(parts, fmt.Sprintf("jobs waiting for the old key: %d", k.Jobs))
	}
	if len(k.Lacking) > 0 {
		parts = append(parts, fmt.Sprintf("cluster key %s is missing on %s", k.Active, strings.Join(k.Lacking, ", ")))
	}
	return strings.Join(parts, "; ")
}

// Remedy says what ends the Warning.
func (k *KeyStatus) Remedy() string {
	if len(k.Lacking) > 0 {
		return "copy the key file from a node that has that key, and restart a node that the others reject"
	}
	replace := ""
	if slices.ContainsFunc(k.Unreadable, func(o SecretOwner) bool { return o.Kind == state.SealedAuthority }) {
		replace = "run seikan cluster authority replace, "
	}
	return fmt.Sprintf("put the former key into %s.old on every node and run seikan cluster key reseal; if it is lost, "+replace+
		"save these connections, channels and saved jobs with their secrets again, and stop the waiting jobs with seikan jobs stop --savepoint -m cluster, "+
		"which fails after ten minutes but keeps their checkpoints, and restore them with their job files", k.File)
}

// NodeKeys are the IDs of the keys of a node.
type NodeKeys struct {
	Addr   string   `json:"addr"`
	Keys   []string `json:"keys"`             // the oldest first
	Active string   `json:"active,omitempty"` // seals new values
	// Problem is why the node ignores its key file.
	Problem string `json:"problem,omitempty"`
	// Error is why the node has not answered.
	Error string `json:"error,omitempty"`
}

// KeyRequest asks for a step of a rotation.
type KeyRequest struct {
	SkipOffline   bool        `json:"skip_offline,omitempty"`
	DeleteBackups bool        `json:"delete_backups,omitempty"`
	By            state.Actor `json:"by"` // set by the node that receives the request
}

// KeyReport is the progress of a rotation.
type KeyReport struct {
	Keys   []string   `json:"keys"`   // IDs of the master's keys, the oldest first
	Active string     `json:"active"` // seals new values
	Nodes  []NodeKeys `json:"nodes"`
	// Resealed indicates that a reseal with the active key has finished, and Stale is 0.
	Resealed bool `json:"resealed"`
	// Stale is the number of stored texts that need an older key.
	Stale      int           `json:"stale"`
	Unreadable []SecretOwner `json:"unreadable,omitempty"` // as in KeyStatus
	// Backups are the names of those that need an older key, the newest first.
	Backups []string `json:"backups,omitempty"`
}

// Resealing is the result of a request to reseal the state.
type Resealing struct {
	Texts int  `json:"texts"` // that were resealed
	Done  bool `json:"done"`  // false: repeat the request
}
