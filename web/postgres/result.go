package postgres

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/db/query"
)

const (
	// lookAhead is how many rows are read before the types of columns are announced, unless they are known.
	lookAhead = 500
	// flushAt is how much is sent at once.
	flushAt = 32 << 10
)

// field is a column as it is announced.
type field struct {
	name string
	kind kind
}

// result is the answer to a statement while it is sent.
type result struct {
	session *session
	of      *prepared
	ctx     context.Context
	cancel  context.CancelCauseFunc
	rows    *query.Rows // nil: there are none but those of ahead
	ahead   [][]any     // rows that have been read, but not sent
	kept    int64       // bytes of ahead that count in Server.kept
	ended   bool        // rows has no more
	last    error       // why, if not because they were all
	fields  []field     // nil: the statement returns no rows
	tag     string
	sent    int
	cursor  *result // whose rows these are; nil: none
	most    int     // how many of them; -1: all
}

func newResult(c *session, p *prepared) *result {
	r := &result{session: c, tag: p.Tag, of: p}
	r.ctx, r.cancel = context.WithCancelCause(c.ctx)
	return r
}

// describe determines the columns: from the statement, from the gateway, or from the first rows.
func (r *result) describe(p *prepared) error {
	known := p.fields
	if len(known) != len(r.rows.Columns) {
		known = p.known(r.rows.Columns)
	}
	r.fields = append([]field{}, known...)
	if slices.ContainsFunc(known, func(f field) bool { return f.kind.oid == 0 }) {
		for len(r.ahead) < lookAhead && r.read() {
		}
		if r.last != nil && len(r.ahead) == 0 {
			return r.last
		}
	}
	for i := range r.fields {
		if r.fields[i].kind.oid == 0 {
			r.fields[i].kind = guess(r.ahead, i)
		}
	}
	return nil
}

// read reads another row into ahead. It returns false if there is none.
func (r *result) read() bool {
	if r.rows == nil || r.ended {
		return false
	}
	if r.rows.Next() {
		r.ahead = append(r.ahead, r.rows.Row())
		return true
	}
	r.ended = true
	if r.last = r.rows.Err(); r.last == nil && r.rows.Truncated() {
		// Clients could not tell a part of a result from all of it.
		r.last = &failure{code: "54000", message: fmt.Sprintf("The result is larger than a query may return. It was truncated after %d rows.", r.sent+len(r.ahead)),
			hint: "Add a condition or LIMIT, or aggregate. To get everything, download the history file."}
	}
	_ = r.rows.Close() // lets the next query begin
	return false
}

// next returns the next row, nil at the end.
func (r *result) next() ([]any, error) {
	if r.cursor != nil {
		if r.most == 0 {
			return nil, nil
		}
		r.most--
		return r.cursor.next()
	}
	if len(r.ahead) == 0 && !r.read() {
		return nil, r.last
	}
	row := r.ahead[0]
	r.ahead[0] = nil
	r.ahead = r.ahead[1:]
	if len(r.ahead) == 0 {
		r.ahead = nil
		r.release()
	}
	return row, nil
}

const (
	// keepUp limits how much of a result is read while its client does something with the first rows.
	keepUp   = 16 << 20
	keepAll  = 128 << 20 // of all clients
	keepTime = 200 * time.Millisecond
)

// keep reads on while the client has not asked for more, so that the query ends soon. Others may wait for it, and it would
// end at its time limit.
func (r *result) keep() {
	for began := time.Now(); r.kept < keepUp && r.session.srv.kept.Load() < keepAll && time.Since(began) < keepTime && r.read(); {
		size := int64(0)
		for _, v := range r.ahead[len(r.ahead)-1] {
			size += 32
			switch v := v.(type) {
			case string:
				size += int64(len(v))
			case []byte:
				size += int64(len(v))
			}
		}
		r.kept += size
		r.session.srv.kept.Add(size)
	}
}

func (r *result) release() {
	r.session.srv.kept.Add(-r.kept)
	r.kept = 0
}

// close ends the query.
func (r *result) close() {
	if r.rows != nil {
		_ = r.rows.Close() // its error has been reported, or the client wants no more
	}
	if r.cancel != nil {
		r.cancel(nil)
	}
	r.release()
}

// send sends rows, at most most of them if it is not 0, and how the statement ended. It returns false if there may be more.
func (c *session) send(r *result, formats []int16, most int) (done bool, err error) {
	if r.cursor != nil {
		defer c.running(r.cursor.cancel)()
	} else if r.cancel != nil {
		defer c.running(r.cancel)()
	}
	var row pgproto3.DataRow
	var buf []byte
	n := 0
	for unsent := 0; r.fields != nil; n++ {
		if most > 0 && n == most {
			c.out.Send(&pgproto3.PortalSuspended{})
			return false, nil
		}
		values, err := r.next()
		if err != nil {
			return true, r.explain(err)
		}
		if values == nil {
			break
		}
		row.Values, buf, err = c.encode(row.Values[:0], buf[:0], r.fields, values, formats)
		if err != nil {
			return true, err
		}
		c.out.Send(&row)
		r.sent++
		unsent += len(buf) + 8*len(values)
		if unsent > flushAt {
			if err := c.flush(); err != nil {
				return true, err
			}
			unsent = 0
		}
	}
	tag := r.tag
	if tag == "SELECT" || tag == "FETCH" {
		tag = fmt.Sprintf("%s %d", tag, n)
	}
	c.out.Send(&pgproto3.CommandComplete{CommandTag: []byte(tag)})
	return true, nil
}

// encode appends the values of a row to buf, and their places in it to out.
func (c *session) encode(out [][]byte, buf []byte, fields []field, values []any, formats []int16) ([][]byte, []byte, error) {
	ends := make([]int, len(values))
	for i, v := range values {
		var err error
		if v != nil {
			if buf, err = c.value(buf, fields[i].kind, v, format(formats, i) == pgproto3.BinaryFormat); err != nil {
				return out, buf, misfit(fields[i], v)
			}
		}
		ends[i] = len(buf)
	}
	from := 0
	for i, to := range ends {
		if values[i] == nil {
			out = append(out, nil)
		} else {
			out = append(out, buf[from:to:to])
		}
		from = to
	}
	return out, buf, nil
}

// misfit is the error of a value that is not of the announced type. SQLite's columns can have values of any type.
func misfit(f field, v any) error {
	text := []rune(fmt.Sprint(v))
	if len(text) > 40 {
		text = append(text[:40], '…')
	}
	return &failure{code: "22000", message: fmt.Sprintf("The column %s was described as %s, but has the value %q.", f.name, f.kind.name, string(text)),
		hint: fmt.Sprintf("Cast it in the query, such as (%s)::text.", f.name)}
}

// format returns the format of a column: one for each, one for all, or text.
func format(formats []int16, i int) int16 {
	switch {
	case len(formats) == 1:
		return formats[0]
	case i < len(formats):
		return formats[i]
	}
	return pgproto3.TextFormat
}

func describe(fields []field, formats []int16) *pgproto3.RowDescription {
	out := &pgproto3.RowDescription{Fields: make([]pgproto3.FieldDescription, len(fields))}
	for i, f := range fields {
		name := strings.ReplaceAll(f.name, "\x00", "")
		out.Fields[i] = pgproto3.FieldDescription{Name: []byte(name), DataTypeOID: f.kind.oid, DataTypeSize: f.kind.size, TypeModifier: -1, Format: format(formats, i)}
	}
	return out
}
