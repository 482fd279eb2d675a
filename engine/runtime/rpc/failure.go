package rpc

import (
	"regexp"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// failure is an error of a question in the words of the node that answered, or in plain ones if none did. gRPC's own
// text is for programmers.
type failure struct {
	text string
	err  error
}

func (f failure) Error() string { return f.text }
func (f failure) Unwrap() error { return f.err }

// dialing matches what gRPC says of a node that it cannot connect to; the group is why.
var dialing = regexp.MustCompile(`^connection error: desc = "transport: [^:]*: (.*)"$`)

func plain(err error) error {
	s, ok := status.FromError(err)
	switch {
	case !ok || s.Message() == "":
		return err
	case s.Code() != codes.Unavailable:
		return failure{s.Message(), err}
	}
	text := s.Message()
	if m := dialing.FindStringSubmatch(text); m != nil {
		text = m[1]
	}
	return failure{"the node does not respond: " + text, err}
}
