package config

import (
	"fmt"
	"strings"
	"testing"
)

func withSSO(t *testing.T, publicURL, providers string) (*Config, string) {
	t.Helper()
	return engine(t, fmt.Sprintf("seatunnel: {seikan: {http: {public-url: %q}, sso: {roles: {admin: [admins]}, %s}}}", publicURL, providers))
}

func TestTheSecretsOfSingleSignOnAreNotShown(t *testing.T) {
	t.Parallel()
	c, said := withSSO(t, "https://seikan.example.com", `oidc: {issuer: "https://id.example.com", client-id: seikan, client-secret: hidden-1},
  ldap: {url: "ldaps://ldap.example.com", bind-dn: cn=r, bind-password: hidden-2, user-base: ou=p, group-base: ou=g}`)
	if said != "" || c.SSO.OIDC.ClientSecret != "hidden-1" || c.SSO.LDAP.BindPassword != "hidden-2" || c.SSO.Roles["admin"][0] != "admins" {
		t.Fatalf("%+v: %s", c.SSO, said)
	}
	if shown := fmt.Sprint(c.Explain()); strings.Contains(shown, "hidden") || !strings.Contains(shown, "id.example.com") {
		t.Errorf("the settings are %s", shown)
	}
	if c, _ := engine(t, "seatunnel: {}"); c.SSO.Enabled() {
		t.Error("single sign-on is on by default")
	}
}

func TestSingleSignOnRequiresTLSAndACompleteSetup(t *testing.T) {
	t.Parallel()
	const bases = ", user-base: ou=p, group-base: ou=g}"
	for providers, want := range map[string]string{
		`ldap: {url: "ldap://127.0.0.1:389"` + bases:                       "",
		`ldap: {url: "ldap://localhost"` + bases:                           "",
		`ldap: {url: "ldap://example.com", start-tls: true` + bases:        "",
		`ldap: {url: "ldap://example.com"` + bases:                         "LDAP requires TLS",
		`ldap: {url: "ldap://localhost.example.com"` + bases:               "LDAP requires TLS",
		`ldap: {url: "example.com"` + bases:                                "must be ldaps://",
		`ldap: {url: "ldaps://h", bind-dn: cn=r` + bases:                   "both bind-dn and bind-password",
		`ldap: {url: "ldaps://h", ca: missing.pem` + bases:                 "cannot read",
		`ldap: {url: "ldaps://h", group-filter: "(cn=*)"` + bases:          "the same groups",
		`ldap: {url: "ldaps://h", user-filter: "(uid={user})"` + bases:     "no placeholders",
		`ldap: {url: "ldaps://h", user-filter: "objectClass"` + bases:      "filter",
		`ldap: {url: "ldaps://h", name-attribute: "uid)(x"` + bases:        "not the name of an attribute",
		`ldap: {url: "ldaps://h"}`:                                         "needs user-base",
		`oidc: {issuer: "http://127.0.0.1:9000", client-id: seikan}`:       "",
		`oidc: {issuer: "http://id.example.com", client-id: seikan}`:       "requires https://",
		`oidc: {client-id: seikan}`:                                        "needs issuer",
		`recheck-seconds: 0, oidc: {issuer: "https://h", client-id: some}`: "recheck-seconds",
	} {
		if _, said := withSSO(t, "https://seikan.example.com", providers); !strings.Contains(said, want) || (want == "" && said != "") {
			t.Errorf("%s: %q, want %q", providers, said, want)
		}
	}
	for _, publicURL := range []string{"", "http://seikan.example.com", "https://example.com/seikan"} {
		if _, said := withSSO(t, publicURL, `oidc: {issuer: "https://h", client-id: seikan}`); !strings.Contains(said, "sends browsers back") {
			t.Errorf("public-url %q: %q", publicURL, said)
		}
	}
	if _, said := engine(t, `seatunnel: {seikan: {sso: {ldap: {url: "ldaps://h"`+bases+`}}}`); !strings.Contains(said, "no group has a role") {
		t.Errorf("without roles: %q", said)
	}
}
