package query

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
)

// A gateway and its worker exchange frames: a byte that says what it is, the length of the rest in 4 bytes, the rest.
const (
	frameAsk    = 'q' // to the worker: a request, as JSON
	frameCancel = 'c' // to the worker: the number of the request that nobody waits for anymore
	frameHead   = 'h' // the columns, as JSON
	frameRows   = 'r' // rows, each a value for each column
	frameEnd    = 'e' // how the query ended, as JSON; the worker is then free for the next one

	frameHeader = 5
)

// request asks a worker to run a query.
type request struct {
	ID      uint64
	File    string
	SQL     string
	Dialect Dialect
	Limits  Limits
	Args    []byte   // values, as in a row
	Names   []string // of the values; "" for those without

	WithoutRows bool // see Asker
}

// head begins a result.
type head struct {
	Columns []Column
	AsOf    int64 // in ms since 1970
}

// end finishes a result.
type end struct {
	Truncated bool   `json:",omitempty"`
	Err       *Error `json:",omitempty"`
	Broken    string `json:",omitempty"` // an error that the user cannot do anything about
}

// newFrame begins a frame. When the rest is appended, finish completes the header.
func newFrame(kind byte) []byte { return []byte{kind, 0, 0, 0, 0} }

func finish(frame []byte) []byte {
	binary.LittleEndian.PutUint32(frame[1:], uint32(len(frame)-frameHeader))
	return frame
}

func writeJSON(w io.Writer, kind byte, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	_, err = w.Write(finish(append(newFrame(kind), text...)))
	return err
}

// readFrame reads a frame. The payload belongs to the caller.
func readFrame(r io.Reader) (kind byte, payload []byte, err error) {
	var header [frameHeader]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return 0, nil, err
	}
	payload = make([]byte, binary.LittleEndian.Uint32(header[1:]))
	if _, err := io.ReadFull(r, payload); err != nil {
		return 0, nil, errors.Join(io.ErrUnexpectedEOF, err)
	}
	return header[0], payload, nil
}

// The kinds of values in a row. They are SQLite's.
const (
	valueInteger = 1
	valueReal    = 2
	valueText    = 3
	valueBlob    = 4
	valueNull    = 5
)

func appendInteger(to []byte, v int64) []byte {
	return binary.AppendVarint(append(to, valueInteger), v)
}

func appendReal(to []byte, v float64) []byte {
	return binary.LittleEndian.AppendUint64(append(to, valueReal), math.Float64bits(v))
}

// appendBytes appends a text or a blob.
func appendBytes[T string | []byte](to []byte, kind byte, v T) []byte {
	return append(binary.AppendUvarint(append(to, kind), uint64(len(v))), v...)
}

func appendValue(to []byte, v any) ([]byte, error) {
	switch v := v.(type) {
	case nil:
		return append(to, valueNull), nil
	case int64:
		return appendInteger(to, v), nil
	case float64:
		return appendReal(to, v), nil
	case string:
		return appendBytes(to, valueText, v), nil
	case []byte:
		return appendBytes(to, valueBlob, v), nil
	}
	return nil, fmt.Errorf("parameters must be nil, int64, float64, string or []byte, not %T", v)
}

// values reads values that were appended. Texts are parts of the string, so that a row costs few allocations.
type values string

var errFrame = errors.New("damaged row")

func (v *values) next() (any, error) {
	if *v == "" {
		return nil, errFrame
	}
	kind, rest := (*v)[0], (*v)[1:]
	switch kind {
	case valueNull:
		*v = rest
		return nil, nil
	case valueReal:
		if len(rest) < 8 {
			return nil, errFrame
		}
		*v = rest[8:]
		return math.Float64frombits(binary.LittleEndian.Uint64([]byte(rest[:8]))), nil
	}
	n, size := uvarint(rest)
	if size == 0 {
		return nil, errFrame
	}
	rest = rest[size:]
	if kind == valueInteger {
		*v = rest
		return int64(n>>1) ^ -int64(n&1), nil // as binary.Varint
	}
	if n > uint64(len(rest)) {
		return nil, errFrame
	}
	*v = rest[n:]
	if kind == valueBlob {
		return []byte(rest[:n]), nil
	}
	return string(rest[:n]), nil
}

// uvarint is binary.Uvarint for a string; size is 0 if it is damaged.
func uvarint(s values) (n uint64, size int) {
	for i := 0; i < len(s) && i < binary.MaxVarintLen64; i++ {
		n |= uint64(s[i]&0x7f) << (7 * i)
		if s[i] < 0x80 {
			return n, i + 1
		}
	}
	return 0, 0
}
