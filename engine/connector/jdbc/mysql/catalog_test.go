package mysql

import (
	"database/sql"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
)

var shop = []string{
	"CREATE TABLE `us``ers` (id int AUTO_INCREMENT PRIMARY KEY, code int, UNIQUE KEY pair (id, code)) AUTO_INCREMENT 41 CHARSET latin1",
	`CREATE TABLE orders (id int, line int DEFAULT -7, twice int AS (2) STORED, half int AS (1) VIRTUAL, who int COMMENT 'buyer',
		name varchar(9) DEFAULT '😀', mood enum('ok', 'it''s') CHARSET binary DEFAULT 'ok', size enum('s', 'l') NOT NULL, bits bit(9) DEFAULT b'101',
		raw varbinary(2) DEFAULT 0xFF01, doc json, note longtext COLLATE utf8mb4_bin DEFAULT ('?'), n int DEFAULT (abs(1)) INVISIBLE,
		at timestamp(3) NULL DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3), PRIMARY KEY (line, id), UNIQUE KEY start (name(3)),
		KEY sorted (at DESC, id), CONSTRAINT sane CHECK (id > 0)) COMMENT 'all' COLLATE utf8mb4_unicode_ci`,
	"ALTER TABLE orders ADD CONSTRAINT buyer FOREIGN KEY (who, line) REFERENCES `us``ers` (id, code) ON DELETE CASCADE",
	"CREATE TABLE parted (id int) PARTITION BY HASH (id) PARTITIONS 2; CREATE TABLE flat (id int) ENGINE MyISAM",
	"CREATE VIEW buyers (person) AS SELECT who FROM orders; CREATE TRIGGER audit BEFORE INSERT ON parted FOR EACH ROW SET NEW.id = 1",
}

func TestTablesAndQueriesAreDescribed(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, d server) {
		s.Exec(shop...)
		s.Exec("INSERT INTO flat VALUES (1), (2), (3)")
		ctx, c := t.Context(), s.Conn
		tables := pathsOf("orders", "missing", "us`ers", "buyers", "flat", "FLAT")
		s.Check("tables")(d.DescribeAll(ctx, c, tables))
		const query = "SELECT o.line AS alias, concat(name, 'a,''b') AS text, person, CAST(id AS UNSIGNED) AS u FROM orders o, buyers"
		s.Check("query")(d.DescribeQuery(ctx, c, query))
		s.Check("result")(d.resultColumns(ctx, c, "SELECT size, bits, doc, at, CAST(1 AS DECIMAL(39,2)) AS wide, 1.5 AS narrow FROM orders"))
		s.Check("tables read")(d.Used(ctx, c, query, false))
		s.Check("tables written")(d.Used(ctx, c, query, true))
		s.Check("referenced")(d.Referenced(ctx, c, pathOf("replay_mysql.us`ers")))
		s.Check("listed")(s.Rows(d.Tables()), s.Rows(d.Version()), s.Rows(d.ConnectionLimit()))
		s.Check("found")(d.FindTable(ctx, c, "orders", pathsOf("t", "other.t", "replay_mysql.t")))
		s.Check("estimate")(d.Estimate(ctx, c, pathOf("flat")))
		s.Check("estimate of a join")(d.EstimateFrom(ctx, c, "flat a, flat b"))
		s.Check("small tables")(d.SmallTables(ctx, c, tables[:5]))
		for _, table := range pathsOf("flat", "missing") {
			s.Check("%s rolls back", table)(d.RollsBack(ctx, c, table))
			s.Check("%s is absent", table)(d.RequireAbsent(ctx, c, table) == nil)
			s.Check("TiDB's estimate of %s", table)(dialectOf(jdbcurl.TiDB).Estimate(ctx, c, table))
		}
	})
}

func TestADefaultIsDescribedAsItsValue(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, _ server) {
		s.Exec(`CREATE TABLE t (c varchar(20) DEFAULT 'it''s C:\\new\n')`)
		c := s.Describe("t").Schema.Columns[0]
		if want := "it's C:\\new\n"; c.Default != want {
			t.Errorf("the default is %q, want %q", c.Default, want)
		}
	})
}

