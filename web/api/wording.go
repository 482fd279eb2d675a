package api

import (
	"context"
	"maps"
	"net/http"
	"reflect"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
	"seikan/web/api/chinese"
)

// wordingHeader asks for messages as the console shows them, in the language that is its value. Other clients get the engine's own
// messages, which are those of the logs and the REST API.
const wordingHeader = "Seikan-Wording"

// messageFields are the JSON names of the fields that hold sentences of the engine.
var messageFields = map[string]bool{
	"cause": true, "detail": true, "error": true, "failure": true, "failure_reason": true, "help": true, "message": true,
	"no_resync": true, "note": true, "notes": true, "obstacle": true, "old_problem": true, "problem": true, "reason": true,
	"reasons": true, "remedy": true, "root_cause": true, "unrepairable": true, "waiting": true, "warnings": true,
}

// errorFields are the JSON names of the fields that may hold the error of a run.
var errorFields = map[string]bool{
	"detail": true, "error": true, "failure": true, "failure_reason": true, "message": true, "problem": true, "reason": true,
	"root_cause": true, "stack": true,
}

// verbatim are the types whose fields of these names stay as they are: the lines of logs, and the notes that users write.
var verbatim = map[reflect.Type]bool{reflect.TypeFor[LogLine](): true, reflect.TypeFor[state.JobVersion](): true}

// reworder words the messages in an answer for the console.
type reworder struct {
	language string // empty: the client is not the console
	// withholds says that the reader may not see the values of rows, which errors quote.
	withholds bool
	// hidden says the same of single jobs, whose groups the reader is not in. It may be nil.
	hidden func(jobID string) bool
	// flowsOf returns the flows of a job, or nil.
	flowsOf func(jobID string) []plan.Flow
}

// reworderFor returns the reworder of a request. Without an API, it knows no jobs.
func reworderFor(a *API, r *http.Request) reworder {
	return reworder{
		language: r.Header.Get(wordingHeader),
		flowsOf:  func(jobID string) []plan.Flow { return a.flowsOf(r.Context(), jobID) },
	}
}

// flowsOf returns the flows of a job, or nil if they are unknown.
func (a *API) flowsOf(ctx context.Context, jobID string) []plan.Flow {
	if a == nil || jobID == "" || a.forwards() {
		return nil
	}
	_, byID, err := a.entries(ctx)
	if err != nil || byID[jobID] == nil { // the message then names plugins instead of connections
		return nil
	}
	return byID[jobID].flows
}

// render words a message about a job; jobID may be empty.
func (w reworder) render(m *advice.Message, jobID string) string {
	if w.language == "" {
		return m.Error()
	}
	reader := wording.Reader{Front: advice.Console, Fallback: func(text string) string { return w.text(text, jobID) }}
	if m.Find(func(part *advice.Message) bool { return part.Kind == advice.KindVertex }) != nil {
		reader.Names = &wording.Names{Flows: w.flowsOf(jobID)}
	}
	if strings.HasPrefix(w.language, "zh") {
		reader.Translate = chinese.Format
		reader.TranslateText = chinese.Text
	}
	return reader.Render(m)
}

// partsOf returns the parts that a struct has beside one of its fields.
func partsOf(v reflect.Value, field string) advice.Packed {
	parts, ok := v.Type().FieldByName(field + "Parts")
	if !ok || parts.Type != packedType || len(parts.Index) > 1 {
		return ""
	}
	return advice.Packed(v.Field(parts.Index[0]).String())
}

var packedType = reflect.TypeFor[advice.Packed]()

// text words a message that has no typed parts.
func (w reworder) text(message, jobID string) string {
	isCode := !strings.ContainsAny(message, " [")
	if w.language == "" || isCode {
		return message
	}
	var flows []plan.Flow
	if mayNameVertex := strings.Contains(message, "]-"); mayNameVertex {
		flows = w.flowsOf(jobID)
	}
	message = wording.Plain(message, flows)
	if strings.HasPrefix(w.language, "zh") {
		return chinese.Message(message)
	}
	return message
}

// answer returns a copy of an answer with its messages reworded. The original may be shared, and is not changed.
func (w reworder) answer(answer any, jobID string) any {
	if w.language == "" && !w.withholds && w.hidden == nil || answer == nil {
		return answer
	}
	out := reflect.New(reflect.TypeOf(answer)).Elem()
	out.Set(reflect.ValueOf(answer))
	w.value(out, false, jobID)
	return out.Interface()
}

// value rewords v in place, after copying what it refers to. It enters no maps and interfaces, which hold the users' own data.
func (w reworder) value(v reflect.Value, isMessage bool, jobID string) {
	switch v.Kind() {
	case reflect.String:
		if isMessage {
			v.SetString(w.text(v.String(), jobID))
		}
	case reflect.Struct:
		w.fields(v, jobID)
	case reflect.Pointer:
		if v.IsNil() {
			return
		}
		clone := reflect.New(v.Type().Elem())
		clone.Elem().Set(v.Elem())
		w.value(clone.Elem(), isMessage, jobID)
		v.Set(clone)
	case reflect.Slice:
		element := v.Type().Elem().Kind()
		mayHoldMessages := isMessage || element == reflect.Struct || element == reflect.Pointer
		if v.Len() == 0 || !mayHoldMessages {
			return
		}
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for i := range v.Len() {
			w.value(v.Index(i), isMessage, jobID)
		}
	}
}

// fields rewords the fields of a struct. One with a JobID is about that job.
func (w reworder) fields(v reflect.Value, jobID string) {
	if verbatim[v.Type()] {
		return
	}
	if field, ok := v.Type().FieldByName("JobID"); ok && field.Type.Kind() == reflect.String {
		if id, err := v.FieldByIndexErr(field.Index); err == nil && id.String() != "" {
			jobID = id.String()
		}
	}
	hidden := w.hidden != nil && w.hidden(jobID)
	for i := range v.NumField() {
		field := v.Type().Field(i)
		isEmbeddedStruct := field.Anonymous && field.Type.Kind() == reflect.Struct
		if field.IsExported() || isEmbeddedStruct {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if field.Type == packedType { // it follows its text, which has been rendered
				v.Field(i).SetString("")
				continue
			}
			if messageFields[name] && partsOf(v, field.Name) != "" && !w.withholds && !hidden {
				v.Field(i).SetString(w.render(partsOf(v, field.Name).In(v.Field(i).String()), jobID))
				continue
			}
			if w.withholds || hidden {
				withholdValues(v.Field(i), name)
			}
			if hidden && name == "cause" { // an alert has its error there
				withholdValues(v.Field(i), "error")
			}
			w.value(v.Field(i), messageFields[name], jobID)
		}
	}
}

// withholdValues removes the quotations from a field with an error, and from the errors among the attributes of an event.
func withholdValues(field reflect.Value, name string) {
	if errorFields[name] && field.Kind() == reflect.String {
		field.SetString(conceal.Text(field.String(), nil))
	}
	if name != "attrs" {
		return
	}
	attrs, _ := field.Interface().(map[string]string) // other types have no errors
	if len(attrs) == 0 {
		return
	}
	attrs = maps.Clone(attrs)
	for key, text := range attrs {
		if errorFields[key] {
			attrs[key] = conceal.Text(text, nil)
		}
	}
	field.Set(reflect.ValueOf(attrs))
}
