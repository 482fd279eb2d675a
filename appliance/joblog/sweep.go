package joblog

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"seikan/appliance/config"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/lazyregexp"
)

// keptLog is a log file on disk.
type keptLog struct {
	name   string
	job    string // "": the node's log
	rolled bool   // closed by a rotation
	bytes  int64
	at     time.Time // of its last line
}

var logName = lazyregexp.New(`^(?:job-([0-9]+)|([\w.-]+?))\.log(\.\d{4}-\d\d-\d\d-\d+)?$`)

// logsToDrop returns the files to delete: rotated files above the maximum age, logs of jobs that have been idle
// for that long or whose history has expired, and then the oldest files until the total size is within the
// limit. Files that are being written are kept.
func logsToDrop(files []keptLog, cfg config.Logs, now time.Time, expired func(job string) bool) []string {
	files = slices.Clone(files)
	slices.SortFunc(files, func(a, b keptLog) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.name, b.name)) })
	var out []string
	var all int64
	for _, f := range files {
		all += f.bytes
	}
	for _, f := range files {
		age := now.Sub(f.at)
		idle := f.rolled || (f.job != "" && age > idleFile)
		old := cfg.MaxAge > 0 && age > cfg.MaxAge
		large := cfg.MaxTotal > 0 && all > cfg.MaxTotal
		withinLimits := !old && !large
		if !idle || (withinLimits && (f.job == "" || !expired(f.job))) {
			continue
		}
		out = append(out, f.name)
		all -= f.bytes
	}
	return out
}

// sweepLogsEvery is how often the folder is checked; a rotation also checks the files of its log.
const sweepLogsEvery = 10 * time.Minute

// KeepBounded deletes old log files until ctx ends. expired reports whether a job's history has expired, so
// that its log can be deleted, too.
func (l *Logs) KeepBounded(ctx context.Context, log *slog.Logger, expired func(job string) bool) {
	for clock.Sleep(ctx, sweepLogsEvery) == nil {
		if n, err := l.sweep(expired); err != nil {
			log.Warn("cannot delete all old log files; retrying later", "error", err)
		} else if n > 0 {
			log.Debug("old log files are deleted", "files", n)
		}
	}
}

// sweep deletes what logsToDrop names.
func (l *Logs) sweep(expired func(job string) bool) (n int, err error) {
	l.mu.Lock()
	cfg := l.cfg
	now := l.now()
	current := filepath.Base(l.main.path)
	l.mu.Unlock()
	entries, err := os.ReadDir(cfg.Dir)
	if err != nil {
		return 0, err
	}
	var files []keptLog
	for _, e := range entries {
		m := logName.FindStringSubmatch(e.Name())
		info, err := e.Info()
		if m == nil || err != nil || !info.Mode().IsRegular() {
			continue
		}
		if m[1] == "" && !strings.HasPrefix(e.Name(), current) {
			continue // not a log, or another process's
		}
		files = append(files, keptLog{name: e.Name(), job: m[1], rolled: m[3] != "", bytes: info.Size(), at: info.ModTime()})
	}
	for _, name := range logsToDrop(files, cfg, now, expired) {
		l.forget(name)
		if e := os.Remove(filepath.Join(cfg.Dir, name)); e != nil && !errors.Is(e, os.ErrNotExist) {
			err = errors.Join(err, e)
			continue
		}
		n++
	}
	return n, err
}

// forget closes a job's file, if it is open, before it is deleted. Later lines start a new file.
func (l *Logs) forget(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, f := range l.jobs {
		if filepath.Base(f.path) == name {
			_ = f.f.Close() // the file is deleted anyway
			delete(l.jobs, id)
		}
	}
}
