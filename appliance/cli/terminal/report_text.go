package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
)

// ReportText is a way to write a report for people.
type ReportText struct {
	Title     string
	Limit     int    // of the entries of each list
	AllTables bool   // also list the tables without differences
	Whole     string // the command that prints what the limit leaves out
	Reader    wording.Reader

	unnamed string // stands for a table without a name; Of sets it
}

// Of returns the text of a report. Unless AllTables is set, a report without differences or hosted plugins has one line.
func (f ReportText) Of(r report.Report) string {
	f.unnamed = unnamedTarget(r.Tables)
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", f.Title, summaryOf(r))
	tables, others := r.SplitTables()
	if f.AllTables {
		tables = append(tables, others...)
	}
	f.writeTables(&b, tables, WrittenBy(r.Hosted))
	writeHosted(&b, r)
	f.writeAllDifferences(&b, r)
	return b.String()
}

// Notes returns the text of a report's notes, or "".
func (f ReportText) Notes(r report.Report) string {
	if len(r.Notes) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("\nNotes, which pass --strict:\n")
	f.writeAllDifferences(&b, report.Report{Differences: r.Notes})
	return b.String()
}

// Brief returns a report without its summary, and without the columns that say nothing about any table.
func (f ReportText) Brief(r report.Report) string {
	f.unnamed = unnamedTarget(r.Tables)
	var b strings.Builder
	differing, others := r.SplitTables()
	tables := slices.Concat(differing, others)
	shown := tables[:min(len(tables), f.Limit)]
	rows := make([][]string, 1+len(shown))
	for _, column := range briefColumns {
		if column.needed != nil && !slices.ContainsFunc(shown, column.needed) {
			continue
		}
		if column.header == "WRITTEN" {
			column.header = strings.ToUpper(WrittenBy(r.Hosted))
		}
		rows[0] = append(rows[0], column.header)
		for i, t := range shown {
			rows[1+i] = append(rows[1+i], Printable(column.cell(t)))
		}
	}
	if len(shown) > 0 {
		b.WriteString("\n")
		w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		for _, row := range rows {
			fmt.Fprintln(w, strings.Join(row, "\t"))
		}
		_ = w.Flush() // a strings.Builder cannot fail
	}
	f.writeRest(&b, "", len(tables))
	writeHosted(&b, r)
	f.writeAllDifferences(&b, r)
	return b.String()
}

// briefColumn is a column of a brief report. If needed is not nil, the column is shown only if a table needs it.
type briefColumn struct {
	header string
	cell   func(report.Table) string
	needed func(report.Table) bool
}

// unlessZero returns the column of a count that is usually 0.
func unlessZero(header string, of func(report.Table) int64) briefColumn {
	return briefColumn{header, func(t report.Table) string { return Grouped(of(t)) }, func(t report.Table) bool { return of(t) != 0 }}
}

var briefColumns = []briefColumn{
	{"TABLE", func(t report.Table) string { return cmp.Or(t.Table, TargetOf(t)) }, nil},
	{"TARGET", TargetOf, func(t report.Table) bool { return t.Table != "" && t.Table != TargetOf(t) }},
	{"READ", func(t report.Table) string { return Grouped(t.Read) }, nil},
	unlessZero("FILTERED", func(t report.Table) int64 { return t.Filtered }),
	{"WRITTEN", func(t report.Table) string { return Grouped(t.Written) }, nil},
	unlessZero("REJECTED", func(t report.Table) int64 { return t.Rejected }),
	unlessZero("REPLACED", func(t report.Table) int64 { return t.Replaced }),
	unlessZero("DELETED", func(t report.Table) int64 { return t.Deleted }),
	{"IN TARGET", func(t report.Table) string {
		if t.InTarget == nil {
			return "-"
		}
		return Grouped(*t.InTarget)
	}, func(t report.Table) bool { return t.InTarget != nil }},
	{"COMPARISON", func(t report.Table) string {
		return strings.TrimSuffix(strings.ReplaceAll(string(t.Comparison), "_", " ")+": "+t.Note, ": ")
	}, nil},
}

