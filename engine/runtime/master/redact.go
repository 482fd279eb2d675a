package master

import (
	"context"

	"seikan/engine/foundation/conceal"
)

// loggedError returns the log attribute for a text that may repeat a stored error of a job.
func (l *leadership) loggedError(ctx context.Context, jobID, text string) any {
	redactor, _ := l.jobs.Redactor(ctx, jobID) // after an error, it withholds the whole text
	if public, _ := redactor.Text(text); public != text {
		return conceal.Value(text)
	}
	return text
}
