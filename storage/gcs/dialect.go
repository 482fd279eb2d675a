package gcs

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/bearer"
	"seikan/storage/transfer"
)

const (
	amazonPrefix = "X-Amz-"
	googlePrefix = "X-Goog-"
)

// ifAbsent is the key of a context whose writes must not replace an object. The S3 store has no such condition for copies.
type ifAbsent struct{}

// dialect implements s3.Dialect for Google's XML API.
type dialect struct {
	c     Config
	login login
	next  http.RoundTripper
}

// Scheme implements s3.Dialect.
func (dialect) Scheme() string { return "gs" }

// Transport implements s3.Dialect.
func (d dialect) Transport(next http.RoundTripper) http.RoundTripper {
	d.next = next
	return d
}

// RoundTrip implements http.RoundTripper.
func (d dialect) RoundTrip(original *http.Request) (*http.Response, error) {
	r := translate(original)
	if err := d.login.authorize(r); err != nil {
		if r.Body != nil {
			_ = r.Body.Close() // it is in memory
		}
		return nil, err
	}
	response, err := d.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if response.StatusCode == http.StatusUnauthorized && d.login.tokens != nil {
		d.login.tokens.Refused(r)
		return nil, errors.Join(refusedToken{}, response.Body.Close())
	}
	isRead := r.Method == http.MethodGet || r.Method == http.MethodHead
	if isRead && isTranscoded(response) && r.Header.Get("Accept-Encoding") != "gzip" {
		_ = response.Body.Close() // it is not read
		again := original.Clone(original.Context())
		again.Header.Set("Accept-Encoding", "gzip") // Google then serves the stored bytes, with their size and in ranges
		return d.RoundTrip(again)
	}
	if r.Method == http.MethodGet && isTranscoded(response) {
		return nil, errors.Join(errTranscoded, response.Body.Close())
	}
	response.Header.Del("Location") // a redirect would take the token elsewhere
	response.Header.Del(amazonPrefix + "Meta-" + transfer.WriterKey)
	for name, values := range response.Header.Clone() {
		if key, isMetadata := strings.CutPrefix(name, googlePrefix+"Meta-"); isMetadata {
			response.Header[amazonPrefix+"Meta-"+key] = values
		}
	}
	return response, nil
}

var errTranscoded = retry.Permanent(errors.New("the object is stored with Content-Encoding: gzip, so Google serves neither its size nor ranges"))

// isTranscoded reports whether Google has decompressed an object for a response.
func isTranscoded(response *http.Response) bool {
	isCompressed := response.Header.Get(googlePrefix+"Stored-Content-Encoding") == "gzip"
	return response.StatusCode == http.StatusOK && isCompressed && response.Header.Get("Content-Encoding") != "gzip"
}

// translate returns a request of S3 as one of Google, which ignores If-None-Match in writes.
func translate(original *http.Request) *http.Request {
	r := original.Clone(original.Context())
	r.Host = r.URL.Host
	for name, values := range original.Header {
		rest, ofAmazon := strings.CutPrefix(http.CanonicalHeaderKey(name), amazonPrefix)
		if !ofAmazon {
			continue
		}
		delete(r.Header, name)
		if rest == "Copy-Source" || strings.HasPrefix(rest, "Meta-") {
			r.Header[googlePrefix+rest] = values
		}
	}
	if r.Header.Get("If-None-Match") == "*" || r.Context().Value(ifAbsent{}) != nil {
		r.Header.Del("If-None-Match")
		r.Header.Set("X-Goog-If-Generation-Match", "0")
	}
	query := r.URL.Query()
	query.Del("x-id")
	r.URL.RawQuery = transfer.EscapeQuery(query)
	return r
}

// refusedToken makes the SDK repeat a request, which then gets a new token.
type refusedToken struct{}

func (refusedToken) Error() string { return "the token is invalid or has expired (HTTP 401)" }

// IsPermanentError implements retry.PermanentError, for the case that new tokens are refused, too.
func (refusedToken) IsPermanentError() {}

// RetryableError is for the SDK.
func (refusedToken) RetryableError() bool { return true }

// permissions has what each operation needs, besides reading.
var permissions = map[string]string{
	"list":   "storage.objects.list",
	"delete": "storage.objects.delete",
	"create": "storage.objects.create",
	"put":    "storage.objects.create, storage.objects.delete and storage.multipartUploads.*",
}

// Explain implements s3.Dialect.
func (d dialect) Explain(e *storage.Error, code string, status int) {
	failedLogin, loginFailed := errors.AsType[*bearer.Error](e.Err)
	unauthorized := status == http.StatusUnauthorized || errors.Is(e.Err, refusedToken{})
	e.Hint = ""
	e.LoginRejected = e.LoginRejected || unauthorized
	switch {
	case loginFailed:
		e.Err = failedLogin
		e.Hint = fmt.Sprintf("the %s cannot log in; %s", d.login.identity(), d.login.remedy)
	case errors.Is(e.Err, errTranscoded):
		e.Err = errTranscoded
		e.Hint = "run gcloud storage objects update --clear-content-encoding on it, and give it a name that ends in .gz"
	case e.Denied:
		e.Hint = fmt.Sprintf("the %s needs %s on bucket %s, as in the role Storage Object User",
			d.login.identity(), cmp.Or(permissions[e.Op], "storage.objects.get"), d.c.Bucket)
	case unauthorized && d.login.token != "": // a job that restarts gets a new token from its catalog
		e.Err = transfer.Transient(e.Err)
		e.Hint = fmt.Sprintf("the %s was refused; %s", d.login.identity(), d.login.remedy)
	case unauthorized || status == http.StatusForbidden:
		e.Hint = fmt.Sprintf("the %s was refused; %s", d.login.identity(), d.login.remedy)
	case code == "NoSuchBucket":
		e.Hint = fmt.Sprintf("change %s or create the bucket %s", KeyBucket, d.c.Bucket)
	case transfer.Unreachable(e.Err) != "":
		e.Hint = fmt.Sprintf("check %s: %s: %s", KeyEndpoint, d.c.Endpoint, transfer.Unreachable(e.Err))
	}
}
