package dialect

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/record"
)

// Markers is the name of the table with the jobs that have replaced a table and still write to it.
const Markers = "seikan_replaced"

// Replacement is the replacement of the rows of a table by those that a job has staged.
type Replacement struct {
	Dialect        Dialect
	Table, Staging record.TablePath
	Key            string       // identifies target in the markers and in locks
	Job            string       // ID of the job
	Recreate       bool         // the table is recreated
	Log            *slog.Logger // for warnings; may be nil
}

// Lock keeps other transactions from choosing or replacing the table until this one ends. Writers share the lock.
func (r Replacement) Lock(ctx context.Context, conn *sql.Conn, key string, shared bool) error {
	statement := r.Dialect.Guard(key, shared)
	if statement == "" {
		return nil
	}
	return ExecAll(ctx, conn, r.Dialect, statement)
}

// Owner returns the job that has replaced the table and still writes to it, or "".
func (r Replacement) Owner(ctx context.Context, conn *sql.Conn) (string, error) {
	info, err := r.Dialect.Describe(ctx, conn, record.TablePath{Table: Markers})
	if err != nil || info == nil {
		return "", err
	}
	var job string
	statement := fmt.Sprintf("SELECT job_id FROM %s WHERE target = %s AND done = ''", r.Dialect.Quote(Markers), r.Dialect.Parameter(1))
	if err = conn.QueryRowContext(ctx, statement, r.Key).Scan(&job); errors.Is(err, sql.ErrNoRows) {
		return "", nil
	} else if err != nil { // another job has just dropped the table
		err = errors.Join(ErrRaced, Failed(r.Dialect, err, statement))
	}
	return job, err
}

// CreateMarkers returns the statement that creates the table of markers.
func CreateMarkers(d Dialect) string {
	return "CREATE TABLE IF NOT EXISTS " + d.Quote(Markers) + " (target VARCHAR(500) NOT NULL, done VARCHAR(100) NOT NULL, job_id VARCHAR(100) NOT NULL, PRIMARY KEY (target, done))"
}

// Mark stores that the job has replaced the table or, with done, that one of its sinks has finished.
func (r Replacement) Mark(ctx context.Context, conn *sql.Conn, done string) error {
	if err := r.Lock(ctx, conn, Markers, false); err != nil {
		return err
	}
	table := r.Dialect.Quote(Markers)
	if r.Dialect.Traits().TransactionalDDL {
		if err := ExecAll(ctx, conn, r.Dialect, CreateMarkers(r.Dialect)); err != nil {
			return err
		}
	}
	remove := fmt.Sprintf("DELETE FROM %s WHERE target = %s AND (done = %s OR job_id <> %s)", table, r.Dialect.Parameter(1), r.Dialect.Parameter(2), r.Dialect.Parameter(3))
	if _, err := conn.ExecContext(ctx, remove, r.Key, done, r.Job); err != nil {
		return Failed(r.Dialect, err, remove)
	}
	insert := fmt.Sprintf("INSERT INTO %s (target, done, job_id) VALUES (%s, %s, %s)", table, r.Dialect.Parameter(1), r.Dialect.Parameter(2), r.Dialect.Parameter(3))
	_, err := conn.ExecContext(ctx, insert, r.Key, done, r.Job)
	return Failed(r.Dialect, err, insert)
}

// Unmark removes all markers of the table.
func (r Replacement) Unmark(ctx context.Context, conn *sql.Conn) error {
	if err := r.Lock(ctx, conn, Markers, false); err != nil {
		return err
	}
	table, n := r.Dialect.Quote(Markers), 0
	remove := fmt.Sprintf("DELETE FROM %s WHERE target = %s", table, r.Dialect.Parameter(1))
	if _, err := conn.ExecContext(ctx, remove, r.Key); err != nil {
		return Failed(r.Dialect, err, remove)
	}
	if !r.Dialect.Traits().TransactionalDDL {
		return nil // see publisher.tidy
	}
	count := "SELECT COUNT(*) FROM " + table
	if err := conn.QueryRowContext(ctx, count).Scan(&n); err != nil || n > 0 {
		return Failed(r.Dialect, err, count)
	}
	return ExecAll(ctx, conn, r.Dialect, "DROP TABLE "+table)
}

// MoveStored implements move for databases that take every column but the generated ones.
func MoveStored(ctx context.Context, conn *sql.Conn, d Dialect, from, to record.TablePath) ([]string, error) {
	info, err := d.Describe(ctx, conn, to)
	if err != nil {
		return nil, err
	}
	if info == nil {
		return nil, fmt.Errorf("table %s no longer exists", to)
	}
	var stored []string
	for _, c := range info.Schema.Names() {
		if !slices.Contains(info.Generated, c) {
			stored = append(stored, d.Quote(c))
		}
	}
	columns := strings.Join(stored, ", ")
	return []string{
		fmt.Sprintf("INSERT INTO %s (%s)%s SELECT %s FROM %s", d.Table(to), columns, d.Overriding(), columns, d.Table(from)),
		"DROP TABLE " + d.Table(from),
	}, nil
}
