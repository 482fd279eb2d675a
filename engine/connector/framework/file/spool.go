package file

import (
	"fmt"
	"io"
	"os"
)

// Spool collects the content of a file in the node's temporary directory. It leaves nothing behind if the process dies.
type Spool struct {
	file *os.File
	size int64
}

// NewSpool returns an empty Spool, which the caller must close.
func NewSpool() (*Spool, error) {
	f, err := os.CreateTemp("", "seikan-upload-")
	if err != nil {
		return nil, spoolError(err)
	}
	_ = os.Remove(f.Name()) // the descriptor keeps the content
	return &Spool{file: f}, nil
}

// Write appends to the content.
func (s *Spool) Write(p []byte) (int, error) {
	n, err := s.file.WriteAt(p, s.size)
	s.size += int64(n)
	return n, spoolError(err)
}

// Size returns the length of the content.
func (s *Spool) Size() int64 { return s.size }

// From returns a reader of the content after an offset.
func (s *Spool) From(offset int64) io.Reader {
	return io.NewSectionReader(s.file, offset, s.size-offset)
}

// Reset discards the content.
func (s *Spool) Reset() error {
	s.size = 0
	return spoolError(s.file.Truncate(0))
}

// Close frees the disk space.
func (s *Spool) Close() error { return s.file.Close() }

// spoolError does not wrap err, which would be taken for an error of the target.
func spoolError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("buffer the upload on this node: %v; set TMPDIR to a writable directory with enough space", err)
}
