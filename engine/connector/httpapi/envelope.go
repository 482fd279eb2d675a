package httpapi

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record/javacompat/jsonpath"
	"seikan/engine/record/textvalue"
)

// members calls visit for the members of a JSON object, and does nothing for any other text.
func members(text []byte, visit func(name string, value []byte)) {
	text = bytes.TrimSpace(text)
	if len(text) > 0 && text[0] == '{' {
		_, _ = textvalue.JSONMembers(text, 0, func(name, value []byte) error {
			visit(string(name), value)
			return nil
		})
	}
}

var blank = lazyregexp.New(`^(null|false|0|""|\[\s*\]|\{\s*\})$`)

// reportedError returns what a response with the status 200 says about an error, or nil. Such a response would otherwise be taken for the end of
// the data. A response that is itself a row has no place for errors.
func (e extractor) reportedError(body []byte, rows int) (report []byte) {
	if e.fields == nil && (e.content == nil || e.content.String() == "$") {
		return nil
	}
	errorsAreData := e.content != nil && strings.Contains(e.content.String(), "error")
	for _, document := range e.documents(body) {
		failed := false
		var details [][]byte
		members(document, func(name string, value []byte) {
			switch {
			case name == "success" || name == "ok":
				failed = failed || (string(bytes.Trim(value, `"`)) == "false" && !e.selects(name))
			case errorsAreData || blank.Match(value):
				return
			case name == "errors" && value[0] == '[', name == "error" && rows == 0:
				failed = true
			case !slices.Contains(detailNames, name):
				return
			}
			details = append(details, fmt.Appendf(nil, "%s = %s", name, value))
		})
		if failed {
			return bytes.Join(details, []byte(", "))
		}
	}
	if rows == 0 && !e.lines {
		return e.failureOfEmptyPage(body, 0)
	}
	return nil
}

// envelopeDepth is how many levels of objects around the rows are searched for what they say about the page.
const envelopeDepth = 2

var (
	successName  = lazyregexp.New(`(?i)^(success|ok)$`)
	failedStatus = lazyregexp.New(`(?i)^(error|fail)$`)
)

// failureOfEmptyPage returns what an object at the given level of a response without rows says about a failure, or nil. It accepts more spellings
// and places than reportedError, because none of them can be part of a row.
func (e extractor) failureOfEmptyPage(object []byte, level int) (report []byte) {
	var failed, zero, explained bool
	var details [][]byte
	members(object, func(name string, value []byte) {
		text := strings.Trim(string(value), `"`)
		switch {
		case successName.MatchString(name) && !e.selects(name):
			failed = failed || strings.EqualFold(text, "false")
			zero = zero || text == "0"
		case level == 0 && strings.EqualFold(name, "status") && !e.selects(name):
			failed = failed || failedStatus.MatchString(text)
		case slices.Contains(detailNames, strings.ToLower(name)) && !blank.Match(value):
			explained = true
		case report == nil && level < envelopeDepth && (pagingName.MatchString(name) || e.selects(name)):
			report = e.failureOfEmptyPage(value, level+1)
			return
		default:
			return
		}
		details = append(details, fmt.Appendf(nil, "%s = %s", name, value))
	})
	if failed || (zero && explained) { // a zero by itself may be a count of successes
		return bytes.Join(details, []byte(", "))
	}
	return report
}

// detailNames are the members that describe an error.
var detailNames = []string{"code", "message", "msg", "error", "errors"}

// selects reports whether a path of the job names a member. The members of the rows themselves are not considered.
func (e extractor) selects(name string) bool {
	names := func(path *jsonpath.Path) bool {
		if path == nil {
			return false
		}
		steps := strings.FieldsFunc(path.String(), func(r rune) bool { return strings.ContainsRune(`.[]'"`, r) })
		return slices.Contains(steps, name)
	}
	return names(e.content) || slices.ContainsFunc(e.fields, func(f fieldPath) bool { return names(f.elements) })
}

// nullMember reports whether the response has null where the rows are expected. Some APIs write an empty list that way, and others a failure.
func (e extractor) nullMember(body []byte) (found bool) {
	members(body, func(name string, value []byte) {
		if found || value[0] != 'n' {
			return
		}
		inContent := e.content != nil && strings.Contains(e.content.String(), name)
		inFields := e.fields != nil && strings.Contains(e.fields[0].elements.String(), name)
		found = inContent || inFields
	})
	return found
}

// rowsPath returns the path of the only list of objects in a response, or "".
func rowsPath(body []byte) string {
	var lists []string
	members(body, func(name string, value []byte) {
		if value[0] == '[' && value[textvalue.SkipSpace(value, 1)] == '{' {
			lists = append(lists, name)
		}
	})
	if len(lists) != 1 {
		return ""
	}
	return "$['" + lists[0] + "']"
}
