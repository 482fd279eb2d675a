package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/scan"
	"seikan/engine/record/javacompat/jsonpath"
)

// position is the token of the split.
type position struct {
	Page     string `json:"page,omitempty"`     // to request next; "" is the first
	Since    string `json:"since,omitempty"`    // the incremental value of this poll
	Greatest string `json:"greatest,omitempty"` // among its rows so far
	Tally    *tally `json:"tally,omitempty"`    // of the pages before Page
}

// restored returns the position in a token, which may be empty. initial is the first incremental value.
func restored(token []byte, initial string) (position, error) {
	at := position{Since: initial}
	if len(token) > 0 {
		if err := json.Unmarshal(token, &at); err != nil {
			return at, retry.Permanent(err)
		}
	}
	if at.Tally == nil {
		at.Tally = &tally{Resumed: at.Page != ""}
	}
	return at, nil
}

func (s *source) read(ctx context.Context, split plugin.Split, out *scan.Output) error {
	at, err := restored(split.At.Token, s.initial)
	if err != nil {
		return err
	}
	for first := true; ; first = false {
		if err := s.poll(ctx, &at, out, first); err != nil || !s.Unbounded {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(s.interval):
		}
	}
}

// poll reads all pages from a position, and advances it. Only the rows of the first poll can replace those of a target.
func (s *source) poll(ctx context.Context, at *position, out *scan.Output, first bool) error {
	seen := map[[sha256.Size]byte]int{}
	for n := 1; ; n++ {
		page := cmp.Or(at.Page, s.paging.first)
		var response endpoint.Response
		if err := s.policy.Do(ctx, func() (err error) {
			response, err = s.send(ctx, s.request(page, at.Since))
			return err
		}); err != nil {
			return fmt.Errorf("page %d: %w", n, err)
		}
		rows, err := s.parse(response, page, at)
		if err != nil {
			return retry.Permanent(fmt.Errorf("page %d: %w", n, err))
		}
		digest := sha256.Sum256(bytes.Join(rows, nil))
		if len(rows) == 0 {
			digest = sha256.Sum256([]byte(page))
		}
		if seen[digest] > 0 {
			return retry.Permanent(fmt.Errorf("page %d repeats page %d; check the field names in pageing, or mark the last page with its batch_size or total_page_size", n, seen[digest]))
		}
		seen[digest] = n
		if at.Page == "" {
			if err := s.checkComplete(ctx, out.Task, at.Tally, s.doubtOf(response, page, len(rows)), first); err != nil {
				return err
			}
			*at = position{Since: cmp.Or(at.Greatest, at.Since), Tally: &tally{}}
		}
		token := marshal(at)
		if s.paging.kind == byLink && at.Page != "" { // a link may contain a secret, which must not be stored
			token = nil
		}
		if err := out.Emit(s.items(rows, n), token); err != nil || at.Page == "" {
			return err
		}
	}
}

const incomplete = "the API may have more rows than were read"

// checkComplete is called before the last page is delivered. It fails if an incomplete read would replace a target, and otherwise
// reports it.
func (s *source) checkComplete(ctx context.Context, task plugin.Task, t *tally, doubt doubt, first bool) error {
	differ := func(cause, example, remedy string) {
		task.Report(report.Difference{Code: report.ReadIncomplete, Table: s.Readings[0].Schema().Table(),
			Cause: cause, Example: example, Remedy: remedy})
	}
	if t.Least != t.Most && s.paging.numbered() {
		differ("the API's total changed between pages, so rows may be missing or repeated",
			fmt.Sprintf("between %d and %d", t.Least, t.Most), "run the job again, or page by cursor")
	}
	shortfall := t.shortfall()
	intended := s.allowsIncomplete || s.paging.limited()
	advised := shortfall + "; " + s.paging.remedy()
	switch {
	case shortfall == "" && doubt.remedy != "" && !intended:
		differ(incomplete, doubt.reason, doubt.remedy)
	case shortfall == "" && doubt.reason != "":
		s.warnings.Warn(task.Log, doubt.reason, incomplete+": "+doubt.reason)
	case shortfall == "":
	case intended:
		s.warnings.Warn(task.Log, "shortfall", incomplete+": "+advised)
	case first && task.Replaces != nil && task.Replaces(ctx):
		return retry.Permanent(fmt.Errorf("an incomplete read must not replace a target: %s. "+
			"If these rows are all that you want, set allow_incomplete = true", advised))
	default:
		differ(incomplete, shortfall, s.paging.remedy())
	}
	return nil
}

