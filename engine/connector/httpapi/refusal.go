package httpapi

import (
	"bytes"
	"net/http"
	"slices"
	"strconv"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record/textvalue"
)

// verdict is what a response with a status 2xx says about the rows of its request.
type verdict struct {
	refused map[int]refusal // by row
	// unplaced indicates that rows were refused, and that the response does not tell which.
	unplaced bool
	// unclear indicates a response with the status 207 that says nothing in a known form.
	unclear bool
}

// refusal is the part of a response that concerns one row.
type refusal struct {
	text   []byte
	status int // 0 if it has none
}

// temporary reports whether the API may accept the row later.
func (r refusal) temporary() bool {
	return r.status >= 500 || r.status == http.StatusRequestTimeout || r.status == http.StatusTooManyRequests
}

var (
	errorsName  = lazyregexp.New(`(?i)^(errors?|failed|failures|rejected|(num|insert)_?errors|(error|failed(_?(record|put|entry))?)_?count)$`)
	resultsName = lazyregexp.New(`(?i)^(results?|items|responses|records|data)$`)
	statusName  = lazyregexp.New(`(?i)^(status(_?code)?|code)$`)
	// noError matches further ways to leave an error field empty.
	noError = lazyregexp.New(`(?i)^"(0|false|none|null|no|ok|success)"$|^\{\s*"code"\s*:\s*"?(0|200)\b|^\{\s*"count"\s*:\s*0\b|^\[(\s|,|null)*\]$`)
	// failedItem matches the status of a failed item at any depth.
	failedItem = lazyregexp.New(`(?i)"(status|status_?code|code)"\s*:\s*"?[45]\d\d\b`)
)

// examiner judges the response to a request with some rows, each a JSON object.
type examiner struct {
	rows [][]byte
	// isColumn tells the members of a response that may be an echo of a row, and so say nothing about it.
	isColumn func(name string) bool
	success  successField
	byValue  map[string]map[string][]int // the rows by column and value; rowsWith fills it
}

// outcome is what one object of a response says.
type outcome struct {
	failed, succeeded bool
	status            int
	count             int      // of the failed rows, if it has one
	errors, results   [][]byte // the elements of its lists
}

// examine returns the verdict of a response.
func (x examiner) examine(response endpoint.Response) (v verdict) {
	if x.success.text == noField {
		return v
	}
	x.byValue = map[string]map[string][]int{}
	multi := response.Status == http.StatusMultiStatus
	whole := x.outcomeOf(response.Body, false)
	if x.success.named() {
		whole.failed = x.success.failure(response) != nil || len(whole.errors) > 0
		whole.succeeded = !whole.failed
	}
	whole.results = append(whole.results, elements(response.Body)...)
	v.refused = map[int]refusal{}
	understood := whole.succeeded
	for i, item := range whole.results {
		o := x.outcomeOf(item, multi || whole.failed)
		understood = understood || o.succeeded
		if o.failed {
			v.refuse(x.rowOfResult(item, i, len(whole.results)), refusal{item, o.status})
		}
	}
	explained := len(v.refused) // errors that name no row may repeat the results
	for _, item := range whole.errors {
		row := x.rowNamedBy(item)
		if row < 0 && explained > 0 {
			explained--
			continue
		}
		v.refuse(row, refusal{item, x.outcomeOf(item, true).status})
	}
	failsElsewhere := whole.failed || (multi && !understood && failedItem.Match(response.Body))
	v.unplaced = v.unplaced || (failsElsewhere && len(v.refused) == 0) || whole.count > len(v.refused)
	if v.unplaced && len(x.rows) == 1 {
		return verdict{refused: map[int]refusal{0: {text: response.Body}}}
	}
	v.unclear = multi && !understood && !v.unplaced && len(v.refused) == 0
	return v
}

// refuse records a refusal. A negative row is unknown.
func (v *verdict) refuse(row int, r refusal) {
	if row < 0 {
		v.unplaced = true
	} else if _, known := v.refused[row]; !known {
		v.refused[row] = r
	}
}

// outcomeOf reads an object. With hasStatus, a number such as 422 is an HTTP status; otherwise it may be any code.
func (x examiner) outcomeOf(object []byte, hasStatus bool) (o outcome) {
	members(object, func(name string, value []byte) {
		text := unquoted(value)
		number, _ := strconv.Atoi(text) // 0 for any other value
		switch {
		case hasStatus && statusName.MatchString(name) && number >= 200 && number < 600 && len(x.rowsWith(name, value)) == 0:
			o.status = number
			o.failed = o.failed || number >= 400
			o.succeeded = true
		case isVerdictName(name) && x.echoes(object, name, value):
		case successName.MatchString(name):
			o.failed = o.failed || text == "false"
			o.succeeded = true
		case name == "status":
			o.failed = o.failed || failedStatus.MatchString(text)
		case errorsName.MatchString(name) && (blank.Match(value) || noError.Match(value)):
			o.succeeded = true
		case errorsName.MatchString(name):
			o.failed = true
			o.errors = append(o.errors, elements(value)...)
			if name != "error" { // which has a code
				o.count = max(o.count, number)
			}
		case resultsName.MatchString(name) && o.results == nil:
			o.results = elements(value)
		}
	})
	o.succeeded = o.succeeded && !o.failed
	return o
}

