package submit

import (
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
)

// Unsupported returns an error for each option.Unsupported that a job file sets, unless an earlier version of the job sets it
// too. before is nil for a new job. Restores and starts of saved jobs must not call it: they only warn of an unknown option.
func Unsupported(file, before *job.File) (problems conf.Diagnostics) {
	for _, s := range sectionsOf(file, file) {
		for _, block := range s.edited {
			if spec := Specs(s.kind, pluginName(block)); spec != nil && spec.Unsupported != nil {
				values, _ := spec.Parse(block) // the planner reports the problems
				problems = append(problems, values.FindUnsupported(spec.Unsupported)...)
			}
		}
	}
	if before == nil {
		return problems
	}
	kept := Unsupported(before, nil)
	return slices.DeleteFunc(problems, func(p conf.Diagnostic) bool {
		return slices.ContainsFunc(kept, func(old conf.Diagnostic) bool { return old.Plugin == p.Plugin && old.Option == p.Option })
	})
}