func (s *source) request(page, since string) endpoint.Request {
	r := s.template.with(s.parameter, since, false).with(s.paging.field, page, s.paging.first != "").request()
	if link, err := url.Parse(page); s.paging.kind == byLink && page != "" && err == nil {
		missing := s.template.secretParams()
		maps.DeleteFunc(missing, func(name string, _ []string) bool {
			return s.template.form || link.Query().Has(name) || !endpoint.SameOrigin(link, s.origin)
		})
		r.URL = withParams(page, missing)
	}
	return r
}

// parse returns the rows of a response, and records in at what follows them.
func (s *source) parse(response endpoint.Response, page string, at *position) (rows [][]byte, err error) {
	if response.Body, err = utf8Body(response, s.encoding); err != nil {
		return nil, err
	}
	if s.extractor.json && !s.extractor.lines && response.Status != http.StatusNoContent && len(bytes.TrimSpace(response.Body)) == 0 {
		return nil, errors.New("the response is empty; expected JSON")
	}
	rows, err = s.extractor.rows(response.Body)
	if failure := s.extractor.reportedError(response.Body, len(rows)); failure != nil {
		reported := fmt.Errorf("the response reports an error: %.300s", s.mask(s.request(page, at.Since), failure))
		return nil, errors.Join(reported, err)
	}
	if err != nil {
		return nil, err
	}
	at.Tally.add(len(rows), s.extractor.announced(response.Body, len(rows)))
	counted := rows
	if !s.extractor.json && (s.paging.kind != "" || s.growing != nil) {
		if elements, err := (extractor{json: true, lines: s.extractor.lines}).rows(response.Body); err == nil {
			counted = elements
		}
	}
	for i := 0; s.growing != nil && i < len(counted); i++ {
		value, err := findText(s.growing, counted[i])
		if err != nil || value == "" {
			return nil, fmt.Errorf("row %d has no value for the incremental field %s", i+1, s.growing)
		}
		if greater(value, cmp.Or(at.Greatest, at.Since)) {
			at.Greatest = value
		}
	}
	at.Page, err = s.paging.next(page, response, len(counted))
	return rows, err
}

// doubt says why the last page may not be the last one. It has no remedy if a complete read can end in the same way, and is then
// only a warning.
type doubt struct{ reason, remedy string }

// doubtOf returns the zero doubt if there is none.
func (s *source) doubtOf(response endpoint.Response, page string, rows int) doubt {
	switch p := s.paging; {
	case nextLink(response.Header) != "":
		return doubt{"the last response links to another page", "set pageing.page_type = Link"}
	case rows == 0 && s.extractor.nullMember(response.Body):
		return doubt{reason: "the last response has null in place of its rows"}
	case page != p.first || rows == 0:
	case p.last == 0 && continuationField(response.Body, rows, 1) != "":
		return doubt{"the response has the field " + continuationField(response.Body, rows, 1), "set pageing"}
	case p.size > 0 && p.last == 0:
		return doubt{reason: "the first page is smaller than pageing.batch_size; remove that option to read until a page is empty"}
	case p.path != nil:
		if _, err := p.path.Find(response.Body); errors.Is(err, jsonpath.ErrMissing) {
			return doubt{reason: "the first response has no " + p.path.String()}
		}
	}
	return doubt{}
}

func (s *source) items(rows [][]byte, page int) []scan.Item {
	items := make([]scan.Item, len(rows))
	for i, row := range rows {
		items[i] = (scan.Item{Text: row, Where: fmt.Sprintf("page %d, row %d", page, i+1)})
		if s.extractor.json && !s.sampling {
			items[i].Err = scan.CheckFields(row, s.Readings[0].Schema())
		}
	}
	return items
}
