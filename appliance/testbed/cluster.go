package testbed

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/appliance/testbed/netns"
	"seikan/appliance/testbed/ports"
)

// Options describe a Cluster. The zero value is a cluster on loopback with the product's defaults.
type Options struct {
	Name        string            // cluster-name; default "testbed"
	BackupCount int               // default 1
	Masters     int               // the first n nodes are only masters, the others only workers; 0: all are both
	Lease       time.Duration     // of workers
	Interval    time.Duration     // default checkpoint interval of jobs; default 500 ms
	Timeout     time.Duration     // of checkpoints
	Retained    int               // checkpoints to keep for each pipeline
	Checkpoints map[string]string // plugin-config of the checkpoint storage; default: checkpoint/ in the data directory
	Backups     map[string]string // properties of the map-store; nil: no backups
	Seikan      []string          // additional lines below seatunnel.seikan

	// Isolated gives each node its own network and mount namespaces, which needs root. The options below need it.
	Isolated    bool
	PrivateData bool          // each node has its own data directory
	TLS         bool          // mutual, on every port
	StateMiB    int           // size of the state's file system; 0: the test's own disk
	Sync        time.Duration // additional time for each disk sync; Node.Sync changes it
	Programs    []string      // paths of the programs that nodes may run; default: Failpoints
	Program     int           // index of the program to start first
}

// Cluster is a cluster of node processes. It is removed at the end of the test, after a report if the test has failed.
type Cluster struct {
	Dir   string // for the test's own files
	Nodes []*Node

	t       testing.TB
	options Options
	network *netns.Network // nil on loopback
}

// Paths in the mount namespace of an isolated node.
const (
	insideHome    = "/mnt/home"
	insideState   = "/mnt/state"
	insideGates   = "/mnt/gates"
	insideProgram = "/mnt/program-" // followed by its index
	// IsolatedData is the data directory as isolated nodes see it.
	IsolatedData = "/mnt/data"
)

// ClusterKey is in the configuration of every isolated node, as if an administrator had copied it.
const ClusterKey = "7b1f0c9a54e8d23f6a7c11d0e5b84f9203c6a1d87e4f5b60918273645a0b1c2d\n"

// StartCluster starts n nodes, and returns when the cluster is healthy.
func StartCluster(t testing.TB, n int, o Options) *Cluster {
	t.Helper()
	c := NewCluster(t, n, o)
	c.StartAll()
	return c
}

// NewCluster configures n nodes without starting them.
func NewCluster(t testing.TB, n int, o Options) *Cluster {
	t.Helper()
	o.Name = cmp.Or(o.Name, "testbed")
	o.BackupCount = cmp.Or(o.BackupCount, 1)
	o.Interval = cmp.Or(o.Interval, 500*time.Millisecond)
	if o.Isolated {
		netns.Require(t)
	}
	if o.Programs == nil {
		o.Programs = []string{Failpoints(t)}
	}
	c := &Cluster{t: t, options: o, Dir: t.TempDir()}
	t.Cleanup(func() {
		if t.Failed() {
			c.report()
		}
		c.Close()
	})
	for i := range n {
		node := &Node{Index: i, Data: filepath.Join(c.Dir, "data"), Program: o.Program, Sync: o.Sync, cluster: c, Home: o.home(c.Dir, i)}
		if o.PrivateData {
			node.Data = filepath.Join(node.Home.Dir, "data")
		}
		for _, dir := range []string{node.Data, c.gates(), node.Path("tmp"), node.Path("config")} {
			c.check(os.MkdirAll(dir, 0o755))
		}
		c.Nodes = append(c.Nodes, node)
	}
	if o.Isolated {
		c.isolate()
	} else {
		c.useLoopback()
	}
	for _, node := range c.Nodes {
		c.check(node.Home.Write())
	}
	return c
}

// home returns the part of a node's configuration that does not depend on its host.
func (o Options) home(dir string, i int) Home {
	h := Home{Dir: filepath.Join(dir, fmt.Sprint("node-", i)), Bin: o.Programs[o.Program], Cluster: o.Name, Interval: int(o.Interval.Milliseconds()),
		Checkpoints: o.Checkpoints, Backups: o.Backups, Seikan: slices.Clone(o.Seikan),
		Engine:    []string{fmt.Sprint("backup-count: ", o.BackupCount)},
		Hazelcast: []string{fmt.Sprintf("member-attributes: { place: { type: string, value: node-%d } }", i)}}
	if o.Lease > 0 {
		h.Seikan = append(h.Seikan, fmt.Sprint("lease-ms: ", o.Lease.Milliseconds()))
	}
	if o.Timeout > 0 {
		h.Checkpoint = []string{fmt.Sprint("timeout: ", o.Timeout.Milliseconds())}
	}
	if o.Retained > 0 {
		h.Storage = []string{fmt.Sprint("max-retained: ", o.Retained)}
	}
	if i < o.Masters {
		h.Role = "master"
	} else if o.Masters > 0 {
		h.Role = "worker"
	}
	return h
}

