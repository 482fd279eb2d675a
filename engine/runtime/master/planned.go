package master

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/task"
)

// Planned is the result of planning a job on any node.
type Planned struct {
	Summary *PlanSummary   `json:"summary,omitempty"`
	Error   string         `json:"error,omitempty"`
	Failure *state.Failure `json:"failure,omitempty"` // of Error

	data plan.LocalData // of the plan, if this node has made it
}

// BindingOf returns the node to which the present run of a job is bound, or nil.
func BindingOf(job state.Job) *Binding {
	summary, err := ReadPlanSummary(job.Shape)
	if err != nil { // the run has not been planned
		return nil
	}
	return summary.Binding
}

// planError is an error of planning with its details, which another node may have found.
type planError struct {
	text    string
	details state.Failure
}

func (e planError) Error() string { return e.text }

// Parts implements advice.Structured.
func (e planError) Parts() *advice.Message { return e.details.Parts.In(e.text) }

// err returns why the job cannot be planned, or nil.
func (p Planned) err() error {
	if p.Failure == nil {
		return nil
	}
	err := planError{p.Error, *p.Failure}
	if p.Failure.Permanent {
		return retry.Permanent(err)
	}
	return err
}

// detailsOf returns the details of an error of planning.
func detailsOf(err error) *state.Failure {
	if known, ok := errors.AsType[planError](err); ok {
		return &known.details
	}
	return task.Describe(err)
}

// PlanJob plans a job on this node, which need not be the master. jobs must be able to write from this node.
func (c *Cluster) PlanJob(ctx context.Context, jobs *state.Jobs, job state.Job) (out Planned) {
	err := fault.CatchPanic(c.Log, func() error {
		built, err := c.Plan(ctx, job, c.Log)
		if err != nil {
			return err
		}
		for _, w := range built.Warnings {
			advice.Warn(c.Log, w, "job", job.ID)
		}
		out.data = built.LocalData()
		out.Summary = Summarize(built)
		out.Summary.Baseline = baselineFromManifests(ctx, jobs, c.Blobs, job, built, c.Log)
		return nil
	})
	if err != nil {
		return Planned{Error: secret.Conceal(err.Error()), Failure: task.Describe(err)}
	}
	return out
}

// plan plans a job on the node that has its local data and hosted plugins, or else here. If wait is set, it says why the job must be planned
// again later. An error is not the job's fault.
func (p *planner) plan(ctx context.Context, job state.Job) (out Planned, wait Wait, err error) {
	hosts := p.cluster.Hosts
	if hosts == nil {
		return p.cluster.PlanJob(ctx, p.jobs, job), Wait{}, nil
	}
	data, tags, unreadable := hosts.Declared(ctx, job)
	plugins := hosts.ForeignPlugins(job)
	if (data.Reason == "" && len(plugins) == 0) || unreadable != nil { // planning reports a file that cannot be read
		out = p.planAnywhere(ctx, job)
		if data = out.data; data.Reason == "" {
			return out, Wait{}, nil
		}
	}
	locator := Locator{Jobs: p.jobs, Hosts: hosts, Self: p.cluster.Node, Plugins: plugins, hasLeft: p.hasLeft}
	located, err := locator.locate(ctx, job, data, tags)
	switch {
	case err != nil || !located.Wait.IsZero():
		return out, located.Wait, err
	case located.Refusal != "":
		details := &state.Failure{Summary: "the job has no node for its local files", RootCause: located.Refusal, Permanent: true,
			Cause: state.CauseOf(cause.NoNode)}
		return Planned{Error: located.Refusal, Failure: details}, Wait{}, nil
	case out.Summary != nil:
	case located.Node == nil || located.Node.Info.ID == p.cluster.Node:
		out = p.cluster.PlanJob(ctx, p.jobs, job)
		if out.refusedBy() != "" && located.Why == "" {
			out = p.planAfterRefusal(ctx, job.ID, out, true)
		}
	default:
		if out, wait = p.planOn(ctx, located.Node.Info.Addr, job.ID); !wait.IsZero() {
			return out, wait, nil
		}
	}
	if out.Failure != nil {
		return located.nameNode(out), Wait{}, nil
	}
	if err := locator.record(ctx, located); err != nil {
		return out, Wait{}, err
	}
	located.bind(out.Summary)
	return out, Wait{}, p.warn(ctx, job.ID, located.Warnings)
}

// planOn plans a job on another node. If wait is set, the node has not answered.
func (p *planner) planOn(ctx context.Context, addr, jobID string) (out Planned, wait Wait) {
	out, err := p.cluster.Hosts.Plan(ctx, addr, jobID)
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		reason := fmt.Sprintf("planning took longer than %v: a source or sink does not respond", planWithin)
		return Planned{Error: reason, Failure: &state.Failure{Summary: reason, Cause: state.CauseOf(cause.Timeout)}}, Wait{}
	case err != nil:
		return out, waitForNode(addr, "it has the job's files, and cannot plan the job: "+secret.Conceal(err.Error()))
	}
	return out, Wait{}
}

func (t *term) hasLeft(at TaskLocation) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.departures.hasLeft(at, t.now())
}

// warn logs warnings, and records them as events of a job.
func (p *planner) warn(ctx context.Context, jobID string, warnings []string) error {
	for _, warning := range warnings {
		p.cluster.Log.Warn(secret.Mask(warning), "job", jobID)
		if err := p.jobs.AddEvent(ctx, jobID, state.WarningKind, warning, ""); err != nil {
			return err
		}
	}
	return nil
}

// nameNode adds the node to a plan that has failed, and what the other nodes have at the job's paths.
func (l Located) nameNode(failed Planned) Planned {
	if b := l.Binding(); b != nil {
		failed.Failure.Node = b.At.Addr
		failed.Error = strings.Join(slices.Concat([]string{"on node " + b.At.name() + ": " + failed.Error}, l.Warnings), "\n")
	}
	return failed
}

// bind ties all pipelines of a job to the chosen node. A pipeline without local data could run elsewhere, but each node with a task plans
// the whole job.
func (l Located) bind(s *PlanSummary) {
	if s.Binding = l.Binding(); s.Binding == nil {
		return
	}
	for i := range s.Pipelines {
		if p := &s.Pipelines[i]; p.NodeBound == "" {
			p.NodeBound, p.Paths = l.facts.data.Reason, l.facts.data.Paths()
		}
	}
	s.Binding.At = storedNode(l.Node, s.paths()).At
}
