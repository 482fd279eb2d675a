package postgres

import (
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
)

func TestErrorsAreClassifiedAndExplained(t *testing.T) {
	g, d := replaytest.NewGolden(t), offline()
	for code := range strings.FieldsSeq(`0 08006 08P01 0A000 21000 22001 22003 22008 22021 22P05 23502 23503 23505 25006 25P02 28000 28P01 3D000 3F000 40001
		40003 40P01 42501 42601 42703 44000 53100 53300 54000 54001 55000 55P03 57014 57P01 58030 P0001 P0002 P0004 XX000`) {
		g.Check("%s, unavailable %t", code, isUnavailable(code))(replaytest.Verdict(d, &pgconn.PgError{Code: code}))
	}
	for _, e := range []pgconn.PgError{
		{Code: "08P01", Message: "no more connections allowed"}, {Code: "42703", Routine: "exec_stmt_raise"}, {Code: "42601", File: "tsquery.c"},
		{Code: "42P01", File: "regproc.c"}, {Code: "42601", File: "tsvector_parser.c"}, {Code: "42601", File: "jsonpath_scan.l"},
		{Code: "42601", File: "tsquery.c", Position: 1}, {Code: "22021", Message: "invalid byte sequence: 0xff"},
		{Code: "22021", Message: "invalid byte sequence: 0x00"}, {Code: "22P05", Detail: `\u0000`}, {Code: "55000", Message: "ON CONFLICT"},
		{Code: "42501", Message: "must be owner of table t"},
	} {
		g.Check("error")(e, replaytest.Verdict(d, &e))
	}
	for _, err := range []error{errLost, dialect.SetupError{Err: errors.New("setup")}, pgConnectError{errors.New("a\n\tb\n\tb")}} {
		g.Check("%v", err)(replaytest.Verdict(d, err))
	}
	g.Check("login of openGauss")(replaytest.Verdict(dialectOf(jdbcurl.OpenGauss), errors.New("SASL")))
	for _, statement := range []string{"INSERT INTO t", "COMMIT", "UPDATE t"} {
		err := &dialect.StatementError{Statement: statement, Err: &pgconn.PgError{Code: "23503", Detail: "Key (a)=(1) is missing."}}
		g.Check("%s", statement)(replaytest.Verdict(d, err))
	}
	for _, use := range [][2]string{
		{"function"}, {"schema"}, {"sequence"}, {"database"}, {"view", " insert t"}, {"table", "INSERT t ON CONFLICT"}, {"table", "COPY t"},
		{"table", "UPDATE t"}, {"table", "DELETE t"}, {"table", "TRUNCATE t"},
	} {
		g.Check("%q", use)(d.Hint(&pgconn.PgError{Code: "42501", Message: "permission denied for " + use[0] + " x"}, use[1]).Error())
	}
	for _, where := range []string{`COPY t, line 3, column a b: "x: y"`, "COPY t, line 3", "unnamed portal parameter $12 = '...'"} {
		g.Check("%s", where)(d.Locate(&pgconn.PgError{Where: where}))
	}
}

func TestAnErrorBlamesOnlyItsColumns(t *testing.T) {
	info := &dialect.TableInfo{Checks: map[string][]string{"sane": {"B", "c"}}}
	for want, e := range map[string]*pgconn.PgError{
		"aB": {Detail: `Key (a, "B")=(c, c) already exists.`},
		"Bc": {ConstraintName: "sane"},
		"a":  {ColumnName: "a"},
		"c":  {ConstraintName: "t_c_check", TableName: "t_staged"},
		"":   {ConstraintName: "t_b_c_check", TableName: "t"},
	} {
		for _, column := range []string{"a", "B", "c"} {
			if got := offline().Blames(e, info, column); got != strings.Contains(want, column) {
				t.Errorf("the error about the columns %q blames %s: %t", want, column, got)
			}
		}
	}
}
