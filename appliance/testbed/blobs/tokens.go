// Package blobs puts the logins of Azure and Google, and Google's dialect, in front of Azurite and MinIO.
//
// Start with Azure and Google. They follow the vendors' documentation, and must never reach another host.
package blobs

import (
	"cmp"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// What Tokens accepts, and whom its tokens stand for.
const (
	Tenant = "example.test"
	Client = "11111111-2222-3333-4444-555555555555"
	Secret = "client-s3cret" // also as an assertion, a refresh token and App Service's header
	Email  = "loader@example.test"
	// TokenMark is part of every token.
	TokenMark = "t0kenMark"
)

// Tokens is the token service and the metadata service of both clouds.
type Tokens struct {
	URL      string
	Uses     atomic.Int64 // after which a token expires; 0 for no limit
	ReadOnly atomic.Bool  // the identity may not write
	Issued   atomic.Int64

	failures chan int
	used     sync.Map // *atomic.Int64 by token
}

var accountKey = sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 1024) })

// NewTokens starts the services.
func NewTokens(t testing.TB) *Tokens {
	s := &Tokens{failures: make(chan int, 16)}
	s.URL = Serve(t, s.serve)
	return s
}

// Fail makes the services answer the next requests, at most 16, with these statuses. 0 drops the connection.
func (s *Tokens) Fail(statuses ...int) {
	for _, status := range statuses {
		s.failures <- status
	}
}

// Serve starts a server for the time of a test, and returns its URL.
func Serve(t testing.TB, handle http.HandlerFunc) string {
	server := httptest.NewServer(handle)
	t.Cleanup(server.Close)
	return server.URL
}

// Isolate removes the machine's credentials from the environment, and points the metadata addresses at a URL.
func Isolate(t *testing.T, metadata string) {
	for _, pair := range os.Environ() {
		name, _, _ := strings.Cut(pair, "=")
		switch prefix, _, _ := strings.Cut(name, "_"); prefix {
		case "AZURE", "IDENTITY", "MSI", "MSAL", "GOOGLE", "GS":
			t.Setenv(name, "")
		}
	}
	t.Setenv("AZURE_CONFIG_DIR", t.TempDir())
	t.Setenv("CLOUDSDK_CONFIG", t.TempDir())
	t.Setenv("AZURE_AUTHORITY_HOST", metadata)
	t.Setenv("AZURE_POD_IDENTITY_AUTHORITY_HOST", metadata)
	t.Setenv("GCE_METADATA_HOST", strings.TrimPrefix(metadata, "http://"))
}

// File writes a temporary file and returns its path.
func File(t testing.TB, content string) string {
	path := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// KeyFile returns the key file of a Google service account.
func (s *Tokens) KeyFile(t testing.TB) string {
	key, err := accountKey()
	if err != nil {
		t.Fatal(err)
	}
	text := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})
	return File(t, fmt.Sprintf(`{"type": "service_account", "client_email": %q, "private_key": %q, "token_uri": "%s/token"}`,
		Email, text, s.URL))
}

const googleAccount = "/computeMetadata/v1/instance/service-accounts/default/"

func grants(r *http.Request, secret string) bool {
	const azure = "https://storage.azure.com"
	switch r.URL.Path {
	case "/" + Tenant + "/oauth2/v2.0/token":
		return r.FormValue("client_id") == Client && secret == Secret && strings.HasPrefix(r.FormValue("scope"), azure+"/.default")
	case "/metadata/identity/oauth2/token":
		return r.Header.Get("Metadata") == "true" && r.FormValue("resource") == azure
	case "/app-service":
		return r.Header.Get("X-Identity-Header") == Secret && r.FormValue("resource") == azure
	case googleAccount + "token", googleAccount + "email":
		return r.Header.Get("Metadata-Flavor") == "Google"
	case "/token":
		return secret == Secret || verifyAssertion(r.FormValue("assertion")) == nil
	}
	return false
}

// verifyAssertion checks that the service account has signed a JWT.
func verifyAssertion(text string) error {
	key, err := accountKey()
	if err != nil {
		return err
	}
	signed, err := jose.ParseSignedCompact(text, []jose.SignatureAlgorithm{jose.RS256})
	if err != nil {
		return err
	}
	_, err = signed.Verify(&key.PublicKey)
	return err
}

func (s *Tokens) serve(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	select {
	case status := <-s.failures:
		if status == 0 {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(status)
		return
	default:
	}
	ofAzure := cmp.Or(r.FormValue("client_assertion"), r.FormValue("client_secret"))
	if !grants(r, cmp.Or(r.FormValue("refresh_token"), r.FormValue("subject_token"), ofAzure)) {
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"error": "invalid_client", "error_description": "Invalid secret %s.\r\nTrace ID: 1"}`, ofAzure)
		return
	}
	if r.URL.Path == googleAccount+"email" {
		fmt.Fprint(w, Email)
		return
	}
	now := time.Now().Unix()
	claims := fmt.Sprintf(`{"aud":"https://storage.azure.com","iss":"https://sts.windows.net/t/","iat":%d,"nbf":%[1]d,"exp":%d}`,
		now-60, now+3600)
	encode := base64.RawURLEncoding.EncodeToString
	token := encode([]byte(`{"typ":"JWT"}`)) + "." + encode([]byte(claims)) + "." + TokenMark + rand.Text()
	s.used.Store(token, new(atomic.Int64))
	s.Issued.Add(1)
	granted := map[string]any{"access_token": token, "token_type": "Bearer", "expires_in": 3600}
	if r.FormValue("resource") != "" {
		granted = map[string]any{"access_token": token, "expires_on": fmt.Sprint(now + 3600), "client_id": Client}
	}
	_ = json.NewEncoder(w).Encode(granted) // the client reports a broken connection
}

// status returns 200, 401 or 403 for the bearer token of a request.
func (s *Tokens) status(r *http.Request) int {
	used, known := s.used.Load(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
	if limit := s.Uses.Load(); !known || (limit > 0 && used.(*atomic.Int64).Add(1) > limit) {
		return http.StatusUnauthorized
	}
	if s.ReadOnly.Load() && r.Method != http.MethodGet && r.Method != http.MethodHead {
		return http.StatusForbidden
	}
	return http.StatusOK
}

func refuse(w http.ResponseWriter, status int, code string) {
	w.Header().Set("X-Ms-Error-Code", code)
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>refused</Message></Error>", code)
}
