package api

import (
	"bytes"
	"cmp"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"seikan/db/query"
	"seikan/db/query/format"
)

// maxSQLBody is the size of a request with a query and its parameters.
const maxSQLBody = 1 << 20

// sqlBody reads a query from the body: as JSON, as a form with the field sql, or the statement alone. curl -d marks
// everything as a form, so the content decides.
func (c *Call) sqlBody(in *SQLQuery) error {
	body, err := io.ReadAll(http.MaxBytesReader(c.Response(), c.Request().Body, maxSQLBody))
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return &Problem{Status: http.StatusRequestEntityTooLarge, Detail: "A query and its parameters must not have more than 1 MiB."}
	}
	if err != nil {
		return badParameter("The body could not be read: %s.", err)
	}
	kind, _, _ := mime.ParseMediaType(c.Request().Header.Get("Content-Type")) // what cannot be parsed is no JSON
	text := bytes.TrimSpace(body)
	switch {
	case kind == "application/json" || bytes.HasPrefix(text, []byte("{")):
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber()
		d.DisallowUnknownFields()
		if err := d.Decode(in); err != nil {
			return &Problem{Status: http.StatusBadRequest, Code: "invalid_body", Detail: `The body must be JSON such as {"sql": "SELECT * FROM jobs"}: ` + err.Error()}
		}
	case bytes.HasPrefix(text, []byte("sql=")) && !bytes.ContainsAny(text, " \n"):
		form, err := url.ParseQuery(string(text))
		if err != nil {
			return badParameter("The form could not be read: %s.", err)
		}
		return in.fill(form)
	default:
		in.SQL = string(body)
	}
	return nil
}

// fill sets what a query string or a form says.
func (q *SQLQuery) fill(values url.Values) error {
	q.SQL = cmp.Or(values.Get("sql"), q.SQL)
	q.Format = cmp.Or(q.Format, values.Get("format"))
	if text := values.Get("max_rows"); text != "" && q.MaxRows == 0 {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			return badParameter("max_rows: expected a number above 0, not %q.", clip(text))
		}
		q.MaxRows = n
	}
	for name, to := range map[string]*bool{"exact": &q.Exact, "bom": &q.BOM} {
		if text := values.Get(name); text != "" {
			on, err := strconv.ParseBool(text)
			if err != nil {
				return badParameter("%s: expected true or false, not %q.", name, clip(text))
			}
			*to = on
		}
	}
	if text := values.Get("params"); text != "" && q.Params == nil {
		d := json.NewDecoder(strings.NewReader(text))
		d.UseNumber()
		if err := d.Decode(&q.Params); err != nil {
			return badParameter(`params: expected JSON such as ["orders"] or {"name": "orders"}: %s.`, err)
		}
	}
	return nil
}

// objects is the format of rows as JSON objects. In format, it is called json, which here is SQLResult.
const objects = "objects"

// accepted are the formats for the types of the Accept header.
var accepted = map[string]string{"text/csv": "csv", "application/csv": "csv", "application/json": "json", "application/x-ndjson": "ndjson", "application/ndjson": "ndjson",
	"application/jsonl": "ndjson", "text/markdown": "markdown", "text/plain": "table", "application/vnd.apache.parquet": "parquet",
	"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet": "xlsx"}

// formatOf returns the format of the answer: what the request names, else the first one that the client accepts, else the given one.
func formatOf(q *SQLQuery, accept, otherwise string) (string, error) {
	if q.Format == objects || q.Format == "json" {
		return q.Format, nil
	}
	if q.Format != "" {
		if _, err := format.Find(q.Format); err != nil {
			names := []string{"json", objects}
			for _, f := range format.All {
				if f.Name != "json" {
					names = append(names, f.Name)
				}
			}
			return "", badParameter("format: expected %s, not %q.", orList(names), clip(q.Format))
		}
		return q.Format, nil
	}
	for part := range strings.SplitSeq(accept, ",") {
		kind, _, _ := mime.ParseMediaType(part)
		if name := accepted[kind]; name != "" {
			return name, nil
		}
	}
	return otherwise, nil
}

// arguments returns the values of the parameters.
func (q *SQLQuery) arguments() ([]any, error) {
	switch params := q.Params.(type) {
	case nil:
		return nil, nil
	case []any:
		out := make([]any, len(params))
		for i, v := range params {
			var err error
			if out[i], err = argument(strconv.Itoa(i+1), v); err != nil {
				return nil, err
			}
		}
		return out, nil
	case map[string]any:
		out := make([]any, 0, len(params))
		for name, v := range params {
			v, err := argument(name, v)
			if err != nil {
				return nil, err
			}
			out = append(out, sql.Named(strings.TrimLeft(name, ":@$"), v))
		}
		return out, nil
	}
	return nil, badParams(`params: expected an array for ?, such as ["orders"], or an object for :name, such as {"name": "orders"}.`)
}

func argument(name string, v any) (any, error) {
	switch v := v.(type) {
	case nil, string:
		return v, nil
	case bool: // as in SQLite
		if v {
			return int64(1), nil
		}
		return int64(0), nil
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n, nil
		}
		if n, err := v.Float64(); err == nil && strings.ContainsAny(v.String(), ".eE") {
			return n, nil
		}
		return nil, badParams(fmt.Sprintf("Parameter %s is too large for SQLite: %s. Send it as text.", clip(name), clip(v.String())))
	}
	return nil, badParams(fmt.Sprintf("Parameter %s must be text, a number, true, false or null, not an array or an object.", clip(name)))
}

func badParams(detail string) error {
	return &Problem{Status: http.StatusBadRequest, Code: string(query.BadParams), Detail: detail}
}
