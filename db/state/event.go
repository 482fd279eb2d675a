package state

import (
	"context"
	"slices"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/secret"
)

// Event is something that happened to a job. Changes of the status, the desired state and the owner
// record their own events (kinds STATUS, DESIRED and CLAIMED).
type Event struct {
	ID      int64     `json:"ID"` // increases
	JobID   string    `json:"JobID"`
	RunNo   int64     `json:"RunNo"`
	At      time.Time `json:"At"`
	Kind    string    `json:"Kind"`
	Message string    `json:"Message"` // for users
	Detail  string    `json:"Detail"`  // for programs: JSON, or empty
}

// AddEvent records an event of the job's current run.
func (j *Jobs) AddEvent(ctx context.Context, jobID, kind, message, detail string) error {
	at := j.event(jobID, kind, message, detail)
	return j.do(ctx, "add event to job "+jobID, func() ([]db.Statement, error) {
		return []db.Statement{at}, nil
	})
}

// AddEvents records several events at once. It uses their JobID, Kind, Message and Detail, and At unless it is zero.
func (j *Jobs) AddEvents(ctx context.Context, events []Event) error {
	var all []db.Statement
	for _, e := range events {
		if e.At.IsZero() {
			e.At = j.now()
		}
		all = append(all, eventAt(e.At, e.JobID, e.Kind, e.Message, e.Detail))
	}
	return j.do(ctx, "add events", func() ([]db.Statement, error) { return all, nil })
}

func (j *Jobs) event(jobID, kind, message, detail string) db.Statement {
	return eventAt(j.now(), jobID, kind, message, detail)
}

// keyedKinds are the kinds of events that are looked up by their messages. These must not depend on the secrets that a node has
// read, since one of them may be a word such as "pipeline".
var keyedKinds = []string{"STATUS", "DESIRED", AuditKind, ClaimKind, CommandKind, NodeKind}

func eventAt(at time.Time, jobID, kind, message, detail string) db.Statement {
	switch {
	case kind == FileKind: // the path identifies the job
	case slices.Contains(keyedKinds, kind):
		message, detail = strings.ToValidUTF8(secret.Mask(message), "\uFFFD"), secret.Mask(detail)
	default:
		message, detail = storable(message), secret.Mask(detail)
	}
	return db.S(`INSERT INTO event(job_id, run_no, at_ms, kind, message, detail)
		VALUES (?, COALESCE((SELECT run_no FROM job WHERE id = ?), 0), ?, ?, ?, ?)`,
		jobID, jobID, at.UnixMilli(), kind, message, detail)
}

func (j *Jobs) statusEvent(jobID string, s Status, detail string) db.Statement {
	return j.event(jobID, "STATUS", string(s), detail)
}

const eventColumns = "id, job_id, run_no, at_ms, kind, message, detail"

func scanEvents(rows []*row) []Event {
	var out []Event
	for _, r := range rows {
		out = append(out, Event{ID: r.number(), JobID: r.text(), RunNo: r.number(), At: r.time(), Kind: r.text(),
			Message: r.text(), Detail: r.text()})
	}
	return out
}

// Events lists the events of a job with an ID greater than after, oldest first. If there are more
// than limit, it returns the newest ones.
func (j *Jobs) Events(ctx context.Context, jobID string, after int64, limit int) ([]Event, error) {
	rows, err := j.query(ctx, "SELECT "+eventColumns+" FROM event WHERE job_id = ? AND id > ? ORDER BY id DESC LIMIT ?",
		jobID, after, int64(max(limit, 1)))
	slices.Reverse(rows)
	return scanEvents(rows), err
}

// NodeKind is the kind of events of nodes. Message is one of the names below, and Detail a NodeDetail as JSON.
const NodeKind = "NODE"

// What happens to nodes.
const (
	NodeJoined  = "node_joined"
	NodeOffline = "node_offline" // it does not respond
	NodeStopped = "node_stopped" // on request
	NodeOnline  = "node_online"  // again
	NodeLeft    = "node_left"    // it was removed from the cluster
	NewMaster   = "master_changed"
)

// NodeDetail is the detail of an event of a node.
type NodeDetail struct {
	ID    string `json:"node_id"`
	Node  string `json:"node"`            // its address
	Tasks int    `json:"count,omitempty"` // that ran on it and move to other nodes
}

// FileKind is the kind of the event that names the file of a job without a name, in Message. Jobs from the same file are the same
// job.
const FileKind = "FILE"

// ComparedKind is the kind of the event that ends a comparison of a job's source and target. Message is the result, and Detail a
// verify.Record as JSON.
const ComparedKind = "COMPARED"

// RestoredKind is the kind of the event that says, in Message, which rows a restore writes a second time.
const RestoredKind = "RESTORED"

// WarningKind is the kind of the event that warns, in Message, of what a new job is about to do.
const WarningKind = "WARNING"

// storable returns a message without secrets. Invalid UTF-8, as in some file names, would keep a failure from being recorded.
func storable(message string) string { return strings.ToValidUTF8(secret.Conceal(message), "\uFFFD") }