func TestDefinitionsAndObjectsAreRead(t *testing.T) {
	onBoth(t, func(t *testing.T, s *replaytest.Session, d server) {
		s.Exec(shop...)
		s.Exec("CREATE FUNCTION f() RETURNS int DETERMINISTIC SQL SECURITY INVOKER RETURN (SELECT person FROM buyers, flat)",
			"CREATE EVENT e ON SCHEDULE AT '2037-01-01' DO DO f()", "CREATE TRIGGER outside BEFORE INSERT ON flat FOR EACH ROW DO 1")
		if strings.HasSuffix(t.Name(), "mariadb") {
			s.Exec("CREATE SEQUENCE q START 5; ALTER TABLE parted ADD n int DEFAULT nextval(q)")
		}
		guestOf(t, s, "INSERT ON *", "SELECT (id) ON orders", "SELECT ON buyers", "SELECT ON flat", "EXECUTE, GRANT OPTION ON FUNCTION f")
		ctx, c := t.Context(), s.Conn
		tables := pathsOf("us`ers", "orders", "parted", "missing")
		s.Check("definitions")(d.Define(ctx, c, tables, true))
		s.Check("definitions of no table")(d.Define(ctx, c, nil, false))
		s.Check("objects")(d.Objects(ctx, c, tables))
		s.Check("triggers")(d.Triggers(ctx, c, tables))
		s.Check("foreign keys")(d.ForeignKeys(ctx, c, pathsOf("flat", "us`ers", "us`ers")))
		s.Check("sequences")(d.sequencesOf(ctx, c, tables[2]))
		for _, last := range []int64{0, 40, 41} {
			s.Check("advance to %d", last)(d.Advances(ctx, c, tables[:2], func(table int, _ string) (*int64, bool) { return &last, table == 0 }))
		}
	})
}

func TestMissingPrivilegesAreNamed(t *testing.T) {
	s, d := replay(t, "mariadb", "CREATE TABLE t (id int NOT NULL, v int); CREATE TABLE shut (id int); INSERT INTO t VALUES (1, 1)")
	ctx, guest := t.Context(), guestOf(t, s, "INSERT ON t")
	for _, c := range []*sql.Conn{s.Conn, guest.Conn} {
		s.Check("may create")(d.MayCreate(ctx, c, "it's"))
		s.Check("obstacles")(d.Obstacles(ctx, c, pathOf("t")))
		s.Check("trigger grant")(d.TriggerGrant(ctx, c, pathOf("t")))
		s.Check("survey")(d.Survey(ctx, c))
		s.Check("schemas")(d.CreateSchema(ctx, c, pathOf("replay_mysql.t")), d.CreateSchema(ctx, c, pathOf("mysql.t")))
		s.Check("grants to insert")(d.MissingGrants(ctx, c, pathOf("shut"), dialect.Needs{Reading: true, Insert: "INSERT INTO shut VALUES (1)"}))
		for _, statement := range []string{"SELECT id FROM t", "DELETE FROM missing", "SELECT nothing", "invalid"} {
			s.Check("check of %s", statement)(d.CheckStatement(ctx, c, statement))
		}
	}
	for _, needs := range []dialect.Needs{
		{}, {Staging: true}, {Dropping: true}, {Staging: true, Dropping: true}, {Altering: true}, {Creating: true}, {Reading: true}, {DefaultSchema: true},
	} {
		needs.Insert = "DO 1"
		grants, err := d.MissingGrants(ctx, guest.Conn, pathOf("t"), needs)
		s.Check("needs and grants")(needs, grants, err)
	}
	s.Check("activity")(d.Activity(ctx, guest.Conn))
	s.Check("snapshot")(d.OpenSnapshot(ctx, []*sql.Conn{guest.Conn}))
	s.Check("objects")(d.Objects(ctx, guest.Conn, nil))
	s.Check("is a replica")(d.isReplicaOf(ctx, guest.Conn, s.Conn))
}
