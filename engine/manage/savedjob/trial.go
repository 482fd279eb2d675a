package savedjob

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/revision"
	"seikan/engine/runtime/task"
	"seikan/storage"
)

// Trial is a version of a job to plan without starting it.
type Trial struct {
	Job  state.Job `json:"job"`            // with a new ID
	Node string    `json:"node,omitempty"` // see state.Submit
	// Last is the run with whose state Job is compared, with its file. Without one, Job is only planned.
	Last *state.Job `json:"last,omitempty"`
	// Before is change.Approval.Before of a change that is still pending. It takes the place of the file of Last.
	Before []byte `json:"before,omitempty"`
	// Caller limits the connections of both versions, also on another node. That of Last may have joined a group since.
	Caller state.Caller `json:"caller"`
	// StartsOver indicates that a streaming job gives up its position.
	StartsOver bool `json:"starts_over,omitempty"`
	// Saved is the name of the saved job. Without one, the Outcome has no OtherWriters.
	Saved string `json:"saved,omitempty"`
}

// Outcome is the result of a Trial.
type Outcome struct {
	Problem      string        `json:"problem,omitempty"` // why the version cannot be planned
	ProblemParts advice.Packed `json:"problem_parts,omitempty" jsonschema:"-"`
	// Faulty indicates that the version itself causes Problem, so that neither waiting nor the next day's data will help.
	Faulty     bool   `json:"faulty,omitempty"`
	OldProblem string `json:"old_problem,omitempty"` // why the version that last ran cannot be planned, if that was necessary

	Compared  bool         `json:"compared,omitempty"`
	Streaming bool         `json:"streaming,omitempty"`
	Upgraded  bool         `json:"upgraded,omitempty"` // always set, for nodes of 0.5.0; it goes in 0.7.0
	Tables    []TriedTable `json:"tables,omitempty"`
	Digest    string       `json:"digest,omitempty"` // of both versions and the source's schema
	Before    []byte       `json:"before,omitempty"` // see change.Approval
	Unmasked  Unmasked     `json:"unmasked,omitzero"`

	Findings   []Finding         `json:"findings,omitempty"`
	Guarantees []GuaranteeChange `json:"guarantees,omitempty"`

	OtherWriters []string `json:"other_writers,omitempty"` // see Result

	Flows []plan.Flow `json:"flows,omitempty"` // only of a saved job
}

// TriedTable is the change of a table, with what the plan and the servers say about it.
type TriedTable struct {
	change.TableChange
	KeepsState bool     `json:"keeps_state,omitempty"` // see change.Table
	AppendOnly []string `json:"append_only,omitempty"` // the targets that have rows of the table, and would get them twice
	Rows       *int64   `json:"rows,omitempty"`        // see ReviewedTable
	Duplicates *int64   `json:"duplicates,omitempty"`
	Digest     string   `json:"digest"` // of the table in both versions
	// Returns indicates that the table continues where an earlier version has left its targets.
	Returns bool `json:"returns,omitempty"`
	Doubted bool `json:"doubted,omitempty"` // see incremental.Continued
	// FirstState indicates that the old version has left no position or cursor, so the new one begins with all rows.
	FirstState bool `json:"first_state,omitempty"`
	// BecomesMirror is change.Steps.BecomesMirror.
	BecomesMirror bool `json:"becomes_mirror,omitempty"`

	Details TableDetails `json:"details,omitzero"`
}

// Planner carries out trials where the job's runs are planned: on the master, on the node with its files, or in local mode.
type Planner struct {
	Jobs  *state.Jobs
	Blobs storage.Store
	Build func(context.Context, state.Job) (*plan.Plan, error)

	Unsaved bool // the runs get no change.Approval
}

const (
	// PlanWithin limits planning. With countWithin, it is less than the minute for which the command line waits for an answer.
	PlanWithin = 45 * time.Second
	// countWithin limits the counts of a trial, which are only informative.
	countWithin = 10 * time.Second
	countAtOnce = 4
)

// Try plans a version and compares it with the one that wrote the job's state. It changes nothing.
func (p Planner) Try(ctx context.Context, t Trial) (Outcome, error) {
	ctx = state.WithCaller(ctx, t.Caller)
	within, cancel := context.WithTimeout(ctx, PlanWithin)
	defer cancel()
	out := Outcome{Streaming: t.Job.Mode == streaming, Upgraded: true}
	if out.Streaming && t.Last != nil { // the sources continue from its checkpoints
		t.Job.ID = t.Last.ID
	}
	built, failure := p.Build(within, t.Job)
	if failure != nil {
		out.Problem = problemOf(within, failure)
		out.ProblemParts = advice.Pack(failure)
		out.Faulty = within.Err() == nil && retry.IsPermanent(failure) && (out.Streaming || p.lastKeepsState(within, t))
		return out, ctx.Err()
	}
	past := task.Past{StartsOver: t.StartsOver, Resumes: out.Streaming && t.Last != nil}
	if t.Last != nil {
		var err error
		if past.Version, err = p.review(ctx, within, t, built, &out); err != nil {
			return out, err
		}
	}
	if out.Compared || !past.Resumes { // otherwise, it is unknown which targets are new
		out.Findings = p.findingsOf(within, t, built, past)
	}
	if t.Saved == "" {
		return out, nil
	}
	out.Flows = built.Flows()
	warnings, err := Lineage{Jobs: p.Jobs, Plan: built}.OtherWriters(ctx, t.Saved, "")
	for _, warning := range warnings {
		out.OtherWriters = append(out.OtherWriters, warning.Error())
	}
	return out, err
}

