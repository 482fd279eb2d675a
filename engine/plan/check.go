package plan

import (
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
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
