package postgres

import (
	"fmt"
	"net"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
)

// talk sends messages and returns what the answers are, up to the next ReadyForQuery.
func talk(t *testing.T, front *pgproto3.Frontend, messages ...pgproto3.FrontendMessage) (out []string) {
	t.Helper()
	for _, m := range messages {
		front.Send(m)
	}
	if err := front.Flush(); err != nil {
		t.Fatal(err)
	}
	for {
		m, err := front.Receive()
		if err != nil {
			t.Fatal(err)
		}
		switch m := m.(type) {
		case *pgproto3.ReadyForQuery:
			return out
		case *pgproto3.AuthenticationCleartextPassword, *pgproto3.AuthenticationOk, *pgproto3.ParameterStatus, *pgproto3.BackendKeyData:
		case *pgproto3.DataRow:
			out = append(out, fmt.Sprintf("%s", m.Values))
		case *pgproto3.CommandComplete:
			out = append(out, string(m.CommandTag))
		case *pgproto3.ErrorResponse:
			out = append(out, m.Code)
		default:
			out = append(out, fmt.Sprintf("%T", m)[len("*pgproto3."):])
		}
	}
}

// TestAPortalReturnsRowsInParts reads rows as JDBC does with a fetch size.
func TestAPortalReturnsRowsInParts(t *testing.T) {
	t.Parallel()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", serve(t, nil).addr)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	front := pgproto3.NewFrontend(conn, conn)
	sync := &pgproto3.Sync{}
	next := &pgproto3.Execute{Portal: "p", MaxRows: 1}
	query := &pgproto3.Parse{Query: "SELECT run_id FROM job_runs ORDER BY 1"}
	for i, step := range []struct {
		send []pgproto3.FrontendMessage
		want []string
	}{
		{[]pgproto3.FrontendMessage{&pgproto3.StartupMessage{ProtocolVersion: pgproto3.ProtocolVersion30, Parameters: map[string]string{"user": "ann"}}, &pgproto3.PasswordMessage{Password: "analyst"}}, nil},
		{[]pgproto3.FrontendMessage{&pgproto3.Query{String: "BEGIN"}}, []string{"BEGIN"}},
		{[]pgproto3.FrontendMessage{query, &pgproto3.Bind{DestinationPortal: "p"}, &pgproto3.Describe{ObjectType: 'P', Name: "p"}, next, sync},
			[]string{"ParseComplete", "BindComplete", "RowDescription", "[1-1]", "PortalSuspended"}},
		{[]pgproto3.FrontendMessage{next, sync}, []string{"[2-1]", "PortalSuspended"}},
		{[]pgproto3.FrontendMessage{next, sync}, []string{"SELECT 0"}},
		{[]pgproto3.FrontendMessage{&pgproto3.Close{ObjectType: 'P', Name: "p"}, sync}, []string{"CloseComplete"}},
		{[]pgproto3.FrontendMessage{next, next, sync}, []string{"34000"}}, // after an error, the rest is skipped
		{[]pgproto3.FrontendMessage{&pgproto3.Query{String: "ROLLBACK"}}, []string{"ROLLBACK"}},
		{[]pgproto3.FrontendMessage{query, &pgproto3.Bind{DestinationPortal: "p"}, next, sync}, []string{"ParseComplete", "BindComplete", "[1-1]", "PortalSuspended"}},
		{[]pgproto3.FrontendMessage{next, sync}, []string{"34000"}}, // without a transaction, Sync has closed it
		{[]pgproto3.FrontendMessage{&pgproto3.Parse{}, &pgproto3.Bind{}, &pgproto3.Describe{ObjectType: 'P'}, &pgproto3.Execute{}, sync}, []string{"ParseComplete", "BindComplete", "NoData", "EmptyQueryResponse"}},
	} {
		if got := talk(t, front, step.send...); !slices.Equal(got, step.want) {
			t.Errorf("step %d: %q, want %q", i, got, step.want)
		}
	}
}
