package mysqlcdc

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

func TestStatementsAreSplitAsTheServerDoes(t *testing.T) {
	for _, c := range []struct {
		how        syntax
		text, want string
	}{
		{syntax{}, "a#b\nc-- d\ne--f/*/ g */h --", "w:a w:c w:e s:- s:- w:f w:h"},
		{syntax{}, "/*!50100a*/ /*M!100000 b */ */", "w:a s:* s:/"},
		{syntax{mariadb: true}, "/*M!100000 b */", "w:b"},
		{syntax{}, "1 1.5 .5 1e-3 1st d.1e5 `d`.2 $é_Z9", "n:1 n:1.5 n:.5 n:1e-3 w:1st w:d s:. w:1e5 q:d s:. w:2 w:$é_Z9"},
		{syntax{}, `'\0\b\n\r\t\Z\%\_\\\'\x''' "a""b"`, "t:\x00\b\n\r\t\x1a\\%\\_\\'x' t:a\"b"},
		{syntax{}, "`a``b\\` c", "q:a`b\\ w:c"},
		{syntax{sqlMode: 1<<20 | 4}, `'a\' "b"`, `t:a\ q:b`},
	} {
		var got []string
		for _, one := range scan(c.text, c.how) {
			got = append(got, fmt.Sprintf("%c:%s", "-wqtns"[one.kind], one.text))
		}
		equal(t, "the tokens of "+c.text, strings.Join(got, " "), c.want)
	}
}

func TestAStatementHasAnActionAndTables(t *testing.T) {
	for want, statements := range map[action][]string{
		harmless: {"", "GRANT ALL ON t TO u", "REVOKE ALL ON t FROM u", "SET PASSWORD = 'x'", "SET DEFAULT ROLE r TO u", "RENAME USER a TO b",
			"ANALYZE LOCAL TABLE t", "DROP /*!40005 TEMPORARY */ TABLE t", "CREATE TEMPORARY TABLE t (a int)", "CREATE OR REPLACE VIEW t AS SELECT 1",
			"ALTER USER u", "DROP PROCEDURE t", "DROP FUNCTION t", "DROP EVENT t", "CREATE SEQUENCE s", "CREATE SPATIAL REFERENCE SYSTEM 1",
			"RELEASE SAVEPOINT a"},
		unknown: {"CALL x.p() => shop.call x.p", "DROP THING => shop.drop shop.thing", "SELECT 1 FOR UPDATE => shop.select shop.for shop.update"},
		changesRows: {"insert delayed into x.t select * from u => x.t", "ANALYZE UPDATE `t`, u SET a = 1 => shop.t shop.u",
			"LOAD XML INFILE 'f' REPLACE INTO TABLE t => shop.t"},
		truncatesTable: {"TRUNCATE TABLE x.t; => x.t", "TRUNCATE `table` => shop.table", "TRUNCATE .t => shop.t"},
		repairsTables:  {"REPAIR LOCAL TABLE t, u QUICK => shop.t shop.u"},
		dropsTables:    {"DROP TABLES IF EXISTS t, x.u, v => shop.t x.u shop.v"},
		renamesTables:  {"RENAME TABLES IF EXISTS t WAIT 1 TO x.u, v TO t => shop.t x.u shop.v"},
		altersTable: {"ALTER TABLE t RENAME KEY a TO b, RENAME INDEX c TO d, RENAME COLUMN e TO f => shop.t", "ALTER TABLE x.t RENAME AS u => x.t shop.u",
			"CREATE FULLTEXT INDEX i ON x.t (a) => x.t"},
		altersDatabase: {"CREATE SCHEMA IF NOT EXISTS x => x.", "ALTER DATABASE CHARACTER SET latin1 => shop."},
		dropsDatabase:  {"DROP SCHEMA IF EXISTS X => x.", "CREATE OR REPLACE DATABASE x => x."},
	} {
		for _, line := range statements {
			text, tables, _ := strings.Cut(line, " => ")
			st := offline(t, true).parse(loggedQuery{text: text, database: "shop"})
			var got []string
			for _, path := range st.tables {
				got = append(got, path.Database+"."+path.Table)
			}
			equal(t, "the action of "+text, st.action, want)
			equal(t, "the tables of "+text, strings.Join(got, " "), tables)
		}
	}
}

