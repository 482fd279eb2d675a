package swift

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	sdk "github.com/ncw/swift/v2"

	"seikan/engine/foundation/lazyregexp"
	"seikan/storage"
	"seikan/storage/transfer"
)

// authError is an error of the authentication, before Swift itself was called.
type authError struct{ err error }

func (e *authError) Error() string { return "authentication: " + plain(e.err) }

func (e *authError) Unwrap() error { return e.err }

// repeatedError is the error of a retry. An earlier try may have taken effect although its response
// was lost.
type repeatedError struct{ err error }

func (e *repeatedError) Error() string { return e.err.Error() }

func (e *repeatedError) Unwrap() error { return e.err }

// apiError is an error response without Swift's HTML page.
type apiError struct{ err error }

func (e *apiError) Error() string { return plain(e.err) }

func (e *apiError) Unwrap() error { return e.err }

// HTTPStatusCode is for transfer.StatusOf.
func (e *apiError) HTTPStatusCode() int { return statusOf(e.err) }

var tags = lazyregexp.New(`(?s)<[^>]*>|\s+`)

// plain is the text of an error on one line, truncated to 300 bytes.
func plain(err error) string {
	text := strings.TrimSpace(tags.ReplaceAllString(err.Error(), " "))
	text = strings.Join(strings.Fields(text), " ")
	return text[:min(len(text), 300)]
}

// statusOf is the HTTP status of an error response, 0 for other errors.
func statusOf(err error) int {
	if e, ok := errors.AsType[*sdk.Error](err); ok {
		return e.StatusCode
	}
	return 0
}

// statusRateLimited is the answer of Swift's ratelimit middleware.
const statusRateLimited = 498

// withStatus makes the status of an error response known to package transfer. Swift answers 409 if a concurrent write was newer.
func withStatus(err error) error {
	switch statusOf(err) {
	case 0:
		return err
	case statusRateLimited, http.StatusConflict:
		return transfer.Transient(&apiError{err})
	}
	return &apiError{err}
}

// fail wraps an error with the operation and a hint. nil stays nil.
func (s *Store) fail(ctx context.Context, op, name string, err error) error {
	if err == nil {
		return nil
	}
	e, known := transfer.Failure(ctx, op, s.String(), name, err)
	if known {
		return e
	}
	e.Hint = s.hint(err)
	status := statusOf(err)
	var auth *authError
	switch {
	case status == http.StatusNotFound && !errors.Is(err, sdk.ContainerNotFound) && !errors.As(err, &auth):
		e.Err, e.Hint = storage.ErrNotExist, ""
	case status != 0:
		e.Err = &apiError{err}
	}
	return e
}

// hint tells the user which key to change.
func (s *Store) hint(err error) string {
	var auth *authError
	status := statusOf(err)
	who := keyUser + " and " + keyKey
	if s.c.Credential != "" {
		who = keyCredential + " and " + keySecret
	}
	switch {
	case errors.Is(err, storage.ErrNotSupported):
		return ""
	case strings.Contains(err.Error(), "Response didn't have storage url"):
		return fmt.Sprintf("check %s (%q), %s, %s and %s: Keystone's catalog has no object store for them", keyRegion, s.c.Region, keyEndpointType, keyTenant, keyAuthURL)
	case errors.As(err, &auth) && (status == http.StatusUnauthorized || status == http.StatusForbidden || status == http.StatusBadRequest):
		hint := "change " + who
		if s.c.Version == 3 {
			hint += fmt.Sprintf(", or %s (%q), %s or %s", keyDomain, s.c.Domain, keyTenant, keyTenantDomain)
		}
		return hint + ": " + s.c.AuthURL + " rejects them"
	case errors.As(err, &auth) && status != 0:
		return fmt.Sprintf("check %s: %s does not support version %d of the authentication", keyAuthURL, s.c.AuthURL, s.c.Version)
	case errors.As(err, &auth):
		if why := transfer.Unreachable(err); why != "" {
			return fmt.Sprintf("check %s: %s: %s", keyAuthURL, s.c.AuthURL, why)
		}
		return fmt.Sprintf("check %s %s and %s", keyAuthURL, s.c.AuthURL, keyVersion)
	case errors.Is(err, sdk.ContainerNotFound):
		return fmt.Sprintf("change %s or create the container %s", keyContainer, s.c.Container)
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return fmt.Sprintf("allow %s to read, write and delete in the containers %s and %s, or change %s", s.c.User, s.c.Container, s.c.Segments, who)
	case status == http.StatusRequestEntityTooLarge:
		return fmt.Sprintf("the quota of the account or the container is full, or %s is too large", keySegmentSize)
	case status == http.StatusInsufficientStorage:
		return "the store is full; free up space and try again"
	}
	if why := transfer.Unreachable(err); why != "" {
		return fmt.Sprintf("cannot reach the object store that %s returned: %s; check %s and %s", s.c.AuthURL, why, keyRegion, keyEndpointType)
	}
	return ""
}
