package test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
)

// commands are those of a section of a page: what stands in its shell blocks, comments and all. A
// block may stand in a list.
func commands(t *testing.T, path, heading string) []string {
	t.Helper()
	_, rest, found := strings.Cut(read(t, path), "\n"+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", path, heading)
	}
	section, _, _ := strings.Cut(rest, "\n"+strings.Fields(heading)[0]+" ")
	section, _, _ = strings.Cut(section, "\n## ")
	if heading[2] != '#' { // what stands below is for tests of its own
		section, _, _ = strings.Cut(section, "\n### ")
	}
	var out []string
	for _, m := range regexp.MustCompile("(?s)\n( *)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		var lines []string
		for l := range strings.SplitSeq(strings.TrimSpace(m[2]), "\n") {
			lines = append(lines, strings.TrimPrefix(l, m[1]))
		}
		out = append(out, strings.Join(lines, "\n"))
	}
	return out
}

// The sections of the manual that tests follow in booted machines.
const (
	installPage    = root + "/web/docs/install.md"
	installNode    = "## Install a node as a systemd service"
	clusterPage    = root + "/web/docs/cluster.md"
	threeHosts     = "## Set up a cluster on three hosts"
	addNode        = "### Add a node"
	restoreCluster = "### Restore a cluster"
	listsPage      = root + "/web/docs/member-lists.md"
	listedHosts    = "## Three hosts"
	separateRoles  = "## Separate masters and workers"
	separateHosts  = "### On separate hosts"
	severalNodes   = "## Several nodes on one host"
	certificates   = "### Make the certificates"
)

// TestManualHasTheSectionsThatTestsFollow notices a renamed section without booting a machine.
func TestManualHasTheSectionsThatTestsFollow(t *testing.T) {
	t.Parallel()
	if got := len(commands(t, installPage, installNode)); got != 2 {
		t.Errorf("%s: section %q has %d blocks of commands, want 2", installPage, installNode, got)
	}
	if got := len(commands(t, installPage, installFromRepository)); got != 3 {
		t.Errorf("%s: section %q has %d blocks of commands, want 3", installPage, installFromRepository, got)
	}
	for heading, want := range map[string]int{threeHosts: 3, addNode: 2, restoreCluster: 1} {
		if got := len(commands(t, clusterPage, heading)); got != want {
			t.Errorf("%s: section %q has %d blocks of commands, want %d", clusterPage, heading, got, want)
		}
	}
	for heading, want := range map[string]int{listedHosts: 5, separateRoles: 1, separateHosts: 4, severalNodes: 1, certificates: 2} {
		if got := len(commands(t, listsPage, heading)); got != want {
			t.Errorf("%s: section %q has %d blocks of commands, want %d", listsPage, heading, got, want)
		}
	}
}

// TestManualInstallsANode runs the commands of the section as they are, opens the address that the package prints, and
// runs the example.
func TestManualInstallsANode(t *testing.T) {
	asked(t)
	blocks := commands(t, installPage, installNode)
	m := boot(t, "manual")
	m.put(build(t, "deb", older))
	began := time.Now()
	said := m.sh(blocks[0])
	t.Logf("FIGURE the manual's commands to install a node: %s", time.Since(began).Round(10*time.Millisecond))
	open := regexp.MustCompile(`open +http://localhost:(\d+)(/\S*)?`).FindStringSubmatch(said)
	if open == nil {
		t.Fatalf("no address was printed:\n%s", said)
	}
	path := open[2]
	if path == "" {
		path = "/"
	}
	has(t, m.sh(fmt.Sprintf("exec 3<>/dev/tcp/127.0.0.1/%s; printf 'GET %s HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3", open[1], path)), "200 OK")
	has(t, m.sh(blocks[1]+" 2>&1"), "FINISHED")
}

// TestInstancesFormACluster runs three nodes on one host by seikan@, as the manual says.
func TestInstancesFormACluster(t *testing.T) {
	seeds.Variation(t) // TestThreeHostsAsTheManualSays forms a cluster of units
	asked(t)
	m := boot(t, "three")
	m.sh("apt-get install -qq " + m.put(build(t, "deb", older)))
	for _, block := range commands(t, listsPage, severalNodes) {
		m.sh(block)
	}
	for _, name := range []string{"a", "b", "c"} {
		m.ready("seikan@" + name)
	}
	voters(m, ":5801", ":5811", ":5821")
	for _, name := range []string{"a", "b", "c"} { // each leaves and joins again, the master among them
		m.sh("timeout 60 systemctl restart seikan@" + name)
		m.ready("seikan@" + name)
	}
	voters(m, ":5801", ":5811", ":5821")
	m.quiet()
	l := m.startLedger()
	m.sh("systemctl kill -s KILL seikan@a; systemctl stop seikan@a")
	l.runs()
	has(t, m.sh("seatunnel.sh -c $SEATUNNEL_HOME/examples/fake.conf 2>&1"), "FINISHED")
	m.sh("systemctl start seikan@a")
	l.exact()
}

// voters waits until each of these has a vote.
func voters(m machine, addrs ...string) {
	m.t.Helper()
	for _, a := range addrs {
		m.wait("seikan cluster status 2>&1 | grep '"+a+" '", "yes")
	}
}

// newNetwork creates the network namespaces TAG-h1 to TAG-hN, with the addresses PREFIX.1 to PREFIX.N.
func newNetwork(t *testing.T, tag, prefix string, n int) {
	t.Helper()
	network := []string{"NET_TAG=" + tag, "NET_PREFIX=" + prefix}
	const netPart = root + "/appliance/testbed/parts/net.sh"
	run(t, ".", network, netPart, "up", strconv.Itoa(n))
	t.Cleanup(func() {
		c := exec.Command(netPart, "down")
		c.Env = append(os.Environ(), network...)
		if out, err := c.CombinedOutput(); err != nil {
			t.Errorf("remove the network: %v\n%s", err, out)
		}
	})
}

// hosts are machines with a network between them, a directory that all of them mount at /mnt/shared, and what the
// manual takes for granted: names, and a way to copy a file. binds are further directories, by where they are mounted.
func hosts(t *testing.T, tag, prefix string, names []string, binds ...string) map[string]machine {
	t.Helper()
	newNetwork(t, tag, prefix, len(names))
	var bind []string
	for _, at := range append(binds, "/mnt/shared") {
		dir := filepath.Join(workshop.dir, "shared-"+tag, at)
		run(t, ".", nil, "install", "-d", "-m", "1777", dir)
		bind = append(bind, dir+":"+at)
	}
	deb := build(t, "deb", older)
	var book strings.Builder
	for i, name := range names {
		fmt.Fprintf(&book, "%s.%d %s\n", prefix, i+1, name)
	}
	out := map[string]machine{}
	for i, name := range names {
		m := boot(t, name, fmt.Sprintf("SYSTEMD_NET=ns:%s-h%d", tag, i+1), "SYSTEMD_BIND="+strings.Join(bind, " "))
		m.sh("cat >>/etc/hosts <<'END'\n" + book.String() + `END
mkdir -p -m 700 .ssh; [ -e /mnt/shared/key ] || ssh-keygen -q -t ed25519 -N '' -f /mnt/shared/key; install -m 600 /mnt/shared/key .ssh/id_ed25519; install -m 600 /mnt/shared/key.pub .ssh/authorized_keys
printf 'StrictHostKeyChecking no\nLogLevel ERROR\n' >.ssh/config; systemctl start ssh`)
		m.put(deb)
		out[name] = m
	}
	return out
}

// follow does what a section says, block by block, on the hosts that the first line of each names.
func follow(t *testing.T, on map[string]machine, path, heading string) {
	t.Helper()
	for i, block := range commands(t, path, heading) {
		began := time.Now()
		first, _, _ := strings.Cut(block, "\n")
		_, where, only := strings.Cut(first, "# on ")
		var wg sync.WaitGroup
		for name, m := range on {
			if only && !slices.Contains(strings.FieldsFunc(where, func(r rune) bool { return r == ' ' || r == ',' }), name) {
				continue
			}
			wg.Go(func() {
				if out, err := m.try("set -e\n" + block); err != nil {
					t.Errorf("block %d on %s: %v\n%s\n%s", i+1, name, err, out, m.dump())
				}
			})
		}
		wg.Wait()
		t.Logf("block %d: %s", i+1, time.Since(began).Round(100*time.Millisecond))
		if t.Failed() {
			t.FailNow()
		}
	}
}

