package keystore

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"strings"
	"testing"
	"time"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"
)

const password = "changeit"

// stores returns one key with its certificate in each format.
func stores(t *testing.T) map[string][]byte {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "ann"}, NotAfter: time.Unix(1<<32, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	certificate, err := x509.ParseCertificate(der)
	must(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)

	store := jks.New()
	must(t, store.SetPrivateKeyEntry("ann", jks.PrivateKeyEntry{CreationTime: time.Now(), PrivateKey: private, CertificateChain: []jks.Certificate{{Type: "X509", Content: der}}}, []byte(password)))
	var java bytes.Buffer
	must(t, store.Store(&java, []byte(password)))
	p12, err := pkcs12.Modern.Encode(key, certificate, nil, password)
	must(t, err)
	text := append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	return map[string][]byte{"JKS": java.Bytes(), "PKCS12": p12, "PEM": text, "PEM in one line": bytes.ReplaceAll(text, []byte("\n"), []byte(" "))}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEveryFormat(t *testing.T) {
	t.Parallel()
	for name, store := range stores(t) {
		certificates, err := Certificates(store, password)
		if err != nil || len(certificates) != 1 || certificates[0].Subject.CommonName != "ann" {
			t.Errorf("%s: %d certificates, %v", name, len(certificates), err)
		}
		identity, err := Identity(store, password, "")
		if err != nil || len(identity.Certificate) != 1 || identity.PrivateKey == nil {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := Identity(store, "wrong", ""); !errors.Is(err, errPassword) && !strings.HasPrefix(name, "PEM") {
			t.Errorf("%s with a wrong password: %v", name, err)
		}
	}
	if _, err := Certificates([]byte("hello"), ""); err == nil || !strings.Contains(err.Error(), "neither PEM nor") {
		t.Error(err)
	}
}
