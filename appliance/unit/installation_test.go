package unit

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/config"
)

// installed creates an installation in a temporary directory, with an instance named a.
func installed(t *testing.T) Installation {
	t.Helper()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	i := Installation{Config: filepath.Join(dir, "config"), State: filepath.Join(dir, "state"), Logs: filepath.Join(dir, "log"),
		Environment: []string{filepath.Join(dir, "default")}, Booted: dir}
	if err := os.MkdirAll(filepath.Join(i.Config, "instances", "a"), 0o700); err != nil {
		t.Fatal(err)
	}
	return i
}

func TestUnitsHaveTheirOwnDirectories(t *testing.T) {
	t.Parallel()
	i := installed(t)
	for _, c := range []struct {
		dir         string
		role        config.Role
		state, logs string
	}{
		{i.Config, config.Hybrid, i.State, i.Logs},
		{i.Config, config.Master, i.State, i.Logs},
		{i.Config, config.Worker, i.State + "/worker", i.Logs + "/worker"},
		{i.Config + "/instances/a", config.Hybrid, i.State + "/instances/a", i.Logs + "/a"},
		{i.Config + "/instances/a", config.Worker, i.State + "/instances/a", i.Logs + "/a"},
	} {
		if p, ok := i.Directories(c.dir, c.role); !ok || p.State != c.state || p.Logs != c.logs {
			t.Errorf("%s of %s is %+v", c.role, c.dir, p)
		}
	}
}

// TestCommandsFindTheStateOfTheUnit includes a worker whose seatunnel.yaml sets the state directory of the
// host's other unit: the worker's unit overrides it.
func TestCommandsFindTheStateOfTheUnit(t *testing.T) {
	i := installed(t)
	home := filepath.Dir(i.Config)
	for name, value := range map[string]string{"SEATUNNEL_HOME": home, "XDG_STATE_HOME": home, "SEIKAN_STATE_DIR": "", "STATE_DIRECTORY": "", "LOGS_DIRECTORY": "", "SEATUNNEL_CONFIG": "", "HAZELCAST_CONFIG": ""} {
		t.Setenv(name, value)
	}
	write := func(path, text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	other := filepath.Join(home, "other")
	for _, c := range []struct {
		yaml, environment string
		role              config.Role
		state, logs       string
	}{
		{"seatunnel:\n  engine: {}\n", "", config.Worker, i.State + "/worker", i.Logs + "/worker"},
		{"seatunnel:\n  engine: {}\n", "", "", i.State, i.Logs},
		{"seatunnel:\n  seikan: {state-dir: " + other + "}\n", "", config.Worker, i.State + "/worker", i.Logs + "/worker"},
		{"seatunnel:\n  seikan: {state-dir: " + other + "}\n", "", config.Master, other, i.Logs},
		{"seatunnel:\n  engine: {}\n", "SEIKAN_STATE_DIR=" + other, config.Worker, other, i.Logs + "/worker"},
	} {
		write(filepath.Join(i.Config, "seatunnel.yaml"), c.yaml)
		write(i.Environment[0], c.environment)
		if cfg, _ := config.Load(i.Options(config.Options{Role: c.role})); cfg.StateDir != c.state || cfg.Logs.Dir != c.logs {
			t.Errorf("role %q with %q and %q: state %s, logs %s; want %s and %s", c.role, c.yaml, c.environment, cfg.StateDir, cfg.Logs.Dir, c.state, c.logs)
		}
	}
}

func TestOtherDirectoriesAreNotThePackages(t *testing.T) {
	t.Parallel()
	for _, dir := range []string{t.TempDir(), "/etc", "/etc/seikan-other", "/nowhere"} {
		if Installed().Owns(dir) {
			t.Errorf("%s is taken for the packages' directory", dir)
		}
	}
}

func TestStatusIsReadFromSystemctl(t *testing.T) {
	t.Parallel()
	s := parseStatus(strings.Join([]string{"Id=seikan-worker.service", "LoadState=loaded", "UnitFileState=enabled-runtime", "ActiveState=inactive", "StatusText=ready, a=b"}, "\n"))
	if want := (Status{Name: "seikan-worker", Load: "loaded", Enabled: "enabled-runtime", Active: "inactive", Text: "ready, a=b"}); s != want || !s.Starts() || !s.Used() {
		t.Errorf("%+v", s)
	}
}