// review compares a plan with the version that has written the state of t.Last, and returns that version if it is known.
// within limits the planning.
func (p Planner) review(ctx, within context.Context, t Trial, built *plan.Plan, out *Outcome) (change.Version, error) {
	planLast := sync.OnceValues(func() (*plan.Plan, error) {
		if t.Last.Text == "" {
			return nil, errors.New("the file of the last run is not stored")
		}
		return p.Build(within, *t.Last)
	})
	before, found, err := p.stored(ctx, *t.Last)
	switch {
	case err != nil:
		return before, err
	case found && !out.Streaming && slices.ContainsFunc(built.Version().Tables, hasNoState):
		before = withFullCopies(before, built.Version(), t, planLast)
		out.Before, err = before.Encode()
	case found:
	case t.Before != nil:
		out.Before = t.Before
		before, err = change.Decode(t.Before)
	case t.Last.Text == "":
		return before, nil
	default:
		old, failure := planLast()
		if failure != nil {
			out.OldProblem = problemOf(within, failure)
			return before, ctx.Err()
		}
		before = old.Version()
		out.Before, err = before.Encode()
	}
	if err != nil {
		return before, err
	}
	if failure := built.CheckLogTypes(before); failure != nil && out.Streaming {
		out.Problem = failure.Error()
		out.Faulty = true
		return before, nil
	}
	if err := out.describe(p.steps(ctx, before, built, out.Streaming), built); err != nil {
		return before, err
	}
	if !out.Streaming {
		if err := p.markContinued(ctx, *t.Last, before, built.Version(), out.Tables); err != nil {
			return before, err
		}
	}
	if old, failure := planLast(); failure == nil { // a stored version has neither masked columns nor guarantees
		findRemovedMasks(old, built, out.Tables)
		out.Guarantees = guaranteeChanges(old, built)
	}
	countRows(ctx, built, out.Tables)
	out.Unmasked = p.findUnmasked(ctx, before, built, t.Last.ID)
	return before, nil
}

// markContinued corrects the tables of a batch job that differ from the last version, but that the next run does not copy.
func (p Planner) markContinued(ctx context.Context, last state.Job, before, after change.Version, tables []TriedTable) error {
	name, file, err := p.Jobs.Identity(ctx, last)
	if err != nil {
		return err
	}
	forecast := incremental.Forecast{Name: name, File: file, Before: before, After: after, Saved: !p.Unsaved}
	continued, err := forecast.Continued(ctx, p.Blobs)
	byID := map[tableID]incremental.Continued{}
	for _, c := range continued {
		byID[tableID{c.Pipeline, c.Table}] = c
	}
	for i := range tables {
		t := &tables[i]
		c, continues := byID[tableID{t.Pipeline, t.Table}]
		if !continues || (t.Kind != change.Added && t.Kind != change.CopiedAgain) {
			continue
		}
		t.Kind = change.Unchanged
		t.Returns = true
		t.Doubted = c.Doubted
		if c.Behind || c.Doubted {
			t.Kind = change.OutOfSync
		}
		t.MirrorDeletes = false
		// Nothing is deleted for a copy that does not take place.
		t.Deletions = slices.DeleteFunc(t.Deletions, func(d change.Deletion) bool {
			return d.Kind == change.DeleteRows || t.Kind == change.OutOfSync
		})
	}
	return err
}

func problemOf(within context.Context, failure error) string {
	if errors.Is(within.Err(), context.DeadlineExceeded) {
		return fmt.Sprintf("a source or sink did not respond within %v", PlanWithin)
	}
	return secret.Conceal(failure.Error())
}

// lastKeepsState reports whether the batch job that last ran has a cursor, and can still be planned. If it cannot, the cause may
// lie outside the file, such as data that arrives only before each run.
func (p Planner) lastKeepsState(ctx context.Context, t Trial) bool {
	if t.Last == nil || t.Last.Text == "" {
		return false
	}
	old, err := p.Build(ctx, *t.Last)
	return err == nil && slices.ContainsFunc(old.Version().Tables, func(t change.Table) bool { return t.KeepsState })
}

