package conventions

import (
	"go/ast"
	"slices"
	"testing"
)

// startGatherers are the files that may ask feed.Decide. Each gathers facts and carries out the outcome.
var startGatherers = []string{
	"appliance/cli/runcmd/last.go",
	"engine/manage/jobs/plan.go",
	"engine/manage/schedule/decide.go",
	"engine/manage/submit/claim.go",
	"engine/plugin/incremental/feeds.go",
	"engine/plugin/incremental/lost.go",
	"engine/plugin/incremental/reloaded.go",
	"engine/plugin/incremental/verdict.go",
	"engine/runtime/hazard/decide.go",
	"engine/runtime/hazard/decide_feeds.go",
	"engine/runtime/hazard/record.go",
	"engine/runtime/revision/period.go",
	"engine/runtime/task/resume.go",
}

// TestP17ConnectorsAndCommandsDoNotDecideStarts keeps a new situation from getting a decision of its own.
func TestP17ConnectorsAndCommandsDoNotDecideStarts(t *testing.T) {
	t.Parallel()
	var found []string
	for _, source := range sources(t) {
		for node := range ast.Preorder(source.syntax) {
			if !source.isTest() && memberOf(node, "feed") == "Decide" {
				found = append(found, source.path)
			}
		}
	}
	slices.Sort(found)
	if found = slices.Compact(found); !slices.Equal(found, startGatherers) {
		t.Errorf("add a fact to feed.Facts where the others are gathered; these files ask feed.Decide:\n%q", found)
	}
}
