package mysqlcdc

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	driver "github.com/go-sql-driver/mysql"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/record"
)

// everyType has a column of each type that all servers have.
const everyType = "CREATE TABLE every (id int AUTO_INCREMENT PRIMARY KEY, flag int NOT NULL DEFAULT 0, a tinyint(1), b tinyint, c tinyint unsigned," +
	" d smallint, e smallint unsigned, f mediumint, g mediumint unsigned, h int, i int unsigned, j bigint, k bigint unsigned," +
	" l decimal(10,2), m decimal(38,18), n decimal(65,30), o decimal(5,0) unsigned, p float, q double, r float unsigned, s bit(1)," +
	" t bit(10), u bit(64), v year, w date, x time, y time(3), z datetime, aa datetime(6), ab timestamp NULL, ac timestamp(6) NULL," +
	" ad char(4), ae varchar(10), af varchar(300), ag text, ah longtext, ai binary(4), aj varbinary(4), ak blob," +
	" al enum('red','it''s','gr,een'), am set('a','b','c''d'), an varchar(20) CHARACTER SET latin1, ao text CHARACTER SET gbk," +
	" ap char(3) CHARACTER SET utf16, aq varchar(10) CHARACTER SET cp1251, ar varchar(10) CHARACTER SET sjis, at tinytext, au mediumblob," +
	" av json, aw point)"

// ddlStep is some statements, and the events that they cause. A prefix limits it to one product.
type ddlStep struct{ statements, events string }

// follows runs the steps, and only then reads the log. After each step, the first table must be defined as the catalog had it then.
func (s *server) follows(tables []string, steps []ddlStep) {
	s.t.Helper()
	r := s.record(tables...)
	var ran []ddlStep
	var catalog []*record.Schema
	for _, one := range steps {
		if part, rest, ok := strings.Cut(one.statements, ": "); ok && !strings.Contains(part, " ") {
			one.statements = rest
			if part != s.part {
				continue
			}
		}
		r.step(one.statements)
		ran = append(ran, one)
		catalog = append(catalog, r.describe(tables[0]))
	}
	events, definitions, err := r.read()
	for i, got := range events {
		if want := ran[i].events; got != want && (want != "*" || strings.Contains(got, "broken") || strings.Contains(got, "adds")) {
			s.t.Errorf("%s\n got %s\nwant %s", ran[i].statements, got, want)
		}
		if catalog[i] == nil {
			continue
		}
		got := definitionLines(definitions[i][0])
		want := definitionLines(catalog[i])
		for n := range want {
			if len(got) != len(want) || got[n] != want[n] {
				s.t.Fatalf("%s\n got %s\nwant %s", ran[i].statements, got[min(n, len(got)-1)], want[n])
			}
		}
	}
	if err != nil && !s.t.Failed() { // a timeout must not earn a difference a rerun
		s.t.Fatalf("%s: %v", ran[len(events)].statements, err)
	}
}

// definitionLines leaves out defaults, of which the catalog and the statements know different ones.
func definitionLines(s *record.Schema) (lines []string) {
	add := func(v any) {
		text, _ := json.Marshal(v)
		lines = append(lines, string(text))
	}
	add(s.Names())
	for _, c := range s.Columns {
		c.Default = nil
		add(c)
	}
	add([]any{s.PrimaryKey, s.Constraints, s.Comment})
	add(factsOf(s))
	return lines
}

// modern runs a test on the tapes of MariaDB and MySQL 8.4, or on these servers if it is part of TestOnLiveServers.
func modern(t *testing.T, test func(t *testing.T, s *server)) {
	open := tapedServer
	if strings.HasPrefix(t.Name(), "TestOnLiveServers/") {
		open = newServer
	}
	cdctest.Everywhere(t, []string{"mariadb", "mysql"}, open, test)
}

