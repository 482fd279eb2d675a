package verifycmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"strings"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
)

// LoadJob reads a job file or, if there is no such file, the job that ran here under this ID or name. The subject has a file
// after an error, too.
func LoadJob(ctx context.Context, t *terminal.Terminal, what string, variables []string) (subject jobs.Subject, err error) {
	subject = jobs.Subject{File: &job.File{Name: what}, Log: slog.New(terminal.NewLogHandler(t, slog.LevelError))}
	if _, err := os.Stat(what); !errors.Is(err, fs.ErrNotExist) {
		subject.Path = runcmd.AbsolutePath(what)
		subject.File, err = runcmd.LoadFile(t, what, variables, false)
		return subject, err
	}
	unknown := fmt.Errorf("there is no job file %s, and no job of this name or id has run here; "+
		"seikan jobs lists those that have", what)
	if !connect.HasLocalState() {
		return subject, unknown
	}
	err = connect.WithLocal(ctx, t, func(l connect.JobStore) error {
		row, err := connect.FindByIDOrName(ctx, l, what)
		failure, _ := errors.AsType[exit.Error](err)
		switch {
		case failure.Code == exit.NotFound:
			return unknown
		case err != nil:
			return err
		case strings.Contains(row.Text, job.Masked):
			return fmt.Errorf("the user names and passwords of job %s are not stored: give the job file (that of a copy comes from --print) "+
				"instead of the name or id", row.ID)
		case row.Status != state.Finished:
			fmt.Fprintf(t.Err, "note: job %s is %s, so its target may not be complete\n", row.ID, row.Status)
		}
		file, err := submit.ParseStored(row, nil)
		if err == nil {
			subject.Run, subject.File = row, file
		}
		return err
	})
	return subject, err
}
