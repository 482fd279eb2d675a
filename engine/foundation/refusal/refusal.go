// Package refusal lets a sink say more about a row that its target has refused: the target's own message, and the statements
// after which the target accepts such rows.
//
// Start with Error. The statements are for people to run; Seikan never runs them.
package refusal

// Error is the error of a rejected row. Its text is that of Err.
type Error struct {
	Err error
	// Message is what the target has answered, without place and advice. It may quote values of the row.
	Message string
	// Fixes returns the statements that give a column of the target a type for all values of its source, and that let it be
	// null. Each is "" if it would not help or is not known. Only the goroutine that rejects the row may call Fixes.
	Fixes func(column string) (widen, allowNull string)
}

// Error returns the text of Err.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *Error) Unwrap() error { return e.Err }
