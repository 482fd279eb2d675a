package state

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/advice"
)

// The kinds of the events of alerts.
const (
	AlertFiredKind    = "ALERT_FIRED"
	AlertResolvedKind = "ALERT_RESOLVED"
)

const (
	// KeptAlerts is how many resolved alerts are kept.
	KeptAlerts = 1000
	// keptMessages limits the undelivered messages of all channels.
	keptMessages = 20_000
	eventsAtOnce = 2000
)

// Alert says that the condition of a rule holds, or held, for a job or a node.
type Alert struct {
	ID         string `json:"id"`
	Rule       string `json:"rule"`
	Kind       string `json:"kind"`    // of the rule
	Subject    string `json:"subject"` // name of the job, or address of the node
	JobID      string `json:"job_id,omitempty"`
	Cause      string `json:"cause"`
	Progress   int64  `json:"-"` // rows that the job had processed when the alert fired
	FiredMS    int64  `json:"fired_ms"`
	ResolvedMS int64  `json:"resolved_ms,omitempty"`

	CauseParts advice.Packed `json:"-"`
	Awaits     Awaited       `json:"-"`
}

// Awaited is what ends an alert, if that is not the usual for the kind of its rule. The values are stored.
type Awaited string

// What alerts await.
const (
	AwaitsCheckpoint Awaited = "checkpoint" // of a job that keeps failing
	AwaitsDecision   Awaited = "decision"   // about schema changes
)

// alertDetail is the column detail of an alert.
type alertDetail struct {
	Parts  advice.Packed `json:"parts,omitempty"`
	Awaits Awaited       `json:"awaits,omitempty"`
}

// awaitedInFormat4 converts an alert that was stored without a detail, as by release 0.3.0. The texts are those of that release.
func awaitedInFormat4(cause string) Awaited {
	switch {
	case strings.HasPrefix(cause, "the job keeps failing, and is retried until it works: "):
		return AwaitsCheckpoint
	case strings.HasPrefix(cause, "tables with schema changes that wait for approval: "):
		return AwaitsDecision
	}
	return ""
}

func scanAlert(r *row) Alert {
	a := Alert{ID: r.text(), Rule: r.text(), Kind: r.text(), Subject: r.text(), JobID: r.text(), Cause: r.text(),
		Progress: r.number(), FiredMS: r.number(), ResolvedMS: r.number()}
	var detail alertDetail
	if json.Unmarshal([]byte(r.text()), &detail) != nil {
		detail.Awaits = awaitedInFormat4(a.Cause)
	}
	a.CauseParts = detail.Parts
	a.Awaits = detail.Awaits
	return a
}

// Alerts returns the alerts that are firing and a number of resolved ones, the newest first.
func (j *Jobs) Alerts(ctx context.Context, resolved int) ([]Alert, error) {
	const query = `SELECT id, rule, kind, subject, job_id, cause, progress, fired_ms, resolved_ms, detail FROM alert
		WHERE resolved_ms IS NULL OR id IN (SELECT id FROM alert ORDER BY resolved_ms DESC LIMIT ?) ORDER BY fired_ms DESC, id`
	return list(ctx, j, scanAlert, query, int64(resolved))
}

// AlertCursor is how far the rules have been applied to the events.
type AlertCursor struct {
	Successes map[string]int64 // when each watched job last succeeded, in milliseconds
	Ended     []Run            // runs that have ended since the last RecordAlerts, in order

	from, until, version int64
}

// AlertCursor reads the cursor. Read the alerts after it. It returns ErrNotFound if there has never been a rule.
func (j *Jobs) AlertCursor(ctx context.Context) (c AlertCursor, err error) {
	rows, err := j.query(ctx, "SELECT event_id, COALESCE((SELECT max(id) FROM (SELECT id FROM event WHERE id > event_id ORDER BY id LIMIT ?)), event_id), version, successes FROM alert_cursor", int64(eventsAtOnce))
	if len(rows) == 0 {
		return c, cmp.Or(err, ErrNotFound)
	}
	c = AlertCursor{from: rows[0].number(), until: rows[0].number(), version: rows[0].number()}
	rows[0].decode(&c.Successes)
	c.Ended, err = list(ctx, j, scanRun, "SELECT "+runColumns+` FROM event CROSS JOIN job_run USING (job_id, run_no)
		WHERE id > ? AND id <= ? AND kind = 'STATUS' AND message = status ORDER BY id`, c.from, c.until)
	return c, err
}

