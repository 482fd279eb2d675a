package plan

import (
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/conf"
)

// Target is a table of one of a pipeline's sinks.
type Target struct {
	Sink  int // position in Pipeline.Sinks
	Table int // position in SinkNode.Tables
}

// lineage says where the rows of the source's tables go.
type lineage struct {
	origins []map[string][]string // by vertex and table: the source's tables, once for each path
	targets map[string][]Target   // by table of the source
	shared  map[Target]bool       // it has more than one origin
	masked  map[string]bool       // by table of the source: a mask applies to its rows
	omitted map[string][]string   // by table of the source: the columns that a transform leaves out
	opaque  map[string][]string   // by table of the source: see opaqueColumns
	merges  int                   // the first vertex, counting sinks too, that merges tables; 0 if there is none
}

// traced returns the lineage, which is computed at the first call.
func (p *Pipeline) traced() *lineage {
	p.lineageOnce.Do(func() { p.lineage = trace(p) })
	return p.lineage
}

func trace(p *Pipeline) *lineage {
	l := &lineage{origins: []map[string][]string{{}}, targets: map[string][]Target{}, shared: map[Target]bool{}}
	l.masked = map[string]bool{}
	l.omitted = map[string][]string{}
	l.opaque = map[string][]string{}
	for _, t := range p.Source.Tables {
		l.origins[0][t.Table()] = []string{t.Table()}
	}
	noteMerge := func(vertex int, origins []string) {
		if len(origins) > 1 && l.merges == 0 {
			l.merges = vertex
		}
	}
	for i, t := range p.Transforms {
		out := map[string][]string{}
		for _, table := range t.Tables {
			from := joinLeaving(l.origins, t.Inputs, table.Input.Table(), len(t.Tables) == 1)
			for _, origin := range from {
				l.masked[origin] = l.masked[origin] || len(table.masks) > 0
				l.opaque[origin] = append(l.opaque[origin], table.opaque...)
				if t.Factory.PicksColumns && table.Options != nil {
					l.omitted[origin] = append(l.omitted[origin], table.omitted()...)
				}
			}
			for _, s := range table.Outputs {
				out[s.Table()] = append(out[s.Table()], from...)
				noteMerge(i+1, out[s.Table()])
			}
		}
		l.origins = append(l.origins, out)
	}
	for i, s := range p.Sinks {
		for k, table := range s.Tables {
			from := joinLeaving(l.origins, s.Inputs, table.Table, len(s.Tables) == 1)
			noteMerge(1+len(p.Transforms)+i, from)
			l.shared[Target{i, k}] = len(from) > 1
			for _, origin := range from {
				l.targets[origin] = append(l.targets[origin], Target{i, k})
			}
		}
	}
	return l
}

// omitted returns the columns of the input that no column of the output copies.
func (t TransformTable) omitted() (names []string) {
	for i, c := range t.Input.Columns {
		if t.copies != nil && !slices.Contains(t.copies, i) {
			names = append(names, c.Name)
		}
	}
	return names
}

// joinLeaving joins the lists that leaving has for a table of some vertices. With all, every table counts, because a plugin
// with one table takes any name.
func joinLeaving[T any](leaving []map[string][]T, vertices []int, table string, all bool) (out []T) {
	for _, v := range vertices {
		if !all {
			out = append(out, leaving[v][table]...)
			continue
		}
		for _, list := range leaving[v] {
			out = append(out, list...)
		}
	}
	return out
}

// Origins returns the tables of the source whose rows reach a table that some vertices return.
func (p *Pipeline) Origins(vertices []int, table string) []string {
	return joinLeaving(p.traced().origins, vertices, table, false)
}

// Targets returns the tables of the sinks that get rows of a table of the source.
func (p *Pipeline) Targets(table string) []Target { return p.traced().targets[table] }

// Prunes implements plugin.Targets.
func (p *Pipeline) Prunes(table string) (names []string) {
	for _, t := range p.Targets(table) {
		pruner := p.Sinks[t.Sink].Tables[t.Table].Pruner
		if pruner == nil || p.traced().shared[t] || pruner.Prunable() == "" {
			return nil
		}
		names = append(names, pruner.Prunable())
	}
	return names
}

// Renames implements plugin.Targets.
func (p *Pipeline) Renames(table string) bool {
	targets := p.Targets(table)
	return len(targets) > 0 && !slices.ContainsFunc(targets, func(t Target) bool {
		renamer := p.Sinks[t.Sink].Tables[t.Table].TableRenamer
		return renamer == nil || p.traced().shared[t] || !renamer.RenamesTarget()
	})
}

// Omitted implements plugin.Targets.
func (p *Pipeline) Omitted(table string) []string { return p.traced().omitted[table] }

// Shares implements plugin.Targets.
func (p *Pipeline) Shares(table string) bool {
	return slices.ContainsFunc(p.Targets(table), func(t Target) bool {
		sink := p.Sinks[t.Sink].Tables[t.Table]
		pruner := sink.Pruner
		schemaless := sink.SchemalessSink != nil
		return pruner != nil && pruner.Shared() && !schemaless
	})
}

// Schemaless implements plugin.Targets.
func (p *Pipeline) Schemaless(table string) bool {
	return slices.ContainsFunc(p.Targets(table), func(t Target) bool {
		sink := p.Sinks[t.Sink].Tables[t.Table].SchemalessSink
		return sink != nil && sink.KeepsOldFields()
	})
}

// Merges returns the action of the first transform or sink that takes the rows of several tables for those of one, or
// "". These tables change their columns at different times, so schema changes cannot pass it.
func (p *Pipeline) Merges() string {
	switch v := p.traced().merges; {
	case v == 0:
		return ""
	case v <= len(p.Transforms):
		return p.Transforms[v-1].Action
	default:
		return p.Sinks[v-1-len(p.Transforms)].Action
	}
}

// warnOfFixedColumns names what keeps the schema changes of a source from reaching its targets.
func (b *builder) warnOfFixedColumns(plan *Plan) {
	if b.env.SchemaChanges == schemachange.Ask || b.env.SchemaChanges == schemachange.Ignore { // no change stops the job
		return
	}
	for _, p := range plan.Pipelines {
		if !p.Source.Source.Traits().Evolves || p.Merges() == "" {
			continue
		}
		at := p.Source.Options.Pos()
		if i := slices.IndexFunc(p.Transforms, func(t *TransformNode) bool { return t.Action == p.Merges() }); i >= 0 {
			at = p.Transforms[i].Options.Pos()
		}
		b.problems.Add(conf.Diagnostic{Pos: at, Warning: true, Origin: report.Predicted,
			Help: "the job stops at the first change of columns; to follow them, replace this merge with the option table of a " +
				"Jdbc sink; to keep the columns of the target, set schema-changes.policy = discard in the source"}.
			Saying("schema changes cannot pass %s, which merges tables", advice.Vertex(p.Merges())))
	}
}
