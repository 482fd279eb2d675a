package plan

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// checkUnions checks sinks with inputs from several plugins.
func (b *builder) checkUnions(sinks []*node) {
	for _, n := range sinks {
		if len(n.parents) < 2 {
			continue
		}
		var first *record.Schema
		for _, p := range n.parents {
			tables := b.tables[p]
			if len(tables) == 0 {
				break // already reported
			}
			if len(tables) > 1 {
				b.problems.Add(conf.Diagnostic{Code: "CFG-063", Pos: n.at}.
					Saying("%s: Sink don't support simultaneous writing of data from multi-table source and other sources.", n.title()))
				break
			}
			if first != nil && !first.SameRow(tables[0]) {
				b.problems.Add(conf.Diagnostic{Code: "CFG-062", Pos: n.at, Label: "its inputs differ"}.
					Saying("%s: Transform/Sink don't support processing data with two different structures.", n.title()))
				break
			}
			first = tables[0]
		}
	}
}

// planSink creates the sink of each table that reaches a block from some vertices. It returns nil after reporting an error.
func (b *builder) planSink(n *node, p *Pipeline, inputs []int) *SinkNode {
	tables := b.withUnionContents(n, p.inputTables(inputs))
	sn := b.newSink(n, p, inputs, tables)
	if sn == nil {
		return nil
	}
	// Only the sinks know which tables share a target.
	if agreed := sn.agreedTables(); !slices.Equal(agreed, tables) {
		if sn = b.newSink(n, p, inputs, agreed); sn == nil {
			return nil
		}
	}
	if err := sn.askGuarantee(b.ctx); err != nil {
		defer b.blame(n, len(*b.problems))
		b.problems.AddErr(n.at, withPluginName(n, err))
		return nil
	}
	*b.problems = append(*b.problems, sn.unused()...)
	*b.problems = append(*b.problems, unknownTargets(sn.Factory.Spec, n.block, tables)...)
	return sn
}

