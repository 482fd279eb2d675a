package api

import (
	"cmp"
	"context"
	"strings"

	"seikan/engine/foundation/cause"
)

// sideSummaries are the summaries of errors by Diagnosis.Side.
var sideSummaries = map[string]struct{ row, connection, other string }{
	"source":    {"a row of the source cannot be read", "the job could not connect to its source", "reading the source failed"},
	"transform": {"a row cannot be transformed", "", "transforming the rows failed"},
	"sink":      {"a row does not fit the target", "the job could not connect to its target", "writing to the target failed"},
}

// errorSummaryOf returns Job.ErrorSummary.
func (a *API) errorSummaryOf(ctx context.Context, e *entry) (string, error) {
	if !e.job.hasFailed() {
		return "", nil
	}
	failure, err := a.b.Jobs().FailureOf(ctx, e.row.ID, e.row.RunNo, e.row.Error)
	if err != nil {
		return "", err
	}
	d := e.diagnose(failure, failure.Parts.In(e.row.Error), true)
	return errorSummary(d, failure.Code, e.job.RejectedRows), nil
}

// errorSummary returns the most specific fixed phrase for a failure, or "".
func errorSummary(d *Diagnosis, code string, rejectedRows int64) string {
	ofSide := sideSummaries[d.Side]
	isOneRow := d.Action == string(cause.AllowRejected) && rejectedRows <= 1 && cmp.Or(d.Table, d.Column, d.Row) != ""
	switch {
	case isOneRow && strings.HasPrefix(code, "SQLSTATE 23"):
		return "a row violates a constraint of the target"
	case isOneRow:
		return cmp.Or(ofSide.row, d.Summary)
	case d.Action == string(cause.EditConnection):
		return cmp.Or(ofSide.connection, d.Summary, ofSide.other)
	case d.Cause.Code == string(cause.PermissionDenied): // the stored summary is that of the whole SQLSTATE class
		return cause.PermissionDenied.Summary()
	}
	return cmp.Or(d.Summary, ofSide.other)
}
