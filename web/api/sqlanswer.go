package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"seikan/db/query"
	"seikan/db/query/format"
	"seikan/db/query/spool"
	"seikan/web/transfer"
)

// Headers of every result, since most formats have no place for this.
const (
	asOfHeader      = "Seikan-Data-As-Of" // SQLResult.AsOfMS as text
	truncatedHeader = "Seikan-Truncated"
)

// encodedResult is a result that is ready to be sent.
type encodedResult struct {
	spool       spool.Spool
	contentType string
	extension   string // of a file; "": the answer is not for saving
	asOf        time.Time
	truncated   bool
}

// writeSQL writes the whole result before any of it is sent. So the status and the headers are right, an incomplete result is
// never taken for a complete one, and a slow client does not keep the query open.
func (a *API) writeSQL(to *encodedResult, rows sqlRows, name string, in *SQLQuery, began time.Time) error {
	to.asOf = rows.AsOf
	if name == "json" {
		to.contentType = "application/json"
		err := a.writeResult(&to.spool, rows, began)
		to.truncated = rows.Truncated()
		return err
	}
	f, err := format.Find(strings.Replace(name, objects, "json", 1))
	if err != nil {
		return err
	}
	w := f.New(&to.spool, rows.Columns, format.Options{Exact: in.Exact, BOM: in.BOM})
	defer func() { _ = w.Close() }() // of temporary files
	n, err := format.Copy(w, rows)
	if err != nil {
		return err
	}
	to.contentType, to.truncated = f.ContentType, rows.Truncated()
	if f.Name == "csv" || f.Name == "parquet" || f.Name == "xlsx" {
		to.extension = f.Extension
	}
	switch {
	case !to.truncated:
	case f.Marks:
		_, err = fmt.Fprintf(&to.spool, "\nThese are the first %d rows. There are more.\n", n)
	case n != in.MaxRows:
		detail := "The result is larger than this node allows, and " + name + " cannot indicate that rows are missing. Select less"
		if n > 0 {
			detail += fmt.Sprintf(", or set max_rows=%d to get only the first rows", n)
		}
		return &Problem{Status: http.StatusUnprocessableEntity, Code: "result_too_large", Detail: detail + "."}
	}
	return err
}

// writeResult writes an SQLResult.
func (a *API) writeResult(to io.Writer, rows sqlRows, began time.Time) error {
	columns := make([]SQLColumn, len(rows.Columns))
	for i, c := range rows.Columns {
		columns[i] = SQLColumn{c.Name, c.Kind}
	}
	head, err := json.Marshal(columns)
	if err != nil {
		return fmt.Errorf("write the columns: %w", err)
	}
	buf := append(append([]byte(`{"columns":`), head...), `,"rows":[`...)
	for n := 0; rows.Next(); n++ {
		if n > 0 {
			buf = append(buf, ",\n"...)
		}
		between := byte('[')
		for _, v := range rows.Row() {
			buf = format.AppendJSON(append(buf, between), v)
			between = ','
		}
		if _, err := to.Write(append(buf, ']')); err != nil {
			return err
		}
		buf = buf[:0]
	}
	if err := rows.Err(); err != nil {
		return err
	}
	now := a.now()
	_, err = fmt.Fprintf(to, "%s],\"truncated\":%t,\"took_ms\":%d,\"as_of_ms\":%d,\"age_ms\":%d}\n", buf, rows.Truncated(), now.Sub(began).Milliseconds(),
		rows.AsOf.UnixMilli(), max(0, now.Sub(rows.AsOf).Milliseconds()))
	return err
}

// send sends a result.
func (w *encodedResult) send(c *Call) error {
	data, err := w.spool.Reader()
	if err != nil {
		return err
	}
	h := c.Response().Header()
	h.Set("Content-Type", w.contentType)
	h.Set("Content-Length", strconv.FormatInt(w.spool.Size(), 10))
	h.Set("Cache-Control", "no-store")
	h.Set(asOfHeader, w.asOf.UTC().Format("2006-01-02T15:04:05.000Z"))
	h.Set(truncatedHeader, strconv.FormatBool(w.truncated))
	if w.extension != "" {
		h.Set("Content-Disposition", `attachment; filename="history.`+w.extension+`"`)
	}
	c.Response().WriteHeader(http.StatusOK)
	return transfer.Send(c.Response(), data)
}

// sqlProblem tells users why their query was rejected or ended.
func sqlProblem(sql string, err error) error {
	var e *query.Error
	if !errors.As(err, &e) {
		return err
	}
	p := &Problem{Status: http.StatusBadRequest, Code: string(e.Code), Detail: e.Message}
	switch e.Code {
	case query.BadSQL, query.BadParams:
	case query.ReadOnly:
		p.Status = http.StatusForbidden
	case query.TooLong:
		p.Status = http.StatusGatewayTimeout
	case query.TooLarge:
		p.Status = http.StatusUnprocessableEntity
	case query.TooMany:
		p.Status, p.RetryAfterMS = http.StatusTooManyRequests, 1000
	case query.NotReady, query.Killed:
		p.Status, p.RetryAfterMS = http.StatusServiceUnavailable, 5000
	case query.NoRoom:
		p.Status = http.StatusInsufficientStorage
	}
	if e.Offset >= 0 && e.Offset <= len(sql) {
		before := sql[:e.Offset]
		p.Line = strings.Count(before, "\n") + 1
		p.Column = utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:]) + 1
	}
	return p
}
