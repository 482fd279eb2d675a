package node

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/config"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/keyring"
	"seikan/web/auth/sso"
	"seikan/web/auth/sso/ssotest"
)

// signOnBrowser keeps cookies, which are the same for all ports of a host, and follows no redirect.
type signOnBrowser struct {
	t      *testing.T
	client http.Client
}

// ask returns the Location of a redirect, or else the status and the body.
func (b *signOnBrowser) ask(s *Server, method, path, body string) string {
	b.t.Helper()
	request, err := http.NewRequestWithContext(b.t.Context(), method, "http://"+s.HTTPAddr+path, strings.NewReader(body))
	if err != nil {
		b.t.Fatal(err)
	}
	response, err := b.client.Do(request)
	if err != nil {
		b.t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		b.t.Fatal(err)
	}
	if location := response.Header.Get("Location"); location != "" {
		return location
	}
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

func (b *signOnBrowser) waitFor(s *Server, path, want string) {
	b.t.Helper()
	wait.NoError(b.t, "the answer to "+path, func() error {
		if got := b.ask(s, http.MethodGet, path, ""); !strings.Contains(got, want) {
			return fmt.Errorf("%s lacks %s", got, want)
		}
		return nil
	})
}

func TestSingleSignOnSpansNodesAndEndsOnEveryPort(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	issuer := ssotest.New(t, time.Now)
	issuer.SetUser("1", "ana", "bi")
	c := startCluster(t, 2, func(cfg *config.Config) {
		cfg.HTTP = config.HTTP{Enabled: true, BindAddress: "127.0.0.1", MaxBodyBytes: 1 << 20, RequireLogin: true}
		cfg.ClusterKeyFile = filepath.Join(t.TempDir(), "key")
		noError(t, os.WriteFile(cfg.ClusterKeyFile, keyring.NewKey(), 0o600))
		cfg.SSO = sso.Config{OIDC: issuer.Config("http://127.0.0.1"), Recheck: 2 * time.Second, Roles: map[string][]string{"analyst": {"bi"}}}
	})
	first, second := c.nodes[0], c.nodes[1]
	second.Config.SQL.PostgresPort = freePorts(t, 1)[0]
	if err := second.servePostgres(t.Context()); err != nil {
		t.Fatal(err)
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	b := &signOnBrowser{t, http.Client{Jar: jar, CheckRedirect: stay}}

	b.waitFor(second, sso.StartPath, issuer.URL)
	b.waitFor(first, sso.StartPath, issuer.URL)

	callback := issuer.Authorize(b.ask(first, http.MethodGet, sso.StartPath+"?to=//example.com", ""), "1")
	if got := b.ask(second, http.MethodGet, callback.RequestURI(), ""); got != "/console/login?to=%2F%2Fexample.com" {
		t.Fatalf("the callback leads to %s", got)
	}
	var token struct{ Secret string }
	created := b.ask(first, http.MethodPost, "/api/v1/tokens", `{"name":"bi","role":"analyst"}`)
	if err := json.Unmarshal([]byte(created[len("200 "):]), &token); err != nil || token.Secret == "" {
		t.Fatal(created)
	}
	program := &signOnBrowser{t, http.Client{Transport: bearer(token.Secret)}}
	address := fmt.Sprintf("postgres://ana:%s@127.0.0.1:%d/history", token.Secret, second.Config.SQL.PostgresPort)
	conn, err := pgx.Connect(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	queryFails := func(reason string) {
		t.Helper()
		wait.For(t, "a query fails with "+reason, func() bool {
			_, err := conn.Exec(t.Context(), "SELECT count(*) FROM events")
			return err != nil && strings.Contains(err.Error(), reason)
		})
	}

	issuer.Behave(ssotest.Behavior{Down: true})
	program.waitFor(second, "/running-jobs", "identity provider is unavailable")
	b.waitFor(second, "/api/v1/tokens", `"code":"provider_down"`)
	b.waitFor(second, "/api/v1/access", `"user":null`)
	queryFails("identity provider is unavailable")

	issuer.Behave(ssotest.Behavior{})
	program.waitFor(second, "/running-jobs", "200 [")

	issuer.SetUser("1", "ana")
	wait.For(t, "the master has revoked the token", func() bool {
		tokens, err := first.jobs.Tokens(t.Context(), "ana")
		return err == nil && len(tokens) == 0
	})
	program.waitFor(second, "/running-jobs", "requires a login")
	b.waitFor(first, "/api/v1/tokens", `"code":"not_signed_in"`)
	queryFails("revoked")
}
