package api

import (
	"crypto/rand"
	"errors"
	"net/http"
	"strings"
	"unicode"
	"unicode/utf8"

	"seikan/db"
	"seikan/db/state"
	"seikan/web/auth"
)

// What a saved query may have.
const (
	maxQueryName = 100 // characters
	maxQuerySQL  = 20_000
)

// savedQueries implements ListSavedQueries.
func (a *API) savedQueries(c *Call) error {
	list, err := a.b.Jobs().SavedQueries(db.StaleIfLeaderless(c.ctx(), func() bool { return true }))
	if err != nil {
		return err
	}
	out := make([]SavedQuery, len(list))
	for i, q := range list {
		out[i] = c.savedQuery(q)
	}
	return c.answer(out)
}

func (c *Call) savedQuery(q state.SavedQuery) SavedQuery {
	return SavedQuery{ID: q.ID, Name: q.Name, SQL: q.SQL, User: q.User, UpdatedMS: q.Updated.UnixMilli(), Own: c.owned() == "" || c.owned() == q.User}
}

// saveQuery implements SaveQuery.
func (a *API) saveQuery(c *Call) error {
	var in NewSavedQuery
	if err := c.body(&in); err != nil {
		return err
	}
	name := strings.TrimSpace(in.Name)
	sql := strings.TrimSpace(in.SQL)
	switch {
	case name == "" || utf8.RuneCountInString(name) > maxQueryName || strings.ContainsFunc(name, unicode.IsControl):
		return Problem{Status: http.StatusBadRequest, Code: "invalid_name"}.
			saying("The name of the query must have 1 to %d characters.", maxQueryName)
	case sql == "" || len(sql) > maxQuerySQL:
		return Problem{Status: http.StatusBadRequest, Code: "invalid_sql"}.saying("The query must have 1 to %d bytes.", maxQuerySQL)
	}
	jobs, by := a.b.Jobs(), auth.ActorOf(c.Request(), c.User)
	var q state.SavedQuery
	var err error
	if in.ID != "" {
		q, err = jobs.ChangeQuery(c.ctx(), by, in.ID, c.owned(), name, sql)
	} else {
		q, err = jobs.SaveQuery(c.ctx(), by, state.SavedQuery{ID: strings.ToLower(rand.Text()[:12]), User: c.User.Name, Name: name, SQL: sql})
	}
	if err != nil {
		return savingProblem(err)
	}
	return c.answer(c.savedQuery(q))
}

// deleteSavedQuery implements DeleteSavedQuery.
func (a *API) deleteSavedQuery(c *Call) error {
	if err := a.b.Jobs().DeleteQuery(c.ctx(), auth.ActorOf(c.Request(), c.User), c.Param("query"), c.owned()); err != nil {
		return savingProblem(err)
	}
	return c.NoContent(http.StatusNoContent)
}

// savingProblem tells users why a query was not saved or deleted.
func savingProblem(err error) error {
	switch {
	case errors.Is(err, state.ErrTooManyQueries):
		return &Problem{Status: http.StatusConflict, Code: "too_many_saved_queries", Detail: "The limit of saved queries is reached. Delete some that nobody needs."}
	case errors.Is(err, state.ErrExists):
		return &Problem{Status: http.StatusConflict, Code: "name_taken", Detail: "There is another saved query of this name. Choose a different one."}
	case errors.Is(err, state.ErrNotFound):
		return &Problem{Status: http.StatusNotFound, Code: "not_found", Detail: "There is no such saved query, or it belongs to somebody else."}
	}
	return err
}