func (c *Cluster) useLoopback() {
	c.t.Helper()
	n := len(c.Nodes)
	free, err := ports.Free(2 * n)
	c.check(err)
	for i, node := range c.Nodes {
		h := &node.Home
		h.Shared = c.Dir
		h.Ports = free[:n]
		h.Port = free[i]
		h.HTTP = free[n+i]
		if h.Checkpoints == nil {
			h.Checkpoints = LocalStorage(filepath.Join(node.Data, "checkpoint"))
		}
		node.Addr = fmt.Sprint("127.0.0.1:", h.Port)
	}
}

// isolate gives each node a host on its own network.
func (c *Cluster) isolate() {
	c.t.Helper()
	var err error
	c.network, err = netns.NewNetwork()
	c.check(err)
	var members []string
	for i := range c.Nodes {
		members = append(members, netns.Address(i)+":5801")
	}
	script := "mount -t tmpfs tmpfs /mnt\nmkdir /mnt/home /mnt/state /mnt/data /mnt/gates\n"
	for k, path := range c.options.Programs {
		script += fmt.Sprintf("touch %[1]s%[2]d\nmount --bind '%[3]s' %[1]s%[2]d\n", insideProgram, k, path)
	}
	if c.options.StateMiB > 0 {
		script += fmt.Sprintf("mount -t tmpfs -o size=%dm tmpfs /mnt/state\n", c.options.StateMiB)
	} else {
		script += "mkdir \"$1/state\"\nmount --bind \"$1/state\" /mnt/state\n"
	}
	script += `mount --bind "$1" /mnt/home
mount --bind "$2" /mnt/data
mount --bind "$3" /mnt/gates
mount --bind "$1/tmp" /tmp`
	authority := newAuthority(c.t, c.options.TLS)
	for i, node := range c.Nodes {
		h := &node.Home
		h.Members = members
		h.Port = 5801
		h.HTTP = 8080
		if h.Checkpoints == nil {
			h.Checkpoints = LocalStorage(IsolatedData + "/checkpoint")
		}
		h.Seikan = append(h.Seikan, authority.issue(node.Path("config"), netns.Address(i))...)
		c.check(os.WriteFile(node.Path("config/seikan-cluster.key"), []byte(ClusterKey), 0o600))
		node.Addr, node.tls = members[i], authority.client(node.Path("config"))
		node.host, err = netns.NewHost(script, h.Dir, node.Data, c.gates())
		c.check(err)
		c.check(c.network.Connect(node.host))
	}
}

func (c *Cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// StartAll starts all nodes at the same time, and returns when the cluster is healthy.
func (c *Cluster) StartAll() {
	c.t.Helper()
	for _, n := range c.Nodes {
		n.Start()
	}
	c.WaitHealthy()
}

// KillAll kills all nodes.
func (c *Cluster) KillAll() {
	for _, n := range c.Nodes {
		n.Kill()
	}
}

// Close stops all nodes and removes their network. It is called at the end of the test.
func (c *Cluster) Close() {
	for _, n := range c.Nodes {
		n.reap()
	}
	if c.network != nil {
		c.network.Close()
	}
}

// Subtest runs f as a subtest to which the cluster reports its failures. f must not call t.Parallel.
func (c *Cluster) Subtest(parent *testing.T, name string, f func(*testing.T)) (passed bool) {
	return parent.Run(name, func(t *testing.T) {
		c.t = t
		defer func() { c.t = parent }()
		f(t)
	})
}

// Others returns all nodes except the given ones.
func (c *Cluster) Others(than ...*Node) []*Node {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n *Node) bool { return slices.Contains(than, n) })
}

// NodeAt returns the node with an address, or nil.
func (c *Cluster) NodeAt(addr string) *Node {
	for _, n := range c.Nodes {
		if addr == n.Addr || (len(c.Nodes) == 1 && addr == fmt.Sprint("127.0.0.1:", n.Home.Port)) { // a single node binds loopback
			return n
		}
	}
	return nil
}

// Gate returns the gate of the jobs with a job.name.
func (c *Cluster) Gate(job string) Gate { return NewGate(c.t, c.gates(), job) }

func (c *Cluster) gates() string { return filepath.Join(c.Dir, "gates") }

// Client returns a client in this process that tries all nodes of a cluster on loopback.
func (c *Cluster) Client() *api.Client {
	c.t.Helper()
	cfg, problems := config.Load(config.Options{Role: config.Client, Home: c.Nodes[0].Home.Dir})
	c.check(problems.Err())
	cfg.Client.Members = nil
	for _, n := range c.Nodes {
		cfg.Client.Members = append(cfg.Client.Members, config.Member{Host: "127.0.0.1", Port: n.Home.Port})
	}
	client, err := api.NewClient(cfg, slog.New(slog.DiscardHandler))
	c.check(err)
	return client
}
