package infer

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/header"
)

// Header says where the columns of a file are.
type Header struct {
	Names    []string // of the columns; made up where the file has none
	At       int      // index of the last row with names, or -1
	Upper    int      // number of rows directly above At that also belong to the header
	First    int      // index of the first row of data
	Optional int      // number of columns at the end without a name
	Doubtful bool     // the first row of data may have names, see MayBeHeader
	Unproven bool     // the header may be a row of data, see MayBeData
	Declined bool     // the row Single is data, although releases up to 0.5.0 took it for the header

	// Single is the index of the first row that is wide enough for a header.
	Single int
}

// Given is what the user says about the header.
type Given struct {
	Mode header.Mode
	Skip int // rows before the data, or -1
}

// FindHeader finds the header among the first rows of a file, which may begin with empty rows and titles.
func FindHeader(rows [][]string, given Given) Header {
	typical := usualWidth(rows)
	first := slices.IndexFunc(rows, func(row []string) bool { return 2*filled(row) > typical && !isCaption(row, typical) })
	if first < 0 {
		return Header{At: -1}
	}
	h := Header{At: -1, Single: first}
	top, last := extent(rows, first)
	if at := max(belowComments(rows, first), belowLoneTitle(rows, first)); at > first && given.Skip < 0 {
		first = at
		top, last = extent(rows, first)
	}
	if at := belowProse(rows, first, last); at > last && given.Skip < 0 && given.Mode == header.Auto {
		first = at
		top, last = at, at
	}
	if given.Skip < 0 && slices.ContainsFunc(rows[top:last], hasClause) {
		first = last
		top = last
	}
	isStacked := last > top && given.Skip < 0 && isHeader(header.Join(rows[top:last+1], nil), rows[last+1:])
	hasNoData := weigh(rows[first], rows[first+1:]).numbers == 0 || isHeader(rows[first], rows[first+1:])
	switch {
	case given.Mode == header.ByPosition:
	case isStacked && hasNoData:
		h.At, h.Upper = last, last-top
	case given.Skip > 0 && given.Skip <= len(rows):
		if at := given.Skip - 1; given.Mode == header.ByName || (2*filled(rows[at]) > typical && isHeader(rows[at], rows[at+1:])) {
			h.At = at
		} else if isHeader(rows[first], rows[first+1:]) {
			h.At = first
		}
	case given.Mode == header.Auto && given.Skip < 0 && first == h.Single && resemblesData(rows[first], rows[first+1:]):
		h.Declined = isHeader(rows[first], rows[first+1:])
	case given.Mode == header.ByName, given.Skip < 0 && isHeader(rows[first], rows[first+1:]):
		h.At = first
	}
	h.First = max(h.At+1, given.Skip)
	if h.At >= 0 && h.First < len(rows) && header.Underline(rows[h.First]) {
		h.First++
	}
	for given.Skip < 0 && h.At < 0 && h.First < first && len(rows[h.First]) != len(rows[first]) { // a title
		h.First++
	}
	h.Doubtful = given.Skip < 0 && (h.At >= 0 || given.Mode == header.Auto) && MayBeHeader(rows[min(h.First, len(rows)):], h.At >= 0)
	if h.At >= 0 {
		h.Unproven = h.Upper == 0 && MayBeData(rows[h.At], rows[min(h.First, len(rows)):])
		h.Name(rows, nil)
		return h
	}
	if h.First < len(rows) {
		first = max(first, h.First)
	}
	h.Names = Distinct(make([]string, len(rows[first])))
	return h
}

// Name takes the names from the rows of the header, which must exist. covers is for header.Join.
func (h *Header) Name(rows [][]string, covers func(row, column int) bool) {
	names := rows[h.At]
	if h.Upper > 0 {
		stacked := rows[h.At-h.Upper : h.At+1]
		if covers == nil {
			covers = exceptMarks(stacked)
		}
		names = header.Join(stacked, covers)
	}
	h.Optional = 0
	for h.Optional < len(names) && !isFilled(names, len(names)-1-h.Optional) { // as spreadsheets add them
		h.Optional++
	}
	h.Names = Distinct(names)
}

// HasValues reports whether the header has years, dates or numbers.
func (h Header) HasValues(rows [][]string) bool {
	return h.At >= 0 && slices.ContainsFunc(rows[h.At], isValue)
}

// IsEvident reports whether there is a header, and something shows that it is no row of data.
func (h Header) IsEvident(rows [][]string) bool {
	return h.At >= 0 && differsFromData(rows[h.At], rows[min(h.First, len(rows)):])
}

// Above returns the rows that precede the header, or the data if there is no header.
func (h Header) Above(rows [][]string) [][]string {
	end := h.First
	if h.At >= 0 {
		end = h.At - h.Upper
	}
	return rows[:min(end, len(rows))]
}

var (
	firstRowIsData   = advice.Set("csv_use_header_line", "false").For(advice.Console, "choose Data under First row")
	firstRowIsHeader = advice.Set("csv_use_header_line", "true").For(advice.Console, "choose Header under First row")
)