// newSink makes the plugin's sink for each of the tables. It returns nil after reporting an error.
func (b *builder) newSink(n *node, p *Pipeline, inputs []int, tables []*record.Schema) *SinkNode {
	f, _ := plugin.FindSink(n.name)
	sn := &SinkNode{Index: n.index, Connection: n.connection, Factory: f, Inputs: inputs, Replicas: 1, written: n.written}
	label := "MultiTableSink"
	if !f.MultiTable {
		label = tables[0].Table()
	}
	sn.Action = fmt.Sprintf("Sink[%d]-%s-%s", n.index, n.name, label)
	paths := make([]string, len(tables))
	for i, t := range tables {
		paths[i] = t.Table()
	}
	replayable := map[int]bool{} // by the number of replicas; asking the source may take as long as it has tables
	var traits plugin.SourceTraits
	if p.Source.Source != nil { // the sink of rejected rows has no source
		traits = p.Source.Source.Traits()
	}
	histories, derivations := p.histories(), p.derivations()
	source, origin := b.sourceOf(n), b.originOf(n)
	origins := sync.OnceValue(func() []map[string][]string { return trace(p).origins }) // p.traced would keep a lineage without this sink
	targets := &blockTargets{tables: tables, counts: map[string]map[string]int{}}
	databases := make([]string, len(tables))
	block := n.block
	if p.Source.Source != nil { // SeaTunnel has no sink for rejected rows
		block = b.withoutSaveModes(f.Spec, block)
	}
	for i, t := range tables {
		if qualifier := p.Source.Qualifier; qualifier != nil {
			stored := func() record.TablePath {
				return storedAs(qualifier, joinLeaving(origins(), inputs, t.Table(), len(tables) == 1))
			}
			b.warnOfUnnamedTable(n, t, stored)
			databases[i] = b.databaseOf(n, t, stored)
		}
		targets.blocks = append(targets.blocks, blockForTable(f.Spec, block, t, databases[i]))
	}
	for i, t := range tables {
		o, ok := b.parse(f.Spec, targets.blocks[i])
		if !ok {
			return nil
		}
		if f.Spec.Find("multi_table_sink_replica") != nil {
			sn.Replicas = max(1, int(o.Int("multi_table_sink_replica")))
		}
		j := b.job(p.Parallelism)
		j.Tables = paths
		j.AllowsRejected = b.env.Dirty.Allows(SinkStage)
		j.Captured = p.Source.ChangeSource != nil
		j.Unordered, j.HasCascades = traits.Unordered, traits.HasCascades
		j.History = histories.reach(inputs, t.Table(), len(tables) == 1)
		j.Source, j.Origin = source, origin
		j.IsOnlySink = len(b.file.Sink) == 1
		j.Derivation = derivations.reaching(inputs, t.Table(), len(tables) == 1)
		if len(sn.Tables) > 0 {
			j.Previous = sn.Tables[len(sn.Tables)-1].Sink
		}
		if _, known := replayable[sn.Replicas]; !known {
			replayable[sn.Replicas] = p.Source.Source != nil && p.replayable(sn.Replicas)
		}
		j.Replayable = replayable[sn.Replicas]
		j.Consumed = traits.Consumes
		j.Evolves = b.env.SchemaChanges == schemachange.Apply && p.MayEvolve(b.env)
		j.Key = p.sinkKey(n, inputs, t.Table(), len(tables) == 1)
		j.SharesTarget = targets.shares(i)
		var onAppend func(context.Context, plugin.Task)
		j.OnAppend = func(call func(context.Context, plugin.Task)) { onAppend = call }
		opened, err := f.New(b.ctx, j, t, o)
		if err != nil {
			b.reportFailure(n, err)
			return nil
		}
		s := plugin.ResolveSink(opened)
		if copying := s.CopyingSink; copying != nil && (j.Origin == nil || j.Derivation == nil) {
			ways := joinLeaving(derivations, inputs, t.Table(), len(tables) == 1)
			if slices.Contains(ways, nil) || b.sourceBehind(n, func(*node) bool { return true }) == nil {
				ways = nil
			}
			copying.ComesFrom(p.Source.Source, joinLeaving(origins(), inputs, t.Table(), len(tables) == 1), ways)
		}
		if f.Guarantee != nil {
			sn.Guarantee = f.Guarantee(o)
		}
		sn.Tables = append(sn.Tables, SinkTable{Table: t.Table(), Schema: t, Options: o, ResolvedSink: s, OnAppend: onAppend, key: j.Key,
			Values: valuePolicy(p.Source, f, s, o), Derivation: j.Derivation, database: databases[i], upserts: b.upsertRuleOf(p, sn, s, o),
			mayMergeFields: mayMergeFields(p, f, o)})
	}
	return sn
}

// MayEvolve reports whether schema-changes = apply lets the sinks add the columns that their targets lack when a run starts.
func (p *Pipeline) MayEvolve(env Env) bool { return !env.Streaming && !p.hasMasks() }

// inputTables returns the tables that leave some vertices. Of tables with the same name, it returns the first.
func (p *Pipeline) inputTables(inputs []int) []*record.Schema {
	var tables []*record.Schema
	seen := map[string]bool{}
	for _, v := range inputs {
		for _, t := range p.Vertex(v) {
			if !seen[t.Table()] {
				seen[t.Table()] = true
				tables = append(tables, t)
			}
		}
	}
	return tables
}

// unused returns warnings about the options that no table of the sink uses.
func (s *SinkNode) unused() conf.Diagnostics {
	out := s.Tables[0].Options.Unused()
	for _, t := range s.Tables[1:] {
		here := t.Options.Unused()
		out = slices.DeleteFunc(out, func(p conf.Diagnostic) bool { return !slices.Contains(here, p) })
	}
	return out
}

// keysWithoutPlaceholders returns the keys of the options in which placeholders such as ${table_name} are not replaced.
func keysWithoutPlaceholders(spec *option.Spec) []string {
	var keys []string
	for _, o := range spec.Options {
		if o.Excluded {
			keys = append(keys, o.Key)
		}
	}
	return keys
}
