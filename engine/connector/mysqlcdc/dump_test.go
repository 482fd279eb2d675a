package mysqlcdc

import (
	"bufio"
	"errors"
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
		d := &dump{conn: client, in: bufio.NewReader(client)}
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
