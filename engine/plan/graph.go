package plan

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
)

// node is a plugin block of the job file while the graph is built.
type node struct {
	kind        string // source, transform, sink
	index       int    // position in its list
	name        string // plugin_name as registered
	block       *conf.Node
	written     *conf.Node // block without the options of a named connection
	connection  string     // the named one
	inputs      []string
	output      string
	at          conf.Pos // of the block
	inPos       conf.Pos
	outPos      conf.Pos
	parallelism int                      // parallelism option, 0 when absent
	implied     *plugin.TransformFactory // of a transform that the job file does not have
	parents     []*node
	children    []*node // set by wire, like parents
}

func (n *node) title() string { return n.kind + "(" + n.name + ")" }

var wiring = &option.Spec{Name: "wiring", Options: []option.Option{
	{Key: "plugin_name", Type: option.String},
	{Key: "plugin_output", Type: option.String, Aliases: []string{"result_table_name"}},
	{Key: "plugin_input", Type: option.List, Aliases: []string{"source_table_name"}},
	{Key: "parallelism", Type: option.Int},
}}

// readNode reads the keys that connect a block to others.
func readNode(kind string, index int, block *conf.Node, problems *conf.Diagnostics) *node {
	o, ps := wiring.Parse(block)
	for _, p := range ps {
		if !p.Warning {
			problems.Add(p)
		}
	}
	n := &node{kind: kind, index: index, block: block, at: block.Pos, name: o.String("plugin_name"),
		output: o.String("plugin_output"), inputs: o.List("plugin_input"), parallelism: int(o.Int("parallelism")),
		inPos: o.ValuePos("plugin_input"), outPos: o.ValuePos("plugin_output")}
	if f := block.Get("plugin_name"); f != nil {
		n.at = f.KeyPos
	} else if n.name == "" {
		problems.Add(conf.Diagnostic{Code: "CFG-080", Pos: block.Pos, Label: "expected Name { … }"}.
			Saying("a %s block without plugin_name", advice.Text(kind)))
	}
	return n
}

// transformFactory returns the factory of a transform.
func (n *node) transformFactory() (f *plugin.TransformFactory, found bool) {
	if n.implied != nil {
		return n.implied, true
	}
	return plugin.FindTransform(n.name)
}

// spec returns the spec of the node's plugin, or nil if there is none.
func (n *node) spec() *option.Spec { return plugin.FindSpec(n.kind, n.name) }

// resolveName replaces the plugin's name with its registered spelling. It returns false if there is no such plugin.
func (n *node) resolveName(problems *conf.Diagnostics) bool {
	spec := n.spec()
	if spec != nil {
		n.name = spec.Name
		return true
	}
	if n.name == "" {
		return false
	}
	if err := plugin.WhyNotHosted(n.kind, n.name); err != nil {
		problems.Add(conf.Diagnostic{Code: "CFG-081", Pos: n.at}.Saying("%s", advice.Of(err)))
		return false
	}
	if missing, ok := catalog.Missing(n.kind, n.name); ok {
		problems.Add(conf.Diagnostic{Code: "CFG-081", Pos: n.at, Label: missing.Availability(), Help: missing.Instead}.
			Saying("the %s %s is not supported", advice.Text(n.kind), missing.Name))
		return false
	}
	problems.Add(conf.Diagnostic{Code: "CFG-081", Pos: n.at, Help: listConnectors}.
		Saying("there is no %s called %q", advice.Text(n.kind), n.name).Labeled("%s", n.suggestion()))
	return false
}

var listConnectors = advice.Define("%s", advice.New("seikan connectors lists what this build has").For(advice.Console, ""))

// suggestion says what a block with an unknown plugin name may have meant. The message may be empty.
func (n *node) suggestion() *advice.Message {
	label := advice.Text("")
	var names []string
	for _, s := range plugin.Specs(n.kind) {
		names = append(names, s.Name)
	}
	if near := option.Nearest(n.name, names); near != "" {
		return advice.New("did you mean %q?", near)
	}
	for _, other := range []string{"source", "transform", "sink"} {
		for _, s := range plugin.Specs(other) {
			if other != n.kind && strings.EqualFold(s.Name, n.name) {
				label = advice.New("this build has it as a %s only", advice.Text(other))
			}
		}
	}
	return label
}

