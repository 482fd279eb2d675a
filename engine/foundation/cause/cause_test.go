package cause

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"testing"

	"seikan/engine/foundation/retry"
)

type sqlError string

func (sqlError) Error() string      { return "refused" }
func (e sqlError) SQLState() string { return string(e) }

// The summaries are those of release 0.5.0, wherever that had one.
func TestAnErrorHasACodeAndKeepsItsSummary(t *testing.T) {
	const vague = "a table, column or privilege is missing, or a statement is invalid"
	for _, c := range []struct {
		err     error
		code    Code
		summary string
	}{
		{sqlError("28P01"), LoginRejected, "the database rejected the login"},
		{sqlError("08006"), ConnectionFailed, "the connection to the database failed"},
		{sqlError("22001"), ValueRejected, "the database rejected a value"},
		{sqlError("42P01"), TableMissing, vague},
		{sqlError("42501"), PermissionDenied, vague},
		{sqlError("42601"), StatementInvalid, vague},
		{retry.Full(sqlError("53300")), TooManyConnections, "the database is out of resources"},
		{sqlError("57014"), Unavailable, "the database is unavailable or has canceled a statement"},
		{&net.OpError{Err: errors.New("refused")}, Unreachable, "a server cannot be reached"},
		{Unreachable.Mark(context.DeadlineExceeded), Unreachable, "a server did not respond in time"},
		{fs.ErrPermission, FileDenied, "access to a file or directory was denied"},
		{TableMissing.Mark(sqlError("42P01")), TableMissing, "a source table does not exist"},
		{LoginRejected.Mark(errors.New("no")), LoginRejected, "the server rejected the login"},
	} {
		err := fmt.Errorf("read: %w", c.err)
		code := Of(err).Code
		if summary := Summarize(err, code); code != c.code || summary != c.summary {
			t.Errorf("%#v: got %s, %q", c.err, code, summary)
		}
	}
}

func TestMarksCompleteEachOther(t *testing.T) {
	inner := Facts{Code: Timeout, Side: Sink, Connection: "wh", Table: "t"}.Mark(errors.New("late"))
	err := Facts{Side: Source}.Mark(fmt.Errorf("read: %w", Unreachable.Mark(inner)))
	if got := Of(err); got != (Facts{Code: Unreachable, Side: Source, Table: "t"}) || err.Error() != "read: late" {
		t.Errorf("%v has %+v", err, got)
	}
}

func TestEachCodeHasItsOwnSummary(t *testing.T) {
	for _, m := range Meanings {
		if m.Code.Meaning() != m || OfSummary(m.Summary) != m.Code {
			t.Errorf("%s is ambiguous", m.Code)
		}
	}
	if got := Code("of_a_later_release").Summary(); got != Other.Summary() {
		t.Errorf("an unknown code reads %q", got)
	}
}
