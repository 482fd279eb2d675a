package s3

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"seikan/engine/foundation/cloud/amazon"
	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/transfer"
)

// apiError is an error response of the store, as a single line.
type apiError struct {
	code, message string
	status        int
	err           error
}

func (e *apiError) Error() string {
	s := cmp.Or(e.code, http.StatusText(e.status))
	if e.message != "" && e.message != s {
		s += ": " + e.message
	}
	if e.status != 0 {
		s += fmt.Sprintf(" (HTTP %d)", e.status)
	}
	return s
}

func (e *apiError) Unwrap() error { return e.err }

func codeOf(err error) string {
	if api, ok := errors.AsType[smithy.APIError](err); ok {
		return api.ErrorCode()
	}
	return ""
}

// statusOf is the HTTP status of an error response, 0 for other errors.
func statusOf(err error) int {
	if resp, ok := errors.AsType[*smithyhttp.ResponseError](err); ok {
		return resp.HTTPStatusCode()
	}
	return 0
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
	if missing, ok := errors.AsType[*amazon.Error](err); ok {
		return withoutCredentials(e, missing, retry.IsPermanent(err))
	}
	code, status := codeOf(err), statusOf(err)
	if api, ok := errors.AsType[smithy.APIError](err); ok {
		e.Err = &apiError{code: code, message: api.ErrorMessage(), status: status, err: err}
	}
	if own, ok := errors.AsType[*apiError](err); ok {
		code = own.code
	}
	writing := op == "put" || op == "create"
	if status == http.StatusNotFound && writing && !slices.Contains(goneCodes, code) {
		err = errForeign // S3 returns 404 for a write only with one of goneCodes
		e.Err = fmt.Errorf("%w (HTTP %d)", err, status)
	}
	if errors.As(err, new(*smithy.DeserializationError)) && !transfer.IsTransient(err) {
		e.Err = retry.Permanent(e.Err)
	}
	e.Hint = s.hint(code, status, err)
	e.Denied = code == "AccessDenied" || code == "Forbidden"
	e.LoginRejected = slices.Contains(staleCodes, code) || code == "SignatureDoesNotMatch" || status == http.StatusUnauthorized
	s.nameIdentity(e, code)
	if s.c.dialect != nil {
		s.c.dialect.Explain(e, code, status)
	}
	if !writing && (code == "NoSuchKey" || (status == http.StatusNotFound && code != "NoSuchBucket")) {
		e.Err, e.Hint = storage.ErrNotExist, ""
	}
	return e
}

// withoutCredentials completes the error of a request that was never sent.
func withoutCredentials(e *storage.Error, missing *amazon.Error, permanent bool) error {
	e.Err = transfer.Transient(missing)
	if permanent {
		e.Err = retry.Permanent(missing)
	}
	if !missing.Refused {
		e.Hint = fmt.Sprintf("set %s and %s, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment, or log in to AWS",
			keyAccess, keySecret)
	}
	return e
}

// nameIdentity adds to a refusal whose request it was, and the permission that the request needs.
func (s *Store) nameIdentity(e *storage.Error, code string) {
	if s.identity == nil {
		return
	}
	name := s.identity.Name()
	var hint string
	switch {
	case e.Denied:
		e.Err = fmt.Errorf("%w; %s must be valid, and needs %s", e.Err, name, permissionFor(e.Err))
		hint = "correct its policy or that of bucket " + s.c.Bucket
	case slices.Contains(staleCodes, code), code == "SignatureDoesNotMatch":
		hint = "renew or correct " + name
	}
	if hint != "" && !s.identity.HasConfiguredKeys() {
		e.Hint = hint
	}
}

