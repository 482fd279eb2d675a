package state

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
)

// Messages are the texts that a job's events have with their parts, the oldest first.
type Messages []storedMessage

type storedMessage struct {
	Failure
	Text string `json:"reason"` // of a TableDetail, or else the event's message
}

// Messages returns the messages of a job, each once.
func (j *Jobs) Messages(ctx context.Context, jobID string) (Messages, error) {
	return list(ctx, j, scanMessage, `SELECT message, detail, max(id) FROM event
		WHERE job_id = ? AND kind <> 'STATUS' AND instr(detail, '"parts":') GROUP BY message ORDER BY 3`, jobID)
}

func scanMessage(r *row) (m storedMessage) {
	text := r.text()
	if err := json.Unmarshal([]byte(r.text()), &m); err != nil { // the text may quote anything
		m = storedMessage{Failure: Failure{Parts: advice.Pack(advice.AboutRows(err))}}
	}
	m.Text = cmp.Or(m.Text, text)
	return m
}

// Parts returns the parts of the newest message that a text repeats, as a whole or in part, or "".
func (all Messages) Parts(text string) advice.Packed {
	for _, m := range slices.Backward(all) {
		if strings.Contains(text, m.Text) || strings.Contains(m.Text, text) {
			return m.Parts
		}
	}
	return ""
}

// AddWarning records a warning with its parts as an event of a job.
func (j *Jobs) AddWarning(ctx context.Context, jobID string, warning *advice.Message) error {
	parts := advice.Pack(warning.Excerpt(storable(warning.Error())))
	return j.AddEvent(ctx, jobID, WarningKind, warning.Error(), detailOf(Failure{Parts: parts}))
}