func (f ReportText) writeAllDifferences(b *strings.Builder, r report.Report) {
	differences := slices.Clone(r.Differences)
	slices.SortStableFunc(differences, func(a, b report.Difference) int { return cmp.Compare(a.Code.Rank(), b.Code.Rank()) })
	for _, group := range GroupBy(differences, func(d report.Difference) string { return string(d.Code) + " " + d.Remedy }) {
		f.writeDifferences(b, group)
	}
}

// unnamedTarget returns the target of the tables without a name, such as those of files, or "" unless they have one.
func unnamedTarget(tables []report.Table) (target string) {
	for _, t := range tables {
		if t.Table != "" {
			continue
		}
		if target != "" && target != TargetOf(t) {
			return ""
		}
		target = TargetOf(t)
	}
	return target
}

// TargetOf returns the target of a table, or its sink if the target has no name.
func TargetOf(t report.Table) string { return cmp.Or(t.Target, t.Sink) }

// summaryOf returns the totals of a report in one line, and says how far its targets were compared.
func summaryOf(r report.Report) string {
	var written int64
	compared := map[report.Comparison]int{}
	var notes []string
	for _, t := range r.Tables {
		written += t.Written
		compared[t.Comparison]++
		if t.Note != "" && len(notes) < 2 && !slices.Contains(notes, t.Note) {
			notes = append(notes, t.Note)
		}
	}
	found := "no known differences"
	if len(r.Differences) > 0 {
		found = Counted(len(r.Differences), "difference")
	}
	parts := []string{fmt.Sprintf("%s %s to %s, %s", Counted(written, "row"), WrittenBy(r.Hosted), Counted(len(r.Tables), "table"), found)}
	for _, c := range comparisons {
		switch n := compared[c.Comparison]; n {
		case 0:
		case len(r.Tables):
			parts = append(parts, c.text)
		default:
			parts = append(parts, c.text+" in "+Counted(n, "table"))
		}
	}
	line := strings.Join(parts, "; ")
	if len(notes) == 1 {
		line += " (" + WithoutControls(notes[0]) + ")"
	}
	if r.TablesOmitted > 0 {
		line += "; the report has no room for " + Counted(r.TablesOmitted, "more table")
	}
	return line
}

var comparisons = []struct {
	report.Comparison
	text string
}{
	{report.CountsDiffer, "row counts differ"},
	{report.CountsMatch, "row counts match"},
	{report.KeysChecked, "only checked for repeated keys"},
	{report.NotCompared, "not compared"},
}

func (f ReportText) writeTables(b *strings.Builder, tables []report.Table, written string) {
	if len(tables) == 0 {
		return
	}
	w := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nTABLE\tTARGET\tREAD\tFILTERED\t"+strings.ToUpper(written)+"\tREJECTED\tREPLACED\tDELETED\tIN TARGET\tCOMPARISON")
	for _, t := range tables[:min(len(tables), f.Limit)] {
		inTarget := "-"
		if t.InTarget != nil {
			inTarget = fmt.Sprint(*t.InTarget)
		}
		comparison := strings.ReplaceAll(string(t.Comparison), "_", " ")
		if t.Note != "" && f.AllTables {
			comparison += ": " + WithoutControls(t.Note)
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\t%d\t%d\t%s\t%s\n", Printable(cmp.Or(t.Table, TargetOf(t))), Printable(TargetOf(t)),
			t.Read, t.Filtered, t.Written, t.Rejected, t.Replaced, t.Deleted, inTarget, comparison)
	}
	_ = w.Flush() // a strings.Builder cannot fail
	f.writeRest(b, "", len(tables))
}

