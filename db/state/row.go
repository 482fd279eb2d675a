package state

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"time"

	"seikan/db"
	"seikan/migrations"
)

// queryError tells a failed read from an error of the decision.
type queryError struct{ err error }

func (e *queryError) Error() string {
	if _, ok := errors.AsType[*db.Unavailable](e.err); ok { // it says all that users need to know
		return e.err.Error()
	}
	return "read state: " + e.err.Error()
}

func (e *queryError) Unwrap() error { return e.err }

var (
	// ErrStarting: the schema is older than migrations.OldestSupported, because the cluster is new or all of its nodes were upgraded at
	// once. The first master migrates it, so operations retry.
	ErrStarting = errors.New("the cluster is starting; retry in a few seconds")
	// ErrUpgrading: the schema lacks a migration after migrations.OldestSupported. That lasts as long as the previous release leads.
	ErrUpgrading = errors.New("the cluster is being upgraded: this works once its master runs the new version")
)

var latestSchema = sync.OnceValue(func() int { return len(migrations.All()) })

func lacksMigration(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "no such table: ") || strings.Contains(err.Error(), "no such column: "))
}

func (j *Jobs) query(ctx context.Context, sql string, args ...any) ([]*row, error) {
	rows, err := j.store.Query(ctx, db.S(sql, args...))
	if lacksMigration(err) {
		schema, unread := db.SchemaOf(ctx, j.store)
		if schema.Version < migrations.OldestSupported {
			return nil, &queryError{cmp.Or(unread, ErrStarting)}
		}
		rows, err = j.store.Query(ctx, db.S(sql, args...)) // the schema may have been migrated since the first try
		if lacksMigration(err) && schema.Version < latestSchema() {
			return nil, ErrUpgrading
		}
	}
	if err != nil {
		return nil, &queryError{err}
	}
	out := make([]*row, len(rows.Values))
	for i, v := range rows.Values {
		out[i] = &row{values: v}
	}
	return out, nil
}

// row returns the values of a row from left to right.
type row struct {
	values []any
	at     int
}

func (r *row) next() any {
	r.at++
	return r.values[r.at-1]
}

func (r *row) text() string {
	s, _ := r.next().(string)
	return s
}

func (r *row) number() int64 {
	n, _ := r.next().(int64)
	return n
}

func (r *row) blob() []byte {
	b, _ := r.next().([]byte)
	return b
}

func (r *row) duration() time.Duration { return time.Duration(r.number()) * time.Millisecond }

// time is zero for NULL.
func (r *row) time() time.Time {
	ms, ok := r.next().(int64)
	if !ok {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}

// ms is a time as it is stored: NULL if zero.
func ms(t time.Time) any {
	if t.IsZero() {
		return nil
	}
	return t.UnixMilli()
}

// decode reads a value that detailOf has encoded. An empty text leaves into unchanged.
func (r *row) decode(into any) { _ = json.Unmarshal([]byte(r.text()), into) }

// list returns the rows of a query, never nil.
func list[T any](ctx context.Context, j *Jobs, scan func(*row) T, sql string, args ...any) ([]T, error) {
	rows, err := j.query(ctx, sql, args...)
	out := make([]T, len(rows))
	for i, r := range rows {
		out[i] = scan(r)
	}
	return out, err
}
