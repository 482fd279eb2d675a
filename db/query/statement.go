package query

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unsafe"

	"modernc.org/libc"
	sqlite3 "modernc.org/sqlite/lib"
)

// statement is a prepared statement.
type statement struct {
	d       *database
	handle  uintptr
	columns int
}

// prepare prepares the only statement of a text.
func (d *database) prepare(text string) (*statement, error) {
	if i := strings.IndexByte(text, 0); i >= 0 {
		return nil, &Error{Code: BadSQL, Message: "The SQL contains a NUL character.", Offset: i}
	}
	begin, err := libc.CString(text)
	if err != nil {
		return nil, err
	}
	defer libc.Xfree(d.tls, begin)
	handle, rest, err := d.prepareAt(begin)
	if known := (*Error)(nil); errors.As(err, &known) && (known.Code == BadSQL || known.name != "") {
		known.explain(text, d.dialect)
	}
	if err != nil {
		return nil, err
	}
	if handle == 0 {
		return nil, &Error{Code: BadSQL, Message: "The query is empty.", Offset: -1}
	}
	s := &statement{d: d, handle: handle, columns: int(sqlite3.Xsqlite3_column_count(d.tls, handle))}
	for at := rest; at < begin+uintptr(len(text)); { // only spaces, comments and semicolons may follow
		next, after, err := d.prepareAt(at)
		if next != 0 || err != nil {
			sqlite3.Xsqlite3_finalize(d.tls, next)
			s.close()
			return nil, &Error{Code: BadSQL, Message: "Only one statement can run at a time. Remove what follows the first semicolon.", Offset: len(text) - len(strings.TrimLeft(text[at-begin:], " \t\r\n"))}
		}
		if after <= at {
			break
		}
		at = after
	}
	return s, nil
}

// prepareAt prepares the statement at an address and returns where the next one begins.
func (d *database) prepareAt(at uintptr) (handle, rest uintptr, err error) {
	out := libc.Xmalloc(d.tls, 16)
	if out == 0 {
		return 0, 0, errors.New("no memory")
	}
	defer libc.Xfree(d.tls, out)
	if rc := sqlite3.Xsqlite3_prepare_v2(d.tls, d.handle, at, -1, out, out+8); rc != sqlite3.SQLITE_OK {
		return 0, 0, d.problem(rc)
	}
	return *(*uintptr)(pointer(out)), *(*uintptr)(pointer(out + 8)), nil
}

// pointer converts an address in SQLite's memory, which Go's garbage collector does not know.
func pointer(p uintptr) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&p)) }

func (s *statement) close() { sqlite3.Xsqlite3_finalize(s.d.tls, s.handle) }

// readsOnly reports whether the statement changes nothing.
func (s *statement) readsOnly() bool { return sqlite3.Xsqlite3_stmt_readonly(s.d.tls, s.handle) != 0 }

func (s *statement) names() (out []string) {
	for i := range s.columns {
		out = append(out, libc.GoString(sqlite3.Xsqlite3_column_name(s.d.tls, s.handle, int32(i))))
	}
	return out
}

// bind sets the parameters. Names may be written with or without the character before them.
func (s *statement) bind(args []any, names []string) error {
	tls := s.d.tls
	n := int(sqlite3.Xsqlite3_bind_parameter_count(s.d.tls, s.handle))
	byName, plain := map[string]any{}, []any{}
	for i, name := range names {
		if name == "" {
			plain = append(plain, args[i])
		} else {
			byName[strings.TrimLeft(name, ":@$")] = args[i]
		}
	}
	for i := 1; i <= n; i++ {
		name := libc.GoString(sqlite3.Xsqlite3_bind_parameter_name(tls, s.handle, int32(i)))
		at := i
		value, found := byName[strings.TrimLeft(name, ":@$")]
		if number, err := strconv.Atoi(strings.TrimLeft(name, "?$")); err == nil { // $2 may come before $1
			at = number
		}
		if !found && at >= 1 && at <= len(plain) {
			value, found = plain[at-1], true
		}
		if !found && name != "" {
			return &Error{Code: BadParams, Message: fmt.Sprintf("The parameter %s has no value.", name), Offset: -1}
		} else if !found {
			return &Error{Code: BadParams, Message: fmt.Sprintf("The query has %d parameters, but %d values were given.", n, len(plain)), Offset: -1}
		}
		if rc := s.bindOne(int32(i), value); rc != sqlite3.SQLITE_OK {
			return s.d.problem(rc)
		}
	}
	if n == 0 && len(args) > 0 {
		return &Error{Code: BadParams, Message: fmt.Sprintf("%d values were given, but the query has no parameters.", len(args)), Offset: -1}
	}
	return nil
}

