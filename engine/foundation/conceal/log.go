package conceal

import (
	"context"
	"log/slog"
)

// Value marks an attribute of a log record as a value of a row, such as a cursor.
type Value string

// LogValue implements slog.LogValuer.
func (v Value) LogValue() slog.Value { return slog.StringValue(string(v)) }

// Log returns a logger that withholds each Value, and applies Error to errors. It returns nil for nil.
func Log(log *slog.Logger, known func(name string) bool) *slog.Logger {
	if log == nil {
		return nil
	}
	return slog.New(handler{log.Handler(), known})
}

type handler struct {
	slog.Handler
	known func(name string) bool
}

func (h handler) Handle(ctx context.Context, r slog.Record) error {
	out := slog.NewRecord(r.Time, r.Level, r.Message, r.PC)
	r.Attrs(func(a slog.Attr) bool {
		switch v := a.Value.Any().(type) {
		case Value:
			a.Value = slog.StringValue(Withheld)
		case error:
			a.Value = slog.AnyValue(Error(v, h.known))
		}
		out.AddAttrs(a)
		return true
	})
	return h.Handler.Handle(ctx, out)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs), h.known}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.known}
}
