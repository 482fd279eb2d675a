package api

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
)

// CheckReadiness is the check of New job and Edit job.
var CheckReadiness = Operation{
	Summary: "Plans a job file, and says whether its source and targets are ready, without naming options. Writes nothing.",
	Body:    JobFile{},
	Answer:  Readiness{},
	Do:      (*API).checkReadiness,
}

// Readiness says whether the systems of a job are ready for it.
type Readiness struct {
	Planned  bool                    `json:"planned"`  // if true, a finding may still keep the job from running
	Checks   []readiness.ServerCheck `json:"checks"`   // of the source's server, for change data capture
	Findings []Finding               `json:"findings"` // the problems that Checks does not have
	Targets  []TargetState           `json:"targets"`  // empty unless the job is planned
}

// Finding is a problem for a reader who has not written the job file.
type Finding struct {
	Warning   bool   `json:"warning,omitempty"` // the job can run
	Section   string `json:"section,omitempty"` // source, transform or sink
	Message   string `json:"message"`
	Advice    string `json:"advice,omitempty"`
	Statement string `json:"statement,omitempty"` // solves the problem
	Evolvable bool   `json:"evolvable,omitempty"` // the choice schema_changes = apply solves the problem
}

// TargetState is a table of the source with one of its targets.
type TargetState struct {
	readiness.Target
	Table      string `json:"table"`                // the full path, whose end is the table's name in the choices of New job
	Source     string `json:"source"`               // table, topic or path in its system
	Name       string `json:"name"`                 // of the target in its system
	Connection string `json:"connection,omitempty"` // of the target
	Keyed      bool   `json:"keyed,omitempty"`      // the rows arrive with a primary key
	// Deletes names the existing data that a run deletes.
	Deletes []string `json:"deletes,omitempty"`
}

func (a *API) checkReadiness(c *Call) error {
	var in JobFile
	if err := c.jobBody(&in); err != nil {
		return err
	}
	in.Variables = savedjob.WithStart(in.Variables, a.now().UTC())
	file, err := a.parse(c.ctx(), &in, job.Options{Specs: submit.Specs})
	if err != nil {
		return wrongFile(err)
	}
	tried, err := a.tryOnItsNode(c, file, Trial{Kind: trialReadiness, File: in})
	if err != nil {
		return err
	}
	return c.answer(*tried.Readiness)
}

// unready is the readiness of a job that no node can plan.
func unready(why string) *Readiness {
	return &Readiness{Checks: []readiness.ServerCheck{}, Findings: []Finding{{Message: why}}, Targets: []TargetState{}}
}

// tryReadiness checks the systems of a job from this node.
func (a *API) tryReadiness(ctx context.Context, file *job.File, t Trial) (TrialResult, error) {
	ctx, checklist := readiness.WithChecklist(ctx)
	planned, problems, err := a.check(ctx, file, t.File)
	if err != nil {
		return TrialResult{}, err
	}
	out := Readiness{Planned: planned != nil, Checks: checklist.Checks(), Findings: []Finding{}, Targets: []TargetState{}}
	if out.Planned {
		out.Targets = examineTargets(ctx, planned)
	}
	for _, p := range problems {
		hasGrants := func(t TargetState) bool { return len(t.Grants) > 0 && strings.Join(t.Grants, "; ") == p.Statement }
		finding, ok := findingOf(p, out.Checks, consoleWording(t.Language))
		if !ok || slices.ContainsFunc(out.Targets, hasGrants) {
			continue
		}
		finding.Evolvable = out.Planned && messageOf(p).Advises(advice.Evolve) && planned.Pipelines[0].MayEvolve(planned.Env)
		out.Findings = append(out.Findings, finding)
	}
	return TrialResult{Readiness: &out}, nil
}

// aboutSpelling are the codes of the warnings about how a file writes an option.
var aboutSpelling = []string{"CFG-010", "CFG-011", "CFG-013"}

// findingOf words a diagnostic. It returns false if a check says the same, or for a warning that only concerns the file.
func findingOf(p conf.Diagnostic, checks []readiness.ServerCheck, w reworder) (Finding, bool) {
	message := wording.Brief(messageOf(p))
	concernsFile := p.Warning && slices.Contains(aboutSpelling, p.Code)
	solves := func(c readiness.ServerCheck) bool { return c.Statement != "" && c.Statement == p.Statement }
	if slices.ContainsFunc(checks, solves) || concernsFile {
		return Finding{}, false
	}
	section, _, _ := strings.Cut(p.Plugin, "/")
	out := Finding{Warning: p.Warning, Section: section, Message: w.render(message, ""), Advice: w.render(helpOf(p), "")}
	if p.Statement != "" { // it is shown apart
		out.Statement = p.Statement
		out.Advice = strings.Trim(strings.Replace(out.Advice, out.Statement, "", 1), ";, ")
	}
	return out, true
}

// examineTargets describes the target of each table of a plan.
func examineTargets(ctx context.Context, p *plan.Plan) []TargetState {
	out := []TargetState{}
	for _, pl := range p.Pipelines {
		for _, read := range pl.Source.Tables {
			for _, at := range pl.Targets(read.Table()) {
				sink := pl.Sinks[at.Sink]
				table := sink.Tables[at.Table]
				state := TargetState{
					Table:      read.Path.Quoted(),
					Source:     nameIn(pl.Source.TableNamer, read.Table()),
					Name:       nameIn(table.TableNamer, table.Table),
					Connection: sink.Connection,
					Keyed:      table.Schema.PrimaryKey != nil,
				}
				state.Target, state.Deletes = examine(ctx, table.ResolvedSink)
				out = append(out, state)
			}
		}
	}
	return out
}

// nameIn returns the name that a table has in the system of a source or sink.
func nameIn(namer plugin.TableNamer, table string) string {
	if namer != nil {
		if _, name := namer.NameOf(table); name != "" {
			return secret.Mask(name)
		}
	}
	return table
}

// examine returns the state of a sink's target, and the data that a run deletes. What cannot be read stays unknown.
func examine(ctx context.Context, sink plugin.ResolvedSink) (found readiness.Target, deletes []string) {
	examiner := sink.Examiner
	if examiner != nil {
		found, _ = examiner.Examine(ctx) // the result has what is known
	}
	reporter := sink.DataReplacer
	if reporter == nil || found.State == readiness.Missing {
		return found, nil
	}
	impact := reporter.Impact(ctx)
	if examiner == nil && len(impact.Creates) > 0 && len(impact.Deletes) == 0 {
		found.State = readiness.Missing
	}
	return found, impact.Deletes
}
