package state

import (
	"context"
	"encoding/json"

	"seikan/db"
)

// AuditKind is the kind of events that record who did what. Message is the action, such as user_created or
// job_submitted, and Detail an AuditDetail as JSON. JobID is empty if the action concerns no job.
const AuditKind = "AUDIT"

// Audited is the detail of a DESIRED event that comes with an audit event, which says more: JSON without members.
const Audited = "{}"

// The actions of audit events.
const (
	SignedIn        = "signed_in"
	SignInFailed    = "sign_in_failed" // Count attempts
	UserCreated     = "user_created"
	UserRemoved     = "user_removed"
	RoleChanged     = "role_changed"
	PasswordChanged = "password_changed"
	PasswordReset   = "password_reset" // by somebody else
	LinkCreated     = "link_created"   // with which the user sets a password
	TokenCreated    = "token_created"
	TokenRevoked    = "token_revoked"
	JobSubmitted    = "job_submitted"
	JobRestored     = "job_restored"
	JobCanceled     = "job_canceled"
	JobSavepoint    = "job_savepoint"    // stopped with a savepoint
	JobCompared     = "job_compared"     // source and target
	JobRepaired     = "job_repaired"     // rows of the target were made equal to those of the source
	ResyncRequested = "resync_requested" // of Table
	CursorsReset    = "cursors_reset"    // the next run reads everything

	JobMoved               = "job_moved"                // to Node; Data names the job
	GroupsChanged          = "groups_changed"           // of User; Group lists the new ones
	ConnectionGroupChanged = "connection_group_changed" // of the connection in Data
	JobGroupChanged        = "job_group_changed"        // of the job in Schedule

	CutoverRequested = "cutover_requested"

	SignInRefused = "sign_in_refused" // Count times, for Reason
	UserRevoked   = "user_revoked"    // of User, for Reason: sessions and tokens were deleted
	UserSuspended = "user_suspended"  // of User, until the next sign-in

	RejectedViewed    = "rejected_viewed" // Data is the number of rows, as in the next two
	RejectedRetried   = "rejected_retried"
	RejectedDiscarded = "rejected_discarded"
	JobPreviewed      = "job_previewed"     // rows of Data were shown
	ConnectionTried   = "connection_tested" // to the systems of Data
	TagsChanged       = "tags_changed"      // of a node
	NodeDrained       = "node_drained"
	NodeResumed       = "node_resumed" // takes tasks again
	NodeRemoved       = "node_removed"
	MasterMoved       = "leadership_transferred"
	HistoryQueried    = "history_queried"
	QuerySaved        = "query_saved"
	QueryDeleted      = "query_deleted"
	ScheduleSaved     = "schedule_saved"
	SchedulePaused    = "schedule_paused"
	ScheduleResumed   = "schedule_resumed"
	ScheduleRemoved   = "schedule_removed"
	JobSaved          = "job_saved" // this and the next three are for saved jobs without a schedule
	JobPaused         = "job_paused"
	JobResumed        = "job_resumed"
	JobRemoved        = "job_removed"
	BackfillStarted   = "backfill_started" // or resumed: Count runs in the range Data
	BackfillAborted   = "backfill_canceled"

	CleanupRequested = "cleanup_requested" // this and the next three have the job in Schedule, and what is deleted in Data
	CleanupDone      = "cleanup_done"
	CleanupCanceled  = "cleanup_canceled" // because the data is needed
	CleanupDismissed = "cleanup_dismissed"

	SchemaChangeApproved = "schema_change_approved" // of Table; Data describes the change, as in the next one
	SchemaChangeIgnored  = "schema_change_ignored"

	DifferenceAccepted = "difference_accepted" // of Table; Data is its code, as in the next one
	DifferenceReopened = "difference_reopened"

	ConnectionSaved   = "connection_saved" // this and the following have the name in Data
	ConnectionRemoved = "connection_removed"
	ChannelSaved      = "alert_channel_saved"
	ChannelRemoved    = "alert_channel_removed"
	RuleSaved         = "alert_rule_saved"
	RuleRemoved       = "alert_rule_removed"

	KeyActivated   = "cluster_key_activated" // Data is its ID
	KeysRetired    = "cluster_keys_retired"  // Data is the ID of the key that remains; Count backups were deleted
	HashKeyDeleted = "hash_key_deleted"

	AuthorityActivated = "authority_activated" // Data is its fingerprint
	CertificateRevoked = "certificate_revoked" // of Node; Data is its address
)

// Actor is who does something.
type Actor struct {
	Name    string `json:"actor,omitempty"`     // of the user; empty: nobody has signed in
	Client  string `json:"client,omitempty"`    // console, rest, cli, or the trigger of a saved job
	Address string `json:"client_ip,omitempty"` // of the client, without port
}

