//go:build connectors

package elasticsearch_test

import (
	"cmp"
	"net/http"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/contract"
)

func (s server) unlikeIndexes(t *testing.T) {
	sh := contract.NewShell(t)
	const seconds = `"mappings":{"properties":{"at":{"type":"date","format":"epoch_second"},"doc":{"type":"object"},"n":{"type":"float"}}}`
	const millis = `"mappings":{"properties":{"at":{"type":"date","format":"epoch_millis"},"doc":{"type":"keyword"},"n":{"type":"double"}}}`
	sh.Must(s.put("/unlike-000001", `{`+seconds+`,"aliases":{"unlike":{"is_write_index":true}}}`))
	write := func(to server, rows string) error {
		input := sh.Input("schema { fields { id = bigint, at = timestamp, doc = string, n = double } }", rows)
		return sh.Run("run", sh.Job("strict = true", input, to.block("index = unlike, primary_keys = [id], max_batch_size = 1")))
	}
	var hasRolled atomic.Bool
	rolling := s.behind(t, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/unlike/_alias" && !hasRolled.Swap(true) { // the rows are encoded already
			if _, err := s.call("POST", "/unlike/_rollover", `{`+millis+`}`); err != nil {
				t.Error(err)
			}
		}
		return false
	})
	sh.Must(s.put("/unlike/_doc/1", `{"id":1,"at":1,"doc":{"old":1}}`))
	const values = `"n":1.5,"at":"1970-01-02T00:00:00","doc":"{\"a\":1}"}` + "\n"
	for _, to := range []server{server(rolling), s} {
		sh.Must(write(to, `{"id":1,`+values+`{"id":2,`+values))
		sh.Must(s.holds("unlike-000001", `{"id":1,"n":1.5,"at":86400,"doc":{"a":1}}`))
		sh.Must(s.holds("unlike-000002", `{"id":2,"n":1.5,"at":86400000,"doc":"{\"a\":1}"}`))
	}
	sh.Fails("more digits than a float", write(s, `{"id":1,"n":0.123456789012}`))

	sh.Must(s.put("/unlike-000001/_settings", `{"index.blocks.write":true}`))
	sh.Fails("remove the block", write(s, `{"id":1}`))
	sh.Must(s.put("/unlike-000002/_alias/unlike", `{"is_write_index":false}`))
	sh.Fails("set is_write_index", write(s, `{"id":3}`))
}

func (s server) appendsDuringRollover(t *testing.T) {
	sh := contract.NewShell(t)
	dates := func(format string) string {
		return `"mappings":{"properties":{"at":{"type":"date","format":"` + format + `"}}}`
	}
	sh.Must(s.put("/turned-000001", `{`+dates("epoch_second")+`,"aliases":{"turned":{"is_write_index":true}}}`))
	write := func(nextFormat string) error {
		var hasRolled atomic.Bool
		rolling := s.behind(t, func(_ http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path == "/_bulk" && !hasRolled.Swap(true) {
				if _, err := s.call("POST", "/turned/_rollover", `{`+dates(nextFormat)+`}`); err != nil {
					t.Error(err)
				}
			}
			return false
		})
		input := sh.Input("schema { fields { at = timestamp } }", `{"at":"1970-01-02T00:00:00"}`)
		return sh.Run("run", sh.Job("strict = true", input, server(rolling).block("index = turned")))
	}
	sh.Must(write("epoch_second"))
	sh.Fails("in the format of the former one", write("epoch_millis"))
}

func (s server) unstoredFields(t *testing.T) {
	sh := contract.NewShell(t)
	sh.Must(s.put("/unstored", `{"mappings":{"_source":{"excludes":["secret","parts.secret","all"]},"properties":{"all":{"type":"text"},
	"name":{"type":"keyword","copy_to":"all"},"secret":{"type":"keyword"},"parts":{"type":"nested","properties":{"secret":{"type":"long"}}}}}}`))
	merge := func(options string) error {
		return sh.Run("run", sh.Job("strict = true", contract.Changes("+I 1 new"), s.block("index = unstored, primary_keys = [id]"+options)))
	}
	sh.Must(cmp.Or(merge(""), merge("")))
	sh.Must(s.put("/unstored/_doc/1", `{"id":1,"name":"old","secret":"s","parts":[{"secret":1}]}`))
	const refusal = "would erase the columns parts.secret, secret,"
	sh.Fails(refusal, merge(""))
	sh.Fails(refusal, sh.Run("copy", sh.File(".csv", "id,name\n1,new\n"), "elasticsearch://"+string(s)+"/unstored", "--key", "id"))
	sh.Must(cmp.Or(merge(", write_mode = replace"), s.holds("unstored", `{"id":1,"name":"new"}`)))

	sparse := func(rows string) error {
		input := sh.Input("schema { fields { id = bigint, name = string, secret = string } }", rows)
		return sh.Run("run", sh.Job("strict = true", input, s.block("index = unstored, primary_keys = [id], write_mode = merge")))
	}
	sh.Must(sparse(`{"id":2,"name":"a","secret":"s"}` + "\n" + `{"id":3,"name":"a"}`))
	sh.Must(sparse(`{"id":2,"name":"b","secret":"s"}` + "\n" + `{"id":3,"name":"a"}`))
	sh.Fails("send these fields in every row", sparse(`{"id":2,"name":"c"}`))
}
