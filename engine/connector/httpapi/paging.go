package httpapi

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record/javacompat/jsonpath"
	"seikan/engine/record/textvalue"
)

// The values of page_type.
const (
	byNumber = "PageNumber"
	byOffset = "Offset"
	byCursor = "Cursor"
	byLink   = "Link"
)

// paging has the options by which decide finds the page that follows a response.
// A page is a number, an offset, a cursor or a URL. The zero value has one page.
type paging struct {
	kind, field, first string
	last               int64
	size               int
	path               *jsonpath.Path
	header             string // has the cursor in place of path
	obeys              bool   // announcements may lengthen and shorten a read
	polls              bool   // the job is a streaming one
}

func newPaging(opts *option.Values) (p paging, err error) {
	if opts == nil {
		return p, nil
	}
	p.kind = opts.String("page_type")
	switch p.kind {
	case byCursor:
		p.field = opts.String("cursor_field")
		fallthrough
	case byLink:
		if header, isHeader := strings.CutPrefix(opts.String("cursor_response_field"), "header:"); isHeader {
			p.header = strings.TrimSpace(header)
			return p, nil
		}
		p.path, err = parsePath(opts, "cursor_response_field", opts.String("cursor_response_field"))
		return p, err
	case byNumber:
		p.field = "page"
		p.first = "1"
		p.last = opts.Int("total_page_size")
	case byOffset:
		p.field, p.first = "offset", "0"
	}
	p.field = cmp.Or(opts.String("page_field"), p.field)
	p.size = int(opts.Int("batch_size"))
	if opts.Given("start_page_number") {
		p.first = fmt.Sprint(opts.Int("start_page_number"))
	}
	return p, nil
}

// numbered reports whether a page is a place in a list, so that its rows depend on those before it.
func (p paging) numbered() bool { return p.kind == byNumber || p.kind == byOffset }

// limited reports whether the job asks for only some of the pages. Both 0 and 1 may be the start.
func (p paging) limited() bool {
	first, _ := strconv.ParseInt(p.first, 10, 64) // only for numbers and offsets
	return p.last > 0 || first > 1
}

// remedy says how to get the rows that a read has missed.
func (p paging) remedy() *advice.Message {
	switch {
	case p.kind == "":
		return advice.Set("pageing", "")
	case p.limited():
		return advice.New("remove start_page_number and total_page_size from pageing to read all pages")
	case p.size > 0 && !p.obeys:
		return advice.New("remove pageing.batch_size to read until a page is empty, or run the job again if the API has failed")
	}
	return advice.New("check the fields and the first page in pageing, or run the job again if the API has failed")
}

// cursorPlace returns cursor_response_field, or "" if there is none.
func (p paging) cursorPlace() string {
	switch {
	case p.header != "":
		return "header:" + p.header
	case p.path != nil:
		return p.path.String()
	}
	return ""
}

// locate sets the facts that say where the page after a response is. origin is that of the job's URL.
func (p paging) locate(f *facts, response endpoint.Response, origin *url.URL) (err error) {
	switch {
	case p.header != "":
		f.follows = response.Header.Get(p.header)
		f.noCursor = response.Header.Values(p.header) == nil
	case p.path != nil && len(response.Body) > 0:
		_, missing := p.path.Find(response.Body)
		f.noCursor = errors.Is(missing, jsonpath.ErrMissing)
		f.follows, err = findText(p.path, response.Body)
	case p.kind == byLink:
		f.follows = nextLink(response.Header)
	}
	if p.kind != byLink || err != nil {
		return err
	}
	if f.follows != "" {
		u, err := response.URL.Parse(f.follows)
		if err != nil {
			return advice.Errorf("the link to the next page is invalid")
		}
		u.User = nil
		f.follows = u.String()
	}
	if u, err := response.URL.Parse(f.next); err == nil && p.cursorPlace() == "" && isLink(f.next) && endpoint.SameOrigin(u, origin) {
		u.User = nil
		f.found = u.String()
	}
	return nil
}

var nextRelation = lazyregexp.New(`(?i)<([^>]*)>[^<]*;\s*rel\s*=\s*(?:"(?:[^"]* )?next[ "]|next\s*(?:[;,]|$))`)

func nextLink(header http.Header) string {
	if m := nextRelation.FindStringSubmatch(strings.Join(header.Values("Link"), ",")); m != nil {
		return m[1]
	}
	return ""
}

// greater compares the values of an incremental field as numbers, else as instants, else as text.
func greater(a, b string) bool {
	if x, ok := textvalue.ParseDecimal([]byte(a), 38, 9); ok {
		if y, ok := textvalue.ParseDecimal([]byte(b), 38, 9); ok {
			return x.Greater(y)
		}
	}
	if x, ok := textvalue.ParseInstant([]byte(a)); ok {
		if y, ok := textvalue.ParseInstant([]byte(b)); ok {
			return x.Micros() > y.Micros()
		}
	}
	return a > b
}
