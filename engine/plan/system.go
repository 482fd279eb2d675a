package plan

import (
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// keepsRows reports whether a node is a transform with plugin.TransformFactory.KeepsRows and a single input.
func (n *node) keepsRows() bool {
	f, found := n.transformFactory()
	return n.kind == "transform" && found && f.KeepsRows && len(n.parents) == 1
}

// onlyPicks reports whether a node and all transforms behind it have plugin.TransformFactory.PicksColumns and a single input,
// and whether all sinks behind it have Numerals.
func (n *node) onlyPicks() bool {
	if n.kind == "sink" {
		f, found := plugin.FindSink(n.name)
		return found && f.Numerals
	}
	f, found := n.transformFactory()
	doesMore := func(child *node) bool { return !child.onlyPicks() }
	return found && f.PicksColumns && len(n.parents) == 1 && !slices.ContainsFunc(n.children, doesMore)
}

// consumers returns the nodes that read the rows of n, directly or behind transforms that keep them. With native types, the last
// transforms may also pick columns; other jobs have always read their tables with the usual types then.
func (n *node) consumers(native bool) (out []*node) {
	for _, child := range n.children {
		if child.keepsRows() || (native && child.kind == "transform" && child.onlyPicks()) {
			out = append(out, child.consumers(native)...)
		} else {
			out = append(out, child)
		}
	}
	return out
}

// sourceOf returns the plugin.Job.Source of a transform or sink.
func (b *builder) sourceOf(n *node) plugin.Source {
	return b.sourceBehind(n, (*node).keepsRows)
}

// originOf returns the plugin.Job.Origin of a sink.
func (b *builder) originOf(n *node) plugin.Source {
	return b.sourceBehind(n, func(parent *node) bool {
		t := b.transform[parent]
		return t != nil && !slices.ContainsFunc(t.Tables, func(table TransformTable) bool { return !table.keepsName() })
	})
}

func (t TransformTable) keepsName() bool {
	return slices.EqualFunc(t.Outputs, []*record.Schema{t.Input}, func(a, b *record.Schema) bool { return a.Table() == b.Table() })
}

// sourceBehind returns the source from which a node gets all its rows, or nil unless each transform in between passes.
func (b *builder) sourceBehind(n *node, passes func(*node) bool) plugin.Source {
	if len(n.parents) != 1 {
		return nil
	}
	parent := n.parents[0]
	if source := b.source[parent]; source != nil {
		return source.Source
	}
	if !passes(parent) {
		return nil
	}
	return b.sourceBehind(parent, passes)
}

// KeepsRows reports whether the rows of the source stay in their tables, and keep the names of their columns. See
// plugin.TransformFactory.KeepsRows.
func (p *Pipeline) KeepsRows() bool {
	return !slices.ContainsFunc(p.Transforms, func(t *TransformNode) bool { return !t.Factory.KeepsRows || len(t.Inputs) > 1 })
}

// OnlyTarget returns the input table of a sink that gets the rows of a source table. ok is false unless there is exactly one.
func (p *Pipeline) OnlyTarget(s *SinkNode, table string) (target string, ok bool) {
	if p.KeepsRows() {
		return table, true
	}
	return p.onlyOutput(s.Inputs, table)
}

// onlyOutput follows a source table through a chain of transforms, up to the step that reads inputs.
func (p *Pipeline) onlyOutput(inputs []int, table string) (output string, ok bool) {
	if len(inputs) != 1 {
		return "", false
	}
	if inputs[0] == 0 {
		return table, true
	}
	t := p.Transforms[inputs[0]-1]
	input, ok := p.onlyOutput(t.Inputs, table)
	i := t.Find(input)
	if !ok || i < 0 || len(t.Tables[i].Outputs) != 1 {
		return "", false
	}
	return t.Tables[i].Outputs[0].Table(), true
}

// targetSystem returns the plugin.Job.TargetSystem of a source.
func targetSystem(source *node, native bool) (system string) {
	for i, n := range source.consumers(native) {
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

// numeralReader returns the plugin.Job.ReadsNumeral of a source.
func numeralReader(source *node, job plugin.Job) func(record.TablePath, string) bool {
	lacksNumerals := func(n *node) bool {
		f, found := plugin.FindSink(n.name)
		return !found || !f.Numerals
	}
	if job.NativeTypes && job.TargetSystem != "" && !slices.ContainsFunc(source.consumers(true), lacksNumerals) {
		return func(record.TablePath, string) bool { return true }
	}
	return nil
}

// conversionsAfter returns the plugin.Job.Conversions of a source.
func conversionsAfter(source *node) plugin.Conversions {
	if len(source.children) != 1 || !source.children[0].keepsRows() {
		return nil
	}
	n := source.children[0]
	f, _ := n.transformFactory() // keepsRows has found it
	opts, problems := f.Spec.Parse(n.block)
	if f.Conversions == nil || problems.Err() != nil { // problems are reported when the transform is made
		return nil
	}
	return conversionsByTable(f, opts)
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
