package mysql

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// Without strict mode, an enum stores an unknown member as its error value, which reads as the empty string. A strict session
// can write that value only with INSERT IGNORE, which turns all other errors into warnings too. So each such row has a statement
// of its own, whose warnings are checked.

// The codes of warnings.
const (
	dataTruncated    = 1265
	deprecatedSyntax = 1287
)

// enumsWithErrorValue returns the input columns whose empty string is the error value in both source and target.
func enumsWithErrorValue(s *dialect.Target) []int {
	return slices.DeleteFunc(slices.Clone(s.Stored()), func(i int) bool {
		in, stored := s.Input.Columns[i], s.Existing(i)
		return !in.Verbatim || !emptyIsError(in) || (stored != nil && !emptyIsError(*stored))
	})
}

func emptyIsError(c record.Column) bool {
	isEnum := c.Type.Kind == record.String && strings.HasPrefix(c.Source, "enum(")
	return isEnum && !slices.Contains(enumValues(sqltext.Scan(c.Source, sqltext.MySQL)), "")
}

// errorValues counts those of a row.
func (t *mysqlTable) errorValues(b *record.Batch, row int) (n int) {
	for _, i := range t.enums {
		if values := b.Data.Column(i).(*array.String); values.IsValid(row) && values.Value(row) == "" {
			n++
		}
	}
	return n
}

// insertErrorValues runs the INSERT of one row with n error values. After an error, the caller must roll the row back.
func (t *mysqlTable) insertErrorValues(ctx context.Context, insert string, n int) error {
	if _, err := t.conn.ExecContext(ctx, "INSERT IGNORE"+strings.TrimPrefix(insert, "INSERT")); err != nil {
		return dialect.Failed(t.d, err, t.withoutValues(insert))
	}
	var truncated []string
	var refusal error
	err := dialect.Texts(ctx, t.conn, t.d, "SHOW WARNINGS", nil, func(row []string) {
		code, _ := strconv.ParseUint(row[1], 10, 16) // any other text refuses the row
		switch {
		case row[0] == "Note", code == deprecatedSyntax:
		case code == dataTruncated:
			truncated = append(truncated, row[2])
		default:
			refusal = &mysql.MySQLError{Number: uint16(code), Message: row[2]}
		}
	})
	if err != nil {
		return err
	}
	if refusal == nil && len(truncated) != n {
		refusal = &mysql.MySQLError{Number: dataTruncated, Message: strings.Join(truncated, "; ")}
	}
	return dialect.Failed(t.d, refusal, t.withoutValues(insert))
}
