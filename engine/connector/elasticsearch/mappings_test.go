//go:build connectors

package elasticsearch_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
)

// dateFormats asks the server which time it has indexed for each format.
func (s server) dateFormats(t *testing.T) {
	const at = "2024-03-01T12:34:56.789012"
	formats := map[string][]string{
		at + "Z": {"basic_date_time", "basic_ordinal_date_time", "date_time", "strict_date_time", "ordinal_date_time", "epoch_second",
			"date_hour_minute_second_fraction", "strict_date_hour_minute_second_millis", "yyyy-MM-dd HH:mm:ss||yyyy-MM-dd||epoch_millis"},
		"2024-03-01T12:34:56.789Z": {"yyyy/MM/dd HH:mm:ss.SSS", "yyyyMMddHHmmssSSS"},
		"2024-03-01T12:34:56Z": {"basic_date_time_no_millis", "basic_ordinal_date_time_no_millis", "date_hour_minute_second",
			"strict_date_time_no_millis", "ordinal_date_time_no_millis", "dd/MMM/yyyy:HH:mm:ss Z", "M/d/yy h:mm:ss a"},
		"2024-03-01T12:34:00Z": {"date_hour_minute"},
		"2024-03-01T12:00:00Z": {"date_hour"},
		"2024-03-01T00:00:00Z": {"basic_date", "basic_ordinal_date", "date", "ordinal_date", "year_month_day", "year_month", "dd.MM.yyyy"},
		"2024-01-01T00:00:00Z": {"year"},
	}
	var fields, columns, values, queries []string
	for want, list := range formats {
		for _, format := range list {
			name := fmt.Sprint("f", len(fields))
			fields = append(fields, fmt.Sprintf(`%q:{"type":"date_nanos","format":%q}`, name, format))
			columns = append(columns, name+" = timestamp")
			values = append(values, fmt.Sprintf("%q:%q", name, at))
			const query = `{"range":{%q:{"gte":%q,"lte":%[2]q,"format":"strict_date_optional_time_nanos","_name":%q}}}`
			queries = append(queries, fmt.Sprintf(query, name, strings.Replace(want, "Z", zeros(want)+"Z", 1), format))
		}
	}
	sh := contract.NewShell(t)
	input := sh.Input("schema { fields { "+strings.Join(columns, ", ")+" } }", "{"+strings.Join(values, ",")+"}")
	sh.Must(s.put("/formats", `{"mappings":{"properties":{`+strings.Join(fields, ",")+`}}}`))
	sh.Must(sh.Run("run", sh.Job(compatible, input, s.block("index = formats"))))
	sh.Says("times are truncated")
	from := "elasticsearch://" + string(s)
	sh.Must(sh.Run("copy", from+"/formats", from+"/formats2", "--strict"))
	for _, query := range queries {
		if err := cmp.Or(s.finds("formats", query, 1), s.finds("formats2", query, 1)); err != nil {
			t.Error(err)
		}
	}

	sh.Must(s.put("/dated", `{"mappings":{"properties":{"at":{"type":"date","format":"yyyy-MM-dd HH:mm:ss"},
		"week":{"type":"date","format":"week_date"},"items":{"type":"nested","properties":{"day":{"type":"date","format":"dd.MM.yyyy"}}}}}}`))
	write := func(row, options string) string {
		const schema = `schema { fields { id = int, at = timestamp, week = date, items = "array<{day = date}>" } }`
		return sh.Job(compatible, sh.Input(schema, row), s.block("index = dated, primary_keys = [id], "+options))
	}
	const row = `{"id":1,"at":"2023-01-01 12:34:56.5","items":[{"day":"2024-03-01"}]}`
	sh.Fails("more digits than", sh.Run("run", write(row, "rounding = REJECT")))
	sh.Fails("week_date.*FORMATDATETIME", sh.Run("run", write(`{"id":2,"week":"2024-03-01"}`, "")))
	job := write(row, "rounding = ALLOW")
	sh.Must(cmp.Or(sh.Run("run", job), sh.Run("verify", job)))
	sh.Must(s.holds("dated", `{"id":1,"at":"2023-01-01 12:34:56","items":[{"day":"01.03.2024"}]}`))
}

// zeros returns what completes the fraction of a time. A range would otherwise round its upper bound up.
func zeros(at string) string {
	_, fraction, found := strings.Cut(strings.TrimSuffix(at, "Z"), ".")
	if !found {
		return ".000000000"
	}
	return strings.Repeat("0", 9-len(fraction))
}

// blueprint returns the mapping of an index without the sink's notes, and its analysis.
func (s server) blueprint(t *testing.T, index string) (found struct{ Mappings, Settings map[string]any }) {
	text, err := s.call("GET", "/"+index+"?filter_path=*.mappings,*.settings.index.analysis,-*.mappings._meta.seikan_*", "")
	_, inner, _ := strings.Cut(strings.TrimSuffix(text, "}"), ":")
	if err := cmp.Or(err, json.Unmarshal([]byte(inner), &found)); err != nil {
		t.Fatal(err)
	}
	return found
}

