package httpapi

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/convert"
	"seikan/engine/plugin/endpoint"
)

// members calls visit for the members of a JSON object, and does nothing for any other text.
func members(text []byte, visit func(name string, value []byte)) {
	if text = bytes.TrimSpace(text); len(text) > 0 && text[0] == '{' {
		_, _ = convert.JSONMembers(text, 0, func(name, value []byte) error { visit(string(name), value); return nil })
	}
}

var blank = regexp.MustCompile(`^(null|false|0|""|\[\s*\]|\{\s*\})$`)

// checkEnvelope fails for a 200 response that stands for an error, and would otherwise be taken for the end of the data.
func (e extractor) checkEnvelope(response endpoint.Response, rows int) (err error) {
	if e.json && !e.lines && response.Status != http.StatusNoContent && len(bytes.TrimSpace(response.Body)) == 0 {
		return errors.New("the response is empty; expected JSON")
	}
	if e.content == nil && e.fields == nil {
		return nil
	}
	members(response.Body, func(name string, value []byte) {
		switch {
		case e.content != nil && strings.Contains(e.content.String(), "error"): // errors are the data
		case name == "errors" && value[0] == '[' && !blank.Match(value), name == "error" && rows == 0 && !blank.Match(value):
			err = fmt.Errorf("the response reports an error: %.300s", value)
		}
	})
	return err
}

// nullMember reports whether the response has null where the rows are expected. Some APIs write an empty list that way, and others a failure.
func (e extractor) nullMember(body []byte) (found bool) {
	members(body, func(name string, value []byte) {
		found = found || value[0] == 'n' && (e.content != nil && strings.Contains(e.content.String(), name) || e.fields != nil && strings.Contains(e.fields[0].elements.String(), name))
	})
	return found
}

var continuation = regexp.MustCompile(`(?i)(^|\.)(has_?(more|next(_?page)?)|next(_?(page|cursor|link|token|url))*)$`)

// continuationField returns the name of a field that announces more rows than a response has, or "".
func continuationField(body []byte, rows, depth int) (found string) {
	members(body, func(name string, value []byte) {
		total, _ := convert.ParseInt(value)
		if continuation.MatchString(name) && !blank.Match(value) || slices.Contains([]string{"total", "total_count", "totalCount"}, name) && rows > 1 && total > int64(rows) {
			found = name
		} else if depth > 0 {
			found = cmp.Or(found, continuationField(value, rows, depth-1))
		}
	})
	return found
}

// rowsPath returns the path of the only list of objects in a response, or "".
func rowsPath(body []byte) string {
	var lists []string
	members(body, func(name string, value []byte) {
		if value[0] == '[' && value[convert.SkipSpace(value, 1)] == '{' {
			lists = append(lists, name)
		}
	})
	if len(lists) != 1 {
		return ""
	}
	return "$['" + lists[0] + "']"
}
