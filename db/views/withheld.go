package views

import (
	"context"
	"encoding/json"
	"fmt"
)

// WithheldTable is the only table with row data. The others have the texts for analysts, and the views show the full text in place
// of these to whoever can read WithheldTable.
const WithheldTable = "withheld"

// withheldTables does not raise the version of the file, for the reason that tables_report.sql gives.
const withheldTables = `
CREATE TABLE IF NOT EXISTS withheld (
  run INTEGER NOT NULL, item TEXT NOT NULL, original TEXT NOT NULL, redacted TEXT NOT NULL, PRIMARY KEY (run, item)
) STRICT, WITHOUT ROWID;
`

// WithheldOfJob is a query for the full and the redacted form of each text of a job that has row data.
const WithheldOfJob = "SELECT DISTINCT w.original, w.redacted FROM run r JOIN withheld w ON w.run = r.n WHERE r.job_id = ?"

// RedactedEvent is SQL for the message and the attributes of a row of the view events, without row data.
const RedactedEvent = "(SELECT e.message || ' ' || e.attrs_json FROM event e WHERE e.n = CAST(event_id AS INTEGER))"

// withheldText is a row of WithheldTable.
type withheldText struct {
	StartKey
	item, original, redacted string
}

// full returns SQL for the full text of a column. Every redacted text has the word "withheld", which saves the lookup for others.
func full(column, run, item string) string {
	return fmt.Sprintf("CASE instr(%s, 'withheld') WHEN 0 THEN %[1]s ELSE COALESCE((SELECT w.original FROM withheld w"+
		" WHERE w.run = %s AND w.item = %s AND w.redacted = %[1]s), %[1]s) END", column, run, item)
}

const runOfEvent = "(SELECT o.n FROM run o WHERE o.run_id = e.job_id || '-' || e.start_no)"

// The full texts. Their items are those of Batch.Redact and putTask.
var (
	runError         = full("r.error", "r.n", "'run'")
	pipelineError    = full("p.error", "p.run", "'pipeline ' || p.pipeline")
	taskError        = full("t.error", "t.run", "t.role || ' ' || t.pipeline || ' ' || t.attempt || ' ' || t.subtask")
	exceptionMessage = full("x.message", "x.run", "'exception ' || x.n")
	exceptionCause   = full("x.root_cause", "x.run", "'cause ' || x.n")
	eventMessage     = full("e.message", runOfEvent, "'event ' || e.n")
	eventAttrs       = full("e.attrs_json", runOfEvent, "'attrs ' || e.n")
)

// exceptionFingerprint is the fingerprint of exceptionCause.
const exceptionFingerprint = "COALESCE((SELECT w.original FROM withheld w WHERE w.run = x.run AND w.item = 'fingerprint ' || x.n" +
	" AND w.redacted = x.fingerprint), x.fingerprint)"

// Redact moves the row data of runs, pipelines, exceptions and events to WithheldTable. redact gets no empty texts.
func (b *Batch) Redact(redact func(jobID, text string) string) {
	replace := func(run StartKey, item string, text *string, redact func(jobID, text string) string) {
		if *text == "" || run.JobID == "" {
			return
		}
		if redacted := redact(run.JobID, *text); redacted != *text {
			b.withheld = append(b.withheld, withheldText{run, item, *text, redacted})
			*text = redacted
		}
	}
	for i, r := range b.Runs {
		replace(r.StartKey, "run", &b.Runs[i].Error, redact)
	}
	for i, p := range b.Pipelines {
		replace(p.StartKey, fmt.Sprint("pipeline ", p.Pipeline), &b.Pipelines[i].Error, redact)
	}
	for i, x := range b.Exceptions {
		replace(x.StartKey, fmt.Sprint("exception ", x.N), &b.Exceptions[i].Message, redact)
		replace(x.StartKey, fmt.Sprint("cause ", x.N), &b.Exceptions[i].RootCause, redact)
		if public := &b.Exceptions[i]; public.RootCause != x.RootCause {
			public.Fingerprint = Fingerprint(public.RootCause)
			b.withheld = append(b.withheld, withheldText{x.StartKey, fmt.Sprint("fingerprint ", x.N), x.Fingerprint, public.Fingerprint})
		}
	}
	inAttrs := func(jobID, attrs string) string { return redactAttrs(jobID, attrs, redact) }
	for i, e := range b.Events {
		replace(e.StartKey, fmt.Sprint("event ", e.N), &b.Events[i].Message, redact)
		replace(e.StartKey, fmt.Sprint("attrs ", e.N), &b.Events[i].Attrs, inAttrs)
	}
}

// redactAttrs redacts the errors among the attributes of an event.
func redactAttrs(jobID, attrs string, redact func(jobID, text string) string) string {
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(attrs), &members) != nil {
		return redact(jobID, attrs)
	}
	for _, key := range []string{"error", "reason"} {
		var text string
		if json.Unmarshal(members[key], &text) != nil || text == "" {
			continue
		}
		if redacted := redact(jobID, text); redacted != text {
			members[key], _ = json.Marshal(redacted) // a text is always JSON
			changed, _ := json.Marshal(members)      // all of them are valid
			attrs = string(changed)
		}
	}
	return attrs
}

func (w *Writer) putWithheld(ctx context.Context, texts []withheldText) error {
	for _, t := range texts {
		const insert = "INSERT OR REPLACE INTO withheld SELECT n, ?, ?, ? FROM run WHERE run_id = ?"
		if err := w.exec(ctx, insert, t.item, t.original, t.redacted, t.RunID()); err != nil {
			return fmt.Errorf("%s of run %s: %w", t.item, t.RunID(), err)
		}
	}
	return nil
}

// summarizeFailure gives the event of a failed run the root cause as its message.
func (w *Writer) summarizeFailure(ctx context.Context, e Event) error {
	redacted := summaryOf("x.root_cause", "r.error")
	err := w.exec(ctx, "UPDATE event SET message = COALESCE((SELECT nullif("+redacted+", '') FROM run r WHERE run_id = ?), message) WHERE n = ?",
		e.RunID(), e.N)
	if err != nil {
		return err
	}
	return w.exec(ctx, "INSERT OR REPLACE INTO withheld SELECT * FROM (SELECT r.n, ?, "+errorSummary+" AS a, "+redacted+
		" AS b FROM run r WHERE run_id = ?) WHERE a <> b", fmt.Sprint("event ", e.N), e.RunID())
}