// writeDifferences writes differences with the same code and remedy. Those with the same cause share their lines.
func (f ReportText) writeDifferences(b *strings.Builder, differences []report.Difference) {
	line := func(label, text string) {
		if text != "" {
			fmt.Fprintf(b, "  %s%s\n", label, WithoutControls(strings.ReplaceAll(text, "\n", " ")))
		}
	}
	fmt.Fprintf(b, "\n%s\n", Printable(string(differences[0].Code)))
	causes := GroupBy(differences, func(d report.Difference) string { return d.Cause })
	for _, same := range causes[:min(len(causes), f.Limit)] {
		line("", f.Reader.About(same[0]).Render(same[0].CauseParts.In(same[0].Cause)))
		line("  in: ", f.places(same))
		line("  example: ", f.example(same[0]))
	}
	f.writeRest(b, "  ", len(causes))
	line("remedy: ", f.remedy(differences))
}

// example returns the example of a difference, which may name a temporary file.
func (f ReportText) example(d report.Difference) string {
	text := f.Reader.Render(advice.Text(d.Example))
	if f.Reader.Paths != nil {
		return f.Reader.Paths.Replace(text)
	}
	return text
}

// remedy words the remedy that differences share. It names their table and column if they have the same.
func (f ReportText) remedy(differences []report.Difference) string {
	common := differences[0]
	for _, d := range differences {
		if d.Table != common.Table {
			common.Table = ""
		}
		if d.Column != common.Column {
			common.Column = ""
		}
	}
	return f.Reader.About(common).Render(common.RemedyParts.In(common.Remedy))
}

// places lists the tables and columns of differences with their counts.
func (f ReportText) places(differences []report.Difference) string {
	var places []string
	for _, d := range differences {
		place := strings.Trim(cmp.Or(f.Reader.Tables[d.Table], d.Table)+"."+d.Column, ".")
		if d.Count > 0 {
			place = fmt.Sprintf("%s (%d)", cmp.Or(place, f.unnamed, "the job"), d.Count)
		}
		if place != "" {
			places = append(places, place)
		}
	}
	if len(places) > f.Limit {
		return fmt.Sprintf("%s and %d more", strings.Join(places[:f.Limit], ", "), len(places)-f.Limit)
	}
	return strings.Join(places, ", ")
}

// writeRest says how many entries of a list the limit has left out.
func (f ReportText) writeRest(b *strings.Builder, indent string, entries int) {
	if entries > f.Limit {
		fmt.Fprintf(b, "%sand %d more; see %s\n", indent, entries-f.Limit, f.Whole)
	}
}

// GroupBy returns the differences with equal keys, in the order of the first of each group.
func GroupBy(differences []report.Difference, key func(report.Difference) string) (groups [][]report.Difference) {
	index := map[string]int{}
	for _, d := range differences {
		k := key(d)
		if _, known := index[k]; !known {
			index[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], d)
	}
	return groups
}

// HandsOver reports whether a run has a hosted sink, whose rows are not known to be written.
func HandsOver(plugins []report.HostedPlugin) bool {
	return slices.ContainsFunc(plugins, func(h report.HostedPlugin) bool { return h.Kind == "sink" })
}

// WrittenBy returns the word for the rows that the sinks of a run have taken.
func WrittenBy(plugins []report.HostedPlugin) string {
	if HandsOver(plugins) {
		return "handed over"
	}
	return "written"
}

// writeHosted names the jars of a run.
func writeHosted(b *strings.Builder, r report.Report) {
	var lines []string
	for _, h := range r.Hosted {
		lines = append(lines, WithoutControls(fmt.Sprintf("Hosted %s %s: %s, SHA-256 %s", h.Kind, h.Name, h.Jar, h.SHA256)))
	}
	if len(lines) > 0 {
		fmt.Fprintf(b, "\n%s\nGuarantee: %s\n", strings.Join(slices.Compact(slices.Sorted(slices.Values(lines))), "\n"), plan.NotVerified)
	}
}
