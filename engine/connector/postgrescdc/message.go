package postgrescdc

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"time"
)

// Kinds of messages of the output plugin pgoutput, see
// https://www.postgresql.org/docs/current/protocol-logicalrep-message-formats.html.
const (
	beginMessage    = 'B'
	commitMessage   = 'C'
	relationMessage = 'R'
	insertMessage   = 'I'
	updateMessage   = 'U'
	deleteMessage   = 'D'
	truncateMessage = 'T'
	originMessage   = 'O'
	typeMessage     = 'Y'
	textMessage     = 'M'
)

// epoch is from when PostgreSQL counts microseconds.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// input reads the fields of a message. After an error, all fields are zero.
type input struct {
	rest  []byte
	short bool
}

func (m *input) take(n int) []byte {
	if n < 0 || n > len(m.rest) {
		m.short = true
		return make([]byte, min(max(n, 0), 8))
	}
	out := m.rest[:n:n]
	m.rest = m.rest[n:]
	return out
}

func (m *input) byte() byte     { return m.take(1)[0] }
func (m *input) uint16() uint16 { return binary.BigEndian.Uint16(m.take(2)) }
func (m *input) uint32() uint32 { return binary.BigEndian.Uint32(m.take(4)) }
func (m *input) uint64() uint64 { return binary.BigEndian.Uint64(m.take(8)) }

func (m *input) text() string {
	end := bytes.IndexByte(m.rest, 0)
	if end < 0 {
		m.short = true
		return ""
	}
	return string(m.take(end + 1)[:end])
}

var errShort = errors.New("truncated pgoutput message")

func (m *input) err() error {
	if m.short {
		return errShort
	}
	return nil
}

// relation is what the log says about a table before its first row.
type relation struct {
	schema, name string
	full         bool // old rows are complete: REPLICA IDENTITY FULL
	byPrimaryKey bool // REPLICA IDENTITY DEFAULT
	columns      []relationColumn
}

type relationColumn struct {
	name     string
	identity bool // part of the replica identity
	oid      uint32
	modifier int32
}

func (m *input) relation() (id uint32, out *relation, err error) {
	id = m.uint32()
	out = &relation{schema: m.text(), name: m.text()}
	identity := m.byte()
	out.full = identity == 'f'
	out.byPrimaryKey = identity == 'd'
	for range m.uint16() {
		if m.short {
			break
		}
		out.columns = append(out.columns, relationColumn{identity: m.byte()&1 == 1, name: m.text(), oid: m.uint32(), modifier: int32(m.uint32())})
	}
	return id, out, m.err()
}

// unchanged stands for a large value that an update has not changed, and that the log does not have.
var unchanged = []byte("unchanged")

func isUnchanged(v []byte) bool { return len(v) == len(unchanged) && &v[0] == &unchanged[0] }

// row reads a row into values, which has a place for each of its columns. lacks reports whether some are unchanged.
func (m *input) row(values [][]byte) (lacks bool, err error) {
	n := int(m.uint16())
	if n != len(values) {
		return false, fmt.Errorf("a row of %d columns in a table with %d", n, len(values))
	}
	for i := range values {
		switch kind := m.byte(); kind {
		case 'n':
			values[i] = nil
		case 'u':
			values[i] = unchanged
			lacks = true
		case 'b', 't':
			values[i] = m.take(int(int32(m.uint32())))
		default:
			return false, fmt.Errorf("a value of the unknown kind %q", kind)
		}
	}
	return lacks, m.err()
}
