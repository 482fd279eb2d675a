package plan

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

// Build checks a job file and plans the job. It reports as many problems as possible at once. Sources and sinks may
// connect to their systems to get schemas. The plan's warnings do not stop the job. common has what all plugins get:
// the job's ID and log, and what the node provides. Build adds the settings from the job file.
func Build(ctx context.Context, file *job.File, common plugin.Job) (*Plan, error) {
	var problems conf.Diagnostics
	env, envProblems := ParseEnv(file.Env)
	problems = append(problems, envProblems...)
	read := func(kind string, blocks []*conf.Node) []*node {
		nodes := make([]*node, len(blocks))
		for i, b := range blocks {
			nodes[i] = readNode(kind, i, b, &problems)
		}
		return nodes
	}
	sources := read("source", file.Source)
	transforms := read("transform", file.Transform)
	sinks := read("sink", file.Sink)
	common.Streaming = env.Streaming
	common.ConfigDir = filepath.Dir(file.Name)
	common.Env = env.Raw
	common.Mirror = env.Mirror
	b := &builder{ctx: ctx, env: env, common: common, problems: &problems,
		tables: map[*node][]*record.Schema{}, source: map[*node]*SourceNode{}, transform: map[*node]*TransformNode{}}
	known := true
	for _, n := range slices.Concat(sources, transforms, sinks) {
		known = n.canonical(&problems) && b.connect(n) && known
	}
	order := wire(sources, transforms, sinks, &problems)
	wired := known && problems.Err() == nil
	if wired {
		b.sources(sources)
		b.transforms(order)
	} else {
		b.optionsOnly(slices.Concat(sources, transforms, sinks))
	}
	var plan *Plan
	switch {
	case problems.Err() == nil:
		plan = b.pipelines(sources, order, sinks)
	case wired:
		b.unions(sinks)
		b.optionsOnly(sinks)
	}
	if plan == nil && env.Dirty.Sink != nil {
		if n := b.dirtyNode(); n.canonical(&problems) {
			b.optionsOnly([]*node{n})
		}
	}
	problems = once(problems)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	plan.Warnings = problems
	plan.UsesConnections = b.connections != nil
	plan.connections = b.connections
	plan.OldestRelease = common.OldestRelease
	plan.OldDefaults = common.OldDefaults
	return plan, nil
}

// once removes duplicate problems: a sink is checked in every pipeline that leads to it.
func once(problems conf.Diagnostics) conf.Diagnostics {
	seen := map[conf.Diagnostic]bool{}
	return slices.DeleteFunc(problems, func(p conf.Diagnostic) bool {
		defer func() { seen[p] = true }()
		return seen[p]
	})
}

type builder struct {
	ctx         context.Context
	env         Env
	common      plugin.Job
	problems    *conf.Diagnostics
	connections []func(context.Context) bool // see Plan
	tables      map[*node][]*record.Schema
	source      map[*node]*SourceNode
	transform   map[*node]*TransformNode
}

// connect gives a node the options of its named connection, or reports why that is not possible.
func (b *builder) connect(n *node) bool {
	block, err := b.common.Resolve(b.ctx, n.spec(), n.block)
	if err != nil {
		b.problems.AddErr(n.at, err)
		return false
	}
	n.connection = n.spec().ConnectionName(n.block)
	if n.connection != "" {
		written, planned := n.block, conf.JSON(block)
		b.connections = append(b.connections, func(ctx context.Context) bool {
			now, err := b.common.Resolve(ctx, n.spec(), written)
			return err == nil && !bytes.Equal(conf.JSON(now), planned)
		})
	}
	n.block = block
	return true
}

func (b *builder) job(par int) plugin.Job {
	j := b.common
	j.Parallelism = par
	return j
}

func (b *builder) parse(spec *option.Spec, block *conf.Node) (*option.Values, bool) {
	o, ps := spec.Parse(block)
	if ps.Err() != nil {
		ps = append(ps, schemas(spec, o)...)
	}
	*b.problems = append(*b.problems, ps...)
	return o, ps.Err() == nil
}

