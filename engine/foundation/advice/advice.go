// Package advice keeps a message as data until it is displayed: a format, typed arguments, and a remedy that is an action.
//
// [Errorf] makes a message, [Add] gives it a remedy, [Pack] stores it, and an [Audience] renders it.
// The package never guesses from punctuation where advice begins.
package advice

import (
	"errors"
	"strings"
)

// Error is an error with advice. Its text is that of Err, Separator and Advice.
type Error struct {
	Err       error
	Separator string
	Advice    *Message
	// ColumnType indicates that the advice is to declare the column with another type.
	ColumnType bool
}

// Error returns the problem and the advice.
func (e *Error) Error() string { return e.Err.Error() + e.Separator + e.Advice.Error() }

// Parts implements Structured.
func (e *Error) Parts() *Message {
	return &Message{Text: "%s" + e.Separator + "%s", Args: []*Message{Of(e.Err), e.Advice}}
}

// Unwrap returns the problem without the advice.
func (e *Error) Unwrap() error { return e.Err }

// Add returns err with advice after a semicolon.
func Add(err error, format string, args ...any) error {
	return &Error{Err: err, Separator: "; ", Advice: New(format, args...)}
}

// AddColumnType is Add for the advice to declare the column with another type.
func AddColumnType(err error, format string, args ...any) error {
	return &Error{Err: err, Separator: "; ", Advice: New(format, args...), ColumnType: true}
}

// Expected returns err with a description of valid input after a colon. valid must not quote a row.
func Expected(err error, valid string) error {
	description := &Message{Text: strings.ReplaceAll(valid, "%", "%%"), wrapped: errors.New(valid)}
	return &Error{Err: err, Separator: ": ", Advice: New("expected %s", description)}
}

// Without returns the text of err up to its first advice.
func Without(err error) string { return textBefore(err, innermost(err, false)) }

// WithoutColumnType returns the text of err up to the advice of AddColumnType.
func WithoutColumnType(err error) string { return textBefore(err, innermost(err, true)) }

// HasColumnType reports whether the chain of err has the advice of AddColumnType.
func HasColumnType(err error) bool { return innermost(err, true) != nil }

// innermost returns the Error in the chain of err whose advice comes first in the text, or nil.
func innermost(err error, onlyColumnType bool) *Error {
	var found *Error
	for {
		e, ok := errors.AsType[*Error](err)
		if !ok {
			return found
		}
		if e.ColumnType || !onlyColumnType {
			found = e
		}
		err = e.Err
	}
}

// textBefore returns the text of err up to the advice of inner, which may be nil. The context that the wrappers of
// inner put in front of it is kept.
func textBefore(err error, inner *Error) string {
	text := err.Error()
	if inner == nil {
		return text
	}
	prefix, _, found := strings.Cut(text, inner.Error())
	if !found { // a wrapper has its own wording
		return text
	}
	return prefix + inner.Err.Error()
}
