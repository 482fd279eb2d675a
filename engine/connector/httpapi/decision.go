package httpapi

import (
	"cmp"
	"fmt"
	"strconv"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
)

// facts are all that the decision about a page depends on.
type facts struct {
	announcement
	page string // that was requested
	rows int    // before the job's filter
	// failure is what the response reports as an error, or "".
	failure string
	// follows is the cursor or URL where the job's paging expects it. found is a URL of the same origin elsewhere in the body.
	follows, found string
	// unusable says why the response is no new page: the API refuses its number, or it repeats an earlier one.
	unusable error
	overlaps bool // its first row is also in the preceding page
	null     bool // it has null in place of its rows
	noCursor bool // it lacks cursor_response_field
}

// tally sums up the pages so far. It is part of the position.
type tally struct {
	Rows   int64 `json:"rows,omitempty"`
	Pages  int64 `json:"pages,omitempty"`  // that have rows
	Widest int64 `json:"widest,omitempty"` // the most rows in a page
	Empty  int   `json:"empty,omitempty"`  // pages since the last one with rows
	// Least and Most are the extremes of the announced totals, which change if the data does. They are 0 if there was none.
	Least int64 `json:"least,omitempty"`
	Most  int64 `json:"most,omitempty"`
	Exact bool  `json:"exact,omitempty"` // see announcement.exact
	// Moved indicates that the totals are not the numbers of remaining rows, which fall by the rows of each page.
	Moved bool `json:"moved,omitempty"`
	More  bool `json:"more,omitempty"` // according to the newest page that says whether another one follows
	// Extended indicates that the next page is requested only because a response has announced it.
	Extended bool `json:"extended,omitempty"`
	Overlaps bool `json:"overlaps,omitempty"` // an offset has led to a row for the second time
	// Resumed indicates that Rows lacks the pages before a position of release 0.2.0.
	Resumed bool `json:"resumed,omitempty"`
}

// decision is what follows from a page.
type decision struct {
	tally tally  // with the page
	next  string // the page to request; "" ends the read
	pause bool   // a feed has caught up, so next is requested after the poll interval
	skip  bool   // the rows of the page must not be delivered
	// findings are how the read differs from what the API has said. Only the last page has them.
	findings []finding
}

// finding is a difference between a read and what the API has said about it.
type finding struct {
	report.Difference
	weight weight
}

type weight int

const (
	possible weight = iota // a complete read can end in the same way, so it is only a warning
	probable               // rows seem to be missing
	certain                // rows are missing, so the read must not replace a target
	unsteady               // the pages do not fit together, even if the job wants only some
)

const (
	// maxEmptyNumbers ends a read of empty pages that are requested only because each announces more.
	maxEmptyNumbers = 10
	// maxEmptyCursors fails a batch read of empty pages that do not say whether more follow. A filtered scan may have many.
	maxEmptyCursors = 1000
)

// decide returns what follows from a page, given the tally of those before it. An error fails the read.
func (p paging) decide(before tally, f facts) (d decision, err error) {
	switch {
	case before.complete() && ((f.failure != "" && f.rows == 0) || f.unusable != nil): // the API refuses the page after its last
		return decision{tally: before, skip: true}, nil
	case f.failure != "":
		return d, advice.Errorf("the response reports an error: %s; if that is no error, %s",
			advice.Value(f.failure), advice.Set("success_field", ""))
	case f.unusable != nil && before.Extended && p.mayOvershoot(before): // the announcement may have been wrong
		return decision{tally: before, skip: true, findings: p.reconcile(before, f)}, nil
	case f.unusable != nil:
		return d, f.unusable
	}
	d.tally = p.count(before, f)
	t := &d.tally
	belowTotal := f.rows > 0 && p.belowTotal(*t)
	saysMore := f.more != nil && *f.more
	saysEnd := p.obeys && f.more != nil && !*f.more && !belowTotal
	d.next = p.following(f)
	switch {
	case d.next != "" && (p.last > 0 || !p.obeys):
	case d.next != "" && p.polls && !p.numbered(): // to start again would repeat the rows of a feed
		d.pause = saysEnd
	case saysEnd:
		d.next = ""
	case d.next != "" && t.Empty >= maxEmptyCursors && !saysMore:
		return d, advice.Errorf("%d pages in a row are empty, but each names another; %s to the field that marks the end",
			advice.Plain(t.Empty), advice.Set("has_more_field", ""))
	case d.next == "" && p.obeys && p.last == 0:
		namesNext := f.found != "" || (f.rows > 0 && cmp.Or(f.link, f.next) != "")
		announcesMore := saysMore || belowTotal || namesNext || p.belowLastPage(f)
		if announcesMore && t.Empty < maxEmptyNumbers {
			d.next = p.beyond(f)
		}
		t.Extended = d.next != ""
	}
	if d.next == "" {
		d.findings = p.reconcile(*t, f)
	}
	return d, nil
}

