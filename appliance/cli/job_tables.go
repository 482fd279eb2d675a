package cli

import (
	"fmt"
	"strings"

	"seikan/db/state"
)

// countTables sets how many of the job's tables need a resync.
func (v *jobView) countTables(counts state.TableCounts) {
	v.TablesOutOfSync = counts[state.TableOutOfSync]
	v.TablesFailed = counts[state.TableFailed]
}

// unsyncedTables says how many tables need a resync, such as "2 tables out of sync, 1 table failed", or returns "".
func unsyncedTables(outOfSync, failed int) string {
	var parts []string
	if outOfSync > 0 {
		parts = append(parts, counted(outOfSync, "table")+" out of sync")
	}
	if failed > 0 {
		parts = append(parts, counted(failed, "table")+" failed")
	}
	return strings.Join(parts, ", ")
}

// printTables prints a line for each table, those that need a resync first.
func (v *jobView) printTables(t *terminal) {
	for _, needsResync := range []bool{true, false} {
		for _, table := range v.Tables {
			if table.State.NeedsResync() != needsResync {
				continue
			}
			line := strings.ReplaceAll(string(table.State), "_", " ")
			if needsResync {
				line += " since " + table.Since.Local().Format(boxTime)
			}
			if table.ResyncRequested {
				line += ", resync requested"
			}
			if table.Reason != "" {
				line += ": " + v.render(t, table.Reason)
			}
			fmt.Fprintf(t.out, "  table %s: %s\n", printable(table.Name), withoutControls(line))
		}
	}
}
