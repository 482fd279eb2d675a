package plugin

import (
	"log/slog"
	"sync"

	"seikan/engine/foundation/advice"
)

// WarnOnce logs each kind of warning once, so that many files with the same flaw do not fill the log. The zero WarnOnce is
// ready to use.
type WarnOnce struct{ seen sync.Map }

// Warn logs a warning, unless there was one of the same kind before. log may be nil; then the warning is dropped.
func (o *WarnOnce) Warn(log *slog.Logger, kind, message string, attrs ...any) {
	o.Advise(log, kind, advice.Text(message), attrs...)
}

// Advise is Warn for a message that has parts.
func (o *WarnOnce) Advise(log *slog.Logger, kind string, message *advice.Message, attrs ...any) {
	if log == nil {
		return
	}
	if _, before := o.seen.LoadOrStore(kind, true); !before {
		advice.Warn(log, message, attrs...)
	}
}