// mayOvershoot reports whether the page after those of a tally may be beyond the last. Some APIs put a link into every page.
func (p paging) mayOvershoot(t tally) bool { return p.numbered() || (t.Extended && t.Empty > 0) }

// count adds a page to a tally.
func (p paging) count(t tally, f facts) tally {
	if f.total > 0 {
		t.Moved = t.Moved || (t.Most > 0 && f.total != t.Most-t.Rows)
		t.Least = min(cmp.Or(t.Least, f.total), f.total)
		t.Most = max(t.Most, f.total)
		t.Exact = f.exact
	}
	if f.more != nil {
		t.More = *f.more
	} else if f.pages > 0 {
		t.More = p.belowLastPage(f)
	}
	t.Overlaps = t.Overlaps || (f.overlaps && t.Extended && p.kind == byOffset)
	t.Extended = false
	t.Rows += int64(f.rows)
	t.Widest = max(t.Widest, int64(f.rows))
	t.Empty++
	if f.rows > 0 {
		t.Pages++
		t.Empty = 0
	}
	return t
}

// following returns the next page by the job's options alone, or "".
func (p paging) following(f facts) string {
	number, _ := strconv.ParseInt(f.page, 10, 64) // only for numbers and offsets
	switch {
	case f.follows == f.page && f.rows == 0: // a feed that has caught up returns its cursor again
		return ""
	case !p.numbered():
		return f.follows
	case p.last > 0 && number >= p.last, p.last == 0 && f.rows < max(p.size, 1):
		return ""
	}
	return p.beyond(f)
}

// beyond returns the page after one that seems to be the last, or "" if there is no way to request it.
func (p paging) beyond(f facts) string {
	number, _ := strconv.ParseInt(f.page, 10, 64) // only for numbers and offsets
	switch {
	case p.kind == byNumber:
		return fmt.Sprint(number + 1)
	case p.kind == byOffset && f.rows > 0: // a greater step would skip rows if the API limits the size of pages
		return fmt.Sprint(number + int64(f.rows))
	case p.kind == byLink && f.found != f.page:
		return f.found
	}
	return ""
}

// belowTotal reports whether the total includes rows after those of a tally.
func (p paging) belowTotal(t tally) bool {
	skipped, _ := strconv.ParseInt(p.first, 10, 64) // only for numbers and offsets
	if p.kind != byOffset || !p.limited() {
		skipped = 0
	}
	unknownStart := t.Resumed || (p.kind == byNumber && p.limited())
	return !unknownStart && skipped+t.Rows < t.Least
}

// belowLastPage reports whether the announced number of pages includes one after this.
func (p paging) belowLastPage(f facts) bool {
	number, _ := strconv.ParseInt(f.page, 10, 64) // only for numbers and offsets
	if p.first == "0" {
		number++
	}
	return p.kind == byNumber && number < f.pages
}

const incomplete = "the API may have more rows than were read"