// stored returns the version that is stored with the state of a run.
func (p Planner) stored(ctx context.Context, last state.Job) (v change.Version, found bool, err error) {
	if last.Mode == streaming {
		return checkpoint.StoredVersion(ctx, p.Jobs, p.Blobs, last.ID)
	}
	name, file, err := p.Jobs.Identity(ctx, last)
	if err != nil {
		return v, false, err
	}
	return incremental.StoredVersion(ctx, p.Blobs, name, file)
}

// withFullCopies completes the stored version of a batch job with the tables that every run copies in full, which have no state.
func withFullCopies(stored, after change.Version, trial Trial, planLast func() (*plan.Plan, error)) change.Version {
	others := after // unless the file of the last run says otherwise
	isKnown := false
	if pending, err := change.Decode(trial.Before); err == nil { // the last run may have failed before it changed the targets
		others, isKnown = pending, true
	} else if old, err := planLast(); err == nil {
		others, isKnown = old.Version(), true
	}
	if last := tablesOf(others); isKnown { // a table that has lost its cursor has been written since
		stored.Tables = slices.DeleteFunc(stored.Tables, func(t change.Table) bool {
			since, found := last[tableID{t.Pipeline, t.Name}]
			return found && hasNoState(since)
		})
	}
	known := tablesOf(stored)
	for _, t := range others.Tables {
		if _, isStored := known[tableID{t.Pipeline, t.Name}]; hasNoState(t) && !isStored {
			stored.Tables = append(stored.Tables, t)
		}
	}
	return stored
}

func hasNoState(t change.Table) bool { return !t.KeepsState }

type tableID struct {
	pipeline int
	name     string
}

func tablesOf(v change.Version) map[tableID]change.Table {
	byID := map[tableID]change.Table{}
	for _, t := range v.Tables {
		byID[tableID{t.Pipeline, t.Name}] = t
	}
	return byID
}

// steps returns what the next run does if no deletion is requested.
func (p Planner) steps(ctx context.Context, before change.Version, built *plan.Plan, streaming bool) []change.Steps {
	after := built.Version()
	last := change.Last{Store: change.InCursors, Version: before}
	if streaming {
		last.Store = change.InCheckpoint
	}
	var run change.Run
	if !p.Unsaved {
		run.Approval = &change.Approval{}
	}
	run.CanPrune = func(t change.Table) bool {
		pipeline := built.Pipelines[t.Pipeline-1]
		if t.KeepsState {
			return pipeline.Prunes(t.Name) != nil
		}
		return !streaming && revision.PrunesFullCopy(ctx, after, pipeline, t.Name)
	}
	return change.Decide(last, after, run)
}

// describe fills in the steps of each table.
func (o *Outcome) describe(steps []change.Steps, built *plan.Plan) error {
	digests := sourceColumns(built)
	for _, s := range steps {
		both, err := json.Marshal([]change.Table{s.Before, s.After})
		if err != nil {
			return err
		}
		t := TriedTable{TableChange: s.TableChange, KeepsState: s.After.KeepsState, Digest: change.Digest(string(both))}
		switch {
		case s.CopyAgain:
			t.Kind = change.CopiedAgain
		case s.MarkOutOfSync:
			t.Kind = change.OutOfSync
		}
		t.BecomesMirror = s.BecomesMirror
		t.FirstState = t.KeepsState && !s.Before.KeepsState
		if len(s.Aspects) > 0 {
			t.Details = detailsOf(built.Pipelines[s.Pipeline-1], s)
		}
		t.MirrorDeletes = t.MirrorDeletes && t.KeepsState
		if !s.Prunable {
			t.Deletions = slices.DeleteFunc(t.Deletions, change.Deletion.IsRows)
			t.MirrorDeletes = false
		}
		for _, r := range s.After.Routes {
			namesake := slices.ContainsFunc(s.Before.Routes, func(old change.Route) bool { return old.TargetName == r.TargetName })
			hasRows := namesake || !slices.Contains(s.NewTargets, r.TargetName)
			if s.Obstacle == change.WouldDuplicate && !r.Overwrites && hasRows {
				t.AppendOnly = append(t.AppendOnly, r.TargetName)
			}
		}
		o.Tables = append(o.Tables, t)
		digests = append(digests, t.Digest)
	}
	o.Compared = true
	o.Digest = change.Digest(digests...)
	return nil
}

// sourceColumns returns the names and types of the columns that a plan reads.
func sourceColumns(p *plan.Plan) (texts []string) {
	for _, pipeline := range p.Pipelines {
		for _, table := range pipeline.Source.Tables {
			for _, c := range table.Columns {
				texts = append(texts, c.Name, c.Type.String())
			}
		}
	}
	return texts
}
