package api

import (
	"cmp"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/connector/framework/rowname"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/manage/jobgen"
)

// Diagnosis explains the error that has ended a run. Each field is absent if it is unknown, or if the reader may not see it.
type Diagnosis struct {
	Summary string `json:"summary,omitempty"` // the kind of error, as in alerts
	Side    string `json:"side,omitempty"`    // source, transform or sink
	Table   string `json:"table,omitempty"`
	Row     string `json:"row,omitempty"` // the key of a rejected row, or its place in a file
	Column  string `json:"column,omitempty"`
	Value   string `json:"value,omitempty"` // of Column in that row
	// Action is the remedy: allow_rejected, edit_connection, review_schema, edit_target or edit_tables.
	Action string `json:"action,omitempty"`
	// Cause is the stored cause. Its code is "unknown" for a run of an older release.
	Cause state.Cause `json:"cause,omitzero"`
}

// diagnose explains an error by its cause and its typed parts. Only a reader who sees rows gets the row and its value.
func (e *entry) diagnose(f state.Failure, m *advice.Message, seesRows bool) *Diagnosis {
	action := codeOf(f).Meaning().Action
	d := &Diagnosis{Summary: f.Summary, Action: remedyOfFailure(action, m), Cause: f.Cause.OrUnknown()}
	d.Side = cmp.Or(f.Cause.Side, e.sideWithoutCause(f))
	if action != cause.AllowRejected {
		return d
	}
	d.Table = firstName(m, advice.KindTable)
	d.Column = firstName(m, advice.KindColumn)
	if !seesRows {
		return d
	}
	key, value := rowname.Read(m)
	d.Row = cmp.Or(key, placeOfRow(m))
	if d.Column != "" {
		d.Value = value
	}
	return d
}

// codeOf returns the code that decides the remedy of a failure. Older releases have stored only its summary.
func codeOf(f state.Failure) cause.Code {
	return cmp.Or(cause.Code(f.Cause.Code), cause.OfSummary(f.Summary))
}

// firstName returns the first name of a kind in a message, or "".
func firstName(m *advice.Message, kind advice.Kind) string {
	found := m.Find(func(part *advice.Message) bool { return part.Kind == kind })
	if found == nil {
		return ""
	}
	return cmp.Or(found.Name, found.Text)
}

// placeOfRow returns the places in the innermost sentence that has any, such as a file and a line. Outer ones only name the split.
func placeOfRow(m *advice.Message) string {
	var own []string
	for _, arg := range m.Args {
		if inner := placeOfRow(arg); inner != "" {
			return inner
		}
		if arg.Kind == advice.KindPlace {
			own = append(own, arg.Text)
		}
	}
	return strings.Join(own, ", ")
}

var (
	verbsOfTarget = []advice.Verb{advice.Evolve, advice.Replace}
	verbsOfTables = []advice.Verb{advice.SetType, advice.ChooseKey, advice.ChooseCursor, advice.Exclude}
)

// remedyOfFailure returns Diagnosis.Action: that of the cause, unless the error has more precise advice.
func remedyOfFailure(action cause.Action, m *advice.Message) string {
	verb := m.Remedy().Verb
	switch {
	case action == cause.AllowRejected, action == cause.EditConnection:
	case verb == advice.ReviewSchema:
		return "review_schema"
	case slices.Contains(verbsOfTables, verb):
		action = cause.EditTables
	case slices.Contains(verbsOfTarget, verb) && action == "":
		action = cause.EditTarget
	}
	return string(action)
}

// diagnosisOf explains the error of a failed run to the caller.
func (c *Call) diagnosisOf(e *entry, failure state.Failure) *Diagnosis {
	message := failure.Parts.In(e.row.Error)
	if hidden := c.hiddenRuns(); hidden != nil && hidden(e.job.JobID) {
		message = advice.Text("")
		failure.Cause = state.Cause{Code: failure.Cause.Code, Side: failure.Cause.Side}
	}
	d := e.diagnose(failure, message, !c.withholdsValues())
	d.Summary = reworderFor(c.api, c.Request()).render(advice.Text(d.Summary), "")
	return d
}

// sideWithoutCause returns the side of a failure of an older release, or "". Its vertex does not tell whose server has refused a
// connection.
func (e *entry) sideWithoutCause(f state.Failure) string {
	if f.Cause.Code != "" || codeOf(f).IsAboutConnection() {
		return ""
	}
	for _, v := range e.dag.Vertices {
		if v.ID == f.Vertex {
			return v.Type
		}
	}
	return ""
}

// isGuided reports whether the choices of the wizard express all of a job file.
func (a *API) isGuided(c *Call, file JobFile) bool {
	var reopened jobgen.Reopened
	err := a.withJobFile(c, file, func(places jobgen.Places) (err error) {
		reopened, err = jobgen.Reopen(file.Text, places)
		return err
	})
	return err == nil && reopened.Job != nil && len(reopened.Custom) == 0
}
