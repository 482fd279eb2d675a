// Package outage logs a repeated failure once, and its end. Start with Log. The package never waits or retries.
package outage

import (
	"context"
	"log/slog"
)

// Log logs the first error of an outage as a warning, further ones at DEBUG, and the first success as the
// end. It is for one goroutine at a time.
type Log struct {
	To   *slog.Logger
	What string // the message: what fails, and what happens meanwhile
	// Tolerate is the number of consecutive failures that do not count as an outage.
	Tolerate int

	failures int
}

// Note takes the error of one try, nil for a success. Errors after the end of ctx are not logged.
func (l *Log) Note(ctx context.Context, err error) {
	switch {
	case err == nil:
		if l.failures > l.Tolerate {
			l.To.Info("resolved: " + l.What)
		}
		l.failures = 0
	case ctx.Err() == nil:
		l.failures++
		level := slog.LevelDebug
		if l.failures == l.Tolerate+1 {
			level = slog.LevelWarn
		}
		l.To.Log(ctx, level, l.What, "error", err)
	}
}
