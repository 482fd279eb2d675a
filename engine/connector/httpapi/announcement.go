package httpapi

import (
	"bytes"
	"cmp"
	"errors"
	"math"
	"net/http"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/endpoint"
)

// announcement is what one response says about the other pages. The zero value says nothing.
type announcement struct {
	total int64 // rows of all pages; 0 if it names none
	exact bool  // total is known to count rows, and not to be capped
	pages int64 // number of all pages; 0 if it names none
	more  *bool // whether another page follows; nil if it does not say
	// next is a link or a cursor in the body, in the field nextField. link is the one in the Link header.
	next, nextField, link string
}

var (
	totalName = lazyregexp.New(`(?i)^(total_?(count|items|elements|entries|records|results)|@odata\.count)$`)
	pagesName = lazyregexp.New(`(?i)^(total_?pages|last_?page)$`)
	moreName  = lazyregexp.New(`(?i)^(has_?(more|next(_?page)?)|more_records)$`)
	lastName  = lazyregexp.New(`(?i)^is_?last(_?page)?$`)
	nextName  = lazyregexp.New(`(?i)(^|\.)next(_?(page|records|cursor|link|token|url))*$`)
	grouped   = lazyregexp.New(`^\d{1,3}(,\d{3})+$`)
	// amountName matches the fields beside which a total is money, as in an invoice with its lines.
	amountName = lazyregexp.New(`(?i)^(currency(_?code)?|sub_?total|tax|discount|shipping)$`)
	// pagingName matches the objects that describe a page. In others, a total is more likely an amount.
	pagingName = lazyregexp.New(`(?i)^_?((response_?)?meta(_?data)?|pagination|paging|page(_?info)?|info|links)$`)
)

// announcementDepth is how many levels of objects are searched. GraphQL nests its pageInfo deeply.
const announcementDepth = 5

// announced returns what a response says by fields and headers with the usual names.
func (e extractor) announced(response endpoint.Response, rows int) announcement {
	a := announcement{link: nextLink(response.Header)}
	if e.lines {
		return a
	}
	a.total = countIn(response.Header, "X-Total-Count", "X-Total", "X-WP-Total")
	a.pages = countIn(response.Header, "X-Total-Pages", "X-WP-TotalPages")
	e.readAnnouncement(response.Body, announcementDepth, &a)
	if !e.takesWholeList(response.Body, rows) {
		a.total = 0
		a.pages = 0
	}
	if a.total <= int64(rows) { // it may count only this page, or the pages
		a.total = 0
	}
	return a
}

func countIn(header http.Header, names ...string) (count int64) {
	for _, name := range names {
		n, _ := parseTotal([]byte(header.Get(name))) // 0 if the header is missing
		count = cmp.Or(count, n)
	}
	return count
}

func (e extractor) readAnnouncement(object []byte, depth int, a *announcement) {
	var total int64 // of a field that is called just that
	hasAmounts := false
	hasPath := e.content != nil || e.fields != nil
	members(object, func(name string, value []byte) {
		switch {
		case amountName.MatchString(name):
			hasAmounts = true
		case strings.EqualFold(name, "total") && !e.selects(name):
			total, _ = parseTotal(value) // 0 for an amount with a fraction
		case totalName.MatchString(name) && !e.selects(name):
			count, _ := parseTotal(value) // 0 for null
			a.total = cmp.Or(count, a.total)
		case pagesName.MatchString(name) && !e.selects(name):
			a.pages, _ = parseTotal(value) // 0 for a link
		case moreName.MatchString(name):
			a.more = parseFlag(value)
		case lastName.MatchString(name):
			if last := parseFlag(value); last != nil {
				a.more = new(!*last)
			}
		case nextName.MatchString(name) && !e.selects(name):
			if next := parseNext(value); next != "" && !isLink(a.next) {
				a.next, a.nextField = next, name
			}
		case depth > 0 && e.mayAnnounce(name, hasPath):
			e.readAnnouncement(value, depth-1, a)
		}
	})
	if !hasAmounts {
		a.total = cmp.Or(a.total, total)
	}
}

// parseTotal reads a number of rows: 25, "25", 25.0, 2.5e1, "1,250", or {"value":25} as search engines send it. One with a
// fraction is an amount.
func parseTotal(value []byte) (total int64, ok bool) {
	members(value, func(name string, inner []byte) {
		if name == "value" || name == "count" {
			value = inner
		}
	})
	text := strings.Trim(string(value), `" +`) // "1000+" is a lower bound
	if grouped.MatchString(text) {
		text = strings.ReplaceAll(text, ",", "")
	}
	n, err := strconv.ParseFloat(text, 64)
	if err != nil || n != math.Trunc(n) || n < 0 || n > 1<<53 {
		return 0, false
	}
	return int64(n), true
}

// parseFlag reads true, false, 1 or 0, also in quotes. It returns nil for any other value.
func parseFlag(value []byte) *bool {
	flag, err := strconv.ParseBool(unquoted(value))
	if err != nil {
		return nil
	}
	return &flag
}

// parseNext reads a link, a cursor or a page number, also as {"href":…}. It returns "" for the ways to say that there is none.
func parseNext(value []byte) string {
	members(value, func(name string, inner []byte) {
		if name == "href" || name == "link" || name == "url" {
			value = inner
		}
	})
	if text := unquoted(value); !blank.Match(value) && text != "0" && text != "-1" {
		return text
	}
	return ""
}

var linkStart = lazyregexp.New(`^(https?://|/.*\?|\?)`)

// isLink tells a URL from a cursor, which may begin with a slash if it is Base64.
func isLink(next string) bool { return linkStart.MatchString(next) }

// takesWholeList reports whether the rows before any filter are all elements of a list, so that a total can refer to them.
func (e extractor) takesWholeList(body []byte, rows int) bool {
	path := cmp.Or(e.unfiltered(), e.list())
	switch {
	case path == nil:
		return e.json && bytes.HasPrefix(bytes.TrimSpace(body), []byte("["))
	case path.Selective():
		return false
	case rows != 1:
		return true
	}
	value, err := path.Find(body)
	return err == nil && value[0] == '['
}

// pageFields are the options that correct what is recognized in a response.
type pageFields struct{ total, more, next field }

// correct replaces the parts of an announcement for which the job names a field, or none. first says that the response is the
// first one and has rows, so that it must have a total.
func (f pageFields) correct(a announcement, response endpoint.Response, first bool) (announcement, error) {
	if f.total.given() {
		value := f.total.in(response)
		a.total, a.exact = parseTotal(value)
		a.pages = 0
		if f.total.named() && !a.exact && first {
			return a, advice.Errorf("total_field: the response has no number of rows at %s", advice.Plain(f.total.text))
		}
	}
	if f.more.given() {
		value := f.more.in(response)
		a.more = parseFlag(value)
		if a.more == nil && value != nil && string(value) != "null" {
			return a, errors.New("has_more_field: the value at " + f.more.text + " is neither true nor false")
		}
	}
	if f.next.given() {
		a.next, a.nextField = parseNext(f.next.in(response)), f.next.text
		a.link = ""
	}
	return a, nil
}

// mayAnnounce reports whether a member may contain an announcement.
func (e extractor) mayAnnounce(name string, hasPath bool) bool {
	return pagingName.MatchString(name) || e.selects(name) || (!hasPath && resultsName.MatchString(name))
}
