package jobs

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/seatunneldiff"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// Assessment says what becomes of a job file of SeaTunnel.
type Assessment struct {
	// Errors keep the job from running, or from doing what its options say. Warnings do not.
	Errors, Warnings conf.Diagnostics
	// Outages are about the servers that have not answered.
	Outages conf.Diagnostics
	// Unset has the variables without a value, which a scheduler may fill in. With any, no server is asked.
	Unset []string
	// Planned indicates that the columns are known. Otherwise, Deviations has only those that the options show.
	Planned    bool
	Deviations []seatunneldiff.Finding
	// Hosted has the names of the plugins that run from jars.
	Hosted []string
}

// Assess is Check for a file whose servers may be out of reach. It also finds where the output differs from SeaTunnel's.
func (s *Service) Assess(ctx context.Context, d Draft) (a Assessment) {
	problems := slices.Concat(d.File.Warnings, submit.Unsupported(d.File, nil))
	installation, err := s.Host.compatibility()
	problems.AddErr(conf.Pos{}, err)
	unset := unsetVariables(d.File)
	a.Unset = unset.names
	if known := unset.without(slices.Concat(problems, plan.Review(d.File))); known.Err() != nil || len(a.Unset) > 0 {
		a.sort(known, false)
		if len(a.Errors) == 0 {
			a.Deviations = seatunneldiff.InFile(d.File, installation)
		}
		return a
	}
	for _, p := range plan.ForeignPlugins(d.File) {
		if !slices.Contains(a.Hosted, p.Name) {
			a.Hosted = append(a.Hosted, p.Name)
		}
	}
	d.NeedsTargets = true
	p, ofTargets, err := s.Check(ctx, d)
	problems.AddErr(conf.Pos{}, err)
	a.sort(append(problems, ofTargets...), ctx.Err() != nil)
	if p == nil && len(a.Errors) == 0 && ctx.Err() == nil { // the columns are known if only a target is missing
		d.NeedsTargets = false
		p, _ = s.Plan(ctx, d) // its problems are among those of the check
	}
	if p == nil {
		a.Deviations = seatunneldiff.InFile(d.File, installation)
		return a
	}
	if len(a.Outages) == 0 && len(a.Errors) == 0 {
		a.Outages = p.ConnectSinks(ctx, s.Host.Plugins())
	}
	a.sort(p.Warnings, false)
	a.Planned = true
	a.Deviations = seatunneldiff.InPlan(p, inspectTargets(ctx, p))
	return a
}

// inspectTargets describes the tables whose sinks leave the rounding to their servers.
func inspectTargets(ctx context.Context, p *plan.Plan) seatunneldiff.Targets {
	found := seatunneldiff.Targets{}
	for _, pipeline := range p.Pipelines {
		for _, s := range pipeline.Sinks {
			for i := 0; i < len(s.Tables) && s.Factory.Rounds && s.Tables[i].TargetInspector != nil; i++ {
				info, err := s.Tables[i].TargetInspector.Inspect(ctx)
				if err != nil { // the check has reported the target
					break
				}
				found[&s.Tables[i]] = info
			}
		}
	}
	return found
}

// sort adds each problem to its list. interrupted indicates that the check has run out of time.
func (a *Assessment) sort(problems conf.Diagnostics, interrupted bool) {
	for _, p := range problems {
		list := &a.Errors
		switch {
		case errors.Is(p.Cause, seatunneldiff.ErrOtherOutput): // Deviations has that
			continue
		case conf.IsOutage(p.Cause), interrupted && !p.Warning:
			list = &a.Outages
		case p.Warning && !p.IsUnfollowed():
			list = &a.Warnings
		}
		if !slices.ContainsFunc(*list, func(known conf.Diagnostic) bool { return known.Message == p.Message }) {
			list.Add(p)
		}
	}
}
