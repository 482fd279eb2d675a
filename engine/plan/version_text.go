package plan

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
)

// WriteAlike reports whether the transforms and sinks of two stored job files have the same options that shape the targets. It
// stands in for change.Compare if the older file has no Version, and does not tell which tables differ. Addresses are left out,
// because they may be sealed.
func (p *Plan) WriteAlike(a, b *job.File) bool {
	transforms, sinks := map[string]*option.Spec{}, map[string]*option.Spec{}
	for _, pipeline := range p.Pipelines {
		for _, t := range pipeline.Transforms {
			transforms[strings.ToLower(t.Factory.Spec.Name)] = t.Factory.Spec
		}
		for _, s := range pipeline.Sinks {
			sinks[strings.ToLower(s.Factory.Spec.Name)] = s.Factory.Spec
		}
	}
	sameTransform := sameBlocks(transforms, func(spec *option.Spec, block *conf.Node) definition {
		d := definition{}
		for _, o := range spec.Options {
			connects := o.Sensitive || o.Group == option.Connection
			if value := valueOf(o, block); value != nil && !connects && o.Defines != change.Nothing {
				d.add(change.Transform, o.Key, asWritten(value))
			}
		}
		return d
	})
	sameSink := sameBlocks(sinks, func(spec *option.Spec, block *conf.Node) definition {
		connects := func(o option.Option) bool { return o.Group == option.Connection }
		d := definition{}
		d.addOptions(slices.DeleteFunc(slices.Clone(spec.Options), connects), block, sinkAspects)
		return d
	})
	return slices.EqualFunc(a.Transform, b.Transform, sameTransform) && slices.EqualFunc(a.Sink, b.Sink, sameSink)
}

// sameBlocks returns a function that compares two blocks of plugins by their definitions. specs are by name in lower case.
func sameBlocks(specs map[string]*option.Spec, define func(*option.Spec, *conf.Node) definition) func(a, b *conf.Node) bool {
	nameOf := func(block *conf.Node) string {
		if f := block.Lookup("plugin_name"); f != nil {
			return strings.ToLower(f.Value.Text)
		}
		return ""
	}
	return func(a, b *conf.Node) bool {
		spec := specs[nameOf(b)]
		if nameOf(a) != nameOf(b) || spec == nil {
			return nameOf(a) == nameOf(b)
		}
		return maps.EqualFunc(define(spec, a), define(spec, withValuesOf(a, b)), slices.Equal)
	}
}

// withValuesOf returns a copy of a block in which each value with variables is the one that an old block has in its place. Older
// releases stored no variables, and another value of a variable is no change.
func withValuesOf(old, block *conf.Node) *conf.Node {
	if block.Template != "" {
		return old
	}
	out := block.Clone()
	for i, f := range out.Fields {
		if was := old.Get(f.Key); was != nil {
			out.Fields[i].Value = withValuesOf(was.Value, f.Value)
		}
	}
	for i := range min(len(out.Items), len(old.Items)) {
		out.Items[i] = withValuesOf(old.Items[i], out.Items[i])
	}
	return out
}