// permissionFor returns the IAM action of a failed request.
func permissionFor(err error) string {
	request, ok := errors.AsType[*smithy.OperationError](err)
	if !ok { // an entry in the response to DeleteObjects
		return "s3:DeleteObject"
	}
	switch request.OperationName {
	case "GetObject", "HeadObject":
		return "s3:GetObject"
	case "ListObjects", "ListObjectsV2", "HeadBucket":
		return "s3:ListBucket"
	case "DeleteObject", "DeleteObjects":
		return "s3:DeleteObject"
	case "ListMultipartUploads":
		return "s3:ListBucketMultipartUploads"
	case "ListParts":
		return "s3:ListMultipartUploadParts"
	case "AbortMultipartUpload":
		return "s3:AbortMultipartUpload"
	case "CopyObject", "UploadPartCopy":
		return "s3:GetObject and s3:PutObject"
	}
	return "s3:PutObject"
}

// goneCodes are the codes with which S3 returns 404 for a write.
var goneCodes = []string{"NoSuchBucket", "NoSuchUpload", "NoSuchKey"}

// hint tells the user which key to change.
func (s *Store) hint(code string, status int, err error) string {
	where := cmp.Or(s.c.Endpoint, "Amazon S3")
	switch code {
	case "NoSuchBucket":
		return fmt.Sprintf("change %s or create the bucket %s at %s", keyBucket, s.c.Bucket, where)
	case "InvalidBucketName":
		return "change " + keyBucket
	case "InvalidAccessKeyId":
		return fmt.Sprintf("change %s: %s does not know it", keyAccess, where)
	case "SignatureDoesNotMatch":
		return fmt.Sprintf("change %s: it does not match %s", keySecret, keyAccess)
	case "ExpiredToken", "InvalidToken", "TokenRefreshRequired":
		return fmt.Sprintf("renew the temporary credentials: %s, %s and %s", keyAccess, keySecret, keyToken)
	case "RequestTimeTooSkewed", "RequestExpired":
		return "correct the clock of this machine: it may differ from the store's by 15 minutes at most"
	case "PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException", "TemporaryRedirect":
		return regionHint(err)
	case "AccessDenied", "Forbidden", "AllAccessDisabled", "AccountProblem":
		return fmt.Sprintf("allow %s to list, read, write and delete in bucket %s, or change the key", keyAccess, s.c.Bucket)
	case "NoSuchUpload":
		return "a user or a lifecycle rule of the bucket deleted the parts during the upload; try again"
	case "EntityTooLarge":
		return "raise " + keyPartSize
	case "QuotaExceeded", "XMinioStorageFull", "XMinioAdminBucketQuotaExceeded":
		return "the store or the bucket's quota is full; free up space and try again"
	case "NotImplemented":
		return "the store does not support this operation"
	}
	switch {
	case status == http.StatusForbidden || status == http.StatusUnauthorized:
		return fmt.Sprintf("check %s and %s, and that they allow listing, reading, writing and deleting in bucket %s", keyAccess, keySecret, s.c.Bucket)
	case status == http.StatusMovedPermanently:
		return regionHint(err)
	case status == http.StatusBadRequest || status == http.StatusMethodNotAllowed || isForeign(err):
		return fmt.Sprintf("check that %s %s is an S3 server, and %s (now %v)", keyEndpoint, where, keyPathStyle, s.c.PathStyle)
	}
	if why := transfer.Unreachable(err); why != "" {
		hint := fmt.Sprintf("check %s: %s: %s", keyEndpoint, where, why)
		if !s.c.PathStyle && s.c.Endpoint != "" {
			hint += fmt.Sprintf("; most stores except Amazon's need %s: true", keyPathStyle)
		}
		return hint
	}
	return ""
}

func regionHint(err error) string {
	return fmt.Sprintf("change %s or %s: the bucket is in %s", keyRegion, keyEndpoint, cmp.Or(headerOf(err).Get(regionHeader), "another region"))
}

var errForeign = retry.Permanent(errors.New("unexpected response: the server may not support S3"))

// isForeign reports whether the response came from a server that does not support S3.
func isForeign(err error) bool {
	var d *smithy.DeserializationError
	return errors.Is(err, errForeign) || errors.As(err, &d)
}
