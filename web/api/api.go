// Package api is the API of the web console, under /api/v1. Its types are the contract: the OpenAPI document is made from
// them and from the operations in this package, and the console's TypeScript types are made from that document.
//
// Names of fields are those of the columns of the history's views where both exist. Fields that end in _ms are times in
// milliseconds since 1970 or durations in milliseconds, those in _per_s are rates, those in _ratio are from 0 to 1.
package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/labstack/echo/v4"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/savedjob"
	"seikan/web/auth"
)

// Problem is the body of every error (RFC 9457), sent as application/problem+json.
type Problem struct {
	Title  string `json:"title"`  // of the status code
	Status int    `json:"status"` // the status code
	// Code identifies the problem for programs, such as "wrong_password" or "requires_role".
	Code   string `json:"code"`
	Detail string `json:"detail"` // what is wrong and what to do
	// Pieces make up the detail, for the console. Every second one is the key of an option, in whose place a form shows its label.
	Pieces []string `json:"pieces,omitempty"`
	// AttemptsLeft is how many more passwords may be tried before a pause (code wrong_password).
	AttemptsLeft *int `json:"attempts_left,omitempty"`
	// RetryAfterMS is when to try again (codes too_many_attempts and not_ready).
	RetryAfterMS int64 `json:"retry_after_ms,omitempty"`
	// Role is the lowest role that may do this (code requires_role).
	Role auth.Role `json:"role,omitempty"`
	// Line and Column tell where the error in an SQL statement is, from 1 and in characters.
	Line   int `json:"line,omitempty"`
	Column int `json:"column,omitempty"`
	// Plan is the present plan of a change that was requested with another one (code plan_changed).
	Plan *savedjob.Review `json:"plan,omitempty"`
	// NewerJobID is the run that somebody else has started (codes changed_meanwhile and already_running).
	NewerJobID string `json:"newer_job_id,omitempty"`

	message *advice.Message // from which Detail was made; may be nil
	suffix  string          // follows Detail in every language
}

// saying returns the problem with a detail that can be translated by its format.
func (p Problem) saying(format string, args ...any) *Problem {
	p.message = advice.New(format, args...)
	p.Detail = p.message.Error()
	return &p
}

// because returns the problem with an error as its detail, written as a sentence.
func (p Problem) because(err error) *Problem {
	p.message = advice.Of(err)
	p.Detail = sentenceOf(err)
	return &p
}

// render returns the detail for a client.
func (p *Problem) render(w reworder) string {
	switch {
	case p.message == nil || w.language == "":
		return w.render(advice.Text(p.Detail), "")
	case p.message.Error() == p.Detail:
		return w.render(p.message, "")
	}
	return w.sentence(p.message)
}

// Error returns the detail.
func (p *Problem) Error() string { return p.Detail }

// Fail sends an error as a Problem; nil sends nothing.
func Fail(c echo.Context, err error) error {
	if err == nil || c.Response().Committed {
		return err
	}
	var p *Problem
	var h *echo.HTTPError
	switch {
	case errors.As(err, &p):
	case errors.As(err, &h):
		p = &Problem{Status: h.Code, Detail: fmt.Sprint(h.Message)}
		if errors.Is(err, echo.ErrNotFound) {
			p.Detail = "There is no " + c.Request().Method + " " + c.Request().URL.Path + ". /api/v1/openapi.json lists all operations."
		}
	default:
		p = &Problem{Status: http.StatusInternalServerError, Detail: "This didn't work because of an internal error. The log of this node has the details."}
	}
	full := *p
	full.Plan = reworderFor(nil, c.Request()).answer(p.Plan, "").(*savedjob.Review)
	full.Title = http.StatusText(full.Status)
	full.Detail = secret.Conceal(p.render(preferredWording(c.Request())) + p.suffix)
	full.Pieces = p.pieces(preferredWording(c.Request()), full.Detail)
	if full.Code == "" {
		full.Code = strings.ReplaceAll(strings.ToLower(full.Title), " ", "_")
	}
	if full.RetryAfterMS > 0 {
		c.Response().Header().Set("Retry-After", strconv.FormatInt((full.RetryAfterMS+999)/1000, 10))
	}
	text, err := json.Marshal(&full)
	if err != nil {
		return fmt.Errorf("encode the problem: %w", err)
	}
	return c.Blob(full.Status, "application/problem+json", text)
}

// Series are values over time, at equal distances. A value is null where nothing was measured.
type Series struct {
	FromMS int64                 `json:"from_ms"` // time of the first values
	StepMS int64                 `json:"step_ms"`
	Values map[string][]*float64 `json:"values"` // by name, such as source_rows_per_s
	Marks  []Event               `json:"marks"`  // events to show in the chart
}
