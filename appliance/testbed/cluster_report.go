package testbed

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"seikan/engine/runtime/rpc"
)

// reportLines is how many lines of each node's log a failed test shows.
const reportLines = 25

// ConsoleRow is in each line that the Console sink prints for a row.
const ConsoleRow = "subtaskIndex="

// report logs how each node sees the cluster and the end of its log. It keeps the complete logs, with the stacks of all
// goroutines, in a folder.
func (c *Cluster) report() {
	dir, err := os.MkdirTemp("", "seikan-testbed-failed-")
	if err != nil {
		c.t.Log(err)
		return
	}
	for _, n := range c.Nodes {
		lines := slices.DeleteFunc(strings.Split(strings.TrimSpace(n.Log()), "\n"), func(line string) bool { return strings.Contains(line, ConsoleRow) })
		lines = lines[max(0, len(lines)-reportLines):]
		for i, line := range lines {
			lines[i] = fmt.Sprintf("%.400s", line)
		}
		c.t.Logf("node %d (%s): %s\n%s", n.Index, n.Addr, n.summary(), strings.Join(lines, "\n"))
	}
	for _, n := range c.Nodes {
		if n.Running() {
			n.Signal(syscall.SIGCONT)
			n.Signal(syscall.SIGQUIT)
			select {
			case <-n.exited:
			case <-time.After(readTimeout):
			}
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("node-%d.log", n.Index)), []byte(n.Log()), 0o600); err != nil {
			c.t.Log(err)
		}
	}
	c.t.Logf("the complete logs are in %s", dir)
}

// summary returns the cluster as the node sees it, on one line.
func (n *Node) summary() string {
	if !n.Running() {
		return fmt.Sprintf("not running, exit status %v", n.Exit())
	}
	s, err := n.Status()
	if err != nil {
		return fmt.Sprint("no status: ", err)
	}
	var members []string
	for _, m := range s.Nodes {
		text := fmt.Sprintf("%s master=%t voter=%t reachable=%t heard=%v", m.Addr, m.Master, m.Voter, m.Reachable, m.Heard.Round(time.Millisecond))
		for _, task := range m.Tasks {
			if task.State == rpc.Starting || task.State == rpc.Running {
				text += fmt.Sprintf(" [%s %s %s %s]", task.JobID, task.Role, task.State, task.Activity)
			}
		}
		members = append(members, text)
	}
	return fmt.Sprintf("cluster %.8s; %s", s.ID, strings.Join(append(members, s.Warnings...), "; "))
}
