package rpc

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
)

// askError is an error of Ask, in the words of the node that answered, or in plain words if none did. gRPC's own text
// is for programmers.
type askError struct {
	text string
	err  error
}

func (f askError) Error() string { return f.text }
func (f askError) Unwrap() error { return f.err }

const (
	// partsTrailer has the parts of an error of Ask.
	partsTrailer   = "parts-bin"
	longestTrailer = 3000 // bytes, well within gRPC's limit for headers
)

// typedError is an error of Ask with its parts.
type typedError struct {
	error
	parts advice.Packed
}

func (e typedError) Unwrap() error          { return e.error }
func (e typedError) Parts() *advice.Message { return e.parts.In(e.Error()) }

func withParts(err error, trailer metadata.MD) error {
	if parts := trailer.Get(partsTrailer); len(parts) > 0 {
		return typedError{err, advice.Packed(parts[0])}
	}
	return err
}

// dialError matches what gRPC says of a node that it cannot connect to; the group is why.
var dialError = lazyregexp.New(`^connection error: desc = "transport: [^:]*: (.*)"$`)

// plainError rewords a gRPC status for users. The result wraps err.
func plainError(err error) error {
	s, ok := status.FromError(err)
	switch {
	case !ok || s.Message() == "":
		return err
	case s.Code() != codes.Unavailable:
		return askError{s.Message(), err}
	}
	text := s.Message()
	if m := dialError.FindStringSubmatch(text); m != nil {
		text = m[1]
	}
	return askError{"the node does not respond: " + text, err}
}
