package postgrescdc

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// unconverted is a value that the log has in a different format than a query, and that only the server can convert.
type unconverted struct {
	value *[]byte
	oid   uint32
	event int // of the chunk
}

// maxColumns is the server's limit for a result.
const maxColumns = 1600

// emptyQuery is the binary format of an empty tsquery, which the server writes but cannot read.
const emptyQuery = "\x00\x00\x00\x00"

// convert gives the values of a chunk the format that a query has. Those that the server rejects become null; it returns the errors by event.
func (s *stream) convert(values []unconverted) (failed map[int]error, err error) {
	failed = map[int]error{}
	var some func(values []unconverted) error
	some = func(values []unconverted) error {
		err := s.catalog.convert(s.ctx, values, s.text)
		var rejected *pgconn.PgError
		switch {
		case !errors.As(err, &rejected) || !slices.Contains([]string{"22", "23", "42", "XX"}, rejected.Code[:2]): // not about a value or a type
			return err
		case len(values) == 1 && values[0].oid == tsqueryOID && string(*values[0].value) == emptyQuery:
			*values[0].value = []byte{}
			return nil
		case len(values) == 1 && !s.text && s.catalog.isQueryArray(s.ctx, values[0].oid):
			return convertQueries(values[0].value, func(queries []unconverted) error { return s.catalog.convert(s.ctx, queries, false) })
		case len(values) == 1 && !s.text && rejected.File == "tsquery.c": // an empty tsquery within another type
			s.db.text.Store(true)
			return retry.Transient(advice.Errorf("%s; from here on the log is read as text, which is slower", advice.Value(rejected.Message)))
		case len(values) == 1:
			*values[0].value = nil
			failed[values[0].event] = advice.Errorf("a value in the log does not fit its type, which has changed since: %s",
				advice.Server(rejected.Message))
			return nil
		}
		return errors.Join(some(values[:len(values)/2]), some(values[len(values)/2:]))
	}
	for part := range slices.Chunk(values, maxColumns) {
		if err := some(part); err != nil {
			return nil, err
		}
	}
	return failed, nil
}

// convert has the server convert values from binary format to text, or the other way round.
func (s *session) convert(ctx context.Context, values []unconverted, toBinary bool) error {
	raw := make([][]byte, len(values))
	oids := make([]uint32, len(values))
	statement := []byte("SELECT ")
	for i, v := range values {
		if i > 0 {
			statement = append(statement, ',')
		}
		statement = strconv.AppendInt(append(statement, '$'), int64(i+1), 10)
		raw[i] = *v.value
		oids[i] = v.oid
	}
	from, to := []int16{1}, []int16{0}
	if toBinary {
		from, to = to, from
	}
	return s.scan(s.conn.ExecParams(ctx, string(statement), raw, oids, from, to), "SELECT $1, …", func(row [][]byte) error {
		for i, v := range values {
			*v.value = append([]byte{}, row[i]...)
		}
		return nil
	})
}

// isQueryArray reports whether a type is known to be an array of tsquery, or of a domain over it.
func (s *session) isQueryArray(ctx context.Context, oid uint32) bool {
	const ask = "SELECT 1 FROM pg_type WHERE typarray = %d AND typsend = 'pg_catalog.tsquerysend'::regproc"
	result := s.conn.ExecParams(ctx, fmt.Sprintf(ask, oid), nil, nil, nil, nil).Read()
	return result.Err == nil && len(result.Rows) > 0
}

// convertQueries replaces an array of tsquery in binary format by its text. toText converts the elements other than emptyQuery.
func convertQueries(array *[]byte, toText func(queries []unconverted) error) error {
	header, elements, err := splitArray(*array)
	if err != nil {
		return err
	}
	var queries []unconverted
	for i, element := range elements {
		if string(element) == emptyQuery {
			elements[i] = []byte{}
		} else if element != nil {
			queries = append(queries, unconverted{value: &elements[i], oid: tsqueryOID})
		}
	}
	for part := range slices.Chunk(queries, maxColumns) {
		if err := toText(part); err != nil {
			return err
		}
	}
	*array, err = arrayText(joinArray(header, elements))
	return err
}

