package catalog

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/endpoint"
)

// routes says where a REST catalog wants its requests.
type routes struct {
	namespaces string // a URL
	separator  string // of the levels of a namespace, URL-encoded; "" is the default
}

// url returns the URL of a path that is empty or starts with a namespacePath.
func (r routes) url(path string) string {
	if path == "" || r.separator == "" {
		return r.namespaces + path
	}
	separator := strings.ReplaceAll(url.PathEscape(r.separator), "%25", "%") // servers split at their own spelling, such as %2E
	segments := strings.Split(path, "/")
	segments[1] = strings.ReplaceAll(segments[1], "%1F", separator)
	return r.namespaces + strings.Join(segments, "/")
}

func namespacesURL(uri, prefix string) string {
	return strings.TrimRight(strings.TrimRight(uri, "/")+"/v1/"+prefix, "/") + "/namespaces"
}

// notServed are the answers of an address that has only the catalog's configuration.
var notServed = []int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusGone, http.StatusMisdirectedRequest}

// locate returns the URL of the namespaces. The server's override of uri counts only if the configured address does not serve them:
// behind a proxy or in a container, a catalog often advertises an address that is out of reach, or that leads to another server.
// The signer applies the node's endpoint policy to each request.
func (r *rest) locate(ctx context.Context, header http.Header, session ice.Properties) (string, error) {
	configured := namespacesURL(r.Properties["uri"], session["prefix"])
	advertised := namespacesURL(session["uri"], session["prefix"])
	if advertised == configured {
		return configured, nil
	}
	err := r.send(ctx, endpoint.Request{Method: http.MethodGet, URL: configured + "?pageToken=&pageSize=1", Header: header}, nil)
	status := endpoint.Status(err)
	if err != nil && !retry.IsPermanent(err) && status != http.StatusNotImplemented {
		return "", err
	}
	if !slices.Contains(notServed, status) {
		return configured, nil
	}
	target, err := endpoint.ParseURL(advertised)
	if err != nil {
		return "", fmt.Errorf("the uri that the catalog advertises: %w", err)
	}
	if target.Scheme == "http" && strings.HasPrefix(strings.ToLower(configured), "https:") {
		return "", retry.Permanent(advice.Errorf("the catalog refers to %s without TLS; correct its override of uri, or set uri to that address",
			advice.Plain(target.Host)))
	}
	return advertised, nil
}
