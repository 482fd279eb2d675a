//go:build connectors

package elasticsearch_test

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
)

const numbersOnly = `"mappings":{"properties":{"id":{"type":"long"},"name":{"type":"long"}}}`

// replacing returns a job without retries that replaces the documents of an index by JSON lines.
func (s server) replacing(sh *contract.Shell, index, rows string) string {
	sink := s.block("primary_keys = [id], data_save_mode = DROP_DATA, index = " + index)
	return sh.Job("job.retry.times = 0", sh.Input(contract.SimpleSchema, rows), sink)
}

// hasIndexes checks how many indexes, hidden or not, begin with a prefix.
func (s server) hasIndexes(prefix string, want int) error {
	names, err := s.call("GET", "/_cat/indices/"+prefix+"*?expand_wildcards=all&h=index", "")
	if err == nil && len(strings.Fields(names)) != want {
		err = fmt.Errorf("want %d indexes, got %q", want, names)
	}
	return err
}

// definition returns the aliases, the mapping and some settings of the index behind an alias.
func (s server) definition(sh *contract.Shell, alias string) string {
	const settings = "*.settings.index.number_of_*,*.settings.index.analysis,*.settings.index.hidden"
	text, err := s.call("GET", "/"+alias+"?filter_path=*.aliases.live,*.aliases.some,*.mappings,"+settings, "")
	sh.Must(err)
	_, text, _ = strings.Cut(text, ":") // the name of the index
	return text
}

func (s server) replace(t *testing.T) {
	sh := contract.NewShell(t)
	sh.Must(s.put("/live-1", `{`+numbersOnly+`,"aliases":{"live":{"is_write_index":true},"some":{"filter":{"term":{"id":2}}}},
	"settings":{"number_of_shards":2,"number_of_replicas":0,"analysis":{"analyzer":{"own":{"tokenizer":"standard"}}}}}`))
	sh.Must(s.put("/live/_doc/9", `{"id":9}`))
	before := s.definition(sh, "live")
	sh.Fails("status 400", sh.Run("run", s.replacing(sh, "live", `{"id":2}`+"\n"+`{"id":3,"name":"text"}`)))
	sh.Must(cmp.Or(s.holds("live", `{"id":9}`), s.hasIndexes("live", 1)))

	sh.Must(sh.KilledAt("switch.before", 0, "run", s.replacing(sh, "live", `{"id":8}`)))
	sh.Must(cmp.Or(s.holds("live*", `{"id":9}`), s.hasIndexes("live", 2)))
	for id, point := range seeds.Plus([]string{"switch.after"}, "switch.before") {
		row := fmt.Sprintf(`{"id":%d}`, id)
		job := s.replacing(sh, "live", row)
		sh.Must(sh.KilledAt(point, 0, "run", job))
		sh.Must(sh.Run("run", job, "--restore", "last"))
		sh.Must(cmp.Or(s.holds("live", row), s.holds("live-1", row), s.hasIndexes("live", 1)))
	}
	if after := s.definition(sh, "live"); after != before || strings.Contains(sh.Output(), "deletes the old data") {
		t.Errorf("the index was\n%s\nand is\n%s\n%s", before, after, sh.Output())
	}

	sh.Must(sh.Writes(`{"id":5,"name":"text"}`, s.block("index = live, schema_save_mode = RECREATE_SCHEMA")))
	sh.Must(cmp.Or(s.holds("live", `{"id":5,"name":"text"}`), s.hasIndexes("live", 1)))

	sh.Must(s.put("/live/_doc/2", `{"id":2}`))
	part := s.block("index = some, schema_save_mode = RECREATE_SCHEMA")
	filtered := sh.Job("job.retry.times = 0", sh.Input(contract.SimpleSchema, `{"id":2}`), part)
	for _, command := range []string{"check", "run"} {
		sh.Fails("can neither drop the target.*has a filter", sh.Run(command, filtered))
	}
	if err := s.holds("some", `{"id":2}`); err != nil || strings.Contains(sh.Output(), "may be empty") {
		t.Errorf("%v\n%s", err, sh.Output())
	}
}

func (s server) deletesFirst(t *testing.T) {
	seeds.Variation(t)
	sh := contract.NewShell(t)
	sh.Must(cmp.Or(s.put("/plain", `{`+numbersOnly+`,"aliases":{"named":{}}}`), s.put("/plain/_doc/1", `{"id":1}`)))
	job := s.replacing(sh, "plain", `{"id":2,"name":"text"}`)
	sh.Must(sh.Run("check", job))
	sh.Says("deletes first: .*index plain .*would have to become an alias")
	sh.Fails("empty or incomplete: .*would have to become an alias", sh.Run("run", job))

	restricted := s.behind(t, func(w http.ResponseWriter, r *http.Request) bool {
		refused := r.URL.Path == "/_aliases"
		if refused {
			w.WriteHeader(http.StatusForbidden)
		}
		return refused
	})
	sh.Must(s.put("/plain/_doc/1", `{"id":1}`))
	sh.Must(sh.Run("run", server(restricted).replacing(sh, "named", `{"id":3}`)))
	sh.Says("the user may not create an index and move the aliases")
	sh.Must(cmp.Or(s.holds("plain", `{"id":3}`), s.hasIndexes("named_", 0)))
}