// reconcile compares a read that ends at a page with what the API has said.
func (p paging) reconcile(t tally, last facts) (all []finding) {
	add := func(w weight, code report.Code, cause, example string, remedy *advice.Message) {
		all = append(all, finding{report.Difference{Code: code, Cause: cause, Example: example}.Advise("%s", remedy), w})
	}
	orOtherTotal := func(remedy *advice.Message) *advice.Message {
		return advice.New("%s; %s", remedy, advice.New("if the total means something else, %s", advice.Set("total_field", "none")))
	}
	countsDown := !t.Moved && !p.numbered()
	switch {
	case t.Least != t.Most && !countsDown:
		add(unsteady, report.ReadIncomplete, "the API's total changed between pages, so rows may be missing or repeated",
			fmt.Sprintf("between %d and %d", t.Least, t.Most), orOtherTotal(advice.New("run the job again while the data does not change")))
	case t.exceedsTotal():
		add(unsteady, report.ReadIncomplete, "more rows were read than the API's total, so rows may be repeated or missing",
			fmt.Sprintf("the API announces a total of %d rows, but %d were read", t.Most, t.Rows),
			orOtherTotal(advice.New("request the rows in a unique order, or give the target a key")))
	case t.Overlaps:
		add(unsteady, report.RowsExtra, "the page after a short one repeats rows, because the API's offsets count rows that it hides", "",
			advice.New("page by number, cursor or link, or give the target a key"))
	}
	saysEnd := last.more != nil && !*last.more
	hasOpenLink := last.found != "" && !saysEnd
	switch {
	case !t.Resumed && t.Rows < t.Least:
		add(certain, report.ReadIncomplete, incomplete,
			fmt.Sprintf("the API announces a total of %d rows, but %d were read", t.Least, t.Rows), orOtherTotal(p.remedy()))
	case t.More:
		add(certain, report.ReadIncomplete, incomplete,
			"the API announces another page (by has_more or its number of pages), but the read has ended", p.remedy())
	case hasOpenLink && t.complete():
	case hasOpenLink && last.found == last.page && last.rows > 0:
		add(certain, report.ReadIncomplete, incomplete, "the field "+last.nextField+" of a page with rows links to that same page",
			advice.New("run the job again if the API has failed, or page by number, offset or cursor"))
	case hasOpenLink && t.Empty >= maxEmptyNumbers:
		add(probable, report.ReadIncomplete, incomplete, fmt.Sprintf("%d pages in a row are empty, but each links to another", t.Empty),
			advice.New("to follow more of them, %s to the link; if there are no more rows, %s",
				advice.Set("pageing.cursor_response_field", ""), advice.Set("allow_incomplete", "true")))
	default:
		if w, reason, remedy := p.doubt(last); reason != "" {
			add(w, report.ReadIncomplete, incomplete, reason, remedy)
		}
	}
	return all
}

// usualCap divides the limits at which APIs stop counting.
const usualCap = 100

// complete reports whether the rows so far are all that the API has announced.
func (t tally) complete() bool {
	countsRows := t.Exact || (t.Most%usualCap != 0 && t.Most != t.Pages)
	steady := t.Least == t.Most && !t.Resumed && !t.Overlaps
	return t.Most > 0 && t.Rows == t.Most && countsRows && steady && !t.More
}

// exceedsTotal reports whether more rows were read than a total that counts them all.
func (t tally) exceedsTotal() bool {
	countsOnePage := t.Most <= t.Widest
	countsPages := t.Most >= t.Pages-1 && t.Most <= t.Pages+1
	countsRows := t.Exact || (!countsOnePage && !countsPages && t.Most%usualCap != 0)
	return t.Most > 0 && t.Rows > t.Most && countsRows
}

// doubt says why the last page may not be the last one, although no total or flag says so. reason is "" if there is no doubt.
func (p paging) doubt(last facts) (w weight, reason string, remedy *advice.Message) {
	otherNext := advice.New("if it leads to no further rows, %s", advice.Set("next_field", "none"))
	none := &advice.Message{}
	isFirst := last.page == p.first && last.rows > 0
	switch {
	case last.more != nil && !*last.more:
	case last.link != "" && p.kind != byLink:
		return probable, "the last response links to another page",
			advice.New("%s; %s", advice.Set("pageing.page_type", "Link"), otherNext)
	case last.next != "" && last.rows > 0 && (p.cursorPlace() == "" || last.noCursor):
		return probable, "the last response has the field " + last.nextField,
			advice.New("%s; %s", advice.New("set pageing with page_type = Link or Cursor, and with that field as cursor_response_field").
				For(advice.Copy, "use --set pageing.page_type=Link or Cursor, and --set pageing.cursor_response_field=FIELD"), otherNext)
	case last.rows == 0 && last.null:
		return possible, "the last response has null in place of its rows", none
	case p.kind == "" && last.pages > 1:
		return probable, fmt.Sprintf("the API announces %d pages", last.pages), p.remedy()
	case isFirst && p.size > 0 && p.last == 0:
		return possible, "the first page is smaller than pageing.batch_size",
			advice.New("remove that option to read until a page is empty")
	case isFirst && last.noCursor:
		return possible, "the first response has no " + p.cursorPlace(), none
	}
	return possible, "", none
}
