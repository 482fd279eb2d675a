package httpapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record/javacompat/jsonpath"
)

// noField is the value of an option such as total_field that turns recognition off.
const noField = "none"

// field is the place in a response that an option names. The zero value leaves it to recognition by the usual names.
type field struct {
	text   string // as written
	path   *jsonpath.Path
	header string
}

func newField(opts *option.Values, key string) (f field, err error) {
	f.text = opts.String(key)
	header, isHeader := strings.CutPrefix(f.text, "header:")
	switch {
	case !f.named():
	case isHeader:
		f.header = strings.TrimSpace(header)
	case strings.HasPrefix(f.text, "$"):
		f.path, err = parsePath(opts, key, f.text)
	default:
		f.path, err = parsePath(opts, key, "$."+f.text)
	}
	return f, err
}

func (f field) given() bool { return f.text != "" }

func (f field) named() bool { return f.given() && f.text != noField }

// in returns the JSON value of the field, or nil if a response lacks it.
func (f field) in(response endpoint.Response) []byte {
	if text := response.Header.Get(f.header); text != "" {
		return marshal(text)
	}
	if f.path == nil {
		return nil
	}
	value, err := f.path.Find(response.Body)
	if err != nil {
		return nil
	}
	return value
}

// unquoted returns the content of a JSON string, and any other value as it is written.
func unquoted(value []byte) string {
	var text string
	if len(value) == 0 || value[0] != '"' || json.Unmarshal(value, &text) != nil {
		return string(value)
	}
	return text
}

func newPageFields(opts *option.Values) (f pageFields, err error) {
	if f.total, err = newField(opts, "total_field"); err != nil {
		return f, err
	}
	if f.more, err = newField(opts, "has_more_field"); err != nil {
		return f, err
	}
	f.next, err = newField(opts, "next_field")
	return f, err
}

// successField has the options success_field and success_value.
type successField struct {
	field
	want string
}

func newSuccessField(opts *option.Values) (s successField, err error) {
	s.field, err = newField(opts, "success_field")
	s.want = cmp.Or(opts.String("success_value"), "true")
	if opts.Given("success_value") && !s.named() {
		opts.Ignore("success_value", "success_field names no field")
	}
	return s, err
}

// failure says how a response differs from a successful one. It returns nil if it does not, or if no field is named.
func (s successField) failure(response endpoint.Response) []byte {
	value := s.in(response)
	if !s.named() || response.Status == http.StatusNoContent || (value != nil && unquoted(value) == s.want) {
		return nil
	}
	return fmt.Appendf(nil, "%s is not %s in %s", s.text, s.want, response.Body)
}
