package backup

import (
	"bytes"
	"crypto/rand"
	"errors"
	"testing"
)

func TestASpoolNeedsAFileOnlyBeyondItsMemory(t *testing.T) {
	t.Parallel()
	const limit = 4 * spoolBlock
	for size, needsFile := range map[int]bool{0: false, limit / 2: false, 2*limit + 1: true} {
		s := newSpool(t.Context(), t.TempDir(), image{}, 0)
		s.held.limit = limit
		state := make([]byte, size)
		_, _ = rand.Read(state)
		_, writeErr := s.Write(state)
		_, endErr := s.image()
		var got bytes.Buffer
		_, readErr := s.WriteTo(&got)
		if err := errors.Join(writeErr, endErr, readErr, s.close()); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(got.Bytes(), state) || (s.held.file != nil) != needsFile {
			t.Errorf("of %d bytes, %d came back, and %d were in a file", size, got.Len(), s.held.filed)
		}
	}
}
