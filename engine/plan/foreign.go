package plan

import (
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin"
)

// ForeignPlugin is a source or sink of a job file that is not native: it is hosted, or unknown to this process.
type ForeignPlugin struct {
	Kind, Name string
	Pos        conf.Pos
}

// ForeignPlugins lists those of a job file, including dirty.sink. It reads the names as Build does, so permissions can rest on it.
func ForeignPlugins(file *job.File) (out []ForeignPlugin) {
	env, problems := ParseEnv(file.Env) // Build reports the problems
	add := func(n *node) {
		isNative := n.resolveName(&problems) && plugin.FindHosted(n.kind, n.name) == nil
		if n.name != "" && !isNative {
			out = append(out, ForeignPlugin{Kind: n.kind, Name: n.name, Pos: n.at})
		}
	}
	for i, block := range file.Source {
		add(readNode("source", i, block, &problems))
	}
	for i, block := range file.Sink {
		add(readNode("sink", i, block, &problems))
	}
	if env.Dirty.Sink != nil {
		add((&builder{env: env, problems: &problems}).dirtyNode())
	}
	return out
}
