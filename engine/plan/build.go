package plan

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/seal"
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
	plan, err := build(ctx, file, common, nil)
	if common.AcceptedSchemas == nil {
		return plan, err
	}
	return withAcceptedSchemas(ctx, file, common, plan, err)
}

// build is Build with the present columns of the sources' tables, or with those that schemas chooses.
func build(ctx context.Context, file *job.File, common plugin.Job, schemas *schemaReviewer) (*Plan, error) {
	var problems conf.Diagnostics
	full := WithDefaults(file)
	env, envProblems := readEnv(full)
	problems = append(problems, envProblems...)
	read := func(kind string, blocks []*conf.Node) []*node {
		nodes := make([]*node, len(blocks))
		for i, b := range blocks {
			nodes[i] = readNode(kind, i, b, &problems)
		}
		return nodes
	}
	sources := read("source", full.Source)
	transforms := read("transform", full.Transform)
	sinks := read("sink", full.Sink)
	common.Streaming = env.Streaming
	common.Env = env.Raw
	common.Mirror = env.Mirror
	common.SchemaChanges = env.SchemaChanges
	env.keepTypesOf(common)
	env.keepOldLimits(common)
	env.chooseForms(common)
	zone, err := env.loadZone()
	problems.AddErr(conf.Pos{}, err)
	common.SeaTunnelZone = zone
	common.RowLimit = env.RowLimit
	common.NativeTypes = env.NativeTypes
	common.Differences = new(report.Set)
	common.HashKey = cachedKey(common.HashKey)
	b := &builder{ctx: ctx, file: file, env: env, common: common, problems: &problems, schemas: schemas,
		tables: map[*node][]*record.Schema{}, source: map[*node]*SourceNode{}, transform: map[*node]*TransformNode{}}
	b.chooseLaterOptions()
	known := true
	for _, n := range slices.Concat(sources, transforms, sinks) {
		if !n.resolveName(&problems) || !b.checkHosted(n) || !b.resolveConnection(n) {
			known = false
		}
	}
	order := wire(sources, transforms, sinks, &problems)
	wired := known && problems.Err() == nil
	if wired {
		b.planSources(sources)
		implied := b.planLocalTimes(sources)
		order = append(implied, b.planTransforms(order)...)
	} else {
		b.checkOptions(slices.Concat(sources, transforms, sinks))
	}
	var plan *Plan
	switch {
	case problems.Err() == nil:
		plan = b.planPipelines(sources, order, sinks)
	case wired:
		b.checkUnions(sinks)
		b.checkOptions(sinks)
		b.connectSinks(sinks)
	}
	if plan != nil {
		b.checkSameSource(plan)
	}
	if plan == nil && b.env.Dirty.Sink != nil {
		if n := b.dirtyNode(); n.resolveName(&problems) {
			b.checkOptions([]*node{n})
		}
	}
	notes, problems := withoutDuplicates(withoutUnusedDefaults(problems, file.Env)).Notes()
	problems = b.refuseUnknown(problems)
	if err := problems.Err(); err != nil {
		blameByPosition(problems, slices.Concat(sources, transforms, sinks))
		return nil, err
	}
	b.reportIgnored(problems)
	plan.Notes = notes
	plan.Differences = report.Merge(common.Differences.Take())
	plan.LateDifferences = common.Differences
	plan.Announced = common.Announced
	plan.Warn(problems...)
	plan.Connections = slices.Compact(slices.Sorted(slices.Values(b.connectionNames)))
	plan.connections = b.connections
	plan.OldestRelease = common.OldestRelease
	plan.SeaTunnelZone = zone
	plan.OldDefaults = common.OldDefaults
	plan.HandedOver = common.HandedOver != nil
	plan.Unwatched = common.OldForms || !common.Has(release.WatchedMirrors)
	plan.Sealer = seal.New(common.HashKey, slices.ContainsFunc(transforms, isMask) && common.Has(release.SealedState))
	return plan, nil
}

// withoutDuplicates removes duplicate problems: a sink is checked in every pipeline that leads to it.
func withoutDuplicates(problems conf.Diagnostics) conf.Diagnostics {
	seen := map[conf.Diagnostic]bool{}
	return slices.DeleteFunc(problems, func(p conf.Diagnostic) bool {
		duplicate := seen[p]
		seen[p] = true
		return duplicate
	})
}

