package mysqlcdc

import (
	"fmt"
	"testing"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/plugin"
)

const threeTables = "CREATE TABLE t (id int PRIMARY KEY, v text); CREATE TABLE u (id int PRIMARY KEY); CREATE TABLE other (id int PRIMARY KEY, v text)"

// compress lets the server compress the events that follow.
func (s *server) compress() {
	if s.part == "mysql" {
		s.exec("SET binlog_transaction_compression = ON")
		return
	}
	s.setGlobal("log_bin_compress", "ON")
	s.setGlobal("log_bin_compress_min_len", "10")
}

func TestTransactionsHaveTheirRowsInOrder(t *testing.T) {
	taped(t, func(t *testing.T, s *server) {
		s.exec(threeTables, "CREATE TABLE plain (id int) ENGINE = MyISAM; CREATE TABLE T (id int)")
		r := s.record("t", "u", "plain")
		changes := func() {
			r.yields("INSERT INTO t VALUES (1, 'first row'), (2, NULL)", `{ t insert(1,"first row") t insert(2,null) }`)
			r.yields("UPDATE t SET v = IF(id = 1, NULL, '')", `{ t update(1,"first row")(1,null) t update(2,null)(2,"") }`)
			r.yields("BEGIN; INSERT INTO u VALUES (1); SAVEPOINT a; REPLACE INTO other VALUES (1, UUID()); DELETE FROM t; COMMIT; DELETE FROM u",
				`{ u insert(1) t delete(1,null) t delete(2,"") } { u delete(1) }`)
			r.yields("INSERT INTO T VALUES (1)", "")
			r.yields("INSERT INTO plain VALUES (1); TRUNCATE TABLE plain", "{ plain insert(1) } { plain cleared }")
		}
		changes()
		if s.part != "mysql56" {
			s.compress()
			changes()
		}
		s.setGlobal("binlog_checksum", "NONE")
		s.exec(awaitCheckpoint)
		changes()
	})
}

// awaitCheckpoint waits for the event that MariaDB adds to a new file in the background.
const awaitCheckpoint = "DO SLEEP(0 /*M! + 1.5 */)"

func TestOnlyUndoneRowsAlterTheirTables(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec(threeTables, "CREATE TABLE plain (id int) ENGINE = MyISAM")
		r := s.record("t", "u")
		r.yields("XA START 'x'; INSERT INTO u VALUES (1); XA END 'x'; XA COMMIT 'x' ONE PHASE", "{ u insert(1) }")
		r.yields("XA START 'x'; INSERT INTO t VALUES (1, ''); XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x'", `{ t insert(1,"") }`)
		r.yields("XA START 'x'; INSERT INTO u VALUES (2); XA END 'x'; XA PREPARE 'x'", "{ u insert(2) }")
		r.yields("XA ROLLBACK 'x'", "{ u altered adds removes }")
		if s.part == "mysql" { // with GTIDs, a transaction cannot change MyISAM tables
			return
		}
		const lasting = "INSERT INTO plain VALUES (1); "
		r.yields("BEGIN; INSERT INTO u VALUES (3); SAVEPOINT a; "+lasting+"ROLLBACK TO a; COMMIT", "{ u insert(3) }")
		r.yields("BEGIN; INSERT INTO u VALUES (4); SAVEPOINT a; INSERT INTO u VALUES (5); "+lasting+"ROLLBACK TO a; COMMIT; DELETE FROM t",
			`{ u insert(4) u insert(5) u altered adds removes } { t delete(1,"") }`)
		r.yields("SET binlog_format = MIXED; BEGIN; INSERT INTO t VALUES (6, LEFT(UUID(), 0)); SAVEPOINT a; INSERT INTO u VALUES (LENGTH(UUID())); "+
			"CREATE TEMPORARY TABLE scratch (id int); ROLLBACK TO a; ROLLBACK",
			`{ t insert(6,"") u insert(36) t altered adds removes u altered adds removes }`)
	})
}

