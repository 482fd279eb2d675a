package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// The formats of a job file.
var jobFormats = []string{"hocon", "json", "sql"}

// parse reads a job file as a node reads one that is submitted: without access to the files and the environment of this host.
func (a *API) parse(ctx context.Context, f *JobFile, opts job.Options) (*job.File, error) {
	if !slices.Contains(jobFormats, f.Format) {
		return nil, badParameter("format: expected %s, not %q.", orList(jobFormats), clip(f.Format))
	}
	opts.Variables = f.Variables
	if opts.Variables == nil {
		opts.Variables = map[string]string{}
	}
	now := a.now().UTC()
	if f.Saved != "" {
		opts.Variables = savedjob.WithStart(opts.Variables, now)
	}
	file, err := job.Parse("job."+f.Format, []byte(f.Text), opts)
	if err != nil || !strings.Contains(f.Text, job.Masked) {
		return file, err
	}
	if err := unknownSecrets(file, f.BasedOn+f.Saved != "").Err(); err != nil || f.BasedOn+f.Saved == "" {
		return file, err
	}
	control, err := a.control()
	if err != nil {
		return file, err
	}
	var before *job.File
	if f.Saved != "" {
		before, err = control.Services().Saved.File(ctx, f.Saved, now)
	} else {
		before, err = control.File(ctx, f.BasedOn)
	}
	if err != nil {
		return file, refused(err)
	}
	return file, submit.Unmask(file, before).Err()
}

// build plans the job of a file, which connects to its systems. The error is conf.Diagnostics if the file is wrong.
func (a *API) build(ctx context.Context, file *job.File) (*plan.Plan, error) {
	return a.jobService().Plan(ctx, jobs.Draft{File: file})
}

// So many job files connect to their systems at once, and for so long.
const (
	tries  = 4
	tryFor = time.Minute
)

// try begins to connect to the systems of a job file, as soon as few others do. done must be called at the end.
func (a *API) try(ctx context.Context) (within context.Context, done func(), err error) {
	within, cancel := context.WithTimeout(ctx, tryFor)
	select {
	case a.trying <- struct{}{}:
		return within, func() {
			cancel()
			<-a.trying
		}, nil
	case <-within.Done():
		cancel()
		return nil, nil, &Problem{Status: http.StatusTooManyRequests, Code: "busy", Detail: "Other users are trying out jobs on this node. Try again in a minute."}
	}
}

// checkJobFile implements CheckJobFile.
func (a *API) checkJobFile(c *Call) error {
	depth, err := oneOf(c, "depth", "syntax", "plan")
	if err != nil {
		return err
	}
	var in JobFile
	if err := c.jobBody(&in); err != nil {
		return err
	}
	file, err := a.parse(c.ctx(), &in, job.Options{Specs: submit.Specs})
	var problems conf.Diagnostics
	var tried TrialResult
	switch {
	case err != nil && !errors.As(err, &problems):
		return err
	case err != nil:
	case depth == "syntax":
		problems = slices.Concat(file.Warnings, submit.Review(file, submit.NodeGrants().Allows))
	default:
		problems = file.Warnings
		if tried, err = a.tryOnItsNode(c, file, Trial{Kind: trialPlan, File: in}); err != nil {
			return err
		}
	}
	if err == nil {
		for _, p := range submit.Unsupported(file, nil) {
			p.Warning = in.Saved != "" || in.BasedOn != "" // an existing job may keep the option; saving or submitting decides
			problems = append(problems, p)
		}
	}
	out := JobCheck{Problems: []JobProblem{}, Variables: []Variable{}, Plan: tried.Plan}
	if out.Plan != nil {
		out.Plan.SlotsFree = a.slotsFree(c.ctx())
	}
	for _, p := range problems {
		out.Problems = append(out.Problems, problemOf(p))
	}
	out.Problems = append(out.Problems, tried.Problems...)
	slices.SortStableFunc(out.Problems, func(x, y JobProblem) int { return cmp.Or(x.Line-y.Line, x.Column-y.Column) })
	if file != nil {
		for _, v := range file.Variables {
			out.Variables = append(out.Variables, Variable{Name: v.Name, Default: v.Default, Set: v.Set, Secret: v.Secret})
		}
	}
	if file != nil && file.Env != nil {
		env, _ := plan.ParseEnv(file.Env) // its problems are listed above
		out.Streaming = env.Streaming
		if f := file.Env.Get("job.name"); f != nil && f.Value.Scalar() {
			out.JobName = secret.Mask(f.Value.Text)
		}
	}
	out.render(c)
	return c.answer(out)
}

