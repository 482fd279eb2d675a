package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Create creates the table if it does not exist.
func (l *Ledger) Create(ctx context.Context, conn *sql.Conn) error {
	columns, err := dialect.ColumnNames(ctx, conn, l.d, l.path())
	if err != nil {
		return err
	}
	return l.create(ctx, conn, columns)
}

// CreateUnlessDenied is Denied and then Create, with one query of the catalog for both.
func (l *Ledger) CreateUnlessDenied(ctx context.Context, conn *sql.Conn) (denied, err error) {
	columns, denied, err := inspect(ctx, conn, l.d, l.name)
	if denied != nil || err != nil {
		return denied, err
	}
	return nil, l.create(ctx, conn, columns)
}

// Attach takes the place of Create if the table is known to be usable.
func (l *Ledger) Attach(ctx context.Context, conn *sql.Conn) (err error) {
	if l.session, err = l.d.Session(ctx, conn); err != nil {
		return fmt.Errorf("finding the id of the database session: %w", err)
	}
	return nil
}

// create is Create for a table with the given columns, which are nil if it is missing.
func (l *Ledger) create(ctx context.Context, conn *sql.Conn, columns []string) error {
	if err := l.Attach(ctx, conn); err != nil {
		return err
	}
	if countsRows(columns) {
		return nil
	}
	ddl := l.d.LedgerDDL(l.name)
	if columns != nil { // created by an earlier version, which did not count written rows
		ddl = "ALTER TABLE " + l.d.Quote(l.name) + " ADD COLUMN written_rows INTEGER NOT NULL DEFAULT 0"
	}
	if _, err := conn.ExecContext(ctx, ddl); err != nil {
		// Another writer may have been faster.
		if columns, again := dialect.ColumnNames(ctx, conn, l.d, l.path()); again == nil && countsRows(columns) {
			return nil
		}
		return dialect.Failed(l.d, err, ddl)
	}
	return nil
}

func (l *Ledger) path() record.TablePath { return record.TablePath{Table: l.name} }

// countsRows reports whether the columns of a ledger include the newest one.
func countsRows(columns []string) bool {
	return slices.ContainsFunc(columns, func(name string) bool {
		return strings.ToLower(name) == "written_rows"
	})
}

// Denied returns why the job's user may not keep a ledger, or nil. It changes nothing.
func Denied(ctx context.Context, conn *sql.Conn, d dialect.Dialect, name string) (denied, err error) {
	_, denied, err = inspect(ctx, conn, d, name)
	return denied, err
}

// inspect is Denied, and also returns the columns of a ledger that exists and may be kept.
func inspect(ctx context.Context, conn *sql.Conn, d dialect.Dialect, name string) (columns []string, denied, err error) {
	columns, err = dialect.ColumnNames(ctx, conn, d, record.TablePath{Table: name})
	exists := columns != nil
	if err == nil && exists {
		probes := []string{
			fmt.Sprintf("UPDATE %s SET attempt = attempt WHERE 1 = 0", d.Quote(name)),
			fmt.Sprintf("INSERT INTO %[1]s SELECT * FROM %[1]s WHERE 1 = 0", d.Quote(name)),
		}
		err = dialect.Batch(ctx, conn, d, probes, nil, func(i int) error { return dialect.ExecAll(ctx, conn, d, probes[i]) })
	} else if err == nil {
		err = d.MayCreate(ctx, conn, name)
	}
	if err != nil && d.Classify(err) == dialect.Permanent {
		return nil, withPrivileges(err, d.Quote(name), exists), nil
	}
	return columns, nil, err
}

// withPrivileges adds all that a ledger needs to a refusal, whose own hint covers only one statement.
func withPrivileges(refusal error, table string, exists bool) error {
	const privileges = "SELECT, INSERT, UPDATE, DELETE"
	if failed, ok := errors.AsType[*dialect.StatementError](refusal); ok && exists {
		return advice.Errorf("%w; %s", failed.Err, dialect.NeedsGrant(privileges, "TABLE", table))
	}
	return advice.Errorf("%w; %s", refusal, advice.New("the ledger also needs the privileges %s", advice.Plain(privileges)))
}

// read runs a query outside a transaction. A table that another job has dropped in the meantime had no rows, see Finish.
func (l *Ledger) read(ctx context.Context, conn *sql.Conn, query func() error) error {
	if err := query(); err == nil || !l.dropped {
		return err
	}
	exists, err := dialect.Exists(ctx, conn, l.d, l.path())
	if err != nil || !exists {
		return err
	}
	return query()
}

// Forget removes the positions of an input table whose rows were staged and dropped.
func (l *Ledger) Forget(ctx context.Context, conn *sql.Conn, table string) error {
	exists, err := dialect.Exists(ctx, conn, l.d, l.path())
	if err != nil || !exists {
		return err
	}
	// DELETE would need one more privilege.
	where, args := l.where(nil, "table_name =", l.tableName(table))
	_, err = l.exec(ctx, conn, "UPDATE "+l.d.Quote(l.name)+" SET position_rows = 0, token = NULL, done = 0, written_rows = 0"+where, args...)
	return err
}

// Finish deletes the rows of the sink and its load rows for some targets, inside a transaction.
func (l *Ledger) Finish(ctx context.Context, conn *sql.Conn, targets []string) error {
	exists, err := dialect.Exists(ctx, conn, l.d, l.path())
	if err != nil || !exists {
		return err
	}
	if err := l.DeleteLoads(ctx, conn, targets); err != nil {
		return err
	}
	table := l.d.Quote(l.name)
	where, args := l.where(nil)
	_, err = l.exec(ctx, conn, "DELETE FROM "+table+where, args...)
	if err != nil || !l.dropped {
		return err
	}
	var used bool
	ask := "SELECT EXISTS (SELECT 1 FROM " + table + ")"
	if err := conn.QueryRowContext(ctx, ask).Scan(&used); err != nil || used {
		return dialect.Failed(l.d, err, ask)
	}
	_, err = l.exec(ctx, conn, "DROP TABLE "+table)
	return err
}
