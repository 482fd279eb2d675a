package joblog

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/lazyregexp"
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
	// JSONLayout has one object on each line, see jsonLine. The job ID is passed to Write, too.
	JSONLayout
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
	attrs  []slog.Attr
}

// Enabled implements slog.Handler.
func (h *Handler) Enabled(_ context.Context, l slog.Level) bool { return l >= h.Level.Level() }

// Handle implements slog.Handler.
func (h *Handler) Handle(ctx context.Context, r slog.Record) error {
	if !secret.IsVerbatim(ctx) {
		r.Message = secret.Conceal(r.Message)
	}
	job, attrs := h.job, slices.Clone(h.attrs)
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "job" && h.Layout >= ServerLayout {
			job = a.Value.String()
		} else {
			attrs = appendAttr(attrs, a)
		}
		return true
	})
	if h.Layout >= ServerLayout && job != "" {
		if public := h.redacted(ctx, r); public != "" {
			attrs = append(attrs, slog.String(redactedKey, public))
		}
	}
	if h.Layout == JSONLayout {
		return h.Write(r.Level, job, h.jsonLine(r, job, attrs))
	}
	return h.Write(r.Level, job, h.textLine(r, attrs))
}

// lookalike matches the lines of a message that readers would take for the beginning of another entry.
var lookalike = lazyregexp.New(`([\r\n])(\[|\{"time":|.{1,4}-..?-..? ..?:)`)

// textLine formats a record. In a node's log, no text in it can pass for another entry.
func (h *Handler) textLine(r slog.Record, attrs []slog.Attr) string {
	text := h.origin() + "- " + r.Message
	if h.Layout == ServerLayout && strings.ContainsAny(text, "\r\n") {
		text = lookalike.ReplaceAllString(text, "$1\t$2")
	}
	return fmt.Sprintf("%s %-5s %s%s\n", r.Time.Format(stamp), r.Level, text, attrsText(attrs))
}

func attrsText(attrs []slog.Attr) string {
	var b strings.Builder
	for _, a := range attrs {
		value := a.Value.String()
		if a.Key == redactedKey || strings.ContainsFunc(value, needsQuotes) {
			value = strconv.Quote(value)
		}
		fmt.Fprintf(&b, " %s=%s", a.Key, value)
	}
	return b.String()
}

func needsQuotes(r rune) bool { return r == ' ' || r == '"' || !strconv.IsPrint(r) }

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

// appendAttr adds an attribute as a whole number, a boolean or a text without passwords.
func appendAttr(attrs []slog.Attr, a slog.Attr) []slog.Attr {
	if a.Key == "error" && a.Value.Any() == nil {
		return attrs
	}
	a.Value = a.Value.Resolve()
	if kind := a.Value.Kind(); kind != slog.KindInt64 && kind != slog.KindUint64 && kind != slog.KindBool {
		a.Value = slog.StringValue(secret.Conceal(a.Value.String()))
	}
	return append(attrs, a)
}

// WithAttrs implements slog.Handler.
func (h *Handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	c := *h
	c.thread = slices.Clone(h.thread)
	c.attrs = slices.Clone(h.attrs)
	for _, a := range attrs {
		switch {
		case a.Key == "job": // other layouts are for a single job
			c.job = a.Value.String()
		case a.Key == "pipeline", a.Key == "subtask":
			c.thread = append(c.thread, a.Key+"-"+a.Value.String())
		case a.Key == "action":
			c.action = a.Value.String()
		default:
			c.attrs = appendAttr(c.attrs, a)
		}
	}
	return &c
}

// WithGroup implements slog.Handler; the format is flat.
func (h *Handler) WithGroup(string) slog.Handler { return h }
