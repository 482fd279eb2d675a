package oss

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	sdk "github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss"

	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/transfer"
)

// apiError is an error response of the store, as a single line.
type apiError struct{ *sdk.ServiceError }

func (e *apiError) Error() string {
	message, _, _ := strings.Cut(e.Message, "\n") // the other lines contain the string to sign
	return fmt.Sprintf("%s: %s (HTTP %d, request %s)", e.Code, message, e.StatusCode, e.RequestID)
}

func (e *apiError) Unwrap() error { return e.ServiceError }

// HTTPStatusCode is for transfer.StatusOf.
func (e *apiError) HTTPStatusCode() int { return e.StatusCode }

func refusal(err error) *sdk.ServiceError {
	if e, ok := errors.AsType[*sdk.ServiceError](err); ok {
		return e
	}
	return &sdk.ServiceError{}
}

func codeOf(err error) string { return refusal(err).Code }

// statusOf is the HTTP status of an error response, 0 for other errors.
func statusOf(err error) int { return refusal(err).StatusCode }

var errForeign = retry.Permanent(errors.New("unexpected response: the server may not support OSS"))

// fail wraps an error with the operation and a hint. nil stays nil.
func (s *Store) fail(ctx context.Context, op, name string, err error) error {
	if err == nil {
		return nil
	}
	e, known := transfer.Failure(ctx, op, s.String(), name, err)
	if known {
		return e
	}
	r := refusal(err)
	if r.StatusCode != 0 {
		e.Err = withStatus(r)
	}
	writing := op == "put" || op == "create"
	if r.StatusCode == http.StatusNotFound && writing && !slices.Contains(goneCodes, r.Code) {
		err = errForeign // OSS returns 404 for a write only with one of goneCodes
		e.Err = fmt.Errorf("%w (HTTP %d)", err, r.StatusCode)
	}
	if errors.As(err, new(*sdk.DeserializationError)) && !transfer.IsTransient(err) {
		e.Err = retry.Permanent(e.Err)
	}
	e.Hint = s.hint(r.Code, r.StatusCode, err)
	e.Denied = r.Code == "AccessDenied"
	e.LoginRejected = slices.Contains(loginCodes, r.Code)
	if r.Code == "FileAlreadyExists" {
		e.Err, e.Hint = storage.ErrExist, ""
	}
	if !writing && (r.Code == "NoSuchKey" || (r.StatusCode == http.StatusNotFound && r.Code != "NoSuchBucket")) {
		e.Err, e.Hint = storage.ErrNotExist, ""
	}
	return e
}

// loginCodes are the codes with which OSS refuses credentials.
var loginCodes = []string{"InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidSecurityToken", "SecurityTokenExpired"}

// goneCodes are the codes with which OSS returns 404 for a write.
var goneCodes = []string{"NoSuchBucket", "NoSuchUpload", "NoSuchKey"}

// hint tells the user which key to change.
func (s *Store) hint(code string, status int, err error) string {
	switch code {
	case "NoSuchBucket":
		return fmt.Sprintf("change %s or create the bucket %s at %s", keyBucket, s.c.Bucket, s.c.Endpoint)
	case "InvalidBucketName":
		return "change " + keyBucket
	case "InvalidAccessKeyId":
		return fmt.Sprintf("change %s: %s does not know it", keyAccess, s.c.Endpoint)
	case "SignatureDoesNotMatch":
		return fmt.Sprintf("change %s: it does not match %s; or check %s and %s", keySecret, keyAccess, keyRegion, keySignature)
	case "InvalidSecurityToken", "SecurityTokenExpired":
		return fmt.Sprintf("renew the temporary credentials: %s, %s and %s", keyAccess, keySecret, keyToken)
	case "RequestTimeTooSkewed":
		return "correct the clock of this machine: it may differ from the store's by 15 minutes at most"
	case "AccessDenied":
		return fmt.Sprintf("allow %s to list, read, write and delete in bucket %s, or change %s: it must be that of the bucket's region", keyAccess, s.c.Bucket, keyEndpoint)
	case "NoSuchUpload":
		return "a user or a lifecycle rule of the bucket deleted the parts during the upload; try again"
	case "InvalidArgument":
		return fmt.Sprintf("check %s %s, %s and %s", keyEndpoint, s.c.Endpoint, keyRegion, keySignature)
	}
	lacksCode := status >= 300 && status < 500 && code == ""
	switch {
	case errors.Is(err, errNoCredentials):
		return fmt.Sprintf("set %s and %s, or OSS_ACCESS_KEY_ID and OSS_ACCESS_KEY_SECRET in the environment", keyAccess, keySecret)
	case status == http.StatusForbidden || status == http.StatusUnauthorized:
		return fmt.Sprintf("check %s and %s, and that they allow listing, reading, writing and deleting in bucket %s", keyAccess, keySecret, s.c.Bucket)
	case lacksCode || errors.Is(err, errForeign) || errors.As(err, new(*sdk.DeserializationError)):
		return fmt.Sprintf("check that %s %s is an OSS server, and %s (now %v)", keyEndpoint, s.c.Endpoint, keyPathStyle, s.c.PathStyle)
	}
	if why := transfer.Unreachable(err); why != "" {
		return fmt.Sprintf("check %s: %s: %s", keyEndpoint, s.c.Endpoint, why)
	}
	return ""
}
