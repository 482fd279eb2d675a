package azure

import (
	"bytes"
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/streaming"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/bloberror"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"

	"seikan/storage/transfer"
)

const (
	// apiVersion has all that the store uses. Emulators and Azure Stack refuse the library's newest version.
	apiVersion = "2021-08-06"
	// maxRenewals is how often a request is repeated with a new token.
	maxRenewals   = 3
	maxErrorBytes = 64 << 10
)

// newClient returns the library's client of the store's container.
func (s *Store) newClient() (*container.Client, error) {
	options := &container.ClientOptions{ClientOptions: azcore.ClientOptions{
		Telemetry:       policy.TelemetryOptions{ApplicationID: "seikan"},
		Retry:           noRetries,
		PerCallPolicies: []policy.Policy{retryPolicy{s}},
		Transport:       transporter{s},
	}}
	address := s.c.Endpoint + "/" + url.PathEscape(s.c.Container)
	if _, err := url.Parse(address); err != nil { // later, this error would show the SAS
		return nil, err
	}
	if s.login.key != nil {
		return container.NewClientWithSharedKeyCredential(address, s.login.key, options)
	}
	if s.login.sas != nil {
		address += "?" + transfer.EscapeQuery(s.login.sas)
	}
	return container.NewClientWithNoCredential(address, options)
}

// retryPolicy repeats requests by the rule of all stores.
type retryPolicy struct{ s *Store }

// Do implements policy.Policy.
func (p retryPolicy) Do(r *policy.Request) (*http.Response, error) {
	ctx := r.Raw().Context()
	isDownload := r.Raw().Method == http.MethodGet && !r.Raw().URL.Query().Has("comp")
	if !isDownload { // the caller reads the body of a download, with its own timeouts
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, transfer.RequestTimeout)
		defer cancel()
	}
	map[string][]string(r.Raw().Header)["x-ms-version"] = []string{apiVersion} // the library's keys are in lower case
	response, err := transfer.Call(ctx, &p.s.retrier, func() (*http.Response, error) { return p.attempt(ctx, r) })
	if err == nil && !isDownload && response.Header.Get("X-Ms-Request-Id") == "" {
		return nil, errForeign
	}
	return response, err
}

// attempt sends a request, and renews a token that has expired earlier than announced.
func (p retryPolicy) attempt(ctx context.Context, original *policy.Request) (*http.Response, error) {
	for renewals := 0; ; renewals++ {
		r := original.Clone(ctx)
		if body, ok := r.Body().(content); ok {
			if err := r.SetBody(newContent(body.all), r.Raw().Header.Get("Content-Type")); err != nil {
				return nil, err
			}
		}
		if err := p.s.login.authorize(r.Raw()); err != nil {
			return nil, err
		}
		response, err := r.Next()
		refused := transfer.StatusOf(err) == http.StatusUnauthorized || codeOf(err) == bloberror.AuthenticationFailed
		if !refused || p.s.login.tokens == nil || renewals == maxRenewals {
			return response, err
		}
		p.s.login.tokens.Refused(r.Raw())
	}
}

// content is the body of an upload. Each attempt gets its own, because the transport may still read that of a refused one.
type content struct {
	io.ReadSeekCloser
	all []byte
}

func newContent(all []byte) content { return content{streaming.NopCloser(bytes.NewReader(all)), all} }

// transporter makes errors without credentials. It avoids http.Client, which follows redirects and puts the URL into its errors.
type transporter struct{ s *Store }

// Do implements policy.Transporter.
func (t transporter) Do(r *http.Request) (*http.Response, error) {
	response, err := t.s.transport.RoundTrip(r)
	if err != nil {
		return nil, &url.Error{Op: r.Method, URL: t.s.c.Endpoint, Err: err}
	}
	if response.StatusCode < http.StatusMultipleChoices {
		return response, nil
	}
	defer response.Body.Close()
	var body struct{ Code, Message string }
	if text, err := io.ReadAll(io.LimitReader(response.Body, maxErrorBytes)); err == nil {
		_ = xml.Unmarshal(text, &body) // the response to a HEAD has no body
	}
	_, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	refusal := &transfer.ResponseError{
		Status:  response.StatusCode,
		Code:    cmp.Or(body.Code, response.Header.Get("X-Ms-Error-Code")),
		Message: transfer.Summarize(body.Message, token, t.s.login.sas.Get("sig")), // a proxy may quote the request
	}
	return nil, transfer.WithRetryAfter(refusal, response.Header)
}

// isUnexpected reports whether the library has rejected a successful status. Its error quotes the whole response.
func isUnexpected(err error) bool { return errors.As(err, new(*azcore.ResponseError)) }
