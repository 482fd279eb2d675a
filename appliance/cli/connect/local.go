package connect

import (
	"context"
	"log/slog"
	"os"

	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// WithLocal is WithState for a function that needs only the jobs.
func WithLocal(ctx context.Context, t *terminal.Terminal, f func(l JobStore) error) error {
	return WithState(ctx, t, func(l *local.State) error { return f(LocalJobs{l.Jobs, l}) })
}

// FindConnection is a plugin.Services.FindConnection for this user's connections.
func FindConnection(ctx context.Context, t *terminal.Terminal, name string) (spec *option.Spec, values *conf.Node, err error) {
	err = WithState(ctx, t, func(l *local.State) (err error) {
		spec, values, err = l.Connections().Find(ctx, name)
		return err
	})
	return spec, values, err
}

// WithState opens this user's local state for the duration of f.
func WithState(ctx context.Context, t *terminal.Terminal, f func(*local.State) error) error {
	return local.With(ctx, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)), f)
}

// HasLocalState reports whether a job has run on this machine without a cluster.
func HasLocalState() bool {
	dir, err := local.StateDir()
	if err == nil {
		_, err = os.Stat(dir)
	}
	return err == nil
}
