package setupcmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"seikan/appliance/api"
	"seikan/appliance/certs"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/setup"
	"seikan/appliance/unit"
	"seikan/engine/foundation/clock"
)

// ownNode is the node of this host, which setup stops, starts and acts for.
type ownNode struct {
	t    *terminal.Terminal
	cfg  *config.Config
	unit string // "" if systemd does not run it
}

func ownNodeOf(t *terminal.Terminal, cfg *config.Config) ownNode {
	start := installed.Packages.StartCommand(cfg.Home, cfg.Role)
	return ownNode{t: t, cfg: cfg, unit: start[strings.LastIndex(start, " ")+1:]}
}

// UsesAuthority reports whether a node has a certificate of the built-in authority.
func UsesAuthority(cfg *config.Config) bool { return certs.FolderOf(cfg.StateDir).Active() }

// checkAccess finds out early whether this user can finish: a token may admit a host only once.
func (n ownNode) checkAccess() error {
	if n.unit != "" && os.Geteuid() != 0 {
		return errors.New("only root can configure and start the service: run the command with sudo")
	}
	for _, dir := range []string{n.cfg.Dir, filepath.Dir(n.cfg.ClusterKeyFile), n.cfg.StateDir} {
		err := unix.Access(dir, unix.W_OK)
		for errors.Is(err, unix.ENOENT) && dir != filepath.Dir(dir) {
			dir = filepath.Dir(dir)
			err = unix.Access(dir, unix.W_OK)
		}
		if err != nil {
			return fmt.Errorf("cannot write to %s: %w; run the command as root or as the node's user", dir, err)
		}
	}
	return nil
}

// command returns this program as the node's user runs it, with the environment of its unit.
func (n ownNode) command(ctx context.Context, args ...string) (*exec.Cmd, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find the program: %w", err)
	}
	home, err := filepath.Abs(n.cfg.Home)
	if err != nil {
		return nil, err
	}
	c := exec.CommandContext(ctx, program, args...)
	c.Args[0] = "seikan"
	c.Env = os.Environ()
	if dirs, packaged := installed.Packages.Directories(n.cfg.Dir, n.cfg.Role); packaged {
		c.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + installed.Packages.State, "LOGS_DIRECTORY=" + dirs.Logs}
		for _, file := range installed.Packages.Environment {
			variables, _ := unit.Environment(file) // optional, as in the unit
			for name, value := range variables {
				c.Env = append(c.Env, name+"="+value)
			}
		}
	}
	if n.cfg.Home != "" {
		c.Env = append(c.Env, "SEATUNNEL_HOME="+home)
	}
	c.Env = append(c.Env, "SEIKAN_STATE_DIR="+n.cfg.StateDir)
	if a := doctor.NodeUser(n.cfg); a.Known && os.Geteuid() == 0 && a.UID != 0 {
		c.Dir = "/"
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: a.UID, Gid: append(a.Groups, a.UID)[0], Groups: a.Groups}}
	}
	return c, nil
}

// userName returns the name of the node's user.
func (n ownNode) userName() string {
	id := strconv.Itoa(os.Geteuid())
	if a := doctor.NodeUser(n.cfg); a.Known {
		id = strconv.Itoa(int(a.UID))
	}
	if u, err := user.LookupId(id); err == nil {
		return u.Username
	}
	return id
}

// do runs a step as the node's user. changes are files that are not written yet.
func (n ownNode) do(ctx context.Context, s setupStep, changes ...setup.Change) (out stepResult, err error) {
	s.Role = n.cfg.Role
	s.StateDir = cmp.Or(s.StateDir, n.cfg.StateDir)
	s.Files = map[string][]byte{}
	for _, c := range changes {
		s.Files[absolute(c.Path)] = c.After
	}
	request, err := json.Marshal(s)
	if err != nil {
		return out, err
	}
	c, err := n.command(ctx, setupStepName)
	if err != nil {
		return out, err
	}
	c.Stdin = bytes.NewReader(request)
	c.Stderr = n.t.Err
	answer, err := c.Output()
	if err == nil {
		err = json.Unmarshal(answer, &out)
	}
	if err != nil {
		return out, fmt.Errorf("run %s as the user %s: %w", c.Path, n.userName(), err)
	}
	if out.Error != "" {
		return out, errors.New(out.Error)
	}
	return out, nil
}

func systemctl(ctx context.Context, args ...string) error {
	if out, err := exec.CommandContext(ctx, "systemctl", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("systemctl %s: %w: %s", strings.Join(args, " "), err, bytes.TrimSpace(out))
	}
	return nil
}

// unitStatus returns what systemd says about a unit.
func unitStatus(ctx context.Context, name string) unit.Status {
	for _, s := range installed.Packages.Statuses(ctx) {
		if s.Name == name {
			return s
		}
	}
	return unit.Status{}
}

