package catalog

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"time"

	ice "github.com/apache/iceberg-go"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cloud/amazon"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/endpoint"
)

// isSigned reports whether the requests to the catalog have AWS signatures.
func (c Config) isSigned() bool {
	enabled := c.Properties.GetBool("rest.sigv4-enabled", false) || strings.EqualFold(c.Properties["rest.auth.type"], "sigv4")
	return c.Kind() == glue || (c.Kind() == "rest" && enabled)
}

// signer sends requests with AWS Signature Version 4.
type signer struct {
	identity        *amazon.Identity
	service, region string
}

func newSigner(p ice.Properties, host string) (_ *signer, err error) {
	s := &signer{service: p.Get("rest.signing-name", "execute-api"),
		region: cmp.Or(p["rest.signing-region"], amazon.RegionOf(host), regionOf(p))}
	if s.region == "" {
		return nil, errors.New("signed requests need a region; set rest.signing-region")
	}
	for _, key := range []string{"client.credentials-provider", "client.factory"} {
		switch class := p[key]; class[strings.LastIndexByte(class, '.')+1:] {
		case "", "DefaultCredentialsProvider", "AssumeRoleAwsClientFactory":
		default: // ignoring it would silently choose another identity
			return nil, fmt.Errorf("%s names a Java class; use rest.access-key-id, client.profile-name or client.assume-role.arn", key)
		}
	}
	s.identity, err = amazon.New(amazon.Login{
		Access: p["rest.access-key-id"], Secret: p["rest.secret-access-key"], Token: p["rest.session-token"], Region: s.region,
		Profile: p["client.profile-name"], Role: p["client.assume-role.arn"], ExternalID: p["client.assume-role.external-id"]})
	return s, err
}

func regionOf(p ice.Properties) string {
	return cmp.Or(p["client.region"], p["client.assume-role.region"], amazon.DefaultRegion())
}

// send repeats a refused request once with new credentials. That is safe for a commit, too, because a refused request has no effect.
func (s *signer) send(ctx context.Context, request endpoint.Request, client *http.Client) (endpoint.Response, error) {
	response, err := s.sendOnce(ctx, request, client)
	if isRefusal(err) && s.identity.Expire() {
		response, err = s.sendOnce(ctx, request, client)
	}
	if isRefusal(err) {
		err = advice.Errorf("%w; %s must be valid, and needs %s", err, advice.Plain(s.identity.Name()), advice.Plain(s.permission(request)))
	}
	return response, err
}

func isRefusal(err error) bool {
	return endpoint.Status(err) == http.StatusForbidden || endpoint.Status(err) == http.StatusUnauthorized
}

// sendOnce puts the signature and the token among the request's headers, whose values are masked in errors.
func (s *signer) sendOnce(ctx context.Context, request endpoint.Request, client *http.Client) (endpoint.Response, error) {
	keys, err := s.identity.Credentials(ctx, request.URL)
	if err != nil {
		return endpoint.Response{}, err
	}
	signed, err := http.NewRequestWithContext(ctx, request.Method, request.URL, bytes.NewReader(request.Body))
	if err != nil {
		return endpoint.Response{}, retry.Permanent(err)
	}
	maps.Copy(signed.Header, request.Header)
	signed.Header.Del("Host") // the signature is for the host that the policy has seen
	signed.Header.Del("Accept-Encoding")
	if login := signed.Header.Get("Authorization"); login != "" { // as Iceberg's Java client does
		signed.Header.Set("Original-Authorization", login)
	}
	digest := fmt.Sprintf("%x", sha256.Sum256(request.Body))
	signed.Header.Set("X-Amz-Content-Sha256", digest)
	if err := v4.NewSigner().SignHTTP(ctx, keys, signed, digest, s.service, s.region, time.Now()); err != nil {
		return endpoint.Response{}, err
	}
	request.URL, request.Header = signed.URL.String(), signed.Header
	return request.Send(ctx, client)
}

// permission returns the IAM action of a request.
func (s *signer) permission(request endpoint.Request) string {
	path, _, _ := strings.Cut(request.URL, "?")
	resource := "config"
	if _, below, found := strings.Cut(path, "/namespaces"); found {
		resource = []string{"namespaces", "namespace", "tables", "table"}[min(strings.Count(below, "/"), 3)]
	}
	actions := map[string]struct{ glue, s3tables string }{
		"GET config":      {"GetCatalog", "GetTableBucket"},
		"POST namespaces": {"CreateDatabase", "CreateNamespace"},
		"GET namespace":   {"GetDatabase", "GetNamespace"},
		"GET tables":      {"GetTables", "ListTables"},
		"POST tables":     {"CreateTable", "CreateTable"},
		"GET table":       {"GetTable", "GetTableMetadataLocation"},
		"POST table":      {"UpdateTable", "UpdateTableMetadataLocation"},
		"DELETE table":    {"DeleteTable", "DeleteTable"},
	}[request.Method+" "+resource]
	switch s.service {
	case glue:
		return "glue:" + actions.glue
	case "s3tables":
		return "s3tables:" + actions.s3tables
	}
	return s.service + ":Invoke"
}
