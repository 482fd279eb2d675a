package model

import (
	"fmt"
	"slices"
	"strings"
)

// Difference is a difference in a report. Count is 0 if the rows were not counted.
type Difference struct {
	Code, Column, Cause, Remedy string
	Count                       int
}

// repetitionCodes name repeated rows. Release 0.4.0 has only the second.
var repetitionCodes = []string{"rows_repeated", "rows_extra"}

// concerns reports whether a difference may be about a target. Only its cause can name a sink.
func (d Difference) concerns(target int) bool {
	return !strings.Contains(d.Cause, "Sink[") || strings.Contains(d.Cause, sinkName(target))
}

// names reports whether a report has a difference of a target with one of the codes.
func names(reports []Report, target int, codes ...string) bool {
	matches := func(d Difference) bool { return slices.Contains(codes, d.Code) && d.concerns(target) }
	return slices.ContainsFunc(reports, func(r Report) bool { return slices.ContainsFunc(r.Differences, matches) })
}

// judgments are those of all targets after a complete leg.
type judgments []*judgment

// checkDifferences finds the differences of finished runs that are false, or have a false count.
func (all judgments) checkDifferences() (found []Violation) {
	for age, report := range all[0].leg.Reports {
		if report.Failed {
			continue
		}
		counts := map[string]int{}
		for _, d := range report.Differences {
			counts[d.Code] += d.Count
			if !slices.ContainsFunc(all, func(j *judgment) bool { return d.concerns(j.target) && j.justifies(d, report) }) {
				found = append(found, Violation{"alarm", fmt.Sprintf("the job could have ruled out %s: %s", d.Code, d.Cause)})
			}
		}
		for _, code := range []string{"rows_extra", "rows_repeated", "rows_missing", "rows_replaced", "out_of_sync"} {
			least, most := all.trueCount(code)
			if age > 0 { // later runs have changed the targets
				least = 0
			}
			if n := counts[code]; n != 0 && (n < least || n > most) {
				found = append(found, Violation{"miscounted", fmt.Sprintf("%s has the count %d, want %d to %d", code, n, least, most)})
			}
		}
	}
	return found
}

// trueCount returns the bounds of the count of a code. They differ where the job need not have counted a target.
func (all judgments) trueCount(code string) (least, most int) {
	for _, j := range all {
		n := j.rowsThatAre(code)
		most += n
		if code == "rows_repeated" && n > 0 { // a changed file also repeats the rows that were corrected, in their new versions
			most += len(without(j.recent.rewritten, j.due()))
		}
		mustBeExact := len(all) == 1 && code != "rows_replaced"
		if code == "rows_extra" {
			mustBeExact = j.leg.Reports[0].countsOf(j.target).InTarget != nil
		}
		if mustBeExact {
			least += n
		}
	}
	return least, most
}

// rowsThatAre returns how many rows of the target a code describes.
func (j *judgment) rowsThatAre(code string) int {
	switch code {
	case "rows_repeated":
		return j.repeated
	case "rows_missing":
		return len(j.missing())
	case "out_of_sync":
		return len(j.missing()) + len(j.unfilled())
	case "rows_replaced": // a key was read in two versions
		versions := map[Row]bool{}
		for _, r := range slices.Concat(j.sources...) {
			versions[r] = true
		}
		return len(versions) - len(countIDs(slices.Concat(j.sources...)))
	}
	switch {
	case j.job.Mode == Continuous:
		return len(without(j.after(), j.due()))
	case j.sourceChanged(): // an earlier attempt may also have written rows that are gone from the source
		return max(0, len(j.after())-j.leg.Reports[0].countsOf(j.target).Written)
	}
	return j.repeated
}

// justifies reports whether a difference is true of the target, or is a doubt that the job cannot dispel. It accepts the codes
// that are not about rows.
func (j *judgment) justifies(d Difference, in Report) bool {
	switch d.Code {
	case "rows_repeated":
		disproved := in.countsOf(j.target).Comparison == "counts_match" && !j.sourceChanged()
		mayRepeat := j.whyOnce() == "" || j.gap || j.recent.fromBackup
		hadOwnRows := slices.ContainsFunc(j.before[j.target], func(r Row) bool { return j.genuine[r] })
		addsToEarlierRun := j.job.Mode == Full && j.appends() && hadOwnRows
		restoresUnknownRun := j.appends() && j.leg.Restores && j.recent.otherState && len(j.leg.Before[j.target]) > 0
		return j.repeated > 0 || addsToEarlierRun || restoresUnknownRun || (j.appends() && mayRepeat && !disproved)
	case "rows_extra":
		return j.rowsThatAre(d.Code) > 0 || j.gap
	case "rows_missing", "rows_replaced":
		return j.rowsThatAre(d.Code) > 0
	case "out_of_sync":
		return len(j.missing()) > 0 || len(j.lost) > 0 || len(j.unfilled()) > 0 || j.gap
	case "values_nulled", "schema_differs", "column_omitted":
		return j.leg.Unfilled == nil || len(j.unfilled()) > 0
	case "read_incomplete":
		inDoubt := !j.undisturbed() || j.gap // after an interruption, the job cannot know whether the source has changed
		return len(j.missing()) > 0 || inDoubt
	case "input_skipped":
		return j.gap || (j.restarted && len(j.missing()) > 0)
	case "rows_rejected", "target_discards", "connector_error":
		return false
	}
	return true
}
