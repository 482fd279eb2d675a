package master

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// WaitingFor returns the prefix of the reason why a job waits for the node at addr, for example because the node has
// the job's files and is offline.
func WaitingFor(addr string) string { return waitingForNode + addr + ": " }

const waitingForNode = "waiting for node "

// isOffline follows WaitingFor for the node that has the local data of a job.
const isOffline = "the job reads or writes files on it, and it is offline"

// asPredicate turns the reason why a node is rejected into the rest of a sentence: "draining" into "is draining", and
// "with fewer slots" into "has fewer slots".
func asPredicate(why string) string {
	if what, ok := strings.CutPrefix(why, "with "); ok {
		return "has " + what
	}
	return "is " + why
}

// refusal explains why no node meets a demand.
func (d *decider) refusal(j JobSnapshot, want demand) string {
	home := want.home
	rejected := map[string]int{} // number of nodes, by reason
	for i := range d.capacities {
		c := &d.capacities[i]
		if c.seesFiles(home, want.paths) {
			rejected[c.rejects(j, want.free)]++
			continue
		}
		if path, remounted := c.node.remounted(home, want.paths); remounted && c.id == home.Node && !c.unavailable() {
			return fmt.Sprintf("%s on node %s is not on the file system that the job started with: mount it again",
				path, home.Addr)
		}
	}
	delete(rejected, unavailable)
	if len(rejected) == 0 {
		if home.Node == "" {
			return "waiting for a worker: none is online"
		}
		return WaitingFor(home.name()) + isOffline
	}
	if c := d.nodeAwaitingMount(); c != nil && c.seesFiles(home, want.paths) {
		return WaitingFor(c.node.Info.Addr) + c.node.Info.Waits
	}

	reasons := slices.Sorted(maps.Keys(rejected))
	var counts []string
	for _, reason := range reasons {
		counts = append(counts, fmt.Sprintf("%d %s", rejected[reason], reason))
	}
	if home.Node == "" {
		return "no worker has enough capacity: " + strings.Join(counts, ", ")
	}
	if len(reasons) == 1 && rejected[reasons[0]] == 1 {
		return fmt.Sprintf("node %s, which has the job's files, %s", home.name(), asPredicate(reasons[0]))
	}
	return fmt.Sprintf("node %s, which has the job's files, has no capacity: %s", home.name(), strings.Join(counts, ", "))
}
