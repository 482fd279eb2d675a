package incremental

import (
	"slices"

	"seikan/engine/jobfile/change"
)

// DropState is what has become of a column whose deletion was requested.
type DropState uint8

// The answers of Start.DropState.
const (
	DropPending   DropState = iota // the deletion is listed as a cleanup, or its result is unknown
	DropDone                       // the target lacks the column
	DropAbandoned                  // the deletion was withdrawn, dismissed or canceled, and the target has the column
)

// withDrops returns a track that has forgotten the columns which are dropped, and reports those which will not be.
func (d *decider) withDrops(table change.Table, old track) track {
	if d.DropState == nil {
		return old
	}
	t := old.clone()
	for i, is := range table.Routes {
		was := t.find(is)
		if was == nil {
			continue
		}
		var pending []change.Deletion
		for _, column := range was.Dropping {
			switch d.DropState(table.Name, i, column) {
			case DropPending:
				pending = append(pending, column)
			case DropAbandoned:
				was.Left = append(slices.Clone(was.Left), column)
			}
		}
		was.Dropping = pending
	}
	return t
}

// splitDropping separates the columns whose deletion was requested from the other leftovers of a target.
func (d *decider) splitDropping(was route, all []change.Deletion) (left, dropping []change.Deletion) {
	for _, deletion := range all {
		if deletion.Kind == change.DropColumn && (d.Approval.RequestsInAnyPipeline(deletion) || slices.Contains(was.Dropping, deletion)) {
			dropping = append(dropping, deletion)
		} else {
			left = append(left, deletion)
		}
	}
	return left, dropping
}
