package contract

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"seikan/db/local"
	"seikan/db/state"
)

// withholds returns an error if viewers could read a value in an error or an event of the jobs that have run.
func (r *trial) withholds(value string) (err error) {
	ctx := r.t.Context()
	store, err := local.Open(filepath.Join(r.Dir, "state", "local.db"), local.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	jobs := state.New(store, time.Now, state.RandomID)
	events, err := jobs.EventsAfter(ctx, 0, 1000)
	if len(events) == 0 {
		return errors.Join(errors.New("the jobs have no events"), err)
	}
	word := regexp.MustCompile(`\b` + value + `\b`)
	for _, e := range events {
		redactor, err := jobs.Redactor(ctx, e.JobID)
		if err != nil {
			return err
		}
		text := e.Message
		if e.Kind == "STATUS" {
			text = e.Detail // the job's error
		}
		if public, _ := redactor.Text(text); word.MatchString(public) {
			return fmt.Errorf("viewers can read a value of a row: %s", public)
		}
	}
	return nil
}

// unreadableRow lets the source read a text as a number.
func (r *trial) unreadableRow() error {
	const value = "PRIVATE"
	if err := r.Run("run", r.writeJob("", SimpleSchema, `{"id":1,"name":"`+value+`"}`, "")); err != nil {
		return err
	}
	source := r.block(cmp.Or(r.Unreadable, r.Source), "schema { fields { id = bigint, name = int } }", "")
	err := r.Run("run", r.Job("job.retry.times = 0", source, "Console {}"))
	if r.Unreadable != "" && (err == nil || !strings.Contains(r.Output(), value)) {
		return errors.Join(errors.New("the source does not fail on the planted value"), err)
	}
	if err == nil {
		return inapplicable("the source takes its types from the server")
	}
	if !errors.As(err, new(*exec.ExitError)) {
		return err
	}
	return r.withholds(value)
}
