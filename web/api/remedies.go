package api

import (
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
)

// finding renders a cause or a remedy of a job's difference as a sentence.
func (w reworder) finding(m *advice.Message, jobID string) string {
	return w.finished(w.render(m, jobID), func(text string) string {
		if first, _, _ := strings.Cut(text, " "); strings.ContainsAny(first, "_.") { // an option keeps its case
			return text + "."
		}
		return asSentence(text)
	})
}

// actionFor returns ReportFinding.Action, or "" if the remedy lies outside the console.
func actionFor(d report.Difference) string {
	remedy := d.RemedyParts.In(d.Remedy)
	changesType := remedy.Advises(advice.SetType) || remedy.Advises(advice.Widen)
	aboutType := d.Code == report.TypePoorer || d.Code == report.ValuesRounded || changesType
	switch {
	case d.Code == report.RowsRejected:
		return "view_rows"
	case d.Table == "":
		return ""
	case remedy.Advises(advice.ReviewSchema):
		return "review_schema"
	case remedy.Advises(advice.Resync):
		return "copy_again"
	case aboutType && d.Column != "":
		return "change_type"
	case d.Code == report.KeyNotUsed, remedy.Advises(advice.ChooseKey) && d.Code != report.ObjectOmitted:
		return "change_key"
	}
	return ""
}
