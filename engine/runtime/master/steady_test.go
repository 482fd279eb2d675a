package master

import (
	"maps"
	"reflect"

	"seikan/db/state"
)

// withoutSteadyDiffers reports whether a step without the steady jobs would decide anything else than the full one.
func withoutSteadyDiffers(all Snapshot, actions []Action) bool {
	known := map[string]*knownJob{}
	for _, j := range all.Jobs {
		known[j.Job.ID] = &knownJob{row: &state.LiveJob{}}
	}
	steady, others := splitSteady(all, actions, known)
	others.omitted, others.reserved = steady.has, steady.reserved
	return len(steady.rows) > 0 && (!reflect.DeepEqual(Decide(others), actions) || !maps.Equal(newDecider(others).usedSlots(), newDecider(all).usedSlots()))
}
