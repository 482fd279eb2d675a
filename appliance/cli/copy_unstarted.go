package cli

import (
	"context"
	"errors"

	"seikan/engine/jobfile/conf"
)

// copyAttempt is how far a copy has come with starting its job.
type copyAttempt struct {
	name    string // of the job; empty while the arguments are checked
	started bool
	refusal error // why the job was not accepted; may be nil
}

// recordUnstarted lets seikan jobs list a copy that has failed without a job.
func (r *copyRequest) recordUnstarted(ctx context.Context, t *terminal, code int, cause error) {
	if cause == nil {
		cause = r.attempt.refusal
	}
	failed := cause != nil && (code == exitFailed || code == exitConfig)
	if !failed || r.print || r.attempt.name == "" || r.attempt.started {
		return
	}
	if problems, ok := errors.AsType[conf.Diagnostics](cause); ok {
		var all []error
		for _, p := range problems {
			all = append(all, t.withoutJobFile(p))
		}
		cause = errors.Join(all...)
	}
	mode := "BATCH"
	if r.follows {
		mode = "STREAMING"
	}
	_ = withLocal(ctx, t, func(l jobStore) error { // a user without a state directory has no list of jobs
		if err := l.(localJobs).l.RecordUnstarted(ctx, r.attempt.name, mode, t.render(cause)); err != nil {
			t.say("warning: seikan jobs will not list this copy:", err)
		}
		return nil
	})
}
