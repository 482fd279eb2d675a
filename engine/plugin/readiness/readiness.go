// Package readiness lets connectors tell New job what they find in their systems before a job is saved: the settings
// that they have checked, including those that are right, and the state of each target.
package readiness

import (
	"context"
	"slices"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
)

// ServerCheck is the result of checking one setting or privilege of a server.
type ServerCheck struct {
	// Code is wal_level, replication_slots, log_access, log_limit or binlog.
	Code   string `json:"code"`
	Passed bool   `json:"passed"`
	// Warning indicates that the job can run even if the check has not passed.
	Warning bool `json:"warning,omitempty"`
	// Values are what was found: level, free, total, user or limit.
	Values map[string]string `json:"values,omitempty"`
	// Statement solves the problem of a check that has not passed. The plan's diagnostic has the same Statement.
	Statement string `json:"statement,omitempty"`
}

// Checklist collects the checks of a plan.
type Checklist struct {
	mu     sync.Mutex
	checks []ServerCheck
}

type checklistKey struct{}

// WithChecklist returns a context in which Record adds to the returned list.
func WithChecklist(ctx context.Context) (context.Context, *Checklist) {
	list := new(Checklist)
	return context.WithValue(ctx, checklistKey{}, list), list
}

// Record adds checks to the list of the context, if it has one. A check replaces an earlier one with the same code.
func Record(ctx context.Context, checks ...ServerCheck) {
	list, ok := ctx.Value(checklistKey{}).(*Checklist)
	if !ok {
		return
	}
	list.mu.Lock()
	defer list.mu.Unlock()
	for _, check := range checks {
		if check.Passed {
			check.Statement = ""
		}
		list.checks = slices.DeleteFunc(list.checks, func(earlier ServerCheck) bool { return earlier.Code == check.Code })
		list.checks = append(list.checks, check)
	}
}

// Checks returns the recorded checks in their order. The result is not nil.
func (l *Checklist) Checks() []ServerCheck {
	l.mu.Lock()
	defer l.mu.Unlock()
	return append([]ServerCheck{}, l.checks...)
}

// The states of a Target.
const (
	Missing = "missing"
	Empty   = "empty"
	HasRows = "has_rows"
)

// Target is what a sink finds where it would write one table.
type Target struct {
	State string `json:"state,omitempty"` // missing, empty or has_rows; absent if it is unknown
	Rows  int64  `json:"rows,omitempty"`  // estimated; absent if it is unknown
	// Stricter are the columns that refuse some values which the source can have.
	Stricter []string `json:"stricter,omitempty"`
	// Grants are the statements that let the user do what the job does. They are absent unless a privilege is known to be missing.
	Grants []string `json:"grants,omitempty"`
}

// Solvable is a problem of a target that SQL statements solve.
type Solvable struct {
	Err        error
	Statements []string
}

// Error returns the problem without the statements.
func (s Solvable) Error() string { return s.Err.Error() }

// Unwrap returns the problem.
func (s Solvable) Unwrap() error { return s.Err }

// Unprivileged returns the permanent error of a user who needs grants to write a table, or nil if there are none.
func Unprivileged(table string, grants []string) error {
	if len(grants) == 0 {
		return nil
	}
	problem := advice.Errorf("the user lacks a privilege that the job needs for table %s", advice.Plain(table))
	return retry.Permanent(cause.Facts{Code: cause.PermissionDenied, Table: table}.Mark(Solvable{Err: problem, Statements: grants}))
}