// wire connects the nodes by name, following the rules for simple and complex graphs. It returns the transforms in
// topological order.
func wire(sources, transforms, sinks []*node, problems *conf.Diagnostics) []*node {
	if len(sources) == 1 && len(transforms) <= 1 && len(sinks) == 1 {
		last := sources[0]
		for _, t := range transforms {
			addEdge(last, t)
			last = t
		}
		addEdge(last, sinks[0])
		return transforms
	}
	producers := producersOf(slices.Concat(sources, transforms), problems)
	for _, n := range slices.Concat(transforms, sinks) {
		connectInputs(n, producers, problems)
	}
	for _, n := range slices.Concat(sources, transforms) {
		if n.output != "" && producers[n.output] == n && len(n.children) == 0 {
			problems.Add(conf.Diagnostic{Code: "CFG-086", Pos: n.outPos, Label: "no transform or sink reads it"}.
				Saying("this table(%s) belonging to %s is not used.", n.output, n.title()))
		}
	}
	return sortTransforms(transforms, problems)
}

// producersOf returns nodes by their plugin_output.
func producersOf(nodes []*node, problems *conf.Diagnostics) map[string]*node {
	producers := map[string]*node{}
	for _, n := range nodes {
		if n.output == "" {
			problems.Add(conf.Diagnostic{Code: "CFG-082", Pos: n.at,
				Label: "a job with more than one source, transform or sink names every edge"}.
				Saying("The %s is not configured with 'plugin_output' (result_table_name) option", n.title()))
			continue
		}
		if other := producers[n.output]; other != nil {
			problems.Add(conf.Diagnostic{Code: "CFG-083", Pos: n.outPos}.
				Saying("The value of the 'plugin_output' (result_table_name) option of the (%s and %s) plugins is both "+
					"'%s', and they must be different.", other.name, n.name, n.output))
			continue
		}
		producers[n.output] = n
	}
	return producers
}

// connectInputs connects a node to the producers that its plugin_input names.
func connectInputs(n *node, producers map[string]*node, problems *conf.Diagnostics) {
	if len(n.inputs) == 0 {
		problems.Add(conf.Diagnostic{Code: "CFG-084", Pos: n.at}.
			Saying("The %s is not configured with 'plugin_input' (source_table_name) option", n.title()))
	}
	for _, in := range n.inputs {
		from := producers[in]
		if from == nil {
			p := conf.Diagnostic{Code: "CFG-085", Pos: n.inPos}.
				Saying("The 'plugin_input' (source_table_name) option configured in [%s] is incorrect, and the "+
					"source/transform[%s] is not found.", n.name, in)
			if near := option.Nearest(in, slices.Sorted(maps.Keys(producers))); near != "" {
				p = p.Labeled("did you mean %q?", near)
			}
			problems.Add(p)
			continue
		}
		if !slices.Contains(n.parents, from) {
			addEdge(from, n)
		}
	}
}

func addEdge(from, to *node) {
	from.children = append(from.children, to)
	to.parents = append(to.parents, from)
}

// sortTransforms returns the transforms in topological order, and reports those that a cycle leaves out.
func sortTransforms(transforms []*node, problems *conf.Diagnostics) []*node {
	done := map[*node]bool{}
	var order []*node
	for len(order) < len(transforms) {
		before := len(order)
		for _, t := range transforms {
			ready := !done[t]
			for _, p := range t.parents {
				ready = ready && (p.kind == "source" || done[p])
			}
			if ready {
				done[t] = true
				order = append(order, t)
			}
		}
		if len(order) == before {
			for _, t := range transforms {
				if !done[t] {
					problems.Add(conf.Diagnostic{Code: "CFG-087", Pos: t.inPos, Label: "a cycle"}.
						Saying("the transform(%s) indirectly reads its own output", t.name))
				}
			}
			return order
		}
	}
	return order
}

// insertBehind puts a transform between n and some of the nodes that read it.
func (n *node) insertBehind(transform node, moves func(child *node) bool) *node {
	added := &transform
	added.parents, added.children = []*node{n}, nil
	children := n.children
	n.children = []*node{added}
	for _, child := range children {
		if !moves(child) {
			n.children = append(n.children, child)
			continue
		}
		child.parents = slices.Clone(child.parents)
		child.parents[slices.Index(child.parents, n)] = added
		added.children = append(added.children, child)
	}
	return added
}
