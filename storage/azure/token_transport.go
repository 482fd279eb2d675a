package azure

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"

	"seikan/storage/bearer"
)

const metadataHostVariable = "AZURE_POD_IDENTITY_AUTHORITY_HOST"

// tokenServices are the addresses that the environment names for a managed identity.
type tokenServices struct {
	host           string // replaces the metadata service
	app, appSecret string // of App Service and Container Apps
}

func tokenServicesOfMachine() tokenServices {
	return tokenServices{host: os.Getenv(metadataHostVariable), app: os.Getenv("IDENTITY_ENDPOINT"), appSecret: os.Getenv("IDENTITY_HEADER")}
}

// metadataTransport honors metadataHostVariable, which the library ignores. Tests rely on it to stay away from real metadata services.
type metadataTransport struct {
	bearer.Transport
	services tokenServices
}

// Do implements policy.Transporter.
func (t *metadataTransport) Do(r *http.Request) (*http.Response, error) {
	app, err := url.Parse(t.services.app)
	isAppService := err == nil && t.services.appSecret != "" && app.Host == r.URL.Host
	if t.services.host == "" || isAppService {
		return t.RoundTrip(r)
	}
	address, err := url.Parse(strings.TrimSuffix(t.services.host, "/") + r.URL.RequestURI())
	if err != nil || address.Host == "" {
		return nil, errors.New(metadataHostVariable + " is not a URL")
	}
	r = r.Clone(r.Context())
	r.URL, r.Host = address, address.Host
	return t.RoundTrip(r)
}

// entraTransport sends a login to the configured authority and nowhere else. It answers the library's discovery itself, because an
// authority may be a proxy that has only the token endpoint, or use http on this machine.
type entraTransport struct {
	bearer.Transport
	authority, tenant string
}

// Do implements policy.Transporter.
func (t *entraTransport) Do(r *http.Request) (*http.Response, error) {
	endpoints := t.authority + "/" + t.tenant + "/oauth2/v2.0/"
	if strings.HasPrefix(r.URL.String(), endpoints) {
		return t.RoundTrip(r)
	}
	if !strings.HasSuffix(r.URL.Path, "/.well-known/openid-configuration") {
		return nil, errors.New("the login leaves the configured authority for " + r.URL.Host)
	}
	document, err := json.Marshal(map[string]string{
		"issuer":                 publicAuthority + "/" + t.tenant + "/v2.0", // the library's authority, which is never contacted as such
		"authorization_endpoint": endpoints + "authorize",
		"token_endpoint":         endpoints + "token",
	})
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(bytes.NewReader(document)), Request: r}, err
}
