package state

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"seikan/db"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
)

// Messages are the texts that are stored for a job with their parts: those of its rows, and then those of its events, the oldest first.
type Messages []storedMessage

// storedMessage is a value of the columns error_parts, or is read from the detail of an event.
type storedMessage struct {
	Failure
	Text string `json:"reason"` // to which Parts belong; the name is that of TableDetail.Reason
	// Before and After are what the stored text has around Text, such as the pipeline and a remark on the written rows.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// messageOf returns the message for the text of an error. f may be nil.
func messageOf(text string, f *Failure) storedMessage {
	if f == nil {
		return storedMessage{Text: text}
	}
	return storedMessage{Text: text, Failure: Failure{Parts: f.Parts, Code: f.Code, RootCause: f.RootCause}}
}

func (m storedMessage) whole() string { return m.Before + m.Text + m.After }

// in returns the message of a text that wraps this one, or false if it does not.
func (m storedMessage) in(text string) (storedMessage, bool) {
	before, after, found := strings.Cut(text, m.Text)
	m.Before, m.After = before, after
	return m, found
}

// keep returns the statement that stores the message in some rows of a table, or none if it has no parts.
func (m storedMessage) keep(table, where string, args ...any) []db.Statement {
	if m.Parts == "" {
		return nil
	}
	return []db.Statement{db.S("UPDATE "+table+" SET error_parts = ? WHERE "+where, append([]any{secret.Mask(detailOf(m))}, args...)...)}
}

// withParts appends results of storedMessage.keep to a write, if the schema has the columns. Until then, only events have parts.
func (j *Jobs) withParts(ctx context.Context, write, parts []db.Statement) ([]db.Statement, error) {
	if len(parts) == 0 {
		return write, nil
	}
	_, err := j.query(ctx, "SELECT error_parts FROM job LIMIT 0")
	if errors.Is(err, ErrUpgrading) {
		return write, nil
	}
	return append(write, parts...), err
}

// keepErrorParts returns the statements that follow a move, and give the parts to each copy of the job's error. That error wraps the
// one of the move, the job's first one, or that of a pipeline.
func (j *Jobs) keepErrorParts(ctx context.Context, job Job, m Move) ([]db.Statement, error) {
	if job.Error == "" {
		return nil, nil
	}
	causes, err := list(ctx, j, scanMessage, `SELECT '', error_parts FROM job WHERE id = ?1 AND error_parts <> ''
		UNION ALL SELECT '', error_parts FROM pipeline WHERE job_id = ?1 AND error_parts <> ''`, job.ID)
	if errors.Is(err, ErrUpgrading) {
		return nil, nil
	}
	var longest storedMessage
	for _, cause := range append(causes, messageOf(m.Error, m.Failure)) {
		if wrapped, found := cause.in(job.Error); found && cause.Parts != "" && len(cause.Text) >= len(longest.Text) {
			longest = wrapped
		}
	}
	return slices.Concat(
		longest.keep("job", "id = ?", job.ID),
		longest.keep("job_run", "job_id = ? AND run_no = ?", job.ID, job.RunNo),
		longest.keep("event", "id = (SELECT max(id) FROM event WHERE job_id = ? AND kind = 'STATUS')", job.ID),
	), err
}

// Messages returns the messages of a job.
func (j *Jobs) Messages(ctx context.Context, jobID string) (Messages, error) {
	ofRows, err := list(ctx, j, scanMessage, `SELECT DISTINCT '', error_parts FROM (
		SELECT error_parts FROM job WHERE id = ?1
		UNION ALL SELECT error_parts FROM job_run WHERE job_id = ?1
		UNION ALL SELECT error_parts FROM pipeline WHERE job_id = ?1
		UNION ALL SELECT error_parts FROM source_table WHERE job_id = ?1
		UNION ALL SELECT error_parts FROM event WHERE job_id = ?1) WHERE error_parts <> ''`, jobID)
	if err != nil && !errors.Is(err, ErrUpgrading) {
		return nil, err
	}
	ofEvents, err := list(ctx, j, scanMessage, `SELECT message, detail, max(id) FROM event
		WHERE job_id = ? AND kind <> 'STATUS' AND instr(detail, '"parts":') GROUP BY message ORDER BY 3`, jobID)
	return append(ofRows, ofEvents...), err
}

// scanMessage reads the message of an event and its detail, or an empty text and error_parts.
func scanMessage(r *row) (m storedMessage) {
	text := r.text()
	if err := json.Unmarshal([]byte(r.text()), &m); err != nil { // the text may quote anything
		m = storedMessage{Failure: Failure{Parts: advice.Pack(advice.AboutRows(err))}}
	}
	m.Text = cmp.Or(m.Text, text)
	if wrapped, found := m.in(text); found {
		return wrapped
	}
	return m
}

// Parts returns the parts of a stored text, of its root cause, or of the first line of either. It returns "" if there are none.
func (all Messages) Parts(text string) advice.Packed {
	shown := strings.TrimPrefix(text, retrying)
	for _, m := range slices.Backward(all) {
		for _, stored := range []string{m.whole(), m.Text, m.RootCause} {
			if shown == stored || shown == firstLine(stored) {
				return m.Parts
			}
		}
	}
	return all.search(text)
}

// AddWarning records a warning with its parts as an event of a job.
func (j *Jobs) AddWarning(ctx context.Context, jobID string, warning *advice.Message) error {
	parts := advice.Pack(warning.Excerpt(storable(warning.Error())))
	return j.AddEvent(ctx, jobID, WarningKind, warning.Error(), detailOf(Failure{Parts: parts}))
}
