package api

import (
	"slices"
	"strings"

	"seikan/engine/manage/savedjob"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
)

// vertexName returns Vertex.Name. A vertex keeps its plugin's name if that and its tables fit several systems.
func vertexName(v master.DagVertex, flows []plan.Flow) string {
	if len(v.TablePaths) == 0 { // a transform
		return v.Plugin()
	}
	own := slices.DeleteFunc(slices.Clone(flows), func(f plan.Flow) bool { return !isEndOf(v, f) })
	systems := savedjob.SystemsOfFlows(own)
	side := systems.Targets
	if v.Type == "source" {
		side = systems.Sources
	}
	if len(side) != 1 {
		return v.Plugin()
	}
	return side[0].Name
}

// isEndOf reports whether a flow has the plugin and the first table of a source or sink.
func isEndOf(v master.DagVertex, f plan.Flow) bool {
	if v.Type == "source" {
		reads := func(r plan.Route) bool { return r.Read == v.TablePaths[0] }
		return strings.EqualFold(f.From.Plugin, v.Plugin()) && slices.ContainsFunc(f.Routes, reads)
	}
	writes := func(r plan.Route) bool { return strings.TrimSpace(r.Wrote) == v.TablePaths[0] }
	return strings.EqualFold(f.To.Plugin, v.Plugin()) && slices.ContainsFunc(f.Routes, writes)
}
