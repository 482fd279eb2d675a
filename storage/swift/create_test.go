//go:build files

package swift

import (
	"bytes"
	"io"
	"net/http"
	"strconv"
	"testing"

	sdk "github.com/ncw/swift/v2"
)

// TestSwiftConditionalWritesAreNotAtomic is the reason why there is no Create: Swift checks whether
// the name is taken when a request starts, not when its object becomes visible. If this test ever
// fails, Create can use If-None-Match.
func TestSwiftConditionalWritesAreNotAtomic(t *testing.T) {
	t.Parallel()
	s := connect(t, nil)
	const size = 16 << 20
	put := func(size int, body io.Reader) error {
		h := sdk.Headers{"If-None-Match": "*", "Content-Length": strconv.Itoa(size)}
		_, _, err := s.conn.Call(t.Context(), s.conn.StorageUrl, sdk.RequestOpts{Container: s.c.Container, ObjectName: "taken", Operation: "PUT", Headers: h, Body: body, NoResponse: true})
		return err
	}
	half := bytes.NewReader(make([]byte, size/2))
	second := make(chan error, 1)
	inTheMiddle := readerFunc(func([]byte) (int, error) { // the server has taken most of the first half
		second <- put(size, bytes.NewReader(make([]byte, size)))
		return 0, io.EOF
	})
	if err := put(size, io.MultiReader(half, inTheMiddle, bytes.NewReader(make([]byte, size/2)))); err != nil {
		t.Errorf("the first writer: %v", err)
	}
	if err := <-second; err != nil {
		t.Errorf("the second writer: %v", err)
	}
	// Without a body: the server answers at once and hangs up on whoever still sends.
	if err := put(0, http.NoBody); statusOf(err) != 412 {
		t.Errorf("a writer that comes later is told %v, want status 412", err)
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }
