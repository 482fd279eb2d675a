package cli

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/unit"
	"seikan/db/local"
)

// packagedHost is a host where the packages are installed below a directory of the test's, with a
// state of local mode that can be backed up.
type packagedHost struct {
	t          *testing.T
	dir, state string
}

func newPackagedHost(t *testing.T) packagedHost {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	h := packagedHost{t, dir, filepath.Join(dir, "var")}
	before := installed.Packages
	t.Cleanup(func() { installed.Packages = before })
	installed.Packages = unit.Installation{Config: filepath.Join(dir, "config"), State: h.state, Logs: filepath.Join(dir, "log"),
		Environment: []string{filepath.Join(dir, "default")}, Booted: dir}
	for name, value := range map[string]string{"SEATUNNEL_HOME": dir, "XDG_STATE_HOME": filepath.Join(dir, "own"), "SEIKAN_STATE_DIR": "", "STATE_DIRECTORY": "",
		"SEATUNNEL_CONFIG": "", "HAZELCAST_CONFIG": ""} {
		t.Setenv(name, value)
	}
	for _, d := range []string{installed.Packages.Config, h.state, filepath.Join(dir, "own", "seikan")} {
		if err := os.MkdirAll(d, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	h.file("seatunnel.yaml", "seatunnel:\n  engine: {}\n")
	h.file("hazelcast.yaml", "hazelcast:\n  cluster-name: orders\n")
	s, err := local.Open(filepath.Join(dir, "own", "seikan", "local.db"), local.Options{})
	if err == nil {
		err = s.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func (h packagedHost) file(name, text string) {
	h.t.Helper()
	path := filepath.Join(installed.Packages.Config, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		h.t.Fatal(err)
	}
}

// run expects an exit code and a text among what is said.
func (h packagedHost) run(code int, want string, args ...string) {
	h.t.Helper()
	var out bytes.Buffer
	if got := Main(append([]string{"seikan"}, args...), strings.NewReader(""), &out, &out); got != code || !strings.Contains(out.String(), want) {
		h.t.Errorf("seikan %s exits with %d, expected %d and %q:\n%s", strings.Join(args, " "), got, code, want, &out)
	}
}

func TestRestorePreparesThePackagedNode(t *testing.T) {
	h := newPackagedHost(t)
	place := filepath.Join(h.dir, "imap")
	h.run(0, "backup 1: ", "backup", "now", "--local", "--storage", place)
	if os.Geteuid() == 0 {
		if err := os.Chown(h.state, 65534, 65534); err != nil {
			t.Fatal(err)
		}
		h.run(exit.Usage, "runuser -u ", "restore", "--from", place)
		h.run(0, "the state of cluster", "restore", "--from", place, "--to", filepath.Join(h.dir, "copy.db")) // that is nobody's but root's
		if files, err := os.ReadDir(h.state); err != nil || len(files) != 0 {
			t.Errorf("root wrote into the state of another user: %v %v", files, err)
		}
		if err := os.Chown(h.state, 0, 0); err != nil {
			t.Fatal(err)
		}
	}
	h.run(0, "prepared to form cluster orders", "restore", "--from", place)
	if _, err := os.Stat(filepath.Join(h.state, "restore", "state.db")); err != nil {
		t.Errorf("the state is not where the unit's node looks: %v", err)
	}
	if err := os.RemoveAll(h.state); err != nil {
		t.Fatal(err)
	}
	h.run(0, "prepared to form cluster orders", "restore", "--from", place) // it makes the directory
}

func TestBackupsOfAMasterAreFound(t *testing.T) {
	h := newPackagedHost(t)
	h.run(exit.Usage, "hazelcast.yaml has no map-store", "backup", "list")
	h.file("hazelcast-master.yaml", `hazelcast:
  cluster-name: apart
  map:
    engine*:
      map-store:
        enabled: true
        factory-class-name: org.apache.seatunnel.engine.server.persistence.FileMapStoreFactory
        properties: {type: hdfs, namespace: `+h.dir+`/imap, storage.type: hdfs, fs.defaultFS: "file:///"}
`)
	h.run(0, "apart/state/000000000001-", "backup", "now", "--local", "--role", "master")
	h.run(0, "full", "backup", "list", "-r", "master")
	h.run(0, "using the one in hazelcast-master.yaml", "backup", "list") // as seikan-backup.service does
	h.run(0, "from backup 1", "restore", "--to", filepath.Join(h.dir, "copy.db"))
	h.run(exit.Usage, "hazelcast.yaml has no map-store", "backup", "list", "-r", "master_and_worker")
	h.run(exit.Usage, "hazelcast-worker.yaml has no map-store", "backup", "list", "-r", "worker")
	h.run(exit.Usage, `--role "boss"`, "backup", "list", "-r", "boss", "--storage", h.dir)
	h.run(0, "prepared to form cluster apart", "restore", "--role", "master")
}

// A host with several nodes: which of them a command changes is never guessed.
func TestCommandsChangeOnlyTheChosenNode(t *testing.T) {
	h := newPackagedHost(t)
	place := filepath.Join(h.dir, "imap")
	h.run(0, "backup 1: ", "backup", "now", "--local", "--storage", place)
	for _, name := range []string{"a", "b"} {
		h.file("instances/"+name+"/seatunnel.yaml", "seatunnel:\n  engine: {}\n")
		h.file("instances/"+name+"/hazelcast.yaml", "hazelcast:\n  cluster-name: orders-"+name+"\n")
	}
	elsewhere := filepath.Join(h.dir, "elsewhere")
	h.file("instances/b/environment", "# of b\nSEIKAN_STATE_DIR=\""+elsewhere+"\"\n")
	prepared := func(dir string, want bool) {
		t.Helper()
		if _, err := os.Stat(filepath.Join(dir, "restore", "state.db")); (err == nil) != want {
			t.Errorf("%s: %v", dir, err)
		}
	}
	a := filepath.Join(h.state, "instances", "a")
	for _, args := range [][]string{{"restore", "--from", place}, {"cluster", "recover", "--the-others-are-gone"}} {
		h.run(exit.Usage, "more than one node", args...)
		h.run(exit.Usage, "--instance a, --instance b", args...)
		h.run(exit.Usage, "one of a, b", append(args, "--instance", "c")...)
		h.run(exit.Usage, "one of a, b", append(args, "--instance", "../instances/a")...)
	}
	h.run(0, "the state of cluster", "restore", "--from", place, "--to", filepath.Join(h.dir, "copy.db")) // changes no node
	prepared(h.state, false)

	h.run(0, a+" is prepared to form cluster orders-a", "restore", "--from", place, "--instance", "a", "--cluster", "orders")
	prepared(a, true)
	h.run(1, "there is no state of a node in "+a, "cluster", "recover", "--the-others-are-gone", "--instance", "a")
	h.run(0, elsewhere+" is prepared to form cluster orders-b", "restore", "--from", place, "--instance", "b", "--cluster", "orders")
	prepared(elsewhere, true)
	prepared(h.state, false)
	h.run(0, h.state+" is prepared to form cluster orders", "restore", "--from", place, "--instance", "")
	prepared(h.state, true)

	if err := os.RemoveAll(h.state); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SEATUNNEL_CONFIG", filepath.Join(installed.Packages.Config, "instances", "a", "seatunnel.yaml"))
	t.Setenv("HAZELCAST_CONFIG", filepath.Join(installed.Packages.Config, "instances", "a", "hazelcast.yaml"))
	h.run(0, a+" is prepared to form cluster orders-a", "restore", "--from", place, "--cluster", "orders") // the files say which
	prepared(a, true)
	t.Setenv("SEIKAN_STATE_DIR", elsewhere)
	h.run(exit.Usage, "--instance a conflicts with SEIKAN_STATE_DIR=", "restore", "--from", place, "--instance", "a")
}