// rivals returns the units that cannot run beside the node's, or with another cluster key.
func (n ownNode) rivals() []string {
	switch n.unit {
	case "":
		return nil
	case "seikan":
		return []string{"seikan-master", "seikan-worker"}
	}
	return []string{"seikan"}
}

// stop stops the node's unit and its rivals, and returns those that were running.
func (n ownNode) stop(ctx context.Context) (stopped []string, err error) {
	if n.unit == "" {
		running, err := cluster.IsRunning(n.cfg.StateDir)
		if running {
			err = fmt.Errorf("the node of %s is running without systemd: stop it first, for example with stop-seatunnel-cluster.sh", n.cfg.StateDir)
		}
		return nil, err
	}
	for _, name := range append(n.rivals(), n.unit) {
		if s := unitStatus(ctx, name); s.Active == "inactive" || s.Active == "failed" {
			continue
		}
		stopped = append(stopped, name)
		if err := systemctl(ctx, "stop", name); err != nil {
			return stopped, err
		}
	}
	return stopped, nil
}

// resume starts the units again that stop has returned.
func resume(ctx context.Context, stopped []string) (err error) {
	for _, name := range stopped {
		err = errors.Join(err, systemctl(context.WithoutCancel(ctx), "start", "--no-block", name))
	}
	return err
}

// start starts the node, now and at boot, and returns a client of it once it is ready.
func (n ownNode) start(ctx context.Context) (*api.Client, error) {
	if err := n.launch(ctx); err != nil {
		return nil, err
	}
	return n.await(ctx)
}

func (n ownNode) launch(ctx context.Context) error {
	if n.unit == "" {
		if running, err := cluster.IsRunning(n.cfg.StateDir); running || err != nil {
			return err
		}
		c, err := n.command(ctx, "server", "--daemon", "--role", string(n.cfg.Role))
		if err != nil {
			return err
		}
		if out, err := c.CombinedOutput(); err != nil {
			return fmt.Errorf("start the node: %s", bytes.TrimSpace(out))
		}
		return nil
	}
	for _, name := range n.rivals() {
		if !unitStatus(ctx, name).Starts() {
			continue
		}
		if err := systemctl(ctx, "disable", name); err != nil {
			return err
		}
	}
	_ = systemctl(ctx, "reset-failed", n.unit) // fails for a unit that has never run
	return errors.Join(systemctl(ctx, "enable", n.unit), systemctl(ctx, "start", "--no-block", n.unit))
}

const (
	nodeReadyWithin = 3 * time.Minute
	// quietFor is how long a start may take before setup says what the node waits for.
	quietFor = 10 * time.Second
	// exitCgroup is systemd's status while the control group of the stopped unit is still being removed. Its next try succeeds.
	exitCgroup = "219"
)

// await returns a client of the node once it is ready.
func (n ownNode) await(ctx context.Context) (*api.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeReadyWithin)
	defer cancel()
	began := time.Now()
	var said, why string
	for clock.Sleep(ctx, 200*time.Millisecond) == nil {
		client, err := n.ready(ctx)
		if err == nil {
			return client, nil
		}
		if ctx.Err() == nil {
			why = err.Error()
		}
		if n.unit != "" {
			s := unitStatus(ctx, n.unit)
			hasEnded := s.Active == "failed" || s.Sub == "auto-restart"
			if hasEnded && s.Exit != exitCgroup {
				return nil, fmt.Errorf("the node does not start (%s); %s", cmp.Or(s.Text, s.Result), n.whereToLook())
			}
		}
		if why != said && time.Since(began) > quietFor {
			said = why
			fmt.Fprintln(n.t.Err, "waiting for the node: "+why)
		}
	}
	return nil, fmt.Errorf("the node is configured and keeps trying, but is not ready yet: %s; %s", why, n.whereToLook())
}

func (n ownNode) whereToLook() string {
	if n.unit != "" {
		return "see journalctl -u " + n.unit
	}
	return "see " + filepath.Join(n.cfg.Logs.Dir, n.cfg.Logs.FileName+".log")
}

// ready returns a client of the node, or what the node waits for.
func (n ownNode) ready(ctx context.Context) (*api.Client, error) {
	member, err := config.ParseMember(n.localAddress())
	if err != nil {
		return nil, err
	}
	cfg := *n.cfg
	cfg.Client = config.ClientSettings{ClusterName: cfg.ClusterName, Members: []config.Member{member}}
	client, err := api.NewClient(&cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	var about api.About
	if err := api.MethodAbout.Call(ctx, client, api.Empty{}, &about); err != nil {
		return nil, err
	}
	if about.Ready && UsesAuthority(n.cfg) {
		client.SetPatience(30 * time.Second)
		return client, nil
	}
	var status api.ClusterStatus
	_ = api.MethodClusterStatus.Call(ctx, client, api.Empty{}, &status) // only for the reason
	return nil, errors.New(cmp.Or(status.Forming(), status.NoMaster(), "it is getting the state of the cluster"))
}
