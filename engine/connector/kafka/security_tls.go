package kafka

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"os"
	"slices"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record/javacompat/keystore"
)

// tls returns what the properties ssl.* say.
func (c *connection) tls(job plugin.Job) (_ *tls.Config, err error) {
	versions := c.config.text("ssl.enabled.protocols")
	client := endpoint.ClientTLS{AlwaysSendIdentity: true, OnlyTLS12: versions != "" && !strings.Contains(versions, "TLSv1.3")}
	if client.Roots, err = c.trusted(job); err != nil {
		return nil, err
	}
	if client.Identity, err = c.identity(job); err != nil {
		return nil, err
	}
	const names = "ssl.endpoint.identification.algorithm"
	if algorithm, given := c.config.given[names]; given && !strings.EqualFold(algorithm.Value, "https") {
		if algorithm.Value != "" {
			return nil, c.config.problem(names, "", "it must be https, or empty to accept a certificate for another name")
		}
		client.Verify = endpoint.VerifyChain
	}
	return client.Config(), nil
}

// trusted returns the authorities that the brokers' certificates may come from. nil: those of the operating system.
func (c *connection) trusted(job plugin.Job) (*x509.CertPool, error) {
	key := "ssl.truststore.certificates"
	store, err := c.store(job, key, "ssl.truststore.location")
	if err != nil || store == nil {
		return nil, err
	}
	if c.config.text(key) == "" {
		key = "ssl.truststore.location"
	}
	roots, err := endpoint.ParseTruststore(store, c.config.text("ssl.truststore.password"))
	if errors.Is(err, endpoint.ErrNoCertificates) {
		err = errors.New("it has no certificates")
	}
	if err != nil {
		return nil, c.config.problem(key, "", "%v", err)
	}
	return roots, nil
}

// identity returns the certificate by which the client logs in, or nil.
func (c *connection) identity(job plugin.Job) (*tls.Certificate, error) {
	key := "ssl.keystore.key"
	store, err := c.store(job, key, "ssl.keystore.location")
	if err != nil || store == nil {
		return nil, err
	}
	if c.config.text(key) == "" {
		key = "ssl.keystore.location"
	}
	if chain := c.config.text("ssl.keystore.certificate.chain"); chain != "" {
		store = append(append(store, '\n'), chain...)
	}
	identity, err := keystore.Identity(store, c.config.text("ssl.keystore.password"), c.config.text("ssl.key.password"))
	if err != nil {
		return nil, c.config.problem(key, "", "%v", err)
	}
	if own, err := x509.ParseCertificate(identity.Certificate[0]); err == nil && !c.login {
		c.user = own.Subject.String()
	}
	return identity, nil
}

// store returns the text of a property or the content of the file that another one names, or nil.
func (c *connection) store(job plugin.Job, text, location string) ([]byte, error) {
	if inline := c.config.text(text); inline != "" {
		return []byte(inline), nil
	}
	path := c.config.text(location)
	if path == "" {
		return nil, nil
	}
	if err := job.Guard.Path("open", path); err != nil {
		return nil, c.config.problem(location, "name a file elsewhere", "%v", err)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, c.config.problem(location, "", "%v; the file must be on each node that runs the job, or its content in %s as PEM", err, text)
	}
	return slices.Clip(content), nil
}
