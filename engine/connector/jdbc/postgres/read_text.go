package postgres

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// pgTextReader has the rows of a query as texts, for servers whose binary formats are not those of PostgreSQL.
type pgTextReader struct {
	pgResults
	schema *record.Schema
	into   *array.RecordBuilder
	parse  []textvalue.Append
}

func readPgTexts(ctx context.Context, conn *sql.Conn, d dialect.Dialect, statement string, args []any, schema *record.Schema, into *array.RecordBuilder) (dialect.RowReader, error) {
	r := &pgTextReader{schema: schema, into: into}
	for _, c := range schema.Columns {
		r.parse = append(r.parse, textvalue.Appender(c.Type, textvalue.Options{}))
	}
	named := make([]driver.NamedValue, len(args))
	for i, a := range args {
		named[i].Value = a
	}
	err := conn.Raw(func(c any) error {
		conn := c.(*pgConn)
		if conn.IsClosed() {
			return errLost
		}
		values, formats, err := pgArguments(named)
		if err != nil {
			return err
		}
		r.gate = GateOf(conn.PgConn)
		r.result = conn.ExecParams(ctx, statement, values, nil, formats, nil)
		return nil
	})
	return r, dialect.Failed(d, err, statement)
}

func (r *pgTextReader) Add() (bytes int, wrong error) {
	for i, c := range r.schema.Columns {
		v := r.values[i]
		bytes += len(v) + 4
		if v == nil {
			r.into.Field(i).AppendNull()
			continue
		}
		if c.Type.Kind == record.Boolean { // t or f
			v = strconv.AppendBool(nil, string(v) == "t")
		}
		if err := r.parse[i](r.into.Field(i), v); err != nil && wrong == nil {
			wrong = advice.Errorf("column %s: %w", advice.Column(c.Name), err)
		}
	}
	return bytes, wrong
}

func (r *pgTextReader) Batch() arrow.RecordBatch { return r.into.NewRecordBatch() }

func (r *pgTextReader) Key(column int) driver.Value {
	if r.values[column] == nil {
		return nil
	}
	return string(r.values[column])
}

func (r *pgTextReader) Text(column int) string {
	if r.values[column] == nil {
		return "null"
	}
	return strconv.Quote(string(r.values[column]))
}
