package plan

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// WriteAlike reports whether the transforms and sinks of two stored job files have the same options that shape the targets. It
// stands in for change.Compare if the older file has no Version, and does not tell which tables differ. Addresses are left out,
// because they may be sealed.
func (p *Plan) WriteAlike(a, b *job.File) bool {
	a, b = WithDefaults(a), WithDefaults(b)
	sameTransform, sameSink := p.blockComparers()
	return slices.EqualFunc(a.Transform, b.Transform, sameTransform) && slices.EqualFunc(a.Sink, b.Sink, sameSink)
}

// Edited reports whether the stored file of an earlier run lacks the source, a transform or a sink of a pipeline, as the
// plan's file has them. Like WriteAlike, it stands in for change.Compare. A variable matches any earlier value.
func (p *Plan) Edited(pipeline *Pipeline, stored *job.File) bool {
	earlier, present := withoutSecrets(WithDefaults(stored)), withoutSecrets(WithDefaults(p.file))
	sameTransform, sameSink := p.blockComparers()
	spec := pipeline.Source.Factory.Spec
	sources := map[string]*option.Spec{strings.ToLower(spec.Name): spec}
	sameSource := sameBlocks(sources, func(spec *option.Spec, block *conf.Node) definition {
		d := definition{}
		d.addOptions(withoutConnection(spec), block, sourceAspects)
		delete(d, change.Source) // the source's own state tells
		delete(d, change.Cursor)
		return d
	})
	lacks := func(blocks []*conf.Node, is *conf.Node, same func(a, b *conf.Node) bool) bool {
		return !slices.ContainsFunc(blocks, func(was *conf.Node) bool { return same(was, is) })
	}
	if len(present.Source) == len(p.Pipelines) && lacks(earlier.Source, present.Source[pipeline.ID-1], sameSource) {
		return true
	}
	sameSources := len(earlier.Source) == len(present.Source) // otherwise, the transforms of other pipelines may differ
	if sameSources && !slices.EqualFunc(earlier.Transform, present.Transform, sameTransform) {
		return true
	}
	return slices.ContainsFunc(pipeline.Sinks, func(s *SinkNode) bool {
		return s.Index < len(present.Sink) && lacks(earlier.Sink, present.Sink[s.Index], sameSink)
	})
}

// withoutSecrets returns the plugins of a file with their secrets masked, whether those are plain, sealed or masked already.
func withoutSecrets(f *job.File) job.File {
	root := job.Redact(f.Root, plugin.Sensitive)
	blocks := func(section string) []*conf.Node {
		if field := root.Get(section); field != nil {
			return field.Value.Items
		}
		return nil
	}
	return job.File{Source: blocks("source"), Transform: blocks("transform"), Sink: blocks("sink")}
}

// withoutConnection returns the options of a plugin whose values a stored file shows.
func withoutConnection(spec *option.Spec) []option.Option {
	return slices.DeleteFunc(slices.Clone(spec.Options), func(o option.Option) bool { return o.Group == option.Connection })
}

// blockComparers returns the functions that compare two blocks of the plan's transforms, and two of its sinks.
func (p *Plan) blockComparers() (sameTransform, sameSink func(a, b *conf.Node) bool) {
	transforms, sinks := map[string]*option.Spec{}, map[string]*option.Spec{}
	for _, pipeline := range p.Pipelines {
		for _, t := range pipeline.Transforms {
			transforms[strings.ToLower(t.Factory.Spec.Name)] = t.Factory.Spec
		}
		for _, s := range pipeline.Sinks {
			sinks[strings.ToLower(s.Factory.Spec.Name)] = s.Factory.Spec
		}
	}
	sameTransform = sameBlocks(transforms, func(spec *option.Spec, block *conf.Node) definition {
		d := definition{}
		for _, o := range spec.Options {
			connects := o.Sensitive || o.Group == option.Connection
			if value := valueOf(o, block); value != nil && !connects && o.Defines != change.Nothing {
				d.add(change.Transform, o.Key, asWritten(value))
			}
		}
		return d
	})
	sameSink = sameBlocks(sinks, func(spec *option.Spec, block *conf.Node) definition {
		d := definition{}
		d.addOptions(withoutConnection(spec), block, sinkAspects)
		return d
	})
	return sameTransform, sameSink
}

// sameBlocks returns a function that compares two blocks of plugins by their definitions. specs are by name in lower case.
func sameBlocks(specs map[string]*option.Spec, define func(*option.Spec, *conf.Node) definition) func(a, b *conf.Node) bool {
	nameOf := func(block *conf.Node) string { return strings.ToLower(pluginOf(block)) }
	return func(a, b *conf.Node) bool {
		spec := specs[nameOf(b)]
		if nameOf(a) != nameOf(b) || spec == nil {
			return nameOf(a) == nameOf(b)
		}
		return maps.EqualFunc(define(spec, a), define(spec, withValuesOf(a, b)), slices.Equal)
	}
}

// withValuesOf returns a copy of a block in which each value with variables is the one that an old block has in its place. Older
// releases stored no variables, and another value of a variable is not a change.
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

// filledIn returns a copy of a block whose values count instead of their variables.
func filledIn(block *conf.Node) *conf.Node {
	out := block.Clone()
	out.Template = ""
	for _, f := range out.Fields {
		f.Value = filledIn(f.Value)
	}
	for i, item := range out.Items {
		out.Items[i] = filledIn(item)
	}
	return out
}
