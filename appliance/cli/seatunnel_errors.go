package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
	"seikan/engine/runtime/cutover"
	"seikan/engine/runtime/master"
)

const rule = "==============================================================================="

// SeaTunnel's words for a run that failed.
const fatal, fatalReason = "Fatal Error, ", "SeaTunnel job executed failed"

// block is the frame in which SeaTunnel reports a failure. Tools search the log for its title.
func block(title, reason, body string) string {
	return fmt.Sprintf("\n\n%s\n\n\n%s\n\nReason:%s\n\n%s\n\n%s\n\n", rule, title, reason, strings.TrimRight(body, "\n"), rule)
}

// configError prints the problems of a job file.
func configError(t *terminal, log *slog.Logger, r runRequest, err error, file *job.File) {
	if !r.compat {
		t.show(err, submit.Excerpts(file))
		return
	}
	reason, body := err.Error(), err.Error()
	var ps conf.Diagnostics
	if errors.As(err, &ps) {
		ps = slices.Clone(ps)
		slices.SortStableFunc(ps, func(a, b conf.Diagnostic) int {
			return cmp.Or(cmp.Compare(a.Pos.File, b.Pos.File), cmp.Compare(a.Pos.Line, b.Pos.Line))
		})
		if i := slices.IndexFunc(ps, func(p conf.Diagnostic) bool { return !p.Warning }); i >= 0 {
			reason = ps[i].Error()
		}
		var b bytes.Buffer
		if conf.Render(&b, ps, submit.Excerpts(file), t.err.color()) == nil {
			body = b.String()
		}
	}
	log.Error(block("Config Error:", reason, body))
}

// jobFailed prints why a job failed and how to resume it.
func jobFailed(t *terminal, log *slog.Logger, r runRequest, id string, err error) {
	resume := "to resume it after fixing the cause: " + r.restoreCommand(id)
	var appended int64
	if partial, ok := errors.AsType[*master.PartialError](err); ok && r.text != nil && partial.Appended > 0 {
		appended = partial.Appended
		err = partial.Err // without the remedy for a job file
	}
	switch {
	case r.guard != nil && r.guard.left > 0:
		resume = "the copy has left " + quantity(r.guard.left, "row") + " in the target. To repeat it after fixing the cause, " + leftRowsRemedy
	case r.guard == nil && appended > 0 && !r.resumes:
		resume = "the copy has left " + quantity(appended, "row") + " in the target, which the same command would add again: " +
			"delete them first, or add --replace to replace all rows of the target"
	case r.follow != nil:
		resume = "after fixing the cause, the same command resumes the copy; with --restart, it starts over"
	case r.text != nil && r.restore != "" && !r.onlyNew && retry.IsPermanent(err):
		resume = "this run has resumed an earlier one. If the source or the target has changed since, run the same command again: it starts over"
	case r.text != nil && plugin.MismatchOf(err) != nil:
		resume = jobgen.SkipAdvice
	case r.text != nil:
		resume = "after fixing the cause, run the same command again"
	case !r.compat && !r.cluster:
		resume += "\n  in cron, use --restore last: it resumes the last run if it failed, and otherwise starts a new one"
	}
	if r.compat {
		log.Error(block(fatal, fatalReason, err.Error()+"\n\n"+resume))
		return
	}
	if known := t.job.Load(); known == nil || known.id != id {
		t.job.Store(&shownJob{id: id, onCluster: r.cluster})
	}
	if stopped, ok := errors.AsType[*cutover.Error](err); ok && r.digest != nil {
		err = &cutover.Error{Cutover: withFewProblems(stopped.Cutover)}
	}
	t.show(fmt.Errorf("job %s failed: %w\n  %s", id, err, resume), nil)
}

// logConfig logs the configuration as parsed, without its secrets.
func logConfig(log *slog.Logger, file *job.File) {
	var b bytes.Buffer
	if json.Indent(&b, conf.JSON(submit.Redact(file.Root)), "", "    ") == nil {
		log.Info("Parsed config file: \n" + b.String())
	}
}
