package auth

import "time"

// userError is an error that users see as it is.
type userError string

// Error returns the sentence.
func (s userError) Error() string { return string(s) }

var (
	// ErrLink: a one-time link is wrong, has expired, or there is an admin already.
	ErrLink error = userError("This link is not valid: links work once and expire after 30 minutes. To print a new one, run seikan user on the host of any node.")
	// ErrNoKey: this node has no cluster key.
	ErrNoKey error = userError("This node has no cluster key yet, which one-time links need. Try again in a moment.")
)

// Invalid is a value that cannot be used.
type Invalid struct {
	Field string // name, password, role or days
	Text  string
}

func invalid(field, text string) error { return &Invalid{field, text} }

// Error says what was expected.
func (i *Invalid) Error() string { return i.Text }

// WrongPassword is the error of a sign-in.
type WrongPassword struct {
	Left  int           // attempts left before a pause
	Pause time.Duration // until the next attempt; 0: now
}

// Error says how many attempts are left.
func (w *WrongPassword) Error() string {
	if w.Pause > 0 {
		return "Too many wrong passwords. Try again in " + w.Pause.Round(time.Second).String() + "."
	}
	return "Wrong username or password."
}
