package mysql

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"runtime/debug"
	"syscall"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

// rowMeter counts the bytes that the driver receives for one row. The driver encrypts the connection itself, so the lengths of the
// packets are not visible here, and a row cannot be skipped.
type rowMeter struct {
	guard    dialect.RowGuard // its Admit is nil outside a guarded statement
	received int64            // since the row began
	admitted int64            // how many bytes it may have without another call of Admit
	refused  error
	// collectAt is when garbage is collected next. The driver copies a growing row after almost each packet, faster than the
	// collector notices.
	collectAt int64
}

// smallRow is how much the driver may receive before the row needs room in the job's budget.
const smallRow = 4 * plugin.BatchBytes

const (
	maxPacket = 16 << 20
	hugeRow   = 4 * maxPacket
)

// beginRow is called before the driver reads a row.
func (m *rowMeter) beginRow() {
	m.received = 0
	m.admitted = smallRow
	m.collectAt = hugeRow
}

// check is called before the driver receives more.
func (m *rowMeter) check() error {
	if m.guard.Admit == nil || m.received < smallRow {
		return nil
	}
	// TLS adds less than 1%, and the driver may have read the beginning of the next row.
	least := m.received - m.received/100 - plugin.BatchBytes/2
	limit := m.guard.Limit
	if limit.Ceiling > 0 && least > limit.Ceiling {
		m.refused = dialect.NewLargeRowError(limit.Explain(fmt.Sprintf("the row has more than %d bytes", least)))
		return m.refused
	}
	if m.received >= m.collectAt {
		m.collectAt += maxPacket
		debug.FreeOSMemory()
	}
	if m.received < m.admitted {
		return nil
	}
	m.admitted *= 4
	return m.guard.Admit(m.admitted)
}

// readSize is how much is read from the network at once. By itself, the driver makes a system call for each 4 KB of a result.
const readSize = 64 << 10

// meteredConn is a socket that counts what the driver reads.
type meteredConn struct {
	net.Conn
	raw   socket
	in    *bufio.Reader
	meter *rowMeter
}

// SyscallConn lets the driver check an idle connection through its file descriptor.
func (c meteredConn) SyscallConn() (syscall.RawConn, error) { return c.raw.SyscallConn() }

func (c meteredConn) Read(p []byte) (int, error) {
	if err := c.meter.check(); err != nil {
		return 0, err
	}
	// The kernel may hold several megabytes, which would complete a row without another check.
	n, err := c.in.Read(p[:min(len(p), plugin.BatchBytes/2)])
	c.meter.received += int64(n)
	return n, err
}

// meterKey is the key of the *rowMeter in the context of the driver's dialer, which has no other way to return it.
type meterKey struct{}

// metered lets the rowMeter of ctx, if there is one, count what is read from a new connection.
func metered(ctx context.Context, conn net.Conn) net.Conn {
	raw, isSocket := conn.(socket)
	meter, wanted := ctx.Value(meterKey{}).(*rowMeter)
	if !isSocket || !wanted {
		return conn
	}
	conn = endpoint.Coalesce(raw)
	return meteredConn{Conn: conn, raw: raw, in: bufio.NewReaderSize(conn, readSize), meter: meter}
}

var _ dialect.GuardedReader = (*mysqlReader)(nil)

// Guard implements dialect.GuardedReader.
func (r *mysqlReader) Guard(guard dialect.RowGuard) { *r.meter = rowMeter{guard: guard} }

func (r *mysqlReader) Next() error {
	if r.meter.received >= smallRow { // the values must not keep their buffer while the next row waits for room
		clear(r.texts)
	}
	r.meter.beginRow()
	err := r.next()
	if err != nil && r.meter.refused != nil { // the driver reports only an invalid connection
		return r.meter.refused
	}
	if r.meter.received >= hugeRow {
		debug.FreeOSMemory()
	}
	return err
}

func (r *mysqlReader) Close() error {
	refused := r.meter.refused
	*r.meter = rowMeter{}
	if err := r.rows.Close(); refused == nil { // after a refusal, the error only says that the connection is closed
		return err
	}
	return nil
}