// builder holds what Build knows so far. Its methods report to problems and continue where they can.
type builder struct {
	file            *job.File
	ctx             context.Context
	env             Env
	common          plugin.Job
	problems        *conf.Diagnostics
	schemas         *schemaReviewer              // may be nil
	connections     []func(context.Context) bool // see Plan
	connectionNames []string
	tables          map[*node][]*record.Schema // the output of each source and transform that has no errors
	source          map[*node]*SourceNode
	transform       map[*node]*TransformNode
	lacksSource     bool // a source that connects to a system has failed
}

// resolveConnection gives a node the options of its named connection, or reports why that is not possible.
func (b *builder) resolveConnection(n *node) bool {
	block, err := b.common.Resolve(b.ctx, n.spec(), n.block)
	if err != nil {
		b.problems.AddErr(n.at, err)
		return false
	}
	n.connection = n.spec().ConnectionName(n.block)
	if n.connection != "" {
		b.connectionNames = append(b.connectionNames, n.connection)
		written, planned := n.block, conf.JSON(block)
		b.connections = append(b.connections, func(ctx context.Context) bool {
			now, err := b.common.Resolve(ctx, n.spec(), written)
			return err == nil && !bytes.Equal(conf.JSON(now), planned)
		})
	}
	n.written = n.block
	n.block = block
	return true
}

// job returns the plugin.Job for a plugin with the given parallelism.
func (b *builder) job(parallelism int) plugin.Job {
	j := b.common
	j.Parallelism = parallelism
	return j
}

// parse reads the options of a block and reports their problems. It returns false if there is an error.
func (b *builder) parse(spec *option.Spec, block *conf.Node) (*option.Values, bool) {
	o, ps := spec.Parse(block)
	if ps.Err() != nil {
		ps = append(ps, checkSchemaBlocks(spec, o)...)
	}
	ps = append(ps, b.dropOnceIgnored(spec, o)...)
	*b.problems = append(*b.problems, ps...)
	return o, ps.Err() == nil
}

// checkSchemaBlocks checks the schema blocks of a plugin that will not be created, because creating it would check them.
func checkSchemaBlocks(spec *option.Spec, o *option.Values) conf.Diagnostics {
	var problems conf.Diagnostics
	for _, opt := range spec.Options {
		if opt.Type != option.Schema {
			continue
		}
		if v := o.Tree(opt.Key); v != nil && v.Kind == conf.Object && !onlyNamesFiles(spec, v) {
			_, err := schemaconf.ParseSchema(v)
			problems.AddErr(v.Pos, err)
		}
	}
	return problems
}

// onlyNamesFiles reports whether a schema block names the table of a file source, and leaves the columns to the files.
func onlyNamesFiles(spec *option.Spec, schema *conf.Node) bool {
	hasColumns := schema.Lookup("fields") != nil || schema.Lookup("columns") != nil
	return spec.Find("file_format_type") != nil && schema.Lookup("table") != nil && !hasColumns
}

// planSources creates the sources, which may connect to find their tables.
func (b *builder) planSources(nodes []*node) {
	reserved := map[string]bool{}
	reserve := func(resource string) bool {
		free := !reserved[resource]
		reserved[resource] = true
		return free
	}
	for i, n := range nodes {
		f, _ := plugin.FindSource(n.name)
		o, ok := b.parse(f.Spec, n.block)
		if !ok {
			continue
		}
		j := b.job(b.parallelism(n))
		j.Pipeline = i + 1
		j.TargetSystem = targetSystem(n, j.NativeTypes)
		j.Sentinels = wantsSentinels(n)
		j.NotesAbsent = feeds(n, mergesDocuments)
		j.NotesPlaces = feeds(n, readsPlaces)
		j.ReadsNumeral = numeralReader(n, j)
		j.Conversions = conversionsAfter(n)
		j.Rounds = !feeds(n, forbidsRounding)
		if j.NativeTypes {
			j.TargetDigits = targetDigits(n)
		}
		j.AllowsRejected = b.env.Dirty.Allows(SourceStage)
		j.Reserve = reserve
		if feeds(n, isMask) {
			j.Log = conceal.Log(j.Log, nil)
		}
		src, err := f.New(b.ctx, j, o)
		if err != nil {
			b.lacksSource = b.lacksSource || f.Connect != nil
			b.reportFailure(n, err)
			continue
		}
		if src.Traits().Unbounded && !b.env.Streaming {
			b.problems.Add(conf.Diagnostic{Code: "CFG-060", Pos: n.at, Label: "unbounded", Help: setStreaming}.
				Saying("'%s' source don't support off-line job.", n.name))
			continue
		}
		b.checkMaxRows(n, src)
		*b.problems = append(*b.problems, o.Unused()...)
		sn := &SourceNode{
			Action:         fmt.Sprintf("Source[%d]-%s", n.index, n.name),
			Connection:     n.connection,
			Factory:        f,
			Options:        o,
			ResolvedSource: plugin.ResolveSource(src),
			Tables:         src.Tables(),
			NotesAbsent:    j.NotesAbsent,
			sentinels:      j.Sentinels,
			written:        n.written,
		}
		for _, t := range sn.Tables {
			t.Freeze()
		}
		b.schemas.hold(b.ctx, i+1, sn)
		b.source[n], b.tables[n] = sn, sn.Tables
	}
}