// alter returns the event for an ALTER TABLE statement of a strict session.
func alter(t *testing.T, db *database, before *record.Schema, clauses string) *cdc.Event {
	t.Helper()
	l := db.logOf([]*record.Schema{before})
	check(t, l.statement(canceled(), db.parse(loggedQuery{text: "ALTER TABLE shop.t " + clauses, sqlMode: 1 << 22})))
	if len(l.queue) == 0 {
		return &cdc.Event{Schema: before}
	}
	return &l.queue[0]
}

func TestOnlyAWiderTypeKeepsAllValues(t *testing.T) {
	db := offline(t, false)
	for want, changes := range map[cdc.Effect][]string{
		0: {"tinyint > smallint", "smallint unsigned > mediumint", "int unsigned > int(5) zerofill", "mediumint unsigned > int unsigned",
			"decimal(5,2) > decimal(6,3)", "decimal(5,2) unsigned > decimal(5,2)", "decimal(5,2) > decimal(38,2)", "time(2) > time(3)",
			"char(3) > char(4)", "char(3) > varchar(3)", "varchar(63) > tinytext", "tinytext > text", "tinytext > varchar(255)",
			"text charset latin1 > mediumtext", "longtext charset latin1 > longtext", "text > text collate utf8mb4_bin", "enum('ab') > varchar(2)",
			"set('a','b') > varchar(3)", "binary(3) > varbinary(3)", "varbinary(255) > tinyblob", "blob > longblob", "int > int not null"},
		cdc.Rewrites: {"int > mediumint", "int unsigned > int", "tinyint > bigint unsigned", "bool > int", "tinyint > bool", "int > int auto_increment",
			"decimal(5,2) > decimal(5,3)", "decimal(5,2) > decimal(9,1)", "decimal(5,2) > decimal(5,2) unsigned", "decimal(5,2) > decimal(39,2)",
			"float > double", "time(3) > time(2)", "datetime > timestamp", "timestamp > timestamp not null", "varchar(4) > varchar(3)",
			"varchar(64) > tinytext", "text > tinytext", "text charset latin1 > text", "char(3) > char(3) charset utf8", "varbinary(3) > varchar(3)",
			"enum('ab') > varchar(1)", "enum('a') > enum('A')", "set('a','b') > varchar(2)", "set('a','b') > set('a')", "binary(3) > binary(4)",
			"varbinary(256) > tinyblob", "int > varchar(20)"},
	} {
		for _, change := range changes {
			from, to, _ := strings.Cut(change, " > ")
			equal(t, "the effect of "+change, alter(t, db, db.tableWith(t, "t", "c "+from), "MODIFY c "+to).Effect, want)
		}
	}
}

func TestOnlyADefaultThatIsStoredAsWrittenFillsANewColumn(t *testing.T) {
	db := offline(t, false)
	for column, want := range map[string]any{
		"int DEFAULT -5": int64(-5), "int DEFAULT 1.5": nil, "int DEFAULT 0x10": nil, "year DEFAULT 24": nil,
		"bool DEFAULT FALSE": int64(0), "bool DEFAULT TRUE": int64(1), "bool DEFAULT 2": nil, "bit DEFAULT b'0'": int64(0),
		"decimal(5,2) DEFAULT 1.25": "1.25", "decimal(5,2) DEFAULT 1.255": nil, "decimal(5,2) DEFAULT 3": int64(3), "decimal DEFAULT 1e2": nil,
		"float DEFAULT 1.2345": "1.2345", "float DEFAULT 1234567": nil, "double DEFAULT 2": int64(2), "double DEFAULT -0": nil, "float(3,1) DEFAULT 1.25": nil,
		"varchar(3) DEFAULT 'a '": "a ", "char(3) DEFAULT 'a '": nil, `char(3) DEFAULT 'a\0'`: nil, "char(3) DEFAULT 007": nil, "char(3) DEFAULT 'a' 'b'": nil,
		"enum('a') DEFAULT 'a'": "a", "enum('a') DEFAULT 'A'": nil, "enum('2','1') DEFAULT 1": nil, "set('a') DEFAULT ''": "", "binary(2) DEFAULT 'a'": nil,
		"date DEFAULT '0000-01-01'": nil, "date DEFAULT '2023-02-29'": nil, "datetime DEFAULT '2024-01-02 03:04:05'": "2024-01-02 03:04:05",
		"datetime DEFAULT '2024-01-02 03:04:05.6'": nil, "datetime ON UPDATE now()": nil, "int PRIMARY KEY": nil, "int, ALTER c DROP DEFAULT": nil,
	} {
		e := alter(t, db, db.tableWith(t, "t", "id int"), "ADD c "+column)
		equal(t, "the default of "+column, e.Schema.Columns[1].Default, want)
		equal(t, "rows are copied again for "+column, e.Effect == cdc.Rewrites, want == nil)
	}
}

