package node

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/db/durable"
)

// ownAuthority writes an administrator's certificates with chosen ends. They all have one key, so that a test replaces one file at a time.
type ownAuthority struct {
	t   *testing.T
	dir string
	key *ecdsa.PrivateKey
}

func newOwnAuthority(t *testing.T) ownAuthority {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	a := ownAuthority{t, t.TempDir(), key}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	a.write("key", "PRIVATE KEY", der, err)
	return a
}

func (a ownAuthority) path(name string) string { return filepath.Join(a.dir, name) }

func (a ownAuthority) write(name, kind string, der []byte, err error) {
	a.t.Helper()
	if err == nil {
		err = durable.Write(a.path(name), pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	if err != nil {
		a.t.Fatal(err)
	}
}

// issue writes a certificate that is a year old. The name "ca" is the authority's.
func (a ownAuthority) issue(name string, daysLeft int) {
	a.t.Helper()
	c := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Truncate(24*time.Hour).AddDate(-1, 0, 0), NotAfter: time.Now().AddDate(0, 0, daysLeft), IsCA: name == "ca", BasicConstraintsValid: true}
	der, err := x509.CreateCertificate(rand.Reader, c, &x509.Certificate{Subject: pkix.Name{CommonName: "ca"}}, &a.key.PublicKey, a.key)
	a.write(name, "CERTIFICATE", der, err)
}

func getText(t *testing.T, url string) (status int, text string) {
	t.Helper()
	response, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(body)
}

func TestTheMetricsHaveTheCertificatesOfTheBuiltInAuthority(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 1, withAnyHTTPPort)
	s := c.nodes[0]
	if _, err := s.enableAuthority(t.Context(), api.Empty{}); err != nil {
		t.Fatal(err)
	}
	_, text := getText(t, "http://"+s.HTTPAddr+"/metrics")
	found := regexp.MustCompile(`seikan_certificate_expiry_seconds\{certificate="(\w+)".*\} \d`).FindAllStringSubmatch(text, -1)
	if len(found) != 2 || found[0][1] != "authority" || found[1][1] != "node" {
		t.Errorf("the metrics have %q", found)
	}
	if warnings, err := s.http.expiryWarnings(t.Context()); len(warnings) > 0 || err != nil {
		t.Errorf("%q, %v", warnings, err)
	}
}

func TestTheClusterWarnsOfCertificatesThatExpire(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	a := newOwnAuthority(t)
	for _, name := range []string{"ca", "node", "http"} {
		a.issue(name, 100)
	}
	c := startCluster(t, 2, func(cfg *config.Config) {
		cfg.TLS = config.TLS{Cert: a.path("node"), Key: a.path("key"), CA: a.path("ca"), ClientAuth: "require"}
		cfg.HTTP = config.HTTP{Enabled: true, Cert: a.path("http"), Key: a.path("key")}
	})
	first := c.nodes[0]
	warnings := func() string {
		status, _ := first.clusterAPI.Status(t.Context()) // a later call succeeds
		return strings.Join(status.Warnings, "\n")
	}
	if text := warnings(); strings.Contains(text, "certificate") {
		t.Errorf("with 100 days left: %s", text)
	}
	for name, what := range map[string]string{"ca": "the certificate authority", "node": "the certificate", "http": "the console's certificate"} {
		a.issue(name, 29)
		for _, s := range c.nodes {
			wait.For(t, "a warning about "+what, func() bool { return strings.Contains(warnings(), what+" of "+s.Addr()+" expires at") })
		}
		a.issue(name, 100)
	}

	for name, label := range map[string]string{"ca": "authority", "node": "node"} {
		a.issue(name, -1)
		if status, text := getText(t, "http://"+first.HTTPAddr+"/-/ready"); status == http.StatusOK || !strings.Contains(text, label+" expired at") {
			t.Errorf("after the end of %s: %d %s", name, status, text)
		}
		negative := regexp.MustCompile(fmt.Sprintf(`seikan_certificate_expiry_seconds\{certificate=%q.*\} -`, label))
		if _, text := getText(t, "http://"+first.HTTPAddr+"/metrics"); !negative.MatchString(text) {
			t.Errorf("no metric matches %s", negative)
		}
		a.issue(name, 100)
		wait.For(t, "the node is ready again", func() bool { return first.Health(t.Context()).Ready })
	}
}
