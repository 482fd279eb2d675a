package node

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"seikan/appliance/api"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
)

// A memberCheck returns an error unless the caller of ctx may use the job that a request names.
type memberCheck[Q any] func(ctx context.Context, jobs *state.Jobs, request Q) error

// ofRun admits the members of the group of the run that a request names.
func ofRun[Q any](jobID func(Q) string) memberCheck[Q] {
	return func(ctx context.Context, jobs *state.Jobs, q Q) error { return jobs.CheckRun(ctx, jobID(q)) }
}

var (
	ofComparison = ofRun(func(q api.CompareRequest) string { return q.ID })
	ofCheckpoint = ofRun(func(q api.CheckpointRequest) string { return q.Key.JobID })
)

func ofMovedJob(ctx context.Context, jobs *state.Jobs, q api.MoveRequest) error {
	return cmp.Or(jobs.CheckRun(ctx, q.Job), jobs.CheckJob(ctx, q.Job))
}

func ofForgottenJob(ctx context.Context, jobs *state.Jobs, q api.ForgetRequest) error {
	return cmp.Or(jobs.CheckJob(ctx, q.Name), jobs.CheckJob(ctx, q.File))
}

var (
	errorFields   = []string{"Error", "Cause", "Problem", "Message", "Reason", "Summary", "Waiting"}
	exampleFields = []string{"Example", "Statement"}
)

// withholder removes the values of rows from answers.
type withholder struct {
	// hidden reports whether a run loses its examples and the quoted parts of its errors. It may be nil.
	hidden func(jobID string) bool
	// whole removes the whole errors of those runs, because a server may not put values in quotes.
	whole bool
}

// answer returns an answer about a job without what the caller may not see. It changes what the answer refers to.
func (w withholder) answer(answer any, jobID string) any {
	if answer == nil || w.hidden == nil {
		return answer
	}
	out := reflect.New(reflect.TypeOf(answer)).Elem()
	out.Set(reflect.ValueOf(answer))
	w.value(out, jobID)
	return out.Interface()
}

func (w withholder) value(v reflect.Value, jobID string) {
	switch v.Kind() {
	case reflect.Pointer:
		w.value(v.Elem(), jobID)
	case reflect.Slice:
		for i := range v.Len() {
			w.value(v.Index(i), jobID)
		}
	case reflect.Struct:
		if d, ok := v.Addr().Interface().(*report.Difference); ok && w.whole && w.hidden(jobID) { // its other texts have no values
			d.Example, d.Statement = "", ""
			return
		}
		if job, isJob := v.Interface().(state.Job); isJob {
			jobID = job.ID
		} else if id := v.FieldByName("JobID"); id.Kind() == reflect.String && id.String() != "" {
			jobID = id.String()
		}
		for i := range v.NumField() {
			w.field(v.Field(i), v.Type().Field(i).Name, jobID)
		}
	}
}

func (w withholder) field(field reflect.Value, name, jobID string) {
	switch {
	case !field.CanSet():
	case field.Kind() != reflect.String:
		w.value(field, jobID)
	case field.Type() == reflect.TypeFor[advice.Packed]() && w.hidden(jobID):
		field.SetString("")
	case slices.Contains(exampleFields, name) && w.hidden(jobID):
		field.SetString("")
	case w.whole && w.hidden(jobID) && name == "Detail":
		field.SetString("")
	case w.whole && w.hidden(jobID) && slices.Contains(errorFields, name) && field.String() != "":
		field.SetString(conceal.Withheld)
	case slices.Contains(errorFields, name) && w.hidden(jobID):
		field.SetString(conceal.Text(field.String(), nil))
	case name == "Detail" && w.hidden(jobID):
		field.SetString(withholdInDetail(field.String()))
	}
}

// withholdInDetail returns the detail of an event, which is a text or a JSON object, without quoted parts in its texts.
func withholdInDetail(detail string) string {
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(detail), &members) != nil {
		return conceal.Text(detail, nil)
	}
	delete(members, "parts")
	for key, value := range members {
		var text string
		if json.Unmarshal(value, &text) == nil {
			members[key], _ = json.Marshal(conceal.Text(text, nil)) // a text is always JSON
		}
	}
	out, _ := json.Marshal(members) // all of them are valid
	return string(out)
}

var jobLogName = lazyregexp.New(`^job-(-?\d+)\.log`)

// checkLog returns a state.ErrForbidden if a log file may have lines of a job whose group the caller of ctx is not in.
func (s *Server) checkLog(ctx context.Context, name string) error {
	restricted, err := s.isRestricted(ctx)
	if err != nil || !restricted {
		return err
	}
	if found := jobLogName.FindStringSubmatch(name); found != nil {
		return s.jobs.CheckRun(db.StaleIfLeaderless(ctx, func() bool { return true }), found[1])
	}
	return fmt.Errorf("%w: the log of a node has lines of the jobs of all groups; send the API token of an admin", state.ErrForbidden)
}
