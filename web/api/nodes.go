package api

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"math"
	"net"
	"net/http"
	"slices"
	"time"

	"seikan/engine/runtime/rpc"
)

func (a *API) nodeList(c *Call) (NodeFacts, []Node, error) {
	facts, err := a.cluster.get(c.ctx())
	if err != nil {
		return facts, nil, err
	}
	_, jobs, err := a.entries(c.ctx())
	if err != nil {
		return facts, nil, err
	}
	out := make([]Node, len(facts.Nodes))
	for i := range facts.Nodes {
		out[i] = nodeOf(&facts.Nodes[i], jobs)
		a.loads.add(&out[i])
		out[i].ConsoleURLs = a.consoleURLs(&facts.Nodes[i])
	}
	if slices.ContainsFunc(out, func(n Node) bool { return n.State == "offline" }) {
		err = a.query(c.ctx(), func(r *sql.Rows) error {
			var id string
			var seen int64
			if err := r.Scan(&id, &seen); err != nil {
				return err
			}
			for i := range out {
				if out[i].NodeID == id && out[i].State == "offline" {
					out[i].OfflineSinceMS = &seen
				}
			}
			return nil
		}, "SELECT node_id, last_seen_ms FROM nodes WHERE last_seen_ms IS NOT NULL")
	}
	return facts, out, err
}

// consoleURLs returns where a node has last said that it serves the console, or nil.
func (a *API) consoleURLs(f *NodeFact) []string {
	if f.Stats != nil {
		a.consoles.Store(f.ID, f.Stats.ConsoleURLs)
	}
	known, _ := a.consoles.Load(f.ID)
	urls, _ := known.([]string) // nil if the node has never answered
	return urls
}

// readNodes also remembers what the tasks have done, to tell how fast they are.
func (a *API) readNodes(ctx context.Context) (NodeFacts, error) {
	out, err := a.b.Nodes(ctx)
	if err == nil {
		a.loads.read(a.now(), out)
	}
	return out, err
}

func (a *API) nodes(c *Call) error {
	facts, nodes, err := a.nodeList(c)
	if err != nil {
		return err
	}
	return c.answer(Nodes{Nodes: nodes, Health: healthOf(facts, a.now())})
}

func (a *API) node(c *Call) error {
	_, nodes, err := a.nodeList(c)
	if err != nil {
		return err
	}
	n, err := findNode(nodes, c.Param("node"))
	if err != nil {
		return err
	}
	return c.answer(n)
}

// coarse rounds a size to 16 MiB, so that answers change only when users would notice.
func coarse(bytes uint64) int64 { return int64(bytes+8<<20) >> 24 << 24 }

// findNode returns the node with an address or ID.
func findNode(nodes []Node, name string) (*Node, error) {
	for i := range nodes {
		if nodes[i].Addr == name || nodes[i].NodeID == name {
			return &nodes[i], nil
		}
	}
	return nil, unknownNode(name)
}

func unknownNode(name string) error {
	return Problem{Status: http.StatusNotFound, Code: "unknown_node"}.saying("There is no node %s.", clip(name))
}

// nodeOf describes a node; jobs names those of its tasks.
func nodeOf(f *NodeFact, jobs map[string]*entry) Node {
	host, _, err := net.SplitHostPort(f.Addr)
	if err != nil {
		host = f.Addr
	}
	n := Node{NodeID: f.ID, Addr: f.Addr, Host: host, Role: f.Role, State: "online", IsMaster: f.Master, Version: f.Version,
		Tags: map[string]string{}, Slots: f.Slots, SlotsUsed: f.SlotsUsed, Tasks: []Task{}, restarting: f.Restarting, UnreachableServers: f.Unreachable}
	maps.Copy(n.Tags, f.Tags)
	switch {
	case !f.Reachable:
		n.State = "offline"
		return n
	case f.Draining:
		n.State = "draining"
	}
	n.Usage = f.Usage
	if s := f.Stats; s != nil {
		load := round(s.SystemLoad, 2)
		used := coarse(s.PhysicalTotal - s.PhysicalFree)
		total := int64(s.PhysicalTotal)
		n.CPURatio = &load
		n.CPUCores = s.Processors
		n.MemUsedBytes = &used
		n.MemTotalBytes = &total
		n.StartedMS, n.StateMaxBytes = ms(s.Started), s.StateMax
		if s.DiskTotal > 0 {
			free := coarse(s.DiskFree)
			all := int64(s.DiskTotal)
			size := s.StateBytes
			n.DiskFreeBytes = &free
			n.DiskTotalBytes = &all
			n.StateBytes = &size
		}
	}
	for _, r := range f.Tasks {
		t := Task{key: r.TaskKey, JobID: r.JobID, PipelineID: r.Pipeline, Role: roles[r.Role], Slots: r.Slots, SourcePlugins: []string{}, SinkPlugins: []string{}}
		if r.Role == rpc.Subtask {
			t.Subtask = &r.Subtask
		}
		if e := jobs[r.JobID]; e != nil {
			t.JobName = e.job.JobName
			t.SourcePlugins = e.job.SourcePlugins
			t.SinkPlugins = e.job.SinkPlugins
		}
		n.Tasks = append(n.Tasks, t)
	}
	slices.SortFunc(n.Tasks, func(a, b Task) int {
		return cmp.Or(cmp.Compare(a.JobName, b.JobName), cmp.Compare(a.JobID, b.JobID), cmp.Compare(a.PipelineID, b.PipelineID),
			cmp.Compare(a.Role, b.Role), cmp.Compare(subtask(a), subtask(b)))
	})
	return n
}

