package sqlite

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"reflect"
	"sync"
	"time"

	"modernc.org/libc"
	sqlite3 "modernc.org/sqlite/lib"
)

// interruptEvery is how often an interrupt is repeated. SQLite forgets one that arrives between two statements.
const interruptEvery = 10 * time.Millisecond

// InterruptOn implements dialect.Driver. The driver itself interrupts a query only until its first row, and no statement
// that has the context of Running.
func (files) InterruptOn(ctx context.Context, conn *sql.Conn) (stop func()) {
	var session sync.Locker
	_ = conn.Raw(func(c any) error { // a closed connection runs nothing
		if guarded, ok := c.(*guardedConn); ok {
			c = guarded.driverConn
		}
		session, _ = c.(sync.Locker)
		return nil
	})
	if session == nil {
		return func() {}
	}
	stopped, done := make(chan struct{}), make(chan struct{})
	unwatch := context.AfterFunc(ctx, func() {
		defer close(done)
		for {
			interrupt(session)
			select {
			case <-stopped:
				return
			case <-time.After(interruptEvery):
			}
		}
	})
	return sync.OnceFunc(func() {
		if !unwatch() {
			close(stopped)
			<-done
		}
	})
}

// interrupt needs SQLite's handle, which the driver keeps to itself. The driver holds the lock while it frees and clears the handle.
func interrupt(session sync.Locker) {
	session.Lock()
	defer session.Unlock()
	handle := reflect.ValueOf(session).Elem().FieldByName("db")
	if handle.Kind() != reflect.Uintptr || handle.IsZero() {
		return
	}
	tls := libc.NewTLS()
	defer tls.Close()
	sqlite3.Xsqlite3_interrupt(tls, uintptr(handle.Uint()))
}

// interruptibleRows ends an InterruptOn when it is closed.
type interruptibleRows struct {
	driver.Rows
	stop func()
}

func (r interruptibleRows) Close() error {
	r.stop()
	return r.Rows.Close()
}