func TestIncompleteRowsBreakTheirTable(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, j json); CREATE TABLE keyless (a int, b int); INSERT INTO keyless VALUES (1, 1)",
			`INSERT INTO t VALUES (1, '["a text that stays as it is", 1]'), (2, '1'), (3, '1')`)
		r := s.record("t", "keyless")
		if s.part == "mysql" {
			r.loses("SET binlog_row_value_options = PARTIAL_JSON; UPDATE t SET j = JSON_SET(j, '$[1]', 2) WHERE id = 1; SET binlog_row_value_options = ''",
				"parts of changed JSON")
		}
		r.loses("SET binlog_row_image = MINIMAL; UPDATE t SET id = 4, j = '2' WHERE id = 3", "only some columns")
		if s.part == "mysql" { // MariaDB logs all columns of such a table
			r.loses("UPDATE keyless SET a = 2", "only some columns")
		}
		r.loses("BEGIN; DELETE FROM t WHERE id = 1; DELETE FROM t; COMMIT; SET binlog_row_image = FULL", "only some columns")
		if s.part == "mariadb" {
			r.loses("ALTER TABLE t ADD SYSTEM VERSIONING; INSERT INTO t VALUES (1, '1')", "system-versioned")
			r.yields("SET system_versioning_alter_history = KEEP; ALTER TABLE t DROP SYSTEM VERSIONING; DELETE FROM t",
				`{ t columns rewrites adds removes } { t delete(1,"1") }`)
		}
	})
}

func TestALargeRowBreaksOnlyItsTable(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec(threeTables)
		r := s.record("t", "u")
		r.db.rowLimit = plugin.NewRowLimit(10_000, 0)
		for id := range 2 {
			row := fmt.Sprintf(" VALUES (%d, REPEAT('x', 10001))", id)
			r.yields(fmt.Sprintf("BEGIN; INSERT INTO other%s; INSERT INTO u VALUES (%d); COMMIT", row, id), fmt.Sprintf("{ u insert(%d) }", id))
			r.loses("INSERT INTO t"+row, "allows 10000")
			s.compress()
		}
	})
}

func TestAStatementThatMayChangeAnyTableStopsTheJob(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec(threeTables, "CREATE VIEW v AS SELECT * FROM u",
			"CREATE FUNCTION f() RETURNS int DETERMINISTIC BEGIN INSERT INTO u VALUES (2); RETURN 1; END")
		r := s.record("u")
		const reason = "may have changed any table"
		r.stops("SET binlog_format = STATEMENT; INSERT INTO v VALUES (1)", reason)
		r.stops("DO f()", reason)
		r.yields("CREATE DATABASE far; CREATE TABLE far.u (id serial); INSERT INTO far.u VALUES (@none), (RAND() + 5); DROP DATABASE far", "")
		r.stops("CREATE TRIGGER g BEFORE INSERT ON other FOR EACH ROW DELETE FROM u; INSERT INTO other VALUES (1, '')", reason)
	})
}

func unlogged(statement string) string {
	return "SET sql_log_bin = 0; " + statement + "; SET sql_log_bin = 1; "
}

func TestATableMapRevealsUnloggedChanges(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, a int, b text, KEY (a))")
		s.setGlobal("binlog_row_metadata", "FULL")
		r := s.record("t")
		r.yields("INSERT INTO t VALUES (0, 0, ''); "+unlogged("ALTER TABLE t MODIFY b text CHARSET latin1 FIRST, MODIFY a int unsigned")+
			"INSERT INTO t VALUES ('ä', 1, 4294967295)", `{ t insert(0,0,"") } { t insert(1,4294967295,"ä") }`)
		r.yields(unlogged("ALTER TABLE t DROP a, ADD c char(2)")+"INSERT INTO t VALUES ('b', 2, 'c')", `{ t columns -a +c rewrites t insert("b",2,"c") }`)
		r.yields(unlogged("ALTER TABLE t ADD (d decimal(5,2), e blob, f time(3), g smallint unsigned, h text)")+
			"INSERT INTO t VALUES ('b', 3, 'c', 1, 'e', 1, 65535, 'h'); "+unlogged("ALTER TABLE t DROP d, DROP e, DROP f, DROP g, DROP h")+"DO 0",
			`{ t columns +d +e +f +g +h rewrites t insert("b",3,"c","1.00",x'65',"00:00:01.000",65535,"h") }`)
		var types []string
		for _, c := range r.tables[0].Columns[2:] {
			types = append(types, c.Source)
		}
		same(t, "types of the catalog, or else of the map", types, "char(2)", "decimal(5,2)", "longblob", "time(3)", "smallint unsigned", "longtext")
		s.setGlobal("binlog_row_metadata", "MINIMAL")
		for _, change := range []string{"ADD n bigint", "MODIFY n text", "MODIFY n date", "DROP n"} {
			s.record("t").loses(unlogged("ALTER TABLE t "+change)+"UPDATE t SET id = id + 10", "its columns were changed")
		}
	})
}

