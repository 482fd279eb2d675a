package archive

import (
	"context"
	"errors"
	"fmt"
	"io"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// refusal is the error for an archive that may be intact, but exceeds a limit or uses an unsupported feature.
type refusal struct{ error }

// diskError is the error of a temporary file.
type diskError struct{ error }

// storage reads from at or from stream, and remembers the first failure, which decoders would report as damage.
type storage struct {
	at     io.ReaderAt
	stream io.Reader
	err    error
}

func (s *storage) Read(p []byte) (int, error) { return s.note(s.stream.Read(p)) }

func (s *storage) ReadAt(p []byte, offset int64) (int, error) {
	if offset < 0 {
		return 0, errors.New("an offset is negative")
	}
	return s.note(s.at.ReadAt(p, offset))
}

func (s *storage) note(n int, err error) (int, error) {
	if err != io.EOF && s.err == nil {
		s.err = err
	}
	return n, err
}

// explain returns the error of reading the archive f. It is permanent if the content of the archive is the cause.
func (s *storage) explain(f plugin.File, err error) error {
	switch {
	case s.err != nil:
		return fmt.Errorf("read the archive %s: %w", f.Name(), s.err)
	case errors.As(err, new(diskError)), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("read the archive %s: %w", f.Name(), err)
	case errors.As(err, new(refusal)):
		return retry.Permanent(fmt.Errorf("the archive %s cannot be read: %v; unpack it first", f.Name(), err))
	}
	// The cause is not wrapped, because it may be io.EOF.
	return retry.Permanent(advice.Errorf("the archive %s is damaged or incomplete (%v); get a complete copy of it", advice.Place(f.Name()), err))
}
