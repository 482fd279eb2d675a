package submit

import (
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
)

// Additions returns the options that a job file sets and that nodes of an earlier release would ignore.
func Additions(file *job.File) []option.Addition {
	env, _ := plan.EnvSpec.Parse(file.Env) // the planner reports the problems
	out := env.AddedAfter(release.Unreported)
	for _, s := range sectionsOf(file, file) {
		for _, block := range s.edited {
			if spec := Specs(s.kind, pluginName(block)); spec != nil {
				values, _ := spec.Parse(block)
				out = append(out, values.AddedAfter(release.Unreported)...)
			}
		}
	}
	return out
}