func TestDefinitionsAreThoseOfTheCatalog(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE parent (id int PRIMARY KEY)", "CREATE TABLE t (id int PRIMARY KEY)")
		var steps []ddlStep
		for _, statements := range []string{
			"ALTER TABLE t ADD (a int, b int, c int, d int)",
			"ALTER TABLE t MODIFY d int AFTER a, MODIFY a int AFTER b",
			"DROP TABLE t; " + strings.Replace(everyType, "every", "t", 1),
			"ALTER TABLE t CONVERT TO CHARACTER SET latin1 COLLATE latin1_bin",
			"ALTER TABLE t ADD late text, CONVERT TO CHARSET utf8mb4, MODIFY ae varchar(10) CHARACTER SET ascii",
			`DROP TABLE t; CREATE TABLE IF NOT EXISTS t (id serial, a integer(5) zerofill, b bool, c dec, d numeric(7), e fixed(9,3) unsigned, f real, g double precision(8,2), h float(30), i float(3),
j national char(3), k nvarchar(4), l character varying(5) binary, m long, n long varbinary, o text(100), p blob(300), q char byte, r char(2) ascii, s varchar(3) unicode, u bit, v datetime(0), w time(2),
x varchar(9) charset binary, y text character set binary, z int8 signed, aa middleint unsigned, ab geometrycollection, ac tinyint(1) unsigned, ad char(0), ae tinytext charset utf32, af varchar(3) collate utf8_bin,
1st int comment 'it''s' check (1st > 0), ag int AS (1st * 2) VIRTUAL, ah timestamp(3) NULL DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE now(3), ai int invisible, period int, aj enum('a ', 0x62),
CONSTRAINT ck CHECK (1st < 9), KEY (a, b DESC), UNIQUE KEY USING BTREE (a), CONSTRAINT one UNIQUE (c), UNIQUE (l(2)), UNIQUE whole (k(4)), INDEX (m(5)), FULLTEXT ft (o))
ENGINE = InnoDB, DEFAULT CHARSET = latin1 ROW_FORMAT DYNAMIC COMMENT 'all' AUTO_INCREMENT 5`,
			"ALTER TABLE t ADD PRIMARY KEY (a, z), ADD UNIQUE (m(7)), RENAME INDEX one TO two, ALGORITHM = COPY, LOCK = SHARED",
			"ALTER TABLE t DROP CONSTRAINT two, DROP INDEX a, DROP CONSTRAINT ck, DROP o, ALTER b SET DEFAULT 1, ALTER COLUMN c DROP DEFAULT",
			"CREATE UNIQUE INDEX u USING BTREE ON t (d, e) COMMENT 'x' ALGORITHM = INPLACE",
			"ALTER TABLE t CHANGE d e decimal(7) AFTER f, CHANGE e d decimal(9,3) unsigned FIRST, RENAME COLUMN z TO zz, ADD z int AFTER zz",
			"DROP INDEX u ON t",
			"DROP INDEX `PRIMARY` ON t",
			"ALTER TABLE t ADD tail varchar(5), DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin COMMENT = 'other', MODIFY j char(3)",
			"ALTER TABLE t ADD p_id int, ADD CONSTRAINT fk FOREIGN KEY (p_id) REFERENCES parent (id) ON DELETE SET NULL ON UPDATE NO ACTION",
			"ALTER TABLE t DROP FOREIGN KEY fk, ADD (one int UNIQUE, two char(2) NOT NULL, INDEX (two)), FORCE",
			"ALTER /* c */ TABLE t /*!50100 ADD ran int, */ /*!99999 ADD skipped int, */ /*M!100000 ADD maria int, */ ADD last int -- end",
			`SET sql_mode = 'ANSI'; ALTER TABLE "t" ADD "a\" real COMMENT 'x', ADD "b""c" int AFTER "id"; SET sql_mode = DEFAULT`,
			"SET NAMES latin1; ALTER TABLE t ADD `gr\xf6\xdfe` enum('\xe4'); SET NAMES utf8mb4",
			"SET explicit_defaults_for_timestamp = OFF; ALTER TABLE t ADD stamp timestamp DEFAULT '2020-01-01'; SET explicit_defaults_for_timestamp = ON",
			"mysql: ALTER TABLE t ADD INDEX ((a + 1)), ADD g2 point SRID 0, ADD js json DEFAULT (JSON_ARRAY()), ALTER ai SET VISIBLE, ALTER INDEX whole INVISIBLE",
			"mysql: DROP TABLE t; SET sql_generate_invisible_primary_key = ON; CREATE TABLE t (v text); SET sql_generate_invisible_primary_key = OFF; INSERT INTO t VALUES ('a')",
			"mariadb: SET STATEMENT lock_wait_timeout = 5 FOR ALTER ONLINE TABLE IF EXISTS t NOWAIT COMMENT 'online'",
			"mariadb: ALTER TABLE t ADD IF NOT EXISTS a int UNIQUE, DROP IF EXISTS nothing, MODIFY IF EXISTS neither int, ADD INDEX IF NOT EXISTS whole (a), DROP INDEX IF EXISTS none",
			"mariadb: CREATE OR REPLACE TABLE t (id uuid KEY, a inet6, b inet4, c json, d text COMPRESSED, e varchar(9) COLLATE uca1400_ai_ci, f text UNIQUE, g varchar(1000), h int, UNIQUE (g))",
			"mariadb: INSERT INTO t (id) VALUES (UUID()); CREATE OR REPLACE UNIQUE INDEX g ON t (h)",
			"mariadb: SET binlog_alter_two_phase = ON; ALTER TABLE t CHANGE a b inet6, CHANGE b a inet4, ALGORITHM = COPY; SET binlog_alter_two_phase = OFF",
			"DROP TABLE t; CREATE TABLE t (PRIMARY KEY (id)) SELECT 1 id, 'é' AS `ü`",
			"DROP TABLE t; CREATE TABLE t LIKE parent",
			"ALTER TABLE t ADD v int PARTITION BY HASH (id) PARTITIONS 2",
			"ALTER TABLE t DROP v REMOVE PARTITIONING",
		} {
			steps = append(steps, ddlStep{statements, "*"})
		}
		s.follows([]string{"t"}, steps)
	})
}

