package rowwise

import (
	"bufio"
	"io"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
)

// ErrTooLong means that a part of a file exceeds the maximum length of a row.
var ErrTooLong = advice.Errorf("too long")

// Limit is a reader that fails after delimited.MaxRow bytes without a call of Reset. It keeps parsers from using up
// the memory.
type Limit struct {
	in   *bufio.Reader
	read int
}

// NewLimit returns a Limit that reads from in.
func NewLimit(in io.Reader) *Limit { return &Limit{in: bufio.NewReaderSize(in, 64<<10)} }

// Reset starts counting from zero.
func (l *Limit) Reset() { l.read = 0 }

// Peek returns the next n bytes without reading them.
func (l *Limit) Peek(n int) ([]byte, error) { return l.in.Peek(n) }

// Read implements io.Reader.
func (l *Limit) Read(p []byte) (int, error) {
	if err := l.check(); err != nil {
		return 0, err
	}
	n, err := l.in.Read(p)
	l.read += n
	return n, err
}

// ReadByte implements io.ByteReader.
func (l *Limit) ReadByte() (byte, error) {
	if err := l.check(); err != nil {
		return 0, err
	}
	l.read++
	return l.in.ReadByte()
}

func (l *Limit) check() error {
	if l.read > delimited.MaxRow {
		return advice.Errorf("%w: a string, a tag or a comment is longer than %d MiB", ErrTooLong, delimited.MaxRow>>20)
	}
	return nil
}
