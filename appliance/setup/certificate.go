package setup

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"seikan/appliance/certs"
)

// The files of the certificate that setup makes, beside seatunnel.yaml.
const (
	CertificateFile = "seikan-https.crt"
	keyFile         = "seikan-https.key"
)

// renewBefore is how long before its expiry setup renews a certificate that it made.
const renewBefore = 90 * 24 * time.Hour

// OwnCertificate reports whether the HTTP port uses a certificate that setup makes.
func (a Answers) OwnCertificate() bool {
	return a.Remote == Login && ((a.cert == "" && !a.tls) || filepath.Base(a.cert) == CertificateFile)
}

// PlanCertificate returns the changes that give the HTTP port a self-signed certificate for the names of this host. They change
// nothing if there is one for these names that does not expire soon, or one that somebody else issued.
func PlanCertificate(dir string, names []string, now time.Time, read func(string) ([]byte, error)) ([]Change, error) {
	cert := Change{Name: CertificateFile, Path: filepath.Join(dir, CertificateFile), Made: true}
	key := Change{Name: keyFile, Path: filepath.Join(dir, keyFile), Made: true}
	for _, c := range []*Change{&cert, &key} {
		var err error
		c.Before, err = read(c.Path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("read the certificate of the HTTP port: %w", err)
		}
		c.Exists, c.After = err == nil, c.Before
	}
	if pair, err := tls.X509KeyPair(cert.Before, key.Before); err == nil {
		missing := slices.ContainsFunc(names, func(n string) bool { return !slices.Contains(certs.Names(pair.Leaf), n) })
		if !certs.IsSelfSigned(pair.Leaf) || (!missing && pair.Leaf.NotAfter.Sub(now) > renewBefore) {
			return []Change{cert, key}, nil
		}
	}
	var err error
	cert.After, key.After, err = certs.SelfSigned(names, now)
	return []Change{cert, key}, err
}

// NamesOfHost returns the names and addresses under which browsers may know this host, without duplicates.
func NamesOfHost(hostname string, members []string, addrs []string) []string {
	var out []string
	for _, n := range slices.Concat([]string{hostname}, members, []string{"localhost"}, addrs) {
		if n != "" && !slices.Contains(out, n) {
			out = append(out, n)
		}
	}
	return out
}
