package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"seikan/engine/draft"
	"seikan/engine/plugin"
	"seikan/engine/secret"
)

// copyDatabase copies the tables of a database. The same command resumes a copy that was interrupted.
func (r *copyRequest) copyDatabase(ctx context.Context, t *terminal, from, to draft.Place) (int, error) {
	switch {
	case len(r.keys) > 0:
		return exitUsage, errors.New("--key is for one table; the tables of a database keep their own keys")
	case r.format != "" && to.URL != "":
		return exitUsage, errors.New("--format is for files, and the target is a database")
	case from.Absolute() == to.Absolute():
		return exitUsage, errors.New("the source and the target are the same database")
	}
	d := draft.Database{Name: r.databaseName(from, to), From: from, To: to, Tables: r.tables, Exclude: r.exclude, Replace: r.replace, Constraints: !r.noConstraints, Format: r.format}
	shown := d
	if r.print {
		hidePassword(t, &shown.From, "SOURCE_PASSWORD")
		hidePassword(t, &shown.To, "TARGET_PASSWORD")
	}
	text, err := shown.Text()
	if err != nil {
		return exitUsage, err
	}
	if err := d.CheckNames(ctx); err != nil {
		return exitFailed, err
	}
	if r.print {
		return exitOK, t.printJobFile(string(text))
	}
	var leftOut plugin.LeftOut
	r.run.text, r.run.restore, r.run.byTable, r.run.leftOut = text, restoreLast, true, &leftOut
	code := runJob(ctx, t, r.run)
	switch {
	case len(leftOut) > 0:
		fmt.Fprintln(t.err, "warning: the target lacks these definitions of the source:")
		for _, about := range leftOut {
			fmt.Fprintln(t.err, "  "+withoutControls(about))
		}
	case code == exitOK && !r.run.quiet && (to.URL == "" || r.noConstraints):
		fmt.Fprintln(t.err, "note: only the tables are copied, without views, triggers, defaults, checks and foreign keys")
	}
	return code, nil
}

// databaseName returns the name of the job. Copies that differ in it do not resume each other.
func (r *copyRequest) databaseName(from, to draft.Place) string {
	words := []string{"copy", secret.Mask(from.Absolute()), "to", secret.Mask(to.Absolute())}
	for _, flag := range [][2]string{{"--tables", strings.Join(r.tables, ",")}, {"--exclude", strings.Join(r.exclude, ",")}, {"--format", r.format}} {
		if flag[1] != "" {
			words = append(words, flag[:]...)
		}
	}
	if r.replace {
		words = append(words, "--replace")
	}
	if r.noConstraints {
		words = append(words, "--no-constraints")
	}
	return strings.Join(words, " ")
}

// leftOutHandler keeps the list of what a sink has left out, for the end of the output, and passes on all other records.
type leftOutHandler struct {
	slog.Handler
	list *plugin.LeftOut
}

func (h leftOutHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return leftOutHandler{h.Handler.WithAttrs(attrs), h.list}
}

func (h leftOutHandler) Handle(ctx context.Context, r slog.Record) error {
	for a := range r.Attrs {
		if list, ok := a.Value.Any().(plugin.LeftOut); ok {
			*h.list = list
			return nil
		}
	}
	return h.Handler.Handle(ctx, r)
}
