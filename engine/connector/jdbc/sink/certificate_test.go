//go:build databases

package sink

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/retry"
)

// authority signs certificates.
type authority struct {
	t    *testing.T
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

func newAuthority(t *testing.T, path string) authority {
	t.Helper()
	a := authority{t: t, cert: &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: filepath.Base(path)}, NotBefore: time.Now().Add(-time.Hour),
		NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}}
	a.key = a.newKey()
	a.sign(path, a.cert, a.key)
	return a
}

func (a authority) newKey() *ecdsa.PrivateKey {
	a.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		a.t.Fatal(err)
	}
	return key
}

func (a authority) sign(path string, cert *x509.Certificate, key *ecdsa.PrivateKey) {
	a.t.Helper()
	der, err := x509.CreateCertificate(rand.Reader, cert, a.cert, &key.PublicKey, a.key)
	if err == nil {
		err = os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o644)
	}
	if err != nil {
		a.t.Fatal(err)
	}
}

// issue writes path.pem and path.key, for a server on localhost or for a user.
func (a authority) issue(path, name string) {
	a.t.Helper()
	key := a.newKey()
	a.sign(path+".pem", &x509.Certificate{SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: name}, NotBefore: a.cert.NotBefore, NotAfter: a.cert.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}, DNSNames: []string{name}}, key)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err == nil {
		err = os.WriteFile(path+".key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600)
	}
	if err != nil {
		a.t.Fatal(err)
	}
}

// TestConnectionsAreEncryptedAsTheURLSays connects to servers whose certificate is for localhost, and not for 127.0.0.1.
func TestConnectionsAreEncryptedAsTheURLSays(t *testing.T) {
	t.Parallel()
	for part, c := range map[string]struct {
		directory string
		set       []string // with the directory of the certificates
		query     string   // what the server knows of the connection: whether it is encrypted, and the name of the user's certificate
		yes, user string
	}{
		"postgres": {"SHOW data_directory", []string{"ALTER SYSTEM SET ssl_ca_file = '%s/ca.pem'", "ALTER SYSTEM SET ssl_cert_file = '%s/server.pem'", "ALTER SYSTEM SET ssl_key_file = '%s/server.key'",
			"ALTER SYSTEM SET ssl = on /* %s */", "SELECT pg_reload_conf() /* %s */"},
			"SELECT ssl::int || COALESCE(client_dn, '') FROM pg_stat_ssl WHERE pid = pg_backend_pid()", "1", "1/CN=joe"},
		"mysql": {"SELECT TRIM(TRAILING '/' FROM @@datadir)", []string{"SET GLOBAL ssl_ca = '%s/ca.pem'", "SET GLOBAL ssl_cert = '%s/server.pem'", "SET GLOBAL ssl_key = '%s/server.key'", "ALTER INSTANCE RELOAD TLS /* %s */"},
			"SELECT COUNT(*) FROM performance_schema.session_status WHERE variable_name = 'Ssl_cipher' AND variable_value <> ''", "1", "1"},
	} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			upper := strings.ToUpper(part)
			e := parts.Own(t, part).Env
			account := fmt.Sprintf("?user=%s&password=%s", e[upper+"_USER"], e[upper+"_PASSWORD"])
			plain := e[upper+"_JDBC_URL"] + account
			dir := jdbctest.Rows(t, plain, c.directory)[0]
			mine := t.TempDir()
			newAuthority(t, mine+"/other.pem")
			a := newAuthority(t, dir+"/ca.pem")
			a.issue(dir+"/server", "localhost")
			a.issue(mine+"/joe", "joe")
			var owner syscall.Stat_t
			if err := syscall.Stat(dir, &owner); err != nil {
				t.Fatal(err)
			}
			if err := os.Chown(dir+"/server.key", int(owner.Uid), int(owner.Gid)); err != nil {
				t.Fatal(err)
			}
			for _, s := range c.set {
				jdbctest.Exec(t, plain, fmt.Sprintf(s, dir))
			}
			ca := "&sslrootcert=" + dir + "/ca.pem"
			for _, one := range []struct{ host, parameters, want string }{
				{"localhost", "&sslmode=verify-full" + ca, c.yes},
				{"localhost", "&sslMode=VERIFY_IDENTITY" + ca, c.yes},
				{"localhost", "&sslmode=verify-full" + ca + "&sslcert=" + mine + "/joe.pem&sslkey=" + mine + "/joe.key", c.user},
				{"127.0.0.1", "&sslmode=verify-ca" + ca, c.yes},
				{"127.0.0.1", "&sslMode=REQUIRED", c.yes},
				{"127.0.0.1", "", c.yes},
				{"127.0.0.1", "&sslmode=disable", "0"},
				{"127.0.0.1", "&sslmode=verify-full" + ca, "name the server in the url option as in its certificate"},
				{"localhost", "&sslmode=verify-full&sslrootcert=" + mine + "/other.pem", "as sslrootcert in the url option"},
				{"127.0.0.1", "&sslmode=verify-ca&sslrootcert=" + mine + "/other.pem", "as sslrootcert in the url option"},
			} {
				url := strings.Replace(plain, "127.0.0.1", one.host, 1) + one.parameters
				if !strings.Contains(one.want, " ") {
					jdbctest.WantRows(t, jdbctest.Rows(t, url, c.query), one.want)
					continue
				}
				cc, d, err := connection.Parse(jdbctest.Job(t), jdbctest.Options(t, Spec(), url, ""), true)
				if err != nil {
					t.Fatal(err)
				}
				if _, _, err = connection.Await(t.Context(), d, cc); err == nil || !strings.Contains(err.Error(), one.want) || !retry.IsPermanent(err) {
					t.Errorf("%s%s: %v", one.host, one.parameters, err)
				}
			}
		})
	}
}
