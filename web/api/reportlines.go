package api

import (
	"cmp"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/verify"
	"seikan/engine/plan"
)

// RowCounts are the counts of a line of a report, or their sums.
type RowCounts struct {
	Read     int64 `json:"read"`
	Filtered int64 `json:"filtered"`
	Written  int64 `json:"written"` // including replaced rows and deletes
	Rejected int64 `json:"rejected"`
	Deleted  int64 `json:"deleted"`
	// Replaced is null if the run could not tell.
	Replaced *int64 `json:"replaced"`
	// InTarget is null if the rows were not counted, or if a retry has added some since.
	InTarget *int64 `json:"in_target"`
}

// ReportLine accounts for the rows of one table in one sink.
type ReportLine struct {
	ID     string `json:"id"`
	Table  string `json:"table"` // its name in differences and rejected rows
	Source string `json:"source_table"`
	Target string `json:"target_table"`
	RowCounts
	// Verdict is the comparison of the run's report, or after a comparison of rows: rows_match, rows_differ or partly_compared.
	Verdict string `json:"verdict"`
	Note    string `json:"note,omitempty"` // why the comparison was not made or is incomplete
	// Compared is the result of the last comparison of rows.
	Compared *verify.TargetRecord `json:"compared,omitempty"`
	// Differences counts the differences of the table that are not accepted, apart from its rejected rows.
	Differences int `json:"differences"`
	// Live is the state of the table in the source, unless the line has the rows of several.
	Live *TableStats `json:"live,omitempty"`

	sink string
}

// lineFacts is what has become known since a run stored its report.
type lineFacts struct {
	flows      []plan.Flow
	running    bool
	tables     []TableStats
	counters   map[string]int64
	retried    map[string]int64 // rows, by table
	retriedMS  int64            // when the last retry began
	comparison Comparison       // the last one of rows, or zero
}

// lines returns the lines for the tables of a report, those with problems first.
func (f lineFacts) lines(tables []report.Table, findings []ReportFinding) []ReportLine {
	type destination struct{ table, target string }
	routes := map[destination][]plan.Route{}
	for _, flow := range f.flows {
		for _, r := range flow.Routes {
			at := destination{r.Wrote, r.Target}
			routes[at] = append(routes[at], r)
		}
	}
	live := map[string]*TableStats{}
	for i := range f.tables {
		live[f.tables[i].Table] = &f.tables[i]
	}
	sinks := map[string]int{}
	for _, t := range tables {
		sinks[t.Table]++
	}
	open := map[string]int{}
	for _, finding := range findings {
		if !finding.Accepted && finding.Code != report.RowsRejected {
			open[finding.Table]++
		}
	}
	compared := map[string][]verify.TargetRecord{}
	for _, target := range f.comparison.Targets {
		for _, table := range target.Tables {
			compared[table] = append(compared[table], target)
		}
	}
	out := make([]ReportLine, len(tables))
	for i, t := range tables {
		line := lineOf(t, f.retried[t.Table] > 0)
		line.Differences = open[t.Table]
		read := t.Table
		if from := routes[destination{t.Table, t.Target}]; len(from) > 0 {
			read = from[0].Read
			if len(from) == 1 {
				line.Source = cmp.Or(from[0].Source, read)
				line.Live = live[read]
			}
		}
		if countersAreOwn := read == t.Table && sinks[t.Table] == 1; f.running && countersAreOwn && line.Live != nil {
			line.catchUp(f.counters["SinkDeletes#"+t.Table])
		}
		if outdated := f.retried[t.Table] > 0 && f.retriedMS >= f.comparison.EndedMS; !outdated {
			line.addComparison(compared[read], sinks[t.Table])
		}
		out[i] = line
	}
	slices.SortStableFunc(out, func(a, b ReportLine) int {
		return cmp.Or(cmp.Compare(b.urgency(), a.urgency()), cmp.Compare(a.Source, b.Source))
	})
	return out
}

// lineOf returns the line of a stored table. A retry has written rows after the target was counted.
func lineOf(t report.Table, retried bool) ReportLine {
	line := ReportLine{
		ID:        t.Sink + " " + t.Table,
		Table:     t.Table,
		Source:    t.Table,
		Target:    t.Target,
		RowCounts: RowCounts{Read: t.Read, Filtered: t.Filtered, Written: t.Written, Rejected: t.Rejected, Deleted: t.Deleted},
		Verdict:   string(t.Comparison),
		Note:      t.Note,
		sink:      t.Sink,
	}
	line.InTarget = t.InTarget
	if t.Comparison != report.NotCompared || t.Replaced > 0 {
		line.Replaced = &t.Replaced
	}
	if retried {
		line.InTarget = nil
		line.Verdict = string(report.NotCompared)
		line.Note = "rejected rows were retried after the run had checked the target"
	}
	return line
}

// catchUp replaces the stored counts of a running job, which are up to half a minute old, with its counters.
func (l *ReportLine) catchUp(deleted int64) {
	l.Read = max(l.Read, l.Live.SourceRows)
	l.Written = max(l.Written, l.Live.SinkRows)
	l.Rejected = max(l.Rejected, l.Live.RejectedRows)
	l.Deleted = max(l.Deleted, deleted)
}

// addComparison takes the line's result from those for its source table, which goes to some sinks. It takes none if it
// cannot tell which is the line's own.
func (l *ReportLine) addComparison(results []verify.TargetRecord, sinks int) {
	if sinks > 1 || len(results) > 1 {
		other := func(r verify.TargetRecord) bool { return !strings.HasSuffix(r.Target, " "+l.Target) }
		results = slices.DeleteFunc(slices.Clone(results), other)
	}
	if len(results) != 1 {
		return
	}
	r := results[0]
	l.Compared = &r
	l.InTarget = new(r.TargetRows + r.Outside)
	l.Note = ""
	switch {
	case r.Missing+r.Changed+r.Extra > 0:
		l.Verdict = "rows_differ"
	case r.More || r.Changing > 0 || r.SourceRows != r.TargetRows:
		l.Verdict = "partly_compared"
	default:
		l.Verdict = "rows_match"
	}
}

func (l *ReportLine) urgency() int {
	switch {
	case l.Live != nil && state.TableState(l.Live.State).NeedsResync():
		return 3
	case l.Rejected > 0, l.Verdict == "rows_differ":
		return 2
	case l.Differences > 0, l.Verdict == string(report.CountsDiffer):
		return 1
	}
	return 0
}

// sumOf adds up lines. A sum is unknown if one of its parts is, and a target that several tables share counts once.
func sumOf(lines []ReportLine) RowCounts {
	sum := RowCounts{Replaced: new(int64), InTarget: new(int64)}
	counted := map[[2]string]bool{}
	for _, line := range lines {
		sum.Read += line.Read
		sum.Filtered += line.Filtered
		sum.Written += line.Written
		sum.Rejected += line.Rejected
		sum.Deleted += line.Deleted
		sum.Replaced = addKnown(sum.Replaced, line.Replaced)
		if target := [2]string{line.sink, cmp.Or(line.Target, line.Table)}; !counted[target] {
			counted[target] = true
			sum.InTarget = addKnown(sum.InTarget, line.InTarget)
		}
	}
	return sum
}

func addKnown(a, b *int64) *int64 {
	if a == nil || b == nil {
		return nil
	}
	return new(*a + *b)
}
