package postgres

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
)

// The framing of the protocol: a message begins with its type and its length, which includes the length itself.
const (
	headerBytes = 5
	dataRow     = 'D'
	copyData    = 'd'
)

// MessageGate passes the server's messages to pgconn, which would allocate each at its full length. It stops before a large one
// until pgconn has consumed all earlier messages, and then lets the guard decide.
type MessageGate struct {
	in      *bufio.Reader
	passing int    // bytes from here that belong to admitted messages
	short   []byte // the unread rest of a message that stands for a skipped one
	guard   dialect.RowGuard
	skipped *dialect.SkippedRow
	single  bool // pgconn gets one message at a time, so that the following ones stay here; see unread
}

const gateKey = "gate"

// GateOf returns the gate of a connection of this package.
func GateOf(conn *pgconn.PgConn) *MessageGate { return conn.CustomData()[gateKey].(*MessageGate) }

// Guard sets the guard of the next messages; its Admit may be nil. Of a DataRow above the limit, pgconn gets the small values, and of
// CopyData the first plugin.ShownValueBytes.
func (g *MessageGate) Guard(guard dialect.RowGuard) { g.guard = guard }

// TakeSkipped returns nil unless the last message was above the limit. It returns each message once.
func (g *MessageGate) TakeSkipped() *dialect.SkippedRow {
	skipped := g.skipped
	g.skipped = nil
	return skipped
}

// Drained reports whether the next Read has to ask the socket.
func (g *MessageGate) Drained() bool { return g.in.Buffered() == 0 && len(g.short) == 0 }

// Read implements io.Reader.
func (g *MessageGate) Read(p []byte) (int, error) {
	if g.passing == 0 && len(g.short) == 0 {
		if err := g.begin(); err != nil {
			return 0, err
		}
	}
	if len(g.short) > 0 {
		n := copy(p, g.short)
		g.short = g.short[n:]
		return n, nil
	}
	if _, err := g.in.Peek(1); err != nil {
		return 0, err
	}
	buffered, _ := g.in.Peek(g.in.Buffered()) // cannot fail
	if g.single {
		n, err := g.in.Discard(copy(p, buffered[:min(len(buffered), g.passing)]))
		g.passing -= n
		return n, err
	}
	n := copy(p, buffered)
	g.passing = endOfSmall(p[:n], g.passing) // the copy is in the processor's cache, unlike the buffer
	n, err := g.in.Discard(min(n, g.passing))
	g.passing -= n
	return n, err
}

// unread returns what has arrived of the messages of which pgconn has seen nothing, or nil while one is being passed. None of
// the complete ones is large.
func (g *MessageGate) unread() []byte {
	if g.passing > 0 || len(g.short) > 0 {
		return nil
	}
	buffered, _ := g.in.Peek(min(g.in.Buffered(), plugin.BatchBytes)) // cannot fail
	return buffered
}

// withhold drops whole messages from the beginning of unread. Their bytes stay valid until the next Read.
func (g *MessageGate) withhold(bytes int) {
	_, _ = g.in.Discard(bytes) // they are buffered
}

func bodyBytes(header []byte) int { return max(int(binary.BigEndian.Uint32(header[1:]))-4, 0) }

// endOfSmall returns where the small messages end that begin in b, from a position on. It runs for each row of a result.
func endOfSmall(b []byte, at int) int {
	for at+headerBytes <= len(b) {
		length := binary.BigEndian.Uint32(b[at+1 : at+headerBytes])
		if length-4 >= plugin.BatchBytes { // also if the length is invalid
			break
		}
		at += 1 + int(length)
	}
	return at
}

// begin admits or skips the next message.
func (g *MessageGate) begin() error {
	header, err := g.in.Peek(headerBytes)
	if err != nil {
		return err
	}
	kind, size := header[0], bodyBytes(header)
	large := size >= plugin.BatchBytes && (kind == dataRow || kind == copyData)
	if large && g.guard.Limit.Refuses(int64(size)) {
		if err := g.skip(kind, size); err != nil {
			// Not wrapped: after a timeout, pgconn would read on in the middle of the message.
			return fmt.Errorf("%w within a row of %d bytes: %v", errLost, size, err)
		}
		return nil
	}
	if large && g.guard.Admit != nil {
		if err := g.guard.Admit(int64(size)); err != nil {
			return err
		}
	}
	g.passing = headerBytes + size
	return nil
}

// skip reads a message, and keeps only its small parts.
func (g *MessageGate) skip(kind byte, size int) (err error) {
	if _, err := g.in.Discard(headerBytes); err != nil {
		return err
	}
	body := &io.LimitedReader{R: g.in, N: int64(size)}
	skipped := &dialect.SkippedRow{Bytes: int64(size), Omitted: map[int]int64{}}
	short := []byte{kind, 0, 0, 0, 0}
	if kind == dataRow {
		short, err = appendSmallValues(short, body, skipped.Omitted)
	} else {
		short, err = appendRead(short, body, plugin.ShownValueBytes)
	}
	if err != nil {
		return err
	}
	if _, err := io.CopyN(io.Discard, body, body.N); err != nil {
		return err
	}
	binary.BigEndian.PutUint32(short[1:], uint32(len(short)-1))
	g.short, g.skipped = short, skipped
	return nil
}

// appendSmallValues copies the body of a DataRow. It writes nulls for large values, and notes their sizes in omitted.
func appendSmallValues(out []byte, body io.Reader, omitted map[int]int64) ([]byte, error) {
	const null = 1<<32 - 1
	out, err := appendRead(out, body, 2)
	if err != nil {
		return nil, err
	}
	for column := range int(binary.BigEndian.Uint16(out[len(out)-2:])) {
		if out, err = appendRead(out, body, 4); err != nil {
			return nil, err
		}
		length := out[len(out)-4:]
		switch size := int64(binary.BigEndian.Uint32(length)); {
		case size == null:
		case size <= plugin.ShownValueBytes:
			out, err = appendRead(out, body, int(size))
		default:
			omitted[column] = size
			binary.BigEndian.PutUint32(length, null)
			_, err = io.CopyN(io.Discard, body, size)
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

func appendRead(out []byte, from io.Reader, n int) ([]byte, error) {
	out = append(out, make([]byte, n)...)
	_, err := io.ReadFull(from, out[len(out)-n:])
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return out, err
}
