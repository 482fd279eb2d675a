package mysqlcdc

import "strings"

// Status variables of a query event, in the order in which servers write them.
const (
	statusFlags         = 0
	statusSQLMode       = 1
	statusCatalog       = 6
	statusAutoIncrement = 3
	statusCharset       = 4

	noBackslashEscapes = 1 << 20 // in sql_mode
)

// loggedQuery is a statement as the log has it.
type loggedQuery struct {
	text     string // in UTF-8
	database string // the default one
	sqlMode  uint64
}

// queryOf reads a query event. generated says that the server has written the statement, so the settings of the session do not apply.
func (db *database) queryOf(e *event, generated bool) (q loggedQuery, err error) {
	c := cursor{b: e.body}
	c.take(8)
	name := int(c.uint(1))
	c.take(2)
	status := cursor{b: c.take(int(c.uint(2)))}
	q.database = string(c.take(name))
	c.take(1)
	if c.bad {
		return q, errShort
	}
	text := c.b
	if e.kind == mariaQueryEvent {
		if text, err = inflate(text); err != nil {
			return q, err
		}
	}
	for len(status.b) > 0 && !generated {
		switch status.uint(1) {
		case statusFlags, statusAutoIncrement:
			status.take(4)
		case statusSQLMode:
			q.sqlMode = status.uint(8)
		case statusCatalog:
			status.take(int(status.uint(1)))
		case statusCharset: // that of the client comes first
			if charset := charsets[db.collations[int(status.uint(2))]]; charset != nil {
				text, err = charset.NewDecoder().Bytes(text)
			}
			status.b = nil
		default:
			status.b = nil
		}
	}
	q.text = string(text)
	return q, err
}

// escaped returns the statement as it is written with the default sql_mode.
func (q loggedQuery) escaped() string {
	if q.sqlMode&noBackslashEscapes != 0 {
		return strings.ReplaceAll(q.text, `\`, `\\`)
	}
	return q.text
}
