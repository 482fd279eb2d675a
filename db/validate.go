package db

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

// ErrStatement is inside the error of a statement that is refused for its text or arguments.
var ErrStatement = errors.New("statement not allowed")

// ValidateWrite returns an error unless sql can be part of a Write: one statement that changes rows
// or the schema and has the same effect on every replica whenever it runs. SQLite itself finds
// syntax errors later. Results are cached.
func ValidateWrite(sql string) error { return writes.validate(sql) }

// ValidateQuery returns an error unless sql can be a Query: one SELECT, VALUES, WITH or EXPLAIN.
func ValidateQuery(sql string) error { return reads.validate(sql) }

// CheckWrite validates the statements of a Write and their arguments, which must reach every
// replica unchanged: text must be UTF-8, and NaN is refused since SQLite would store NULL for it.
func CheckWrite(statements []Statement) error {
	if len(statements) == 0 {
		return fmt.Errorf("%w: a write needs at least one statement", ErrStatement)
	}
	for i, s := range statements {
		err := ValidateWrite(s.SQL)
		if err == nil {
			err = checkArgs(s.Args)
		}
		if err != nil {
			return fmt.Errorf("statement %d of %d (%s): %w", i+1, len(statements), Excerpt(s.SQL), err)
		}
	}
	return nil
}

// CheckQuery validates the statement of a Query and its arguments.
func CheckQuery(s Statement) error {
	err := ValidateQuery(s.SQL)
	if err == nil {
		err = checkArgs(s.Args)
	}
	if err != nil {
		return fmt.Errorf("query (%s): %w", Excerpt(s.SQL), err)
	}
	return nil
}

// Excerpt is the beginning of a statement on one line, for messages. It never contains arguments.
func Excerpt(sql string) string {
	s := strings.Join(strings.Fields(sql), " ")
	if r := []rune(s); len(r) > 80 {
		return string(r[:77]) + "..."
	}
	return s
}

func checkArgs(args []any) error {
	for i, a := range args {
		switch v := a.(type) {
		case nil, bool, int64, []byte:
		case float64:
			if math.IsNaN(v) {
				return fmt.Errorf("%w: argument %d is NaN, which SQL cannot hold; bind nil", ErrStatement, i+1)
			}
		case string:
			if !utf8.ValidString(v) {
				return fmt.Errorf("%w: argument %d is text that is not UTF-8; bind it as []byte", ErrStatement, i+1)
			}
		default:
			return fmt.Errorf("%w: argument %d is a %T; bind nil, bool, int64, float64, string or []byte",
				ErrStatement, i+1, a)
		}
	}
	return nil
}

var (
	writes = validator{check: checkWriteTokens}
	reads  = validator{check: checkQueryTokens}
)

// validator caches results, since programs send the same few statements repeatedly.
type validator struct {
	check func([]token) error
	mu    sync.RWMutex
	cache map[string]error
}

const maxCached = 2048

func (s *validator) validate(sql string) error {
	s.mu.RLock()
	err, ok := s.cache[sql]
	s.mu.RUnlock()
	if ok {
		return err
	}
	err = s.parse(sql)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cache == nil || len(s.cache) >= maxCached {
		s.cache = make(map[string]error)
	}
	s.cache[sql] = err
	return err
}

func (s *validator) parse(sql string) error {
	if strings.IndexByte(sql, 0) >= 0 {
		return fmt.Errorf("%w: it contains a NUL byte", ErrStatement)
	}
	tokens := tokenize(sql)
	for len(tokens) > 0 && tokens[len(tokens)-1].is(";") {
		tokens = tokens[:len(tokens)-1]
	}
	switch i := slices.IndexFunc(tokens, func(t token) bool { return t.is(";") }); {
	case len(tokens) == 0:
		return fmt.Errorf("%w: it is empty", ErrStatement)
	case i >= 0:
		return fmt.Errorf("%w: it contains several statements; pass them separately", ErrStatement)
	case tokens[len(tokens)-1].kind == tokenUnterminated:
		return fmt.Errorf("%w: %s is never closed", ErrStatement, tokens[len(tokens)-1].text)
	}
	return s.check(tokens)
}

func (t token) is(punctuation string) bool { return t.kind == tokenOther && t.text == punctuation }

func (t token) word(w string) bool { return t.kind == tokenWord && t.text == w }

