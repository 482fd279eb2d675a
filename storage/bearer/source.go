// Package bearer keeps the short-lived OAuth tokens of object stores fresh.
//
// Start with For. A token must never reach an error.
package bearer

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"seikan/engine/foundation/retry"
	"seikan/storage/transfer"
)

const (
	loginTimeout = 20 * time.Second
	renewEarly   = 3 * time.Minute // metadata services return the old token until about then
	failurePause = 5 * time.Second
	maxSources   = 256
)

// Token is the result of a login.
type Token struct {
	Value    string
	Expires  time.Time
	Identity string // the name for users, if only the login can tell
}

// Login asks for a new token. A Source calls it once at a time.
type Login func(context.Context) (Token, error)

// Error is a failed login.
type Error struct {
	Err       error
	Transient bool // a later login may succeed
}

// Error is the text for users.
func (e *Error) Error() string { return "get a token: " + e.Err.Error() }

// IsTransient tells a transfer.Retrier whether to repeat the request. Err is not unwrapped, because its status is not the store's.
func (e *Error) IsTransient() bool { return e.Transient }

// RetryableError keeps the SDK of AWS from repeating the request, too.
func (e *Error) RetryableError() bool { return false }

// firstLogin is the context key of IsFirstLogin.
type firstLogin struct{}

// IsFirstLogin reports whether the context is that of a Login whose identity has never had a token.
func IsFirstLogin(ctx context.Context) bool { return ctx.Value(firstLogin{}) != nil }

// Source has the current token of an identity. It is safe for concurrent use.
type Source struct {
	login  Login
	flight singleflight.Group

	mu      sync.Mutex
	token   Token
	failure error // returned instead of the token until renewAt
	renewAt time.Time
}

var (
	sourcesMu sync.Mutex
	sources   = map[any]*Source{}
)

// For returns the source that all stores with a login share, because token services limit their rate. key is comparable, and has
// everything that login depends on, including its secret.
func For(key any, login Login) *Source {
	sourcesMu.Lock()
	defer sourcesMu.Unlock()
	if sources[key] == nil {
		if len(sources) == maxSources {
			clear(sources)
		}
		sources[key] = &Source{login: login}
	}
	return sources[key]
}

// Authorize adds a valid token to a request. The error is an *Error, or that of the request's context.
func (s *Source) Authorize(r *http.Request) error {
	select {
	case <-r.Context().Done():
		return r.Context().Err()
	case result := <-s.flight.DoChan("", func() (any, error) { return s.current() }):
		if result.Err == nil {
			r.Header.Set("Authorization", "Bearer "+result.Val.(string))
		}
		return result.Err
	}
}

// current returns the token, and first renews it if that is due. It runs once at a time.
func (s *Source) current() (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Now().Before(s.renewAt) {
		return s.token.Value, s.failure
	}
	ctx, cancel := context.WithTimeout(context.Background(), loginTimeout) // other requests wait for this login, too
	defer cancel()
	if s.token.Value == "" {
		ctx = context.WithValue(ctx, firstLogin{}, true)
	}
	s.mu.Unlock()
	token, err := s.login(ctx)
	if err != nil && ctx.Err() != nil { // each further request would wait as long
		err = retry.After(err, loginTimeout)
	}
	s.mu.Lock()
	s.record(token, err)
	return s.token.Value, s.failure
}

func (s *Source) record(token Token, err error) {
	hasWorked := s.token.Value != ""
	s.failure = nil
	switch {
	case err == nil:
		s.token = token
		s.renewAt = token.Expires.Add(-min(renewEarly, time.Until(token.Expires)/2))
	case time.Until(s.token.Expires) > failurePause: // the old token bridges the outage
		s.renewAt = time.Now().Add(failurePause)
	case errors.Is(err, ErrNoMetadata) && !hasWorked: // outside the cloud, each attempt would wait for its timeout
		s.failure = &Error{Err: err}
		s.renewAt = time.Now().Add(failurePause)
	default:
		wasRefused := transfer.StatusOf(err) != 0 && !errors.Is(err, ErrNoMetadata)
		s.failure = &Error{Err: err, Transient: transfer.IsTransient(err) || (hasWorked && !wasRefused)}
		s.renewAt = time.Now().Add(retry.Delay(err))
	}
}

// Refused discards the token of a request that the store has not accepted.
func (s *Source) Refused(r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.Header.Get("Authorization") == "Bearer "+s.token.Value {
		s.token.Expires, s.renewAt = time.Time{}, time.Time{}
	}
}

// Describe returns the identity of the last token, or else name. s may be nil.
func (s *Source) Describe(name string) string {
	if s == nil {
		return name
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(s.token.Identity, name)
}
