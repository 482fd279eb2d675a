package transfer

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// ResponseError is an error response as a single line.
type ResponseError struct {
	Status        int
	Code, Message string // may be empty
}

// Error is the text for users.
func (e *ResponseError) Error() string {
	text := cmp.Or(e.Code, http.StatusText(e.Status))
	if e.Message != "" {
		text += ": " + e.Message
	}
	return fmt.Sprintf("%s (HTTP %d)", text, e.Status)
}

// HTTPStatusCode returns Status.
func (e *ResponseError) HTTPStatusCode() int { return e.Status }

// statusError is the error response of any store.
type statusError interface {
	error
	HTTPStatusCode() int
}

// StatusOf returns the status of an error response, and 0 for other errors.
func StatusOf(err error) int {
	if refused, ok := errors.AsType[statusError](err); ok {
		return refused.HTTPStatusCode()
	}
	return 0
}

// Summarize returns the first line of a server's message, without the secrets.
func Summarize(message string, secrets ...string) string {
	for _, secret := range secrets {
		if secret != "" {
			message = strings.NewReplacer(secret, "***", url.QueryEscape(secret), "***").Replace(message)
		}
	}
	line, _, _ := strings.Cut(message, "\n")
	return strings.TrimSpace(line)
}

// EscapeQuery returns sorted parameters in the form that signatures cover.
func EscapeQuery(query url.Values) string { return strings.ReplaceAll(query.Encode(), "+", "%20") }
