package infer

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// Header says where the columns of a file are.
type Header struct {
	Names    []string // of the columns; made up where the file has none
	At       int      // index of the row with the names, or -1
	First    int      // index of the first row of data
	Optional int      // number of columns at the end without a name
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
	h := Header{At: -1}
	switch {
	case given.Mode == header.ByPosition:
	case given.Skip > 0 && given.Skip <= len(rows):
		if at := given.Skip - 1; given.Mode == header.ByName || (2*filled(rows[at]) > typical && isHeader(rows[at], rows[at+1:])) {
			h.At = at
		} else if isHeader(rows[first], rows[first+1:]) {
			h.At = first
		}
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
	if h.At >= 0 {
		first = h.At
	} else if h.First < len(rows) {
		first = max(first, h.First)
	}
	names := make([]string, len(rows[first]))
	if h.At >= 0 {
		copy(names, rows[first])
	}
	for h.Optional < len(names) && strings.TrimSpace(rows[first][len(names)-1-h.Optional]) == "" && h.At >= 0 { // as spreadsheets add them
		h.Optional++
	}
	h.Names = Distinct(names)
	return h
}

// Above returns the rows that precede the header, or the data if there is no header.
func (h Header) Above(rows [][]string) [][]string {
	end := h.First
	if h.At >= 0 {
		end = h.At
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
	if h.At >= 0 && given.Mode == header.Auto && given.Skip < 0 && !differsFromData(rows[h.At], rows[min(h.First, len(rows)):]) {
		row := advice.Value(fmt.Sprintf("%.60s", strings.Join(rows[h.At], ", ")))
		doubt := advice.New("%s begins with %q, which is taken as the header but may be data.", advice.Place(file), row)
		notes = append(notes, advice.New("%s %s", doubt, advice.New("If the file has no header, %s.", firstRowIsData)))
	}
	return notes
}

// usualNames are names of columns that are seldom values.
var usualNames = strings.Fields(`id key name first_name last_name title type status code value text description comment category
	email phone address city country url date time nom nombre nome 姓名 名称 编号 氏名 名前 이름 имя название`)

// differsFromData reports whether there is evidence that a row has names: one is a usual name, or lacks a trait of most values
// below it.
func differsFromData(row []string, below [][]string) bool {
	traits := []func(string) bool{
		isValue,
		func(text string) bool { return strings.ContainsAny(text, "0123456789") },
		func(text string) bool { return strings.Contains(text, "@") },
		func(text string) bool { return !isYear(text) },
	}
	for i, name := range row {
		name = strings.TrimSpace(name)
		if slices.Contains(usualNames, strings.ReplaceAll(strings.ToLower(name), " ", "_")) {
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

// isHeader reports whether a row has the names of the columns below it: texts that are neither numbers nor dates. They must stand above
// a column that is not text, or mostly not appear as values.
func isHeader(row []string, below [][]string) bool {
	below = slices.DeleteFunc(slices.Clone(below), func(r []string) bool { return slices.Equal(r, row) })
	years := 0
	repeated := 0
	typed := false
	for i, name := range row {
		name = strings.TrimSpace(name)
		if name == "" {
			continue
		}
		beneath := func(same func(string) bool) bool {
			return slices.ContainsFunc(below, func(r []string) bool { return i < len(r) && same(r[i]) })
		}
		switch {
		case i > 0 && isYear(name) && !beneath(isYear): // a column for each year
			years++
		case isValue(name):
			return false
		case beneath(func(value string) bool { return value == name }), slices.Contains(NullWords, strings.ToLower(name)):
			repeated++
		default:
			typed = typed || beneath(isValue)
		}
	}
	return typed || (years != 1 && 2*repeated < filled(row))
}

// isValue reports whether a text is a number, a date or a truth value.
func isValue(text string) bool {
	var c Column
	c.Add([]byte(text), textvalue.Untyped)
	return c.typed > 0 || c.coded
}

func isYear(text string) bool {
	return len(text) == 4 && (text[:2] == "19" || text[:2] == "20") && strings.Trim(text, "0123456789") == ""
}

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

// Distinct returns the names of columns. Empty and repeated ones get a number.
func Distinct(names []string) []string {
	out := make([]string, len(names))
	given := map[string]bool{}
	taken := map[string]bool{}
	numbers := map[string]int{}
	for _, name := range names {
		given[header.Fold(name)] = true
	}
	for i, name := range names {
		name = header.Clean(name)
		plain := name
		if name == "" {
			name, plain = fmt.Sprintf("column%d", i+1), "column"
		}
		for taken[header.Fold(name)] || (name != plain && given[header.Fold(name)]) {
			numbers[plain]++
			name = fmt.Sprintf("%s_%d", plain, numbers[plain]+1)
		}
		out[i], taken[header.Fold(name)] = name, true
	}
	return out
}