func TestChangesLeadATargetToTheNewColumns(t *testing.T) {
	db := offline(t, false)
	before := db.tableWith(t, "t", "id int PRIMARY KEY, a int, b text")
	for clauses, want := range map[string]string{
		"WAIT 5 ADD c int DEFAULT NULL;":       "t columns +c",
		"CHANGE A c bigint":                    "t columns a>c",
		"RENAME COLUMN A TO c, ADD a int":      "t columns +c rewrites",
		"CHANGE a b int, CHANGE b a text":      "t columns -a -b +b +a rewrites",
		"CHANGE id n smallint":                 "t columns id>n rewrites removes",
		"ADD a int, DROP gone, DROP B CASCADE": "t columns -b",
		"ENGINE = MyISAM":                      "t columns",
		"ENGINE = BLACKHOLE":                   "t columns adds removes",
		"IMPORT TABLESPACE":                    "t altered adds removes",
		"REPAIR PARTITION p":                   "t altered removes",
		"COALESCE PARTITION 2":                 "t ",
		"DISABLE KEYS, ORDER BY a, b":          "t ",
		"REORGANIZE PARTITION p INTO (PARTITION q VALUES LESS THAN (5))": "t ",
	} {
		equal(t, "the event of "+clauses, eventText(alter(t, db, before, clauses), []*record.Schema{before}), want)
	}
	e := alter(t, db, before, "ADD x int FIRST, ADD y int AFTER x, RENAME COLUMN b TO c")
	same(t, "the columns before the new ones", []string{e.Changes[0].After, e.Changes[1].After}, "", "x")
	equal(t, "renamed columns", fmt.Sprint(e.Renamed), "map[b:c]")
	capitalized := alter(t, db, before, "ADD Total int FIRST").Schema
	equal(t, "a renamed column with capitals", alter(t, db, capitalized, "RENAME COLUMN Total TO sum").Schema.Columns[0].Name, "sum")
	equal(t, "the key after DROP PRIMARY KEY", alter(t, db, before, "DROP PRIMARY KEY").Schema.PrimaryKey, nil)
	before.PrimaryKey = &record.PrimaryKey{Columns: []string{"a"}}
	after := alter(t, db, before, "CHANGE a c int, ADD a int").Schema
	same(t, "the key that the job names", after.PrimaryKey.Columns, "c")
	equal(t, "its column is NOT NULL", after.Columns[1].NotNull, true)
	equal(t, "that key without its column", alter(t, db, before, "DROP a").Schema.PrimaryKey, nil)
}

func TestAClauseThatIsNotUnderstoodIsNotApplied(t *testing.T) {
	db := offline(t, true)
	for clauses, want := range map[string]string{
		"SHUFFLE": "the clause SHUFFLE", "ADD c money": "the type of column c", "ADD c int SHINY": "SHINY in the definition",
		"ADD c char(x)": "the type of column c", "ADD c enum(x'e4')": "the type of column c", "ADD c text CHARSET none": "the character set none",
		"ADD c int, MODIFY c text": "both adds and changes", "ALTER a SET SHINY": "the clause SET", "CHANGE a B int": "a second column",
		"PARTITION BY HASH (a) SELECT 1": "the clause PARTITION",
	} {
		a := db.alterationOf(db.parse(loggedQuery{text: "ALTER TABLE t " + clauses}))
		mentions(t, clauses, a.apply(definitionOf(db.tableWith(t, "t", "a int, b int"))), want)
	}
	mentions(t, "sql_mode = ORACLE", db.alterationOf(db.parse(loggedQuery{text: "ALTER TABLE t ADD c date", sqlMode: 512})).err, "this sql_mode")
}

