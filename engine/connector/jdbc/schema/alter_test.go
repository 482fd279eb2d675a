package schema

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/generic"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

var (
	inPostgres = dialectOf(jdbcurl.PostgreSQL)
	inMySQL    = dialectOf(jdbcurl.MySQL)
	inOracle   = generic.New(generic.Options{URL: "jdbc:oracle:thin:@unused", Log: noLog})
)

func dialectOf(p jdbcurl.Product) dialect.Dialect {
	return connection.ServerDialect(&jdbcurl.Target{Product: p})
}

// oneColumn returns the table t, whose input has the column c. See replaytest.Column for its text.
func oneColumn(t *testing.T, d dialect.Dialect, column string, keys ...int) *Table {
	path := record.TablePath{Table: "t"}
	input := (&record.Schema{Path: path, Columns: []record.Column{replaytest.Column(t, column)}}).Freeze()
	return &Table{Target: dialect.Target{Dialect: d, Input: input, Path: path, Columns: []string{"c"}, Keys: keys}, CreatesIndexes: true, InUTC: true}
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s:\ngot  %v\nwant %v", what, got, want)
	}
}

// actions returns statements without their ALTER TABLE t.
func actions(d dialect.Dialect, statements []string) string {
	return strings.ReplaceAll(strings.Join(statements, "; "), "ALTER TABLE "+d.Table(record.TablePath{Table: "t"})+" ", "")
}

func TestAColumnIsModifiedOnlyIfItDiffers(t *testing.T) {
	key := []int{0}
	for _, c := range []struct {
		d                dialect.Dialect
		keys             []int
		stored, in, want string
	}{
		{inMySQL, key, `int/int/"NotNull":true`, "int", ""},
		{inMySQL, nil, `int/int/"Default":"1"`, `string//"Length":5`, "MODIFY COLUMN `c` VARCHAR(5) DEFAULT '1'"},
		{inMySQL, nil, `string/varchar(5)/"Default":"x"`, "int", "MODIFY COLUMN `c` INT"},
		{inMySQL, nil, `int/int/"Default":"1","Comment":"old"`, `bigint//"Default":"2","Comment":"new"`, "MODIFY COLUMN `c` BIGINT DEFAULT '2' COMMENT 'new'"},
		{inMySQL, nil, `string/longtext/"Collation":"utf8mb4_bin"`, "string", "MODIFY COLUMN `c` LONGTEXT"},
		{inMySQL, nil, `string/char(36)/"Length":36`, `string/uuid/"Content":"uuid"`, ""},
		{inMySQL, nil, "string/json", "string", "MODIFY COLUMN `c` LONGTEXT"},
		{inPostgres, nil, "string/jsonb", `string/json/"Content":"json"`, ""},
		{inOracle, nil, `string/varchar2(5 char)/"Length":20`, `string//"Length":5`, ""},
		{inOracle, nil, `string/varchar2(5 char)/"Length":20`, `string//"Length":6`, `MODIFY ("c" VARCHAR2(6 CHAR))`},
		{inOracle, key, `string/varchar2(5 char)/"Length":20`, "string", ""},
		{inOracle, nil, `int/number(10)/"NotNull":true`, "int", `MODIFY ("c" NULL)`},
		{inOracle, key, "int/number(10)", "bigint", `MODIFY ("c" NUMBER(19))`},
	} {
		s := oneColumn(t, c.d, c.in, c.keys...)
		change := record.ColumnChange{Kind: record.ModifyColumn, OldName: "c", Column: s.Input.Columns[0]}
		statements, err := s.Alterations(oneColumn(t, c.d, c.stored).Input, change, nil)
		must(t, err)
		expect(t, fmt.Sprintf("the change from %s to %s in %s", c.stored, c.in, c.d.Name()), actions(c.d, statements), c.want)
	}
}

func TestChangesOfColumnsDependOnTheStoredNames(t *testing.T) {
	for _, c := range []struct {
		d                dialect.Dialect
		kind             record.ChangeKind
		stored, in, want string
	}{
		{inPostgres, record.RenameColumn, "old c", "int", ""}, // a later change has reused the old name
		{inPostgres, record.RenameColumn, "other", "int", ""},
		{inPostgres, record.RenameColumn, "old", "int", `RENAME COLUMN "old" TO "c"`},
		{inPostgres, record.DropColumn, "OLD", "int", ""},
		{inMySQL, record.DropColumn, "OLD", "int", "DROP COLUMN `OLD`"},
		{inMySQL, record.AddColumn, "C", "int", ""},
		{inMySQL, record.AddColumn, "old", `int//"Default":"7"`, "ADD COLUMN `c` INT DEFAULT '7'"},
		{inOracle, record.AddColumn, "old", "int", `ADD ("c" NUMBER(10))`},
		{inOracle, record.DropColumn, "old", "int", `DROP COLUMN "old"`},
		{inOracle, record.RenameColumn, "old", "bigint", `RENAME COLUMN "old" TO "c"; MODIFY ("c" NUMBER(19))`},
	} {
		s, stored := oneColumn(t, c.d, c.in), new(record.Schema)
		for name := range strings.FieldsSeq(c.stored) {
			stored.Columns = append(stored.Columns, record.Column{Name: name, Type: record.Of(record.Int)})
		}
		statements, err := s.Alterations(stored, record.ColumnChange{Kind: c.kind, OldName: "old", Column: s.Input.Columns[0]}, nil)
		must(t, err)
		expect(t, fmt.Sprintf("%s with the columns %s in %s", c.kind, c.stored, c.d.Name()), actions(c.d, statements), c.want)
	}
}

