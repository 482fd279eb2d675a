package model

import (
	"fmt"
	"slices"
	"strings"
)

// Report is the part of a run's report that the model judges. It decodes the report's JSON.
type Report struct {
	Tables      []Counts
	Differences []Difference
}

// Counts is the line of a report for one sink.
type Counts struct {
	Sink          string
	Read, Written int
	InTarget      *int `json:"in_target"`
	Comparison    string
}

// Difference is a difference in a report. Count is 0 if the rows were not counted.
type Difference struct {
	Code  string
	Count int
}

// repetitionCodes name repeated rows. Release 0.4.0 has only the second.
var repetitionCodes = []string{"rows_repeated", "rows_extra"}

// names reports whether a report has a difference with one of the codes.
func (d *delivery) names(codes ...string) bool {
	return slices.ContainsFunc(d.reports, func(r Report) bool {
		return slices.ContainsFunc(r.Differences, func(d Difference) bool { return slices.Contains(codes, d.Code) })
	})
}

// readable returns the number of rows that the source had during the run. For a cursor, an updated row is a new one.
func (j *judgment) readable() int {
	units := map[Row]bool{}
	for _, r := range slices.Concat(j.sources...) {
		units[j.unit(r)] = true
	}
	return len(units)
}

// checkCounts compares the report of a finished run with the source and the target.
func (j *judgment) checkCounts(repeated int) {
	if j.job.Mode == Continuous {
		return
	}
	sink := fmt.Sprintf("Sink[%d]", j.target)
	tables := j.leg.Reports[0].Tables
	var c Counts // a run without rows may have no line
	if at := slices.IndexFunc(tables, func(c Counts) bool { return strings.HasPrefix(c.Sink, sink) }); at >= 0 {
		c = tables[at]
	}
	undisturbed := j.Disturbances == Disturbances{}
	least, most := 0, j.readable()
	added := len(without(j.after(), j.leg.Before[j.target]))
	if j.job.Mode == Full {
		least, added = len(j.due()), len(j.delivered())
	} else if undisturbed {
		least = added
	}
	if c.Read < least || c.Read > most {
		j.violate("counts", "the report has %d rows read, want %d to %d", c.Read, least, most)
	}
	countable := !j.upserts() && (j.job.Mode == Full || undisturbed)
	if c.Written < least || (countable && c.Written > added) || (undisturbed && c.Written != c.Read) {
		j.violate("counts", "the report has %d of %d rows written, but %d were due and %d have arrived", c.Written, c.Read, least, added)
	}
	if c.InTarget != nil && *c.InTarget != len(j.after()) {
		j.violate("counts", "the report has %d rows in the target, which has %d", *c.InTarget, len(j.after()))
	}
	if c.Comparison == "counts_match" && repeated > 0 && !j.sourceChanged() {
		j.violate("counts", "the report says that the counts match, but %d rows are repeated", repeated)
	}
	if undisturbed && j.names("rows_extra", "rows_missing", "rows_replaced", "rows_rejected") {
		j.violate("counts", "a run without an event has the differences %v", j.leg.Reports[0].Differences)
	}
}
