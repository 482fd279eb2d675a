package mysqlcdc

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestMissingHeartbeatsEndTheConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		defer server.Close()
		d := newDump(client)
		for range readTimeout / time.Second {
			if ready, err := d.await(time.Second); ready || err != nil {
				t.Fatal(ready, err)
			}
		}
		if _, err := d.await(time.Second); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("got %v, want a timeout", err)
		}
	})
}

// TestAPauseOfTheReaderIsNoTimeout pauses with half a packet in the buffer, as the job does while its target is slow or it searches the log.
func TestAPauseOfTheReaderIsNoTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		defer server.Close()
		go func() {
			_, _ = server.Write([]byte("\x02\x00\x00\x01\x00a" + "\x03\x00\x00\x02\x00b"))
			_, _ = server.Write([]byte("c"))
		}()
		d := newDump(client)
		for _, want := range []string{"a", "bc"} {
			if ready, err := d.await(time.Second); !ready || d.next() != nil {
				t.Fatal(ready, err)
			}
			if got, err := io.ReadAll(d); string(got) != want || err != nil {
				t.Fatalf("got %q, %v; want %q", got, err, want)
			}
			time.Sleep(2 * readTimeout)
		}
	})
}
