// Package endpoint connects plugins to servers over TCP, TLS and HTTP.
//
// Start with Request.Send in http.go, or with ClientTLS in tlsconfig.go, which builds the TLS configuration of a
// connector. Errors must never contain credentials, and a certificate is verified unless an option says otherwise.
package endpoint

import (
	"crypto/tls"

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
func TLS(job plugin.Job, opts *option.Values) (_ *tls.Config, err error) {
	var client ClientTLS
	switch {
	case !opts.Bool("tls_verify_certificate"):
		client.Verify = VerifyNothing
	case !opts.Bool("tls_verify_hostname"):
		client.Verify = VerifyChain
	}
	if path := opts.String("tls_truststore_path"); path != "" {
		if client.Roots, err = ReadTruststore(job, path, opts.String("tls_truststore_password")); err != nil {
			return nil, opts.Problem("tls_truststore_path", "", "%v", err)
		}
	}
	if path := opts.String("tls_keystore_path"); path != "" {
		if client.Identity, err = readKeystore(job, path, opts.String("tls_keystore_password")); err != nil {
			return nil, opts.Problem("tls_keystore_path", "", "%v", err)
		}
	}
	return client.Config(), nil
}

func readKeystore(job plugin.Job, path, password string) (*tls.Certificate, error) {
	store, err := ReadFile(job, path)
	if err != nil {
		return nil, err
	}
	return keystore.Identity(store, password, "")
}