func (s *statement) bindOne(i int32, value any) int32 {
	tls := s.d.tls
	const copied = ^uintptr(0) // SQLITE_TRANSIENT
	switch v := value.(type) {
	case int64:
		return sqlite3.Xsqlite3_bind_int64(tls, s.handle, i, v)
	case float64:
		return sqlite3.Xsqlite3_bind_double(tls, s.handle, i, v)
	case string:
		p, err := libc.CString(v)
		if err != nil {
			return sqlite3.SQLITE_NOMEM
		}
		defer libc.Xfree(tls, p)
		return sqlite3.Xsqlite3_bind_text(tls, s.handle, i, p, int32(len(v)), copied)
	case []byte:
		p, err := libc.CString(string(v))
		if err != nil {
			return sqlite3.SQLITE_NOMEM
		}
		defer libc.Xfree(tls, p)
		return sqlite3.Xsqlite3_bind_blob(tls, s.handle, i, p, int32(len(v)), copied)
	}
	return sqlite3.Xsqlite3_bind_null(tls, s.handle, i)
}

// step reads the next row, and reports whether there is one.
func (s *statement) step() (bool, error) {
	switch rc := sqlite3.Xsqlite3_step(s.d.tls, s.handle); rc {
	case sqlite3.SQLITE_ROW:
		return true, nil
	case sqlite3.SQLITE_DONE:
		return false, nil
	default:
		return false, s.d.problem(rc)
	}
}

// appendRow appends the row that step has read, and notes the kinds of its values. It stops when the row is larger than room.
func (s *statement) appendRow(to []byte, seen []kinds, room int64) (_ []byte, fits bool) {
	tls, most := s.d.tls, int64(len(to))+room
	for i := range s.columns {
		value := sqlite3.Xsqlite3_column_value(tls, s.handle, int32(i))
		kind := sqlite3.Xsqlite3_value_type(tls, value)
		if seen != nil {
			seen[i] |= 1 << kind
		}
		switch kind {
		case sqlite3.SQLITE_INTEGER:
			to = appendInteger(to, sqlite3.Xsqlite3_value_int64(tls, value))
		case sqlite3.SQLITE_FLOAT:
			to = appendReal(to, sqlite3.Xsqlite3_value_double(tls, value))
		case sqlite3.SQLITE_TEXT:
			p := sqlite3.Xsqlite3_value_text(tls, value)
			text := memory(p, sqlite3.Xsqlite3_value_bytes(tls, value))
			if int64(len(to)+len(text)) > most {
				return to, false
			}
			to = appendBytes(to, valueText, text)
		case sqlite3.SQLITE_BLOB:
			p := sqlite3.Xsqlite3_value_blob(tls, value)
			data := memory(p, sqlite3.Xsqlite3_value_bytes(tls, value))
			if int64(len(to)+len(data)) > most {
				return to, false
			}
			to = appendBytes(to, valueBlob, data)
		default:
			to = append(to, valueNull)
		}
	}
	return to, int64(len(to)) <= most
}

// memory is a part of SQLite's memory.
func memory(p uintptr, size int32) []byte {
	if p == 0 {
		return nil
	}
	return unsafe.Slice((*byte)(pointer(p)), size)
}
