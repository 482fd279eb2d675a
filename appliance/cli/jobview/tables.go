package jobview

import (
	"fmt"
	"strings"

	"seikan/appliance/cli/terminal"
	"seikan/db/state"
)

// CountTables sets how many of the job's tables need a resync.
func (v *Job) CountTables(counts state.TableCounts) {
	v.TablesOutOfSync = counts[state.TableOutOfSync]
	v.TablesFailed = counts[state.TableFailed]
}

// UnsyncedTables says how many tables need a resync, such as "2 tables out of sync, 1 table failed", or returns "".
func UnsyncedTables(outOfSync, failed int) string {
	var parts []string
	if outOfSync > 0 {
		parts = append(parts, terminal.Counted(outOfSync, "table")+" out of sync")
	}
	if failed > 0 {
		parts = append(parts, terminal.Counted(failed, "table")+" failed")
	}
	return strings.Join(parts, ", ")
}

// printTables prints a line for each table, those that need a resync first.
func (v *Job) printTables(t *terminal.Terminal) {
	for _, needsResync := range []bool{true, false} {
		for _, table := range v.Tables {
			if table.State.NeedsResync() != needsResync {
				continue
			}
			line := strings.ReplaceAll(string(table.State), "_", " ")
			if needsResync {
				line += " since " + table.Since.Local().Format(terminal.TimeLayout)
			}
			if table.ResyncRequested {
				line += ", resync requested"
			}
			if table.Reason != "" {
				line += ": " + v.render(t, table.Reason)
			}
			fmt.Fprintf(t.Out, "  table %s: %s\n", terminal.Printable(table.Name), terminal.WithoutControls(line))
		}
	}
}
