package web_test

import (
	"encoding/base64"
	"encoding/json"
	"net/netip"
	"strings"
	"testing"

	"seikan/web"
	"seikan/web/auth"
	"seikan/web/rest"
	"seikan/web/rest/resttest"
)

// basicSite returns a site with enable-basic-auth, which takes the requests of ask for those of a member, and a viewer's token.
func basicSite(t *testing.T, change func(*web.Config)) (*site, string) {
	s := newSite(t, func(_ *resttest.Backend, _ *rest.Config, c *web.Config) {
		c.Guard = &auth.Guard{Member: func(netip.Addr) bool { return true }}
		c.Basic = &auth.Basic{User: "admin", Password: "sesame"}
		change(c)
	})
	b, _ := setUp(t, s)
	_, answer := b.ask("POST", "/api/v1/tokens", `{"name":"etl","role":"viewer"}`)
	var token struct{ Secret string }
	if err := json.Unmarshal([]byte(answer), &token); err != nil {
		t.Fatal(err)
	}
	return s, token.Secret
}

func basicHeader(login string) []string {
	if login == "" {
		return nil
	}
	return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(login))}
}

func (s *site) expectStatus(t *testing.T, login, status string) {
	t.Helper()
	if v1, v2 := s.both("GET", "/overview", "", basicHeader(login)...); !strings.HasPrefix(v1, status) || !strings.HasPrefix(v2, status) {
		t.Errorf("%q: want %s, got\n%s\n%s", login, status, v1, v2)
	}
}

func TestBasicAuthAdmitsNobodyWhoIsRefusedWithoutIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change        func(*web.Config)
		right, others string
	}{
		"member":        {func(*web.Config) {}, "200", "401"},
		"other host":    {func(c *web.Config) { c.Guard = &auth.Guard{} }, "403", "403"},
		"all hosts":     {func(c *web.Config) { c.Guard = &auth.Guard{AllowRemote: true} }, "200", "401"},
		"require-login": {func(c *web.Config) { c.RequireLogin = true }, "401", "401"},
		"no password":   {func(c *web.Config) { c.Basic.Password = "" }, "401", "401"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, token := basicSite(t, c.change)
			for _, wrong := range []string{"", "admin:", "admin:admin", "root:sesame"} {
				s.expectStatus(t, wrong, c.others)
				s.expectStatus(t, "admin:sesame", c.right)
			}
			s.expectStatus(t, "any:"+token, "200")
			if got := ask(s.v2, "GET", "/-/live", ""); !strings.HasPrefix(got, "200") {
				t.Errorf("health: %s", got)
			}
			if got := ask(s.v2, "GET", "/api/v1/tokens", "", basicHeader("admin:sesame")...); !strings.HasPrefix(got, "401") {
				t.Errorf("the console: %s", got)
			}
		})
	}
}

func TestOnlyWrongPasswordsUseUpTheAttemptsOfBasicAuth(t *testing.T) {
	t.Parallel()
	s, token := basicSite(t, func(*web.Config) {})
	for range 5 {
		s.expectStatus(t, "", "401")
		s.expectStatus(t, "any:"+token+"x", "401")
	}
	s.expectStatus(t, "admin:sesame", "200")
	for range 5 {
		ask(s.v2, "GET", "/overview", "", basicHeader("admin:outdated")...)
	}
	s.expectStatus(t, "admin:sesame", "429")
	s.expectStatus(t, "any:"+token, "200")
}
