package servercmd

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/node"
	"seikan/appliance/unit"
	"seikan/engine/foundation/clock"
	"seikan/engine/jobfile/conf"
)

// service reports the state of a node to systemd, feeds the watchdog and reloads the configuration.
// Without systemd, it only logs and reloads.
type service struct {
	t       *terminal.Terminal
	request Request
	drain   time.Duration // current value of drain-seconds
	log     *slog.Logger
	systemd *unit.Notifier
	stuck   bool // the node made no progress at the last check

	launcher *os.File // from launcher()

	announcements chan os.Signal // receives SIGUSR1
	announced     time.Time      // when the last one was received
}

// announcementHolds is how long after SIGUSR1 a stop counts as a restart.
const announcementHolds = time.Minute

// restarts reports whether the node that is stopping will be started again at once. The units have RestartKillSignal=SIGINT,
// because that also stops the running node of an earlier release.
func (v *service) restarts() bool {
	bySystemd := unit.Notified() && syscall.Signal(v.t.Signal.Load()) == syscall.SIGINT
	return bySystemd || len(v.announcements) > 0 || time.Since(v.announced) < announcementHolds
}

// openingWithin is how long the node may take to open its state, which is read completely. During that
// time nothing can check its progress.
const openingWithin = 15 * time.Minute

// extendStart asks systemd for more time while the node opens its state, until the returned function is called.
func (v *service) extendStart(ctx context.Context) (over func()) {
	v.notified(v.systemd.Status("opening the state database"))
	ctx, cancel := context.WithTimeout(ctx, openingWithin)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for clock.Sleep(ctx, time.Second) == nil {
			v.notified(v.systemd.Extend())
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// supervise watches a node until ctx ends.
func (v *service) supervise(ctx context.Context, s *node.Server) {
	hup := make(chan os.Signal, 1)
	if !signal.Ignored(syscall.SIGHUP) && !v.t.Out.Screen { // on a terminal, SIGHUP means that the terminal was closed
		signal.Notify(hup, syscall.SIGHUP)
		defer signal.Stop(hup)
	}
	watchdog := s.Watchdog()
	began := time.Now()
	ready := false
	extended := time.Time{}
	doing := ""
	interval := unit.Watchdog()
	var feed <-chan time.Time
	if interval > 0 {
		tick := time.NewTicker(interval / 2)
		defer tick.Stop()
		feed = tick.C
	}
	poll := time.NewTimer(0)
	defer poll.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-hup:
			if ready {
				v.notified(v.systemd.Reloading())
			}
			v.reload(ctx, s)
			if ready { // before that, it would tell systemd that the unit has started
				v.notified(v.systemd.Ready())
			}
		case <-v.announcements:
			v.announced = time.Now()
			v.log.Info("the next stop counts as a restart", "within", announcementHolds)
		case <-feed:
			if v.progresses(watchdog, interval/4) {
				v.notified(v.systemd.Feed())
			}
		case <-poll.C:
			h := s.Health(ctx)
			v.notified(v.systemd.Status(h.Doing))
			if !ready && !h.Ready && h.Doing != doing {
				doing = h.Doing
				_, _ = fmt.Fprintln(v.launcher, strings.ReplaceAll(doing, "\n", " "))
			}
			switch {
			case ready:
			case h.Ready:
				ready = true
				v.log.Info("node ready", "after", time.Since(began).Round(time.Millisecond), "state", h.Doing)
				v.notified(v.systemd.Ready())
				_, _ = v.launcher.WriteString(nodeReady + "\n")
				_ = v.launcher.Close()
			case time.Since(extended) > 5*time.Second:
				extended = time.Now()
				if v.progresses(watchdog, watchdog.Patience()) { // it waits for other nodes or restores; systemd may kill one that hangs
					v.notified(v.systemd.Extend())
				}
			}
			if ready {
				poll.Reset(5 * time.Second)
			} else {
				poll.Reset(30 * time.Millisecond)
			}
		}
	}
}

// progresses reports whether the node makes progress, and logs when that changes.
func (v *service) progresses(w *node.Watchdog, within time.Duration) bool {
	err := w.Check(within)
	switch {
	case err != nil && !v.stuck:
		v.log.Error("node is stuck: the systemd watchdog will restart it", "error", err)
	case err == nil && v.stuck:
		v.log.Info("node is no longer stuck")
	}
	v.stuck = err != nil
	return err == nil
}

// reload reads the configuration and applies what can change while the node runs.
func (v *service) reload(ctx context.Context, s *node.Server) {
	cfg, problems := v.request.load(v.t)
	if problems.Err() != nil {
		for _, p := range problems {
			if !p.Warning {
				v.log.Error("reload failed: the configuration is invalid; the node keeps its settings", "problem", p.Error(), "expected", p.Label)
			}
		}
		return
	}
	done, err := s.Reload(ctx, cfg)
	if err != nil {
		v.log.Error("reload failed; the node keeps its settings", "error", err)
		return
	}
	v.drain = cfg.Drain
	v.log.Info("configuration reloaded", "applied", listed(done.Applied))
	if len(done.Restart) > 0 {
		v.log.Warn("some changed settings need a restart", "settings", listed(done.Restart))
	}
}

func listed(settings []string) string {
	if len(settings) == 0 {
		return "no changes"
	}
	return strings.Join(settings, ", ")
}

// stop drains and stops the node. Its tasks have drain-seconds to stop, and systemd is asked to wait.
func (v *service) stop(ctx context.Context, s *node.Server) {
	v.notified(v.systemd.Stopping())
	stop, status := s.Stop, "draining: its tasks are moving to other nodes"
	if v.restarts() {
		stop, status = s.StopForRestart, "restarting: its tasks are stopping at a checkpoint"
	}
	v.notified(v.systemd.Status(status))
	v.log.Info("stopping: draining the node")
	waiting, stopWaiting := context.WithTimeout(ctx, v.drain+ClosingWithin)
	defer stopWaiting()
	go func() {
		for clock.Sleep(waiting, time.Second) == nil {
			v.notified(v.systemd.Extend())
		}
	}()
	draining, cancel := context.WithTimeout(ctx, v.drain)
	defer cancel()
	stop(draining)
	v.log.Info("node stopped")
}

// DrainDefault is the default of drain-seconds. ClosingWithin is how long a node may take to close after
// its tasks have stopped.
const (
	DrainDefault  = 30 * time.Second
	ClosingWithin = time.Minute
)

// notified logs an error of a message to systemd, without which the node works as well.
func (v *service) notified(err error) {
	if err != nil {
		v.log.Debug("cannot notify systemd", "error", err)
	}
}

// load reads the configuration with the flags of the request.
func (r *Request) load(t *terminal.Terminal) (*config.Config, conf.Diagnostics) {
	installed.FindDrivers(t, r.home)
	return config.Load(config.Options{Role: r.Role, Home: r.home, ClusterName: r.Cluster, JVMOption: r.JVM, Executable: t.Executable()})
}
