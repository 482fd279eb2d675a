//go:build connectors

package elasticsearch_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

func TestMain(m *testing.M) { contract.Main(m) }

// server is the address of a node.
type server string

func (s server) call(method, path, body string) (string, error) {
	r, _ := http.NewRequest(method, "http://"+string(s)+path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode > 299 {
		err = errors.New(string(text))
	}
	return string(text), err
}

func (s server) put(path, body string) error {
	_, err := s.call("PUT", path, body)
	return err
}

func (s server) rows(index string) (rows string, err error) {
	var result struct {
		Hits struct {
			Hits []struct {
				Source json.RawMessage `json:"_source"`
			}
		}
	}
	_, stale := s.call("POST", "/"+index+"/_refresh", "")
	text, err := s.call("GET", "/"+index+"/_search?size=10000", "")
	err = cmp.Or(stale, err, json.Unmarshal([]byte(text), &result))
	for _, h := range result.Hits.Hits {
		rows += string(h.Source)
	}
	return rows, err
}

// behind returns the address of a reverse proxy that forwards the requests which answer leaves alone.
func (s server) behind(t *testing.T, answer func(http.ResponseWriter, *http.Request) bool) string {
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: string(s)})
	forward.ErrorLog = log.New(io.Discard, "", 0)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !answer(w, r) {
			forward.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(front.Close)
	return front.Listener.Addr().String()
}

// withLogin adds the authentication that these builds of the servers lack.
func (s server) withLogin(t *testing.T) string {
	return s.behind(t, func(w http.ResponseWriter, r *http.Request) bool {
		_, password, _ := r.BasicAuth()
		refused := password != "her-secret" && r.Header.Get("Authorization") != "ApiKey aWQ6a2V5"
		if refused {
			w.WriteHeader(http.StatusUnauthorized)
		}
		return refused
	})
}

func TestElasticsearch(t *testing.T) {
	for _, part := range seeds.Plus([]string{"elasticsearch8"}, "opensearch", "elasticsearch") {
		t.Run(part, func(t *testing.T) {
			own := parts.Own(t, part)
			s := server(own.Env[strings.ToUpper(part)+"_ADDR"])
			t.Run("options", s.options)
			t.Run("other fields", s.otherFields)
			t.Run("missing fields", s.missingFields)
			t.Run("derived key", s.derivedKey)
			t.Run("instants", s.instants)
			t.Run("hidden mappings", s.hiddenMappings)
			t.Run("replace", s.replace)
			t.Run("deletes first", s.deletesFirst)
			t.Run("unstored fields", s.unstoredFields)
			t.Run("released checkpoints", s.releasedCheckpoints)
			if seeds.ReleaseCheck() {
				t.Run("foreign documents", s.foreignDocuments)
				t.Run("existing encodings", s.existingEncodings)
				t.Run("digits", s.digits)
				t.Run("date formats", s.dateFormats)
				t.Run("copies", s.copies)
				t.Run("coerced values", s.coercedValues)
				t.Run("chosen types", s.chosenTypes)
				t.Run("existing indexes", s.existingIndexes)
				t.Run("unlike indexes", s.unlikeIndexes)
				t.Run("appends during a rollover", s.appendsDuringRollover)
				t.Run("key encoding", s.keyEncoding)
				t.Run("JSON values", s.jsonValues)
				t.Run("binary key", s.binaryKey)
			}
			const block = `Elasticsearch { hosts = ["@ADDR@"], username = ann, password = "@PASSWORD@", index = "@TABLE@"`
			contract.Run(t, contract.Case{Sink: block + ", primary_keys = [id]", Source: block + ", parallelism = 2", Addr: s.withLogin(t), Password: "her-secret", Keyed: true, SaveModes: true,
				Rows: s.rows, Restart: func() {
					own.Kill()
					own.Start()
				},
				Target: contract.InElasticsearch(string(s)),
				Tables: func() (string, error) { return s.call("GET", "/_cat/indices?h=index", "") },
				Refuse: func(index string) error {
					return s.put("/"+index, `{"mappings":{"properties":{"name":{"type":"long"}}}}`)
				}})
		})
	}
}

func (s server) block(options string) string {
	return fmt.Sprintf("Elasticsearch { hosts = [%q], %s }", s, options)
}

func (s server) holds(index, want string) error {
	got, err := s.rows(index)
	return cmp.Or(err, contract.Equal(got, want))
}