type actorKey struct{}

// WithActor adds who makes the changes of ctx. CreateJob, Restart and SetDesired record it.
func WithActor(ctx context.Context, by Actor) context.Context {
	return context.WithValue(ctx, actorKey{}, by)
}

// ActorOf returns who makes the changes of ctx; known is false for the program itself.
func ActorOf(ctx context.Context) (by Actor, known bool) {
	by, known = ctx.Value(actorKey{}).(Actor)
	return by, known
}

// AuditDetail is the detail of an audit event.
type AuditDetail struct {
	Actor
	User  string `json:"user,omitempty"`  // whom it concerns, if not the actor
	Role  string `json:"role,omitempty"`  // the new one
	Token string `json:"token,omitempty"` // its name
	Query string `json:"query,omitempty"` // the name of a saved one
	Node  string `json:"node,omitempty"`  // its ID
	Data  string `json:"data,omitempty"`  // what was read
	Count int    `json:"count,omitempty"`
	// Group is the new group of a connection or a job, or the new groups of a user; empty: none.
	Group string `json:"group,omitempty"`
	// Provider is oidc or ldap in events of single sign-on. Reason is the code of a refusal or revocation, or a SkipReason.
	Provider string `json:"provider,omitempty"`
	Reason   string `json:"reason,omitempty"`
	// Schedule is the name of the saved job.
	Schedule string `json:"schedule,omitempty"`
	// Parameters are the values with which a run of a saved job was submitted.
	Parameters Parameters `json:"parameters,omitempty"`
	// PlannedMS is when a start was due. Of several skipped starts, it is the first, and LastPlannedMS the last.
	PlannedMS     int64 `json:"planned_ms,omitempty"`
	LastPlannedMS int64 `json:"last_planned_ms,omitempty"`
	// Table is the table of a resync, which deletes rows from the target tables in Prunes.
	Table  string `json:"table,omitempty"`
	Prunes string `json:"prunes,omitempty"`
	// DropsColumns indicates that the approval of a schema change drops columns from the targets.
	DropsColumns bool `json:"drops_columns,omitempty"`
	QueryDetail
	TriggerDetail
}

// QueryDetail is the detail of HistoryQueried. With Count, it is of that many queries: TookMS and Rows are sums.
type QueryDetail struct {
	SQL    string `json:"sql,omitempty"` // the beginning; empty: of several queries
	TookMS int64  `json:"took_ms,omitempty"`
	Rows   int64  `json:"rows,omitempty"`
	Code   string `json:"error_code,omitempty"` // see query.Code
	Error  string `json:"error,omitempty"`      // why the query was rejected or ended
}

// Audit records an action that has no write of its own to go with.
func (j *Jobs) Audit(ctx context.Context, action, jobID string, d AuditDetail) error {
	event := j.audit(action, jobID, d)
	return j.do(ctx, "record "+action, func() ([]db.Statement, error) { return []db.Statement{event}, nil })
}

// auditOf returns the event of a change to a job, if ctx has an actor.
func (j *Jobs) auditOf(ctx context.Context, action, jobID string) []db.Statement {
	by, known := ActorOf(ctx)
	if !known {
		return nil
	}
	return []db.Statement{j.audit(action, jobID, AuditDetail{Actor: by})}
}

func (j *Jobs) audit(action, jobID string, d AuditDetail) db.Statement {
	detail, err := json.Marshal(d)
	if err != nil {
		panic("state: texts are always JSON: " + err.Error())
	}
	return j.event(jobID, AuditKind, action, string(detail))
}

// writeNamed changes a connection, a channel or a rule, and records who did.
func (j *Jobs) writeNamed(ctx context.Context, action, name string, decide func() ([]db.Statement, error)) error {
	by, _ := ActorOf(ctx)
	return j.do(ctx, "change "+name, func() ([]db.Statement, error) {
		statements, err := decide()
		return append(statements, j.audit(action, "", AuditDetail{Actor: by, Data: name})), err
	})
}

// removeNamed deletes the row with a name, or returns ErrNotFound.
func (j *Jobs) removeNamed(ctx context.Context, action, table, name string, also ...db.Statement) error {
	return j.writeNamed(ctx, action, name, func() ([]db.Statement, error) {
		rows, err := j.query(ctx, "SELECT 1 FROM "+table+" WHERE name = ?", name)
		if err == nil && len(rows) == 0 {
			err = ErrNotFound
		}
		return append(also, db.S("DELETE FROM "+table+" WHERE name = ?", name)), err
	})
}