func TestBehindADriverNullsAreAllowedAndDefaultsRefused(t *testing.T) {
	s := oneColumn(t, inOracle, `int/number(10)/"NotNull":true,"Default":"7"`)
	expect(t, "allowing null", actions(inOracle, s.relaxation(s.Input.Columns[0])), `MODIFY ("c" NULL)`)
	_, err := s.Alterations(new(record.Schema), record.ColumnChange{Kind: record.AddColumn, Column: s.Input.Columns[0]}, nil)
	expect(t, "adding a default", fmt.Sprint(err), "adding column c with a default is not implemented for Oracle; add it to table t yourself")
}

func TestSQLiteIsRebuiltOnlyForInferredNumbersThatWiden(t *testing.T) {
	db := newSQLite(t)
	for _, c := range []struct{ catalog, stored, in, want string }{
		{"MongoDB", "INT", "double", "DOUBLE"},
		{"MongoDB", "INT", "string", "TEXT"},
		{"MongoDB", "INT", "decimal(12,2)", "DECIMAL(12,2)"},
		{"MongoDB", "INT", "decimal(30,2)", "DECIMAL_TEXT(30,2)"},
		{"MongoDB", "INT", "bigint", "INT"},
		{"MongoDB", "DOUBLE", "string", "DOUBLE"},
		{"MongoDB", "DECIMAL(9,2)", "decimal(10,3)", "DECIMAL(10,3)"},
		{"MongoDB", "DECIMAL(9,2)", "decimal(10,2)", "DECIMAL(9,2)"},
		{"MySQL", "INT", "double", "INT"},
	} {
		db.setUp(t, "DROP TABLE IF EXISTS t; CREATE TABLE t (c "+c.stored+"); INSERT INTO t VALUES (7)")
		reported := false
		s := oneColumn(t, db.d, c.in).Reporting(func(report.Difference) { reported = true })
		s.Input.Catalog = c.catalog
		must(t, s.Alter(t.Context(), db.conn, db.transact, []record.ColumnChange{{Kind: record.ModifyColumn, OldName: "c", Column: s.Input.Columns[0]}}))
		expect(t, fmt.Sprint("the type after ", c), db.value(t, "SELECT type FROM t, pragma_table_info('t') WHERE c + 0 = 7"), c.want)
		expect(t, fmt.Sprint("a loss is reported for ", c), reported, strings.Contains(c.want, "_TEXT"))
	}
}

func TestEvolvedNumbersInSQLiteStayNumbersUpTo15Digits(t *testing.T) {
	db := newSQLite(t)
	for _, c := range []struct{ stored, in, want string }{
		{"BIGINT", "decimal(15,2)", "DECIMAL(21,2)"},
		{"BIGINT", "decimal(16,2)", "DECIMAL_TEXT(21,2)"},
		{"DECIMAL_TEXT(20,1)", "decimal(15,2)", "DECIMAL_TEXT(21,2)"},
	} {
		db.setUp(t, "DROP TABLE IF EXISTS t; CREATE TABLE t (c "+c.stored+")")
		s := oneColumn(t, db.d, c.in)
		info, err := db.d.Describe(t.Context(), db.conn, s.Path)
		must(t, err)
		_, err = s.Evolve(t.Context(), db.conn, info, noLog)
		must(t, err)
		expect(t, fmt.Sprint("the type after ", c), db.value(t, "SELECT type FROM pragma_table_info('t')"), c.want)
	}
}

// withoutTransactions is a database whose DDL is not transactional.
type withoutTransactions struct{ dialect.Dialect }

func (d withoutTransactions) Traits() dialect.Traits {
	traits := d.Dialect.Traits()
	traits.TransactionalDDL = false
	return traits
}

func TestAnotherWriterMayBeFaster(t *testing.T) {
	db, ctx := newSQLite(t), t.Context()
	direct := func(ctx context.Context, do func(context.Context) error) error { return do(ctx) }
	for _, d := range []dialect.Dialect{db.d, withoutTransactions{db.d}} {
		for _, isFaster := range []bool{true, false} {
			db.setUp(t, "DROP TABLE IF EXISTS t; CREATE TABLE t (c INT, old INT)")
			db.refuse = func(statement string) error {
				if isFaster {
					db.setUp(t, statement)
				}
				return errInterrupted
			}
			s := oneColumn(t, d, "int", 0)
			s.Input.PrimaryKey = &record.PrimaryKey{Columns: s.Columns}
			err := s.Alter(ctx, db.conn, direct, []record.ColumnChange{{Kind: record.DropColumn, OldName: "old"}})
			expect(t, "a refused change of a column succeeds", err == nil, isFaster)
			expect(t, "a refused key succeeds", s.AddKey(ctx, db.conn, nil) == nil, isFaster)
		}
	}
}
