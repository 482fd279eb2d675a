package joblog

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Position is how far a log has been read: a checksum that identifies the file and, in the lower 40 bits, the
// offset in it. The checksum covers the file's first line, since rotation changes its name. Nodes and clients
// of all versions return the number unchanged; 0 is the beginning.
type Position int64

const offsetBits = 40

// startOf returns the position at the start of a file, or 0 if it has no complete line.
func startOf(f *os.File) Position {
	line, err := bufio.NewReader(io.NewSectionReader(f, 0, 4096)).ReadSlice('\n')
	if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
		return 0
	}
	return Position(crc32.ChecksumIEEE(line)>>9) << offsetBits
}

// maxLogPart is how many bytes are searched for one response, rounded up to the end of an entry.
const maxLogPart = 4 << 20

// Lines returns a job's log entries after a position, across rotated files. more reports whether there is more
// to read.
func (l *Logs) Lines(job string, from Position) (lines []string, next Position, more bool, err error) {
	lines, next, more, err = l.storedLines(job, from)
	for i, line := range lines {
		lines[i] = withoutRedacted(line)
	}
	return lines, next, more, err
}

// storedLines is Lines with the attribute redactedKey.
func (l *Logs) storedLines(job string, from Position) (lines []string, next Position, more bool, err error) {
	path, prefix := filepath.Join(l.cfg.Dir, "job-"+job+".log"), ""
	if !l.cfg.PerJob {
		path, prefix = l.main.path, "["+job+"] "
	}
	files, err := l.since(path, from)
	defer func() {
		for _, f := range files {
			_ = f.Close() // read-only
		}
	}()
	if err != nil {
		return nil, from, false, err
	}
	next = from
	looked := 0
	for _, f := range files {
		at := startOf(f)
		if at>>offsetBits == from>>offsetBits {
			at = from
		}
		offset := int64(at) & (1<<offsetBits - 1)
		in := bufio.NewReader(io.NewSectionReader(f, offset, math.MaxInt64-offset))
		ours := false
		for {
			line, err := in.ReadBytes('\n')
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				return lines, next, false, err
			}
			text := asText(line, prefix != "")
			if begun := prefix == "" || bytes.HasPrefix(text, []byte("[")); begun {
				if looked >= maxLogPart {
					return lines, next, true, nil
				}
				ours = bytes.HasPrefix(text, []byte(prefix))
			}
			looked += len(line)
			at += Position(len(line))
			next = at
			if ours {
				entry := strings.TrimPrefix(strings.TrimSuffix(string(text), "\n"), prefix)
				lines = append(lines, strings.Split(entry, "\n")...)
			}
		}
	}
	return lines, next, false, nil
}

// since opens the files of a log from the one that from refers to, the oldest first, or all of them if that one
// has been deleted.
func (l *Logs) since(path string, from Position) ([]*os.File, error) {
	l.mu.Lock() // otherwise the current file could be renamed in the meantime
	defer l.mu.Unlock()
	var files []*os.File
	for _, old := range slices.Backward(append(rolled(path), agedFile{path: path})) {
		f, err := os.Open(old.path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return files, err
		}
		files = append(files, f)
		if from != 0 && startOf(f)>>offsetBits == from>>offsetBits {
			break
		}
	}
	slices.Reverse(files)
	return files, nil
}

// Open opens a log file. If jobs have no files of their own, job-ID.log returns the job's lines from the node's
// log.
func (l *Logs) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	f, err := os.Open(filepath.Join(l.cfg.Dir, name))
	if err == nil {
		return f, nil
	}
	if m := logName.FindStringSubmatch(name); errors.Is(err, fs.ErrNotExist) && !l.cfg.PerJob && m != nil && m[1] != "" && m[3] == "" {
		return &jobLog{ctx: ctx, logs: l, job: m[1], more: true}, nil
	}
	return nil, err
}

// jobLog reads a job's lines from the node's log in parts.
type jobLog struct {
	ctx  context.Context
	logs *Logs
	job  string
	at   Position
	more bool
	part strings.Reader
}

func (r *jobLog) Read(b []byte) (int, error) {
	for r.part.Len() == 0 {
		if !r.more || r.ctx.Err() != nil {
			return 0, cmp.Or(r.ctx.Err(), io.EOF)
		}
		var lines []string
		var err error
		if lines, r.at, r.more, err = r.logs.storedLines(r.job, r.at); err != nil {
			return 0, err
		}
		if len(lines) > 0 {
			r.part.Reset(strings.Join(lines, "\n") + "\n")
		}
	}
	return r.part.Read(b)
}

// Close implements io.Closer. No file stays open between parts.
func (r *jobLog) Close() error { return nil }

// Names lists the log files.
func (l *Logs) Names() ([]string, error) {
	entries, err := os.ReadDir(l.cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("list the log files: %w", err)
	}
	var out []string
	for _, e := range entries {
		if e.Type().IsRegular() && strings.Contains(e.Name(), ".log") {
			out = append(out, e.Name())
		}
	}
	return out, nil
}
