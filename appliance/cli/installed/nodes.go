// Package installed finds what is installed on this host: the configuration, the nodes and their units, and the jars of drivers and connectors.
package installed

import (
	"context"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/spf13/pflag"

	"seikan/appliance/cli/exit"
	"seikan/appliance/config"
	"seikan/appliance/unit"
)

// Packages is where the deb and rpm packages are installed. Only tests change it.
var Packages = unit.Installed()

// InstanceUsage describes the flag --instance.
const InstanceUsage = "the node of the unit seikan@`NAME`; \"\" is the unit seikan"

// Node is a node of this host that a command examines.
type Node struct {
	Unit    string // of the packages: seikan-worker, seikan@a; "" if no unit is known
	Options config.Options
}

// Nodes returns the nodes that a command examines: the one named by role, instance or environment,
// otherwise those of the packages' units that are in use. given says whether --instance was given.
func Nodes(ctx context.Context, o config.Options, instance string, given bool) ([]Node, error) {
	switch {
	case instance != "":
		o, err := instanceOptions(o, instance)
		return []Node{{"seikan@" + instance, o}}, err
	case given || o.Role != "" || unit.StateVariable() != "" || os.Getenv("SEATUNNEL_CONFIG") != "" || os.Getenv("HAZELCAST_CONFIG") != "":
		return []Node{{"", Packages.Options(o)}}, nil
	}
	if cfg, _ := config.Load(o); !Packages.Owns(cfg.Dir) {
		return []Node{{"", Packages.Options(o)}}, nil
	}
	var out []Node
	for _, u := range Packages.Statuses(ctx) {
		if !u.Used() || u.Name == unit.BackupTimer {
			continue
		}
		options := o
		if name, isInstance := strings.CutPrefix(u.Name, "seikan@"); isInstance {
			var err error
			if options, err = instanceOptions(o, name); err != nil {
				return nil, err
			}
		} else {
			options.Role = unit.Roles[u.Name]
			options = Packages.Options(options)
		}
		out = append(out, Node{u.Name, options})
	}
	if len(out) == 0 {
		out = []Node{{"", Packages.Options(o)}}
	}
	return out, nil
}

// NodeFlags adds the flags that choose the nodes a command examines.
func NodeFlags(f *pflag.FlagSet, home, role, instance *string) {
	f.StringVar(home, "home", "", "`DIR` in place of $SEATUNNEL_HOME")
	f.StringVarP(role, "role", "r", "", "master, worker or master_and_worker (default: that of each unit in use)")
	f.StringVar(instance, "instance", "", InstanceUsage+" (default: every unit in use)")
}

// instanceOptions returns the options of the node of seikan@NAME.
func instanceOptions(o config.Options, name string) (config.Options, error) {
	options, dir, ok := Packages.InstanceOptions(o, name)
	switch env := unit.StateVariable(); {
	case env != "":
		return o, exit.Error{Code: exit.Usage,
			Err: fmt.Errorf("--instance %s conflicts with %s=%s: unset the variable, or omit --instance", name, env, os.Getenv(env))}
	case !ok && len(Packages.Instances()) == 0:
		return o, exit.Error{Code: exit.Usage, Err: fmt.Errorf("--instance %q: %s not found; this host has no instances of seikan@", name, dir)}
	case !ok:
		return o, exit.Error{Code: exit.Usage,
			Err: fmt.Errorf("--instance %q: %s not found; expected one of %s", name, dir, strings.Join(Packages.Instances(), ", "))}
	}
	return options, nil
}

// TargetNode returns the options of the one node whose state a command changes. It does not guess on a
// host with several. given says whether --instance was given.
func TargetNode(o config.Options, instance string, given bool) (config.Options, error) {
	if instance != "" {
		return instanceOptions(o, instance)
	}
	if !given && unit.StateVariable() == "" {
		cfg, _ := config.Load(o)
		if p, ok := Packages.Directories(cfg.Dir, cfg.Role); ok && p.Instance == "" {
			if instances := Packages.Instances(); len(instances) > 0 {
				return o, exit.Error{Code: exit.Usage, Err: fmt.Errorf("this host has more than one node: choose --instance \"\" for the unit seikan (state in %s), or --instance %s (state below %s)",
					p.State, strings.Join(instances, ", --instance "), filepath.Join(Packages.State, "instances"))}
			}
		}
	}
	return Packages.Options(o), nil
}

// CheckOwner refuses to let root write into another user's state, since that user could not read the files.
func CheckOwner(dir string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return fmt.Errorf("find the owner of the state directory: %w", err)
	}
	s, ok := info.Sys().(*syscall.Stat_t)
	if !ok || os.Geteuid() != 0 || s.Uid == 0 {
		return nil
	}
	name := strconv.Itoa(int(s.Uid))
	if u, err := user.LookupId(name); err == nil {
		name = u.Username
	}
	return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s belongs to %s: run this command as that user, with runuser -u %s -- seikan …", dir, name, name)}
}

// RefuseManualStart refuses to start a node of the packages' home outside its unit: the unit's node could
// not write to the log files that root creates. A node with another state directory is allowed and logs there.
func RefuseManualStart(o config.Options) error {
	if unit.Running() {
		return nil
	}
	cfg, _ := config.Load(o)
	start := Packages.StartCommand(cfg.Home, cfg.Role)
	switch {
	case start == "":
		return nil
	case unit.StateVariable() == "":
		return fmt.Errorf("%s belongs to a systemd unit, which runs its node as user seikan: start it with `sudo %s`\n"+
			"  to run another node beside it, set SEATUNNEL_HOME or SEIKAN_STATE_DIR to another directory and choose other ports", cfg.Home, start)
	case os.Getenv("LOGS_DIRECTORY") == "":
		return os.Setenv("LOGS_DIRECTORY", filepath.Join(cfg.StateDir, "logs"))
	}
	return nil
}
