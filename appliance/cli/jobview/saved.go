package jobview

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/engine/manage/condition"
	"seikan/engine/manage/savedjob"
)

// healthText says what is wrong with a saved job, and who has paused it. It is empty for a job that is well.
func healthText(h condition.Health) string {
	var parts []string
	if h.Failing {
		parts = append(parts, fmt.Sprintf("failing since %s (%s)", terminal.TimeText(h.FailingSinceMS), h.Cause.Code))
	}
	if h.Late {
		parts = append(parts, "late")
	}
	if h.OutOfSync {
		parts = append(parts, "out of sync")
	}
	switch {
	case h.PausedBy != "":
		parts = append(parts, fmt.Sprintf("paused by %s since %s", h.PausedBy, terminal.TimeText(h.PausedMS)))
	case h.PausedMS != 0:
		parts = append(parts, "paused since "+terminal.TimeText(h.PausedMS))
	}
	return strings.Join(parts, ", ")
}

// TriggerText says when a saved job starts, and whether it is paused.
func TriggerText(j savedjob.Job) string {
	text := cmp.Or(strings.TrimSpace(j.Schedule+" "+j.Timezone), strings.TrimSpace(j.Trigger+" "+j.After))
	if j.Paused {
		text += " (paused)"
	}
	return text
}

// ActOnSaved sends an action on a saved job to a cluster, and prints the job afterwards.
func ActOnSaved(ctx context.Context, t *terminal.Terminal, p connect.Target, a savedjob.Action, output string) error {
	if len(a.Parameters) > 0 {
		if err := connect.NewerNode(connect.Ask(ctx, t, p, api.MethodSavedTriggers, api.Empty{}, nil)); err != nil {
			return err
		}
	}
	var j savedjob.Job
	if err := connect.Ask(ctx, t, p, api.MethodSavedAct, a, &j); err != nil {
		return err
	}
	if output == "json" {
		return terminal.PrintJSON(t, j)
	}
	return PrintSaved(t, []savedjob.Job{j}, output)
}

// PrintSaved prints saved jobs as a table or as JSON.
func PrintSaved(t *terminal.Terminal, all []savedjob.Job, output string) error {
	row := func(j savedjob.Job) []any {
		return []any{j.Name, j.Version, TriggerText(j), terminal.TimeText(j.NextMS), j.JobID, cmp.Or(j.Problem, j.Status), healthText(j.Health)}
	}
	return terminal.PrintWithGroups(t, output, all, "JOB\tVERSION\tTRIGGER\tNEXT START\tLAST JOB ID\tSTATUS\tHEALTH", row, savedjob.Job.GroupName)
}
