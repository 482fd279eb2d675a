package sqlshell

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestAddressesOfNodes(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{
		"n1":                          "https://n1:8080",
		"n1:8443":                     "https://n1:8443",
		"localhost:8081":              "http://localhost:8081",
		"127.0.0.1":                   "http://127.0.0.1:8080",
		"::1":                         "http://[::1]:8080",
		"[fd00::5]:8080":              "https://[fd00::5]:8080",
		"http://n1:8080/":             "http://n1:8080",
		"https://proxy.corp/seikan/":  "https://proxy.corp/seikan",
		"ftp://n1":                    "expected the HTTP address of a node",
		"http://":                     "expected the HTTP address of a node",
		"https://n1/?token=secret":    "expected the HTTP address of a node",
		"https://any:seikan_ab@n1:80": "set SEIKAN_TOKEN",
	} {
		got := ""
		if u, err := Address(given); err != nil {
			got = err.Error()
		} else {
			got = u.String()
		}
		if got != want && (strings.Contains(want, "://") || !strings.Contains(got, want)) {
			t.Errorf("%s: got %s, want %s", given, got, want)
		}
	}
}

const schema = `{"version":1,"views":[{"name":"jobs","description":"Jobs.","columns":[{"name":"job_id","type":"text","unit":"","description":"the ID"}]}],"questions":[]}`

// TestNodeAnswers asks a server that answers as nodes do.
func TestNodeAnswers(t *testing.T) {
	t.Parallel()
	answers := map[string]struct {
		status int
		body   string
	}{
		"/sql/schema": {200, schema},
		"good": {200, `{"columns":[{"name":"n","type":"integer"},{"name":"x","type":"real"},{"name":"t","type":"text"},{"name":"b","type":"blob"},{"name":"?","type":""}],
			"rows":[[9007199254740993,1,"5",null,2],["9223372036854775807",0.5,"名称","4142",1.5]],"later":{"a":[1]},"truncated":true,"took_ms":1,"as_of_ms":1800000000000}`},
		"wrong":  {400, `{"title":"Bad Request","status":400,"code":"bad_sql","detail":"no such column: nam","line":2,"column":3}`},
		"broken": {200, `{"columns":[{"name":"n","type":"integer"}],"rows":[[1],[2`},
		"old":    {404, `{"title":"Not Found","status":404,"code":"not_found","detail":"There is no such path."}`},
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		path := strings.TrimPrefix(r.URL.Path, "/api/v1")
		for name, a := range answers {
			if path == name || bytes.Contains(body, []byte(name)) {
				if r.Header.Get("Authorization") != "Bearer seikan_token" {
					a.status = 401
					a.body = `{"status":401,"code":"not_signed_in","detail":"Sign in, or send an API token."}`
				}
				w.WriteHeader(a.status)
				fmt.Fprint(w, a.body)
			}
		}
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	address, err := url.Parse(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	ask := func(n *Node, format, text string) string {
		defer func() { _ = n.Close() }()
		var out bytes.Buffer
		s := &Shell{From: n, Out: &out, Err: &out, Format: format}
		err := s.Open(t.Context())
		if err == nil {
			err = s.Run(t.Context(), text)
		}
		if err != nil {
			fmt.Fprint(&out, err)
		}
		return out.String()
	}
	for text, want := range map[string]string{
		"good":            "n,x,t,b,?\n9007199254740993,1.0,5,,2\n9223372036854775807,0.5,名称,4142,1.5\nwarning: these are only the first 2 rows: select less\n",
		"SELECT\n  wrong": "no such column: nam\n    wrong\n    ^",
		"broken":          "unexpected EOF",
		"old":             "an earlier version of Seikan and must be upgraded",
		".tables":         "jobs  Jobs.\n",
		".schema x":       "there is no view x",
		".nothing":        "unknown command .nothing",
	} {
		if got := ask(&Node{URL: address, Token: "seikan_token", Roots: roots}, "csv", text); !strings.Contains(got, want) {
			t.Errorf("%s: got %s", text, got)
		}
	}
	for want, n := range map[string]*Node{
		"requires an API token":         {URL: address, Roots: roots},
		"does not accept the API token": {URL: address, Roots: roots, Token: "x"},
		"use --cacert FILE":             {URL: address, Token: "seikan_token", Roots: x509.NewCertPool()},
	} {
		if got := ask(n, "csv", "good"); !strings.Contains(got, want) {
			t.Errorf("%s: got %s", want, got)
		}
	}
}
