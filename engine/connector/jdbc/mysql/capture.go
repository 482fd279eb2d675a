package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Appenders returns the functions that append values to the columns of into, exactly as the source reads them from a query.
func Appenders(target *jdbcurl.Target, schema *record.Schema, into *array.RecordBuilder) ([]func(driver.Value) error, error) {
	out := make([]func(driver.Value) error, len(schema.Columns))
	for i, column := range schema.Columns {
		var err error
		if out[i], err = (family{target: target}).appender(schema, column, into.Field(i)); err != nil {
			return nil, advice.Errorf("column %s: %w", advice.Column(column.Name), err)
		}
	}
	return out, nil
}

// Type returns what the source makes of a type of MySQL, such as decimal(10,2) unsigned.
func Type(target *jdbcurl.Target, full string) (t record.Type, length *int64) {
	return parseType(full).typeOf(target)
}

// Row returns the row with a key as the transaction of conn sees it, or nil if there is none.
func Row(ctx context.Context, conn *sql.Conn, target *jdbcurl.Target, t *record.Schema, key []any) ([]driver.Value, error) {
	d := family{target: target}
	columns := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		columns[i] = d.Selected(d.Quote(c.Name), c)
	}
	conditions := make([]string, len(key))
	args := make([]driver.NamedValue, len(key))
	for i, name := range t.PrimaryKey.Columns {
		column := t.Columns[t.Index(name)]
		column.Name = "" // every index serves a test for equality
		conditions[i] = d.Quote(name) + " = " + d.Compared(i+1, column)
		args[i] = driver.NamedValue{Ordinal: i + 1, Value: key[i]}
	}
	statement := "SELECT " + strings.Join(columns, ", ") + " FROM " + d.Table(t.Path) + " WHERE " + strings.Join(conditions, " AND ")
	var row []driver.Value
	err := conn.Raw(func(session any) error {
		rows, err := session.(*mysqlConn).QueryContext(ctx, statement, args)
		if err != nil {
			return err
		}
		row = make([]driver.Value, len(columns))
		if err = rows.Next(row); errors.Is(err, io.EOF) {
			row, err = nil, nil
		}
		return errors.Join(err, rows.Close())
	})
	return row, dialect.Failed(d, err, statement)
}
