package postgres

import (
	"fmt"
	"regexp"
	"strings"

	"seikan/engine/record"
)

// builtIn matches the common types that have a binary format and the same object ID in every database.
var builtIn = regexp.MustCompile(`^(smallint|integer|bigint|boolean|real|double precision|numeric|money|date|time|timestamp|` +
	`text|character|character varying|bytea|uuid|json|jsonb)(\([-\d,]+\))?( with(out)? time zone)?(\[\])?$`)

// ChecksumForm implements dialect.Server.
func (d server) ChecksumForm(c record.Column) string {
	if c.Source == "" {
		return ""
	}
	return d.Traits().System + " " + c.Source
}

// Checksum implements dialect.Server. The binary format of a row has the length of each value, marks nulls, and has texts in
// the encoding of the client. It does not depend on the time zone or on the digits with which numbers are printed.
// MD5 costs half as much as SHA-256, and its known collisions do not survive the salt.
func (d server) Checksum(alias string, columns []record.Column, salt uint32) string {
	values := make([]string, len(columns))
	for i, c := range columns {
		values[i] = alias + "." + d.Quote(c.Name)
		switch {
		case !builtIn.MatchString(c.Source): // the text of a row comes from the type's output function, which a cast need not use
			values[i] = "ROW(" + values[i] + ")::text"
		case c.Native.Domain != "": // the binary format has the object ID of each type
			values[i] += "::" + c.Source
		}
	}
	hash := fmt.Sprintf("md5(record_send(ROW(%d::bigint, %s)))", salt, strings.Join(values, ", "))
	return "sum(('x' || substr(" + hash + ", 1, 16))::bit(64)::bigint)"
}

// Undecodable implements dialect.Server. The server refuses to send a text that it cannot convert.
func (server) Undecodable(string, record.Column) string { return "" }