// Notes says what is left out above the data of a file, if the columns have no names, and if their names may be data.
func (h Header) Notes(file string, rows [][]string, given Given) (notes []*advice.Message) {
	above := h.Above(rows)
	if i := slices.IndexFunc(above, func(row []string) bool { return filled(row) > 0 }); i >= 0 && given.Skip < 0 && IsTitle(above) {
		notes = append(notes, advice.New("%s begins with a title, %.40q, which is skipped. If the data starts in another row, %s.",
			advice.Place(file), advice.Value(strings.TrimSpace(strings.Join(rows[i], " "))), advice.Set("skip_header_row_number", "")))
	} else if i >= 0 && given.Skip < 0 {
		notes = append(notes, advice.New("%s has other rows above its table, which are not read. If the data starts in another row, %s.",
			advice.Place(file), advice.Set("skip_header_row_number", "")))
	}
	if h.At < 0 && len(h.Names) > 0 && given.Mode == header.Auto && given.Skip < 0 {
		notes = append(notes, advice.New("%s has no header. If its first row has the names of the columns, %s.",
			advice.Place(file), firstRowIsHeader))
	}
	if label := h.loneLabel(rows); label != "" {
		notes = append(notes, advice.New("%s has %.40q above its header, which becomes a part of several names. To skip it, %s.",
			advice.Place(file), advice.Value(label), advice.Set("skip_header_row_number", "")))
	}
	isGuessed := h.At >= 0 && h.Upper == 0 && given.Mode == header.Auto && given.Skip < 0
	if isGuessed && !looksLikeNames(rows[h.At], rows[min(h.First, len(rows)):]) {
		row := advice.Value(fmt.Sprintf("%.60s", strings.Join(rows[h.At], ", ")))
		doubt := advice.New("%s begins with %q, which is taken as the header but may be data.", advice.Place(file), row)
		if h.Unproven { // a run reports it as a difference
			doubt = doubt.Harmless()
		}
		notes = append(notes, advice.New("%s %s", doubt, advice.New("If the file has no header, %s.", firstRowIsData)))
	}
	return notes
}

// differsFromData reports whether there is evidence that a row has names: one is a usual name, or lacks a trait of most values
// below it.
func differsFromData(row []string, below [][]string) bool {
	traits := []func(string) bool{
		isValue,
		func(text string) bool { return strings.ContainsAny(text, "0123456789") },
		func(text string) bool { return strings.Contains(text, "@") },
		func(text string) bool { return !isYear(text) },
		func(text string) bool { return !isDate(text) },
	}
	for i, name := range row {
		name = strings.TrimSpace(name)
		if isUsualName(name) {
			return true
		}
		for _, has := range traits {
			if name != "" && !has(name) && mostHave(below, i, has) {
				return true
			}
		}
	}
	return false
}

// resemblesData reports whether a row of texts is like those below it, and has what no name would be: a link, or a frequent value of a
// column without gaps.
func resemblesData(row []string, below [][]string) bool {
	below = slices.DeleteFunc(slices.Clone(below), func(r []string) bool { return filled(r) == 0 || slices.Equal(r, row) })
	if slices.ContainsFunc(row, isValue) || differsFromData(row, below) {
		return false
	}
	for i, cell := range row {
		same, all := 0, 0
		for _, r := range below {
			if !isFilled(r, i) {
				continue
			}
			all++
			if r[i] == cell {
				same++
			}
		}
		isLink := strings.Contains(cell, "http://") || strings.Contains(cell, "https://")
		if (isLink && filled(row) <= 2) || (same > 1 && all == len(below)) {
			return true
		}
	}
	return false
}

// mostHave reports whether a column has values, of which nine in ten have a trait.
func mostHave(rows [][]string, column int, has func(string) bool) bool {
	with, all := 0, 0
	for _, row := range rows {
		if column >= len(row) {
			continue
		}
		value := strings.TrimSpace(row[column])
		if value == "" || slices.Contains(NullWords, strings.ToLower(value)) {
			continue
		}
		all++
		if has(value) {
			with++
		}
	}
	return all > 0 && 10*with >= 9*all
}

// usualWidth returns the median of the number of values in the rows that have any.
func usualWidth(rows [][]string) int {
	var widths []int
	for _, row := range rows {
		if n := filled(row); n > 0 {
			widths = append(widths, n)
		}
	}
	if len(widths) == 0 {
		return 0
	}
	slices.Sort(widths)
	return widths[len(widths)/2]
}

func isHeader(row []string, below [][]string) bool { return roleOf(row, below) == headerRow }

// filled returns the number of fields with a value.
func filled(row []string) int {
	n := 0
	for _, field := range row {
		if strings.TrimSpace(field) != "" {
			n++
		}
	}
	return n
}

// Distinct is header.Distinct.
func Distinct(names []string) []string { return header.Distinct(names) }
