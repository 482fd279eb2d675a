package alert

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/wording"
)

// CauseOf says why a run has ended with an error. It uses only the facts that were recorded with the error, never its
// text, because servers and parsers quote rows in their messages.
func CauseOf(ctx context.Context, jobs *state.Jobs, jobID string, runNo int64, message string) (string, error) {
	words, err := causeOf(ctx, jobs, jobID, runNo, message)
	return clip(words.Error(), maxCause), err
}

// causeOf is CauseOf with the parts. It returns a message also with an error.
func causeOf(ctx context.Context, jobs *state.Jobs, jobID string, runNo int64, message string) (*advice.Message, error) {
	failure, err := jobs.FailureOf(ctx, jobID, runNo, message)
	if err != nil || failure.Option != "path" {
		return describe(failure, ""), err
	}
	job, err := jobs.Job(ctx, jobID)
	restarted := err == nil && job.RunNo != runNo // its text may be another one by now
	if restarted || errors.Is(err, state.ErrNotFound) {
		return describe(failure, ""), nil
	}
	return describe(failure, lineOf(job, failure.Line)), err
}

// lineOf returns a line of the job file as people see it, or "".
func lineOf(job state.Job, number int) string {
	file, err := submit.ParseStored(job, nil)
	if err != nil {
		return ""
	}
	lines := strings.Split(submit.Shown(file), "\n")
	if number < 1 || number > len(lines) {
		return ""
	}
	return strings.TrimSpace(lines[number-1])
}

// describe puts the facts of a failure into words. setting is the line of the job file that the failure is about, or "".
func describe(f state.Failure, setting string) *advice.Message {
	var where []any
	switch {
	case f.Cause.Connection != "":
		where = append(where, wording.ConnectedSide(f.Cause.Side, f.Cause.Connection))
	case f.Plugin != "":
		where = append(where, advice.Plain(f.Plugin))
	}
	switch {
	case setting != "":
		where = append(where, advice.Plain(setting))
	case f.Option != "":
		where = append(where, advice.New("option %s", advice.Option(f.Option)))
	}
	if f.Line > 0 {
		where = append(where, advice.New("line %d of the job file", f.Line))
	}
	if f.Code != "" {
		where = append(where, advice.Plain(f.Code))
	}
	if len(where) == 0 {
		return summaryOf(f)
	}
	list := where[0]
	for _, next := range where[1:] {
		list = advice.New("%s, %s", list, next)
	}
	return advice.New("%s (%s)", summaryOf(f), list)
}

// summaryOf returns the summary of a failure. That is a constant, or else the master's whole error, whose parts then apply.
func summaryOf(f state.Failure) *advice.Message {
	text := cmp.Or(f.Summary, cause.Other.Summary())
	if typed := f.Parts.In(text); !typed.IsAboutRows() {
		return typed
	}
	return advice.Text(text)
}
