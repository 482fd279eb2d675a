package runcmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/foundation/report"
)

// Ending has the facts for the last line of copy and run.
type Ending struct {
	status        state.Status
	report        *report.Report // nil if it is unknown
	target        string         // the argument of a copy, or ""
	took          time.Duration
	resumed       bool // the report includes earlier runs, and took does not
	followed      bool // a copy has followed changes
	upserts       bool // all sinks of a batch job replace rows by their keys
	failedTables  int
	UnequalTables int      // found by a comparison after the run
	redirected    bool     // scripts may read the line, so it keeps the words of 0.3.0
	fileSinks     []string // the report.Table.Sink of files, which are complete once they are committed
}

// String returns the line. It claims only what was checked.
func (e Ending) String() string {
	took := terminal.Elapsed(e.took)
	switch {
	case e.status == state.Canceled:
		return "Canceled after " + took + ". Committed rows stay in the target."
	case e.status == state.SavepointDone:
		return "Stopped with a savepoint after " + took + "."
	case e.report == nil:
		return "Finished in " + took + ". The run has no report."
	}
	var written int64
	for _, t := range e.report.Tables {
		written += t.Written
	}
	rows := terminal.Quantity(written, "row")
	if e.followed && written != 1 {
		rows = terminal.Grouped(written) + " rows and changes"
	}
	if !e.redirected && slices.ContainsFunc(e.report.Differences, isLimit) {
		rows = "the first " + strings.TrimPrefix(rows, "1 ")
	}
	if e.report.TablesOmitted > 0 {
		rows = "at least " + rows
	}
	did := "Wrote " + rows + " to " + e.targets()
	if terminal.HandsOver(e.report.Hosted) {
		did = "Handed over " + rows + " to " + e.targets()
	}
	if e.target != "" {
		did = "Copied " + rows + " to " + e.targets()
	}
	if e.target != "" && e.tables() > 1 && !e.redirected {
		did = "Copied " + rows + " in " + terminal.Quantity(e.tables(), "table") + " to " + e.target
	}
	if e.updatedExisting() {
		did = "Upserted " + rows + " into " + e.targets()
	}
	if e.resumed {
		return strings.TrimSpace(did + "; the resumed run took " + took + ". " + e.verdict())
	}
	return strings.TrimSpace(did + " in " + took + ". " + e.verdict())
}

// updatedExisting reports whether the run upserted into tables that may have other rows, so that their counts were not compared.
func (e Ending) updatedExisting() bool {
	isOther := func(t report.Table) bool {
		isCounted := t.Comparison == report.CountsMatch || t.Comparison == report.CountsDiffer
		return isCounted || t.Deleted > 0 || slices.Contains(e.fileSinks, t.Sink)
	}
	return e.upserts && !e.redirected && len(e.report.Tables) > 0 && !slices.ContainsFunc(e.report.Tables, isOther)
}

// isLimit reports whether a difference of a report is a limit that has cut the source.
func isLimit(d report.Difference) bool {
	return d.Origin == report.Chosen && d.Code == report.InputSkipped
}

func (e Ending) tables() int64 { return int64(len(e.report.Tables) + e.report.TablesOmitted) }

// targets names the targets, or counts them if they are many.
func (e Ending) targets() string {
	tables := e.tables()
	switch {
	case e.target != "" && tables > 1:
		return terminal.Quantity(tables, "table") + " of " + e.target
	case e.target != "":
		return e.target
	case tables == 0 || tables > 2:
		return terminal.Quantity(tables, "table")
	}
	var names []string
	for _, t := range e.report.Tables {
		names = append(names, terminal.Printable(terminal.TargetOf(t)))
	}
	if len(slices.Compact(slices.Clone(names))) < len(names) {
		return terminal.Quantity(tables, "table")
	}
	return strings.Join(names, " and ")
}

// verdict counts what went wrong, or says how far the targets were compared.
func (e Ending) verdict() string {
	var rejected, differing int64
	uncounted := int64(e.report.TablesOmitted)
	for _, t := range e.report.Tables {
		switch t.Comparison {
		case report.CountsMatch:
		case report.CountsDiffer:
			differing++
		default:
			uncounted++
		}
	}
	shown := e.report.Differences
	if !e.redirected {
		shown = report.Warnings(shown)
	}
	differences := int64(len(shown))
	for _, d := range shown { // a table has its rejected rows once for each sink
		if d.Code == report.RowsRejected {
			rejected += d.Count
			if !e.redirected {
				differences--
			}
		}
	}
	var problems []string
	if e.failedTables > 0 {
		problems = append(problems, terminal.Quantity(int64(e.failedTables), "table")+" failed")
	}
	if e.UnequalTables > 0 {
		problems = append(problems, terminal.Quantity(int64(e.UnequalTables), "table")+" with differing rows")
	}
	if rejected > 0 {
		problems = append(problems, terminal.Quantity(rejected, "row")+" rejected")
	}
	if differing > 0 {
		problems = append(problems, terminal.Quantity(differing, "table")+" with another row count")
	}
	if differences > 0 {
		problems = append(problems, terminal.Quantity(differences, "difference"))
	}
	tables := e.tables()
	switch {
	case len(problems) > 0 && (e.redirected || differing > 0):
		return strings.Join(problems, ", ") + "."
	case len(problems) > 0:
		return strings.Join(problems, ", ") + ". " + e.checked(tables-uncounted, "Row counts match what was written")
	case !e.redirected:
		return e.checked(tables-uncounted, "Row counts match")
	case uncounted == 0 && tables > 0:
		return "No differences."
	case tables == 1:
		return "No known differences; the target was not counted."
	case uncounted == tables:
		return "No known differences; no target was counted."
	}
	return fmt.Sprintf("No known differences; %s of %s not counted.", terminal.Grouped(uncounted), terminal.Quantity(tables, "table"))
}

// checked says which targets were counted, if no count differs. match is what is claimed of them.
func (e Ending) checked(matching int64, match string) string {
	uncounted := e.tables() - matching
	var reasons []string
	for _, t := range e.report.Tables {
		switch {
		case t.Comparison == report.CountsMatch:
		case slices.Contains(e.fileSinks, t.Sink):
			uncounted--
		default:
			reasons = append(reasons, t.Note)
		}
	}
	why := ""
	if reasons = slices.Compact(reasons); len(reasons) == 1 && reasons[0] != "" {
		why = ": " + terminal.WithoutControls(reasons[0])
	}
	switch {
	case matching == 0 && uncounted == 0, e.updatedExisting():
		return ""
	case matching == 0:
		return "Row counts were not compared" + why + "."
	case matching == e.tables():
		return match + "."
	case uncounted == 0:
		return match + " in " + terminal.Quantity(matching, "table") + "."
	}
	return fmt.Sprintf("%s in %s; %s not compared%s.", match, terminal.Quantity(matching, "table"), terminal.Grouped(uncounted), why)
}
