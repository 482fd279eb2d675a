package api

import (
	"context"
	"net/http"
	"strings"

	"seikan/db/query"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/web/auth"
)

// runSQL answers a query of the history.
func (a *API) runSQL(c *Call) error {
	var in SQLQuery
	if err := c.sqlBody(&in); err != nil {
		return err
	}
	return a.answerSQL(c, &in, "json")
}

// getSQL does the same for programs that load an address.
func (a *API) getSQL(c *Call) error { return a.answerSQL(c, &SQLQuery{}, "csv") }

func (a *API) answerSQL(c *Call, in *SQLQuery, otherwise string) error {
	if err := in.fill(c.QueryParams()); err != nil {
		return err
	}
	if strings.TrimSpace(in.SQL) == "" {
		return &Problem{Status: http.StatusBadRequest, Code: string(query.BadSQL), Detail: "There is no statement. Send one, such as SELECT * FROM jobs, as sql. " +
			"GET /api/v1/sql/schema lists what can be queried."}
	}
	if in.MaxRows < 0 {
		return badParameter("max_rows: expected a number above 0, not %d.", in.MaxRows)
	}
	name, err := formatOf(in, c.Request().Header.Get("Accept"), otherwise)
	if err != nil {
		return err
	}
	args, err := in.arguments()
	if err != nil {
		return err
	}
	g := a.b.SQL()
	if g == nil {
		return sqlProblem("", &query.Error{Code: query.NotReady, Message: "This node has no history yet. Try again in a few seconds.", Offset: -1})
	}
	began := a.now()
	rows, err := startQuery(c.ctx(), g, query.Query{SQL: in.SQL, Args: args, Limits: query.Limits{Rows: in.MaxRows}, By: c.asker()})
	if err != nil {
		return sqlProblem(in.SQL, err)
	}
	var out encodedResult
	defer func() { _ = out.spool.Close() }() // of a file that is deleted already
	err = a.writeSQL(&out, rows, name, in, began)
	if closing := rows.Close(); err == nil {
		err = closing
	}
	if err != nil {
		return sqlProblem(in.SQL, err)
	}
	return out.send(c)
}

// asker returns who asks, for the limits and the audit log.
func (c *Call) asker() query.Asker {
	by := query.Asker{User: c.User.Name, Client: c.User.Client, IP: auth.ActorOf(c.Request(), c.User).Address}
	by.WithoutRows = !c.seesAllRows()
	if by.Client == "rest" {
		by.Client = "api"
	}
	return by
}

// seesAllRows reports whether the caller may see the values of rows in all of the history.
func (c *Call) seesAllRows() bool {
	return !c.withholdsValues() && c.api.SeesAllRows(c.ctx(), state.CallerOf(c.ctx()))
}

// SeesAllRows is state.Jobs.SeesAllRows.
func (a *API) SeesAllRows(ctx context.Context, caller state.Caller) bool {
	return a.b.Jobs().SeesAllRows(ctx, caller)
}

// sqlSchema describes what can be queried.
func (a *API) sqlSchema(c *Call) error {
	out := SQLSchema{Version: views.Version, Views: []SQLView{}, Questions: []SQLQuestion{}}
	for _, g := range views.Groups() {
		out.Groups = append(out.Groups, SQLGroup(g))
	}
	for _, v := range views.Describe() {
		view := SQLView{Name: v.Name, Description: v.Doc}
		for _, col := range v.Columns {
			view.Columns = append(view.Columns, SQLViewColumn{col.Name, col.Kind, col.Unit, col.Doc})
		}
		out.Views = append(out.Views, view)
	}
	for _, q := range views.Questions() {
		out.Questions = append(out.Questions, SQLQuestion{q.ID, q.Title, q.SQL, q.PostgresSQL()})
	}
	return c.answer(out)
}
