package runcmd

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/joblog"
)

// localLog also logs a local run to a file in the user's state directory, and returns the logs there. It warns about configuration
// files that the user cannot read, as on hosts with the packages, where they may contain secrets.
func localLog(t *terminal.Terminal, r Request, dir string, log *slog.Logger) (_ *slog.Logger, logs *joblog.Logs, closed func()) {
	logs, cfg, err := OpenLocalLogs(t, dir)
	if err != nil {
		log.Warn("cannot open the log file; this run is logged here only", "error", err)
		return log, nil, func() {}
	}
	t.Log = logs.Logger()
	log = slog.New(slog.NewMultiHandler(log.Handler(), t.Log.Handler()))
	if hidden := installed.Unreadable(cfg.Files); len(hidden) > 0 && !r.Quiet {
		log.Warn(fmt.Sprintf("cannot read %s as this user: using the default settings; the log is %s", strings.Join(hidden, ", "), filepath.Join(cfg.Logs.Dir, cfg.Logs.FileName+".log")))
	}
	return log, logs, func() {
		t.Log = nil
		_ = logs.Close() // the job has ended
	}
}

// OpenLocalLogs opens the log in the state directory dir. It returns the configuration even with an error.
func OpenLocalLogs(t *terminal.Terminal, dir string) (*joblog.Logs, *config.Config, error) {
	cfg, _ := config.Load(config.Options{Role: config.Client, Executable: t.Executable()}) // its problems matter to nodes only
	cfg.Logs.Dir, cfg.Logs.PerJob = filepath.Join(dir, "logs"), false
	if err := os.MkdirAll(cfg.Logs.Dir, 0o700); err != nil { // the log has the rows that jobs print
		return nil, cfg, err
	}
	logs, err := joblog.Open(cfg.Logs, nil)
	return logs, cfg, err
}
