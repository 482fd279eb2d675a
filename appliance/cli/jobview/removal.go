package jobview

import (
	"fmt"

	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// PrintSlots says of each replication slot of a removed job whether it was dropped, and warns if not.
func PrintSlots(t *terminal.Terminal, removal savedjob.Removal) {
	for _, slot := range removal.Slots {
		label := "warning:"
		if slot.Dropped {
			label = "note:"
		}
		fmt.Fprintln(t.Err, label, terminal.WithoutControls(slot.String()))
	}
}

// IsRemoved reports whether the last run of a job of this machine is the one that state.Jobs.Abandon has added, which has no report.
func IsRemoved(j state.Job) bool {
	return j.Status == state.Canceled && j.Started.IsZero() && j.RunNo > 1
}

// ToRemove precedes the command that removes a stopped job.
const ToRemove = "To end the job for good: "

// HowToRemove says how to end a stopped job of this machine, whose file is not known.
func HowToRemove(id string) string { return ToRemove + "seikan jobs remove " + id }

// WithRemoval adds HowToRemove to a result of plugin.Releaser.Retained.
func WithRemoval(retained, id string) string {
	if retained == "" {
		return ""
	}
	return retained + ". " + HowToRemove(id)
}
