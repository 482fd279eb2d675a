package incremental

import (
	"slices"
	"strconv"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
)

var forgetJob = advice.Do(advice.Forget, "run seikan jobs forget NAME (seikan job forget NAME on a cluster)")

// StartOver is the remedy that works for every job.
var StartOver = advice.Define("empty the targets of the job and %s, so that the next run copies everything", forgetJob)

var useVariable = advice.Define("if the name of the target changes on purpose, write the changing part as a variable, such as ${day}, "+
	"and run the job once with its last value; otherwise %s", advice.Text(StartOver))

var deleteInstead = advice.Define("if a consumer drops the target on purpose, let it delete the rows instead; otherwise %s",
	advice.Text(StartOver))

const (
	emptyTargets    = "empty the targets of the table; the next run then copies it again"
	leftColumnCause = "the job no longer writes the column, and the target still has its earlier values"
	leftRowsCause   = "the target may have rows of an earlier version of the job that copying again has " +
		"not overwritten, with the values of that version"
)

// differences returns how the targets of a table differ from what the present version would have written from scratch. The
// rows that a copy in this run may leave are absent, see List.LeftRows.
func (d decision) differences() []report.Difference {
	var out []report.Difference
	remedy := d.remedy()
	add := func(code report.Code, column, cause, remedy string, r route) {
		out = append(out, d.difference(code, column, cause, remedy, r))
	}
	for _, r := range d.delivered.Routes {
		if r.Unused {
			continue
		}
		if r.Doubted {
			add(report.OutOfSync, "", "the job has changed, but it began before release 0.3.0 and continues with new data only, "+
				"so the target may lack earlier rows or have those of an earlier version",
				useVariable, r)
		} else if r.Behind && d.outOfSync {
			add(report.OutOfSync, "", "the job has changed or a target was dropped, but the table was not copied again, because "+
				"that could duplicate rows; the target lacks rows or has rows of an earlier version", remedy, r)
		}
		for _, left := range r.Left {
			if left.Kind != change.DeleteRows {
				add(report.SchemaDiffers, left.Column, leftColumnCause, remedy, r)
			} else if !d.track.Copying {
				out = append(out, d.leftRows(r))
			}
		}
	}
	return out
}

func (d decision) difference(code report.Code, column, cause, remedy string, r route) report.Difference {
	return report.Difference{Code: code, Table: d.table.Name, Column: column, Cause: cause, Remedy: remedy,
		Example: "target " + strconv.Quote(r.TargetName)}
}

func (d decision) remedy() string {
	if d.emptying {
		return emptyTargets
	}
	return StartOver
}

func (d decision) leftRows(r route) report.Difference {
	return d.difference(report.RowsExtra, "", leftRowsCause, d.remedy(), r)
}

// LeftDifference describes rows or a column of an earlier version in a target that the next run fills if it is empty.
func LeftDifference(left change.Deletion) report.Difference {
	d := report.Difference{Code: report.RowsExtra, Table: left.Table, Column: left.Column, Cause: leftRowsCause,
		Remedy: emptyTargets, Example: "target " + strconv.Quote(left.Target)}
	if !isRows(left) {
		d.Code = report.SchemaDiffers
		d.Cause = leftColumnCause
	}
	return d
}

func isRows(d change.Deletion) bool { return d.Kind == change.DeleteRows }

// RememberKept records the targets that, according to kept, still have rows which this run was to delete, so that later runs
// report these rows too. Call it before LeftRows.
func (l *List) RememberKept(kept func(table string, route int) bool) {
	for _, name := range l.Pruned() {
		d := l.decisions[name]
		for i, is := range d.table.Routes {
			if !kept(name, i) {
				continue
			}
			rows := change.Deletion{Kind: change.DeleteRows, Pipeline: d.table.Pipeline, Table: name, Target: is.TargetName}
			for _, r := range []*route{d.delivered.find(is), d.track.find(is)} {
				if r != nil && !slices.ContainsFunc(r.Left, isRows) {
					r.Left = append(slices.Clone(r.Left), rows)
				}
			}
		}
	}
}

// LeftRows returns the differences of the targets in which a copy in this run may leave rows of an earlier version. It forgets
// those that, according to onlyWritten, have no other rows than the run has written. Call it before Settle.
func (l *List) LeftRows(onlyWritten func(table string, route int) bool) (out []report.Difference) {
	for name, d := range l.decisions {
		for i, is := range d.table.Routes {
			r := d.delivered.find(is)
			switch {
			case !d.track.Copying || r == nil || !slices.ContainsFunc(r.Left, isRows):
			case onlyWritten(name, i):
				r.Left = slices.DeleteFunc(slices.Clone(r.Left), isRows)
				if idle := d.track.find(is); idle != nil {
					idle.Left = r.Left
				}
			default:
				out = append(out, d.leftRows(*r))
			}
		}
	}
	return out
}

// Recreated returns the differences of the targets that a job which began before 0.3.0 has created again. They do not fail a strict
// job, because its consumer may have been dropping the targets all along.
func (l *List) Recreated() (out []report.Difference) {
	for _, d := range l.decisions {
		for _, r := range d.track.Routes {
			if r.Recreated && !r.Unused && !r.Doubted {
				out = append(out, d.difference(report.OutOfSync, "", "the target was created again, but the job began before "+
					"release 0.3.0 and continues with new data only, so the target lacks earlier rows",
					deleteInstead, r))
			}
		}
	}
	return out
}
