package rqlite

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"seikan/db/query"
	"seikan/db/query/spool"
	"seikan/web/transfer"
)

// options are the parameters of a request that make a difference here. level is accepted: every level gets the history.
type options struct {
	pretty, timings, associative, blobArray bool

	timeout time.Duration // of each statement; 0: the limit of this node
	fresh   time.Duration // the data must not be older; 0: it may
}

func readOptions(q url.Values) (o options, err error) {
	o = options{pretty: q.Has("pretty"), timings: q.Has("timings"), associative: q.Has("associative"), blobArray: q.Has("blob_array")}
	for name, to := range map[string]*time.Duration{"db_timeout": &o.timeout, "freshness": &o.fresh} {
		if text := q.Get(name); text != "" {
			if *to, err = time.ParseDuration(text); err != nil {
				return o, badRequest("%s: expected a duration such as 10s, not %q", name, text)
			}
		}
	}
	if q.Get("level") != "none" { // rqlite ignores it, too
		o.fresh = 0
	}
	return o, nil
}

// shellQueries are those that rqlite's shell sends for .tables, .indexes and .schema. They ask for tables, but the history has
// views for its users.
var shellQueries = map[string]string{
	`SELECT name FROM sqlite_master WHERE type="table"`: "SELECT name FROM sqlite_schema WHERE type = 'view' ORDER BY name",
	`SELECT sql FROM sqlite_master WHERE type="index"`:  "SELECT sql FROM sqlite_schema WHERE false",
	`SELECT sql FROM sqlite_master`: `SELECT 'CREATE VIEW ' || "view" || ' (' || group_concat("column" || ' ' || upper(type), ', ') || ')' AS sql
FROM schema_docs WHERE "column" <> '' GROUP BY "view"`,
}

// query runs the statements of a request, and sends their results together: the answer says of each whether it succeeded.
func (s *Server) query(c *Call) error {
	o, err := readOptions(c.URL.Query())
	if err != nil {
		return err
	}
	statements, err := c.statements()
	if err != nil {
		return err
	}
	var data spool.Spool // a slow client does not keep queries open
	defer func() { _ = data.Close() }()
	var to io.Writer = &data
	if o.pretty {
		to = &indenter{to: to}
	}
	began := time.Now()
	a := answer{to: to, options: o}
	a.text(`{"results":[`)
	for i, st := range statements {
		if i > 0 {
			a.text(",")
		}
		if better := shellQueries[st.sql]; better != "" {
			st.sql = better
		}
		if err := s.run(c, st, &a); err != nil {
			return err
		}
	}
	a.text("]")
	a.time(began, true)
	a.text("}")
	if a.err != nil {
		return a.err
	}
	if !a.asOf.IsZero() {
		c.W.Header().Set("Seikan-Data-As-Of", a.asOf.UTC().Format("2006-01-02T15:04:05.000Z"))
	}
	return send(c.W, &data)
}

// run runs a statement. An error of the statement is its answer.
func (s *Server) run(c *Call, st statement, a *answer) error {
	began := time.Now()
	rows, err := s.ask(c, st, a.options)
	if err == nil {
		err = a.result(rows, began)
		if closing := rows.Close(); err == nil {
			err = closing
		}
		return err
	}
	var e *query.Error
	if !errors.As(err, &e) {
		return err
	}
	a.failure(e)
	return nil
}

var noHistory = &query.Error{Code: query.NotReady, Message: "This node has no history yet. Try again in a few seconds.", Offset: -1}

func (s *Server) ask(c *Call, st statement, o options) (*query.Rows, error) {
	g := s.SQL()
	if g == nil {
		return nil, noHistory
	}
	rows, err := g.Query(c.Context(), query.Query{SQL: st.sql, Args: st.args, Limits: query.Limits{Time: o.timeout}, By: c.By})
	if err != nil {
		return nil, err
	}
	if age := time.Since(rows.AsOf); o.fresh > 0 && age > o.fresh {
		_ = rows.Close()
		return nil, &query.Error{Code: query.NotReady, Message: fmt.Sprintf("stale read: the data is %v old", age.Round(time.Millisecond)), Offset: -1}
	}
	return rows, nil
}

func send(w http.ResponseWriter, data *spool.Spool) error {
	from, err := data.Reader()
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/json; charset=utf-8")
	h.Set("Content-Length", strconv.FormatInt(data.Size(), 10))
	h.Set("Cache-Control", "no-store")
	return transfer.Send(w, from)
}

// sendJSON sends a small answer.
func sendJSON(c *Call, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode the answer: %w", err)
	}
	var out strings.Builder
	if c.URL.Query().Has("pretty") {
		_, _ = (&indenter{to: &out}).Write(text) // a Builder has no errors
	} else {
		out.Write(text)
	}
	c.W.Header().Set("Content-Type", "application/json; charset=utf-8")
	_, err = io.WriteString(c.W, out.String())
	return err
}