func (s server) foreignDocuments(t *testing.T) {
	sh := contract.NewShell(t)
	sh.Must(cmp.Or(s.put("/shop", `{"mappings":{"dynamic":false,"properties":{"at":{"type":"date"},"seen":{"type":"date","format":"epoch_second"},"place":{"type":"geo_point"},
	"tags":{"type":"keyword"},"price":{"type":"float"},"who":{"properties":{"name":{"type":"text"}}},"items":{"type":"nested","properties":{"n":{"type":"long"}}}}}}`),
		s.put("/shop/_doc/a", `{"at":"2024-01-02T09:00:00+09:00","seen":86400,"place":{"lat":1.5,"lon":2},"tags":["x","y"],"price":0.123456789012,"who":{"name":"Jörg"},"items":[{"n":1},{"n":[2,3]}]}`),
		s.put("/shop/_doc/b", `{"at":86400000,"place":"1,2","tags":"z","who.name":"Ann","items":{"n":4}}`)))
	from := "elasticsearch://" + string(s)
	for range 2 { // the IDs are kept
		sh.Must(sh.Run("copy", from+"/shop", from+"/copied"))
		sh.Must(sh.Run("copy", from+"/shop", "sqlite:a.db/t", "--set", "source=[_id]"))
	}
	sh.Must(s.holds("copied", `{"at":"2024-01-02T00:00:00","seen":86400,"place":{"lat":1.5,"lon":2},"tags":["x","y"],"price":0.123456789012,"who":{"name":"Jörg"},"items":[{"n":[1]},{"n":[2,3]}]}
	{"at":"1970-01-02T00:00:00","place":"1,2","tags":["z"],"who":{"name":"Ann"},"items":[{"n":[4]}]}`))
	if mapping, _ := s.call("GET", "/copied/_mapping", ""); !strings.Contains(mapping, `"nested"`) || !strings.Contains(mapping, "geo_point") {
		t.Error(mapping)
	}
	sh.Must(cmp.Or(sh.Reads("", `Jdbc { url = "jdbc:sqlite:a.db", table_path = t }`, `{"_id":"a"} {"_id":"b"}`), sh.Run("copy", from+"/shop,copied", from+"/both", "--set", "source=[_id]")))
	sh.Says("_id is unique only within")
	sh.Fails("index shop", sh.Run("copy", from+"/shop", from+"/shop", "--replace"))
	sh.Must(sh.Reads("", s.block(`index_list = [{ index = "shop*", source = [_id, "who.name", tags], array_column { tags = "array<string>" }, scroll_size = 1, scroll_time = 1m }]`),
		`{"_id":"a","who.name":"Jörg","tags":["x","y"]} {"_id":"b","who.name":"Ann","tags":["z"]}`))
	sh.Fails("items.n holds an array", sh.Reads("", s.block("index = shop"), ""))
	sh.Must(s.put("/shop/_doc/c", `{"unmapped":1}`))
	const onlyC = "index = shop, query { ids { values = [c] } }, "
	sh.Fails("unmapped is not in the mapping", sh.Reads("", s.block(onlyC), ""))
	sh.Must(sh.Reads("", s.block(onlyC+"schema { fields { unmapped = int } }"), `{"unmapped":1}`))

	const analyzed = `{"mappings":{"properties":{"title":{"type":"text","analyzer":"whitespace"}}}}`
	sh.Must(cmp.Or(s.put("/titles", analyzed), s.put("/titles/_doc/1", `{"title":"shoes"}`), s.put("/prepared", analyzed)))
	sh.Must(cmp.Or(sh.Run("copy", from+"/titles", from+"/prepared"), s.holds("prepared", `{"title":"shoes"}`)))
	if strings.Contains(sh.Output(), "lacks the analyzer") {
		t.Error(sh.Output())
	}
	sh.Must(cmp.Or(s.put("/unprepared", `{}`), sh.Run("copy", from+"/titles", from+"/unprepared")))
	sh.Says("lacks the analyzer.*title")
}

