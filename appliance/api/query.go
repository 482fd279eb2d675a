package api

import (
	"errors"
	"time"

	"seikan/db/query"
)

// Queried is a query that a command has run on the history file of a node.
type Queried struct {
	User   string     `json:"user"` // of the operating system
	SQL    string     `json:"sql"`
	Began  time.Time  `json:"began"`
	TookMS int64      `json:"took_ms"`
	Rows   int        `json:"rows"`
	Code   query.Code `json:"code,omitempty"` // of the error
	Error  string     `json:"error,omitempty"`
}

// QueriedOf returns what a node records of a query.
func QueriedOf(r query.Record) Queried {
	out := Queried{User: r.By.User, SQL: r.SQL, Began: r.Began, TookMS: r.Took.Milliseconds(), Rows: r.Rows}
	if r.Err != nil {
		out.Error = r.Err.Error()
		if known := (*query.Error)(nil); errors.As(r.Err, &known) {
			out.Code = known.Code
		}
	}
	return out
}

// Record returns the query as the node's own queries are recorded.
func (q Queried) Record() query.Record {
	r := query.Record{Query: query.Query{SQL: q.SQL, By: query.Asker{User: q.User, Client: "cli"}}, Began: q.Began, Took: time.Duration(q.TookMS) * time.Millisecond, Rows: q.Rows}
	switch {
	case q.Code != "":
		r.Err = &query.Error{Code: q.Code, Message: q.Error, Offset: -1}
	case q.Error != "":
		r.Err = errors.New(q.Error)
	}
	return r
}
