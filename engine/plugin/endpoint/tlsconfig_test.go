package endpoint

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestClientTLSVerifiesWhatItDeclares(t *testing.T) {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	trusted := pool([]*x509.Certificate{server.Certificate()})
	empty := x509.NewCertPool()

	for name, c := range map[string]struct {
		client   ClientTLS
		connects bool
	}{
		"trusted":                  {ClientTLS{Roots: trusted}, true},
		"untrusted":                {ClientTLS{Roots: empty}, false},
		"another name":             {ClientTLS{Roots: trusted, ServerName: "other.test"}, false},
		"chain only, another name": {ClientTLS{Verify: VerifyChain, Roots: trusted, ServerName: "other.test"}, true},
		"chain only, untrusted":    {ClientTLS{Verify: VerifyChain, Roots: empty}, false},
		"not verified":             {ClientTLS{Verify: VerifyNothing, Roots: empty, ServerName: "other.test"}, true},
	} {
		conn, err := tls.Dial("tcp", server.Listener.Addr().String(), c.client.Config())
		if err == nil {
			_ = conn.Close()
		}
		if (err == nil) != c.connects {
			t.Errorf("%s: error %v", name, err)
		}
	}
}