func TestAlterTableSaysWhatHappensToRows(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, n int, v varchar(5), e enum('a','b'), z set('a','b'), d decimal(5,2), at datetime(3)) CHARSET latin1")
		var steps []ddlStep
		for _, one := range []ddlStep{
			{"COMMENT 'x', ADD INDEX (n)", "columns"},
			{"ADD a1 int, ADD a2 decimal(5,2) NOT NULL DEFAULT -19.5, ADD a3 varchar(3) DEFAULT 'en', ADD a4 bool DEFAULT TRUE, ADD a5 date DEFAULT '2026-02-28'", "columns +a1 +a2 +a3 +a4 +a5"},
			{"DROP a1, DROP a2, DROP a3, DROP a4, CHANGE a5 x date", "columns -a1 -a2 -a3 -a4 a5>x"},
			{"DROP x, ADD x date", "altered rewrites"},
			{"DROP x, ADD x int", "columns -x +x rewrites"},
			{"CHANGE x n int, CHANGE n x int", "columns rewrites"},
			{"ADD b1 datetime DEFAULT CURRENT_TIMESTAMP", "columns +b1 rewrites"},
			{"ADD b2 int DEFAULT (1 + 1)", "columns +b2 rewrites"},
			{"ADD b3 enum('a') NOT NULL", "columns +b3 rewrites"},
			{"ADD b4 int NOT NULL", "columns +b4 rewrites"},
			{"ADD b5 decimal(5,2) DEFAULT 1.005", "columns +b5 rewrites"},
			{"ADD b6 timestamp NULL DEFAULT '2026-01-01 00:00:00'", "columns +b6 rewrites"},
			{"ADD b7 serial", "columns +b7 rewrites"},
			{"MODIFY id bigint, MODIFY v varchar(9), MODIFY e enum('c','b','a'), MODIFY z set('a','c','b'), MODIFY d decimal(9,3), MODIFY at datetime(6)", "columns ~id ~v ~e ~z ~d ~at"},
			{"CONVERT TO CHARACTER SET utf8mb4", "columns ~v ~e ~z ~b3"},
			{"MODIFY n int NOT NULL", "columns ~n"},
			{"MODIFY n int NULL", "columns ~n"},
			{"MODIFY n int unsigned", "columns ~n rewrites"},
			{"MODIFY v char(9)", "columns ~v rewrites"},
			{"MODIFY v text", "columns ~v"},
			{"MODIFY v text CHARACTER SET latin1", "columns ~v rewrites"},
			{"MODIFY e enum('a','b')", "columns ~e rewrites"},
			{"MODIFY z set('b','c','a')", "columns ~z rewrites"},
			{"MODIFY d decimal(9,2)", "columns ~d rewrites"},
			{"MODIFY at datetime", "columns ~at rewrites"},
			{"MODIFY id varchar(20)", "columns ~id rewrites removes"},
			{"ADD g int AS (d * 2) STORED", "columns +g rewrites"},
			{"MODIFY g int AS (d * 3) STORED", "altered rewrites"},
			{"MODIFY d decimal(12,2)", "columns ~d rewrites"},
		} {
			steps = append(steps, ddlStep{"ALTER TABLE t " + one.statements, "t " + one.events})
		}
		s.follows([]string{"t"}, append(steps,
			ddlStep{"SET sql_mode = ''; ALTER TABLE t MODIFY x int NOT NULL; SET sql_mode = DEFAULT", "t columns ~x rewrites"},
			ddlStep{"mariadb: ALTER IGNORE TABLE t ADD UNIQUE (x)", "t columns removes"}))
	})
}

