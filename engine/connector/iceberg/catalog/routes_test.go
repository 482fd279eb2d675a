package catalog

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/foundation/cloud"
	"seikan/engine/foundation/cloud/amazon/amazontest"
)

// listing serves the namespace a.b with one table.
func listing(table string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.EscapedPath() {
		case "/v1/p/namespaces", "/v1/p/namespaces/a%2Eb/tables":
			fmt.Fprintf(w, `{"identifiers": [{"name": %q}]}`, table)
		default:
			http.NotFound(w, r)
		}
	}
}

func TestOverridesOfACatalog(t *testing.T) {
	amazontest.NewAccount(t, time.Hour).Enter(t)
	advertised := httptest.NewServer(listing("advertised"))
	defer advertised.Close()
	for name, c := range map[string]struct {
		start  func(http.Handler) *httptest.Server
		serve  http.HandlerFunc
		signed bool
		want   string
	}{
		"followed":     {httptest.NewServer, http.NotFound, false, "[advertised]"},
		"not needed":   {httptest.NewServer, listing("configured"), false, "[configured]"},
		"no downgrade": {httptest.NewTLSServer, http.NotFound, false, "without TLS"},
		"not listed":   {httptest.NewServer, http.NotFound, true, "tokens to " + advertised.Listener.Addr().String()},
	} {
		t.Run(name, func(t *testing.T) {
			mux := http.NewServeMux()
			mux.Handle("/", c.serve)
			mux.HandleFunc("/v1/config", func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprintf(w, `{"overrides": {"uri": %q, "prefix": "p", "namespace-separator": "%%2E"}}`, advertised.URL)
			})
			server := c.start(mux)
			defer server.Close()
			t.Cleanup(cloud.Enforce(cloud.Policy{OnNode: true, Endpoints: []string{server.Listener.Addr().String()}}))
			properties := ice.Properties{"type": "rest", "uri": server.URL, "rest.sigv4-enabled": fmt.Sprint(c.signed)}
			client, err := New(Config{Properties: properties, HTTP: server.Client()})
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(client.Tables(t.Context(), "a.b")); !strings.Contains(got, c.want) {
				t.Error(got)
			}
		})
	}
}