// schemas checks the schema blocks of a plugin that will not be created, because creating it would check them.
func schemas(spec *option.Spec, o *option.Values) conf.Diagnostics {
	var problems conf.Diagnostics
	for _, opt := range spec.Options {
		if opt.Type != option.Schema {
			continue
		}
		if v := o.Tree(opt.Key); v != nil && v.Kind == conf.Object {
			_, err := schemaconf.ParseSchema(v)
			problems.AddErr(v.Pos, err)
		}
	}
	return problems
}

func (b *builder) sources(nodes []*node) {
	reserved := map[string]bool{}
	reserve := func(resource string) bool {
		defer func() { reserved[resource] = true }()
		return !reserved[resource]
	}
	for i, n := range nodes {
		f, _ := plugin.FindSource(n.name)
		o, ok := b.parse(f.Spec, n.block)
		if !ok {
			continue
		}
		j := b.job(b.parallelism(n))
		j.Pipeline = i + 1
		j.TargetSystem = targetSystem(n)
		j.Reserve = reserve
		src, err := f.New(b.ctx, j, o)
		if err != nil {
			b.failed(n, err)
			continue
		}
		if src.Traits().Unbounded && !b.env.Streaming {
			b.problems.Add(conf.Diagnostic{Code: "CFG-060", Pos: n.at, Message: fmt.Sprintf("'%s' source don't support off-line job.", n.name), Label: "unbounded", Help: "set job.mode = STREAMING in env"})
			continue
		}
		*b.problems = append(*b.problems, o.Unused()...)
		sn := &SourceNode{Action: fmt.Sprintf("Source[%d]-%s", n.index, n.name), Connection: n.connection, Factory: f, Options: o, Source: src, Tables: src.Tables()}
		for _, t := range sn.Tables {
			t.Freeze()
		}
		b.source[n], b.tables[n] = sn, sn.Tables
	}
}

func about(n *node, err error) error {
	if retry.IsPermanent(err) { // it has its own position, or needs none
		return err
	}
	return fmt.Errorf("%s: %w", n.title(), err)
}

// failed reports that a plugin cannot be created. A retry may help if the plugin does not say that the error is permanent.
func (b *builder) failed(n *node, err error) {
	if err = about(n, err); retry.IsPermanent(err) {
		b.problems.AddErr(n.at, err)
		return
	}
	b.problems.Add(conf.Diagnostic{Pos: n.at, Message: err.Error(), Cause: retry.Transient(err)})
}

func (b *builder) parallelism(n *node) int {
	if n.par > 0 {
		return n.par
	}
	return b.env.Parallelism
}

// optionsOnly checks the options of plugins that cannot be created yet, so that their problems are reported, too.
func (b *builder) optionsOnly(nodes []*node) {
	for _, n := range nodes {
		if spec := n.spec(); spec != nil {
			if o, ok := b.parse(spec, n.block); ok {
				*b.problems = append(*b.problems, schemas(spec, o)...)
			}
		}
	}
}

func (b *builder) pipelines(sources, order, sinks []*node) *Plan {
	plan := &Plan{Env: b.env}
	b.unions(sinks)
	for i, s := range sources {
		p := &Pipeline{ID: i + 1, Parallelism: b.parallelism(s), Source: b.source[s]}
		vertex := map[*node]int{s: 0}
		for _, t := range order {
			if in := present(t.parents, vertex); len(in) > 0 {
				p.Transforms = append(p.Transforms, b.transform[t].within(p, in))
				vertex[t] = len(p.Transforms)
			}
		}
		for _, k := range sinks {
			if len(present(k.parents, vertex)) > 0 {
				p.sinks++
			}
		}
		for _, k := range sinks {
			if in := present(k.parents, vertex); len(in) > 0 {
				if sn := b.sink(k, p, in); sn != nil {
					p.Sinks = append(p.Sinks, sn)
				}
			}
		}
		plan.Pipelines = append(plan.Pipelines, p)
	}
	if b.env.Dirty.Sink != nil {
		plan.Dirty = b.dirtySink()
	}
	if b.problems.Err() == nil {
		introduce(plan)
		b.replacesInput(plan)
		b.replacesEarlier(plan)
		b.warnOfMissedRows(plan)
		b.warnOfFixedColumns(plan)
		b.checkGuarantees(plan)
		for i, p := range plan.Pipelines {
			b.announceKeys(p)
			if err := b.changes(p); err != nil {
				b.failed(sources[i], err)
			}
		}
	}
	return plan
}
