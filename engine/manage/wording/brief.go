package wording

import (
	"slices"

	"seikan/engine/foundation/advice"
)

// The formats of the contexts that Brief leaves out.
const (
	inOption   = "option %s of %s: %s" // of option.Values.Problem
	inPipeline = "pipeline %s: "
	atPosition = "%s: %s" // of conf.Diagnostic
)

// Brief returns a message for a form or a list: without its pipeline, and without its option and that option's position.
func Brief(m *advice.Message) *advice.Message {
	if len(m.Args) == 0 {
		return m
	}
	last := m.Args[len(m.Args)-1]
	namesPipeline := m.Text == "%s%s" && m.Args[0].Text == inPipeline
	placesOption := m.Text == atPosition && m.Args[0].Kind == advice.KindPlain && last.Text == inOption
	if m.Text == inOption || namesPipeline || placesOption {
		return Brief(last)
	}
	out := *m
	out.Args = slices.Clone(m.Args)
	out.Args[0] = Brief(m.Args[0])
	return &out
}
