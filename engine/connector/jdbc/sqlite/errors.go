package sqlite

import (
	"errors"
	"slices"
	"strings"
	"unicode"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
)

// Topic implements dialect.Errors.
func (files) Topic(err error) dialect.Topic {
	e, ok := errors.AsType[*sqlite.Error](err)
	if !ok {
		return dialect.AnyTopic
	}
	switch e.Code() & 0xff {
	case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED, sqlite3.SQLITE_READONLY, sqlite3.SQLITE_PERM, sqlite3.SQLITE_CANTOPEN,
		sqlite3.SQLITE_FULL, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_NOTADB:
		return dialect.SetupTopic
	}
	return dialect.AnyTopic
}

// Hint implements dialect.Errors.
func (files) Hint(err error, _ string) *advice.Message {
	e, ok := errors.AsType[*sqlite.Error](err)
	if !ok {
		return nil
	}
	switch e.Code() & 0xff {
	case sqlite3.SQLITE_NOTADB:
		return advice.New("check that the path names an unencrypted SQLite file")
	case sqlite3.SQLITE_FULL, sqlite3.SQLITE_IOERR: // a full disk causes either, depending on the file that grows
		return advice.New("check the disk and its free space, for both the SQLite file and temporary files")
	case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED:
		return advice.New("another connection held the file for all of busy_timeout: "+
			"a reader blocks writers unless the file has a write-ahead log; %s",
			advice.Set("properties.journal_mode", "WAL").InSink().Worded("set properties { journal_mode = WAL } in the sink"))
	}
	return nil
}

var (
	// violated finds the qualified columns of a constraint, or else the expression of a check.
	violated = lazyregexp.New(`(?s)(?:(?:(?:NULL|UNIQUE) constraint failed:|value in \w+ column) (.+)|CHECK constraint failed: (.+)) \(\d+\)`)
	// textOrCall matches the words of an expression that are no columns.
	textOrCall = lazyregexp.New(`'[^']*'|\w+\(`)
)

// Blames implements dialect.ColumnBlamer.
func (files) Blames(err error, _ *dialect.TableInfo, column string) bool {
	m := violated.FindStringSubmatch(err.Error())
	if m == nil {
		return false
	}
	column = strings.ToLower(column)
	if m[1] != "" {
		return strings.Contains(strings.ToLower(m[1])+",", "."+column+",")
	}
	separates := func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return slices.Contains(strings.FieldsFunc(textOrCall.ReplaceAllString(strings.ToLower(m[2]), " "), separates), column)
}