func TestAnAddedColumnHasTheDefaultOfItsTime(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)")
		r := s.record("t")
		r.step("ALTER TABLE t ADD a decimal(5,2) NOT NULL DEFAULT 19.5, ADD b int DEFAULT '-1', ADD c varchar(5) NOT NULL DEFAULT 'it''s', ADD d bit DEFAULT b'1'")
		r.step("ALTER TABLE t ALTER a DROP DEFAULT, ALTER b SET DEFAULT 2, ALTER c DROP DEFAULT")
		_, tables, err := r.read()
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, step := range tables {
			for _, c := range step[0].Columns[1:] {
				got = append(got, fmt.Sprint(c.Default))
			}
		}
		same(t, "defaults", got, "19.5", "-1", "it's", "1", "<nil>", "2", "<nil>", "1")
	})
}

func TestStatementsOnWholeTables(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		const partitioned = " PARTITION BY LIST (id) (PARTITION p0 VALUES IN (0), PARTITION p1 VALUES IN (1), PARTITION p2 VALUES IN (2, 3))"
		s.exec("CREATE TABLE t (id int PRIMARY KEY, mail varchar(9))"+partitioned, "CREATE TABLE u (id int PRIMARY KEY, mail varchar(9))")
		s.follows([]string{"t", "u"}, []ddlStep{
			{"ANALYZE TABLE t; OPTIMIZE TABLE u; REPAIR TABLE u; FLUSH TABLES t; CREATE VIEW v AS SELECT * FROM t; DROP VIEW v; CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW DO 0; DROP TRIGGER g", ""},
			{"CREATE TABLE IF NOT EXISTS t (other int); CREATE TABLE IF NOT EXISTS t LIKE u; RENAME TABLE t TO x, x TO t", ""},
			{"ALTER TABLE t ADD PARTITION (PARTITION p4 VALUES IN (4)); ALTER TABLE t REBUILD PARTITION p0, p1; ALTER TABLE t ANALYZE PARTITION ALL", ""},
			{"ALTER TABLE t TRUNCATE PARTITION p0, p1", "t altered removes"},
			{"ALTER TABLE t DROP PARTITION p0", "t altered removes"},
			{"ALTER TABLE t REORGANIZE PARTITION p2 INTO (PARTITION p2 VALUES IN (2))", "t altered removes"},
			{"ALTER TABLE t EXCHANGE PARTITION p1 WITH TABLE u", "t altered adds removes, u altered adds removes"},
			{"mariadb: ALTER TABLE t CONVERT TABLE u TO PARTITION p5 VALUES IN (5)", "t altered adds, u altered drops"},
			{"mariadb: ALTER TABLE t CONVERT PARTITION p5 TO TABLE u", "t altered removes, u altered rewrites adds removes"},
			{"ALTER TABLE t REMOVE PARTITIONING", ""},
			{"TRUNCATE t", "t cleared"},
			{"CREATE TABLE _t_gho LIKE t; ALTER TABLE _t_gho CHANGE mail email varchar(20); RENAME TABLE t TO _t_del, _t_gho TO t; DROP TABLE _t_del", "t columns mail>email rewrites"},
			{"CREATE TABLE __t_new (id bigint PRIMARY KEY, email varchar(20)); ALTER TABLE __t_new ADD e enum('a'); RENAME TABLE t TO _t_old, __t_new TO t; DROP TABLE _t_old", "t columns ~id +e rewrites"},
			{"CREATE TABLE next LIKE t; RENAME TABLE t TO old, next TO t; DROP TABLE old", "t altered rewrites adds removes"},
			{"ALTER TABLE t RENAME TO away, ADD f int", "t altered drops"},
			{"ALTER TABLE away DROP e, RENAME t", "t columns -e +f rewrites adds removes"},
			{"DROP TABLE IF EXISTS nothing, t", "t altered drops"},
			{"CREATE TABLE IF NOT EXISTS t (id int PRIMARY KEY) ENGINE = MyISAM", "t cleared, t columns -email -f ~id"},
			{"REPAIR TABLE t", "t altered removes"},
			{"mariadb: CREATE OR REPLACE TABLE t (id int PRIMARY KEY) ENGINE = MyISAM", "t cleared"},
			{"ALTER TABLE u DISCARD TABLESPACE", "u altered removes"},
		})
		s.follows([]string{"t", "u"}, []ddlStep{
			{fmt.Sprintf("DROP DATABASE %[1]s; CREATE DATABASE %[1]s; USE %[1]s", s.name), "t altered drops, u altered drops"},
		})
	})
}

