package servercmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/engine/foundation/keyring"
	"seikan/engine/foundation/platform"
	"seikan/web/auth"
	"seikan/web/console"
)

// DevCommand returns seikan dev.
func DevCommand(t *terminal.Terminal) *cobra.Command {
	var r devRequest
	c := &cobra.Command{
		Use:   "dev",
		Short: "Start a cluster on this machine, to try things out",
		Long: "Dev starts several nodes as separate processes, each with its own ports, configuration, state and log, and shows all logs\n" +
			"on this terminal. The cluster is called " + devCluster + ", the default of seatunnel.sh, and listens on loopback only.\n" +
			"The printed link opens the web console and signs you in. Kill a node with kill -9 and watch its jobs resume on the others. Ctrl-C stops the cluster.",
		Example: "  seikan dev --nodes 3\n  seikan dev --nodes 3 --dir ~/cluster   # keeps its state",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if r.nodes < 1 || r.nodes > 9 {
				return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--nodes %d: expected a number from 1 to 9", r.nodes)}
			}
			for name, port := range map[string]int{"port": r.port, "http-port": r.httpPort} {
				if last := 65535 - r.nodes + 1; port < 0 || port > last {
					return exit.Error{Code: exit.Usage,
						Err: fmt.Errorf("--%s %d: expected a port up to %d, so that %s fit", name, port, last, terminal.Counted(r.nodes, "node"))}
				}
			}
			return runDev(c.Context(), t, r)
		},
	}
	f := c.Flags()
	f.IntVar(&r.nodes, "nodes", 3, "how many nodes")
	f.StringVar(&r.dir, "dir", "", "keep configuration, state and logs in `DIR` (default: they are deleted at the end)")
	f.IntVar(&r.port, "port", 0, "port of the first node; the others use the next ones (default 5801, or the next free ports)")
	f.IntVar(&r.httpPort, "http-port", 0, "HTTP port of the first node; the others use the next ones (default 8080, or the next free ports)")
	return c
}

// devNode is one node of such a cluster.
type devNode struct {
	name, home string
	addr       string // of the node port
	http       string // of the console; "" if it is off
	key        string // file of the cluster key
	votes      int    // planned number of votes in the cluster
	process    *exec.Cmd
}

func runDev(ctx context.Context, t *terminal.Terminal, r devRequest) (err error) {
	if r.dir == "" {
		if r.dir, err = devTemp(); err != nil {
			return fmt.Errorf("create a directory for the cluster: %w; choose one with --dir", err)
		}
		defer func() { err = errors.Join(err, os.RemoveAll(r.dir)) }()
	}
	nodes, err := r.prepare(ctx, t)
	if err != nil {
		return err
	}
	exe, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find the program: %w", err)
	}
	var running sync.WaitGroup
	for i := range nodes {
		n := &nodes[i]
		n.process = exec.Command(exe, "server", "--home", n.home)
		n.process.Env = devEnvironment(os.Environ(), n.home)
		out := &prefixed{to: t.Out, prefix: devPrefix(i, t.Out.Color())}
		n.process.Stdout, n.process.Stderr = out, out
		// Ctrl-C goes to this process alone, which stops the nodes in order. If it dies, they are killed.
		n.process.SysProcAttr = platform.ChildAttributes()
		if err := n.process.Start(); err != nil {
			stopDev(nodes, nil)
			return fmt.Errorf("start %s: %w", n.name, err)
		}
		running.Go(func() {
			err := n.process.Wait()
			if ctx.Err() == nil {
				fmt.Fprintf(t.Err, "%s stopped (%s); to restart it, run in another terminal: %s server --home %s\n", n.name, exitText(err), exe, n.home)
				if i == 0 && len(nodes) > 1 {
					fmt.Fprintf(t.Err, "until then, use seatunnel.sh with SEATUNNEL_HOME=%s\n", nodes[1].home)
				}
			}
		})
	}
	watching, stopWatching := context.WithCancel(ctx)
	go watchMaster(watching, t, nodes)
	ended := make(chan struct{})
	go func() {
		running.Wait()
		close(ended)
	}()
	select {
	case <-ctx.Done():
		stopWatching()
		stopDev(nodes, ended)
		return nil
	case <-ended:
		stopWatching()
		return errors.New("all nodes have stopped")
	}
}

// stopDev stops the nodes, and kills those that do not stop in time.
func stopDev(nodes []devNode, ended <-chan struct{}) {
	signal := func(s os.Signal) {
		for _, n := range nodes {
			if n.process != nil && n.process.Process != nil {
				_ = n.process.Process.Signal(s) // the process may have ended
			}
		}
	}
	if ended == nil {
		signal(syscall.SIGKILL)
		return
	}
	signal(syscall.SIGTERM)
	select {
	case <-ended:
	case <-time.After(DrainDefault + ClosingWithin):
		signal(syscall.SIGKILL)
		<-ended
	}
}

// exitText describes how a process ended.
func exitText(err error) string {
	if err == nil {
		return "exit code 0"
	}
	return err.Error()
}

