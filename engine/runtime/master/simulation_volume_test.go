package master

import (
	"fmt"
	"slices"
	"time"

	"seikan/engine/runtime/rpc"
)

// Where local data lies: on a share that some nodes have mounted, or on a node's own disk.

// sharers is how many nodes have the share in a run.
func (w *world) sharers() int { return int(w.seed/8) % (simVoters + 1) }

// volume is where a node's files really are.
func (n *simNode) volume() string {
	if n.index < n.w.sharers() {
		return rpc.NetworkVolume + "share"
	}
	return n.addr
}

// waits is why the node takes no tasks: in some runs, checkpoints are on a share that may be mounted late.
func (n *simNode) waits() string {
	if n.w.seed%16 == 6 && n.mounted > n.w.now {
		return "its checkpoint folder is not mounted"
	}
	return ""
}

// simVolumes are what a worker answers to the paths of its orders.
type simVolumes struct {
	asked []string
	names map[string]string
}

// ask has the answers come soon, or late when the share is mounted late.
func (sw *simWorker) ask(paths []string) {
	v := &sw.volumes
	if slices.Equal(v.asked, paths) {
		return
	}
	v.asked, v.names = paths, map[string]string{}
	n, w := sw.n, sw.n.w
	name, wait := n.volume(), w.between(0, 20*time.Millisecond)
	if n.index < w.sharers() {
		wait = max(wait, n.mounted-w.now)
	} else {
		name = fmt.Sprint("boot ", n.incarnation(), " ", name) // as lasting as the boot
	}
	for _, path := range paths {
		w.on(n, wait, func() {
			if slices.Equal(sw.volumes.asked, paths) {
				sw.volumes.names[path] = name
				sw.wake()
			}
		})
	}
}

// mislead makes nodes look as if all had the same volumes.
func (f Snapshot) mislead() {
	for id, n := range f.Nodes {
		n.Volumes = map[string]string{"/data": "one"}
		f.Nodes[id] = n
	}
}

// trust makes nodes look as if all had their checkpoint folders.
func (f Snapshot) trust() {
	for id, n := range f.Nodes {
		n.Info.Waits = ""
		f.Nodes[id] = n
	}
}