// tryPlan plans a job file on this node.
func (a *API) tryPlan(ctx context.Context, file *job.File, in JobFile) (out TrialResult, _ error) {
	planned, problems, err := a.check(ctx, file, in)
	if err != nil {
		return out, err
	}
	if planned != nil {
		out.Plan = describePlan(ctx, planned)
	}
	for _, p := range problems {
		out.Problems = append(out.Problems, problemOf(p))
	}
	return out, nil
}

func problemOf(p conf.Diagnostic) JobProblem {
	out := JobProblem{
		Code:     p.Code,
		Warning:  p.Warning,
		Line:     max(p.Pos.Line, 1),
		Column:   max(p.Pos.Col, 1),
		Message:  secret.Conceal(p.Message),
		Expected: p.Label,
		Help:     helpOf(p).Error(),
		Plugin:   p.Plugin,
		Option:   p.Option,

		MessageParts:  advice.Pack(messageOf(p)),
		ExpectedParts: p.LabelParts,
		HelpParts:     p.HelpParts,
	}
	out.EndColumn = max(p.Pos.EndCol, out.Column+1)
	if near := p.Suggestion(); near != "" {
		out.Fix = &Fix{Text: near}
	}
	return out
}

// messageOf returns what is wrong, without the position and the label.
func messageOf(p conf.Diagnostic) *advice.Message {
	p.Pos = conf.Pos{}
	p.Label = ""
	return p.Parts()
}

// helpOf returns the help of a diagnostic, which is empty if it only applies to the command line.
func helpOf(p conf.Diagnostic) *advice.Message {
	help := p.HelpParts.In(p.Help)
	if (advice.Audience{Front: advice.Console}).Render(help) == "" {
		return advice.Text("")
	}
	return help
}

// The formats of the diagnostics whose arguments the editor uses.
const (
	wrongValue    = "option %s of %s must be %s, not %s"
	unsetVariable = "variable %s has no value"
)

// render replaces the texts with those for a client.
func (p *JobProblem) render(w reworder) {
	m := p.MessageParts.In(p.Message)
	switch {
	case m.Text == wrongValue && len(m.Args) == 4:
		p.Brief = w.render(advice.New("must be %s, not %s", m.Args[2], m.Args[3]), "")
	case m.Text == unsetVariable && len(m.Args) == 1:
		p.Variable = strings.Trim(m.Args[0].Text, `"`)
	}
	p.Options = optionsOf(m)
	p.Message = w.render(m, "")
	p.Expected = w.render(p.ExpectedParts.In(p.Expected), "")
	p.Help = w.render(p.HelpParts.In(p.Help), "")
}

// slotsFree returns how many slots are free; nil if it is unknown, or if a node has as many as memory allows.
func (a *API) slotsFree(ctx context.Context) *int {
	facts, err := a.cluster.get(ctx)
	if err != nil {
		return nil
	}
	free := 0
	for _, n := range facts.Nodes {
		switch {
		case !n.Reachable || n.Draining || n.Role == "master":
		case n.Slots == 0:
			return nil
		default:
			free += max(0, n.Slots-n.SlotsUsed)
		}
	}
	return &free
}

// jobBody reads a request with a job file.
func (c *Call) jobBody(to any) error {
	d := json.NewDecoder(http.MaxBytesReader(c.Response(), c.Request().Body, maxJobBody))
	if err := d.Decode(to); err != nil {
		return &Problem{Status: http.StatusBadRequest, Code: "invalid_body", Detail: "The body must be JSON: " + err.Error()}
	}
	return nil
}

// maxJobBody is the size of a request with a job file.
const maxJobBody = 20 << 20

// wrongFile is the answer to a job file with errors, where CheckJobFile would have shown them.
func wrongFile(err error) error {
	var problems conf.Diagnostics
	if !errors.As(err, &problems) {
		return err
	}
	for _, p := range problems {
		if !p.Warning {
			return Problem{Status: http.StatusUnprocessableEntity, Code: "invalid_job"}.saying("Line %d: %s", p.Pos.Line, messageOf(p))
		}
	}
	return err
}
