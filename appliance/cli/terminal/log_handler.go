package terminal

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"

	"seikan/appliance/joblog"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
)

// NewLogHandler logs to the terminal: below WARN to stdout, the rest to stderr.
func NewLogHandler(t *Terminal, level slog.Level) *joblog.Handler {
	return &joblog.Handler{Level: level, Write: func(level slog.Level, _, line string) error {
		w := t.Out
		if level >= slog.LevelWarn {
			w = t.Err
		}
		_, err := io.WriteString(w, line)
		return err
	}}
}

// PlainHandler shows a log to people: as notes, warnings and errors on stderr, without times. The rows of the Console sink go to stdout.
type PlainHandler struct {
	Terminal *Terminal
	Level    slog.Level
	attrs    []slog.Attr
	Digest   *Digest // gets the records in place of the terminal; may be nil
}

// Enabled implements slog.Handler.
func (h PlainHandler) Enabled(_ context.Context, level slog.Level) bool { return level >= h.Level }

// Handle implements slog.Handler.
func (h PlainHandler) Handle(ctx context.Context, r slog.Record) error {
	if secret.IsVerbatim(ctx) {
		_, err := fmt.Fprintln(h.Terminal.Out, r.Message)
		return err
	}
	label := NoteLabel
	if r.Level >= slog.LevelError {
		label = "error: "
	} else if r.Level >= slog.LevelWarn {
		label = WarningLabel
	}
	if h.Digest != nil {
		h.Digest.addRecord(ctx, label, r, h.attrs)
		return nil
	}
	var details []string
	for _, a := range slices.Concat(h.attrs, slices.Collect(r.Attrs)) {
		switch value := a.Value.Resolve(); {
		case isForLogFile(a):
		case a.Key != "action":
			details = append(details, a.Key+": "+WithoutControls(secret.Conceal(value.String())))
		case r.Level >= slog.LevelWarn:
			label += h.Terminal.VertexName(value.String()) + ": "
		}
	}
	line := r.Message
	if len(details) > 0 {
		line += " (" + strings.Join(details, "; ") + ")"
	}
	if d, _ := report.Logged(ctx); d.Cause != "" { // the save mode and each writer may find the same
		if _, repeated := h.Terminal.warned.LoadOrStore(line, true); repeated {
			return nil
		}
	}
	_, err := fmt.Fprintln(h.Terminal.Err, label+line)
	return err
}

// WithAttrs implements slog.Handler.
func (h PlainHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	h.attrs = slices.Concat(h.attrs, attrs)
	return h
}

// WithGroup implements slog.Handler; the format is flat.
func (h PlainHandler) WithGroup(string) slog.Handler { return h }

// isForLogFile reports whether an attribute tells people nothing.
func isForLogFile(a slog.Attr) bool {
	value := a.Value.Resolve()
	return slices.Contains([]string{"job", "pipeline", "subtask", "split"}, a.Key) || value.Any() == nil || value.String() == ""
}

// WordedHandler renders the messages in differences, warnings and errors for the user of the command.
type WordedHandler struct {
	slog.Handler
	Terminal *Terminal
}

// Handle implements slog.Handler.
func (h WordedHandler) Handle(ctx context.Context, r slog.Record) error {
	_, isDifference := report.Logged(ctx)
	if (r.Level < slog.LevelWarn && !isDifference) || secret.IsVerbatim(ctx) {
		return h.Handler.Handle(ctx, r)
	}
	reader := h.Terminal.Reader()
	isRetry := false
	for a := range r.Attrs {
		switch a.Key {
		case "table":
			reader.Subject.Table = a.Value.String()
		case "column":
			reader.Subject.Column = a.Value.String()
		case "retry":
			isRetry = true
		}
	}
	// People read the error of an attempt in the same words as that of the run. A log keeps the full text.
	_, forPeople := h.Handler.(PlainHandler)
	shortens := isRetry && forPeople && h.Terminal.Concise
	worded := slog.NewRecord(r.Time, r.Level, h.Terminal.renderFor(reader, cmp.Or(advice.Logged(ctx), advice.Text(r.Message))), r.PC)
	for a := range r.Attrs {
		if message, ok := a.Value.Any().(error); ok {
			if shortens {
				message, _ = reader.Shorten(message) // the last error has the remedy
			}
			a = slog.String(a.Key, h.Terminal.renderFor(reader, message))
		} else if remedy, ok := a.Value.Any().(report.LoggedRemedy); ok {
			a = slog.String(a.Key, h.Terminal.renderFor(reader, remedy.Message))
		} else if a.Value.Kind() == slog.KindString {
			a = slog.String(a.Key, h.Terminal.renderFor(reader, advice.Text(a.Value.String())))
		}
		worded.AddAttrs(a)
	}
	return h.Handler.Handle(ctx, worded)
}

// WithAttrs implements slog.Handler.
func (h WordedHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return WordedHandler{h.Handler.WithAttrs(attrs), h.Terminal}
}
