package plan

import (
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

// Version describes what the job writes, for change.Compare.
func (p *Plan) Version() change.Version {
	var v change.Version
	for _, pipeline := range p.Pipelines {
		v.Tables = append(v.Tables, p.VersionOf(pipeline).Tables...)
	}
	return v
}

// VersionOf is Version for one pipeline.
func (p *Plan) VersionOf(pipeline *Pipeline) change.Version {
	var v change.Version
	traits := pipeline.Source.Source.Traits()
	_, captured := pipeline.Source.Source.(plugin.ChangeSource)
	transforms := pipeline.transformDefinitions()
	for _, s := range pipeline.Source.Tables {
		t := change.Table{
			Pipeline:   pipeline.ID,
			Name:       s.Table(),
			KeepsState: captured || traits.Unbounded || traits.OnlyNew,
			Rereads:    traits.Resyncs || traits.OnlyNew,
			Mirror:     p.Env.Mirror,
		}
		for _, target := range pipeline.Targets(s.Table()) {
			d := definition{}
			d.addSource(pipeline.Source, s.Table())
			d.add(transforms[s.Table()])
			t.Routes = append(t.Routes, pipeline.route(s, target, d))
		}
		v.Tables = append(v.Tables, t)
	}
	return v
}

// definition has the texts of the options that define each aspect of a route.
type definition map[change.Aspect][]string

func (d definition) add(other definition) {
	for aspect, texts := range other {
		d[aspect] = append(d[aspect], texts...)
	}
}

func (d definition) addOptions(spec *option.Spec, block *conf.Node) {
	for _, o := range spec.Options {
		if f := block.Lookup(o.Key); f != nil && o.Defines != "" {
			d[o.Defines] = append(d[o.Defines], o.Key, asWritten(f.Value))
		}
	}
}

func (d definition) addSource(source *SourceNode, table string) {
	d[change.Source] = append(d[change.Source], source.Factory.Spec.Name, source.Connection, table)
	d.addOptions(source.Factory.Spec, source.written)
}

// asWritten returns the text of an option's value in the job file.
func asWritten(value *conf.Node) string { return string(conf.JSON(value)) }

// transformDefinitions returns what the transforms contribute to each table of the source.
func (p *Pipeline) transformDefinitions() map[string]definition {
	out := map[string]definition{}
	for _, t := range p.Transforms {
		aspect := t.Factory.Defines
		if aspect == "" {
			aspect = change.Transform
		}
		for _, table := range t.Tables {
			if table.Options == nil {
				continue
			}
			texts := []string{t.Factory.Spec.Name}
			for _, o := range t.Factory.Spec.Options {
				selectsTables := o.Key == plugin.TableTransform || o.Key == plugin.TableMatchRegex
				if f := table.Options.Raw().Lookup(o.Key); f != nil && !selectsTables {
					texts = append(texts, o.Key, asWritten(f.Value))
				}
			}
			for _, origin := range p.Origins(t.Inputs, table.Input.Table()) {
				if out[origin] == nil {
					out[origin] = definition{}
				}
				out[origin].add(definition{aspect: texts})
			}
		}
	}
	return out
}

// route completes the definition of a source's table with that of a target.
func (p *Pipeline) route(source *record.Schema, target Target, d definition) change.Route {
	sink := p.Sinks[target.Sink]
	table := sink.Tables[target.Table]
	spec := sink.Factory.Spec
	d[change.Target] = append(d[change.Target], spec.Name, sink.Connection, table.Table)
	if sink.written != nil {
		d.addOptions(spec, schemaconf.ResolvePlaceholders(sink.written, table.Schema, keysWithoutPlaceholders(spec)))
	}
	r := change.Route{
		Digests:    map[change.Aspect]string{},
		TargetName: table.Table,
		Overwrites: sink.replacingKey(table) != nil,
		Omitted:    columnsOnlyIn(source, table.Schema),
		Computed:   columnsOnlyIn(table.Schema, source),
	}
	if namer, ok := table.Sink.(plugin.TableNamer); ok {
		_, r.TargetName = namer.NameOf(table.Table)
	}
	for aspect, texts := range d {
		r.Digests[aspect] = change.Digest(texts...)
	}
	return r
}

// columnsOnlyIn returns the names of the columns of a that b lacks.
func columnsOnlyIn(a, b *record.Schema) []string {
	var names []string
	for _, c := range a.Columns {
		if !slices.ContainsFunc(b.Columns, func(other record.Column) bool { return other.Name == c.Name }) {
			names = append(names, c.Name)
		}
	}
	return names
}
