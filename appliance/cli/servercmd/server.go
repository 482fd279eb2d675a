// Package servercmd has the commands that run nodes: server, and dev for a cluster on one machine.
package servercmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/spf13/cobra"

	"seikan/appliance/ballast"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/joblog"
	"seikan/appliance/node"
	"seikan/appliance/unit"
	"seikan/engine/foundation/cloud"
)

// Request has the flags of seikan server and seatunnel-cluster.sh.
type Request struct {
	Role    config.Role
	home    string
	Cluster string
	JVM     string
	Daemon  bool
	check   bool
	Compat  bool
}

// Command returns seikan server.
func Command(t *terminal.Terminal) *cobra.Command {
	var r Request
	var role string
	c := &cobra.Command{
		Use:   "server",
		Short: "Start a node of a cluster",
		Long: "Server starts a node, which joins or forms the cluster in hazelcast.yaml, runs jobs and may become master. It reads\n" +
			"seatunnel.yaml, hazelcast*.yaml and jvm_options in SEATUNNEL_HOME/config, like SeaTunnel. seikan config check shows the\n" +
			"effective configuration.\n\n" +
			"SIGTERM and Ctrl-C drain the node: its tasks move to other nodes, and leadership is transferred. A second signal ends it\n" +
			"immediately. SIGUSR1 announces that a stop within the next minute is a restart: the node's streaming pipelines then wait\n" +
			"up to ten seconds for it.\n\n" +
			"SIGHUP reloads the configuration. Log level and limits, tags, members, the REST API's groups and paths and certificates\n" +
			"change while the node runs; the log lists what needs a restart. A configuration with errors changes nothing.",
		Example: "  seikan server\n  seikan server -r worker -d",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			r.Role = config.Role(role)
			if code := Run(c.Context(), t, r); code != exit.OK {
				return exit.Error{Code: code}
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVarP(&role, "role", "r", "", "master, worker or master_and_worker (default master_and_worker)")
	f.StringVar(&r.home, "home", "", "`DIR` with config and logs, in place of $SEATUNNEL_HOME")
	f.StringVar(&r.Cluster, "cluster", "", "`NAME` for the process list and stop-seatunnel-cluster.sh; the cluster's name is set in hazelcast.yaml")
	f.BoolVarP(&r.Daemon, "daemon", "d", false, "run in the background")
	f.BoolVar(&r.check, "check", false, "only check the configuration; exits with 3 if it is invalid")
	return c
}

// Run runs a node until ctx ends, and returns the exit code.
func Run(ctx context.Context, t *terminal.Terminal, r Request) int {
	o := config.Options{Role: r.Role, Home: r.home, ClusterName: r.Cluster, JVMOption: r.JVM, Executable: t.Executable()}
	if !r.check {
		if err := installed.RefuseManualStart(o); err != nil {
			t.Show(err, nil)
			return exit.Failed
		}
	}
	cfg, ok := installed.LoadConfig(t, o)
	if !ok {
		if r.Compat {
			return exit.Failed
		}
		return exit.Config
	}
	if path, missing := missingFile(cfg); r.Compat && missing {
		fmt.Fprintf(t.Err, "Error: File %s does not exist.\n", path)
		return exit.Failed
	}
	if r.check {
		fmt.Fprintln(t.Out, "the configuration is valid")
		return exit.OK
	}
	if r.Daemon && os.Getenv(terminal.DaemonMark) == "" && !unit.Notified() { // a unit of Type=notify must run the node in this process
		return detach(t, cfg)
	}
	if err := serve(ctx, t, r, cfg); err != nil {
		t.Show(err, nil)
		startFailed(unit.Explain(err))
		return exit.Failed
	}
	return exit.OK
}

// startFailed leaves the reason in `systemctl status`: systemd starts the unit repeatedly, so its last lines are of no help.
func startFailed(err error) {
	_ = unit.NewNotifier().Status("failed: " + err.Error()) // the error is in the journal, too
}

// missingFile returns the hazelcast file that SEATUNNEL_HOME lacks. With the shipped settings instead, the
// node would form a different cluster than its user expects.
func missingFile(cfg *config.Config) (path string, missing bool) {
	i := slices.IndexFunc(cfg.Files, func(f config.File) bool {
		return strings.HasPrefix(f.Name, "hazelcast") && f.Name != "hazelcast-client.yaml"
	})
	if cfg.Home == "" || i < 0 {
		return "", false
	}
	return cfg.Files[i].Path, !cfg.Files[i].Found
}

// showLink returns how a node shows the link that creates the first admin: on a terminal or in the journal, but not in a file
// beside the logs.
func showLink(t *terminal.Terminal, logs config.Logs) func(url string) {
	switch {
	case os.Getenv(devMark) != "": // the command prints its own link
		return func(string) {}
	case os.Getenv(terminal.DaemonMark) != "":
		return nil
	}
	return func(url string) {
		t.Announce(logs, "Nobody can sign in to the web console yet. To create an admin, open this link within 30 minutes:\n  "+url)
	}
}

func serve(ctx context.Context, t *terminal.Terminal, r Request, cfg *config.Config) error {
	defer cloud.Enforce(cfg.Cloud)()
	installed.HostAsNode(cfg)
	logs, err := joblog.Open(cfg.Logs, t.AlsoLog(cfg.Logs))
	if err != nil {
		return err
	}
	log := logs.Logger()
	if err := applyLimits(cfg, log); err != nil {
		return errors.Join(err, logs.Close())
	}
	t.Announce(cfg.Logs, fmt.Sprintf("start %s node", cfg.Role))
	v := &service{t: t, request: r, drain: cfg.Drain, log: log, systemd: unit.NewNotifier(), launcher: launcher()}
	v.announcements = make(chan os.Signal, 1)
	signal.Notify(v.announcements, syscall.SIGUSR1)
	defer signal.Stop(v.announcements)
	opened := v.extendStart(ctx)
	blobs, backups, err := openBlobs(ctx, cfg)
	if err != nil {
		opened()
		return errors.Join(err, logs.Close())
	}
	s, err := node.Start(ctx, node.StartOptions{
		Config:        cfg,
		Blobs:         blobs,
		Backups:       backups,
		Version:       t.Build.Version,
		Commit:        t.Build.Commit,
		Log:           log,
		Logs:          logs,
		ShowLink:      showLink(t, cfg.Logs),
		SQLWorker:     t.Build.SQLWorker,
		RecordCrashes: true,
		Fatal: func(err error) {
			if errors.Is(err, cluster.ErrRestart) {
				log.Warn("restarting to join the cluster that is restored from the backup", "why", err)
				err = errors.Join(err, restart())
			}
			log.Error("fatal error; the node stops", "error", err)
			startFailed(err)
			fmt.Fprintln(t.Err, "error:", err)
			if errors.Is(err, cluster.ErrOutdated) { // a restart would not help, and the units make none after this code
				os.Exit(exit.Config)
			}
			os.Exit(exit.Failed)
		},
	})
	opened()
	if err != nil && ctx.Err() != nil { // the error is a consequence of the signal
		log.Info("stopped by a signal while starting", "error", err)
		return logs.Close()
	}
	if err != nil {
		log.Error("the node failed to start", "error", unit.Explain(err))
		return errors.Join(err, logs.Close())
	}
	log.Info("node started", "addr", s.Addr(), "role", cfg.Role, "version", t.Build.Version)
	_, _ = v.launcher.WriteString(nodeStarted + "\n")
	var wg sync.WaitGroup
	wg.Go(func() { v.supervise(ctx, s) })
	<-ctx.Done()
	wg.Wait()
	v.stop(context.WithoutCancel(ctx), s)
	return logs.Close()
}

// capMemory lowers a configured memory limit to 90% of the control group's limit, if it has one. The rest
// is for memory that Go does not count.
func capMemory(configured int64, group uint64, limited bool) int64 {
	if !limited || group > math.MaxInt64 {
		return configured
	}
	return min(configured, int64(group/10*9))
}

// applyLimits sets the memory limit, processors and time zone of the process as configured.
func applyLimits(cfg *config.Config, log *slog.Logger) error {
	ballast.Release()
	if !cfg.Witness {
		node.PaceCollector()
	}
	switch {
	case cfg.MemoryBytes > 0:
		group, err := memlimit.FromCgroup()
		debug.SetMemoryLimit(capMemory(cfg.MemoryBytes, group, err == nil))
	case cfg.JVM.MemoryShare > 0:
		limit, err := memlimit.Set(memlimit.WithRatio(float64(cfg.JVM.MemoryShare)/100),
			memlimit.WithProvider(memlimit.ApplyFallback(memlimit.FromCgroup, memlimit.FromSystem)))
		if err != nil {
			return fmt.Errorf("determine the memory size: %w", err)
		}
		log.Debug("memory limit", "bytes", limit)
	default: // the limit of the container, if there is one
		if _, err := memlimit.Set(memlimit.WithRatio(0.9), memlimit.WithProvider(memlimit.FromCgroup)); err != nil {
			log.Debug("the cgroup has no memory limit", "error", err)
		}
	}
	if cfg.JVM.Processors > 0 {
		runtime.GOMAXPROCS(cfg.JVM.Processors)
	}
	if cfg.JVM.TimeZone != "" {
		zone, err := time.LoadLocation(cfg.JVM.TimeZone)
		if err != nil {
			return fmt.Errorf("-Duser.timezone: %w", err)
		}
		time.Local = zone
	}
	if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 {
		log.Info("memory limit", "bytes", limit)
	}
	return nil
}