// withPluginName adds the kind and name of a plugin to its error.
func withPluginName(n *node, err error) error {
	if retry.IsPermanent(err) { // it has its own position, or needs none
		return err
	}
	return fmt.Errorf("%s: %w", n.title(), err)
}

// reportFailure reports that a plugin cannot be created. A retry may help if the plugin does not say that the error is
// permanent.
func (b *builder) reportFailure(n *node, err error) {
	defer b.blame(n, len(*b.problems))
	if err = withPluginName(n, err); retry.IsPermanent(err) {
		b.problems.AddErr(n.at, err)
		return
	}
	b.problems.Add(conf.Diagnostic{Pos: n.at, Message: err.Error(), Cause: retry.Transient(err)})
}

func (b *builder) parallelism(n *node) int {
	if n.parallelism > 0 {
		return n.parallelism
	}
	return b.env.Parallelism
}

// checkOptions checks the options of plugins that cannot be created yet, so that their problems are reported, too.
func (b *builder) checkOptions(nodes []*node) {
	for _, n := range nodes {
		spec := n.spec()
		if spec == nil {
			continue
		}
		if o, ok := b.parse(spec, n.block); ok {
			*b.problems = append(*b.problems, checkSchemaBlocks(spec, o)...)
		}
	}
}

// planPipelines makes a pipeline for each source, and checks the whole plan. order has the transforms in topological order.
func (b *builder) planPipelines(sources, order, sinks []*node) *Plan {
	plan := &Plan{Env: b.env, file: b.file}
	b.checkUnions(sinks)
	for i, source := range sources {
		plan.Pipelines = append(plan.Pipelines, b.planPipeline(i+1, source, order, sinks))
	}
	if b.env.Dirty.Sink != nil {
		plan.Dirty = b.dirtySink()
	}
	if b.problems.Err() != nil {
		return plan
	}
	shareTargets(plan)
	noteKeyOrigins(plan)
	findDestinations(plan)
	preventSwitches(b.ctx, plan)
	noteCheckpoints(plan, b.env)
	b.checkReplacedInputs(plan)
	b.checkReplacedHostedInputs(plan)
	b.checkReplacedDeliveries(plan)
	b.withdrawMetRules(plan, sources)
	b.checkFailurePolicy(plan)
	b.warnOfFixedColumns(plan)
	b.warnOfUnusedSchemaPolicy(plan)
	b.checkGuarantees(plan)
	for i, p := range plan.Pipelines {
		b.announceKeys(p)
		b.pushDown(p)
		b.planPostponements(p)
		if err := b.checkChanges(p); err != nil {
			b.reportFailure(sources[i], err)
		}
	}
	return plan
}

// planPipeline returns a source with the transforms and the sinks that its rows reach.
func (b *builder) planPipeline(id int, source *node, order, sinks []*node) *Pipeline {
	p := &Pipeline{ID: id, Parallelism: b.parallelism(source), Source: b.source[source]}
	vertex := map[*node]int{source: 0}
	for _, t := range order {
		if inputs := inputVertices(t.parents, vertex); len(inputs) > 0 {
			p.Transforms = append(p.Transforms, b.transform[t].within(p, inputs))
			vertex[t] = len(p.Transforms)
		}
	}
	var err error
	if p.keys, err = b.deriveKeys(p); err != nil {
		b.reportFailure(source, err)
		return p
	}
	if p.contents, err = b.traceMasks(p); err != nil {
		b.reportFailure(source, err)
		return p
	}
	reached := slices.DeleteFunc(slices.Clone(sinks), func(n *node) bool { return len(inputVertices(n.parents, vertex)) == 0 })
	p.sinkCount = len(reached)
	for _, n := range reached {
		if sink := b.planSink(n, p, inputVertices(n.parents, vertex)); sink != nil {
			p.Sinks = append(p.Sinks, sink)
			b.checkMaskedSink(p, sink)
		}
	}
	p.noteExposures()
	return p
}

var setStreaming = advice.Define("%s", advice.Set("job.mode", "STREAMING").Worded("set job.mode = STREAMING in env"))