func (s server) options(t *testing.T) {
	sh := contract.NewShell(t)
	write := func(to server, options string) error {
		return sh.Run("run", sh.Job("", contract.Changes("+I 1 A"), to.block(options)))
	}
	const keyed, row = `index = "by-${name}", primary_keys = [id, name], key_delimiter = "-", `, `{"id":1,"name":"A"}`
	front := server(s.withLogin(t))
	sh.Must(cmp.Or(s.put("/by-a/_doc/1-A", `{"other":1}`), write(front, keyed+"auth.api_key_id = id, auth.api_key = key"), s.holds("by-a", `{"id":1,"name":"A","other":1}`),
		write(front, keyed+"write_mode = replace, auth.api_key_encoded = aWQ6a2V5"), s.holds("by-a", row)))
	sh.Fails("need primary_keys", sh.Run("run", sh.Job("", contract.Changes("-D 1 A"), s.block("index = by-a"))))

	var bulks atomic.Int64
	busy := s.behind(t, func(w http.ResponseWriter, r *http.Request) bool {
		overloaded := r.URL.Path == "/_bulk" && bulks.Add(1) < 3
		if overloaded {
			fmt.Fprint(w, `{"items":[{"create":{"status":429,"error":{"type":"es_rejected_execution_exception"}}}]}`)
		}
		return overloaded
	})
	sh.Must(cmp.Or(write(server(busy), "index = busy, max_batch_size = 1, max_retry_count = 2"), s.holds("busy", row)))

	example := func(n int) string { return contract.Example(t, "elasticsearch.md", n, "localhost:9200", string(s)) }
	job := sh.Job("", sh.Input("schema { fields { id = bigint, name = string } }", row+"\n"+`{"id":100}`), example(0))
	sh.Must(cmp.Or(sh.Run("run", job), sh.Reads("", example(1), `{"id":100}`), sh.Run("verify", job), s.put("/customers/_doc/1", `{"id":1,"name":"tampered"}`)))
	sh.Fails("tampered", sh.Run("verify", job))
}

func (s server) existingIndexes(t *testing.T) {
	sh := contract.NewShell(t)
	change := func(changes ...string) error {
		return sh.Run("run", sh.Job("strict = true", contract.Changes(changes...), s.block("index = rolled, primary_keys = [id]")))
	}
	sh.Must(s.put("/rolled-000001", `{"aliases":{"rolled":{"is_write_index":true}}}`))
	sh.Must(change("+I 1 a", "+I 2 b", "-D 2 b", "+I 4 a", "+I 5 a"))
	_, err := s.call("POST", "/rolled/_rollover", "")
	sh.Must(err)
	sh.Must(change("+I 3 c"))
	sh.Must(change("+I 3 d", "+I 1 d", "-U 4 a", "+U 4 e", "-D 5 a"))
	sh.Must(s.holds("rolled-000001", `{"id":1,"name":"d"} {"id":4,"name":"e"}`))
	sh.Must(s.holds("rolled-000002", `{"id":3,"name":"d"}`))

	sh.Must(s.put("/rolled-000001/_settings", `{"index.blocks.write":true}`))
	sh.Must(change("+I 3 f"))
	sh.Fails("the alias has several indexes", change("-D 4 e"))
	sh.Fails("an older index of the alias has a document with the same ID", change("+I 1 f"))
	sh.Must(s.holds("rolled-000002", `{"id":1,"name":"f"} {"id":3,"name":"f"}`))

	sh.Must(s.put("/rolled-000001/_settings", `{"index.blocks.write":false}`))
	sh.Must(change("-D 1 f"))
	sh.Must(s.holds("rolled", `{"id":3,"name":"f"} {"id":4,"name":"e"}`))

	// A job that an earlier release has run deletes no more than before.
	deletes := sh.Job("", contract.Changes("-D 4 e"), s.block("index = rolled, primary_keys = [id]"))
	sh.Use(testbed.At(t, "79a65160"))
	sh.Must(sh.Run("run", deletes, "--name", "old"))
	sh.Use(testbed.Failpoints(t))
	sh.Must(sh.Run("run", deletes, "--name", "old"))
	sh.Says("the alias has several indexes")
	sh.Must(s.holds("rolled", `{"id":3,"name":"f"} {"id":4,"name":"e"}`))
}

func (s server) instants(t *testing.T) {
	sh := contract.NewShell(t)
	source := s.block("index = moments")
	sh.Must(sh.ReadsInstants(source, func(id int, instant string) error {
		return s.put(fmt.Sprint("/moments/_doc/", id), fmt.Sprintf(`{"id":%d,"m_instant":%q}`, id, instant))
	}))
	job := sh.Job("", source, s.block("index = moments_copy, primary_keys = [id]"))
	sh.Must(cmp.Or(sh.Run("run", job), sh.Run("verify", job)))
	sh.Must(sh.ReadsInstants(s.block("index = moments_copy"), func(int, string) error { return nil }))
}
