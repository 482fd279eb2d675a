package plan

import (
	"context"
	"slices"
	"strings"
	"time"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Check reports problems that can be found without creating plugins: in names, edges, options and schemas. It does
// not connect to any system, so a client can check a job whose systems only the nodes can reach. Build finds the
// other problems.
func Check(file *job.File) error { return Review(file).Err() }

// Review returns the problems that Check looks for, with the warnings.
func Review(file *job.File) conf.Diagnostics {
	env, problems := ParseEnv(file.Env)
	b := &builder{env: env, problems: &problems}
	read := func(kind string, blocks []*conf.Node) (nodes []*node) {
		for i, block := range blocks {
			n := readNode(kind, i, block, &problems)
			n.resolveName(&problems)
			nodes = append(nodes, n)
		}
		return nodes
	}
	sources := read("source", file.Source)
	transforms := read("transform", file.Transform)
	sinks := read("sink", file.Sink)
	wire(sources, transforms, sinks, &problems)
	b.checkOptions(slices.Concat(sources, transforms, sinks))
	return withoutDuplicates(problems)
}

// connectWithin limits the test of a sink's connection.
const connectWithin = 10 * time.Second

// connectSinks tests the connections of the sinks of a checked job whose source has failed. Without the source's tables, no more
// can be known about the targets.
func (b *builder) connectSinks(sinks []*node) {
	if !b.common.Checked || !b.lacksSource {
		return
	}
	for _, n := range sinks {
		f, _ := plugin.FindSink(n.name) // the name is resolved
		if f.Connect == nil {
			continue
		}
		spec := f.Spec.ForConnection()
		options, problems := spec.Parse(n.block)
		if problems.Err() != nil || dependsOnTable(spec, n.block) {
			continue
		}
		ctx, cancel := context.WithTimeout(b.ctx, connectWithin)
		_, err := f.Connect(ctx, b.common, options, "")
		cancel()
		if err != nil {
			b.problems.AddErr(n.at, withPluginName(n, err))
		}
	}
}

// dependsOnTable reports whether a placeholder chooses the server of a sink.
func dependsOnTable(connection *option.Spec, block *conf.Node) bool {
	return slices.ContainsFunc(connection.Options, func(o option.Option) bool {
		given := block.Lookup(o.Key)
		return given != nil && !o.PerJob && strings.Contains(given.Value.Text, "${")
	})
}
