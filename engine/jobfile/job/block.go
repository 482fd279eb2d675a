package job

import (
	"fmt"

	"seikan/engine/jobfile/conf"
)

// Block is a plugin's place in a job file: the Nth of a section, counted from 0.
type Block struct {
	Section string // source, transform or sink
	N       int
}

// only finds one plugin of a file that may be unfinished. Of the other plugins in the section, it keeps the names alone.
func (f *File) only(at Block, opts Options, problems *conf.Diagnostics) {
	f.Env = &conf.Node{Kind: conf.Object, Pos: f.Root.Pos}
	if env := f.Root.Get("env"); env != nil && env.Value.Kind == conf.Object {
		f.Env = env.Value // it may say how secrets are encrypted
	}
	var all []*conf.Node
	if e := f.Root.Get(at.Section); e != nil && e.Value.Kind == conf.List {
		all = e.Value.Items
	}
	if at.N < 0 || at.N >= len(all) {
		problems.Add(conf.Diagnostic{Code: codeSection, Pos: f.Root.Pos, Message: fmt.Sprintf("the job has no %s number %d", at.Section, at.N+1)})
		return
	}
	checkPlugin(at.Section, all[at.N], problems)
	if len(*problems) > 0 {
		return
	}
	blocks := make([]*conf.Node, len(all))
	for i, block := range all {
		blocks[i] = &conf.Node{Kind: conf.Object, Pos: block.Pos}
		name := block.Get(pluginName)
		if name == nil {
			continue
		}
		if i == at.N && opts.Specs != nil {
			if spec := opts.Specs(at.Section, name.Value.Text); spec != nil {
				blocks[i] = spec.Pick(block)
			}
		}
		blocks[i].Fields = append([]*conf.Field{name}, blocks[i].Fields...)
	}
	switch at.Section {
	case "source":
		f.Source = blocks
	case "transform":
		f.Transform = blocks
	case "sink":
		f.Sink = blocks
	}
}
