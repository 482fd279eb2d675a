// Package keystore reads certificates and private keys as Java programs keep them: in JKS, PKCS12 or PEM. The content says which it is.
package keystore

import (
	"bytes"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"
)

// pemBlock matches a block of PEM, which may be on one line: properties of Java clients have no others.
var pemBlock = regexp.MustCompile(`-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END`)

// jksMagic is how a Java keystore begins.
var jksMagic = []byte{0xFE, 0xED, 0xFE, 0xED}

var errPassword = errors.New("the password of the store is wrong or missing")

// Certificates returns all certificates of a store.
func Certificates(store []byte, password string) (out []*x509.Certificate, err error) {
	switch {
	case pemBlock.Match(store):
		for _, block := range pemBlocks(store) {
			if block.Type == "CERTIFICATE" {
				certificate, err := x509.ParseCertificate(block.Bytes)
				if err != nil {
					return nil, err
				}
				out = append(out, certificate)
			}
		}
		return out, nil
	case bytes.HasPrefix(store, jksMagic):
		opened, err := openJKS(store, password)
		if err != nil {
			return nil, err
		}
		for _, alias := range opened.Aliases() {
			var chain []jks.Certificate
			if entry, err := opened.GetTrustedCertificateEntry(alias); err == nil {
				chain = append(chain, entry.Certificate)
			} else if chain, err = opened.GetPrivateKeyEntryCertificateChain(alias); err != nil {
				return nil, err
			}
			for _, c := range chain {
				certificate, err := x509.ParseCertificate(c.Content)
				if err != nil {
					return nil, err
				}
				out = append(out, certificate)
			}
		}
		return out, nil
	}
	out, err = pkcs12.DecodeTrustStore(store, password)
	if err != nil && !errors.Is(err, pkcs12.ErrIncorrectPassword) { // not made by keytool
		if _, own, others, chainErr := pkcs12.DecodeChain(store, password); chainErr == nil {
			return append(others, own), nil
		}
	}
	return out, storeError(err)
}

// Identity returns the private key of a store with its certificates. An empty keyPassword is that of the store.
func Identity(store []byte, password, keyPassword string) (*tls.Certificate, error) {
	if keyPassword == "" {
		keyPassword = password
	}
	out := &tls.Certificate{}
	switch {
	case pemBlock.Match(store):
		for _, block := range pemBlocks(store) {
			if block.Type == "CERTIFICATE" {
				out.Certificate = append(out.Certificate, block.Bytes)
				continue
			}
			key, err := privateKey(block, keyPassword)
			if err != nil {
				return nil, err
			}
			out.PrivateKey = key
		}
	case bytes.HasPrefix(store, jksMagic):
		opened, err := openJKS(store, password)
		if err != nil {
			return nil, err
		}
		for _, alias := range opened.Aliases() {
			if !opened.IsPrivateKeyEntry(alias) || out.PrivateKey != nil {
				continue
			}
			entry, err := opened.GetPrivateKeyEntry(alias, []byte(keyPassword))
			if err != nil {
				return nil, fmt.Errorf("the key %s cannot be read: check ssl.key.password (%w)", alias, err)
			}
			if out.PrivateKey, err = x509.ParsePKCS8PrivateKey(entry.PrivateKey); err != nil {
				return nil, err
			}
			for _, c := range entry.CertificateChain {
				out.Certificate = append(out.Certificate, c.Content)
			}
		}
	default:
		key, own, others, err := pkcs12.DecodeChain(store, password)
		if err != nil {
			return nil, storeError(err)
		}
		out.PrivateKey = key
		for _, c := range append([]*x509.Certificate{own}, others...) {
			out.Certificate = append(out.Certificate, c.Raw)
		}
	}
	if out.PrivateKey == nil || len(out.Certificate) == 0 {
		return nil, errors.New("it needs a private key and its certificate")
	}
	return out, nil
}

func privateKey(block *pem.Block, password string) (any, error) {
	switch block.Type {
	case "ENCRYPTED PRIVATE KEY":
		key, _, err := pkcs8.ParsePrivateKey(block.Bytes, []byte(password))
		if err != nil {
			return nil, fmt.Errorf("the private key cannot be read: check ssl.key.password (%w)", err)
		}
		return key, nil
	case "RSA PRIVATE KEY":
		return x509.ParsePKCS1PrivateKey(block.Bytes)
	case "EC PRIVATE KEY":
		return x509.ParseECPrivateKey(block.Bytes)
	}
	return x509.ParsePKCS8PrivateKey(block.Bytes)
}

func pemBlocks(text []byte) (out []*pem.Block) {
	for _, m := range pemBlock.FindAllSubmatch(text, -1) {
		if content, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(string(m[2])), "")); err == nil {
			out = append(out, &pem.Block{Type: string(m[1]), Bytes: content})
		}
	}
	return out
}

func openJKS(store []byte, password string) (jks.KeyStore, error) {
	if password == "" { // Java then skips the digest, and reads the certificates
		store = withoutPassword(store)
	}
	opened := jks.New()
	if err := opened.Load(bytes.NewReader(store), []byte(password)); err != nil {
		return opened, fmt.Errorf("%w (%w)", errPassword, err)
	}
	return opened, nil
}

// withoutPassword returns a Java keystore with the digest that it would have for an empty password.
func withoutPassword(store []byte) []byte {
	const salt = "Mighty Aphrodite" // fixed by the format
	content := store[:max(0, len(store)-sha1.Size)]
	digest := sha1.Sum(append([]byte(salt), content...))
	return slices.Concat(content, digest[:])
}

func storeError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, pkcs12.ErrIncorrectPassword):
		return errPassword
	}
	return fmt.Errorf("it is neither PEM nor a readable PKCS12 or JKS store: %w", err)
}