func (s server) copies(t *testing.T) {
	sh := contract.NewShell(t)
	const book = `{"code":"ABC","title":"The Shoes","seen":86400}`
	sh.Must(cmp.Or(s.put("/books", `{"settings":{"analysis":{"analyzer":{"own":{"tokenizer":"standard","filter":["stop"]}}}},
		"mappings":{"dynamic":"strict","_meta":{"owner":"ann"},"dynamic_templates":[{"all":{"match":"x*","mapping":{"type":"keyword"}}}],
		"properties":{"code":{"type":"keyword","normalizer":"lowercase","doc_values":false},"all":{"type":"text"},
		"title":{"type":"text","analyzer":"own","copy_to":"all","fields":{"raw":{"type":"keyword"}}},
		"name":{"type":"alias","path":"title"},"seen":{"type":"date","format":"epoch_second"}}}}`), s.put("/books/_doc/1", book)))
	from := "elasticsearch://" + string(s)
	sh.Must(cmp.Or(sh.Run("copy", from+"/books", from+"/same", "--strict"), s.holds("same", book)))
	if got, want := s.blueprint(t, "same"), s.blueprint(t, "books"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}

	sh.Must(cmp.Or(s.put("/sorted", `{"settings":{"index.sort.field":"n"},"aliases":{"ranking":{}},"mappings":{"properties":{"n":{"type":"long"}}}}`),
		s.put("/sorted/_doc/1", `{"n":1}`)))
	sh.Must(sh.Run("copy", from+"/sorted", from+"/unsorted", "--strict"))
	sh.Says("lacks parts of the source's definition.*alias ranking, index.sort.field")

	const job = `env { job.mode = BATCH }
source { %s }
transform { Sql { query = "select title as heading, upper(code) as code from books" } }
sink { %s }`
	sh.Must(sh.Run("run", sh.File(".conf", fmt.Sprintf(job, s.block("index = books"), s.block("index = changed")))))
	sh.Says("lacks the normalizer")
	sh.Must(cmp.Or(s.finds("changed", `{"match":{"heading":"Shoes"}}`, 1), s.finds("changed", `{"match":{"heading":"shoes"}}`, 0),
		s.finds("changed", `{"match":{"all":"shoes"}}`, 1)))

	const merging = `env { job.mode = BATCH }
source { %s }
transform { TableMerge { table = all } }
sink { %s }`
	merge := func(indexes, into string) error {
		return sh.Run("run", sh.File(".conf", fmt.Sprintf(merging, s.block("index_list = ["+indexes+"]"), s.block("index = "+into))))
	}
	const books = "{ index = books, source = [code] }"
	sh.Must(cmp.Or(merge(books, "renamed"), s.finds("renamed", `{"prefix":{"code":"AB"}}`, 1)))
	sh.Must(cmp.Or(merge(books+", { index = same, source = [code] }", "merged"), s.finds("merged", `{"prefix":{"code":"AB"}}`, 2)))
	sh.Must(merge(books+", { index = changed, source = [code] }", "mixed"))
	sh.Says("lacks the .*normalizer")

	refusing := s.behind(t, func(w http.ResponseWriter, r *http.Request) bool {
		refused := r.Method == "PUT" && r.URL.Path == "/refused" && r.ContentLength > 100
		if refused {
			w.WriteHeader(http.StatusBadRequest)
		}
		return refused
	})
	sh.Must(cmp.Or(sh.Run("copy", from+"/books", "elasticsearch://"+refusing+"/refused"), s.finds("refused", `{"term":{"code":"ABC"}}`, 1)))
	sh.Says("lacks the analyzer, copy_to")

	// This is the index that release 0.2.0 creates.
	sh.Must(s.put("/begun", `{"mappings":{"date_detection":false,"_meta":{"seikan_columns":[["seen","timestamp"]]},
		"properties":{"seen":{"type":"date","format":"epoch_second||strict_date_optional_time"}}}}`))
	for _, mode := range []string{"CREATE_SCHEMA_WHEN_NOT_EXIST", "RECREATE_SCHEMA"} {
		job := sh.Job("", s.block("index = books, source = [seen]"), s.block("index = begun, schema_save_mode = "+mode))
		sh.Must(cmp.Or(sh.Run("run", job), s.holds("begun", `{"seen":"1970-01-02T00:00:00"}`)))
	}
}

func (s server) coercedValues(t *testing.T) {
	sh := contract.NewShell(t)
	const late = `{"price":"9.99","n":"007","ok":"","at":1709296496789,"none":null}`
	first := `{"index":{}}` + "\n" + `{"price":10,"n":1,"ok":true,"at":2024}` + "\n"
	sh.Must(s.put("/coerced/_bulk", strings.Repeat(first, 1001)+`{"index":{"_id":"late"}}`+"\n"+late+"\n"))
	run := func(index, options string) error {
		job := sh.Job(compatible, s.block("index = coerced, "+options), s.block("index = "+index))
		return cmp.Or(sh.Run("run", job), sh.Run("verify", job))
	}
	sh.Must(run("listed", "source = [_id, price, n, ok, none]"))
	sh.Must(sh.Reads("", s.block("index = listed, query { ids { values = [late] } }"), `{"price":9.99,"n":7,"ok":false}`))
	sh.Fails("has no field", run("listed", "source = [_index]"))

	const times = "schema { fields { _id = string, at = timestamp } }"
	sh.Must(cmp.Or(run("times", times), s.finds("times", `{"term":{"at":"2024-03-01T12:34:56.789"}}`, 1)))
	sh.Must(s.put("/millis", `{"mappings":{"properties":{"at":{"type":"long"}}}}`)) // as release 0.2.0 left it
	sh.Must(cmp.Or(run("millis", times), s.finds("millis", `{"term":{"at":2024}}`, 1001)))
}
