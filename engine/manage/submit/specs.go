package submit

import (
	"slices"

	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// Specs returns the options of a source, transform or sink, or of env. It is nil for an unknown plugin. It serves as
// job.Options.Specs.
func Specs(kind, name string) *option.Spec {
	if kind == "env" {
		return plan.EnvSpec
	}
	return plugin.FindSpec(kind, name)
}

// Connections returns the names of the connections that a job file uses, sorted.
func Connections(file *job.File) (names []string) {
	for _, s := range sectionsOf(file, file) {
		for _, block := range s.edited {
			if spec := Specs(s.kind, pluginName(block)); spec != nil && spec.ConnectionName(block) != "" {
				names = append(names, spec.ConnectionName(block))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
