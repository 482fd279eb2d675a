package runcmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/wording"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/reporting"
	"seikan/engine/runtime/task"
)

const rule = "==============================================================================="

// SeaTunnel's words for a run that failed.
const fatal, fatalReason = "Fatal Error, ", "SeaTunnel job executed failed"

// block is the frame in which SeaTunnel reports a failure. Tools search the log for its title.
func block(title, reason, body string) string {
	return fmt.Sprintf("\n\n%s\n\n\n%s\n\nReason:%s\n\n%s\n\n%s\n\n", rule, title, reason, strings.TrimRight(body, "\n"), rule)
}

// configError prints the problems of a job file.
func configError(t *terminal.Terminal, log *slog.Logger, r Request, err error, file *job.File) {
	if !r.Compat {
		t.Show(err, submit.Excerpts(file))
		return
	}
	reason, body := err.Error(), err.Error()
	if ps, ok := errors.AsType[conf.Diagnostics](err); ok {
		ps = slices.Clone(ps)
		slices.SortStableFunc(ps, func(a, b conf.Diagnostic) int {
			return cmp.Or(cmp.Compare(a.Pos.File, b.Pos.File), cmp.Compare(a.Pos.Line, b.Pos.Line))
		})
		if i := slices.IndexFunc(ps, func(p conf.Diagnostic) bool { return !p.Warning }); i >= 0 {
			reason = ps[i].Error()
		}
		var b bytes.Buffer
		if conf.Render(&b, ps, submit.Excerpts(file), t.Err.Color()) == nil {
			body = b.String()
		}
	}
	log.Error(block("Config Error:", reason, body))
}

// jobFailed prints why a job failed and how to resume it.
func jobFailed(t *terminal.Terminal, log *slog.Logger, r Request, id string, err error) {
	resume := "to resume it after fixing the cause: " + r.restoreCommand(t, id)
	if !r.Compat && !r.Cluster && !t.Concise {
		resume += "\n  in cron, use --restore last: it resumes the last run if it failed, and otherwise starts a new one"
	}
	ShowFailure(t, log, r, id, err, resume)
}

// ShowFailure prints the error of a job, and then how to resume it.
func ShowFailure(t *terminal.Terminal, log *slog.Logger, r Request, id string, err error, resume string) {
	if r.Compat {
		log.Error(block(fatal, fatalReason, err.Error()+"\n\n"+resume))
		return
	}
	if known := t.Job.Load(); known == nil || known.ID != id {
		t.Job.Store(&terminal.ShownJob{ID: id, OnCluster: r.Cluster})
	}
	if stopped, ok := errors.AsType[*cutover.Error](err); ok && r.Digest != nil {
		err = &cutover.Error{Cutover: jobview.WithFewProblems(stopped.Cutover)}
	}
	whole := fmt.Errorf("job %s failed: %w\n  %s", id, err, resume)
	if strict, ok := errors.AsType[reporting.StrictError](err); ok && t.Concise {
		err = strict.After(func(d report.Difference) bool {
			isInSummary := r.Digest != nil && d.Treatment().Warns
			return isInSummary || t.Remarks.WasPlanned(d)
		})
	}
	if !t.Concise {
		t.Show(whole, nil)
		return
	}
	if t.Log != nil {
		t.Log.Error(whole.Error())
	}
	t.ShowUnlogged(withRemedies(t, err, resume), nil)
}

// withRemedies returns the error of a job with what a person does next.
func withRemedies(t *terminal.Terminal, err error, resume string) error {
	if task.Describe(err).Cause.Is(cause.RowRejected) && resume != jobgen.SkipAdvice {
		err = advice.Errorf("%w\n  to skip up to N such rows, %s", err, advice.Set("dirty.max-count", "N").Worded("set env.dirty.max-count = N"))
	}
	if resume == RepeatCopy && wording.HasRemedy(t.Reader().Concise(err)) {
		return err
	}
	return fmt.Errorf("%w\n  %s", err, resume)
}

// logConfig logs the configuration as parsed, without its secrets.
func logConfig(log *slog.Logger, file *job.File) {
	var b bytes.Buffer
	if json.Indent(&b, conf.JSON(submit.Redact(file.Root)), "", "    ") == nil {
		log.Info("Parsed config file: \n" + b.String())
	}
}

// RepeatCopy is the remedy for a failed copy that can be repeated as it is.
const RepeatCopy = "after fixing the cause, run the same command again"