// isVerdictName reports whether a member with a name can say something about the rows.
func isVerdictName(name string) bool {
	return name == "status" || successName.MatchString(name) || errorsName.MatchString(name) || resultsName.MatchString(name)
}

// echoes reports whether a member of an object may repeat a column. The API may have changed the spelling of a nested value, and
// any value in an object that has all columns.
func (x examiner) echoes(object []byte, name string, value []byte) bool {
	if !x.isColumn(name) {
		return false
	}
	if isNested := value[0] == '{' || value[0] == '['; isNested {
		return true
	}
	if x.contradicts(object, name, value) {
		return false
	}
	return len(x.rowsWith(name, value)) > 0 || x.columnsIn(object) >= x.columnsIn(x.rows[0])
}

// contradicts reports whether the other members of an object identify a row that had null or another boolean in a column.
func (x examiner) contradicts(object []byte, column string, value []byte) bool {
	var rows []int
	repeats := false
	members(object, func(name string, value []byte) {
		if !x.isColumn(name) || isVerdictName(name) {
			return
		}
		matching := x.rowsWith(name, value)
		if repeats {
			matching = intersection(rows, matching)
		}
		rows = matching
		repeats = true
	})
	if len(rows) != 1 {
		return false
	}
	sent := "null"
	members(x.rows[rows[0]], func(name string, own []byte) {
		if name == column {
			sent = string(own)
		}
	})
	return slices.Contains([]string{"null", "true", "false"}, sent) && sent != unquoted(value)
}

// columnsIn counts the members of an object that have the name of a column.
func (x examiner) columnsIn(object []byte) (n int) {
	members(object, func(name string, _ []byte) {
		if x.isColumn(name) {
			n++
		}
	})
	return n
}

// rowOfResult returns the row of the ith of n results, or -1. A list with a result for each row has their order, unless an
// ID contradicts that.
func (x examiner) rowOfResult(item []byte, i, n int) int {
	named := x.rowNamedBy(item)
	switch {
	case n != len(x.rows):
		return named
	case named < 0 || named == i:
		return i
	}
	return -1
}

// rowNamedBy returns the row that an item names by its index from 0, or else the only one with the values that the item repeats.
// It returns -1 if there is none.
func (x examiner) rowNamedBy(item []byte) int {
	index := -1
	var matching []int
	repeats := false
	members(item, func(name string, value []byte) {
		describes := statusName.MatchString(name) || slices.Contains(detailNames, name)
		if n, err := strconv.Atoi(string(value)); name == "index" && err == nil && !x.isColumn(name) {
			index = n
		} else if x.isColumn(name) && !describes {
			rows := x.rowsWith(name, value)
			if repeats {
				rows = intersection(rows, matching)
			}
			matching, repeats = rows, true
		}
	})
	switch {
	case index >= 0 && index < len(x.rows) && (len(matching) == 0 || slices.Contains(matching, index)):
		return index
	case index < 0 && len(matching) == 1:
		return matching[0]
	}
	return -1
}

// intersection returns the numbers that are in both of two ascending lists.
func intersection(a, b []int) (both []int) {
	if len(a) > len(b) {
		a, b = b, a
	}
	for _, n := range a {
		if _, found := slices.BinarySearch(b, n); found {
			both = append(both, n)
		}
	}
	return both
}

// rowsWith returns the rows that have a value in a column, in ascending order.
func (x examiner) rowsWith(column string, value []byte) []int {
	if !x.isColumn(column) {
		return nil
	}
	if x.byValue[column] == nil {
		x.byValue[column] = map[string][]int{}
		for i, row := range x.rows {
			members(row, func(name string, own []byte) {
				if name == column {
					x.byValue[column][unquoted(own)] = append(x.byValue[column][unquoted(own)], i)
				}
			})
		}
	}
	return x.byValue[column][unquoted(value)]
}

// elements returns those of a JSON array, and nil for any other text.
func elements(text []byte) (all [][]byte) {
	text = bytes.TrimSpace(text)
	if _, err := textvalue.ScanJSON(text, 0); len(text) == 0 || err != nil || text[0] != '[' {
		return nil
	}
	_ = textvalue.JSONElements(text, func(element []byte) error { // the text is valid
		all = append(all, element)
		return nil
	})
	return all
}
