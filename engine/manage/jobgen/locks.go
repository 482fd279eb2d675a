package jobgen

import (
	"context"
	"log/slog"

	"seikan/engine/connector/jdbc/connection"
	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
)

// LogLockWaits logs the locked tables of the source that Choose and ChooseForms wait for, until stop is called.
func (d Database) LogLockWaits(ctx context.Context, log *slog.Logger) (stop func()) {
	if !d.Follow || !d.From.isPostgreSQL() {
		return func() {}
	}
	d.From.Settings = nil // they are options of Postgres-CDC
	opts, problems := plugin.FindSpec("source", "Jdbc").Parse(d.source())
	if problems.Err() != nil { // the job reports them
		return func() {}
	}
	c, _, err := connection.Parse(unlogged, opts, false)
	if err != nil {
		return func() {}
	}
	return (&jdbcsource.Connection{Config: c}).LogLockWaits(ctx, log)
}
