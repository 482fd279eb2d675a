//go:build connectors

package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/contract"
)

func TestMain(m *testing.M) { contract.Main(m) }

func serve(t *testing.T, handle http.HandlerFunc) string {
	server := httptest.NewServer(handle)
	t.Cleanup(server.Close)
	return server.URL
}

func TestHttpKeepsTheContract(t *testing.T) {
	var mu sync.Mutex
	var unavailable atomic.Int64
	tables := map[string][]string{}
	api := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		var rows []json.RawMessage
		switch stored := tables[r.URL.Path]; {
		case unavailable.Add(-1) >= 0:
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.Header.Get("X-Api-Key") != "her-secret":
			http.Error(w, "who is "+r.Header.Get("X-Api-Key"), http.StatusUnauthorized)
		case r.Method == http.MethodGet:
			from, _ := strconv.Atoi(r.FormValue("offset"))
			fmt.Fprint(w, "[", strings.Join(stored[from:min(from+500, len(stored))], ","), "]")
		case json.Unmarshal(body, &rows) != nil || bytes.Contains(body, []byte(`"bad"`)):
			w.WriteHeader(http.StatusUnprocessableEntity)
		}
		for i := 0; i < len(rows) && !bytes.Contains(body, []byte(`"bad"`)); i++ {
			tables[r.URL.Path] = append(tables[r.URL.Path], string(rows[i]))
		}
	})
	const block = `Http { url = "http://@ADDR@", resource = "@TABLE@", headers { X-Api-Key = "@PASSWORD@" }, `
	contract.Run(t, contract.Case{Sink: block + "array_mode = true, batch_size = 100", Source: block + "pageing { page_type = Offset }, @SCHEMA@",
		Addr: strings.TrimPrefix(api, "http://"), Password: "her-secret", Refuse: func(string) error { return nil }, Restart: func() { unavailable.Store(3) },
		Rows: func(table string) (string, error) {
			mu.Lock()
			defer mu.Unlock()
			return strings.Join(tables["/"+table], "\n"), nil
		}})
}

// scripted serves pairs of a request and its response, in order. A request is a pattern for "METHOD URI BODY HEADERS". A response may begin
// with a status and a header, each followed by "|".
func scripted(t *testing.T, script ...string) string {
	var at atomic.Int64
	t.Cleanup(func() {
		if int(at.Load()) < len(script) {
			t.Errorf("never requested: %s", script[at.Load()])
		}
	})
	return serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		i := int(at.Add(2)) - 2
		request := fmt.Sprintf("%s %s %s %v", r.Method, r.RequestURI, body, r.Header)
		if i >= len(script) || !regexp.MustCompile(script[i]).MatchString(request) {
			t.Errorf("unexpected request %d: %s", i/2+1, request)
			w.WriteHeader(http.StatusTeapot)
			return
		}
		response := strings.SplitN(script[i+1], "|", 3)
		if status, err := strconv.Atoi(response[0]); err == nil {
			if name, value, ok := strings.Cut(response[1], ": "); ok {
				w.Header().Set(name, value)
			}
			w.WriteHeader(status)
		}
		fmt.Fprint(w, response[len(response)-1])
	})
}
