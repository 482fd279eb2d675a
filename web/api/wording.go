package api

import (
	"cmp"
	"context"
	"net/http"
	"reflect"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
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
	"delivery_reason": true, "error_summary": true,
}

// verbatim are the types whose fields of these names stay as they are: the lines of logs, and the notes that users write.
var verbatim = map[reflect.Type]bool{reflect.TypeFor[LogLine](): true, reflect.TypeFor[state.JobVersion](): true}

// worded are the types whose operations have rendered their messages.
var worded = map[reflect.Type]bool{
	reflect.TypeFor[JobProblem]():    true,
	reflect.TypeFor[Finding]():       true,
	reflect.TypeFor[ReportFinding](): true,
	reflect.TypeFor[Upload]():        true,
	reflect.TypeFor[UploadSample]():  true,
	reflect.TypeFor[TableSample]():   true,
}

// reworder words the messages in an answer for the console.
type reworder struct {
	language string // empty: the client is not the console
	// flowsOf returns the flows of a job, or nil. It is called only with a job.
	flowsOf func(jobID string) []plan.Flow
	// stored returns the parts that a job has recorded for a text. It may be nil.
	stored func(jobID, text string) advice.Packed
}

// reworderFor returns the reworder of a request. Without an API, it knows no jobs.
func reworderFor(a *API, r *http.Request) reworder {
	w := reworder{
		language: r.Header.Get(wordingHeader),
		flowsOf:  func(jobID string) []plan.Flow { return a.flowsOf(r.Context(), jobID) },
	}
	if a != nil && !a.forwards() {
		w.stored = a.partsByText(r.Context())
	}
	return w
}

// preferredWording returns the reworder for problems, which a client that prefers Chinese gets as the console does.
func preferredWording(r *http.Request) reworder {
	if accepted := r.Header.Get("Accept-Language"); isChinese(accepted) {
		return reworder{language: accepted}
	}
	return reworder{language: r.Header.Get(wordingHeader)}
}

// consoleWording returns the reworder for operations that only have the console's words. language may be empty.
func consoleWording(language string) reworder { return reworder{language: cmp.Or(language, "en")} }

// console returns consoleWording for the call.
func (c *Call) console() reworder {
	w := reworderFor(c.api, c.Request())
	w.language = consoleWording(preferredWording(c.Request()).language).language
	return w
}

// partsByText returns reworder.stored, which reads the messages of each job once.
func (a *API) partsByText(ctx context.Context) func(jobID, text string) advice.Packed {
	byJob := map[string]func(string) advice.Packed{}
	return func(jobID, text string) advice.Packed {
		if byJob[jobID] == nil {
			known, _ := a.b.Jobs().Messages(db.Stale(ctx), jobID) // without parts, the text is shown
			byJob[jobID] = known.Parts
		}
		return byJob[jobID](text)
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
	reader := wording.Reader{Front: advice.Console, Names: &wording.Names{}}
	if jobID != "" && wording.NeedsFlows(m) {
		reader.Names.Flows = w.flowsOf(jobID)
	}
	if isChinese(w.language) {
		reader.Language = chinese.Language{}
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

// text words a field with a message. A brief one is shown in lists.
func (w reworder) text(text string, parts advice.Packed, jobID string, brief bool) string {
	isCode := !strings.ContainsAny(text, " [")
	if w.language == "" || isCode {
		return text
	}
	if parts == "" && jobID != "" && w.stored != nil {
		parts = w.stored(jobID, text)
	}
	m := parts.In(text)
	if brief {
		m = wording.Brief(m)
	}
	return w.render(m, jobID)
}

// answer returns a copy of an answer with its messages rendered, and without their parts. The original is not changed.
func (w reworder) answer(answer any, jobID string) any {
	if answer == nil {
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
			v.SetString(w.text(v.String(), "", jobID, false))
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
	if worded[v.Type()] {
		w.language = ""
	}
	for i := range v.NumField() {
		field := v.Type().Field(i)
		isEmbeddedStruct := field.Anonymous && field.Type.Kind() == reflect.Struct
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch value := v.Field(i); {
		case !field.IsExported() && !isEmbeddedStruct:
		case field.Type == packedType: // it follows its text, which has been rendered
			value.SetString("")
		case messageFields[name] && value.Kind() == reflect.String:
			value.SetString(w.text(value.String(), partsOf(v, field.Name), jobID, field.Tag.Get("wording") == "brief"))
		default:
			w.value(value, messageFields[name], jobID)
		}
	}
}
