package kerberos

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The file of RHEL 9, with its folder of further files.
func TestKrb5ConfOfRHEL(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	more := filepath.Join(dir, "krb5.conf.d")
	write := func(path, text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(more, 0o700); err != nil {
		t.Fatal(err)
	}
	write(filepath.Join(more, "crypto-policies"), "[libdefaults]\npermitted_enctypes = aes256-cts-hmac-sha1-96 aes128-cts-hmac-sha1-96\n")
	write(filepath.Join(more, "company.conf"), `[realms]
  EXAMPLE.COM = {
    kdc = kdc1.example.com
    auth_to_local_names = {
      guest = nobody
    }
    kdc = kdc2.example.com:8888
  }
[domain_realm]
  .example.com = EXAMPLE.COM
`)
	write(filepath.Join(more, "company.conf.rpmsave"), "this is not read")
	path := filepath.Join(dir, "krb5.conf")
	write(path, `# To opt out of the system crypto-policies configuration of krb5, remove the symlink
includedir `+more+`/
includedir `+dir+`/missing/

[logging]
    default = FILE:/var/log/krb5libs.log

[libdefaults]
    dns_lookup_realm = off
    ticket_lifetime = 24h
    permitted_enctypes = des-cbc-crc
    dns_canonicalize_hostname = fallback
    qualify_shortname = ""
    default_realm = EXAMPLE.COM
    default_ccache_name = KEYRING:persistent:%{uid}

[realms]
# EXAMPLE.COM = {
#     kdc = kerberos.example.com
# }
EXAMPLE.COM = {
    kdc = kdc3.example.com
    v4_instance_convert = {
        x = y
    }
}
`)
	c, err := LoadConfig(path)
	if err != nil {
		t.Fatal(err)
	}
	if c.LibDefaults.DefaultRealm != "EXAMPLE.COM" || c.LibDefaults.DNSCanonicalizeHostname || c.LibDefaults.DNSLookupRealm || !c.LibDefaults.DNSLookupKDC {
		t.Errorf("%+v", c.LibDefaults)
	}
	if got := c.LibDefaults.PermittedEnctypes; len(got) != 2 || got[0] != "aes256-cts-hmac-sha1-96" {
		t.Errorf("the first value does not count: %q", got)
	}
	if len(c.Realms) != 1 || !slices.Equal(c.Realms[0].KDC, []string{"kdc1.example.com:88", "kdc2.example.com:8888", "kdc3.example.com:88"}) {
		t.Errorf("%+v", c.Realms)
	}
	if got := c.ResolveRealm("nn1.example.com"); got != "EXAMPLE.COM" {
		t.Error(got)
	}

	write(path, "include "+path)
	if _, err := LoadConfig(path); err == nil || !strings.Contains(err.Error(), "include each other") {
		t.Error(err)
	}
	write(path, "[libdefaults]\nticket_lifetime = soon\n")
	if _, err := LoadConfig(path); err == nil || !strings.Contains(err.Error(), path) || !strings.Contains(err.Error(), "ticket_lifetime = soon") {
		t.Error(err)
	}
}
