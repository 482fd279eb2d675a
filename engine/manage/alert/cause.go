package alert

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/wording"
	"seikan/engine/runtime/master"
)

// CauseOf says why a run has ended with an error. It uses only the facts that were recorded with the error, never its
// text, because servers and parsers quote rows in their messages.
func CauseOf(ctx context.Context, jobs *state.Jobs, jobID string, runNo int64, message string) (string, error) {
	if strings.HasPrefix(message, state.ProcessEnded) {
		return state.ProcessEnded, nil
	}
	failure, err := jobs.FailureOf(ctx, jobID, runNo, message)
	if err != nil {
		return describe(failure, ""), err
	}
	job, err := jobs.Job(ctx, jobID)
	restarted := err == nil && job.RunNo != runNo // its text may be another one by now
	if restarted || errors.Is(err, state.ErrNotFound) {
		return describe(failure, ""), nil
	}
	failure.Plugin = cmp.Or(connectionOf(job, failure.Vertex), failure.Plugin)
	if failure.Option != "path" {
		return describe(failure, ""), err
	}
	return describe(failure, lineOf(job, failure.Line)), err
}

// connectionOf describes a vertex of a job by its named connection, or returns "".
func connectionOf(job state.Job, vertexID int) string {
	summary, err := master.ReadPlanSummary(job.Shape)
	var dag master.Dag
	if err != nil || json.Unmarshal(summary.Dag, &dag) != nil { // the job has failed before it had a plan
		return ""
	}
	for _, v := range dag.Vertices {
		if v.ID == vertexID {
			return wording.Connected(v.Name, summary.Flows)
		}
	}
	return ""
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

// describe puts the facts of a failure into words. setting is the line of the job file that it is about, or "".
func describe(f state.Failure, setting string) string {
	var where []string
	if f.Plugin != "" {
		where = append(where, f.Plugin)
	}
	if f.Option != "" {
		where = append(where, cmp.Or(setting, "option "+f.Option))
	}
	if f.Line > 0 {
		where = append(where, fmt.Sprintf("line %d of the job file", f.Line))
	}
	if f.Code != "" {
		where = append(where, f.Code)
	}
	text := cmp.Or(f.Summary, "an error occurred")
	if len(where) > 0 {
		text += " (" + strings.Join(where, ", ") + ")"
	}
	return clip(text, maxCause)
}
