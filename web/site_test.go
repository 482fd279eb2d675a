package web_test

import (
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/web"
	"seikan/web/api"
	"seikan/web/auth"
	"seikan/web/rest"
	"seikan/web/rest/resttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

const goroutines = `goroutine 1 [chan receive, 5 minutes]:
main.main()
	/src/seikan/appliance/main.go:11 +0x1d

goroutine 34 [running] {job: 7}:
runtime/debug.Stack(0xc000012345)
	/go/src/runtime/debug/stack.go:26 +0x5e
seikan/engine/task.(*Chain).Run(0xc0000b4000, {0x1, 0x2})
	/src/seikan/engine/task/chain.go:42 +0x65
created by seikan/engine/worker.(*Worker).start in goroutine 1
	/src/seikan/engine/worker/worker.go:7 +0x11

goroutine 35 gp=0xc000007c00 m=nil [sync.Mutex.Lock]:
net/http.(*conn).serve(0x1)
	/go/src/net/http/server.go:2 +0x5
`

var allGroups = map[string]bool{"DATA": true, "CLUSTER_READ": true, "HEALTH_CHECK": true}

// site has both versions of the API on one backend.
type site struct {
	*resttest.Backend
	v1, v2   http.Handler
	accounts *auth.Accounts
}

func newSite(t testing.TB, change ...func(*resttest.Backend, *rest.Config, *web.Config)) *site {
	t.Helper()
	b := resttest.New(t)
	quiet := slog.New(slog.DiscardHandler)
	restConfig := rest.Config{Clock: b.Now, Location: time.UTC, HTTPPort: 8080, Log: quiet, Stacks: func() []byte { return []byte(goroutines) }}
	cfg := web.Config{Guard: &auth.Guard{AllowRemote: true}, Log: quiet, V1: web.V1{Enabled: true, Groups: allGroups}}
	for _, c := range change {
		c(b, &restConfig, &cfg)
	}
	cfg.ContextPath = restConfig.ContextPath
	a := rest.New(b, restConfig)
	accounts := auth.NewAccounts(b.Jobs(), func() []byte { return []byte("key") }, func() string { return "cluster" }, quiet)
	accounts.Clock = b.Now
	cfg.Login = accounts.Login
	if cfg.Basic != nil {
		cfg.Basic.Accounts = accounts
	}
	access := func() api.Access { return api.Access{Cluster: "shop", Version: "0.1.0"} }
	console := api.New(stateOnly{jobs: b.Jobs()}, api.Config{Accounts: accounts, Site: access})
	return &site{b, web.V1Handler(cfg, a), web.Handler(cfg, a, console), accounts}
}

// stateOnly is a backend of the console for the routes that need nothing but the state.
type stateOnly struct {
	api.Backend
	jobs *state.Jobs
}

func (b stateOnly) Jobs() *state.Jobs { return b.jobs }

// ask sends a request and returns status, content type and body of the response.
func ask(h http.Handler, method, path, body string, header ...string) string {
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	for i := 0; i+1 < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return fmt.Sprintf("%d %s\n%s", w.Code, w.Header().Get("Content-Type"), w.Body)
}

// both sends the same request to V1 and V2.
func (s *site) both(method, path, body string, header ...string) (v1, v2 string) {
	return ask(s.v1, method, rest.V1Prefix+path, body, header...), ask(s.v2, method, path, body, header...)
}

func golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name+".txt")
	if *update {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s differs; -update rewrites it\n got: %s\nwant: %s", path, got, want)
	}
}

const (
	oneJob   = `{"env":{"job.name":"from env","job.mode":"BATCH"},"source":[{"plugin_name":"FakeSource","plugin_output":"t","row.num":100,"schema":{"fields":{"n":"int"}}}],"transform":[],"sink":[{"plugin_name":"Console","plugin_input":["t"]}]}`
	shadeJob = `{"env":{"shade.identifier":"base64"},"source":[{"plugin_name":"Jdbc","username":"me","password":"secret","url":"a<b"}],"sink":[{"plugin_name":"Console","token":"t"}],"x":1.50}`
	hoconJob = "env { job.mode = BATCH }\nsource { FakeSource { row.num = 1, schema { fields { n = int } } } }\nsink { Console {} }\n"
	sqlJob   = "/* config\nenv { job.name = \"sql job\" }\n*/\nCREATE TABLE a WITH ('connector'='FakeSource','type'='source','schema'='{ fields { id = int } }');\n" +
		"CREATE TABLE b WITH ('connector'='Console','type'='sink');\nINSERT INTO b SELECT id FROM a;\n"
	runningID  = "733584788375666693"
	finishedID = "733584788375666700"
	savedID    = "733584788375666800" // FAILED, with the checkpoints 1 and 2
)
