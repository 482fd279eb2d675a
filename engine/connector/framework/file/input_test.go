package file

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"

	"seikan/engine/plugin"
)

// cutSystem is a System whose connection ends after the first bytes of a file.
type cutSystem struct{ System }

var errCut = fmt.Errorf("log in again: %w: %w", syscall.ECONNRESET, io.EOF)

func (cutSystem) Open(context.Context, string) (io.ReadCloser, error) {
	return io.NopCloser(io.MultiReader(strings.NewReader("1,a\n"), iotest.ErrReader(errCut))), nil
}

func (cutSystem) OpenAt(context.Context, string) (plugin.ReaderAtCloser, error) { return cutAt{}, nil }

type cutAt struct{ io.Closer }

func (cutAt) ReadAt(p []byte, _ int64) (int, error) { return copy(p, "1,a\n"), errCut }

// TestALostConnectionIsNotTheEndOfAFile because formats would read the rows before it and leave out the others.
func TestALostConnectionIsNotTheEndOfAFile(t *testing.T) {
	t.Parallel()
	f := &input{sys: cutSystem{}}
	r, err := f.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_, stream := io.ReadAll(r)
	at, err := f.OpenAt(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_, random := at.ReadAt(make([]byte, 100), 0)
	for _, err := range []error{stream, random} {
		if errors.Is(err, io.EOF) || !errors.Is(err, syscall.ECONNRESET) || !errors.As(err, new(syscall.Errno)) {
			t.Errorf("%v", err)
		}
	}
}
