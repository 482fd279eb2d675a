package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/config"
	"seikan/appliance/support/supporttest"
	"seikan/appliance/testbed/lacking"
)

// systemd puts a systemctl first in PATH that answers `show` with these states.
func (h packagedHost) systemd(states string) {
	h.t.Helper()
	bin := filepath.Join(h.dir, "bin")
	text := "#!/bin/sh\ncat <<'END'\n" + states + "END\n"
	if err := errors.Join(os.MkdirAll(bin, 0o700), os.WriteFile(filepath.Join(bin, "systemctl"), []byte(text), 0o700)); err != nil {
		h.t.Fatal(err)
	}
	h.t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
}

func shown(unit, active, enabled string) string {
	return "Id=" + unit + ".service\nActiveState=" + active + "\nUnitFileState=" + enabled + "\n\n"
}

// TestCommandsExamineTheUnitsInUse: a host that is worker only is not looked at as one that is master and worker.
func TestCommandsExamineTheUnitsInUse(t *testing.T) {
	h := newPackagedHost(t)
	h.file("instances/a/seatunnel.yaml", "seatunnel:\n  engine: {}\n")
	idle := shown("seikan", "inactive", "disabled") + shown("seikan-master", "inactive", "disabled")
	for name, c := range map[string]struct {
		states, instance string
		said             bool
		role             string
		want             []string
	}{
		"no systemd":              {"", "", false, "", []string{""}},
		"none is enabled":         {idle + shown("seikan-worker", "inactive", "disabled"), "", false, "", []string{""}},
		"a worker":                {idle + shown("seikan-worker", "active", "enabled"), "", false, "", []string{"seikan-worker"}},
		"one that failed":         {idle + shown("seikan-worker", "failed", "disabled"), "", false, "", []string{"seikan-worker"}},
		"a unit and an instance":  {shown("seikan", "activating", "disabled") + shown("seikan@a", "inactive", "enabled"), "", false, "", []string{"seikan", "seikan@a"}},
		"an instance that is not": {shown("seikan", "active", "enabled") + shown("seikan@gone", "failed", ""), "", false, "", []string{"seikan"}},
		"an instance by name":     {idle, "a", true, "", []string{"seikan@a"}},
		"a role by name":          {idle + shown("seikan-worker", "active", "enabled"), "", false, "master", []string{""}},
		"the unit seikan by name": {idle + shown("seikan-worker", "active", "enabled"), "", true, "", []string{""}},
	} {
		h.systemd(c.states)
		nodes, err := installed.Nodes(t.Context(), config.Options{Role: config.Role(c.role)}, c.instance, c.said)
		var got []string
		for _, n := range nodes {
			got = append(got, n.Unit)
		}
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, %v, want %q", name, got, err, c.want)
		}
	}
	h.systemd("")
	if _, err := installed.Nodes(t.Context(), config.Options{}, "b", true); err == nil || !strings.Contains(err.Error(), "expected one of a") {
		t.Errorf("an instance that is not there: %v", err)
	}
}

// TestSupportBundleHoldsTheLogsOfEveryUnit: of the worker, the master and the instances, also of one that is not used
// any more, and no secret of any of their files.
func TestSupportBundleHoldsTheLogsOfEveryUnit(t *testing.T) {
	h := newPackagedHost(t)
	const secret = "tops3cret"
	h.systemd(shown("seikan", "inactive", "disabled") + shown("seikan-master", "active", "enabled") + shown("seikan-worker", "active", "enabled") + shown("seikan@a", "inactive", "disabled"))
	h.file("hazelcast-master.yaml", "hazelcast:\n  cluster-name: orders\n  license-key: "+secret+"-master\n")
	h.file("hazelcast-worker.yaml", "hazelcast:\n  cluster-name: orders\n  license-key: "+secret+"-worker\n")
	h.file("instances/a/hazelcast.yaml", "hazelcast:\n  cluster-name: orders\n  license-key: "+secret+"-a\n")
	h.file("instances/a/seatunnel.yaml", "seatunnel:\n  engine:\n    event-report-http: {url: \"http://h/\", headers: {X: \"${env:REPORT}\"}}\n")
	h.file("instances/a/environment", "REPORT="+secret+"-environment\n")
	log := func(name, text string) {
		path := filepath.Join(installed.Packages.Logs, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	log("seatunnel-engine-master.log", "the master took "+secret+"-master\n")
	log("worker/seatunnel-engine-worker.log", "the worker took "+secret+"-worker\n")
	log("worker/job-1.log", "job 1\n")
	log("a/seatunnel-engine-server.log", "it took "+secret+"-a and "+secret+"-environment\n")

	path := filepath.Join(h.dir, "bundle.tgz")
	h.run(0, "could not be collected", "support-bundle", "-f", path)
	files := supporttest.Files(t, path)
	for name, want := range map[string]string{
		"logs/seatunnel-engine-master.log": "the master took ******", "logs/worker/seatunnel-engine-worker.log": "the worker took ******", "logs/worker/job-1.log": "job 1",
		"logs/a/seatunnel-engine-server.log": "it took ****** and ******", "doctor.txt": "unit seikan-worker:",
		"units/seikan-master/config/effective.txt": "hazelcast-master.yaml", "units/seikan-worker/config/effective.txt": "hazelcast-worker.yaml",
	} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s lacks %q: %.300q", name, want, files[name])
		}
	}
	for name, text := range files {
		if i := strings.Index(text, secret); i >= 0 {
			t.Errorf("%s holds a secret: …%s…", name, text[max(i-60, 0):min(i+40, len(text))])
		}
	}
}

