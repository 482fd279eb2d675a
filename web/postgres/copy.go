package postgres

import (
	"bytes"
	"fmt"

	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/db/query/pgsql"
)

// copyOut answers COPY (query) TO STDOUT.
func (c *session) copyOut(r *result) error {
	defer c.running(r.cancel)()
	c.out.Send(&pgproto3.CopyOutResponse{ColumnFormatCodes: make([]uint16, len(r.fields))})
	f := r.of.Copy
	var line []byte
	if f.Header {
		for i, col := range r.fields {
			line = appendCopied(line, i, []byte(col.name), f)
		}
		c.out.Send(&pgproto3.CopyData{Data: append(line, '\n')})
	}
	var values [][]byte
	var buf []byte
	for unsent := 0; ; r.sent++ {
		row, err := r.next()
		if err != nil {
			return r.explain(err)
		}
		if row == nil {
			break
		}
		if values, buf, err = c.encode(values[:0], buf[:0], r.fields, row, nil); err != nil {
			return err
		}
		line = line[:0]
		for i, v := range values {
			line = appendCopied(line, i, v, f)
		}
		line = append(line, '\n')
		c.out.Send(&pgproto3.CopyData{Data: line})
		unsent += len(line)
		if unsent > flushAt {
			if err := c.flush(); err != nil {
				return err
			}
			unsent = 0
		}
	}
	c.out.Send(&pgproto3.CopyDone{})
	c.out.Send(&pgproto3.CommandComplete{CommandTag: fmt.Append(nil, "COPY ", r.sent)})
	return nil
}

// escapes are those of the text format.
var escapes = map[byte]string{'\\': `\\`, '\n': `\n`, '\r': `\r`, '\t': `\t`, '\b': `\b`, '\f': `\f`, '\v': `\v`}

// appendCopied appends a value, nil for NULL, to a line that has i values already.
func appendCopied(line []byte, i int, v []byte, f pgsql.CopyFormat) []byte {
	if i > 0 {
		line = append(line, f.Delimiter)
	}
	switch {
	case v == nil:
		return append(line, f.Null...)
	case !f.CSV:
		for _, b := range v {
			if e := escapes[b]; e != "" {
				line = append(line, e...)
			} else if b == f.Delimiter {
				line = append(line, '\\', b)
			} else {
				line = append(line, b)
			}
		}
		return line
	case f.Force || string(v) == f.Null || string(v) == `\.` || bytes.ContainsAny(v, "\r\n") || bytes.IndexByte(v, f.Delimiter) >= 0 || bytes.IndexByte(v, f.Quote) >= 0:
		line = append(line, f.Quote)
		for _, b := range v {
			if b == f.Quote || b == f.Escape {
				line = append(line, f.Escape)
			}
			line = append(line, b)
		}
		return append(line, f.Quote)
	}
	return append(line, v...)
}