// splitArray splits an array in binary format into its header and its elements, of which the nulls are nil.
func splitArray(array []byte) (header []byte, elements [][]byte, err error) {
	in := input{rest: array}
	dimensions := int(in.uint32())
	in.take(8 + 8*dimensions) // flags and the type of the elements; the length and the lower bound of each dimension
	header = array[:len(array)-len(in.rest)]
	for len(in.rest) > 0 && !in.short {
		var element []byte
		if size := int32(in.uint32()); size != -1 {
			element = in.take(int(size))
		}
		elements = append(elements, element)
	}
	return header, elements, in.err()
}

// joinArray is the inverse of splitArray.
func joinArray(header []byte, elements [][]byte) []byte {
	out := slices.Clone(header)
	for _, element := range elements {
		size := len(element)
		if element == nil {
			size = -1
		}
		out = binary.BigEndian.AppendUint32(out, uint32(size))
		out = append(out, element...)
	}
	return out
}

// announce puts a Broken event before each event that has failed.
func (c *chunk) announce(failed map[int]error, name func(table int) string) {
	for i := len(c.events) - 1; i >= 0 && len(failed) > 0; i-- {
		if failed[i] == nil {
			continue
		}
		table := c.events[i].Table
		c.events = slices.Insert(c.events, i, cdc.Event{Kind: cdc.Broken, Table: table, Err: advice.Errorf("table %s: %w",
			advice.Plain(name(table)), failed[i])})
		for j := range c.described {
			if c.described[j].event > i {
				c.described[j].event++
			}
		}
	}
}

// failed explains an error with which the server has ended the log.
func (s *stream) failed(cause *pgconn.PgError, from lsn) error {
	if cause.Code != "42883" || s.text { // "no binary output function": the elements of an array or a row have only a text format
		return s.db.conn.Failed(cause, s.db.startReplicationStatement(from, s.text))
	}
	s.db.text.Store(true)
	return retry.Transient(advice.Errorf("%s; from here on the log is read as text, which is slower", advice.Value(cause.Message)))
}

// maxDimensions is the server's limit for an array.
const maxDimensions = 6

var errArray = errors.New("a malformed array")

// arrayText returns the text of an array whose elements are texts in binary format, too. The server would reject the label of an enum
// that has been renamed since.
func arrayText(array []byte) ([]byte, error) {
	in := input{rest: array}
	dimensions := in.uint32()
	in.take(8) // flags and the type of the elements
	if dimensions > maxDimensions {
		return nil, errArray
	}
	var out, bounds []byte
	lengths, shifted := make([]int, dimensions), false
	for i := range lengths {
		length, lower := int32(in.uint32()), int32(in.uint32())
		if length < 1 || lower+length < lower { // an empty array has no dimensions
			return nil, errArray
		}
		lengths[i] = int(length)
		shifted = shifted || lower != 1
		bounds = fmt.Appendf(bounds, "[%d:%d]", lower, lower+length-1)
	}
	if shifted {
		out = append(bounds, '=')
	}
	out = appendElements(out, &in, lengths)
	if in.short || len(in.rest) > 0 {
		return nil, errArray
	}
	return out, nil
}

func appendElements(out []byte, in *input, lengths []int) []byte {
	out = append(out, '{')
	for i := 0; len(lengths) > 0 && i < lengths[0] && !in.short; i++ {
		if i > 0 {
			out = append(out, ',')
		}
		if len(lengths) > 1 {
			out = appendElements(out, in, lengths[1:])
			continue
		}
		size := int(int32(in.uint32()))
		if size == -1 {
			out = append(out, "NULL"...)
			continue
		}
		switch text := in.take(size); {
		case size == 0 || bytes.EqualFold(text, []byte("null")) || bytes.ContainsAny(text, "\"\\{}, \t\n\r\v\f"):
			out = append(append(append(out, '"'), arrayEscapes.Replace(string(text))...), '"')
		default:
			out = append(out, text...)
		}
	}
	return append(out, '}')
}
