package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// Placer is a Control whose cluster has other nodes, which may have other files.
type Placer interface {
	// Locate says where a job with a name would run if it were submitted here. It returns nil if any node will do.
	Locate(ctx context.Context, name string, file *job.File) (*savedjob.Location, error)
	// TryOn calls API.Try on the node at an address.
	TryOn(ctx context.Context, addr string, t Trial) (TrialResult, error)
}

// Trial is a request to try out a job file. It is carried out by the node that has the job's local files.
type Trial struct {
	Kind     string      `json:"kind"`
	File     JobFile     `json:"file"`
	Rows     int         `json:"rows,omitempty"`     // of a preview
	Language string      `json:"language,omitempty"` // Accept-Language of the request
	By       state.Actor `json:"by"`
	// Caller limits the connections and jobs that the other node lets the trial use.
	Caller state.Caller `json:"caller"`
}

// The kinds of trials.
const (
	trialPlan      = "plan"
	trialPreview   = "preview"
	trialReadiness = "readiness"
)

// TrialResult has the result of a Trial in the fields of its kind, or a Refusal.
type TrialResult struct {
	Problems  []JobProblem `json:"problems,omitempty"`
	Plan      *Plan        `json:"plan,omitempty"`
	Preview   *Preview     `json:"preview,omitempty"`
	Readiness *Readiness   `json:"readiness,omitempty"`
	Refusal   *Problem     `json:"refusal,omitempty"`
}

// Try carries out a trial for another node, which has checked that the user may do so.
func (a *API) Try(ctx context.Context, t Trial) (TrialResult, error) {
	ctx = state.WithCaller(ctx, t.Caller)
	file, err := a.parse(ctx, &t.File, job.Options{Specs: submit.Specs})
	var out TrialResult
	if err == nil {
		out, err = a.tryHere(ctx, file, t)
	}
	if refusal, ok := errors.AsType[*Problem](wrongFile(err)); ok {
		return TrialResult{Refusal: refusal}, nil
	}
	return out, err
}

func (a *API) tryHere(ctx context.Context, file *job.File, t Trial) (TrialResult, error) {
	ctx, done, err := a.try(ctx)
	if err != nil {
		return TrialResult{}, err
	}
	defer done()
	switch t.Kind {
	case trialPlan:
		return a.tryPlan(ctx, file, t.File)
	case trialPreview:
		return a.tryPreview(ctx, file, t)
	case trialReadiness:
		return a.tryReadiness(ctx, file, t)
	}
	return TrialResult{}, badParameter("Unknown trial %q.", clip(t.Kind))
}

// tryOnItsNode carries out a trial on the node on which the job would run, and names that node in the result.
func (a *API) tryOnItsNode(c *Call, file *job.File, t Trial) (out TrialResult, err error) {
	ctx := c.ctx()
	t.Language = c.Request().Header.Get("Accept-Language")
	t.By, _ = state.ActorOf(ctx) // there is none without sign-in
	t.Caller = state.CallerOf(ctx)
	placer, inCluster := a.b.Control().(Placer)
	if !inCluster {
		return a.tryHere(ctx, file, t)
	}
	env, _ := plan.ParseEnv(file.Env) // the trial reports its problems
	at, err := placer.Locate(ctx, submit.Name("", cmp.Or(t.File.Saved, env.JobName)), file)
	switch {
	case err != nil:
		return out, err
	case at == nil:
		return a.tryHere(ctx, file, t)
	case at.Problem != "":
		return unplaced(t, at.Problem)
	// A file with a connection that the user cannot use fails on any node. This one may lack the jar of a hosted plugin.
	case at.Node == a.b.Addr(), len(plan.ForeignPlugins(file)) == 0 && !plan.FindsConnections(ctx, file, a.b.Control().Plugins()):
		out, err = a.tryHere(ctx, file, t)
	default:
		within, cancel := context.WithTimeout(ctx, tryFor)
		defer cancel()
		if out, err = placer.TryOn(within, at.Node, t); err != nil {
			return unplaced(t, "node "+at.Node+", which has the job's files, cannot check the job: "+secret.Conceal(err.Error()))
		}
		if out.Refusal != nil {
			err = out.Refusal
		}
	}
	if refusal, ok := errors.AsType[*Problem](err); ok {
		refusal.suffix = onNode(at.Node)
	}
	out.locate(at)
	return out, err
}

func onNode(addr string) string { return " (on node " + addr + ")" }

// unplaced is the result of a trial that no node can carry out.
func unplaced(t Trial, why string) (TrialResult, error) {
	switch t.Kind {
	case trialPlan:
		return TrialResult{Problems: []JobProblem{problemOf(conf.Diagnostic{Message: why})}}, nil
	case trialReadiness:
		return TrialResult{Readiness: unready(why)}, nil
	}
	return TrialResult{}, &Problem{Status: http.StatusUnprocessableEntity, Code: "no_preview", Detail: why}
}

// locate adds the node of a job to the result and to its errors, with the warnings about the other nodes.
func (r *TrialResult) locate(at *savedjob.Location) {
	switch {
	case r.Preview != nil:
		r.Preview.Node = at.Node
	case r.Readiness != nil:
		for i, f := range r.Readiness.Findings {
			if !f.Warning {
				r.Readiness.Findings[i].Message += onNode(at.Node)
			}
		}
		for _, warning := range at.Warnings {
			r.Readiness.Findings = append(r.Readiness.Findings, Finding{Warning: true, Message: warning})
		}
	default:
		if r.Plan != nil && at.Why != "" {
			r.Plan.Node, r.Plan.NodeReason = at.Node, at.Why
		}
		for i, p := range r.Problems {
			if !p.Warning {
				r.Problems[i].Node = at.Node
			}
		}
		for _, warning := range at.Warnings {
			r.Problems = append(r.Problems, problemOf(conf.Diagnostic{Warning: true, Message: warning}))
		}
	}
}
