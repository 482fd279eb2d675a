package postgres

import (
	"context"
	"io"
	"sync/atomic"
	"time"
)

// justAnswered is how long an answer of the server says as much as that to a ping would. The steps of a job pass on a connection
// within this time.
const justAnswered = 100 * time.Millisecond

// timedReader notes when it has last received something.
type timedReader struct {
	io.Reader
	last atomic.Pointer[time.Time] // pgconn drains a broken connection in the background
}

func (r *timedReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if n > 0 {
		r.last.Store(new(time.Now()))
	}
	return n, err
}

// Ping implements driver.Pinger. It takes no round trip if the server has just answered. ResetSession notices if the server has
// closed the connection since.
func (c *pgConn) Ping(ctx context.Context) error {
	if c.direct && c.IsValid() && time.Since(*c.input.last.Load()) < justAnswered {
		return ctx.Err()
	}
	return c.PgConn.Ping(ctx)
}