func TestMembersAreThoseOfTheTimeOfARow(t *testing.T) {
	taped(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (e enum('a','b'))")
		r := s.record("t")
		r.yields("INSERT INTO t VALUES ('a'); ALTER TABLE t MODIFY e enum('b','a'); DELETE FROM t", `{ t insert("a") } { t columns ~e } { t delete("a") }`)
		r.yields(unlogged("ALTER TABLE t MODIFY e enum('c','b','a')")+"INSERT INTO t VALUES ('c')", `t columns ~e { t insert("c") }`)
		r.yields(unlogged("ALTER TABLE t MODIFY e enum('c')")+"ALTER TABLE t FORCE; DELETE FROM t", `t columns ~e rewrites { t delete("c") }`)
		r.yields("ALTER TABLE t MODIFY e enum('c','😀')", "{ t columns ~e }")
		r.yields("CREATE TABLE n LIKE t; RENAME TABLE t TO o, n TO t; INSERT INTO t VALUES (2)", `{ t altered rewrites adds removes } { t insert("😀") }`)
	})
}

func TestADecoderFollowsTheFormatOfItsTable(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mariadb", "CREATE TABLE t (a int, b decimal(5,2), c bigint)")
	r := s.record("t")
	s.exec("INSERT INTO t VALUES (1, 1.5, 1); " + unlogged("ALTER TABLE t MODIFY a bigint, MODIFY b decimal(4,1), MODIFY c bigint unsigned") +
		"INSERT INTO t VALUES (2147483648, 2.5, 18446744073709551615), (-2147483649, 0, 2)")
	var d cdc.Decoder
	var refused []bool
	check(t, r.catchUp(func(l *log, e *cdc.Event) {
		if d == nil {
			var err error
			d, err = l.Decoder(0)
			check(t, err)
		}
		if e.Kind == cdc.Insert {
			refused = append(refused, d.Add(e.After) != nil)
		}
	}))
	defer d.Release()
	batch := d.Build()
	defer batch.Release()
	equal(t, "refused rows", fmt.Sprint(refused), "[false true true]")
	equal(t, "integers", fmt.Sprint(batch.Column(0), batch.Column(2)), "[1 (null) (null)] [1 (null) 2]")
	equal(t, "a decimal with another scale", batch.Column(1).ValueStr(1), "2.5")
}

func TestAnOldCheckpointGetsItsCharacterSetsFromTheCatalog(t *testing.T) {
	t.Parallel()
	r := tapedServer(t, "mysql56", "CREATE TABLE t (v text CHARSET latin1)").record("t")
	r.tables[0].Options = nil
	r.tables[0].Columns[0].Collation = ""
	r.yields("INSERT INTO t VALUES ('ä')", `{ t insert("ä") }`)
	equal(t, "the collation in the shared schema", r.tables[0].Columns[0].Collation, "")
}

func TestARenamedTableKeepsItsIdentity(t *testing.T) {
	t.Parallel()
	r := tapedServer(t, "mariadb", threeTables).record("t")
	r.db.findsTables = true
	for _, c := range []struct{ statement, events, name string }{
		{"RENAME TABLE t TO a", "{ t columns t altered drops }", "a"},
		{"RENAME TABLE a TO b, u TO a, b TO u", "{ t columns }", "u"},
		{"DROP TABLE u", "{ t columns }", "t"},
	} {
		before := r.from
		r.yields(c.statement, c.events)
		r.from = before
		check(t, r.catchUp(func(*log, *cdc.Event) {}))
		equal(t, "the name after reading twice "+c.statement, r.db.identify(r.tables[0]), shopTable(c.name).Quoted())
	}
}
