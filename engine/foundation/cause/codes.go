// Package cause says why a job has failed: a stable code that an error carries from where it arises.
//
// Start with the table [Meanings]. A connector gives an error its code with [Code.Mark], and [Of] finds it again.
// The package never reads the text of an error, and its phrases have no names or values, so that an alert may quote them.
package cause

import "slices"

// Code is the kind of a failure. The values are stored, and users filter on them.
type Code string

// The codes. Meanings describes them.
const (
	LoginRejected      Code = "login_rejected"
	Unreachable        Code = "unreachable"
	TooManyConnections Code = "too_many_connections"
	ConnectionFailed   Code = "connection_failed"
	Timeout            Code = "timeout"
	Interrupted        Code = "interrupted"
	OutOfResources     Code = "out_of_resources"
	Unavailable        Code = "unavailable"
	PermissionDenied   Code = "permission_denied"
	TableMissing       Code = "table_missing"
	TargetMissing      Code = "target_missing"
	TargetUnfit        Code = "target_unfit"
	TargetNotEmpty     Code = "target_not_empty"
	RowRejected        Code = "row_rejected"
	ValueRejected      Code = "value_rejected"
	ConstraintViolated Code = "constraint_violated"
	RolledBack         Code = "rolled_back"
	StatementInvalid   Code = "statement_invalid"
	FileMissing        Code = "file_missing"
	FileDenied         Code = "file_denied"
	DiskFull           Code = "disk_full"
	Misconfigured      Code = "misconfigured"
	Differences        Code = "differences"
	StartRefused       Code = "start_refused"
	TimeLimit          Code = "time_limit"
	NoNode             Code = "no_node"
	NodeLost           Code = "node_lost"
	Crashed            Code = "crashed"
	Other              Code = "other"
	Unknown            Code = "unknown"
)

// Action is the page or button that leads to the fix of a failure.
type Action string

// The actions.
const (
	EditConnection Action = "edit_connection"
	EditTables     Action = "edit_tables"
	EditTarget     Action = "edit_target"
	AllowRejected  Action = "allow_rejected"
)

// Meaning describes a code.
type Meaning struct {
	Code Code
	// Summary is the phrase for people. Releases have stored it in place of a code, so do not reword it.
	Summary string
	Action  Action // may be empty
	// OfTable indicates that the failure can be that of one table. Otherwise all tables share it, and its cause names none.
	OfTable bool
	Remedy  string // for the manual
}

// Meanings has all codes, in the order of the manual.
var Meanings = []Meaning{
	{LoginRejected, "the server rejected the login", EditConnection, false, "Correct the user, password or key."},
	{Unreachable, "a server cannot be reached", EditConnection, false, "Start the server, or correct its address."},
	{TooManyConnections, "a server has no connection free", EditConnection, false, "Run fewer jobs at once, or raise the server's limit."},
	{ConnectionFailed, "the connection to the database failed", EditConnection, false, "Check the name of the database and the TLS settings."},
	{Timeout, "a server did not respond in time", "", false, "Check the load of the server, and the network."},
	{Interrupted, "a connection or file ended unexpectedly", "", false, "Check the server's log, or whether the file is complete."},
	{OutOfResources, "the database is out of resources", "", false, "Give the database more memory or disk space."},
	{Unavailable, "the database is unavailable or has canceled a statement", "", false, "Check the database's log and its timeouts."},
	{PermissionDenied, "the user lacks a privilege that the job needs", "", true, "Grant the privilege that the error names."},
	{TableMissing, "a source table does not exist", EditTables, true, "Restore the table, or remove it from the job."},
	{TargetMissing, "a target does not exist", EditTarget, true, "Create the target, or let the save mode create it."},
	{TargetUnfit, "a target lacks a column or a key that the job needs", EditTarget, true, "Alter the target as the error says."},
	{TargetNotEmpty, "a target has rows, which the save mode does not allow", EditTarget, true, "Choose another target or save mode."},
	{RowRejected, "more rows were rejected than the job allows", AllowRejected, true, "Correct the rows, or allow rejected rows."},
	{ValueRejected, "the database rejected a value", "", true, "Correct the value, or the type of its column."},
	{ConstraintViolated, "a row violates a constraint", "", true, "Correct the row, or the constraint."},
	{RolledBack, "the database rolled a transaction back", "", true, "Look for other writers of the table."},
	{StatementInvalid, "a table, column or privilege is missing, or a statement is invalid", "", true, "Correct the query or the table."},
	{FileMissing, "a file or directory does not exist", "", true, "Correct the path."},
	{FileDenied, "access to a file or directory was denied", "", true, "Give the job's account access."},
	{DiskFull, "a disk is full", "", false, "Free space."},
	{Misconfigured, "a source, transform or sink cannot work as configured", "", true, "Correct the option that the error names."},
	{Differences, "the job is strict, and its report has differences", "", false, "Fix the differences, or turn off strict mode."},
	{StartRefused, "the job could not be started", "", false, "Follow the problem that the saved job shows."},
	{TimeLimit, "the run or one of its steps took too long", "", false, "Look at what the tasks were doing, or raise the limit."},
	{NoNode, "no node can run the job", "", false, "Add capacity, or start the node that has the job's files."},
	{NodeLost, "the node or process that ran the job has ended", "", false, "Check its log, and start the job again."},
	{Crashed, "a task panicked", "", false, "Report the stack trace as a bug."},
	{Other, "an error occurred", "", true, "Read the error."},
	{Unknown, "the cause was not recorded", "", false, "An older release has run the job. Read the error."},
}

// Meaning returns the description of the code. A code of a later release has that of Other.
func (c Code) Meaning() Meaning {
	i := slices.IndexFunc(Meanings, func(m Meaning) bool { return m.Code == c })
	if i < 0 {
		return Other.Meaning()
	}
	return Meanings[i]
}

// Summary returns the phrase for people, which has a translation.
func (c Code) Summary() string { return c.Meaning().Summary }

// IsAboutConnection reports whether the code blames the address of a server or the login.
func (c Code) IsAboutConnection() bool { return c.Meaning().Action == EditConnection }

// OfSummary returns the code that a stored summary stands for, or Unknown. It finds the remedy for a failure without a code.
func OfSummary(summary string) Code {
	if summary == databaseLogin {
		return LoginRejected
	}
	for _, m := range Meanings {
		if m.Summary == summary {
			return m.Code
		}
	}
	return Unknown
}
