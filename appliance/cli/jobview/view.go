// Package jobview shows jobs, saved jobs and their results in the same way for all commands. Start at Job.
package jobview

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/wording"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

// Job is a job as -o json prints it. Times are null until they are known.
type Job struct {
	ID              string                `json:"id"`
	Name            string                `json:"name"`
	Mode            string                `json:"mode"`
	Status          state.Status          `json:"status"`
	Paused          bool                  `json:"paused,omitempty"` // it is FAILED only because Ctrl-C or SIGTERM has suspended it
	Submitted       time.Time             `json:"submitted"`
	Started         *time.Time            `json:"started"`
	Finished        *time.Time            `json:"finished"`
	Run             int64                 `json:"run"`
	Read            int64                 `json:"read"`
	Written         int64                 `json:"written"`
	Rejected        int64                 `json:"rejected,omitempty"`
	LagMS           *int64                `json:"lag_ms,omitempty"`
	StalledMS       int64                 `json:"stalled_ms,omitempty"`
	Error           string                `json:"error,omitempty"`
	Waiting         string                `json:"waiting,omitempty"` // what the job, or a part of it, is waiting for
	Node            string                `json:"node,omitempty"`    // that runs the job because of its local files
	NodeReason      string                `json:"node_reason,omitempty"`
	TablesOutOfSync int                   `json:"tables_out_of_sync,omitempty"`
	TablesFailed    int                   `json:"tables_failed,omitempty"`
	Counters        map[string]int64      `json:"counters,omitempty"`
	Tables          []state.Table         `json:"tables,omitempty"`
	Hosted          []report.HostedPlugin `json:"hosted,omitempty"`
	Report          *report.Report        `json:"report,omitempty"`   // of its current or last run
	Warnings        []string              `json:"warnings,omitempty"` // of the command that has run the job
	Notes           []string              `json:"notes,omitempty"`    // likewise
	Pipelines       []pipelineView        `json:"pipelines,omitempty"`
	Checkpoints     []checkpointView      `json:"checkpoints,omitempty"`
	Runs            []runView             `json:"runs,omitempty"`
	Events          []eventView           `json:"events,omitempty"`
	Resumed         *Job                  `json:"resumed,omitempty"` // the interrupted job that the same command has completed first
}

type pipelineView struct {
	ID       int64                `json:"id"`
	Status   state.PipelineStatus `json:"status"`
	Attempt  int64                `json:"attempt"`
	Restores int64                `json:"restores"`
	Error    string               `json:"error,omitempty"`
}

type checkpointView struct {
	ID        int64                  `json:"id"`
	Pipeline  int64                  `json:"pipeline"`
	Kind      state.Kind             `json:"kind"`
	Status    state.CheckpointStatus `json:"status"`
	Triggered time.Time              `json:"triggered"`
	Completed *time.Time             `json:"completed"`
	Bytes     int64                  `json:"bytes"`
	Error     string                 `json:"error,omitempty"`
	Current   bool                   `json:"current,omitempty"` // nothing has changed since, so later checkpoints are skipped
}

type runView struct {
	Run       int64        `json:"run"`
	Status    state.Status `json:"status"`
	Paused    bool         `json:"paused,omitempty"`
	Submitted time.Time    `json:"submitted"`
	Finished  *time.Time   `json:"finished"`
	Error     string       `json:"error,omitempty"`
}

type eventView struct {
	At      time.Time `json:"at"`
	Run     int64     `json:"run"`
	Kind    string    `json:"kind"`
	Message string    `json:"message"`
	Detail  string    `json:"detail,omitempty"`
}

// KnownTime returns nil for the zero time, which JSON then shows as unknown.
func KnownTime(at time.Time) *time.Time {
	if at.IsZero() {
		return nil
	}
	return &at
}

// Summary returns the status, times and counts of a job, without its details.
func Summary(ctx context.Context, l connect.JobStore, j state.Job) (Job, error) {
	paused, err := isPaused(ctx, l, j)
	if err != nil {
		return Job{}, err
	}
	m, err := l.Counters(ctx, j)
	return Job{ID: j.ID, Name: j.Name, Mode: j.Mode, Status: j.Status, Paused: paused, Submitted: j.Submitted, Started: KnownTime(j.Started),
		Finished: KnownTime(j.Finished), Run: j.RunNo, Read: task.Sum(m, "SourceReceivedCount"), Written: task.Sum(m, "SinkWriteCount"), Rejected: task.Sum(m, "DirtyCount"), Error: j.Error}, err
}

// Preparation is the pipeline id that stands for applying the save modes before a job starts.
const Preparation = 0

// How many checkpoints and events the view of a job has at most.
const (
	shownCheckpoints = 20
	ShownEvents      = 500
)

