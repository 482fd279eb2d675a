package member

import (
	"context"
	"log"
	"log/slog"
	"net"
	"strings"
)

// newLogger returns a logger for memberlist that writes to a slog.Logger.
func newLogger(to *slog.Logger) *log.Logger { return log.New(logWriter{to}, "", 0) }

type logWriter struct{ to *slog.Logger }

// Write implements io.Writer. Each call has one line, "[LEVEL] memberlist: message".
func (w logWriter) Write(line []byte) (int, error) {
	level, text := slog.LevelWarn, strings.TrimSpace(string(line))
	for mark, l := range map[string]slog.Level{
		"[DEBUG]": slog.LevelDebug, "[INFO]": slog.LevelInfo, "[WARN]": slog.LevelWarn, "[ERR]": slog.LevelWarn, "[ERROR]": slog.LevelWarn,
	} {
		if rest, ok := strings.CutPrefix(text, mark); ok {
			level = l
			text = strings.TrimPrefix(strings.TrimSpace(rest), "memberlist: ")
			break
		}
	}
	switch {
	case strings.HasPrefix(text, "Suspect "), strings.HasPrefix(text, "Marking "): // the list logs who is offline
		level = slog.LevelDebug
	case strings.HasPrefix(text, "Refuting a dead message"), strings.HasPrefix(text, "Refuting a suspect message"), strings.HasPrefix(text, "Refuting an alive message"): // this node has been restarted
		level = slog.LevelInfo
		text, _, _ = strings.Cut(text, " meta:") // drop up to a KiB of numbers
	case strings.HasPrefix(text, "failed to receive and remove the stream label header") && strings.Contains(text, "reset by peer"):
		level = slog.LevelDebug // the peer has given up its probe
	case strings.HasSuffix(text, net.ErrClosed.Error()): // the node is stopping
		level = slog.LevelDebug
	}
	w.to.Log(context.Background(), level, "gossip: "+text)
	return len(line), nil
}
