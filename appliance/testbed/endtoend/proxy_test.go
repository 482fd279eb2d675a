package endtoend

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
)

// proxy is a proxy of Toxiproxy between a job and a server.
type proxy struct {
	t       *testing.T
	url     string // of its API
	address string
}

// newProxy returns a proxy for a server.
func newProxy(t *testing.T, name, upstream string) *proxy {
	t.Helper()
	api := parts.Env(t, "toxiproxy", "TOXIPROXY_URL")["TOXIPROXY_URL"] + "/proxies"
	p := &proxy{t: t, url: api + "/" + name}
	free, err := ports.Free(1) // the kernel could give an ephemeral port to another listener while the proxy is disabled
	if err != nil {
		t.Fatal(err)
	}
	var made struct{ Listen string }
	listen := fmt.Sprint("127.0.0.1:", free[0])
	p.ask("POST", api, map[string]any{"name": name, "listen": listen, "upstream": upstream, "enabled": true}, &made)
	p.address = made.Listen
	t.Cleanup(func() { p.ask("DELETE", p.url, nil, nil) })
	return p
}

func (p *proxy) ask(method, url string, body, answer any) {
	p.t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		p.t.Fatal(err)
	}
	request, err := http.NewRequest(method, url, bytes.NewReader(text))
	if err != nil {
		p.t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		p.t.Fatal(err)
	}
	defer response.Body.Close()
	out, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode >= 300 {
		p.t.Fatalf("%s %s: %s, %v, %s", method, url, response.Status, err, out)
	}
	if answer != nil {
		if err := json.Unmarshal(out, answer); err != nil {
			p.t.Fatalf("%s %s: %v, %s", method, url, err, out)
		}
	}
}

// toxic changes what the server sends, see https://github.com/Shopify/toxiproxy#toxics.
func (p *proxy) toxic(kind string, attributes map[string]int) {
	p.t.Helper()
	p.ask("POST", p.url+"/toxics", map[string]any{"type": kind, "attributes": attributes}, nil)
}

// enable cuts all connections and refuses new ones, or accepts them again.
func (p *proxy) enable(on bool) {
	p.t.Helper()
	p.ask("POST", p.url, map[string]any{"enabled": on}, nil)
}