// watchMaster waits for the cluster and prints how to use it, then the new master whenever it changes.
func watchMaster(ctx context.Context, t *terminal.Terminal, nodes []devNode) {
	addrs := make([]string, len(nodes))
	for i, n := range nodes {
		addrs[i] = n.addr
	}
	c, err := nodeClient(addrs...)
	if err != nil {
		fmt.Fprintln(t.Err, "warning: cannot find out which node is master:", err)
		return
	}
	for master, transferred := "", len(nodes) == 1; ctx.Err() == nil; {
		request, cancel := context.WithTimeout(ctx, askWithin)
		a, err := c.Connect(request)
		i := slices.IndexFunc(nodes, func(n devNode) bool { return n.addr == a.Master })
		switch {
		case err != nil || !a.Ready || i < 0 || a.Master == master:
		case master != "":
			fmt.Fprintf(t.Out, "\n%s is master now: kill -9 %d\n\n", nodes[i].name, nodes[i].process.Process.Pid)
			master = a.Master
		case !voted(request, c, nodes[0].votes):
		case i == 0 && !transferred: // the first node is the one that seatunnel.sh connects to: it must survive the death of the master
			transferred = true
			if err := api.MethodClusterTransfer.Call(request, c, api.NodeRequest{Node: nodes[len(nodes)-1].addr}, nil); err != nil {
				fmt.Fprintln(t.Err, "warning: cannot transfer leadership away from the first node:", err)
			}
		default:
			fmt.Fprint(t.Out, devWelcome(nodes, i, devSubmit(t, nodes), devConsole(nodes[0])))
			master = a.Master
		}
		cancel()
		select {
		case <-ctx.Done():
		case <-time.After(500 * time.Millisecond):
		}
	}
}

// voted reports whether the cluster has all planned votes. Before that, the loss of one node may stop it.
func voted(ctx context.Context, c *api.Client, want int) bool {
	var s api.ClusterStatus
	if api.MethodClusterStatus.Call(ctx, c, api.Empty{}, &s) != nil {
		return false
	}
	votes := 0
	for _, n := range s.Nodes {
		if n.Voter {
			votes++
		}
	}
	return votes >= want
}

// devWelcome returns the addresses of the nodes and the commands to try.
func devWelcome(nodes []devNode, master int, submit, console string) string {
	var b bytes.Buffer
	b.WriteByte('\n')
	for _, n := range nodes {
		fmt.Fprintf(&b, "%s  pid %d  %s  %s  %s\n", n.name, n.process.Process.Pid, n.addr, n.http, n.home)
	}
	b.WriteString(console)
	fmt.Fprintf(&b, "\nsubmit:  %s --config job.conf\nbreak:   kill -9 %d   # %s, the master; its jobs resume on other nodes\nstop:    Ctrl-C\n\n", submit,
		nodes[master].process.Process.Pid, nodes[master].name)
	return b.String()
}

// devConsole returns a line with a link that opens the web console and signs in.
func devConsole(n devNode) string {
	file, err := os.ReadFile(n.key)
	var ring keyring.Ring
	if err == nil {
		ring, err = keyring.Parse(file)
	}
	_, port, err2 := net.SplitHostPort(strings.TrimPrefix(n.http, "http://"))
	if err != nil || err2 != nil { // HTTP is off, or somebody has changed the configuration
		return ""
	}
	return "\nconsole: " + signInURL("http://localhost:"+port, bytes.TrimSpace(ring.Newest())) + "   # signs you in, once\n"
}

// signInURL returns a link that opens the console at an address and signs in.
func signInURL(address string, key []byte) string {
	return address + console.SignInPath + "?token=" + url.QueryEscape(auth.SignInToken(key, time.Now()))
}

// devSubmit returns the command that submits a job to these nodes. seatunnel.sh needs no variable if its
// own configuration lists one of them.
func devSubmit(t *terminal.Terminal, nodes []devNode) string {
	const script = "bin/seatunnel.sh"
	cfg, problems := config.Load(config.Options{Role: config.Client, Executable: t.Executable()})
	if problems.Err() == nil && cfg.Client.ClusterName == devCluster {
		for _, m := range cfg.Client.Members {
			if slices.ContainsFunc(nodes, func(n devNode) bool {
				return n.addr == m.String() || (n.addr == "127.0.0.1:"+fmt.Sprint(m.Port) && m.Host == "localhost")
			}) {
				return script
			}
		}
	}
	return "SEATUNNEL_HOME=" + nodes[0].home + " " + script
}

// askWithin is how long a node on this machine may take to answer.
const askWithin = 2 * time.Second

// nodeClient creates a client for the nodes at some addresses, in whichever cluster they are.
func nodeClient(addrs ...string) (*api.Client, error) {
	var members []config.Member
	for _, addr := range addrs {
		m, err := config.ParseMember(addr)
		if err != nil {
			return nil, err
		}
		members = append(members, m)
	}
	return api.NewClient(&config.Config{Client: config.ClientSettings{Members: members}}, slog.New(slog.DiscardHandler))
}

// aboutNode asks a node on this machine for its name and cluster.
func aboutNode(ctx context.Context, addr string) (api.About, error) {
	c, err := nodeClient(addr)
	if err != nil {
		return api.About{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	return c.Connect(ctx)
}

func devPrefix(i int, color bool) string {
	if !color {
		return fmt.Sprintf("node-%d | ", i+1)
	}
	return fmt.Sprintf("\x1b[3%dmnode-%d |\x1b[0m ", 1+i%6, i+1)
}

// prefixed writes a prefix before each line.
type prefixed struct {
	to     io.Writer
	prefix string
	mu     sync.Mutex
	part   []byte // the beginning of an unfinished line
}

func (p *prefixed) Write(text []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.part = append(p.part, text...)
	for {
		i := bytes.IndexByte(p.part, '\n')
		if i < 0 {
			return len(text), nil
		}
		if _, err := io.WriteString(p.to, p.prefix+string(p.part[:i+1])); err != nil {
			return 0, err
		}
		p.part = p.part[i+1:]
	}
}
