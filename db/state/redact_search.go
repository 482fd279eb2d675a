package state

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
)

// Releases up to 0.4.0 store the parts of an error only in its event, as does this one until the schema has error_parts. This file
// finds the copies of such errors by searching for their texts.

var searchIsOff atomic.Bool

// DisableSearch turns the search off until restore is called, so that a test can prove that new errors do not need it.
func DisableSearch() (restore func()) {
	searchIsOff.Store(true)
	return func() { searchIsOff.Store(false) }
}

// search returns the parts of the newest message that a text repeats, as a whole or in part, or "".
func (all Messages) search(text string) advice.Packed {
	if searchIsOff.Load() {
		return ""
	}
	for _, m := range slices.Backward(all) {
		if m.Text != "" && (strings.Contains(text, m.Text) || strings.Contains(m.Text, text)) {
			return m.Parts
		}
	}
	return ""
}

// headLength is how many bytes of its first line identify an error that was cut off. No stored text is cut before that.
const headLength = 200

// search is Text for a text that may have declared errors anywhere.
func (r *Redactor) search(text string) (public string, known bool) {
	if searchIsOff.Load() {
		return text, slices.Contains(r.readable, text)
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
		if text := r.text(); to.public[text] == "" { // otherwise its row has the parts
			to.Add(text, conceal.Withheld)
		}
	}
	return err
}
