//go:build connectors

package httpapi

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// sourceOf returns a source with some options, which sends no request.
func sourceOf(t *testing.T, job plugin.Job, options string) *source {
	block, err := conf.Parse("job.conf", []byte(`url = "https://api.example.com/v1", `+ids+options), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	factory, _ := plugin.FindSource("Http")
	opts, problems := factory.Spec.Parse(block)
	s, err := factory.New(t.Context(), job, opts)
	if err = cmp.Or(problems.Err(), err); err != nil {
		t.Fatal(err)
	}
	return s.(*source)
}

// decisions returns the pages that a source asks for after each response, and then its findings or its error. A response may
// begin with a header and "|". In it, #N stands for a list of N rows. The job is restored before each page.
func decisions(t *testing.T, s *source, token []byte, responses ...string) string {
	var out []string
	for _, text := range responses {
		at, err := restored(token, "")
		if err != nil {
			t.Fatal(err)
		}
		response := endpoint.Response{Status: http.StatusOK, URL: s.origin, Header: http.Header{}}
		if header, body, found := strings.Cut(text, "|"); found {
			name, value, _ := strings.Cut(header, ": ")
			response.Header.Set(name, value)
			text = body
		}
		response.Body = []byte(regexp.MustCompile(`#\d+`).ReplaceAllStringFunc(text, func(list string) string {
			n, _ := strconv.Atoi(list[1:])
			return "[" + strings.TrimSuffix(strings.Repeat("{},", n), ",") + "]"
		}))
		p, err := s.extractor.page(response.Body, at.Page == "")
		f := facts{page: cmp.Or(at.Page, s.paging.first), failure: string(s.failure(response, len(p.sent)))}
		err = cmp.Or(err, s.observe(&f, response, p, &at))
		d, failed := s.paging.decide(*at.Tally, f)
		if err = cmp.Or(err, failed); err != nil {
			return strings.Join(append(out, "fails: "+err.Error()), " ")
		}
		if d.pause {
			out = append(out, "pause")
		}
		out = append(out, cmp.Or(strings.TrimPrefix(d.next, "https://api.example.com"), "end"))
		for _, f := range d.findings {
			out = append(out, []string{"possible", "probable", "certain", "unsteady"}[f.weight]+": "+f.Example)
		}
		token = marshal(position{Page: d.next, Tally: &d.tally})
	}
	return strings.Join(out, " ")
}

func TestDecisions(t *testing.T) {
	const (
		data    = `content_field = "$.d", `
		numbers = data + "pageing { batch_size = 2 }, "
		cursors = data + `pageing { page_type = Cursor, cursor_response_field = "$.c" }, `
		links   = data + "pageing { page_type = Link }, "
	)
	for _, c := range []struct{ name, options, responses, want string }{ // responses are separated by semicolons and a space
		{"complete", numbers, `{"total":3,"d":#2}; {"total":3,"d":#1}`, "2 end"},
		{"a short page with has_more", numbers, `{"has_more":true,"d":#1}; {"has_more":false,"d":#2}`, "2 end"},
		{"a short page below the total", numbers, `{"total":3,"d":#1}; {"total":3,"d":#2}; {"total":3,"d":#0}`, "2 3 end"},
		{"a short page with a link", numbers, `{"links":{"next":"/v1?page=2"},"d":#1}; {"links":{"next":null},"d":#1}`, "2 end"},
		{"a short page with a Link header", numbers, `Link: </2>;rel=next|{"d":#1}; {"d":#1}`, "2 end"},
		{"a short page before the last", numbers, `{"totalPages":2,"d":#1}; {"totalPages":2,"d":#1}`, "2 end"},
		{"pages from 0", data + "pageing { batch_size = 2, start_page_number = 0 }", `{"totalPages":2,"d":#2}; {"totalPages":2,"d":#1}`, "1 end"},
		{"an empty page with has_more", numbers, `{"has_more":true,"d":#0}; {"isLast":true,"d":#1}`, "2 end"},
		{"has_more without end", numbers, strings.Repeat(`{"has_more":true,"d":#0}; `, 9) + `{"has_more":true,"d":#0}`, ".* 10 end certain: .*"},
		{"a link without end", numbers, `{"next":2,"d":#1}; {"next":3,"d":#0}`, "2 end"},
		{"a short offset", data + "pageing { page_type = Offset, batch_size = 5 }", `{"total":3,"d":#2}; {"total":3,"d":#1}`, "2 end"},
		{"has_more contradicts the total", numbers, `{"total":3,"has_more":false,"d":#2}; {"total":3,"has_more":false,"d":#1}`, "2 end"},
		{"a total in a header", "pageing {}", `X-Total-Count: 3|#2; #0`, "2 end certain: .*total of 3 rows, but 2 were read"},
		{"an empty page says 0", numbers, `{"total":5,"d":#2}; {"total":0,"d":#0}`, "2 end certain: .*total of 5 rows, but 2.*"},
		{"no rows at all", data, `{"total":1,"d":#0}`, "end certain: .*total of 1 rows, but 0.*"},
		{"a list of one", data, `{"totalCount":"2","d":#1}`, "end certain: .*total of 2 .*"},
		{"a total beside the list", `content_field = "$.r.d"`, `{"r":{"total":2.5e1,"d":#2}}`, "end certain: .*total of 25 .*"},
		{"a total in the metadata", data, `{"meta":{"pagination":{"total":"1,250"}},"d":#2}`, "end certain: .*total of 1250 .*"},
		{"a total in an object", data, `{"total":{"value":7,"relation":"eq"},"meta":{"total":null},"d":#2}`, "end certain: .*total of 7 .*"},
		{"the more specific total", data, `{"total_count":2,"total":90,"d":#2}`, "end"},
		{"GraphQL", `content_field = "$.a.b.c.d"`, `{"a":{"b":{"c":{"d":#1,"pageInfo":{"hasNextPage":true}}}}}`, "end certain: .*another page.*"},
		{"has_more before a silent page", cursors, `{"has_more":true,"c":"a","d":#2}; {"d":#0}`, "a end certain: .*another page.*"},
		{"a total that falls", numbers, `{"total":4,"d":#2}; {"total":3,"d":#1}`, "2 end unsteady: between 3 and 4"},
		{"a total that grows", cursors, `{"total":3,"c":"a","d":#2}; {"total":9,"d":#1}`, "a end unsteady: between 3 and 9"},
		{"a total of the remaining rows", cursors, `{"total":5,"c":"a","d":#2}; {"total":3,"c":"b","d":#2}; {"total":1,"d":#1}`, "a b end"},
		{"more rows than the total", numbers, `{"total":7,"d":#4}; {"total":7,"d":#4}; {"d":#0}`, "2 3 end unsteady: .*7 rows, but 8.*"},
		{"a capped total", numbers, `{"total":100,"d":#60}; {"total":100,"d":#60}; {"total":100,"d":#1}`, "2 3 end"},
		{"a total of pages", numbers, `{"total":3,"d":#2}; {"total":3,"d":#2}; {"total":3,"d":#1}`, "2 3 end"},
		{"a total of this page", numbers, `{"total":2,"d":#2}; {"total":1,"d":#1}`, "2 end"},
		{"a total that is the page size", numbers, `{"total":9,"d":#9}; {"total":9,"d":#1}`, "2 end"},
		{"an amount", data, `{"price":{"total":30},"total":9.5,"d":#2}`, "end"},
		{"an invoice", data, `{"total":30,"currency":"EUR","d":#2}`, "end"},
		{"the fields of rows", data, `{"d":[{"total":30,"success":false,"has_more":true}]}`, "end"},
		{"the total of a single row", data, `{"d":{"total":30}}`, "end"},
		{"the response is the row", "", `X-Total-Count: 9|{"total":30,"success":false}`, "end"},
		{"a filter", `content_field = "$.d[?(@.a)]"`, `{"total":3,"d":[{"a":1},{"a":2},{}]}`, "end"},
		{"a filter and a total", `content_field = "$.d[?(@.a)]"`, `{"total":3,"d":#2}`, "end certain.*"},
		{"a filter and a link", `content_field = "$.d[?(@.a)]", pageing { page_type = Link }`, `{"next":"?p=2","d":#1}`, `/v1\?p=2`},
		{"a filter of fields", `json_field { id = "$.d[?(@.a)].id" }, pageing {}`, `{"d":#2}; {"d":#0}`, "2 end"},
		{"a filter that finds the list", `content_field = "$.d[?(@.e)].e[*]", pageing { page_type = Offset }`,
			`{"d":[{"e":#3},{}]}; {"d":[{"e":#0},{}]}`, "3 end"},
		{"null after the last page", numbers, `{"d":#2}; {"d":null}`, "2 end possible: .*null.*"},
		{"null before the total", numbers, `{"total":5,"d":#2}; {"d":null}`, "2 end certain.*"},
		{"lists in a list", `content_field = "$.d[*].e[*]"`, `{"total":3,"d":[{"e":#2},{"e":#0},{"e":#0}]}`, "end"},
		{"a number of pages", data + "pageing { total_page_size = 2 }", `{"has_more":false,"d":#0}; {"has_more":true,"d":#1}`, "2 end certain.*"},
		{"a later first page", data + "pageing { start_page_number = 3, batch_size = 2 }", `{"total":5,"d":#1}`, "end certain.*"},
		{"a feed", cursors, `{"has_more":true,"c":"a","d":#0}; {"has_more":false,"c":"b","d":#1}`, "a end"},
		{"a link in the body", links, `{"@odata.nextLink":"?p=2","d":#1}; {"_links":{"next":{"href":"/v1?p=3"}},"d":#1}; {"next":"?p=4","d":#0}`,
			`/v1\?p=2 /v1\?p=3 /v1\?p=4`},
		{"null with a link", links, `{"next":"?p=2","d":#1}; {"next":"?p=3","d":null}; {"next":"?p=3","d":#0}`, `/v1\?p=2 /v1\?p=3 end`},
		{"a link to its own page", links, `{"next":"?p=2","d":#1}; {"next":"?p=2","d":#2}`, `/v1\?p=2 end certain: .*same page`},
		{"such a link after the total", links, `{"total":3,"next":"?p=2","d":#1}; {"next":"?p=2","d":#2}`, `/v1\?p=2 end`},
		{"a bare null", numbers, `{"d":#2}; null`, "2 end possible: .*null.*"},
		{"a bare null after a cursor", cursors, `{"c":"a","d":#2}; null`, "a end possible: .*null.*"},
		{"a bare null at the start", numbers, `null`, "fails: .*"},
		{"a link to another origin", links, `{"next":"https://other.example.com/?p=2","d":#1}`, "end probable: .*the field next"},
		{"a link of the row", "pageing { page_type = Link }", `{"next":"?post=2"}`, "end probable: .*"},
		{"a link without paging", data, `Link: </2>;rel=next|{"d":#1}`, "end probable: .*links to another page"},
		{"a failure after the total", numbers, `{"total":4,"d":#2}; {"total":4,"d":#2}; {"success":false,"d":#0}`, "2 3 end"},
		{"a failure before the total", numbers, `{"total":4,"d":#2}; {"success":false,"d":#0}`, "2 fails: .*"},
		{"a failure after a cap", numbers, `{"total":100,"d":#50}; {"total":100,"d":#50}; {"success":false,"d":#0}`, "2 3 fails: .*"},
		{"Salesforce", data, `{"done":false,"nextRecordsUrl":"/query/01g-2","d":#2}`, "end probable: .*nextRecordsUrl"},
		{"Zoho", numbers, `{"info":{"more_records":true},"d":#1}; {"info":{"more_records":false},"d":#2}`, "2 end"},
		{"a named total", numbers + "total_field = n", `{"n":2,"total":9,"d":#3}; {"d":#0}`, "2 end unsteady: .*2 rows, but 3.*"},
		{"a named header", numbers + `total_field = "header:Rows"`, `Rows: 2|{"d":#1}; {"d":#1}`, "2 end"},
		{"a wrong name", data + "total_field = n", `{"d":#1}`, "fails: total_field: .* at n"},
		{"a named flag", numbers + `has_more_field = "$.p.go"`, `{"p":{"go":1},"d":#1}; {"p":{"go":0},"d":#2}`, "2 end"},
		{"no flag", data + "has_more_field = go", `{"go":"maybe","d":#1}`, "fails: has_more_field.*"},
		{"a named link", links + "next_field = go", `{"go":"?p=2","d":#1}; {"next":"?p=3","d":#1}`, `/v1\?p=2 end`},
		{"a named success", numbers + "success_field = code, success_value = 0", `{"code":0,"d":#2}; {"code":7,"d":#0}`, "2 fails: .*code is not 0.*"},
		{"no recognition", data + "total_field = none, has_more_field = none, next_field = none, success_field = none",
			`Link: </2>;rel=next|{"total":9,"has_more":true,"next":"a","success":false,"d":#2}`, "end"},
	} {
		got := decisions(t, sourceOf(t, plugin.Job{}, c.options), nil, strings.Split(c.responses, "; ")...)
		if !regexp.MustCompile("^" + c.want + "$").MatchString(got) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}

	check := func(job plugin.Job, options, token, response, want string) {
		t.Helper()
		if got := decisions(t, sourceOf(t, job, options), []byte(token), response); !strings.HasPrefix(got+".", want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	check(plugin.Job{Streaming: true}, cursors, "", `{"has_more":false,"c":"b","d":#1}`, "pause b.")
	check(plugin.Job{OldestRelease: "0.2.0"}, numbers, "", `{"has_more":true,"d":#1}`, "end certain")
	check(plugin.Job{}, numbers, `{"page":"3","since":"a"}`, `{"total":25,"d":#1}`, "end.") // as release 0.2.0 has stored it
	check(plugin.Job{}, links, `{"page":"a","tally":{"empty":9}}`, `{"next":"?p=2","d":#0}`, "end probable: 10 pages")
	check(plugin.Job{}, cursors, `{"page":"a","tally":{"empty":999}}`, `{"c":"b","d":#0}`, "fails: 1000 pages in a row are empty")
}

func TestTheRemedyOfAnIncompleteRead(t *testing.T) {
	const first, second = `{"total":2.0,"data":[{"id":1}]}`, `{"total":2.0,"data":[{"id":2}]}`
	read := func(want int, paging string, script ...string) []report.Difference {
		text := fmt.Sprintf(`url = %q, content_field = "$.data", %s %s`, scripted(t, script...), ids, paging)
		block, err := conf.Parse("job.conf", []byte(text), conf.Options{})
		if err != nil {
			t.Fatal(err)
		}
		factory, _ := plugin.FindSource("Http")
		opts, _ := factory.Spec.Parse(block)
		source, err := factory.New(t.Context(), plugin.Job{}, opts)
		if err != nil {
			t.Fatal(err)
		}
		task, rows := plugintest.Task(t, 1), 0
		err = plugin.ReadAll(t.Context(), source, task, func(b *record.Batch) error {
			rows += b.Rows()
			return nil
		})
		if err != nil || rows != want {
			t.Fatal(rows, err)
		}
		return task.Differences.List()
	}
	reporttest.Remedy(t, report.ReadIncomplete, read(1, "", "GET", first), func(report.Difference) []report.Difference {
		return read(2, "pageing {}", "page=1", first, "page=2", second, "page=3", `{"total":2.0,"data":[]}`)
	})
	const two = `{"total":3,"data":[{"id":1},{"id":2}]}`
	if found := read(3, "pageing {}", "page=1", two, "page=2", `{"total":3,"data":[{"id":3}]}`, "page=3", `{"data":null}`); len(found) > 0 {
		t.Errorf("null after the last page: %v", found)
	}
}
