package servercmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
)

// devCluster is the cluster name in SeaTunnel's files, so that seatunnel.sh needs no -cn.
const devCluster = "seatunnel"

// devMark is set in the environment of nodes that seikan dev starts. It prints a link that signs in, so they print none.
const devMark = "SEIKAN_DEV"

// devRequest is a small cluster on this machine.
type devRequest struct {
	nodes    int
	dir      string
	port     int // of the first node; 0: any
	httpPort int // of the first node; 0: any
}

// prepare writes the homes of the nodes unless they exist, and checks that their ports are free. A node
// of another cluster with this name would be taken for one of these.
func (r devRequest) prepare(ctx context.Context, t *terminal.Terminal) (nodes []devNode, err error) {
	if r.dir, err = filepath.Abs(r.dir); err != nil {
		return nil, err
	}
	if have := r.existing(); have == 0 {
		if err := r.choosePorts(ctx); err != nil {
			return nil, err
		}
		for i := range r.nodes {
			if err := r.writeHome(i); err != nil {
				return nil, fmt.Errorf("write the configuration of node %d: %w", i+1, err)
			}
		}
	} else if have != r.nodes {
		return nil, exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s has a cluster of %s, not %d: use --nodes %d, or choose another --dir", r.dir,
			terminal.Counted(have, "node"), r.nodes, have)}
	}
	for i := range r.nodes {
		n, cfg, err := r.node(t, i)
		if err != nil {
			return nil, err
		}
		otherPort := r.port != 0 && r.port != cfg.Network.Port
		otherHTTPPort := r.httpPort != 0 && r.httpPort != cfg.HTTP.Port
		if i == 0 && (otherPort || otherHTTPPort) {
			return nil, exit.Error{Code: exit.Usage,
				Err: fmt.Errorf("the cluster in %s keeps its ports, %d and %d: omit --port and --http-port, or choose another --dir",
					r.dir, cfg.Network.Port, cfg.HTTP.Port)}
		}
		for _, addr := range []string{n.addr, strings.TrimPrefix(n.http, "http://")} {
			if addr != "" && !free(ctx, addr) {
				return nil, r.portInUse(ctx, addr)
			}
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

func (r devRequest) home(i int) string { return filepath.Join(r.dir, fmt.Sprintf("node-%d", i+1)) }

// existing returns how many nodes already have a home.
func (r devRequest) existing() int {
	n := 0
	for {
		if _, err := os.Stat(filepath.Join(r.home(n), "config", "hazelcast.yaml")); errors.Is(err, fs.ErrNotExist) {
			return n
		}
		n++
	}
}

// node reads the configuration of a home, which the user may have changed.
func (r devRequest) node(t *terminal.Terminal, i int) (devNode, *config.Config, error) {
	env := devEnvironment(os.Environ(), r.home(i))
	cfg, problems := config.Load(config.Options{Home: r.home(i), Env: func(name string) string {
		for _, e := range env {
			if k, v, _ := strings.Cut(e, "="); k == name {
				return v
			}
		}
		return ""
	}})
	if problems.Err() != nil {
		t.ShowFiles(problems)
		return devNode{}, nil, exit.Error{Code: exit.Config}
	}
	n := devNode{name: fmt.Sprintf("node-%d", i+1), home: r.home(i), addr: loopback(cfg.Network.Port), key: cfg.ClusterKeyFile, votes: min(r.nodes, 2*cfg.BackupCount+1)}
	if n.votes%2 == 0 {
		n.votes--
	}
	if cfg.HTTP.Enabled {
		n.http = "http://" + loopback(cfg.HTTP.Port)
	}
	return n, cfg, nil
}

// devTemp creates a directory in the user's cache. In /tmp, a cleaner might delete it while it is in use.
func devTemp() (string, error) {
	cache, err := os.UserCacheDir()
	if err == nil {
		err = os.MkdirAll(cache, 0o700)
	}
	if err != nil {
		cache = "" // the system's directory for temporary files
	}
	return os.MkdirTemp(cache, "seikan-dev-")
}

func loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// devEnvironment returns the environment of a node, without variables that would give it other files,
// members or state than those of its home.
func devEnvironment(environ []string, home string) []string {
	out := slices.DeleteFunc(slices.Clone(environ), func(e string) bool {
		name, _, _ := strings.Cut(e, "=")
		return slices.Contains([]string{"SEATUNNEL_HOME", "SEATUNNEL_CONFIG", "HAZELCAST_CONFIG", "HAZELCAST_CLIENT_CONFIG", "ST_DOCKER_MEMBER_LIST",
			"SEIKAN_STATE_DIR", "STATE_DIRECTORY", "LOGS_DIRECTORY", "NOTIFY_SOCKET", "WATCHDOG_USEC", terminal.DaemonMark}, name)
	})
	return append(out, "SEATUNNEL_HOME="+home, devMark+"=1")
}

// choosePorts chooses the ports that the user has not set: the default ones, or the next free ones. It
// refuses if a cluster uses the default ones, since seatunnel.sh would connect to that one.
func (r *devRequest) choosePorts(ctx context.Context) error {
	if r.port == 0 {
		for port := installed.NodePort; port < installed.NodePort+r.nodes; port++ {
			if a, err := aboutNode(ctx, loopback(port)); err == nil {
				return fmt.Errorf("a node of cluster %q (%s) is running at 127.0.0.1:%d: stop it, or start another cluster beside it with "+
					"seikan dev --port %d", a.ClusterName, a.Version, port, installed.NodePort+100)
			}
		}
		r.port = freePorts(ctx, installed.NodePort, r.nodes)
	}
	if r.httpPort == 0 {
		r.httpPort = freePorts(ctx, installed.HTTPPort, r.nodes)
	}
	if r.port < r.httpPort+r.nodes && r.httpPort < r.port+r.nodes {
		return exit.Error{Code: exit.Usage,
			Err: fmt.Errorf("--port %d and --http-port %d: the ports of %s overlap", r.port, r.httpPort, terminal.Counted(r.nodes, "node"))}
	}
	return nil
}

// freePorts returns the first of n consecutive free ports from base on, or base if there are none.
func freePorts(ctx context.Context, base, n int) int {
	for first := base; first < base+installed.PortTries; first++ {
		ok := true
		for port := first; port < first+n && ok; port++ {
			ok = free(ctx, loopback(port))
		}
		if ok {
			return first
		}
	}
	return base
}

// free reports whether an address can be listened on, which fails if another program uses the port on all addresses.
func free(ctx context.Context, addr string) bool {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", addr)
	return err == nil && l.Close() == nil
}

// portInUse returns an error that says who uses the address of a node.
func (r devRequest) portInUse(ctx context.Context, addr string) error {
	who := "another program"
	if a, err := aboutNode(ctx, addr); err == nil {
		who = fmt.Sprintf("a node of cluster %q", a.ClusterName)
	}
	return fmt.Errorf("%s is already used by %s: stop it, or choose other ports with --port and --http-port (an existing --dir keeps its ports)", addr, who)
}

// writeHome writes the SEATUNNEL_HOME of a node.
func (r devRequest) writeHome(i int) error {
	dir := filepath.Join(r.home(i), "config")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var members strings.Builder
	for k := range r.nodes {
		fmt.Fprintf(&members, "          - 127.0.0.1:%d\n", r.port+k)
	}
	files := []struct{ name, text string }{
		{"seatunnel.yaml", fmt.Sprintf(`seatunnel:
  engine:
    backup-count: 1
    http:
      enable-http: true
      port: %d
    telemetry:
      metric:
        enabled: true
    checkpoint:
      storage:
        type: hdfs
        max-retained: 3
        plugin-config:
          namespace: %q
          storage.type: hdfs
          fs.defaultFS: file:///
  seikan:
    state-dir: %q
    cluster-key-file: %q
`, r.httpPort+i, filepath.Join(r.dir, "checkpoints"), filepath.Join(r.home(i), "state"), filepath.Join(r.dir, "seikan-cluster.key"))},
		{"hazelcast-client.yaml", fmt.Sprintf(`hazelcast-client:
  cluster-name: %s
  connection-strategy:
    connection-retry:
      cluster-connect-timeout-millis: 3000
  network:
    cluster-members:
%s`, devCluster, strings.ReplaceAll(members.String(), "          -", "      -"))},
		{"hazelcast.yaml", fmt.Sprintf(`hazelcast:
  cluster-name: %s
  network:
    rest-api:
      enabled: true
      endpoint-groups:
        CLUSTER_WRITE:
          enabled: true
        DATA:
          enabled: true
    join:
      tcp-ip:
        enabled: true
        member-list:
%s    port:
      auto-increment: false
      port: %d
`, devCluster, members.String(), r.port+i)}, // last: a home with this file is complete
	}
	for _, f := range files {
		if err := os.WriteFile(filepath.Join(dir, f.name), []byte(f.text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
