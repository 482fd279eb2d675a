package state

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
)

// Redactor removes row data from the texts of one job. It looks up a text, or its first line, among the job's Messages, and
// leaves all others to redact_search.go. The zero Redactor changes nothing.
type Redactor struct {
	public   map[string]string // for each text that may quote a row, what viewers get
	lines    map[string]string // the same for their first lines
	readable []string          // errors that are known to quote no row
	closed   bool              // the errors could not be read, so every text is withheld
}

// Add declares the text that takes the place of another.
func (r *Redactor) Add(text, public string) {
	if r.public == nil {
		r.public = map[string]string{}
		r.lines = map[string]string{}
	}
	if text != "" && text != public {
		r.public[text] = public
		r.lines[strings.TrimSpace(firstLine(text))] = firstLine(public)
	}
	r.readable = append(r.readable, public)
}

// AddFailure declares an error with its details.
func (r *Redactor) AddFailure(text string, f Failure) {
	if !f.Parts.In(text).IsAboutRows() {
		r.readable = append(r.readable, text, f.RootCause)
		return
	}
	public := f.WithoutRows(text)
	if f.RootCause != "" && !strings.Contains(public, f.RootCause) {
		r.Add(f.RootCause, public) // the root cause alone would lack the place
	}
	r.Add(text, public)
}

// WithoutRows returns the text of the error for viewers. It keeps the code. f may be nil.
func (f *Failure) WithoutRows(text string) string {
	if f == nil {
		return text
	}
	public := f.Parts.In(text).WithoutRows().Error()
	if public != text && !strings.Contains(public, f.Code) {
		public += " (" + f.Code + ")"
	}
	return public
}

// Message returns the text of the error with its parts. f may be nil.
func (f *Failure) Message(text string) *advice.Message {
	if f == nil {
		return advice.Text(text)
	}
	return f.Parts.In(text)
}

// retrying precedes the first line of an error in the reason why a job waits, see master.Wait.
const retrying = "retrying until this error is resolved: "

// Text returns a text without row data. known is false if it has none of the declared errors, like the errors of earlier releases.
func (r *Redactor) Text(text string) (public string, known bool) {
	if text == "" {
		return "", true
	}
	if r.closed {
		return conceal.Withheld, true
	}
	if public, found := r.public[text]; found {
		return public, true
	}
	line := strings.TrimPrefix(text, retrying)
	if public, found := r.lines[strings.TrimSpace(line)]; found {
		return strings.TrimSuffix(text, line) + public, true
	}
	return r.search(text)
}

// firstLine returns the first line that is not empty, or else the whole text.
func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return cmp.Or(line, text)
}

// Redactor returns the Redactor of a job. Read it after the texts, with the same consistency. After an error, it withholds every text.
func (j *Jobs) Redactor(ctx context.Context, jobID string) (*Redactor, error) {
	r := &Redactor{}
	messages, err := j.Messages(ctx, jobID)
	for _, m := range messages {
		r.AddFailure(m.Text, m.Failure)
	}
	for _, m := range messages {
		if public, found := r.public[m.Text]; found && m.whole() != m.Text {
			before, _ := r.Text(m.Before) // it may be the error of another pipeline
			after, _ := r.Text(m.After)
			r.Add(m.whole(), before+public+after)
		}
	}
	err = errors.Join(err, j.addExpiredErrors(ctx, jobID, r))
	r.closed = err != nil
	return r, err
}
