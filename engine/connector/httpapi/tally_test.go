//go:build connectors

package httpapi

import (
	"encoding/json"
	"strings"
	"testing"

	"seikan/engine/record/javacompat/jsonpath"
)

func TestShortfall(t *testing.T) {
	const two = `"data":[{},{}]`
	for name, c := range map[string]struct {
		path  string
		pages []string
		want  string
	}{
		"complete":                  {"$.data", []string{`{"total":3,` + two + `}`, `{"total":3,"data":[{}]}`}, ""},
		"total on the first page":   {"$.data.*", []string{`{"total":5,` + two + `}`, `{"data":[]}`}, "total of 5 rows, but 2"},
		"total on a later page":     {"$.data", []string{`{` + two + `}`, `{"totalCount":"5","data":[{}]}`}, "total of 5 rows, but 3"},
		"an empty page says 0":      {"$.data", []string{`{"total":5,` + two + `}`, `{"total":0,"data":[]}`}, "total of 5 rows, but 2"},
		"no rows at all":            {"$.data", []string{`{"total":1,"data":[]}`}, "total of 1 rows, but 0"},
		"a list of one":             {"$.data", []string{`{"total":2,"data":[{}]}`}, "total of 2 rows, but 1"},
		"total beside the list":     {"$.r.data", []string{`{"r":{"total":3,` + two + `}}`}, "total of 3"},
		"total in the metadata":     {"$.data", []string{`{"meta":{"pagination":{"total":3}},` + two + `}`}, "total of 3"},
		"rows arrive meanwhile":     {"$.data", []string{`{"total":3,` + two + `}`, `{"total":9,"data":[{}]}`}, ""},
		"an amount":                 {"$.data", []string{`{"price":{"total":30},"total":9.5,` + two + `}`}, ""},
		"the total of a single row": {"$.order", []string{`{"order":{"total":30}}`}, ""},
		"the response is the row":   {"$", []string{`{"total":30}`}, ""},
		"a filter":                  {"$.data[?(@.a)]", []string{`{"total":3,"data":[{"a":1},{"a":2},{}]}`}, ""},
		"has_more on the last page": {"$.data", []string{`{"has_more":true,` + two + `}`, `{"has_more":true,"data":[{}]}`}, "another page"},
		"and before a silent one":   {"$.data", []string{`{"pageInfo":{"hasNextPage":true},` + two + `}`, `{"data":[]}`}, "another page"},
		"has_more ends":             {"$.data", []string{`{"has_more":true,` + two + `}`, `{"has_more":false,"data":[]}`}, ""},
	} {
		path, err := jsonpath.Parse(c.path)
		if err != nil {
			t.Fatal(err)
		}
		e := extractor{json: true, content: path}
		var token []byte
		var at position
		for _, page := range c.pages { // the job is restored before each page
			if at, err = restored(token, ""); err != nil {
				t.Fatal(err)
			}
			rows, err := e.rows([]byte(page))
			if err != nil {
				t.Fatal(name, err)
			}
			at.Page = "next"
			at.Tally.add(len(rows), e.announced([]byte(page), len(rows)))
			token, _ = json.Marshal(at)
		}
		if got := at.Tally.shortfall(); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAPositionWithoutATallyIsNoShortfall(t *testing.T) {
	at, err := restored([]byte(`{"page":"3","since":"a"}`), "") // as release 0.2.0 has stored it
	if err != nil || at.Page != "3" || at.Since != "a" {
		t.Fatal(at, err)
	}
	at.Tally.add(5, announcement{total: 25})
	if got := at.Tally.shortfall(); got != "" {
		t.Error(got)
	}
}