// roles are the roles of tasks as the API names them.
var roles = map[rpc.Role]string{rpc.Prepare: "coordinator", rpc.Coordinator: "coordinator", rpc.Subtask: "subtask", rpc.Settle: "committer"}

func subtask(t Task) int {
	if t.Subtask == nil {
		return -1
	}
	return *t.Subtask
}

// healthOf runs the checks that apply.
func healthOf(f NodeFacts, now time.Time) []Check {
	var skew float64
	const day = 24 * time.Hour
	var due, ends time.Time // of the certificate that needs attention first
	for _, n := range f.Nodes {
		if n.Stats != nil {
			skew = max(skew, abs(float64(n.Stats.ClockAhead.Milliseconds())))
			its := cmp.Or(n.Stats.CertificateDue, n.Stats.CertificateEnds.Add(-30*day))
			if c := n.Stats.CertificateEnds; !c.IsZero() && (ends.IsZero() || its.Before(due)) {
				due, ends = its, c
			}
		}
	}
	out := []Check{} // a process without a cluster has no vote and no limit of its state
	if slices.ContainsFunc(f.Nodes, func(n NodeFact) bool { return n.Voter }) {
		only := onlyVoter(f)
		out = append(out, Check{Kind: CheckVoters, OK: spare(f) != 0 && only == "", Value: float64(max(0, spare(f))), Detail: only})
	}
	if b := f.Backup; b != nil {
		out = append(out, Check{Kind: CheckBackup, OK: !b.Late, Value: float64(b.Behind.Milliseconds()), Detail: b.Storage})
	}
	if len(f.Nodes) > 1 {
		out = append(out, Check{Kind: CheckClock, OK: skew <= clockSkew, Value: skew})
	}
	if !ends.IsZero() {
		left := ends.Sub(now)
		if left > day {
			left = left.Truncate(day) // so that the answer rarely changes
		}
		out = append(out, Check{Kind: CheckCertificate, OK: !now.After(due), Value: float64(left.Milliseconds())})
	}
	var largest, free float64 = 0, math.MaxFloat64
	var full string
	limited := false
	for _, n := range f.Nodes {
		if s := n.Stats; s != nil {
			if s.StateMax > 0 {
				limited = true
				largest = max(largest, float64(s.StateBytes)/float64(s.StateMax))
			}
			if s.DiskTotal > 0 && float64(s.DiskFree) < free {
				free, full = float64(s.DiskFree), n.Addr
			}
		}
	}
	if limited {
		out = append(out, Check{Kind: CheckState, OK: largest < 0.8, Value: round(largest, 3)})
	}
	if full != "" {
		out = append(out, Check{Kind: CheckDisk, OK: free >= littleDisk, Value: float64(coarse(uint64(free))), Detail: full})
	}
	return out
}

// littleDisk is from how many free bytes on a disk is fine.
const littleDisk = 2 << 30

// spare returns how many nodes with a vote may fail before the cluster stops; -1 if the cluster is too small to continue
// without a node, as one of a single node is.
func spare(f NodeFacts) int {
	voters, online := 0, 0
	for _, n := range f.Nodes {
		if n.Voter {
			voters++
			if n.Reachable {
				online++
			}
		}
	}
	if voters < 3 {
		return -1
	}
	return max(0, online-(voters/2+1))
}

// onlyVoter returns the address of the node without which a cluster of several nodes stops, or "".
func onlyVoter(f NodeFacts) (addr string) {
	voters := 0
	for _, n := range f.Nodes {
		if n.Voter {
			voters++
			addr = n.Addr
		}
	}
	if voters != 1 || len(f.Nodes) < 2 {
		return ""
	}
	return addr
}

// stateUse is the share of the state's limit that the node with the largest copy uses.
func stateUse(nodes []Node) float64 {
	var out float64
	for _, n := range nodes {
		if n.StateBytes != nil && n.StateMaxBytes > 0 {
			out = max(out, float64(*n.StateBytes)/float64(n.StateMaxBytes))
		}
	}
	return out
}

// clockSkew is how many milliseconds clocks may differ.
const clockSkew = 2000

func abs(n float64) float64 { return max(n, -n) }
