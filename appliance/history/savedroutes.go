package history

import (
	"context"
	"encoding/json"
	"slices"

	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/plan"
)

// savedVersions has the current version of each saved job, by name.
type savedVersions map[string]state.JobVersion

// changedRoutes returns views.Batch.SavedRoutes for the saved jobs whose version is not the copied one, and the versions after that.
func changedRoutes(ctx context.Context, jobs *state.Jobs, all []state.JobVersion, copied savedVersions) (map[string][]views.Route, savedVersions, error) {
	current := savedVersions{}
	var changed []string
	for _, v := range all { // the newest first
		if _, isSeen := current[v.Name]; isSeen {
			continue
		}
		current[v.Name] = v
		if copied[v.Name] != v {
			changed = append(changed, v.Name)
		}
	}
	routes := map[string][]views.Route{}
	for names := range slices.Chunk(changed, atOnce) {
		stored, err := jobs.SavedFlows(ctx, names)
		if err != nil {
			return nil, nil, err
		}
		for _, name := range names {
			var flows []plan.Flow
			_ = json.Unmarshal([]byte(stored[name]), &flows) // a version that was not planned has none
			routes[name] = routesOf(flows)
		}
	}
	return routes, current, nil
}
