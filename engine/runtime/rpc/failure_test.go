package rpc

import (
	"errors"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestFailuresHaveNoWordsOfGRPC(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		err  error
		want string
	}{
		{status.Error(codes.Unknown, "the state of this cluster is not backed up"), "the state of this cluster is not backed up"},
		{status.Error(codes.Unavailable, `connection error: desc = "transport: Error while dialing: connect to n1:5801: connection refused"`), "the node does not respond: connect to n1:5801: connection refused"},
		{status.Error(codes.Unavailable, "error reading from server: EOF"), "the node does not respond: error reading from server: EOF"},
		{errors.New("closed"), "closed"},
	} {
		got := plainError(c.err)
		if got.Error() != c.want || !errors.Is(got, c.err) {
			t.Errorf("%v becomes %v, want %s", c.err, got, c.want)
		}
	}
}
