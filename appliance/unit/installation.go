package unit

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"seikan/appliance/config"
)

// Installation is where the packages put configuration, state and logs, and where systemd reads the
// environment of their units.
type Installation struct {
	Config, State, Logs string
	Environment         []string // files; a later one overrides an earlier one
	Booted              string   // exists while systemd runs, see sd_booted(3)
}

// Installed returns the directories of the deb and rpm packages.
func Installed() Installation {
	return Installation{
		Config:      "/etc/seikan",
		State:       "/var/lib/seikan",
		Logs:        "/var/log/seikan",
		Environment: []string{"/etc/default/seikan", "/etc/sysconfig/seikan"},
		Booted:      "/run/systemd/system",
	}
}

// Roles are the roles of the packages' units, without the instances of seikan@.
var Roles = map[string]config.Role{"seikan": config.Hybrid, "seikan-master": config.Master, "seikan-worker": config.Worker}

// Directories is what systemd gives a unit: seikan and seikan-master share their directories, seikan-worker
// and each seikan@NAME have their own.
type Directories struct {
	Instance    string // NAME of seikan@NAME, otherwise empty
	State, Logs string
	environment []string
	setsState   bool // the unit sets SEIKAN_STATE_DIR, which overrides seatunnel.yaml
}

// Directories returns the directories of the unit that runs a role with a configuration directory. It returns
// false if the directory is not the packages'.
func (i Installation) Directories(dir string, role config.Role) (Directories, bool) {
	resolved, err := filepath.EvalSymlinks(dir)
	if err != nil || !below(resolved, i.Config) {
		return Directories{}, false
	}
	rest, isInstance := strings.CutPrefix(resolved, i.Config+"/instances/")
	if name, _, _ := strings.Cut(rest, "/"); isInstance && name != "" {
		return Directories{Instance: name, State: filepath.Join(i.State, "instances", name), Logs: filepath.Join(i.Logs, name),
			environment: slices.Concat(i.Environment, []string{filepath.Join(i.Config, "instances", name, "environment")})}, true
	}
	if role == config.Worker {
		return Directories{State: filepath.Join(i.State, "worker"), Logs: filepath.Join(i.Logs, "worker"), environment: i.Environment, setsState: true}, true
	}
	return Directories{State: i.State, Logs: i.Logs, environment: i.Environment}, true
}

// Owns reports whether a configuration directory belongs to the packages.
func (i Installation) Owns(dir string) bool {
	_, ok := i.Directories(dir, config.Hybrid)
	return ok
}

// Instances returns the names of the configured instances of seikan@.
func (i Installation) Instances() (names []string) {
	entries, _ := os.ReadDir(filepath.Join(i.Config, "instances")) // a missing directory means no instances
	for _, e := range entries {
		if e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names
}

// Options returns the options with which a command run from a shell finds the state and logs of the
// unit, whose directories only systemd sets. Options of other nodes come back unchanged.
func (i Installation) Options(o config.Options) config.Options {
	if StateVariable() != "" {
		return o
	}
	cfg, _ := config.Load(o)
	if p, ok := i.Directories(cfg.Dir, cfg.Role); ok {
		o.Env = p.Env()
	}
	return o
}

// InstanceOptions returns the options of the node of seikan@NAME and its configuration directory. It
// returns false if the instance does not exist.
func (i Installation) InstanceOptions(o config.Options, name string) (config.Options, string, bool) {
	dir := filepath.Join(i.Config, "instances", name)
	p, ok := i.Directories(dir, o.Role)
	if !ok || p.Instance != name {
		return o, dir, false
	}
	o.SeaTunnelFile = filepath.Join(dir, "seatunnel.yaml")
	o.HazelcastFile = filepath.Join(dir, "hazelcast.yaml")
	o.Env = p.Env()
	return o, dir, true
}

// StartCommand returns the command that starts the node of a role, or "" if home is not the packages'
// or systemd does not run.
func (i Installation) StartCommand(home string, role config.Role) string {
	if _, err := os.Stat(i.Booted); err != nil || home == "" || !i.Owns(filepath.Join(home, "config")) {
		return ""
	}
	for name, r := range Roles {
		if r == role {
			return "systemctl enable --now " + name
		}
	}
	return "systemctl enable --now seikan"
}

// Env returns a lookup of environment variables as the unit's node sees them. Variables of this process
// take precedence.
func (p Directories) Env() func(string) string {
	files := map[string]string{}
	for _, path := range p.environment {
		variables, err := Environment(path)
		if err != nil {
			continue // optional, as in the unit
		}
		maps.Copy(files, variables)
	}
	return func(name string) string {
		switch v := os.Getenv(name); {
		case v != "":
			return v
		case files[name] != "":
			return files[name]
		case name == "STATE_DIRECTORY", name == "SEIKAN_STATE_DIR" && p.setsState:
			return p.State
		case name == "LOGS_DIRECTORY":
			return p.Logs
		default:
			return ""
		}
	}
}

// Environment reads a file with variables as in EnvironmentFile=.
func Environment(path string) (map[string]string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	out := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, value, ok := strings.Cut(strings.TrimSpace(line), "=")
		if n := len(value); n >= 2 && (value[0] == '"' || value[0] == '\'') && value[n-1] == value[0] {
			value = value[1 : n-1]
		}
		if ok && !strings.HasPrefix(name, "#") && !strings.HasPrefix(name, ";") {
			out[name] = value
		}
	}
	return out, nil
}

// StateVariable returns the environment variable that sets the state directory of this process, or "".
func StateVariable() string {
	for _, name := range []string{"SEIKAN_STATE_DIR", "STATE_DIRECTORY"} {
		if os.Getenv(name) != "" {
			return name
		}
	}
	return ""
}
