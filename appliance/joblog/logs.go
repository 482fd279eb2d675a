// Package joblog writes the log files of nodes and local runs, rotates and deletes them, and finds the lines of
// a job. Start with logs.go.
package joblog

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"seikan/appliance/config"
)

// Logs are a node's log files: one for the node, rotated daily and by size, and one for each job if that is
// configured. The format is SeaTunnel's, or JSON.
type Logs struct {
	cfg   config.Logs
	also  ExtraOutput // may be nil
	now   func() time.Time
	level slog.LevelVar
	mu    sync.Mutex
	main  logFile
	jobs  map[string]*logFile
}

// logFile is an open log file.
type logFile struct {
	path string
	f    *os.File
	size int64
	day  string
	used time.Time
}

// ExtraOutput receives the lines of a node's log, too, to show them in a terminal or the journal.
type ExtraOutput func(level slog.Level, job, line string)

// Open opens the log files of a node. also may be nil.
func Open(cfg config.Logs, also ExtraOutput) (*Logs, error) {
	if err := os.MkdirAll(cfg.Dir, 0o755); err != nil {
		return nil, fmt.Errorf("create the log directory: %w; to choose another one, set seatunnel.seikan.logs.dir", err)
	}
	l := &Logs{cfg: cfg, also: also, now: time.Now, jobs: map[string]*logFile{}}
	l.setLevel(cfg.Level)
	l.main.path = filepath.Join(cfg.Dir, cfg.FileName+".log")
	if err := l.main.open(l.now()); err != nil {
		return nil, fmt.Errorf("open the log: %w", err)
	}
	return l, nil
}

func (f *logFile) open(now time.Time) error {
	file, err := os.OpenFile(f.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	f.f = file
	f.size = info.Size()
	f.day = now.Format(time.DateOnly)
	if f.size > 0 {
		f.day = info.ModTime().Format(time.DateOnly)
	}
	return nil
}

// Close closes the files.
func (l *Logs) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.main.f.Close()
	for _, f := range l.jobs {
		err = errors.Join(err, f.f.Close())
	}
	l.jobs = map[string]*logFile{}
	return err
}

// idleFile is how long a job's file stays open without new lines.
const idleFile = time.Hour

// write appends a line for a job, or for the node if job is "". Loggers ignore its error, since a failed log must
// not stop the node; the audit export tries again.
func (l *Logs) write(level slog.Level, job, line string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.also != nil {
		l.also(level, job, withoutRedacted(line))
	}
	now := l.now()
	shared := line
	if !l.cfg.JSON {
		shared = "[" + job + "] " + line
	}
	if !l.cfg.PerJob || job == "" {
		return l.append(&l.main, shared, now)
	}
	f := l.jobs[job]
	if f == nil {
		f = &logFile{path: filepath.Join(l.cfg.Dir, "job-"+job+".log")}
		if f.open(now) != nil {
			return l.append(&l.main, shared, now)
		}
		l.jobs[job] = f
		for id, other := range l.jobs {
			if other != f && now.Sub(other.used) > idleFile {
				_ = other.f.Close()
				delete(l.jobs, id)
			}
		}
	}
	f.used = now
	return l.append(f, line, now)
}

func (l *Logs) append(f *logFile, line string, now time.Time) error {
	day := now.Format(time.DateOnly)
	if f.size > 0 && (day != f.day || (l.cfg.MaxBytes > 0 && f.size+int64(len(line)) > l.cfg.MaxBytes)) {
		l.rotate(f, now)
	}
	n, err := io.WriteString(f.f, line)
	f.size += int64(n)
	f.day = day
	return err
}

// rotate renames a file to NAME.log.DAY-N, starts a new one, and deletes old files.
func (l *Logs) rotate(f *logFile, now time.Time) {
	_ = f.f.Close()
	for i := 1; ; i++ {
		to := fmt.Sprintf("%s.%s-%d", f.path, f.day, i)
		if _, err := os.Lstat(to); errors.Is(err, fs.ErrNotExist) {
			_ = os.Rename(f.path, to)
			break
		}
	}
	if f.open(now) != nil {
		f.f = os.Stderr
	}
	old := rolled(f.path)
	for i, a := range old {
		if (l.cfg.MaxFiles > 0 && len(old)-i > l.cfg.MaxFiles) || (l.cfg.MaxAge > 0 && now.Sub(a.at) > l.cfg.MaxAge) {
			_ = os.Remove(a.path)
		}
	}
}

// agedFile is a rotated log file.
type agedFile struct {
	path string
	at   time.Time // of its last line
}

// rolled returns the rotated files of a log, the oldest first. It sorts by time, since the numbers of deleted
// files are used again.
func rolled(path string) []agedFile {
	old, err := filepath.Glob(path + ".*")
	if err != nil {
		return nil
	}
	var files []agedFile
	for _, path := range old {
		if info, err := os.Stat(path); err == nil {
			files = append(files, agedFile{path, info.ModTime()})
		}
	}
	slices.SortFunc(files, func(a, b agedFile) int {
		return cmp.Or(a.at.Compare(b.at), cmp.Compare(len(a.path), len(b.path)), cmp.Compare(a.path, b.path))
	})
	return files
}

// setLevel accepts debug, info, warn, or error; anything else means info.
func (l *Logs) setLevel(name string) {
	var level slog.Level
	if level.UnmarshalText([]byte(name)) != nil {
		level = slog.LevelInfo
	}
	l.level.Set(level)
}

// Reconfigure applies a new level and new limits. The directory stays the same.
func (l *Logs) Reconfigure(cfg config.Logs) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cfg.MaxBytes = cfg.MaxBytes
	l.cfg.MaxTotal = cfg.MaxTotal
	l.cfg.MaxAge = cfg.MaxAge
	l.cfg.MaxFiles = cfg.MaxFiles
	l.setLevel(cfg.Level)
}

// Logger returns a logger that writes to the files.
func (l *Logs) Logger() *slog.Logger {
	layout := ServerLayout
	if l.cfg.JSON {
		layout = JSONLayout
	}
	return slog.New(&Handler{Level: &l.level, Layout: layout, Write: l.write})
}
