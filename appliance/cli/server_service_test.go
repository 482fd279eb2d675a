package cli_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// systemd hears what a node says to its service manager.
type systemd struct {
	mu   sync.Mutex
	said []string
}

func (s *systemd) all() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.said, "\n")
}

func listenAsSystemd(t *testing.T, path string) *systemd {
	t.Helper()
	c, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	s := &systemd{}
	go func() {
		for buf := make([]byte, 4096); ; {
			n, err := c.Read(buf)
			if errors.Is(err, net.ErrClosed) {
				return
			}
			s.mu.Lock()
			s.said = append(s.said, string(buf[:n]))
			s.mu.Unlock()
		}
	}()
	return s
}

// TestNodeReportsItsStateToSystemd runs a node as a unit: it waits for another node, becomes
// a cluster of one after a reload, serves, rejects a broken file, and stops.
func TestNodeReportsItsStateToSystemd(t *testing.T) {
	b := newBench(t)
	port := freeRun(t, 3)
	if err := os.MkdirAll(filepath.Join(b.dir, "home", "config"), 0o700); err != nil {
		t.Fatal(err)
	}
	silent := "127.0.0.1:" + strconv.Itoa(port+1)
	members := func(list string) {
		b.file("home/config/hazelcast.yaml", fmt.Sprintf("hazelcast:\n  network:\n    port: {port: %d, auto-increment: false}\n    join: {tcp-ip: {enabled: true, member-list: [%s]}}\n", port, list))
	}
	engine := func(more string) {
		b.file("home/config/seatunnel.yaml", fmt.Sprintf("seatunnel:\n  engine:\n    http: {enable-http: true, port: %d}\n%s", port+2, more))
	}
	engine("")
	members(fmt.Sprintf("\"127.0.0.1:%d\", \"%s\"", port, silent))
	manager := listenAsSystemd(t, filepath.Join(b.dir, "notify"))
	c := testbed.Command(t, b.state, "server", "--home", filepath.Join(b.dir, "home"))
	c.Env = append(c.Env, "NOTIFY_SOCKET="+filepath.Join(b.dir, "notify"), "WATCHDOG_USEC=2000000", "INVOCATION_ID=")
	hup := make(chan os.Signal, 1)
	signal.Notify(hup, syscall.SIGHUP) // under nohup the node would inherit that it is ignored
	defer signal.Stop(hup)
	p := b.begin(c)
	t.Cleanup(func() { _ = c.Process.Kill() })
	hears := func(words string) {
		t.Helper()
		p.waitFor(words, func() bool { return strings.Contains(manager.all(), words) })
	}
	logs := func(words string) {
		t.Helper()
		p.waitFor(words, func() bool { return strings.Contains(p.out.String(), words) })
	}

	hears("no answer from " + silent)
	hears("EXTEND_TIMEOUT_USEC=")
	b.run("cluster", "status", "--at", "127.0.0.1:"+strconv.Itoa(port), "--cluster", "seatunnel").check(t, 1, nil, []string{"no cluster yet: ", "no answer from " + silent})
	members(fmt.Sprintf("\"127.0.0.1:%d\"", port))
	p.signal(syscall.SIGHUP)
	hears("STATUS=ready, master")
	hears("WATCHDOG=1")
	hears("READY=1")
	said := manager.all()
	if ready := strings.Index(said, "READY=1"); ready < strings.Index(said, silent) || strings.Contains(said[:ready], "RELOADING=1") {
		t.Errorf("a node that waits says:\n%s", said)
	}

	engine("    backup-count: many\n")
	p.signal(syscall.SIGHUP)
	logs("the configuration is invalid; the node keeps its settings")
	if out := p.out.String(); !strings.Contains(out, "seatunnel.yaml:4:") || !strings.Contains(out, "backup-count") {
		t.Errorf("it does not say what is wrong and where:\n%s", out)
	}
	b.run("server", "--check", "--home", filepath.Join(b.dir, "home")).check(t, 3, nil, []string{"backup-count", "seatunnel.yaml:4"})
	engine("    backup-count: 2\n  seikan:\n    logs: {level: warn}\n")
	b.run("server", "--check", "--home", filepath.Join(b.dir, "home")).check(t, 0, []string{"the configuration is valid"}, nil)
	p.signal(syscall.SIGHUP)
	logs("need a restart settings=seatunnel.engine.backup-count")
	hears("RELOADING=1\nMONOTONIC_USEC=")

	p.signal(syscall.SIGTERM)
	p.wait()
	wait.Arrived(t, "the notice that the node stops", func() bool { return strings.Contains(manager.all(), "STOPPING=1") })
	wait.Arrived(t, "the status of a stop", func() bool { return strings.Contains(manager.all(), "STATUS=draining") })

	engine("")
	next := testbed.Command(t, b.state, c.Args[1:]...)
	next.Env = c.Env
	p = b.begin(next)
	t.Cleanup(func() { _ = next.Process.Kill() })
	logs("node ready")
	p.signal(syscall.SIGINT) // RestartKillSignal of the units
	p.wait()
	if out := p.out.String(); !strings.Contains(out, "restarting: streaming pipelines wait") {
		t.Errorf("the restart is not announced:\n%s", out)
	}
}

// TestAFailedStartTellsSystemdWhy: systemctl status shows the last STATUS of a node that is being started again.
func TestAFailedStartTellsSystemdWhy(t *testing.T) {
	b := newBench(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = taken.Close() })
	if err := os.MkdirAll(filepath.Join(b.dir, "home", "config"), 0o700); err != nil {
		t.Fatal(err)
	}
	b.file("home/config/hazelcast.yaml", fmt.Sprintf("hazelcast: {network: {port: {port: %d, auto-increment: false}}}\n", freeRun(t, 1)))
	b.file("home/config/seatunnel.yaml", fmt.Sprintf("seatunnel: {engine: {http: {enable-http: true, port: %d}}}\n", taken.Addr().(*net.TCPAddr).Port))
	manager := listenAsSystemd(t, filepath.Join(b.dir, "notify"))
	c := testbed.Command(t, b.state, "server", "--home", filepath.Join(b.dir, "home"))
	c.Env = append(c.Env, "NOTIFY_SOCKET="+filepath.Join(b.dir, "notify"), "INVOCATION_ID=")
	p := b.begin(c)
	p.wait().check(t, 1, nil, []string{"seatunnel.engine.http.port"})
	p.waitFor("the last status", func() bool {
		said := manager.all()
		last := said[max(0, strings.LastIndex(said, "STATUS=")):]
		return strings.HasPrefix(last, "STATUS=failed: ") && strings.Contains(last, "seatunnel.engine.http.port")
	})
}