// TestSetupNeedsPortsForSeparateRoles: a worker that looked for its master at a worker's port would never find it.
func TestSetupNeedsPortsForSeparateRoles(t *testing.T) {
	h := newPackagedHost(t)
	h.run(exit.Usage, "expected HOST:PORT", "setup", "--force", "--role", "worker", "--member", "m1", "--member", "w1")
	h.run(exit.Usage, "would use 5801", "setup", "--force", "--role", "master", "--member", "m1:5801", "--member", "w1")
	h.run(0, "next: ", "setup", "--force", "--role", "worker", "--member", "m1:5801", "--member", "w1:5802")
	h.run(0, "next: ", "setup", "--force", "--role", "master", "--member", "m1", "--member", "w1", "--port", "5801")
	h.run(0, "next: ", "setup", "--force", "--member", "n1", "--member", "n2")
}

func TestRootDoesNotWriteToTheStateOfAnotherUser(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := installed.CheckOwner(dir); err != nil {
		t.Errorf("one's own state: %v", err)
	}
	if os.Geteuid() != 0 {
		lacking.Skip(t, "only root can give a directory away")
	}
	if err := os.Chown(dir, 65534, 65534); err != nil {
		t.Fatal(err)
	}
	var c exit.Error
	if err := installed.CheckOwner(dir); !errors.As(err, &c) || c.Code != exit.Usage || !strings.Contains(err.Error(), "runuser -u ") {
		t.Errorf("%v", err)
	}
}

// TestPackagedNodeMustStartThroughItsUnit: a log that root's node had written would keep the unit's from starting.
func TestPackagedNodeMustStartThroughItsUnit(t *testing.T) {
	h := newPackagedHost(t)
	t.Setenv("INVOCATION_ID", "")
	t.Setenv("LOGS_DIRECTORY", "")
	h.run(exit.Failed, "`sudo systemctl enable --now seikan`", "server")
	h.run(exit.Failed, "`sudo systemctl enable --now seikan-worker`", "seatunnel-cluster.sh", "-d", "-r", "worker")
	h.run(exit.OK, "the configuration is valid", "server", "--check")
	h.file("hazelcast-client.yaml", "hazelcast-client:\n  connection-strategy: {connection-retry: {cluster-connect-timeout-millis: 100}}\n  network: {cluster-members: ['127.0.0.1:1']}\n")
	h.run(exit.Failed, "is the cluster started (systemctl enable --now seikan)?", "seatunnel.sh", "-l")
	if err := installed.RefuseManualStart(config.Options{Home: t.TempDir()}); err != nil {
		t.Errorf("a home of one's own: %v", err)
	}

	state := filepath.Join(h.dir, "beside")
	t.Setenv("SEIKAN_STATE_DIR", state)
	if err := installed.RefuseManualStart(config.Options{}); err != nil {
		t.Errorf("a node with a state of its own: %v", err)
	}
	if cfg, _ := config.Load(config.Options{}); !strings.HasPrefix(cfg.Logs.Dir, state) {
		t.Errorf("it logs to %s, among the unit's files", cfg.Logs.Dir)
	}
}
