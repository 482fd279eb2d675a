package query

import (
	"errors"
	"fmt"

	"modernc.org/libc"
	sqlite3 "modernc.org/sqlite/lib"
)

// problem is the error of a call that SQLite has answered with rc.
func (d *database) problem(rc int32) error {
	text := libc.GoString(sqlite3.Xsqlite3_errmsg(d.tls, d.handle))
	at := int(sqlite3.Xsqlite3_error_offset(d.tls, d.handle))
	if d.guard.denied != nil {
		denied := *d.guard.denied
		return &denied
	}
	switch rc & 0xff {
	case sqlite3.SQLITE_ERROR, sqlite3.SQLITE_RANGE, sqlite3.SQLITE_MISMATCH:
		return &Error{Code: BadSQL, Message: text, Offset: at}
	case sqlite3.SQLITE_AUTH, sqlite3.SQLITE_READONLY:
		return errReadOnly
	case sqlite3.SQLITE_NOMEM:
		return errMemory
	case sqlite3.SQLITE_TOOBIG:
		return &Error{Code: TooLarge, Message: "A text or blob in the query is too long: " + text, Offset: at}
	case sqlite3.SQLITE_INTERRUPT:
		return errInterrupted
	case sqlite3.SQLITE_CANTOPEN:
		return errNotReady
	}
	return fmt.Errorf("read the history: %s (%d)", text, rc)
}

var errReadOnly = &Error{Code: ReadOnly, Message: "The history can only be read. Use SELECT.", Offset: -1}

var errInterrupted = errors.New("interrupted")

var errMemory = &Error{Code: TooLarge, Message: "The query needs too much memory. Read fewer rows with WHERE, or add LIMIT after ORDER BY.", Offset: -1}

var errNotReady = &Error{Code: NotReady, Message: "This node has no history yet. Try again in a few seconds.", Offset: -1}