func TestTablesOfOnlineSchemaChangesAreKnownByName(t *testing.T) {
	for name, want := range map[string]string{"_t_gho": "[t]", "_t_20240102030405_del": "[t]", "__t_new": "[_t t]", "t_new": "[]", "_t_newer": "[]"} {
		equal(t, "the origins of "+name, fmt.Sprint(migratedFrom(name)), want)
	}
}

func TestTypesAndIndexesAtTheirLimitsAreThoseOfTheCatalog(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)")
		var steps []ddlStep
		for _, statements := range []string{
			"ALTER TABLE t ADD (a float(24), b float(25), c text(63), d text(64), e blob(255), f blob(256), g blob(65536), i binary, j year(4))",
			"ALTER TABLE t ADD (k int1, l int2, m int3, n int4, o float4, p float8, q boolean, r nchar varying(2), s long varchar, u int SERIAL DEFAULT VALUE)",
			"SET sql_mode = ''; ALTER TABLE t ADD v varchar(16384), ADD w varbinary(65536); SET sql_mode = DEFAULT",
			`SET sql_mode = 'NO_BACKSLASH_ESCAPES'; ALTER TABLE t ADD x set('a\', x'62', 'éé'); SET sql_mode = DEFAULT`,
			"ALTER TABLE t ADD KEY (k), ADD KEY (K, l), ADD KEY (k, m), ADD `primary` int UNIQUE, ADD KEY Zed (l), DROP PRIMARY KEY, ADD PRIMARY KEY (c(5))",
			"ALTER TABLE t DROP k, DROP KEY zed, ADD y point NOT NULL, ADD SPATIAL KEY (y)",
			"ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES t (u), ADD KEY serves (n, m)",
			"mysql: SET default_collation_for_utf8mb4 = utf8mb4_general_ci; ALTER TABLE t ADD z char CHARSET utf8mb4",
			"mariadb: CREATE OR REPLACE TABLE t (a varchar(768) UNIQUE, b varchar(769) UNIQUE, c int, h text(0), UNIQUE (c) USING HASH) `PAGE_COMPRESSED` = 0",
			"mariadb: CREATE OR REPLACE TABLE t (a varchar(250) UNIQUE, b varchar(251) UNIQUE) ENGINE = MyISAM",
			"DROP TABLE t; SET NAMES latin1; CREATE TABLE t SELECT 1 AS `\xfc`; SET NAMES utf8mb4",
		} {
			steps = append(steps, ddlStep{statements, "*"})
		}
		s.follows([]string{"t"}, steps)
	})
}

func TestACatalogThatIsAheadIsNotBelieved(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mysql", "CREATE TABLE t (id int, a int); CREATE TABLE _t_gho LIKE t; FLUSH BINARY LOGS")
	r := s.record("t")
	r.yields("ALTER TABLE _t_gho CHANGE a b int; RENAME TABLE t TO old, _t_gho TO t", "{ t columns a>b rewrites }")
	r.yields(unlogged("CREATE TABLE n (id int)")+"DROP TABLE t; RENAME TABLE n TO t; RENAME TABLE t TO away",
		"{ t altered drops } { t columns -b rewrites adds removes } { t altered drops }")
	r.loses("RENAME TABLE away TO t; ALTER TABLE t ADD c int", "it has been changed again since")
	r = s.record("t")
	r.yields("ALTER TABLE t PASSWORD = 'ignored'", "{ t altered rewrites adds removes }")
	r.yields("DROP TABLE t; CREATE TABLE t (id int, c int) PASSWORD = 'ignored'", "{ t altered drops } { t cleared t altered rewrites adds removes }")
	r.loses("ALTER TABLE t PASSWORD = 'ignored'; ALTER TABLE t DROP c", "it has been changed again since")
	s.exec("DROP TABLE t; CREATE TABLE t (v text); ALTER DATABASE shop CHARSET latin1")
	r.transactions()
	equal(t, "the collation that a database no longer has", r.tables[0].Columns[0].Collation, "")
	m := &tableMap{columns: []format{{kind: typeBlob}}}
	mentions(t, "rows without a character set", r.db.readable(r.tables[0], m), "the character set of column v")
}
