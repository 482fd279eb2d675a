// Package endpoint connects plugins to servers: it configures TLS, and sends HTTP requests without leaking their credentials.
package endpoint

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"os"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record/javacompat/keystore"
)

// TLSOptions returns the options that TLS reads.
func TLSOptions() []option.Option {
	return []option.Option{
		{Key: "tls_verify_certificate", Group: option.Connection, Type: option.Bool, Default: true, Doc: "Whether to verify the server's certificate."},
		{Key: "tls_verify_hostname", Group: option.Connection, Type: option.Bool, Default: true, Doc: "Whether the certificate must match the host name."},
		{Key: "tls_truststore_path", Group: option.Connection, Path: true, Doc: "PEM, JKS or PKCS12 file with the trusted CA certificates. Default: those of the system."},
		{Key: "tls_truststore_password", Group: option.Connection, Sensitive: true, Doc: "Password of the truststore file."},
		{Key: "tls_keystore_path", Group: option.Connection, Path: true, Doc: "PEM, JKS or PKCS12 file with the client certificate and its key."},
		{Key: "tls_keystore_password", Group: option.Connection, Sensitive: true, Doc: "Password of the keystore file."},
	}
}

// TLS returns the configuration that the TLSOptions of a block describe.
func TLS(job plugin.Job, opts *option.Values) (config *tls.Config, err error) {
	config = &tls.Config{InsecureSkipVerify: !opts.Bool("tls_verify_certificate")}
	if path := opts.String("tls_truststore_path"); path != "" {
		if config.RootCAs, err = ReadTruststore(job, path, opts.String("tls_truststore_password")); err != nil {
			return nil, opts.Problem("tls_truststore_path", "", "%v", err)
		}
	}
	if path := opts.String("tls_keystore_path"); path != "" {
		var identity *tls.Certificate
		store, err := readFile(job, path)
		if err == nil {
			identity, err = keystore.Identity(store, opts.String("tls_keystore_password"), "")
		}
		if err != nil {
			return nil, opts.Problem("tls_keystore_path", "", "%v", err)
		}
		config.Certificates = []tls.Certificate{*identity}
	}
	if !opts.Bool("tls_verify_hostname") && !config.InsecureSkipVerify {
		IgnoreHostname(config)
	}
	return config, nil
}

// IgnoreHostname makes a configuration verify everything about a certificate except its names.
func IgnoreHostname(config *tls.Config) {
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(state tls.ConnectionState) error {
		_, err := state.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: config.RootCAs, Intermediates: pool(state.PeerCertificates[1:])})
		return err
	}
}

// ReadTruststore reads the certificates of a PEM, JKS or PKCS12 file, if the job may read that file.
func ReadTruststore(job plugin.Job, path, password string) (*x509.CertPool, error) {
	store, err := readFile(job, path)
	if err != nil {
		return nil, err
	}
	certificates, err := keystore.Certificates(store, password)
	if err == nil && len(certificates) == 0 {
		err = errors.New("the file has no certificates")
	}
	return pool(certificates), err
}

// Classify marks TLS errors that a retry cannot fix as permanent.
func Classify(err error) error {
	if errors.As(err, new(*tls.CertificateVerificationError)) || errors.As(err, new(x509.UnknownAuthorityError)) || errors.Is(err, http.ErrSchemeMismatch) {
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

func readFile(job plugin.Job, path string) ([]byte, error) {
	if err := job.Guard.Path("open", path); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}
