package advice

import (
	"context"
	"log/slog"
)

type loggedKey struct{}

// Warn logs a warning whose message may quote a row. The handler gets its parts from Logged.
func Warn(log *slog.Logger, message error, attrs ...any) {
	log.WarnContext(context.WithValue(context.Background(), loggedKey{}, Of(message)), message.Error(), attrs...)
}

// Logged returns the message that Warn is logging with ctx, or nil.
func Logged(ctx context.Context) *Message {
	m, _ := ctx.Value(loggedKey{}).(*Message) // other records have none
	return m
}
