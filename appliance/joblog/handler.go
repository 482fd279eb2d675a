package joblog

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/foundation/secret"
)

// Layout is the format of log lines.
type Layout int

const (
	// PlainLayout has time, level, [pipeline, action, and subtask] for tasks, and the message.
	PlainLayout Layout = iota
	// ClientLayout is the format of SeaTunnel's client: time, level, [logger], [thread] - message.
	ClientLayout
	// ServerLayout is ClientLayout for a log with lines of many jobs: the job ID is passed to Write instead of
	// being part of the line.
	ServerLayout
)

// Handler formats records like SeaTunnel's log4j configuration. The attributes pipeline, subtask, and action
// appear as thread and logger; others follow the message. Passwords in both are masked, see secret.Verbatim.
type Handler struct {
	Level  slog.Leveler
	Layout Layout
	Write  func(level slog.Level, job, line string) error

	job    string
	action string
	thread []string
	attrs  string
}

// Enabled implements slog.Handler.
func (h *Handler) Enabled(_ context.Context, l slog.Level) bool { return l >= h.Level.Level() }

// Handle implements slog.Handler.
func (h *Handler) Handle(ctx context.Context, r slog.Record) error {
	if !secret.IsVerbatim(ctx) {
		r.Message = secret.Mask(r.Message)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s %-5s %s- %s%s", r.Time.Format("2006-01-02 15:04:05,000"), r.Level, h.origin(), r.Message, h.attrs)
	job := h.job
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "job" && h.Layout == ServerLayout {
			job = a.Value.String()
		} else {
			writeAttr(&b, a)
		}
		return true
	})
	b.WriteByte('\n')
	return h.Write(r.Level, job, b.String())
}

// origin returns the part of a line that identifies its source.
func (h *Handler) origin() string {
	if h.Layout == PlainLayout {
		words := slices.Clone(h.thread)
		if h.action != "" {
			words = slices.Insert(words, min(1, len(words)), h.action)
		}
		if len(words) == 0 {
			return ""
		}
		return "[" + strings.Join(words, " ") + "] "
	}
	logger, thread := "seikan", "main"
	if h.action != "" {
		logger = h.action
	}
	if len(h.thread) > 0 {
		thread = strings.Join(h.thread, " ")
	}
	if len(logger) > 30 {
		logger = logger[len(logger)-30:] // the end, as in log4j
	}
	return fmt.Sprintf("[%-30s] [%s] ", logger, thread)
}

func writeAttr(b *strings.Builder, a slog.Attr) {
	if a.Key == "error" && a.Value.Any() == nil {
		return
	}
	v := secret.Mask(a.Value.Resolve().String())
	if strings.ContainsAny(v, " \t\n\"") {
		v = fmt.Sprintf("%q", v)
	}
	fmt.Fprintf(b, " %s=%s", a.Key, v)
}

// WithAttrs implements slog.Handler.
func (h *Handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	c := *h
	c.thread = slices.Clone(h.thread)
	var b strings.Builder
	for _, a := range attrs {
		switch {
		case a.Key == "job": // other layouts are for a single job
			c.job = a.Value.String()
		case a.Key == "pipeline", a.Key == "subtask":
			c.thread = append(c.thread, a.Key+"-"+a.Value.String())
		case a.Key == "action":
			c.action = a.Value.String()
		default:
			writeAttr(&b, a)
		}
	}
	c.attrs += b.String()
	return &c
}

// WithGroup implements slog.Handler; the format is flat.
func (h *Handler) WithGroup(string) slog.Handler { return h }
