package plan

import "seikan/engine/plugin"

// targetSystem returns the plugin.Job.TargetSystem of a source.
func targetSystem(source *node) (system string) {
	for i, n := range source.children {
		f, ok := plugin.FindSink(n.name)
		union := len(n.parents) > 1 // all inputs of a sink must have the same types
		if n.kind != "sink" || !ok || f.System == nil || union {
			return ""
		}
		opts, problems := f.Spec.Parse(n.block)
		if problems.Err() != nil { // reported when the sink is made
			return ""
		}
		this := f.System(opts)
		if i > 0 && this != system {
			return ""
		}
		system = this
	}
	return system
}

// targetDigits returns the plugin.Job.TargetDigits of a source in a job with native types.
func targetDigits(source *node) (digits int) {
	for i, n := range source.children {
		f, ok := plugin.FindSink(n.name)
		if n.kind != "sink" || !ok || len(n.parents) > 1 {
			return 0
		}
		if i == 0 || f.DecimalDigits < digits {
			digits = f.DecimalDigits
		}
	}
	return digits
}
