package copycmd

import (
	"context"
	"errors"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/conf"
)

// copyAttempt is how far a copy has come with starting its job.
type copyAttempt struct {
	name    string // of the job; empty while the arguments are checked
	started bool
	refusal error // why the job was not accepted; may be nil
}

// recordUnstarted lets seikan jobs list a copy that has failed without a job.
func (r *Request) recordUnstarted(ctx context.Context, t *terminal.Terminal, code int, cause error) {
	if cause == nil {
		cause = r.attempt.refusal
	}
	failed := cause != nil && (code == exit.Failed || code == exit.Config)
	if !failed || r.print || r.attempt.name == "" || r.attempt.started {
		return
	}
	if problems, ok := errors.AsType[conf.Diagnostics](cause); ok {
		var all []error
		for _, p := range problems {
			all = append(all, t.WithoutJobFile(p))
		}
		cause = errors.Join(all...)
	}
	mode := "BATCH"
	if r.follows {
		mode = "STREAMING"
	}
	_ = connect.WithLocal(ctx, t, func(l connect.JobStore) error { // a user without a state directory has no list of jobs
		if err := l.(connect.LocalJobs).State.RecordUnstarted(ctx, r.attempt.name, mode, t.Render(cause)); err != nil {
			t.Say("warning: seikan jobs will not list this copy:", err)
		}
		return nil
	})
}
