package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"strings"

	"seikan/appliance/local"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
)

// loadJob reads a job file or, if there is no such file, the job that ran here under this ID or name. The subject has a file
// after an error, too.
func loadJob(ctx context.Context, t *terminal, what string, variables []string) (subject jobs.Subject, err error) {
	subject = jobs.Subject{File: &job.File{Name: what}, Log: slog.New(newLogHandler(t, slog.LevelError))}
	if _, err := os.Stat(what); !errors.Is(err, fs.ErrNotExist) {
		subject.Path = absolutePath(what)
		subject.File, err = loadFile(t, what, variables, false)
		return subject, err
	}
	unknown := fmt.Errorf("there is no job file %s, and no job of this name or id has run here; "+
		"seikan jobs lists those that have", what)
	if !hasLocalState() {
		return subject, unknown
	}
	err = withLocal(ctx, t, func(l jobStore) error {
		row, err := findByIDOrName(ctx, l, what)
		failure, _ := errors.AsType[coded](err)
		switch {
		case failure.code == exitNotFound:
			return unknown
		case err != nil:
			return err
		case strings.Contains(row.Text, job.Masked):
			return fmt.Errorf("the user names and passwords of job %s are not stored: give the job file (that of a copy comes from --print) "+
				"instead of the name or id", row.ID)
		case row.Status != state.Finished:
			fmt.Fprintf(t.err, "note: job %s is %s, so its target may not be complete\n", row.ID, row.Status)
		}
		file, err := submit.ParseStored(row, nil)
		if err == nil {
			subject.Run, subject.File = row, file
		}
		return err
	})
	return subject, err
}

// hasLocalState reports whether a job has run on this machine without a cluster.
func hasLocalState() bool {
	dir, err := local.StateDir()
	if err == nil {
		_, err = os.Stat(dir)
	}
	return err == nil
}
