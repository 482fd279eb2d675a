package dialect

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"io"
)

// ExecAll runs statements one after the other, until one fails.
func ExecAll(ctx context.Context, conn *sql.Conn, d Dialect, statements ...string) error {
	for _, statement := range statements {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return Failed(d, err, statement)
		}
	}
	return nil
}

// EachRow calls f with the values of each row, as the driver gives them, until it returns false.
func EachRow(ctx context.Context, conn *sql.Conn, d Dialect, statement string, args []any, f func(row []driver.Value) bool) error {
	rows, err := query(ctx, conn, d, statement, args)
	if err != nil {
		return err
	}
	defer rows.Close()
	defer d.InterruptOn(ctx, conn)()
	row := make([]driver.Value, len(rows.Columns()))
	for {
		switch err := rows.Next(row); {
		case err == io.EOF:
			return nil
		case err != nil:
			return Failed(d, err, statement)
		case !f(row):
			return nil
		}
	}
}

// query runs a statement without database/sql, which would copy and convert every value. The rows must be closed
// before the connection is used again.
func query(ctx context.Context, conn *sql.Conn, d Dialect, statement string, args []any) (rows driver.Rows, err error) {
	named := make([]driver.NamedValue, len(args))
	for i, a := range args {
		named[i] = driver.NamedValue{Ordinal: i + 1, Value: a}
	}
	err = conn.Raw(func(c any) error {
		q, ok := c.(driver.QueryerContext)
		if !ok {
			return fmt.Errorf("the driver of %s cannot run queries directly", d.Name())
		}
		rows, err = q.QueryContext(ctx, statement, named)
		return err
	})
	if err != nil {
		return nil, Failed(d, err, statement)
	}
	return rows, nil
}

// Scan calls f with the values of each row of a query. The slice is reused.
func Scan(ctx context.Context, conn *sql.Conn, d Dialect, query string, f func(row []any)) error {
	return ScanWith(ctx, conn, d, query, nil, f)
}

// ScanWith is Scan for a query with arguments.
func ScanWith(ctx context.Context, conn *sql.Conn, d Dialect, query string, args []any, f func(row []any)) error {
	rows, err := conn.QueryContext(ctx, query, args...)
	if err != nil {
		return Failed(d, err, query)
	}
	defer rows.Close()
	defer d.InterruptOn(ctx, conn)()
	names, err := rows.Columns()
	if err != nil {
		return Failed(d, err, query)
	}
	row, into := make([]any, len(names)), make([]any, len(names))
	for i := range row {
		into[i] = &row[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return Failed(d, err, query)
		}
		f(row)
	}
	return Failed(d, rows.Err(), query)
}

// Texts calls f with the values of each row of a query as texts. Null is the empty text.
func Texts(ctx context.Context, conn *sql.Conn, d Dialect, query string, args []any, f func(row []string)) error {
	rows, err := conn.QueryContext(ctx, query, args...)
	if err != nil {
		return Failed(d, err, query)
	}
	defer rows.Close()
	defer d.InterruptOn(ctx, conn)()
	names, err := rows.Columns()
	if err != nil {
		return Failed(d, err, query)
	}
	values := make([]sql.NullString, len(names))
	into := make([]any, len(names))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return Failed(d, err, query)
		}
		row := make([]string, len(values))
		for i, v := range values {
			row[i] = v.String
		}
		f(row)
	}
	return Failed(d, rows.Err(), query)
}
