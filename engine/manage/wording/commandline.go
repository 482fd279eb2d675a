package wording

import (
	"seikan/engine/foundation/advice"
	"seikan/engine/plan"
)

// Names are what the user of the command line calls the parts of a job.
type Names struct {
	Flows []plan.Flow // nil until the job is planned
	// Source and Target are the arguments of a copy, whose job file the user has never seen. They are empty for other jobs.
	Source, Target string
}

// argument describes the source or the sink of a copy. It returns "" for other vertices and other jobs.
func (n Names) argument(kind string) string {
	switch {
	case kind == "Source" && n.Source != "":
		return "the source " + n.Source
	case kind == "Sink" && n.Target != "":
		return "the target " + n.Target
	}
	return ""
}

// vertex returns what the user calls a vertex, or nil.
func (n Names) vertex(name string) *advice.Message {
	v, ok := parseVertex(name)
	if !ok {
		return nil
	}
	if argument := n.argument(v.kind); argument != "" {
		return advice.Text(argument)
	}
	return v.describe(n.Flows)
}
