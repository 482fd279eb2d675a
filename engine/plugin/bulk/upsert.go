package bulk

import (
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Upserts reports whether inserts replace the row with their key. key is the sink's option for that. mayChange says that the source may
// update and delete rows, which makes upserts the default unless the sink gets a history of these changes.
func Upserts(job plugin.Job, table string, opts *option.Values, key string, mayChange bool) bool {
	if opts.Bool(key) {
		return true
	}
	if !mayChange {
		return false
	}
	warn := func(message string) {
		if job.Log != nil {
			job.Log.Warn(message, "table", table)
		}
	}
	const collapses = "each change replaces the earlier ones of its row, "
	switch {
	case !job.Upgraded("0.3.0"):
		if job.History || opts.Given(key) {
			warn(collapses + "because " + key + " = false needs all nodes of the cluster to be upgraded")
		}
		return true
	case opts.Given(key):
		if !job.History && job.Previous == nil {
			warn("with " + key + " = false, rows that are read again may be duplicated, and tables cannot be resynced; remove the option to replace them")
		}
		return false
	case job.History && job.OldDefaults:
		warn(collapses + "as when the job began with an earlier release; to append them all, restore the job with " + key + " = false")
		return true
	}
	return !job.History
}