// Behind reports whether more events may follow those that the cursor covers.
func (c AlertCursor) Behind() bool { return c.until-c.from >= eventsAtOnce }

// AlertMessage is a message that waits for its delivery to a channel.
type AlertMessage struct {
	ID, Channel, Body string
	Queued            time.Time
}

// RecordAlerts stores alerts that have fired or resolved, queues their messages and advances the cursor, in one write. It returns
// ErrConflict if another call has advanced the cursor since it was read.
func (j *Jobs) RecordAlerts(ctx context.Context, c AlertCursor, alerts []Alert, messages []AlertMessage) error {
	if len(alerts)+len(c.Ended) == 0 && c.until-c.from < eventsAtOnce/2 {
		return nil
	}
	const current = "(SELECT version FROM alert_cursor) = ?"
	out := append(db.Guard(current, c.version), db.S("UPDATE alert_cursor SET event_id = ?, successes = ?, version = version + 1", c.until, detailOf(c.Successes)))
	for _, a := range alerts {
		fired := advice.New("%s: %s: %s", advice.Plain(a.Rule), advice.Plain(a.Subject), a.CauseParts.In(a.Cause))
		event := j.event(a.JobID, AlertFiredKind, fired.Error(), detailOf(alertDetail{Parts: advice.Pack(fired)}))
		if a.ResolvedMS != 0 {
			event = j.event(a.JobID, AlertResolvedKind, a.Rule+": "+a.Subject, "")
		}
		out = append(out, event, db.S(`INSERT OR REPLACE INTO alert(id, rule, kind, subject, job_id, cause, progress, fired_ms, resolved_ms, detail)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, nullif(?, 0), ?)`,
			a.ID, a.Rule, a.Kind, a.Subject, a.JobID, a.Cause, a.Progress, a.FiredMS, a.ResolvedMS, detailOf(alertDetail{a.CauseParts, a.Awaits})))
	}
	for _, m := range messages {
		out = append(out, db.S("INSERT INTO alert_message(id, channel, body, queued_ms) SELECT ?, name, ?, ? FROM alert_channel WHERE name = ?", m.ID, m.Body, ms(j.now()), m.Channel))
	}
	out = append(out, db.S("DELETE FROM alert WHERE resolved_ms < (SELECT resolved_ms FROM alert ORDER BY resolved_ms DESC LIMIT 1 OFFSET ?)", int64(KeptAlerts)),
		db.S("DELETE FROM alert_message WHERE seq <= (SELECT max(seq) FROM alert_message) - ?", int64(keptMessages)))
	return j.do(ctx, "record alerts", func() ([]db.Statement, error) {
		rows, err := j.query(ctx, "SELECT "+current, c.version)
		if err == nil && rows[0].number() == 0 {
			err = ErrConflict
		}
		return out, err
	})
}

// NextAlertMessage returns the oldest undelivered message of a channel, or ErrNotFound.
func (j *Jobs) NextAlertMessage(ctx context.Context, channel string) (AlertMessage, error) {
	found, err := list(ctx, j, func(r *row) AlertMessage { return AlertMessage{r.text(), channel, r.text(), r.time()} },
		"SELECT id, body, queued_ms FROM alert_message WHERE channel = ? ORDER BY seq LIMIT 1", channel)
	if len(found) == 0 {
		return AlertMessage{}, cmp.Or(err, ErrNotFound)
	}
	return found[0], nil
}

// NoteDelivery records the result of a delivery on its channel: problem is empty after a success. With done, the message is removed.
func (j *Jobs) NoteDelivery(ctx context.Context, m AlertMessage, problem string, done bool) error {
	return j.do(ctx, "record a delivery to "+m.Channel, func() ([]db.Statement, error) {
		return []db.Statement{db.S("DELETE FROM alert_message WHERE channel = ? AND id = ? AND ?", m.Channel, m.ID, done),
			db.S("UPDATE alert_channel SET problem = ?, sent_ms = CASE ? WHEN '' THEN ? ELSE sent_ms END WHERE name = ?", problem, problem, ms(j.now()), m.Channel)}, nil
	})
}

// Recovered reports whether a job has completed a checkpoint since a time.
func (j *Jobs) Recovered(ctx context.Context, jobID string, since time.Time) (bool, error) {
	rows, err := j.query(ctx, "SELECT 1 FROM checkpoint WHERE job_id = ? AND status = 'COMPLETED' AND trigger_ms >= ? LIMIT 1", jobID, since.UnixMilli())
	return len(rows) > 0, err
}
