package cli_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// script calls seatunnel-cluster.sh or one of its siblings as a user does whose home this is.
func (b *bench) script(home, name string, args ...string) result {
	b.t.Helper()
	bin := filepath.Join(home, "bin")
	c := testbed.Command(b.t, b.state, args...)
	if err := os.MkdirAll(bin, 0o700); err != nil {
		b.t.Fatal(err)
	}
	program := filepath.Join(bin, "seikan") // the script that stops nodes goes by the program's path
	if _, err := os.Stat(program); err != nil {
		// Another process copies it: a child forked while this one had the file open for writing would cause ETXTBSY.
		if out, err := exec.Command("cp", c.Path, program).CombinedOutput(); err != nil {
			b.t.Fatalf("%v: %s", err, out)
		}
	}
	c.Path = filepath.Join(bin, name)
	if err := os.Symlink("seikan", c.Path); err != nil && !os.IsExist(err) {
		b.t.Fatal(err)
	}
	c.Args[0] = c.Path
	c.Env = append(c.Env, "SEATUNNEL_HOME="+home, "SEIKAN_STATE_DIR=", "XDG_STATE_HOME="+b.state)
	return b.finish(c)
}

func (b *bench) unpacked(files map[string]string) string {
	b.t.Helper()
	home := filepath.Join(b.dir, "home")
	if err := os.MkdirAll(filepath.Join(home, "config"), 0o700); err != nil {
		b.t.Fatal(err)
	}
	for name, text := range files {
		b.file(filepath.Join("home", "config", name), text)
	}
	return home
}

func hazelcast(port int, members ...int) string {
	var list []string
	for _, m := range members {
		list = append(list, fmt.Sprintf("'localhost:%d'", m))
	}
	return fmt.Sprintf("hazelcast:\n  cluster-name: seatunnel\n  network:\n    join: {tcp-ip: {enabled: true, member-list: [%s]}}\n    port: {port: %d}\n", strings.Join(list, ", "), port)
}

// stopAll stops the nodes of a home and waits until they have ended, because they write to directories of the test.
func (b *bench) stopAll(home string) {
	for until := time.Now().Add(patience); time.Now().Before(until); {
		if strings.Contains(b.script(home, "stop-seatunnel-cluster.sh").out, "is not running") {
			return
		}
	}
	b.t.Error("the nodes still run")
}

// The guide for separated clusters on one host: both roles from one home, of one user.
func TestMasterAndWorkerStartFromOneHome(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	port := freeRun(t, 2)
	home := b.unpacked(map[string]string{
		"seatunnel.yaml":        "seatunnel: {engine: {http: {enable-http: false}}}\n",
		"hazelcast-master.yaml": hazelcast(port, port, port+1), "hazelcast-worker.yaml": hazelcast(port+1, port, port+1),
		"hazelcast-client.yaml": fmt.Sprintf("hazelcast-client: {cluster-name: seatunnel, network: {cluster-members: ['localhost:%d']}}\n", port),
	})
	t.Cleanup(func() { b.stopAll(home) })
	b.script(home, "seatunnel-cluster.sh", "-d", "-r", "master").check(t, 0, []string{"start master node"}, []string{"not ready yet", "seatunnel-engine-master.log"})
	b.script(home, "seatunnel-cluster.sh", "-d", "-r", "worker").check(t, 0, []string{"start worker node"}, nil)
	job := b.file("job.conf", "env { job.mode = BATCH }\nsource { FakeSource { row.num = 3, schema { fields { a = int } } } }\nsink { Console {} }\n")
	last := b.script(home, "seatunnel.sh", "-c", job)
	for until := time.Now().Add(patience); last.code != 0 && time.Now().Before(until); { // the two find each other
		last = b.script(home, "seatunnel.sh", "-c", job)
	}
	last.check(t, 0, []string{"end with state FINISHED"}, nil)

	// A second master of the same user would work on the same state.
	b.script(home, "seatunnel-cluster.sh", "-d", "-r", "master").check(t, 1, nil, []string{"the node failed to start: ", "SEIKAN_STATE_DIR", "seatunnel-engine-master.out"})
}

// What a script does after seatunnel-cluster.sh -d finds a node that is ready, or has been told that it is not.
func TestDaemonWaitsUntilTheNodeIsReady(t *testing.T) {
	b := newBench(t)
	port := freeRun(t, 1)
	home := b.unpacked(map[string]string{"seatunnel.yaml": "seatunnel: {engine: {http: {enable-http: false}}}\n", "hazelcast.yaml": hazelcast(port, port)})
	t.Cleanup(func() { b.stopAll(home) })
	r := b.script(home, "seatunnel-cluster.sh", "-d")
	r.check(t, 0, []string{"start master_and_worker node"}, nil)
	answer, err := http.Get(fmt.Sprintf("http://localhost:%d/-/ready", port))
	if err != nil {
		t.Fatal(err)
	}
	_ = answer.Body.Close()
	if late := strings.Contains(r.err, "not ready yet"); !late && answer.StatusCode != http.StatusOK {
		t.Errorf("it answers %s after\n%s", answer.Status, r.err)
	}
}

func TestClusterScriptNeedsItsHazelcastFile(t *testing.T) {
	b := newBench(t)
	home := b.unpacked(map[string]string{"seatunnel.yaml": "seatunnel: {engine: {}}\n", "hazelcast.yaml": hazelcast(1, 1)})
	b.script(home, "seatunnel-cluster.sh", "-r", "worker").check(t, 1, nil,
		[]string{"Error: File " + filepath.Join(home, "config", "hazelcast-worker.yaml") + " does not exist."})
}
