package raft

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/rqlite/rqlite/v8/command/proto"
	"github.com/rqlite/rqlite/v8/store"

	"seikan/db"
)

// Each read connection may hold every prepared query, so their number and length are limited.
const (
	mostPrepared    = 96
	longestPrepared = 2 << 10
)

// errLeftToRqlite marks a query that a prepared statement might answer differently.
var errLeftToRqlite = errors.New("the query needs rqlite")

// read runs a query on this node. rqlite compiles a query twice each time, which costs more than running most of them. So it gets an
// empty one, for which it still does all that the level requires, and a prepared statement then reads the same copy. If that
// statement fails, rqlite runs the query and words the error.
func (e *executor) read(s db.Statement, level proto.QueryRequest_Level, timeout time.Duration) (*db.Rows, error) {
	if isReusable(s.SQL) {
		st := e.st()
		if _, err := e.query(queryRequest(db.Statement{}, level, timeout)); err != nil {
			return nil, e.explain(err)
		}
		deadline := time.Now().Add(timeout)
		rows, err := e.prepared.query(st, s, deadline)
		if err == nil && e.HasReplica() && e.st() == st {
			return rows, nil
		}
		timeout = max(time.Until(deadline), time.Millisecond)
	}
	answers, err := e.query(queryRequest(s, level, timeout))
	if err != nil {
		return nil, e.explain(err)
	}
	return rowsOf(answers)
}

// isReusable reports whether a query is a single SELECT whose columns no migration changes. The driver counts the columns before
// SQLite notices a new schema.
func isReusable(query string) bool {
	namesColumns := strings.Count(query, "*") == strings.Count(query, "(*)")
	return len(query) <= longestPrepared && namesColumns && strings.HasPrefix(query, "SELECT ") && !strings.Contains(query, ";")
}

// preparedQueries keeps statements for the read connections of rqlite. The zero value is ready for use.
type preparedQueries struct {
	mu         sync.Mutex
	statements map[preparedKey]*sql.Stmt
}

type preparedKey struct {
	pool  *sql.DB // a snapshot from the leader replaces it
	query string
}

func (p *preparedQueries) query(st *store.Store, s db.Statement, deadline time.Time) (*db.Rows, error) {
	pool, release := readPool(st)
	if pool == nil {
		return nil, errLeftToRqlite
	}
	defer release()
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	statement, err := p.prepare(ctx, preparedKey{pool, s.SQL})
	if err != nil {
		return nil, err
	}
	rows, err := statement.QueryContext(ctx, s.Args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	return scanRows(rows)
}

// prepare returns the statement for a query. A new one may displace any other; queries that have begun with that one still finish.
func (p *preparedQueries) prepare(ctx context.Context, key preparedKey) (*sql.Stmt, error) {
	p.mu.Lock()
	statement := p.statements[key]
	p.mu.Unlock()
	if statement != nil {
		return statement, nil
	}
	statement, err := key.pool.PrepareContext(ctx, key.query)
	if err != nil {
		return nil, err
	}
	if displaced := p.keep(key, statement); displaced != nil {
		_ = displaced.Close() // it only frees memory
	}
	return statement, nil
}

func (p *preparedQueries) keep(key preparedKey, statement *sql.Stmt) (displaced *sql.Stmt) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.statements == nil {
		p.statements = map[preparedKey]*sql.Stmt{}
	}
	displaced = p.statements[key]
	if displaced == nil && len(p.statements) == mostPrepared {
		for other := range p.statements {
			displaced = p.statements[other]
			delete(p.statements, other)
			break
		}
	}
	p.statements[key] = statement
	return displaced
}

// scanRows reads all rows, unless they have a value that rqlite would convert.
func scanRows(rows *sql.Rows) (*db.Rows, error) {
	columns, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	out := &db.Rows{Columns: columns}
	types := sync.OnceValues(rows.ColumnTypes)
	targets := make([]any, len(columns))
	for rows.Next() {
		values := make([]any, len(columns))
		for i := range values {
			targets[i] = &values[i]
		}
		if err := rows.Scan(targets...); err != nil {
			return nil, err
		}
		for i, v := range values {
			switch v.(type) {
			case nil, int64, float64, string:
			case []byte:
				if declared, err := types(); err != nil || !strings.EqualFold(declared[i].DatabaseTypeName(), "blob") {
					return nil, errLeftToRqlite
				}
			default:
				return nil, errLeftToRqlite
			}
		}
		out.Values = append(out.Values, values)
	}
	return out, rows.Err()
}
