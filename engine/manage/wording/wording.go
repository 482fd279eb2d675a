// Package wording words the engine's messages in the terms of each front end.
//
// Start with [Reader]. Log files and the REST API never use this package.
package wording

import (
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plan"
)

// Connected describes a vertex by its named connection, such as "the target warehouse". It returns nil if that is unknown.
func Connected(name string, flows []plan.Flow) *advice.Message {
	v, ok := parseVertex(name)
	if !ok {
		return nil
	}
	if systems := v.systems(flows); len(systems) == 1 && systems[0].Connection != "" {
		return advice.New(byConnection[v.kind], advice.Plain(systems[0].Connection))
	}
	return nil
}

// ConnectedSide is Connected for the side and the connection of a failure's cause.
func ConnectedSide(side, connection string) *advice.Message {
	if side == cause.Source {
		return advice.New(byConnection["Source"], advice.Plain(connection))
	}
	return advice.New(byConnection["Sink"], advice.Plain(connection))
}

// vertexName matches the names that package plan gives to vertices. That of a sink ends with MultiTableSink or with its input table.
var vertexName = lazyregexp.New(`(Source|Transform)\[(\d+)\]-(\w+(?:-\w+)*)|` +
	`(Sink)\[(\d+)\]-(\w+)(?:-[\pL\pN_$-]+(?:\.[\pL\pN_$-]+)*)?|` +
	`(Dirty)()-(\w+)-[\pL\pN_$-]+(?:\.[\pL\pN_$-]+)*`)

// vertex is a source, transform or sink of a job.
type vertex struct {
	kind   string // Source, Transform, Sink or Dirty
	index  int    // among the blocks of its kind, from 0
	plugin string
}

// parseVertex returns the first vertex that a text names.
func parseVertex(text string) (vertex, bool) {
	groups := vertexName.FindStringSubmatch(text)
	if groups == nil {
		return vertex{}, false
	}
	parts := groups[1:]
	for parts[0] == "" { // each alternative of the pattern has three groups
		parts = parts[3:]
	}
	index, _ := strconv.Atoi(parts[1]) // 0 for the sink of rejected rows, which has none
	return vertex{kind: parts[0], index: index, plugin: parts[2]}, true
}

// isVertex reports whether a part of a message is the name of a vertex: by its type, or as an argument that is nothing but such a name.
func isVertex(part *advice.Message) bool {
	if part.Kind == advice.KindUntyped || part.Kind == advice.KindPlain {
		return strings.Contains(part.Text, "-") && vertexName.FindString(part.Text) == part.Text
	}
	return part.Kind == advice.KindVertex
}

// NeedsFlows reports whether rendering a message needs Names.Flows.
func NeedsFlows(m *advice.Message) bool { return m.Find(isVertex) != nil }

// systems returns the systems that the job reads or writes with the plugin of the vertex.
func (v vertex) systems(flows []plan.Flow) (out []plan.System) {
	for _, flow := range flows {
		system := map[string]plan.System{"Source": flow.From, "Sink": flow.To}[v.kind]
		if strings.EqualFold(system.Plugin, v.plugin) && !slices.Contains(out, system) {
			out = append(out, system)
		}
	}
	return out
}

// describe names the vertex by its connection if only one is possible, and otherwise by its plugin and its place in the job file.
func (v vertex) describe(flows []plan.Flow) *advice.Message {
	if v.kind == "Dirty" {
		return advice.New("the target for rejected rows")
	}
	systems := v.systems(flows)
	switch {
	case len(systems) == 1 && systems[0].Connection != "":
		return advice.New(byConnection[v.kind], systems[0].Connection)
	case len(systems) > 1 || v.index > 0:
		return advice.New(byPosition[v.kind], v.index+1, v.plugin)
	}
	return advice.New(byPlugin[v.kind], v.plugin)
}

// Each phrase is written out, because translations are found by format.
var (
	byConnection = map[string]string{"Source": "the source %s", "Sink": "the target %s"}
	byPlugin     = map[string]string{"Source": "the %s source", "Transform": "the %s transform", "Sink": "the %s target"}
	byPosition   = map[string]string{"Source": "source %d (%s)", "Transform": "transform %d (%s)", "Sink": "target %d (%s)"}
)
