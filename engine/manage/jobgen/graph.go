package jobgen

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
)

// The keys that connect blocks, each before its former name.
var (
	inputKeys  = []string{"plugin_input", "source_table_name"}
	outputKeys = []string{"plugin_output", "result_table_name"}
	edgeKeys   = slices.Concat(inputKeys, outputKeys)
)

// ownOptions returns the options of a block without its plugin's name and its edges.
func ownOptions(block *conf.Node) *conf.Node { return without(without(block, edgeKeys...), nameKey) }

// graph is the blocks of a job file with one source, in which each other block has one input.
type graph struct {
	source, sink      *conf.Node // sink is the first of sinks
	transforms, sinks []*conf.Node
	parent            map[*conf.Node]*conf.Node
}

func readGraph(root *conf.Node) (graph, error) {
	sources := itemsOf(root, "source")
	g := graph{transforms: slices.Clone(itemsOf(root, "transform")), sinks: itemsOf(root, "sink")}
	unnamed := func(block *conf.Node) bool { return textOf(block, nameKey) == "" }
	switch {
	case len(sources) == 0 || len(g.sinks) == 0 || slices.ContainsFunc(slices.Concat(sources, g.consumers()), unnamed):
		return g, errIncomplete
	case len(sources) > 1:
		return g, errors.New("the job has several sources")
	}
	g.source = sources[0]
	g.sink = g.sinks[0]
	g.parent = map[*conf.Node]*conf.Node{}
	producers := g.producers()
	for i, block := range g.consumers() {
		if !g.isLinear() {
			input := edgeOf(block, inputKeys)
			i = slices.IndexFunc(producers, func(p *conf.Node) bool { return input != "" && edgeOf(p, outputKeys) == input })
		}
		if i < 0 {
			return g, advice.Errorf("the %s block does not have exactly one input", textOf(block, nameKey))
		}
		g.parent[block] = producers[i]
	}
	return g, nil
}

func (g graph) producers() []*conf.Node { return append([]*conf.Node{g.source}, g.transforms...) }

func (g graph) consumers() []*conf.Node { return slices.Concat(g.transforms, g.sinks) }

// isLinear reports whether the planner connects the blocks in their order, whatever their edges are called.
func (g graph) isLinear() bool { return len(g.transforms) <= 1 && len(g.sinks) == 1 }

// edgeField returns the option of a block that has one of some keys, or nil.
func edgeField(block *conf.Node, keys []string) *conf.Field {
	return cmp.Or(block.Get(keys[0]), block.Get(keys[1]))
}

// edgeOf returns the name of a block's only input or output, or "".
func edgeOf(block *conf.Node, keys []string) string {
	switch f := edgeField(block, keys); {
	case f == nil:
		return ""
	case len(f.Value.Items) == 1:
		return f.Value.Items[0].Text
	default:
		return f.Value.Text
	}
}

func (g graph) children(parent *conf.Node) []*conf.Node {
	return slices.DeleteFunc(g.consumers(), func(block *conf.Node) bool { return g.parent[block] != parent })
}

// trunk returns the transforms through which the rows pass before they part for several blocks, in that order.
func (g graph) trunk() (blocks []*conf.Node) {
	for next := g.children(g.source); len(next) == 1 && slices.Contains(g.transforms, next[0]); next = g.children(next[0]) {
		blocks = append(blocks, next[0])
	}
	return blocks
}

// insert adds a transform behind a block.
func (g *graph) insert(block, behind *conf.Node) {
	for _, child := range g.children(behind) {
		g.parent[child] = block
	}
	g.parent[block] = behind
	g.transforms = slices.Insert(g.transforms, slices.Index(g.transforms, behind)+1, block)
}

// remove takes a transform out.
func (g *graph) remove(block *conf.Node) {
	for _, child := range g.children(block) {
		g.parent[child] = g.parent[block]
	}
	g.transforms = slices.DeleteFunc(g.transforms, func(other *conf.Node) bool { return other == block })
}

// nameEdges sets the options that connect each block to its parent. Outputs keep their names; new ones begin with stem.
func (g graph) nameEdges(stem string) {
	if g.isLinear() && edgeOf(g.source, outputKeys) == "" {
		return
	}
	taken := map[string]bool{}
	for _, block := range g.producers() {
		taken[edgeOf(block, outputKeys)] = true
	}
	for _, block := range g.consumers() {
		output := edgeOf(g.parent[block], outputKeys)
		if output == "" {
			output = stem
			for n := 1; taken[output]; n++ {
				output = fmt.Sprintf("%s_%d", stem, n)
			}
			taken[output] = true
			g.parent[block].Put(outputKeys[0], output)
		}
		switch f := edgeField(block, inputKeys); {
		case f == nil:
			block.Put(inputKeys[0], output)
		case edgeOf(block, inputKeys) != output:
			block.Put(f.Key, output)
		}
	}
}
