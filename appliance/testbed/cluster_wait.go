package testbed

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/testbed/wait"
	"seikan/engine/runtime/rpc"
)

// Answer repeats a request until it succeeds, because a node may be busy or have no master.
func Answer[T any](c *Cluster, request func() (T, error)) (out T) {
	c.t.Helper()
	wait.NoError(c.t, "a node responds", func() (err error) {
		out, err = request()
		return err
	})
	return out
}

// FromAnyNode returns the response of the first running node that has one. No nodes mean all.
func FromAnyNode[T any](c *Cluster, nodes []*Node, request func(*Node) (T, error)) (out T, err error) {
	if len(nodes) == 0 {
		nodes = c.Nodes
	}
	err = errors.New("no node is running")
	for _, n := range nodes {
		if !n.Running() {
			continue
		}
		if out, err = request(n); err == nil {
			break
		}
	}
	return out, err
}

// Status returns the cluster as the first of the nodes that responds sees it. No nodes mean all.
func (c *Cluster) Status(asked ...*Node) (api.ClusterStatus, error) {
	return FromAnyNode(c, asked, (*Node).Status)
}

// Job returns a job from the first of the nodes that responds. No nodes mean all.
func (c *Cluster) Job(id string, asked ...*Node) (Job, error) {
	return FromAnyNode(c, asked, func(n *Node) (Job, error) { return n.Job(id) })
}

// Submit submits a job through a node and returns its ID. It fails the test if the job is rejected.
func (c *Cluster) Submit(through *Node, text string) (id string) {
	c.t.Helper()
	var j Job
	c.check(through.REST("POST", "/submit-job?format=hocon", text, &j))
	return j.ID
}

// WaitHealthy waits until Healthy returns nil.
func (c *Cluster) WaitHealthy() {
	c.t.Helper()
	wait.NoError(c.t, "the cluster is healthy", c.Healthy)
}

// Healthy returns nil if all nodes are ready and agree that they, and no others, are the members, that the planned number of
// them vote, and that every worker reports to the master.
func (c *Cluster) Healthy() error {
	ids, candidates := map[*Node]string{}, 0
	for _, n := range c.Nodes {
		a, err := n.About()
		if err != nil || !a.Ready {
			return fmt.Errorf("node %d is not ready: %+v, %v", n.Index, a, err)
		}
		ids[n] = a.Node
		if n.Home.Role != "worker" {
			candidates++
		}
	}
	planned := min(candidates-(candidates+1)%2, 2*c.options.BackupCount+1)
	for _, asked := range c.Nodes {
		s, err := asked.Status()
		if err != nil {
			return err
		}
		voters := 0
		for _, m := range s.Nodes {
			n := c.NodeAt(m.Addr)
			if n == nil || ids[n] != m.ID || !m.Reachable {
				return fmt.Errorf("node %d sees %+v", asked.Index, m)
			}
			isSilent := m.Heard == 0 || m.Heard > time.Second
			if n.Home.Role != "master" && isSilent {
				return fmt.Errorf("node %d sees %+v", asked.Index, m)
			}
			if m.Voter {
				voters++
			}
		}
		if len(s.Nodes) != len(c.Nodes) || voters != planned {
			return fmt.Errorf("node %d sees %d nodes and %d voters, want %d and %d", asked.Index, len(s.Nodes), voters, len(c.Nodes), planned)
		}
	}
	return nil
}

// WaitExit waits until the node's process has exited by itself, and returns how.
func (n *Node) WaitExit() *os.ProcessState {
	n.cluster.t.Helper()
	wait.For(n.cluster.t, fmt.Sprintf("node %d exits", n.Index), func() bool { return n.Exit() != nil })
	return n.Exit()
}

// WaitLogged waits until a line of the node's log contains all the words.
func (n *Node) WaitLogged(words ...string) {
	n.cluster.t.Helper()
	wait.For(n.cluster.t, fmt.Sprintf("node %d logs %q", n.Index, words), func() bool { return n.Logged(words...) > 0 })
}

// WaitMaster waits until the given nodes agree that one of them is master, and returns it. No nodes mean all.
func (c *Cluster) WaitMaster(among ...*Node) (master *Node) {
	c.t.Helper()
	if len(among) == 0 {
		among = c.Nodes
	}
	timeout := 300 * time.Millisecond // a node without a master responds late, so ask again early
	wait.NoError(c.t, "the nodes agree on a master", func() error {
		master, timeout = nil, min(readTimeout, timeout*11/10)
		for _, n := range among {
			var a api.About
			if err := n.call(timeout, "about", "", &a); err != nil {
				return err
			}
			m := c.NodeAt(a.Master)
			if !slices.Contains(among, m) || (master != nil && m != master) {
				return fmt.Errorf("node %d sees %q as master", n.Index, a.Master)
			}
			master = m
		}
		return nil
	})
	return master
}

// Lead makes a node master. All nodes must be online.
func (c *Cluster) Lead(to *Node) {
	c.t.Helper()
	id := Answer(c, to.About).Node
	wait.NoError(c.t, fmt.Sprintf("node %d is master", to.Index), func() error {
		master := c.WaitMaster()
		if master == to {
			return nil
		}
		return errors.Join(fmt.Errorf("node %d is master", master.Index), master.Transfer(id))
	})
}

// WaitNode waits until the cluster status has a running node that matches, and returns it.
func (c *Cluster) WaitNode(what string, matches func(api.NodeStatus) bool) (found *Node) {
	c.t.Helper()
	wait.NoError(c.t, "there is "+what, func() error {
		s, err := c.Status()
		for _, m := range s.Nodes {
			found = c.NodeAt(m.Addr)
			if found != nil && found.Running() && matches(m) {
				return nil
			}
		}
		return errors.Join(fmt.Errorf("the nodes are %+v", s.Nodes), err)
	})
	return found
}

// WaitStatus waits until one of the nodes reports a status of a job. Any other final status fails the test. No nodes mean all.
func (c *Cluster) WaitStatus(id, status string, asked ...*Node) (j Job) {
	c.t.Helper()
	wait.NoError(c.t, "job "+id+" is "+status, func() (err error) {
		j, err = c.Job(id, asked...)
		switch {
		case err != nil || j.Status == status:
			return err
		case j.Status == "FINISHED" || j.Status == "FAILED" || j.Status == "CANCELED":
			c.t.Fatalf("job %s is %s, want %s: %s", id, j.Status, status, j.ErrorMsg)
		}
		return fmt.Errorf("the job is %s", j.Status)
	})
	return j
}

// WaitTasks waits until the master reports the given number of running tasks of a job, and returns them by node.
func (c *Cluster) WaitTasks(id string, want int) (tasks map[*Node][]rpc.TaskReport) {
	c.t.Helper()
	wait.NoError(c.t, fmt.Sprintf("%d tasks of job %s run", want, id), func() error {
		s, err := c.Status()
		running := 0
		tasks = map[*Node][]rpc.TaskReport{}
		for _, m := range s.Nodes {
			for _, task := range m.Tasks {
				if task.JobID == id && task.Pipeline > 0 && task.State == rpc.Running {
					running++
					tasks[c.NodeAt(m.Addr)] = append(tasks[c.NodeAt(m.Addr)], task)
				}
			}
		}
		if err == nil && running != want {
			err = fmt.Errorf("%d run: %+v", running, s.Nodes)
		}
		return err
	})
	return tasks
}
