//go:build connectors

package elasticsearch_test

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
)

const (
	native     = "types = native, job.retry.times = 0"
	compatible = "job.retry.times = 0"
	withJSON   = `schema { fields { id = int, doc = string, tags = string } }
		column_formats = [{ column = doc, as_json = true }, { column = tags, as_json = true }]`
)

// finds checks how many documents a query finds.
func (s server) finds(index, query string, want int) error {
	_, stale := s.call("POST", "/"+index+"/_refresh", "")
	found, err := s.call("POST", "/"+index+"/_count?filter_path=count", `{"query":`+query+`}`)
	if err == nil && found != fmt.Sprintf(`{"count":%d}`, want) {
		err = fmt.Errorf("%s in %s: %s, want %d", query, index, found, want)
	}
	return cmp.Or(stale, err)
}

func (s server) jsonValues(t *testing.T) {
	sh := contract.NewShell(t)
	job := func(env string, rows ...string) string {
		return sh.Job(env, sh.Input(withJSON, strings.Join(rows, "\n")), s.block("index = documents, primary_keys = [id]"))
	}
	const oslo = `{"id":1,"doc":{"customer":{"city":"Oslo"},"n":1},"tags":["red",2]}`
	const other = `{"id":2,"doc":{"customer":7},"tags":"blue"}`
	sh.Must(sh.Run("run", job(native+", strict = true", oslo, other)))
	sh.Must(cmp.Or(s.holds("documents", oslo+other), s.finds("documents", `{"match":{"doc.customer.city":"Oslo"}}`, 1),
		s.finds("documents", `{"term":{"tags":"red"}}`, 1)))

	odd := job(compatible,
		`{"id":1,"doc":{"n":2},"tags":[]}`, // merging must not keep the customer
		`{"id":2,"doc":5,"tags":{"a":1}}`,
		`{"id":3,"doc":[1,{"a":2}],"tags":"_json:1"}`,
		`{"id":4,"doc":{"_json":"1"}}`,
		`{"id":5,"doc":{"a\u0000":0.12345678901234567890123}}`,
		`{"id":6,"doc":{"a":0.12345678901234567890123}}`,
		`{"id":7,"doc":{"a":1,"a":2}}`,
		`{"id":8,"doc":{"a":"`+strings.Repeat("é", 20000)+`"}}`)
	sh.Must(cmp.Or(sh.Run("run", odd), s.finds("documents", `{"match":{"doc.customer.city":"Oslo"}}`, 0)))
	sh.Says("cannot take some JSON values")
	sh.Must(sh.Run("verify", odd))
	sh.Must(s.put("/documents/_doc/2", `{"id":2,"doc":{"_json":"6"}}`))
	sh.Must(sh.Run("verify", odd, "--repair", "--yes"))
	sh.Must(sh.Reads("", s.block("index = documents, query { ids { values = [2] } }"), `{"id":2,"doc":"5","tags":"{\"a\":1}"}`))
}

func (s server) existingEncodings(t *testing.T) {
	sh := contract.NewShell(t)
	const row, asText = `{"id":1,"doc":{"a":1},"tags":[1]}`, `{"id":1,"doc":"{\"a\":1}","tags":"[1]"}`
	write := func(env, options string) error {
		return sh.Run("run", sh.Job(env, sh.Input(withJSON, row), s.block("primary_keys = [id], "+options)))
	}
	const recreate = ", schema_save_mode = RECREATE_SCHEMA"
	sh.Must(cmp.Or(write(native, "index = objects"), write(compatible, "index = objects"+recreate), s.holds("objects", row)))
	sh.Must(cmp.Or(write(compatible, "index = texts"), write(native, "index = texts"+recreate), s.holds("texts", asText)))
	sh.Says("JSON values are stored as text")

	const template = `{"index_patterns":["part-*"],"template":{"mappings":{"properties":{"doc":{"type":"nested"}}}}}`
	sh.Must(cmp.Or(s.put("/_index_template/parts", template), write(compatible, `index = "part-${id}"`)))
	sh.Must(s.holds("part-1", `{"id":1,"doc":{"a":1},"tags":"[1]"}`))
}

func (s server) digits(t *testing.T) {
	sh := contract.NewShell(t)
	const rows = `{"at":"2024-03-01T12:00:00.123456","n":9.99}` + "\n" + `{"at":"1960-01-01T00:00:00","n":300}`
	write := func(env, options string) error {
		return sh.Run("run", sh.Job(env, sh.Input("schema { fields { at = timestamp, n = double } }", rows), s.block(options)))
	}
	sh.Must(write(native+", strict = true", "index = precise"))
	sh.Must(cmp.Or(s.finds("precise", `{"range":{"at":{"lt":"1970-01-01"}}}`, 1),
		s.finds("precise", `{"range":{"at.nanos":{"gt":"2024-03-01T12:00:00.123455","lt":"2024-03-01T12:00:00.123457"}}}`, 1)))

	sh.Must(cmp.Or(s.put("/coarse", `{"mappings":{"properties":{"at":{"type":"date"},"n":{"type":"long"}}}}`),
		write(compatible, "index = coarse"), s.holds("coarse", rows)))
	sh.Says("more digits than a date field")
	sh.Says("more digits than a long field")
	sh.Fails("more digits than its date field keeps", write(compatible, "index = coarse, rounding = REJECT"))
	from := "elasticsearch://" + string(s)
	sh.Must(cmp.Or(sh.Run("copy", from+"/coarse", from+"/fractions", "--strict"), s.holds("fractions", rows)))

	sh.Must(s.put("/narrow", `{"mappings":{"properties":{"n":{"type":"byte"}}}}`))
	sh.Fails("out_of_range", write(compatible, "index = narrow"))
	sh.Must(cmp.Or(write(compatible, "index = narrow, out_of_range = CLAMP"), s.finds("narrow", `{"term":{"n":127}}`, 1)))
}

func (s server) chosenTypes(t *testing.T) {
	sh := contract.NewShell(t)
	const job = `env { %s }
source { %s }
transform { DefineSinkType { columns = [{ column = name, type = keyword }] } }
sink { %s }`
	source := sh.Input(contract.SimpleSchema, `{"id":1,"name":"Oslo"}`)
	write := func(env, index string) error {
		return sh.Run("run", sh.File(".conf", fmt.Sprintf(job, env, source, s.block("index = "+index))))
	}
	const exact = `{"term":{"name":"Oslo"}}` // a text has only lower case
	sh.Must(cmp.Or(write(native, "chosen"), s.finds("chosen", exact, 1)))
	sh.Must(cmp.Or(write(compatible, "unchosen"), s.finds("unchosen", exact, 0)))
}

func (s server) hiddenMappings(t *testing.T) {
	sh := contract.NewShell(t)
	const row = `{"id":1,"doc":{"a":1},"tags":[1]}`
	write := func(index string, allowed ...string) error {
		front := server(s.behind(t, func(w http.ResponseWriter, r *http.Request) bool {
			refused := r.Method != "PUT" && !slices.Contains(allowed, path.Base(r.URL.Path))
			if refused {
				w.WriteHeader(http.StatusForbidden)
			}
			return refused
		}))
		return sh.Run("run", sh.Job(native, sh.Input(withJSON, row), front.block("primary_keys = [id], index = "+index)))
	}
	sh.Must(cmp.Or(s.put("/hidden", `{}`), write("hidden", "_bulk", "_count")))
	sh.Must(s.holds("hidden", `{"id":1,"doc":"{\"a\":1}","tags":"[1]"}`))
	sh.Must(cmp.Or(write("shown", "_bulk", "_count", "_mapping"), s.holds("shown", row)))
}
