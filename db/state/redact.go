package state

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
)

// Redactor removes row data from the texts of one job. An error is stored with its parts only once, in an event, but its text is
// copied to runs, pipelines, tables and waiting reasons, where the Redactor finds it again. The zero Redactor changes nothing.
type Redactor struct {
	public   map[string]string // for each text that may quote a row, what viewers get
	readable []string          // errors that are known to quote no row
	closed   bool              // the errors could not be read, so every text is withheld
}

// Add declares the text that takes the place of another.
func (r *Redactor) Add(text, public string) {
	if r.public == nil {
		r.public = map[string]string{}
	}
	if text != "" && text != public {
		r.public[text] = public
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

// headLength is how many bytes of its first line identify an error that was cut off. No stored text is cut before that.
const headLength = 200

// Text returns a text without row data. known is false if it has none of the declared errors, like the errors of earlier releases.
func (r *Redactor) Text(text string) (public string, known bool) {
	if text == "" {
		return "", true
	}
	if r.closed {
		return conceal.Withheld, true
	}
	private, at := r.firstIn(text)
	if private == "" {
		isIn := func(readable string) bool { return readable != "" && strings.Contains(text, firstLine(readable)) }
		return text, slices.ContainsFunc(r.readable, isIn)
	}
	rest, isWhole := strings.CutPrefix(text[at:], private)
	if !isWhole {
		return text[:at] + firstLine(r.public[private]), true
	}
	rest, _ = r.Text(rest)
	return text[:at] + r.public[private] + rest, true
}

// firstIn returns the declared text that begins first in a text, and where, or "". Among several, the longest match wins.
func (r *Redactor) firstIn(text string) (found string, at int) {
	at = len(text)
	longest := 0
	for _, private := range slices.Sorted(maps.Keys(r.public)) {
		head := firstLine(private)
		from := strings.Index(text, head[:min(len(head), headLength)])
		if from < 0 || from > at {
			continue
		}
		if length := commonPrefix(text[from:], private); from < at || length > longest {
			found = private
			at = from
			longest = length
		}
	}
	return found, at
}

func commonPrefix(a, b string) (length int) {
	for length < min(len(a), len(b)) && a[length] == b[length] {
		length++
	}
	return length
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
	err = errors.Join(err, j.addExpiredErrors(ctx, jobID, r))
	r.closed = err != nil
	return r, err
}

// addExpiredErrors withholds the errors that have outlived their events, because nothing tells any more whether they quote rows.
func (j *Jobs) addExpiredErrors(ctx context.Context, jobID string, to *Redactor) error {
	rows, err := j.query(ctx, `SELECT error FROM (
			SELECT error, submit_ms FROM job WHERE id = ?1
			UNION SELECT error, submit_ms FROM job_run WHERE job_id = ?1
			UNION SELECT p.error, job.submit_ms FROM pipeline p JOIN job ON job.id = p.job_id WHERE p.job_id = ?1
			UNION SELECT reason, since_ms FROM source_table WHERE job_id = ?1 AND state IN (?2, ?3))
		WHERE error <> '' AND submit_ms <= (SELECT iif(id > 1, at_ms, 0) FROM event ORDER BY id LIMIT 1)
		AND NOT EXISTS (SELECT 1 FROM event WHERE job_id = ?1 AND message <> ''
			AND iif(kind IN ('FAILURE', 'OFFLINE', 'MOVED'), instr(error, message), instr(message, error)))`,
		jobID, string(TableFailed), string(TableOutOfSync))
	for _, r := range rows {
		to.Add(r.text(), conceal.Withheld)
	}
	return err
}
