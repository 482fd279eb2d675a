package mysql

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/record"
)

func TestColumnsAndConstraintsAreAltered(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, d server) {
		s.Exec("CREATE TABLE t (id int(5) unsigned zerofill AUTO_INCREMENT UNIQUE, c int, v varchar(5) DEFAULT 'it''s' COMMENT 'x', UNIQUE KEY i (id, c))")
		ctx, table := t.Context(), pathOf("t")
		info := &dialect.TableInfo{Schema: &record.Schema{Path: table}}
		s.Apply("widen a number", s.Must(d.Widen(ctx, s.Conn, info, "id", "BIGINT"))...)
		s.Apply("widen a text", s.Must(d.Widen(ctx, s.Conn, info, "v", "VARCHAR(9)"))...)
		s.Apply("widen to a long text", s.Must(d.Widen(ctx, s.Conn, info, "v", "LONGTEXT"))...)
		s.Check("widen a missing column")(d.Widen(ctx, s.Conn, info, "i", "INT"))
		s.Apply("rename index", d.RenameMember(table, dialect.Member{Kind: dialect.IndexMember, Name: "i"}, "j")...)
		s.Apply("drop unique", d.DropUnique(table, "j")...)
		for _, text := range []string{
			"timestamp/timestamp", `string/text/"Collation":"latin1_bin","Default":"it's \\","Comment":"it's \\"`, `string/json/"Default":"1"`,
			`boolean/bit(1)/"Default":true`, `bigint/bigint/"NotNull":true`,
		} {
			c := columnOf(t, text)
			s.Apply("retype", d.Retype("t", record.Column{}, c, c.Source))
			s.Apply("alter column", d.AlterColumn(table, dialect.ColumnEdit{Result: dialect.DefinedColumn{Column: c}})...)
		}
		moved := []dialect.DefinedColumn{{Column: columnOf(t, "int/int"), Clauses: []string{"DEFAULT 1", "INVISIBLE"}}, {Column: columnOf(t, "bigint/bigint")}}
		moved[0].Name = "v"
		s.Apply("move", d.MoveColumns(table, "", moved))
		s.Apply("options", append(d.CommentOnTable(table, "it's"), d.SetDefaultCollation(table, "utf8mb4_bin"))...)
		for _, m := range []dialect.Member{
			{Kind: dialect.CheckMember, Name: "k", Definition: "CONSTRAINT k CHECK (c > 0)"},
			{Kind: dialect.IndexMember, Name: "k", Definition: "KEY k (c)"},
			{Kind: dialect.IndexMember, Primary: true, Definition: "PRIMARY KEY (c)"},
			{Kind: dialect.ForeignKeyMember, Name: "k", Definition: "CONSTRAINT k FOREIGN KEY (c) REFERENCES t (id)"},
		} {
			s.Apply("add and drop", append(d.AddConstraint(table, m), d.DropConstraint(table, m)...)...)
			s.Check("can be renamed")(d.RenameMember(table, m, "l") != nil)
		}
		s.Apply("add key", d.ReplacePrimaryKey(table, "", []string{"c"}))
		s.Apply("replace key", d.ReplacePrimaryKey(table, "PRIMARY", []string{"v", "c"}))
		s.Apply("drop key", d.ReplacePrimaryKey(table, "PRIMARY", nil))
		s.Apply("ledger", d.LedgerDDL("ledger"))
	})
}

func TestNewTablesSuitTheServer(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, d server) {
		ctx, table := t.Context(), pathOf("t")
		for _, text := range []string{
			"int/int", "string/uuid", "string/inet4", "string/inet6", "bytes/geomcollection", "bytes/vector(3)", "string/decimal(40,30)",
			"string/decimal(40,31)",
		} {
			c, err := d.Substitute(ctx, s.Conn, table, columnOf(t, text))
			s.Check("substitute of %s", text)(c.Source, err)
		}
		s.Check("suffix")(d.Suffix(ctx, s.Conn, table))
		s.Check("suffix in a missing database")(d.Suffix(ctx, s.Conn, pathOf("missing.t")))
		s.Exec("ALTER DATABASE CHARACTER SET latin1")
		s.Check("suffix in latin1")(d.Suffix(ctx, s.Conn, pathOf("replay_mysql.t")))
		index := dialect.LayoutIndex{Parts: []dialect.IndexPart{{Column: 1, Prefix: 255}, {Column: 0}}}
		key, err := d.LongKey(ctx, s.Conn, index, []string{"a", "b"})
		s.Check("long key")(key, err)
		s.Exec("CREATE TABLE t (a int, b text, UNIQUE (" + key + "))")
		for _, version := range []string{"8.0.12", "8.0.13", "10.3.39-MariaDB", "10.4.0-MariaDB", "8.1.0-TiDB", "8.1.0-OceanBase", "new"} {
			driverOf(t, s).answers["SELECT VERSION()"] = version
			key, err := d.LongKey(ctx, s.Conn, index, []string{"a", "b"})
			s.Check("%s has long keys", version)(key != "", err)
		}
	})
}

func driverOf(t *testing.T, s *replaytest.Session) (c *mysqlConn) {
	err := s.Conn.Raw(func(session any) error {
		c = session.(*mysqlConn)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestCommentsAreLimitedInCharacters(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, d server) {
		long := strings.Repeat("表", 2049)
		s.Exec("CREATE TABLE t (c int" + d.Comment(long, false) + ")" + d.Comment(long, true))
		s.Want("1024", "SELECT CHAR_LENGTH(column_comment) FROM information_schema.columns WHERE table_schema = DATABASE()")
		s.Want("2048", "SELECT CHAR_LENGTH(table_comment) FROM information_schema.tables WHERE table_schema = DATABASE()")
	})
}
