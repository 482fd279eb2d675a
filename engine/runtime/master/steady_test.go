package master

import (
	"maps"
	"reflect"
	"slices"

	"seikan/db/state"
)

// withoutSteadyDiffers reports whether a step without the steady jobs would decide anything else than the full one.
func withoutSteadyDiffers(all Snapshot, actions []Action) bool {
	known := map[string]*knownJob{}
	for _, j := range all.Jobs {
		known[j.Job.ID] = &knownJob{row: &state.LiveJob{}}
	}
	actions = slices.DeleteFunc(slices.Clone(actions), isOfFullStep)
	steady, others := splitSteady(all, actions, known)
	others.omitted, others.reserved = steady.has, steady.reserved
	return len(steady.rows) > 0 && (!reflect.DeepEqual(slices.DeleteFunc(append([]Action{}, Decide(others)...), isOfFullStep), actions) || !maps.Equal(newDecider(others).usageByNode(), newDecider(all).usageByNode()))
}

func isOfFullStep(a Action) bool {
	switch a.(type) {
	case Rebalance, AbandonMove:
		return true
	}
	return false
}
