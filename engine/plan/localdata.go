package plan

import (
	"context"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin"
)

// LocalData is what a job reads and writes on the file system of its node. The zero value is that of a job without such data.
type LocalData struct {
	Reason  string   // of the first plugin that has some
	Inputs  []string // sorted
	Outputs []string // sorted
	// Unnamed indicates that some of the data has no known path.
	Unnamed bool
}

// Paths returns the inputs and outputs, sorted. It returns none if some of the data has no known path.
func (d LocalData) Paths() []string {
	if d.Unnamed {
		return nil
	}
	return sortedSet(d.Inputs, d.Outputs)
}

func sortedSet(lists ...[]string) []string {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}

// add adds the data of a plugin to paths, which is d.Inputs or d.Outputs.
func (d *LocalData) add(paths *[]string, a plugin.NodeAffinity) {
	if a.Reason == "" {
		return
	}
	if d.Reason == "" {
		d.Reason = a.Reason
	}
	d.Unnamed = d.Unnamed || len(a.Paths) == 0
	for _, path := range a.Paths {
		if rest, isURL := strings.CutPrefix(path, "file:"); isURL && strings.HasPrefix(rest, "/") {
			path = "/" + strings.TrimLeft(rest, "/")
		}
		if !strings.HasPrefix(path, plugin.UploadPrefix) {
			*paths = sortedSet(*paths, []string{path})
		}
	}
}

// DeclaredLocalData returns the local data that the options of a job file name. It creates no plugin and does not touch the data, so any
// node can call it. It leaves out blocks that are wrong; Build reports them.
func DeclaredLocalData(ctx context.Context, file *job.File, common plugin.Job) LocalData {
	env, problems := ParseEnv(file.Env)
	common.Log = slog.New(slog.DiscardHandler)
	b := &builder{ctx: ctx, file: file, env: env, common: common, problems: &problems}
	var out LocalData
	for i, block := range file.Source {
		out.add(&out.Inputs, b.declaredBy(readNode("source", i, block, &problems)))
	}
	for i, block := range file.Sink {
		out.add(&out.Outputs, b.declaredBy(readNode("sink", i, block, &problems)))
	}
	if env.Dirty.Sink != nil {
		out.add(&out.Outputs, b.declaredBy(b.dirtyNode()))
	}
	return out
}

// declaredBy returns the local data that the options of a source or sink name.
func (b *builder) declaredBy(n *node) plugin.NodeAffinity {
	if !n.resolveName(new(conf.Diagnostics)) {
		return plugin.NodeAffinity{}
	}
	var declare plugin.LocalDataFunc
	if f, found := plugin.FindSource(n.name); found && n.kind == "source" {
		declare = f.LocalData
	}
	if f, found := plugin.FindSink(n.name); found && n.kind == "sink" {
		declare = f.LocalData
	}
	if declare == nil || !b.resolveConnection(n) {
		return plugin.NodeAffinity{}
	}
	opts, _ := n.spec().Parse(n.block) // an option with a placeholder is valid only for a table, and does not hide the others
	if opts == nil {
		return plugin.NodeAffinity{}
	}
	return declare(b.common, opts)
}

// FindsConnections reports whether common finds all named connections of a job file.
func FindsConnections(ctx context.Context, file *job.File, common plugin.Job) bool {
	env, problems := ParseEnv(file.Env)
	b := &builder{ctx: ctx, file: file, env: env, common: common, problems: &problems}
	var nodes []*node
	for kind, blocks := range map[string][]*conf.Node{"source": file.Source, "transform": file.Transform, "sink": file.Sink} {
		for i, block := range blocks {
			nodes = append(nodes, readNode(kind, i, block, &problems))
		}
	}
	if env.Dirty.Sink != nil {
		nodes = append(nodes, b.dirtyNode())
	}
	return !slices.ContainsFunc(nodes, func(n *node) bool { return !n.resolveName(&problems) || !b.resolveConnection(n) })
}

// LocalData returns the local data of the plan's plugins. It includes what only a catalog knows, such as the location of a Hive table.
func (p *Plan) LocalData() LocalData {
	var out LocalData
	for _, pipeline := range p.Pipelines {
		out.add(&out.Inputs, pipeline.Source.Source.Traits().NodeBound)
		for _, s := range pipeline.Sinks {
			for _, t := range s.Tables {
				if bound := t.NodeBound; bound != nil {
					out.add(&out.Outputs, bound.NodeBound())
				}
			}
		}
	}
	return out
}
