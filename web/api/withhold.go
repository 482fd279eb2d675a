package api

import (
	"database/sql"
	"maps"
	"reflect"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
)

// errorFields are the JSON names of the fields that may hold the error of a run.
var errorFields = map[string]bool{
	"detail": true, "error": true, "failure": true, "failure_reason": true, "message": true, "problem": true, "reason": true,
	"root_cause": true, "stack": true,
}

// withholder removes row data from answers.
type withholder struct {
	// redact is state.Redactor.Text for any job. It is nil if the reader's role permits row data.
	redact func(jobID, text string) (public string, known bool)
	// hidden reports whether the reader is outside the group of a job. It may be nil.
	hidden func(jobID string) bool
}

// withholder returns the withholder for the caller.
func (c *Call) withholder() withholder {
	w := withholder{hidden: c.hiddenRuns()}
	if !c.withholdsValues() {
		return w
	}
	byJob := map[string]*state.Redactor{"": {}}
	w.redact = func(jobID, text string) (string, bool) {
		if byJob[jobID] == nil {
			r, err := c.redactor(jobID)
			if err != nil {
				return conceal.Withheld, true
			}
			byJob[jobID] = r
		}
		return byJob[jobID].Text(text)
	}
	return w
}

// redactor returns a Redactor that also knows the errors in the history, which keeps them longer than the state.
func (c *Call) redactor(jobID string) (*state.Redactor, error) {
	r, err := c.api.b.Jobs().Redactor(db.StaleIfLeaderless(c.ctx(), func() bool { return true }), jobID)
	if err != nil {
		return nil, err
	}
	return r, c.api.query(c.ctx(), func(rows *sql.Rows) error {
		var original, redacted string
		if err := rows.Scan(&original, &redacted); err != nil {
			return err
		}
		r.Add(original, redacted)
		for key, text := range attributes(original) {
			if errorFields[key] {
				r.Add(text, attributes(redacted)[key])
			}
		}
		return nil
	}, views.WithheldOfJob, jobID)
}

// answer returns a copy of an answer without what the reader may not see. The original may be shared, and is not changed.
func (w withholder) answer(answer any, jobID string) any {
	if answer == nil || (w.redact == nil && w.hidden == nil) {
		return answer
	}
	out := reflect.New(reflect.TypeOf(answer)).Elem()
	out.Set(reflect.ValueOf(answer))
	w.value(out, "", jobID)
	return out.Interface()
}

// value changes the field with a JSON name in place, after copying what it refers to.
func (w withholder) value(v reflect.Value, name, jobID string) {
	if v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(w.text(v.String(), name, jobID))
	case reflect.Struct:
		w.fields(v, jobID)
	case reflect.Pointer:
		clone := reflect.New(v.Type().Elem())
		clone.Elem().Set(v.Elem())
		w.value(clone.Elem(), name, jobID)
		v.Set(clone)
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for i := range v.Len() {
			w.value(v.Index(i), name, jobID)
		}
	case reflect.Map:
		if attrs, ok := v.Interface().(map[string]string); ok && name == "attrs" {
			attrs = maps.Clone(attrs)
			for key, text := range attrs {
				attrs[key] = w.text(text, key, jobID)
			}
			v.Set(reflect.ValueOf(attrs))
		}
	}
}

// fields changes the fields of a struct. One with a JobID is about that job.
func (w withholder) fields(v reflect.Value, jobID string) {
	if verbatim[v.Type()] { // the nodes redact their logs
		return
	}
	if v.Type() == reflect.TypeFor[state.Cause]() && w.hidden != nil && w.hidden(jobID) {
		v.FieldByName("Table").SetString("") // it comes from the error; the job's connections are public
	}
	if field, ok := v.Type().FieldByName("JobID"); ok && field.Type.Kind() == reflect.String {
		if id, err := v.FieldByIndexErr(field.Index); err == nil && id.String() != "" {
			jobID = id.String()
		}
	}
	for i := range v.NumField() {
		field := v.Type().Field(i)
		isEmbeddedStruct := field.Anonymous && field.Type.Kind() == reflect.Struct
		if !field.IsExported() && !isEmbeddedStruct {
			continue
		}
		if parts := partsOf(v, field.Name); parts != "" && w.redact != nil {
			public := parts.In(v.Field(i).String()).WithoutRows()
			v.Field(i).SetString(public.Error())
			v.FieldByName(field.Name + "Parts").SetString(string(advice.Pack(public)))
		}
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		w.value(v.Field(i), name, jobID)
	}
}

// text returns what the reader gets of a field. An error without parts, as from an earlier release, loses its quotations.
func (w withholder) text(text, name, jobID string) string {
	if !messageFields[name] && !errorFields[name] {
		return text
	}
	known := true
	if w.redact != nil {
		text, known = w.redact(jobID, text)
	}
	hidden := w.hidden != nil && w.hidden(jobID)
	isError := errorFields[name] || (hidden && name == "cause") // an alert has its error there
	if isError && (hidden || !known) {
		return conceal.Text(text, nil)
	}
	return text
}