// Full returns everything that is known about a job.
func Full(ctx context.Context, l connect.JobStore, id string) (Job, error) {
	j, err := connect.FindJob(ctx, l, id)
	if err != nil {
		return Job{}, err
	}
	v, err := Summary(ctx, l, j)
	if err != nil {
		return v, err
	}
	if summary, err := master.ReadPlanSummary(j.Shape); err == nil {
		v.Hosted = summary.Hosted
	}
	if binding := master.BindingOf(j); binding != nil {
		v.Node, v.NodeReason = binding.At.Addr, binding.Why
	}
	if v.Counters, err = l.Counters(ctx, j); err != nil {
		return v, err
	}
	if v.Tables, err = l.Tables(ctx, id); err != nil {
		return v, err
	}
	counts := state.TableCounts{}
	for _, table := range v.Tables {
		counts[table.State]++
	}
	v.CountTables(counts)
	pipelines, err := l.Pipelines(ctx, id)
	if err != nil {
		return v, err
	}
	var current map[int64]int64
	if here, ok := l.(connect.LocalJobs); ok && !j.Status.Ended() {
		current = here.State.CurrentCheckpoints(id)
	}
	if c, ok := l.(connect.ClusterJobs); ok && !j.Status.Ended() {
		p, err := c.Progress(ctx, id)
		if err != nil {
			return v, err
		}
		v.Waiting = p.Waiting
		current = p.Current.ByJob[id]
		if p.Rate != nil && p.Rate.LagMS >= 0 {
			v.LagMS, v.StalledMS = &p.Rate.LagMS, p.Rate.StalledMS
		}
	}
	for _, p := range pipelines {
		if p.ID == Preparation && p.Status == state.PipelineFinished {
			continue
		}
		v.Pipelines = append(v.Pipelines, pipelineView{p.ID, p.Status, p.Attempt, p.Restores, p.Error})
	}
	checkpoints, err := l.Checkpoints(ctx, id, shownCheckpoints)
	if err != nil {
		return v, err
	}
	for _, c := range checkpoints {
		v.Checkpoints = append(v.Checkpoints, checkpointView{c.ID, c.PipelineID, c.Kind, c.Status, c.Triggered, KnownTime(c.Completed),
			c.Manifest.Size, c.Error, current[c.PipelineID] == c.ID})
	}
	runs, err := l.Runs(ctx, id)
	if err != nil {
		return v, err
	}
	for _, r := range runs {
		paused, err := isPaused(ctx, l, state.Job{ID: id, RunNo: r.RunNo, Status: r.Status})
		if err != nil {
			return v, err
		}
		v.Runs = append(v.Runs, runView{r.RunNo, r.Status, paused, r.Submitted, KnownTime(r.Finished), r.Error})
	}
	events, err := l.Events(ctx, id, 0, ShownEvents)
	if err != nil {
		return v, err
	}
	for _, e := range events {
		v.Events = append(v.Events, eventView{e.At, e.RunNo, e.Kind, e.Message, e.Detail})
	}
	return v, nil
}

// Reported is Full with the report of the job's last run.
func Reported(ctx context.Context, l connect.JobStore, id string) (*Job, error) {
	v, err := Full(ctx, l, id)
	if err != nil {
		return nil, err
	}
	v.Report, err = StoredReport(ctx, l, v.ID, v.Run)
	return &v, err
}

// Show prints everything that is known about a job, as JSON or for people.
func Show(ctx context.Context, t *terminal.Terminal, l connect.JobStore, id, output string) error {
	if output == "json" {
		v, err := Reported(ctx, l, id)
		if err != nil {
			return err
		}
		v.AddRemarks(t)
		return terminal.PrintJSON(t, v)
	}
	v, err := Full(ctx, l, id)
	if err != nil {
		return err
	}
	if t.Out.Screen {
		t.Job.Store(connect.ShownIn(l, v.ID, v.Name))
	}
	v.print(t)
	if !v.Status.Ended() {
		WarnOfDisk(ctx, t, l)
	}
	return nil
}

