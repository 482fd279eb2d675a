package raft

import (
	"bufio"
	"context"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/engine/foundation/lazyregexp"
)

// capture redirects os.Stderr to a slog.Logger. rqlite and hashicorp/raft create their loggers from
// os.Stderr while they open and offer no way to replace them. So os.Stderr is a pipe for the
// duration of those calls, and what is written to it, then and later, becomes log records.
type capture struct {
	w    *os.File
	done chan struct{}
}

// stderrMu keeps two nodes in one process from replacing os.Stderr at the same time.
var stderrMu sync.Mutex

func newCapture(log *slog.Logger) (*capture, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	c := &capture{w: w, done: make(chan struct{})}
	go func() {
		defer close(c.done)
		defer func() { _ = r.Close() }()
		lines, said := bufio.NewReader(r), repeated{}
		for {
			line, err := lines.ReadString('\n')
			line = strings.TrimSpace(line)
			if line != "" {
				relay(log, line, said)
			}
			if err != nil {
				return
			}
		}
	}()
	return c, nil
}

// during runs do with os.Stderr replaced.
func (c *capture) during(do func()) {
	stderrMu.Lock()
	defer stderrMu.Unlock()
	old := os.Stderr
	os.Stderr = c.w
	defer func() { os.Stderr = old }()
	do()
}

// writer is for loggers that accept one.
func (c *capture) writer() io.Writer { return c.w }

func (c *capture) close() {
	_ = c.w.Close()
	<-c.done
}

// logLine matches lines such as "[raft] 2026/11/24 06:03:50 [WARN]  no known peers" and
// "2026-11-24T06:03:50.003Z [ERROR] raft-net: failed to accept connection: error=...".
var logLine = lazyregexp.New(`^(?:\[([\w-]+)\] )?(?:\d{4}[-/]\d\d[-/]\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)? )?(?:\[(TRACE|DEBUG|INFO|WARN|ERROR)\]\s*)?(.*)$`)

func relay(log *slog.Logger, line string, said repeated) {
	part, level, text := parseLine(line)
	if level >= slog.LevelWarn && said.is(text, time.Now()) {
		level = slog.LevelDebug
	}
	log.Log(context.Background(), level, text, "part", part)
}

// parseLine splits a line. rqlite's own lines have no level: most only report progress.
func parseLine(line string) (part string, level slog.Level, text string) {
	m := logLine.FindStringSubmatch(line)
	if m == nil {
		return "store", slog.LevelInfo, line
	}
	part = m[1]
	if part == "" {
		part = "raft"
	}
	switch m[2] {
	case "TRACE", "DEBUG":
		level = slog.LevelDebug
	case "WARN":
		level = slog.LevelWarn
	case "ERROR":
		level = slog.LevelError
	case "":
		level = slog.LevelDebug
		if strings.Contains(m[3], "fail") {
			level = slog.LevelWarn
		}
	}
	return part, adjustLevel(level, m[3]), m[3]
}

// routine are the beginnings of messages that raft logs whenever a node joins, stops or takes over
// leadership. No action is needed.
var routine = []string{
	"no known peers", "not part of stable configuration", "heartbeat timeout reached", "Election timeout reached",
	"rejecting vote request", "rejecting pre-vote request", "duplicate requestVote", "new leader elected", "peer has newer term",
	"appendEntries rejected, sending older logs", "failed to get previous log", "previous log term mis-match", "clearing log suffix",
	"skipping application of old log", "failed to contact", // outage.report names the offline nodes
	"failed to get log: ", // the entry is in a snapshot, which is sent instead
}

// peerErrors are the beginnings of errors that raft repeats for each offline node, and disconnected
// are causes that mean just that. The master reports offline nodes once.
var (
	peerErrors = []string{"failed to heartbeat to", "failed to appendEntries to", "failed to pipeline appendEntries", "failed to start pipeline replication to",
		"failed to make requestVote RPC", "failed to make requestPreVote RPC", "raft-net: failed to decode incoming command", "raft-net: failed to flush response"}
	disconnected = []string{"connection refused", "connection reset by peer", "broken pipe", "use of closed network connection", "EOF",
		"i/o timeout", "connection timed out", "deadline exceeded", "no route to host", "network is unreachable", "this node is starting or stopping"}
)

// adjustLevel lowers the level of routine messages to DEBUG.
func adjustLevel(level slog.Level, text string) slog.Level {
	begins := func(b string) bool { return strings.HasPrefix(text, b) }
	holds := func(s string) bool { return strings.Contains(text, s) }
	if slices.ContainsFunc(routine, begins) || holds("cannot take snapshot now, wait until") || // it is tried again
		(slices.ContainsFunc(peerErrors, begins) && slices.ContainsFunc(disconnected, holds)) {
		return min(level, slog.LevelDebug)
	}
	return level
}
