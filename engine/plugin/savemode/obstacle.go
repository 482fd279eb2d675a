package savemode

import (
	"context"
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// ReplaceFacts decide whether a run that replaces the data of a target can load beside it.
type ReplaceFacts struct {
	Switches  bool // the connector has a StagingTarget
	Streaming bool // the job never ends
	Captured  bool // the source is a change stream
	Consumed  bool // the source forgets the rows of each checkpoint
	OldNodes  bool // a node of the cluster knows nothing of staging tables
	// Planned is the obstacle that the planner has found, such as another pipeline with the same target.
	Planned plugin.Obstacle
}

// Obstacle returns why the run must delete first, whatever the state of the target. If there is none, the
// StagingTarget decides.
func (f ReplaceFacts) Obstacle() plugin.Obstacle {
	switch {
	case !f.Switches:
		return plugin.Obstacle{Reason: "this sink cannot switch to a staging table", Remedy: plugin.ReplaceByHand}
	case f.Streaming:
		return plugin.Obstacle{Reason: "a streaming job has no end at which to switch", Remedy: plugin.ReplaceByHand}
	case f.Captured:
		return plugin.Obstacle{Reason: "a change stream may alter the target while it is loaded", Remedy: plugin.ReplaceByHand}
	case f.Consumed:
		return plugin.Obstacle{Reason: "the source cannot deliver the rows of a discarded load again", Remedy: plugin.ReplaceByHand}
	case f.OldNodes:
		return plugin.Obstacle{Reason: "a node of the cluster is older than 0.3.0", Remedy: "upgrade all nodes"}
	}
	return f.Planned
}

// CustomSQLObstacle prevents staging for a target that is recreated and then changed by custom_sql.
var CustomSQLObstacle = plugin.Obstacle{Reason: "custom_sql runs on the new table", Remedy: "set another data_save_mode"}

// RecreateObstacle is that of a sink whose first commit replaces the rows, but not the definition.
var RecreateObstacle = plugin.Obstacle{
	Reason: "schema_save_mode = " + Recreate + " drops the table",
	Remedy: advice.Define("%s instead", advice.Do(advice.Replace, "set data_save_mode = DROP_DATA")),
}

// SwitchTerms are the terms of plugin.KeepsOld for a sink with a StagingTarget.
var SwitchTerms = plugin.KeptOnly("unless `seikan check` says that the job deletes first")

// FirstCommitTerms are those for a sink whose first commit replaces the rows.
var FirstCommitTerms = plugin.KeptOnly("with `data_save_mode = " + DropData + "`, until the first checkpoint")

// obstacle returns why the target cannot be switched in its present state.
func (g *stager) obstacle(ctx context.Context, recreate bool) (plugin.Obstacle, error) {
	obstacle, err := g.target.Obstacle(ctx, recreate)
	if retry.IsPermanent(err) { // deleting first needs none of these checks
		reason := fmt.Sprintf("the server refuses a check that must precede a switch (%v)", err)
		return plugin.Obstacle{Reason: reason, Remedy: plugin.ReplaceByHand}, nil
	}
	return obstacle, err
}
