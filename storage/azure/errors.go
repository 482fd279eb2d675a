package azure

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/bloberror"

	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/bearer"
	"seikan/storage/transfer"
)

var errForeign = retry.Permanent(errors.New("unexpected response: the server may not be Azure Blob Storage"))

func codeOf(err error) bloberror.Code {
	if refused, ok := errors.AsType[*transfer.ResponseError](err); ok {
		return bloberror.Code(refused.Code)
	}
	return ""
}

// isMissing reports whether a blob does not exist. The status alone may also be about the container, or come from another server.
func isMissing(err error) bool {
	switch codeOf(err) {
	case bloberror.BlobNotFound, "PathNotFound", bloberror.CannotVerifyCopySource:
		return transfer.StatusOf(err) == http.StatusNotFound
	}
	return false
}

// Fail wraps an error with the operation and a hint. nil stays nil.
func (s *Store) Fail(ctx context.Context, op, name string, err error) error {
	if err == nil {
		return nil
	}
	if isUnexpected(err) {
		err = errForeign
	}
	e, complete := transfer.Failure(ctx, op, s.String(), name, err)
	_, loginFailed := errors.AsType[*bearer.Error](err)
	status, code := transfer.StatusOf(err), codeOf(err)
	e.LoginRejected = status == http.StatusUnauthorized || code == bloberror.AuthenticationFailed
	switch {
	case complete:
	case isMissing(err):
		e.Err = storage.ErrNotExist
	case loginFailed:
		e.Hint = fmt.Sprintf("the %s cannot log in; %s", s.login.identity(), s.login.remedy)
	case code == bloberror.AuthorizationPermissionMismatch:
		e.Denied = true
		e.Hint = fmt.Sprintf("the %s needs %s on container %s", s.login.identity(), s.permission(op), s.c.Container)
	case status == http.StatusForbidden && s.c.Vended:
		e.Err = transfer.Transient(e.Err)
		e.Hint = fmt.Sprintf("the %s was refused; the catalog issues a new one when the job restarts", s.login.identity())
	case status == http.StatusForbidden || status == http.StatusUnauthorized:
		e.Hint = fmt.Sprintf("the %s was refused; %s, and check that the account admits this network", s.login.identity(), s.login.remedy)
	case code == bloberror.ContainerNotFound:
		e.Hint = fmt.Sprintf("change %s or create the container %s at %s", KeyContainer, s.c.Container, s.c.Endpoint)
	case errors.Is(err, errForeign) || (status != 0 && code == "" && !transfer.IsTransient(err)):
		e.Hint = fmt.Sprintf("check that %s %s is Azure Blob Storage", KeyEndpoint, s.c.Endpoint)
	case transfer.Unreachable(err) != "":
		e.Hint = fmt.Sprintf("check %s and %s: %s: %s", KeyAccount, KeyEndpoint, s.c.Endpoint, transfer.Unreachable(err))
	}
	return e
}

// ExplainsDenials implements transfer.DenialExplainer.
func (*Store) ExplainsDenials() {}

// permission names what the login needs for an operation.
func (s *Store) permission(op string) string {
	action, role := "read", "Reader"
	switch op {
	case "list":
		action = op
	case "delete":
		action, role = op, "Contributor"
	case "put", "create":
		action, role = "write", "Contributor"
	}
	if s.login.sas != nil {
		return fmt.Sprintf("the permission %c to %s", action[0], action)
	}
	return fmt.Sprintf("the role Storage Blob Data %s to %s", role, action)
}
