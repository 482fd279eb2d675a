// Package testlog captures the log of what a test runs, and waits for its lines.
package testlog

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed/wait"
)

// Log is a log. Use it as the output of a handler of log/slog.
type Log struct {
	mu   sync.Mutex
	text bytes.Buffer
}

// New returns an empty Log.
func New() *Log { return new(Log) }

// Write implements io.Writer.
func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

// String returns what was logged.
func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Wait waits until a line of the log has all parts.
func (l *Log) Wait(t testing.TB, parts ...string) {
	t.Helper()
	wait.NoError(t, fmt.Sprintf("the log has a line with %q", parts), func() error {
		if l.Has(parts...) {
			return nil
		}
		return fmt.Errorf("the log is\n%s", l)
	})
}

// Has reports whether a line of the log has all parts.
func (l *Log) Has(parts ...string) bool {
	for line := range strings.Lines(l.String()) {
		if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(line, part) }) {
			return true
		}
	}
	return false
}
