package httpapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/jsonpath"
	"seikan/engine/record/textvalue"
)

type object = map[string]any

func marshal(v any) []byte {
	text, _ := json.Marshal(v) // callers pass only strings, numbers and valid JSON
	return text
}

// extractor finds the rows in a response.
type extractor struct {
	json, lines bool
	content     *jsonpath.Path
	fields      []fieldPath
}

// fieldPath is an entry of json_field, split after its last wildcard. Looking up the rest in each element keeps the columns aligned
// if some elements lack a field.
type fieldPath struct {
	column         string
	elements, rest *jsonpath.Path
}

var lastWildcard = lazyregexp.New(`^(.*(?:\[\*\]|\.\*|\)\]))((?:\.[^.\[]+|\[[^\]:,]+\])+)$`)

func parsePath(opts *option.Values, key, text string) (*jsonpath.Path, error) {
	if text == "" {
		return nil, nil
	}
	path, err := jsonpath.Parse(text)
	if err != nil {
		return nil, opts.Problem(key, "", "%v", err)
	}
	return path, nil
}

func newExtractor(opts *option.Values, isJSON bool) (e extractor, err error) {
	e.json, e.lines = isJSON, opts.Bool("enable_multi_lines")
	if !isJSON {
		return e, nil
	}
	e.content, err = parsePath(opts, "content_field", opts.String("content_field"))
	if e.content != nil || err != nil {
		return e, err
	}
	for _, p := range opts.Map("json_field") {
		parts := lastWildcard.FindStringSubmatch(p.Value)
		if parts == nil {
			parts = []string{"", cmp.Or(p.Value, "$"), ""}
		}
		elements, invalid := parsePath(opts, "json_field", parts[1])
		rest, err := parsePath(opts, "json_field", "$"+parts[2])
		if err = cmp.Or(invalid, err); err != nil {
			return e, err
		}
		e.fields = append(e.fields, fieldPath{p.Key, elements, rest})
	}
	return e, nil
}

func (e extractor) documents(body []byte) [][]byte {
	if e.lines {
		return bytes.FieldsFunc(body, func(r rune) bool { return r == '\n' || r == '\r' })
	}
	return [][]byte{body}
}

func (e extractor) rows(body []byte) (rows [][]byte, err error) {
	for _, document := range e.documents(body) {
		found := [][]byte{document}
		document = bytes.TrimSpace(document)
		if len(document) == 0 {
			continue
		}
		if e.json {
			if found, err = e.jsonRows(document); err != nil {
				return nil, err
			}
		}
		rows = append(rows, found...)
	}
	return rows, nil
}

// list returns the path that selects a value for each row, or nil for the document.
func (e extractor) list() *jsonpath.Path {
	if e.fields != nil {
		return e.fields[0].elements
	}
	return e.content
}

// unfiltered returns list without its filter, or nil if it has none.
func (e extractor) unfiltered() *jsonpath.Path {
	if e.list() == nil {
		return nil
	}
	return e.list().Unfiltered()
}

// page is the content of a response.
type page struct {
	rows [][]byte // that the job reads
	sent [][]byte // the rows before the job's filter, by which the API counts
	null bool     // there is null in place of the list
}

// page returns the content of a response. Null stands for an empty list only after the first page, so that an API that
// is failing does not empty a target.
func (e extractor) page(body []byte, first bool) (p page, err error) {
	p.rows, err = e.rows(body)
	if !first && len(p.rows) <= 1 && e.isNull(body) {
		return page{null: true}, nil
	}
	if err != nil {
		return p, err
	}
	p.sent = p.rows
	if all := e.unfiltered(); all != nil {
		p.sent, err = extractor{json: true, lines: e.lines, content: all}.rows(body)
	}
	return p, err
}

// isNull reports whether a response or its content is null, as opposed to a list with a null.
func (e extractor) isNull(body []byte) bool {
	if bare := string(bytes.TrimSpace(body)) == "null"; bare || e.content == nil {
		return bare
	}
	value, err := e.content.Find(body)
	return err == nil && string(value) == "null" && json.Valid(body)
}

func (e extractor) jsonRows(document []byte) (rows [][]byte, err error) {
	if end, err := textvalue.ScanJSON(document, 0); err != nil {
		return nil, advice.Errorf("the response is not valid JSON at byte %d: %w", advice.Plain(end), advice.Server(err))
	} else if end < len(document) {
		return nil, advice.Errorf("the response continues after its first JSON value; for JSON Lines, %s",
			advice.Set("enable_multi_lines", "true"))
	}
	if e.fields == nil {
		return findAll(e.content, document)
	}
	for n, f := range e.fields {
		elements, err := findAll(f.elements, document)
		if err != nil {
			return nil, err
		}
		if n == 0 {
			rows = make([][]byte, len(elements))
		} else if len(elements) != len(rows) {
			return nil, advice.Errorf("json_field: %s has %d values, but %s has %d",
				advice.Plain(e.fields[0].column), len(rows), advice.Plain(f.column), len(elements))
		}
		for i, element := range elements {
			value, err := f.rest.FindIn(element)
			if errors.Is(err, jsonpath.ErrMissing) {
				value = []byte("null")
			} else if err != nil {
				return nil, advice.Errorf("json_field %s: %w", advice.Column(f.column), err)
			}
			rows[i] = fmt.Appendf(rows[i], ",%s:%s", marshal(f.column), value)
		}
	}
	for i := range rows {
		rows[i][0] = '{'
		rows[i] = append(rows[i], '}')
	}
	return rows, nil
}

// findAll returns the elements of the array at a path, or the single value there. A nil path is the document itself.
func findAll(path *jsonpath.Path, value []byte) (values [][]byte, err error) {
	if path != nil {
		if value, err = path.FindIn(value); err != nil {
			return nil, advice.Errorf("%s in the response: %w", advice.Plain(path), err)
		}
	}
	if value[0] != '[' {
		return [][]byte{value}, nil
	}
	err = textvalue.JSONElements(value, func(element []byte) error {
		values = append(values, element)
		return nil
	})
	return values, err
}

// findText returns the string or number at a path, or "" if there is none.
func findText(path *jsonpath.Path, document []byte) (string, error) {
	value, err := path.Find(document)
	if errors.Is(err, jsonpath.ErrMissing) || string(value) == "null" || string(value) == "false" {
		return "", nil
	}
	if err == nil {
		value, err = textvalue.JSONScalar(nil, value, record.Of(record.String))
	}
	return string(value), err
}

// utf8Body decodes a response. A byte order mark takes precedence over the encoding, and that over Content-Type.
func utf8Body(response endpoint.Response, encoding string) ([]byte, error) {
	_, params, _ := mime.ParseMediaType(response.Header.Get("Content-Type"))
	name := cmp.Or(encoding, params["charset"], "utf-8")
	charset, err := htmlindex.Get(name)
	if err != nil {
		return nil, advice.Errorf("unknown character set %q; %s", advice.Plain(name), advice.Set("encoding", ""))
	}
	var decoder transform.Transformer = transform.Nop // invalid UTF-8 is rejected later, not replaced
	if charset != unicode.UTF8 {
		decoder = charset.NewDecoder()
	}
	body, _, err := transform.Bytes(unicode.BOMOverride(decoder), response.Body)
	if charset != unicode.UTF8 && bytes.ContainsRune(body, utf8.RuneError) {
		return nil, advice.Errorf("the response is not valid %s; %s", advice.Plain(name), advice.Set("encoding", ""))
	}
	return body, err
}