// The keywords are those of sqlite.org/lang.html. A write must start with one of writeVerbs, which
// excludes BEGIN, COMMIT, END, SAVEPOINT, RELEASE, ATTACH, DETACH, PRAGMA, VACUUM and future ones.
var (
	writeVerbs = []string{"insert", "replace", "update", "delete", "with", "create", "drop", "alter"}
	queryVerbs = []string{"select", "values", "with", "explain"}

	// forbiddenWords are refused anywhere in a write, except in quotes.
	forbiddenWords = map[string]string{
		"current_timestamp": "it reads the clock; bind the time as an argument",
		"current_date":      "it reads the clock; bind the time as an argument",
		"current_time":      "it reads the clock; bind the time as an argument",
		"returning":         "a write returns no rows; read them back with a query",
		"rollback":          "it would end the transaction in the middle of the write",
	}
	// forbiddenCalls return different values on each replica or in each run.
	forbiddenCalls = map[string]string{
		"random":            "it is random; bind the value as an argument",
		"randomblob":        "it is random; bind the value as an argument",
		"last_insert_rowid": "it depends on the connection; choose ids before writing",
		"changes":           "it depends on the connection; use Result.Affected",
		"total_changes":     "it depends on the connection; use Result.Affected",
		"sqlite_version":    "it depends on the program's version",
		"sqlite_source_id":  "it depends on the program's version",
		"load_extension":    "it loads code",
	}
	// dateCalls read the clock when an argument is 'now' or absent.
	dateCalls = []string{"date", "time", "datetime", "julianday", "unixepoch", "strftime", "timediff"}
)

func checkWriteTokens(tokens []token) error {
	if !slices.ContainsFunc(writeVerbs, tokens[0].word) {
		return fmt.Errorf("%w: a write must start with one of %s, not with %q",
			ErrStatement, strings.ToUpper(strings.Join(writeVerbs, ", ")), tokens[0].text)
	}
	view := false
	if tokens[0].word("create") {
		for _, t := range tokens[1:min(len(tokens), 3)] {
			switch {
			case t.word("temp"), t.word("temporary"):
				return fmt.Errorf("%w: temporary objects exist on one connection only", ErrStatement)
			case t.word("virtual"), t.word("trigger"):
				return fmt.Errorf("%w: %s is not supported", ErrStatement, strings.ToUpper(t.text))
			case t.word("view"):
				view = true
			}
		}
	}
	for i, t := range tokens {
		if t.kind == tokenWord {
			if why := forbiddenWords[t.text]; why != "" {
				return fmt.Errorf("%w: %s: %s", ErrStatement, strings.ToUpper(t.text), why)
			}
		}
		if err := checkName(t, i+1 < len(tokens) && tokens[i+1].is("("), tokens[i+1:], view); err != nil {
			return err
		}
	}
	return nil
}

// checkName refuses t as the name of a function or of a table-valued PRAGMA. A view may call date
// functions on stored times, as it is evaluated when it is read.
func checkName(t token, called bool, rest []token, view bool) error {
	if t.kind != tokenWord && t.kind != tokenQuoted {
		return nil
	}
	name := strings.ToLower(t.text)
	if strings.HasPrefix(name, "pragma_") {
		return fmt.Errorf("%w: %s depends on the node", ErrStatement, name)
	}
	if !called {
		return nil
	}
	if why := forbiddenCalls[name]; why != "" {
		return fmt.Errorf("%w: %s(): %s", ErrStatement, name, why)
	}
	if slices.Contains(dateCalls, name) && (!view || readsClock(rest)) {
		return fmt.Errorf("%w: %s(): it can read the clock; bind the time as an argument", ErrStatement, name)
	}
	return nil
}

// readsClock reports whether a date call reads the clock or the time zone: it has no arguments, or
// a literal such as 'now'. call starts with the opening parenthesis.
func readsClock(call []token) bool {
	depth := 0
	for i, t := range call {
		switch {
		case t.is("("):
			depth++
		case t.is(")"):
			depth--
			if depth == 0 {
				return i == 1
			}
		case t.kind == tokenText || t.kind == tokenQuoted:
			switch strings.ToLower(strings.TrimSpace(t.text)) {
			case "now", "localtime", "utc":
				return true
			}
		}
	}
	return true
}

func checkQueryTokens(tokens []token) error {
	if !slices.ContainsFunc(queryVerbs, tokens[0].word) {
		return fmt.Errorf("%w: a query must start with one of %s, not with %q",
			ErrStatement, strings.ToUpper(strings.Join(queryVerbs, ", ")), tokens[0].text)
	}
	return nil
}
