package conventions

import (
	"go/ast"
	"strings"
	"testing"
)

// TestOnlyTheJobServicePlans keeps checks, runs and comparisons from planning a job in different ways.
func TestOnlyTheJobServicePlans(t *testing.T) {
	t.Parallel()
	for _, source := range sources(t) {
		folder := source.folder()
		if source.isTest() || strings.HasSuffix(folder, "test") || within(folder, "appliance/testbed", "engine/manage/jobs") {
			continue
		}
		isAbovePlan := layerOf(folder) > layerOf("engine/plan") // a plugin may pass an empty job to its own functions
		for node := range ast.Preorder(source.syntax) {
			if memberOf(node, "plan") == "Build" {
				t.Errorf("%s: plan with jobs.Service; a package below it takes a function", source.at(node))
			}
			if isAbovePlan && makesPluginJob(node) {
				t.Errorf("%s: get the plugin.Job from jobs.Host.Plugins", source.at(node))
			}
		}
	}
}

func makesPluginJob(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CompositeLit:
		return memberOf(node.Type, "plugin") == "Job"
	case *ast.ValueSpec:
		return memberOf(node.Type, "plugin") == "Job"
	}
	return false
}