// TestMemberListsAsTheManualSays follows the page on three machines with a network between them.
func TestMemberListsAsTheManualSays(t *testing.T) {
	seeds.Variation(t) // TestThreeHostsAsTheManualSays forms a cluster of hosts
	asked(t)
	on := hosts(t, "skn", "10.98.7", []string{"n1", "n2", "n3"})
	on["n1"].sh(commands(t, installPage, installNode)[0]) // its node is already running
	follow(t, on, listsPage, listedHosts)
	for _, m := range on {
		m.ready("seikan")
	}
	voters(on["n3"], "n1:5801", "n2:5801", "n3:5801")
	has(t, on["n1"].sh("seatunnel.sh -c $SEATUNNEL_HOME/examples/fake.conf 2>&1"), "FINISHED")
	turnOnTLS(t, on)
	on["n1"].part("stop") // a host is gone
	on["n2"].wait("seatunnel.sh -c $SEATUNNEL_HOME/examples/fake.conf 2>&1", "FINISHED")
}

// TestMasterAndWorkersOnHostsOfTheirOwn follows the page on three machines, loses workers and reboots the master while
// a job runs whose rows are counted.
func TestMasterAndWorkersOnHostsOfTheirOwn(t *testing.T) {
	seeds.Variation(t) // it combines TestMemberListsAsTheManualSays and TestMasterAndWorkerShareAHost
	asked(t)
	on := hosts(t, "skr", "10.98.8", []string{"m1", "w1", "w2"}, "/srv")
	follow(t, on, listsPage, separateHosts)
	unit := map[string]string{"m1": "seikan-master", "w1": "seikan-worker", "w2": "seikan-worker"}
	for name, m := range on {
		m.ready(unit[name])
		report := m.sh("seikan doctor --all --problems-only")
		has(t, report, "unit: "+unit[name]+": running", " 0 problems")
		if strings.Contains(report, "shared mount") {
			t.Errorf("%s warns about the directory that all nodes share:\n%s", name, report)
		}
	}
	m1 := on["m1"]
	w1 := on["w1"]
	w2 := on["w2"]
	l := m1.startLedger()
	status := m1.sh("seikan cluster status")
	for _, m := range []string{"m1:5801", "w1:5802", "w2:5802"} {
		has(t, status, m)
	}

	w1.sh("systemctl kill -s KILL --kill-who=main seikan-worker")
	w1.wait("systemctl show seikan-worker -p NRestarts", "NRestarts=1\n")
	w1.ready("seikan-worker")
	l.runs()
	w2.part("stop") // its tasks go on at the other
	l.runs()
	m1.part("stop") // and the only master is away, as long as a reboot takes
	m1.part("start")
	m1.ready("seikan-master")
	w1.ready("seikan-worker")
	l.runs()
	w2.part("start")
	w2.ready("seikan-worker")
	l.exact()

	// What others need to help with a worker is in its host's bundle.
	bundle := w1.sh("seikan support-bundle -f /root/bundle.tgz >/dev/null && tar xzOf /root/bundle.tgz --wildcards '*/logs/worker/seatunnel-engine-worker.log'")
	has(t, bundle, "node ready")
	has(t, w1.sh("tar tzf /root/bundle.tgz"), "/cluster/status.json", "/nodes/m1_5801/metrics.txt")
}

// turnOnTLS does what the page says for a running cluster. Afterwards, users who cannot read seatunnel.yaml run jobs as before.
func turnOnTLS(t *testing.T, on map[string]machine) {
	t.Helper()
	blocks := commands(t, listsPage, certificates)
	on["n1"].sh("mkdir /mnt/shared/ca && cd /mnt/shared/ca\n" + blocks[0])
	for name, m := range on {
		m.sh("mkdir /etc/seikan/tls && cd /mnt/shared/ca && cp ca.crt client.crt client.key /etc/seikan/tls && cp " + name + ".crt /etc/seikan/tls/node.crt && cp " + name + ".key /etc/seikan/tls/node.key\n" + blocks[1])
		m.sh(`cd /etc/seikan && sed -i '$a\  seikan: {tls: {cert: tls/node.crt, key: tls/node.key, ca: tls/ca.crt}}' seatunnel.yaml
sed -i '$a\  seikan: {tls: {cert: tls/client.crt, key: tls/client.key, ca: tls/ca.crt}}' hazelcast-client.yaml; useradd -m ann`)
	}
	for _, m := range on {
		m.sh("systemctl restart --no-block seikan")
	}
	for _, m := range on {
		m.wait("seikan cluster status 2>&1 | grep -c 'online.* yes '", "3\n")
		m.ready("seikan")
		has(t, m.sh("su - ann -c 'seatunnel.sh -c $SEATUNNEL_HOME/examples/fake.conf' 2>&1"), "FINISHED")
		has(t, m.sh("seikan doctor --problems-only"), " 0 problems")
	}
}