func (v *Job) print(t *terminal.Terminal) {
	if t.Out.Screen { // scripts may read the engine's names
		t.Names.Store(&wording.Names{})
	}
	at := func(when time.Time) string { return when.Local().Format(terminal.TimeLayout) }
	orDash := func(when *time.Time) string {
		if when == nil {
			return "-"
		}
		return at(*when)
	}
	fmt.Fprintf(t.Out, "%s  %s  %s  %s\n", v.ID, v.Name, v.Mode, statusText(v.Status, v.Paused))
	fmt.Fprintf(t.Out, "  submitted %s, finished %s, run %d\n", at(v.Submitted), orDash(v.Finished), v.Run)
	fmt.Fprintf(t.Out, "  read %s, %s %s\n", terminal.Counted(v.Read, "row"), terminal.WrittenBy(v.Hosted), terminal.Counted(v.Written, "row"))
	if v.Node != "" {
		fmt.Fprintf(t.Out, "  local files on node %s\n", master.Binding{At: master.TaskLocation{Addr: v.Node}, Why: v.NodeReason})
	}
	if v.Rejected > 0 {
		fmt.Fprintf(t.Out, "  rejected %s, %s not kept\n", terminal.Counted(v.Rejected, "row"), terminal.RoughCount(task.Sum(v.Counters, "DirtyNotKept")))
	}
	if v.LagMS != nil && v.Mode == "STREAMING" {
		fmt.Fprintf(t.Out, "  lag %s\n", time.Duration(*v.LagMS)*time.Millisecond)
	}
	if v.StalledMS > 0 {
		fmt.Fprintf(t.Out, "  warning: stalled for %s; check the target for locks and outages\n", time.Duration(v.StalledMS/1000)*time.Second)
	}
	if unsynced := UnsyncedTables(v.TablesOutOfSync, v.TablesFailed); unsynced != "" {
		fmt.Fprintf(t.Out, "  warning: %s\n", unsynced)
	}
	switch {
	case v.Paused:
		fmt.Fprintf(t.Out, "  paused by Ctrl-C or SIGTERM; it can be resumed. %s\n", HowToRemove(v.ID))
	case v.Error != "":
		fmt.Fprintf(t.Out, "  error: %s\n", strings.ReplaceAll(v.render(t, v.Error), "\n", "\n         "))
	}
	if v.Waiting != "" {
		fmt.Fprintf(t.Out, "  waiting: %s\n", v.Waiting)
	}
	for _, p := range v.Pipelines {
		name := fmt.Sprintf("pipeline %d", p.ID)
		if p.ID == Preparation {
			name = "preparation"
		}
		fmt.Fprintf(t.Out, "  %s: %s, attempt %d, %s\n", name, p.Status, p.Attempt, terminal.Counted(p.Restores, "restart"))
	}
	v.printTables(t)
	for _, c := range v.Checkpoints {
		note := c.Error
		if c.Current {
			note = "(current: the pipeline is idle)"
		}
		line := fmt.Sprintf("  %s %d of pipeline %d: %s %s, %d bytes %s",
			c.Kind, c.ID, c.Pipeline, c.Status, orDash(c.Completed), c.Bytes, note)
		fmt.Fprintln(t.Out, strings.TrimRight(line, " "))
	}
	for _, r := range v.Runs {
		fmt.Fprintf(t.Out, "  run %d: %s, %s to %s\n", r.Run, statusText(r.Status, r.Paused), at(r.Submitted), orDash(r.Finished))
	}
	for _, e := range v.Events {
		if v.isOfPause(e) {
			if e.Message == string(state.Failing) {
				continue
			}
			e.Message, e.Detail = pausedStatus, ""
		}
		fmt.Fprintln(t.Out, strings.TrimRight(fmt.Sprintf("  %s  %s %s %s", e.At.Local().Format("2006-01-02 15:04:05.000"), e.Kind, v.render(t, e.Message), e.shortDetail()), " "))
	}
}

// isOfPause reports whether an event says that a run fails which was only paused.
func (v *Job) isOfPause(e eventView) bool {
	fails := e.Kind == "STATUS" && (e.Message == string(state.Failing) || e.Message == string(state.Failed))
	return fails && slices.ContainsFunc(v.Runs, func(r runView) bool { return r.Run == e.Run && r.Paused })
}

// render words a text of the job with the parts that its event has.
func (v *Job) render(t *terminal.Terminal, text string) string {
	for _, e := range slices.Backward(v.Events) {
		if parts := (state.Event{Kind: e.Kind, Detail: e.Detail}).Parts(); parts != "" && e.Message != "" && strings.Contains(text, e.Message) {
			return t.Render(parts.In(text))
		}
	}
	return t.Render(advice.Text(text))
}

// shortDetail leaves out the details of a failure or a table, which are for programs.
func (e eventView) shortDetail() string {
	switch state.FailureReason(e.Kind) {
	case state.ReasonFailure, state.ReasonOffline, state.ReasonMoved:
		var at struct {
			Pipeline *int64 `json:"pipeline,omitempty"`
			Attempt  int64  `json:"attempt,omitempty"`
		}
		if json.Unmarshal([]byte(e.Detail), &at) != nil || at.Pipeline == nil {
			return ""
		}
		text, _ := json.Marshal(at) // numbers are always JSON
		return string(text)
	case state.TableOutOfSyncKind, state.TableFailedKind, state.TableResyncKind, state.TableInSyncKind:
		return ""
	}
	return e.Detail
}

// AddRemarks gives the JSON of a run the warnings and notes of the command.
func (v *Job) AddRemarks(t *terminal.Terminal) {
	v.Warnings = t.Remarks.List(terminal.WarningLabel)
	v.Notes = t.Remarks.List(terminal.NoteLabel)
}
