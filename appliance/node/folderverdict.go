package node

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// folderRecord is what a node remembers of its checkpoint folder, in the state directory.
type folderRecord struct {
	Path     string `json:"path"`
	Identity string `json:"identity"`
	Mount    string `json:"mount,omitempty"` // where its file system was mounted
	// Shared: other nodes used it, too, so that it has checkpoints of jobs that never ran here.
	Shared bool `json:"shared,omitempty"`
}

// folderFacts are what is known about the directory at the path of the checkpoint folder.
type folderFacts struct {
	path   string
	known  folderRecord      // zero: none yet
	found  string            // identity of the directory that is there, "" if it has none
	mount  string            // where its file system is mounted, "" if unknown
	others map[string]string // identities of the other nodes' folders, by address
}

// folderVerdict is what to make of the directory.
type folderVerdict int

const (
	folderRight   folderVerdict = iota
	folderUnknown               // right, unless it lacks checkpoints that jobs need
	folderWrong
)

// judge decides about the directory, and says why it is wrong. Nodes that keep their checkpoints on their own disks
// all have different folders, which is no reason to wait. One that does not have the folder that others share is
// missing a mount: a job with much state could not move on from there.
func (f folderFacts) judge() (v folderVerdict, why string) {
	nodes := map[string][]string{}
	for _, addr := range slices.Sorted(maps.Keys(f.others)) {
		id := f.others[addr]
		nodes[id] = append(nodes[id], addr)
	}
	here, most := 1, f.known.Identity // nodes with the directory that is here; the identity that most others have
	if f.found != "" {
		here += len(nodes[f.found])
	}
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		if len(nodes[id]) > len(nodes[most]) {
			most = id
		}
	}
	elsewhere := func(id string) string {
		return fmt.Sprintf("%s is not the checkpoint directory of %s: check that its file system is mounted", f.path, strings.Join(nodes[id], ", "))
	}
	switch known := f.known.Identity; {
	case most != f.found && len(nodes[most]) > here:
		return folderWrong, elsewhere(most)
	case f.found != "" && (f.found == known || here > 1):
		return folderRight, ""
	case known != "" && len(nodes[known]) > 0:
		return folderWrong, elsewhere(known)
	case known != "" && f.mount != "" && f.known.Mount != "" && f.mount != f.known.Mount:
		return folderWrong, fmt.Sprintf("the checkpoint directory %s is missing: nothing is mounted at %s", f.path, f.known.Mount)
	}
	return folderUnknown, ""
}

// remember returns the record of a folder that is right.
func (f folderFacts) remember(identity string) folderRecord {
	shared := f.known.Shared && f.known.Identity == identity
	return folderRecord{Path: f.path, Identity: identity, Mount: f.mount, Shared: shared || slices.Contains(slices.Collect(maps.Values(f.others)), identity)}
}
