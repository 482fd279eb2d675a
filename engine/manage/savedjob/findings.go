package savedjob

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/runtime/hazard"
	"seikan/engine/runtime/task"
)

// Finding is a problem that the next run of a version may meet before its first row.
type Finding struct {
	Message      string        `json:"message"`
	MessageParts advice.Packed `json:"message_parts,omitempty" jsonschema:"-"`
	Statement    string        `json:"statement,omitempty"` // SQL that solves the problem
	// Certain indicates that the run fails unless the target is changed first.
	Certain bool `json:"certain,omitempty"`
	// LeavesGaps indicates that runs succeed, but miss the rows between them.
	LeavesGaps bool `json:"leaves_gaps,omitempty"`
}

// GuaranteeChange is a sink that a new version gives another guarantee.
type GuaranteeChange struct {
	Sink        string `json:"sink"`                 // its connection, or else its plugin
	ExactlyOnce bool   `json:"exactly_once"`         // in the new version
	Unverified  bool   `json:"unverified,omitempty"` // see plan.Delivery
	Reason      string `json:"reason"`
}

// adviseWithin limits a trial whose result can only be a warning.
const adviseWithin = 10 * time.Second

// findingsOf asks the guard of a trial's run, and prepares its targets without writing.
func (p Planner) findingsOf(ctx context.Context, t Trial, built *plan.Plan, past task.Past) (findings []Finding) {
	log := slog.New(slog.DiscardHandler)
	guard := hazard.Guard{Jobs: p.Jobs, Plan: built, JobID: t.Job.ID, TrialOf: t.Saved, Intent: hazard.Intent{StartsOver: t.StartsOver}}
	refusals, _ := guard.Check(ctx, log) // the run asks its guard again
	for _, d := range append(refusals, task.DryRun(ctx, built, past, log)...) {
		findings = append(findings, Finding{Message: d.Message, MessageParts: d.MessageParts, Statement: d.Statement, Certain: !d.Warning})
	}
	return findings
}

// advise tries a version that continues nothing. Such a version is saved even if it cannot be planned or tried.
func (v *Service) advise(ctx context.Context, p proposal, trial Trial) (Outcome, error) {
	if !p.RequireReady {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, adviseWithin)
		defer cancel()
	}
	o, err := v.TryPlan(ctx, trial)
	if err != nil && p.RequireReady {
		return Outcome{}, err
	}
	if err != nil {
		o.Problem = problemOf(context.Background(), err)
	}
	if o.Problem == "" {
		return Outcome{Findings: o.Findings, OtherWriters: o.OtherWriters, Flows: o.Flows}, nil
	}
	unchecked := advice.New("the job cannot be planned now: %s", o.ProblemParts.In(o.Problem))
	return Outcome{Findings: []Finding{{Message: unchecked.Error(), MessageParts: advice.Pack(unchecked)}}}, nil
}

// weigh returns the findings of a trial, or the refusal of a request with RequireReady.
func (p proposal) weigh(findings []Finding) ([]Finding, error) {
	if !p.job.Started.IsZero() && hasDatedSinks(p.run) { // the trial has seen the targets of the last run's date
		for i := range findings {
			findings[i].Certain = false
		}
	}
	first := slices.IndexFunc(findings, func(f Finding) bool { return f.Certain })
	if first < 0 || !p.RequireReady || !p.newFile() {
		return findings, nil
	}
	return nil, submit.Invalid("a run would fail, so the job was not saved: %s", findings[first].MessageParts.In(findings[first].Message))
}

// hasDatedSinks reports whether the sinks of a version depend on the start of the run.
func hasDatedSinks(run state.Submit) bool {
	sinksAt := func(start time.Time) string {
		root, err := conf.ParseJSON("job.json", []byte(fillStart(run.Text, start)))
		if err != nil || root.Get("sink") == nil {
			return "" // the planner reports that
		}
		return string(conf.JSON(root.Get("sink").Value))
	}
	return strings.Contains(run.Text, "${") && sinksAt(time.Time{}) != sinksAt(time.Time{}.Add(25*time.Hour))
}

// guaranteeChanges compares the sinks that two plans have in the same place.
func guaranteeChanges(old, now *plan.Plan) (changes []GuaranteeChange) {
	for i, is := range now.Pipelines[:min(len(old.Pipelines), len(now.Pipelines))] {
		was := old.Pipelines[i]
		for k, sink := range is.Sinks[:min(len(was.Sinks), len(is.Sinks))] {
			d := is.Explain(sink)
			c := GuaranteeChange{Sink: cmp.Or(sink.Connection, sink.Factory.Spec.Name), ExactlyOnce: d.ExactlyOnce, Unverified: d.Unverified, Reason: d.Reason}
			before := was.Deliver(was.Sinks[k])
			differs := d.ExactlyOnce != before.ExactlyOnce || (d.Unverified && !before.Unverified)
			if differs && !slices.Contains(changes, c) {
				changes = append(changes, c)
			}
		}
	}
	return changes
}
