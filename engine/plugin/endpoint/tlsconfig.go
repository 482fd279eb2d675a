package endpoint

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"os"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record/javacompat/keystore"
)

// Verification says what a client checks about the certificate of a server.
type Verification int

// The zero value is the strictest.
const (
	VerifyFull    Verification = iota // the chain of issuers and the host name
	VerifyChain                       // everything except the host name
	VerifyNothing                     // the connection is only encrypted
)

// ClientTLS describes the TLS connections of a client. A connector maps its own options to it. The zero value verifies
// the server with the system's CA certificates.
type ClientTLS struct {
	Verify Verification
	// Roots are the trusted CA certificates. nil stands for those of the system; an empty pool trusts no server.
	Roots *x509.CertPool
	// ServerName is the expected host name. "" stands for the host that is dialed.
	ServerName string
	// Identity is the client's certificate with its key, or nil.
	Identity *tls.Certificate
	// AlwaysSendIdentity sends the certificate even if the server asks for other issuers, as Java clients do.
	AlwaysSendIdentity bool
	// OnlyTLS12 disables TLS 1.3. Versions before 1.2 are never used.
	OnlyTLS12 bool
}

// Config returns a new configuration for such connections.
func (c ClientTLS) Config() *tls.Config {
	config := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: c.Roots, ServerName: c.ServerName}
	if c.OnlyTLS12 {
		config.MaxVersion = tls.VersionTLS12
	}

	switch {
	case c.Identity == nil:
	case c.AlwaysSendIdentity:
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return c.Identity, nil }
	default:
		config.Certificates = []tls.Certificate{*c.Identity}
	}

	switch c.Verify {
	case VerifyChain:
		config.InsecureSkipVerify = true // crypto/tls cannot skip the host name alone
		config.VerifyConnection = c.verifyChain
	case VerifyNothing:
		config.InsecureSkipVerify = true
	}
	return config
}

func (c ClientTLS) verifyChain(state tls.ConnectionState) error {
	server, issuers := state.PeerCertificates[0], state.PeerCertificates[1:]
	_, err := server.Verify(x509.VerifyOptions{Roots: c.Roots, Intermediates: pool(issuers)})
	return err
}

// ErrNoCertificates is the error for an empty trust store.
var ErrNoCertificates = errors.New("the file has no certificates")

// ParseTruststore returns the certificates of a PEM, JKS or PKCS12 store. With an error, it returns an empty pool.
func ParseTruststore(store []byte, password string) (*x509.CertPool, error) {
	certificates, err := keystore.Certificates(store, password)
	if err != nil {
		return x509.NewCertPool(), err
	}
	if len(certificates) == 0 {
		return x509.NewCertPool(), ErrNoCertificates
	}
	return pool(certificates), nil
}

// ReadTruststore is ParseTruststore for a file that the job may read.
func ReadTruststore(job plugin.Job, path, password string) (*x509.CertPool, error) {
	store, err := ReadFile(job, path)
	if err != nil {
		return x509.NewCertPool(), err
	}
	return ParseTruststore(store, password)
}

// ReadFile returns the content of a file with credentials, if the job may read that file.
func ReadFile(job plugin.Job, path string) ([]byte, error) {
	if err := job.Guard.Path("open", path); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}

// Classify marks TLS errors that a retry cannot fix as permanent.
func Classify(err error) error {
	untrusted := errors.As(err, new(*tls.CertificateVerificationError)) || errors.As(err, new(x509.UnknownAuthorityError))
	if untrusted || errors.Is(err, http.ErrSchemeMismatch) {
		return retry.Permanent(err)
	}
	return err
}

func pool(certificates []*x509.Certificate) *x509.CertPool {
	out := x509.NewCertPool()
	for _, c := range certificates {
		out.AddCert(c)
	}
	return out
}