// TestTwoTablesExchangeTheirNames has a statement that gives several tables new definitions, and is followed by another exchange.
func TestTwoTablesExchangeTheirNames(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, a enum('t'))", "CREATE TABLE u (id int PRIMARY KEY, a enum('u'))")
		const swap, all = "RENAME TABLE t TO x, u TO t, x TO u", " rewrites adds removes"
		events := "t columns ~a" + all + ", t altered" + all + ", u columns ~a" + all
		s.follows([]string{"t", "u"}, []ddlStep{{swap, events}, {swap, events}})
	})
}

func TestChangesWithoutRowsBreakTheirTables(t *testing.T) {
	driver.RegisterReaderHandler("rows", func() io.Reader { return strings.NewReader("7\t7\n") })
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, v int)", "CREATE TABLE other (id int PRIMARY KEY)")
		s.follows([]string{"t"}, []ddlStep{
			{"SET binlog_format = STATEMENT; INSERT INTO other SELECT id FROM t; UPDATE other SET id = (SELECT MAX(id) FROM t); DELETE FROM other WHERE id IN (SELECT id FROM t)", ""},
			{"INSERT LOW_PRIORITY IGNORE t VALUES (1, 1)", "t broken"},
			{"/* comment */ REPLACE INTO `" + s.name + "`.t SET id = 2", "t broken"},
			{"UPDATE (other, t x) SET x.v = 2", "t broken"},
			{"DELETE x FROM t x WHERE id = 2", "t broken"},
			{"mariadb: LOAD DATA LOCAL INFILE 'Reader::rows' INTO TABLE t", "t broken"},
			{"mysql: WITH c AS (SELECT 3 n) UPDATE t, c SET v = n", "t broken"},
			{"mariadb: SET STATEMENT lock_wait_timeout = 5 FOR UPDATE t SET v = 3", "t broken"},
			{"SET binlog_format = ROW, binlog_row_image = MINIMAL; UPDATE t SET v = 4; SET binlog_row_image = FULL", "t broken"},
			{"DELETE FROM t", "t delete"},
		})
	})
}

func TestUndoneRowsAlterTheirTables(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE u (id int PRIMARY KEY)", "CREATE TABLE plain (id int) ENGINE = MyISAM")
		xa := func(table, end string) string {
			return fmt.Sprintf("XA START '%[1]s'; INSERT INTO %[2]s SELECT COUNT(*) + 10 FROM %[2]s; XA END '%[1]s'; XA PREPARE '%[1]s'; XA %[3]s '%[1]s'", s.name, table, end)
		}
		s.follows([]string{"t", "u"}, []ddlStep{
			{"mariadb: BEGIN; INSERT INTO t VALUES (1); SAVEPOINT a; INSERT INTO u VALUES (1); INSERT INTO plain VALUES (1); ROLLBACK TO A; COMMIT", "t insert, u insert, u altered adds removes"},
			{xa("t", "COMMIT"), "t insert"},
			{xa("u", "ROLLBACK"), "u insert, u altered adds removes"},
		})
		s.exec(fmt.Sprintf("XA START '%[1]s'; INSERT INTO t VALUES (5); XA END '%[1]s'; XA PREPARE '%[1]s'", s.name))
		s.follows([]string{"t", "u"}, []ddlStep{{"XA ROLLBACK '" + s.name + "'", "t altered adds removes"}})
	})
}
