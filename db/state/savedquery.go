package state

import (
	"context"
	"fmt"
	"time"

	"seikan/db"
)

// SavedQuery is a query of the history that a user has saved for all analysts.
type SavedQuery struct {
	ID      string
	User    string // who may change it, besides admins
	Name    string // different for each query of a user
	SQL     string
	Updated time.Time
}

// Every node has all saved queries in memory and in its backups, so there is a limit.
const (
	maxQueriesOfUser = 200
	maxQueries       = 1000
)

// ErrTooManyQueries: no more queries can be saved.
var ErrTooManyQueries = fmt.Errorf("each user can save %d queries, and all together %d: delete some first", maxQueriesOfUser, maxQueries)

const queryColumns = "SELECT id, user_name, name, sql, updated_ms FROM saved_query"

func scanQuery(r *row) SavedQuery {
	return SavedQuery{ID: r.text(), User: r.text(), Name: r.text(), SQL: r.text(), Updated: r.time()}
}

// SavedQueries returns all saved queries by name.
func (j *Jobs) SavedQueries(ctx context.Context) ([]SavedQuery, error) {
	rows, err := j.query(ctx, queryColumns+" ORDER BY name COLLATE NOCASE, user_name")
	out := make([]SavedQuery, len(rows))
	for i, r := range rows {
		out[i] = scanQuery(r)
	}
	return out, err
}

// SaveQuery saves a query. It replaces the query of the same user with the same name, which keeps its ID. It returns the query
// as it is stored.
func (j *Jobs) SaveQuery(ctx context.Context, by Actor, q SavedQuery) (SavedQuery, error) {
	q.Updated = time.UnixMilli(j.now().UnixMilli()).UTC()
	return once(ctx, j, "save the query "+q.Name, j.newOp(), func() (d decision[SavedQuery], err error) {
		rows, err := j.query(ctx, `SELECT (SELECT id FROM saved_query WHERE user_name = ? AND name = ?), (SELECT count(*) FROM saved_query WHERE user_name = ?),
			(SELECT count(*) FROM saved_query)`, q.User, q.Name, q.User)
		if err != nil {
			return d, err
		}
		old := rows[0].text()
		own := rows[0].number()
		all := rows[0].number()
		d.result = q
		write := db.S("INSERT INTO saved_query(id, user_name, name, sql, updated_ms) VALUES (?, ?, ?, ?, ?)", q.ID, q.User, q.Name, q.SQL, q.Updated.UnixMilli())
		switch {
		case old != "":
			d.result.ID = old
			write = db.S("UPDATE saved_query SET sql = ?, updated_ms = ? WHERE id = ?", q.SQL, q.Updated.UnixMilli(), old)
		case own >= maxQueriesOfUser || all >= maxQueries:
			return d, ErrTooManyQueries
		}
		d.statements = append(db.Guard("COALESCE((SELECT id FROM saved_query WHERE user_name = ? AND name = ?), '') = ?", q.User, q.Name, old), write,
			j.audit(QuerySaved, "", AuditDetail{Actor: by, Query: q.Name}))
		return d, nil
	})
}

// ChangeQuery changes the name and the SQL of a saved query of a user, or of anybody if user is empty. It returns ErrExists if
// its owner has another query of that name.
func (j *Jobs) ChangeQuery(ctx context.Context, by Actor, id, user, name, sql string) (SavedQuery, error) {
	return once(ctx, j, "save the query "+name, j.newOp(), func() (d decision[SavedQuery], err error) {
		q, err := j.savedQuery(ctx, id, user)
		if err != nil {
			return d, err
		}
		const other = "EXISTS (SELECT 1 FROM saved_query WHERE user_name = ? AND name = ? AND id <> ?)"
		rows, err := j.query(ctx, "SELECT "+other, q.User, name, id)
		if err != nil {
			return d, err
		}
		if rows[0].number() == 1 {
			return d, refused{ErrExists, "there is another query of this name"}
		}
		q.Name = name
		q.SQL = sql
		q.Updated = time.UnixMilli(j.now().UnixMilli()).UTC()
		d.result = q
		d.statements = append(db.Guard("EXISTS (SELECT 1 FROM saved_query WHERE id = ?) AND NOT "+other, id, q.User, name, id),
			db.S("UPDATE saved_query SET name = ?, sql = ?, updated_ms = ? WHERE id = ?", name, sql, q.Updated.UnixMilli(), id), j.audit(QuerySaved, "", auditOfQuery(by, q)))
		return d, nil
	})
}

// savedQuery returns a query of a user, or of anybody if user is empty, or ErrNotFound.
func (j *Jobs) savedQuery(ctx context.Context, id, user string) (SavedQuery, error) {
	rows, err := j.query(ctx, queryColumns+" WHERE id = ? AND ? IN ('', user_name)", id, user)
	if err != nil {
		return SavedQuery{}, err
	}
	if len(rows) == 0 {
		return SavedQuery{}, fmt.Errorf("saved query %s: %w", id, ErrNotFound)
	}
	return scanQuery(rows[0]), nil
}

func auditOfQuery(by Actor, q SavedQuery) AuditDetail {
	d := AuditDetail{Actor: by, Query: q.Name}
	if by.Name != q.User {
		d.User = q.User
	}
	return d
}

// DeleteQuery deletes a saved query of a user, or of anybody if user is empty.
func (j *Jobs) DeleteQuery(ctx context.Context, by Actor, id, user string) error {
	return j.do(ctx, "delete a saved query", func() ([]db.Statement, error) {
		q, err := j.savedQuery(ctx, id, user)
		if err != nil {
			return nil, err
		}
		return append(db.Guard("EXISTS (SELECT 1 FROM saved_query WHERE id = ?)", id), db.S("DELETE FROM saved_query WHERE id = ?", id),
			j.audit(QueryDeleted, "", auditOfQuery(by, q))), nil
	})
}
