package verifycmd

import (
	"context"
	"errors"
	"log/slog"

	"seikan/appliance/cli/copycmd"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
)

// verifyCopy compares the target of a copy with its source. It plans the job of the copy, but never runs it.
func (r verifyRequest) verifyCopy(ctx context.Context, t *terminal.Terminal, copied *copycmd.Request) error {
	switch {
	case r.Repair:
		return exit.Error{Code: exit.Usage,
			Err: errors.New("verify SOURCE TARGET never writes; for --repair, give the job file that seikan copy --print writes")}
	case r.variables != nil || r.place.Cluster():
		return exit.Error{Code: exit.Usage, Err: errors.New("a source and a target are compared on this machine and have no variables: " +
			"omit -i and the flags of a cluster")}
	}
	c, err := copied.Define(t)
	if err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	if c.To.Stream {
		return exit.Error{Code: exit.Usage, Err: errors.New("the standard output cannot be read back; give a file, a folder or a database as the target")}
	}
	remove, err := copycmd.Fetch(ctx, t, &c.From)
	defer remove()
	if err != nil {
		return err
	}
	text, code, err := copied.TextToCompare(ctx, t, c, r.Keys)
	if ctx.Err() != nil {
		return exit.With(exit.Canceled)
	}
	if err != nil {
		return exit.Error{Code: code, Err: err}
	}
	run, err := copied.RunOf(text, c)
	if err != nil {
		return err
	}
	file, err := run.Parse()
	if err != nil {
		t.Show(err, submit.Excerpts(file))
		return exit.With(exit.Config)
	}
	r.SkipUnreadable = true
	return exit.With(r.runHere(ctx, t, jobs.Subject{File: file, Log: slog.New(terminal.NewLogHandler(t, slog.LevelError))}))
}
