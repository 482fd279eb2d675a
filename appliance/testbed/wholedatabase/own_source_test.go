//go:build databases

package wholedatabase

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestP15CustomSQLDeletesNoRowsThatTheJobHasYetToRead(t *testing.T) {
	t.Parallel()
	for _, kind := range seeds.Plus(kinds[:2], kinds[2:]...) {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, kind, "CREATE TABLE prices (season int, price int); INSERT INTO prices VALUES (1, 10), (2, 0)")
			direct, _, _ := strings.Cut(d.url, "?")
			renewing := func(source ...string) string {
				return printedJob(t, "", append(source, direct+"/prices",
					"--set", "data_save_mode=CUSTOM_PROCESSING", "--set", "custom_sql=DELETE FROM prices WHERE season = 2")...)
			}
			contains(t, seikan(t, t.TempDir(), 3, "run", renewing(direct+"/prices")), readsItself)
			contains(t, seikan(t, t.TempDir(), 3, "run", renewing(direct, "--query", "SELECT * FROM prices p WHERE p.price = 0")), readsItself)
			d.expect("SELECT * FROM prices ORDER BY season", "1 10, 2 0")

			seikan(t, t.TempDir(), 0, "run", renewing(direct, "--query", "SELECT 2 AS season, price FROM prices WHERE season = 1 OR season = 0"))
			d.expect("SELECT * FROM prices ORDER BY season", "1 10, 2 10")
		})
	}
}

// deleting returns a job that runs custom_sql, and then writes the rows of a query to the table prices.
func deleting(t *testing.T, d database, customSQL, query string) string {
	t.Helper()
	return ownDatabaseJob(t, d, query, fmt.Sprintf("data_save_mode = CUSTOM_PROCESSING, custom_sql = %q", customSQL))
}

func ownDatabaseJob(t *testing.T, d database, query, writing string) string {
	t.Helper()
	address := fmt.Sprintf("url = %q", "jdbc:sqlite:"+d.file())
	if !strings.HasPrefix(d.url, "sqlite:") {
		address = d.jdbc()
	}
	return jobFile(t, fmt.Sprintf(`env {}
source { Jdbc { %[1]s, query = %[2]q } }
sink { Jdbc { %[1]s, generate_sink_sql = true, table = prices, %[3]s } }`, address, query, writing))
}

func TestP15CustomSQLAndTheSourceMayJoinOtherTables(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const (
		plain  = "DELETE FROM prices WHERE season = 2"
		with   = "WITH old AS (SELECT id FROM seasons WHERE stale = 1) DELETE FROM prices WHERE season IN (SELECT id FROM old)"
		joined = "SELECT 2 AS season, p.price FROM seasons s JOIN prices p ON p.season = s.id WHERE s.stale = "
		using  = "DELETE FROM prices USING prices JOIN seasons s ON s.id = prices.season WHERE s.stale = 1"
	)
	for kind, deletes := range map[string][]string{
		"postgres": {"DELETE FROM prices x USING seasons s WHERE s.id = x.season AND s.stale = 1",
			"WITH gone AS (" + plain + " RETURNING *) SELECT count(*) FROM gone"},
		"mysql":   {with, using},
		"mariadb": {"DELETE x FROM prices x JOIN seasons s ON s.id = x.season AND s.stale = 1"},
		"sqlite":  {plain, with},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, kind, `CREATE TABLE prices (season int, price int); INSERT INTO prices VALUES (1, 10), (2, 0);
				CREATE TABLE seasons (id int, stale int); INSERT INTO seasons VALUES (1, 0), (2, 1)`)
			for _, customSQL := range deletes {
				contains(t, seikan(t, t.TempDir(), 3, "run", deleting(t, d, customSQL, joined+"1")), readsItself)
				seikan(t, t.TempDir(), 0, "run", deleting(t, d, customSQL, joined+"0"))
				d.expect("SELECT * FROM prices ORDER BY season", "1 10, 2 10")
			}
			const changed = "SELECT s.id AS season, 7 AS price FROM seasons s LEFT JOIN prices p ON p.season = s.id " +
				"WHERE s.stale = 1 AND coalesce(p.price, 0) <> 7"
			seikan(t, t.TempDir(), 0, "run", deleting(t, d, plain, changed))
			d.expect("SELECT * FROM prices ORDER BY season", "1 10, 2 7")
		})
	}
}

func TestP15AJobReplacesNoTableThatItReadsThroughAFunction(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const inMySQL = `CREATE FUNCTION own() RETURNS int READS SQL DATA RETURN (SELECT max(price) FROM prices);
		CREATE FUNCTION outermost() RETURNS int READS SQL DATA RETURN own();
		CREATE FUNCTION other() RETURNS int READS SQL DATA RETURN (SELECT max(prices) FROM offers GROUP BY id, prices)`
	const inPostgres = `CREATE FUNCTION own() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT max(price) FROM prices); END';
		CREATE FUNCTION outermost() RETURNS int RETURN own();
		CREATE FUNCTION other() RETURNS int LANGUAGE sql AS 'WITH prices AS (SELECT prices FROM offers) SELECT * FROM prices';
		CREATE FUNCTION first_of(name text, OUT n int) LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'SELECT * FROM ' || name INTO n; END $$`
	for kind, c := range map[string]struct {
		functions       string
		refused, others []string
	}{
		"postgres": {inPostgres, []string{"outermost()", "first_of('prices')"}, []string{"first_of('offers')", "other()"}},
		"mysql":    {inMySQL, []string{"outermost()"}, []string{"other()"}},
		"mariadb":  {inMySQL, []string{"outermost()"}, []string{"other()"}},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, kind, `CREATE TABLE prices (price int); INSERT INTO prices VALUES (10), (20);
				CREATE TABLE offers (id int, prices int); INSERT INTO offers VALUES (5, 5); `+c.functions)
			replacing := func(call string) string {
				return ownDatabaseJob(t, d, "SELECT "+call+" AS price", "data_save_mode = DROP_DATA")
			}
			for _, call := range c.refused {
				contains(t, seikan(t, t.TempDir(), 3, "run", replacing(call)), "a routine or a condition of the source uses the target")
			}
			contains(t, seikan(t, t.TempDir(), 3, "run", deleting(t, d, "TRUNCATE TABLE prices", "SELECT own() AS price")), readsItself)
			d.expect("SELECT * FROM prices ORDER BY price", "10, 20")
			for _, call := range c.others {
				seikan(t, t.TempDir(), 0, "run", replacing(call))
				d.expect("SELECT * FROM prices", "5")
			}
		})
	}
}

func TestP15CustomSQLDeletesNoSourceRowsThroughOtherStatements(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const merge = "MERGE INTO prices p USING seasons s ON s.id = p.season WHEN MATCHED "
	for kind, c := range map[string]struct {
		routines        string
		refused, others []string
	}{
		"postgres": {
			`CREATE PROCEDURE clear() LANGUAGE sql AS 'DELETE FROM prices'; CREATE PROCEDURE tidy() LANGUAGE sql AS 'DELETE FROM archive';
			CREATE FUNCTION cleared() RETURNS void LANGUAGE sql BEGIN ATOMIC DELETE FROM prices WHERE season = 1; END`,
			[]string{"WITH d AS (DELETE FROM prices RETURNING *) INSERT INTO archive SELECT * FROM d", "DO 'BEGIN CALL clear(); END'",
				"SELECT cleared()", merge + "THEN DELETE"},
			[]string{"CALL tidy(); " + merge + "AND p.price < 0 THEN DELETE"},
		},
		"mariadb": {
			"CREATE PROCEDURE clear() DELETE FROM prices; CREATE PROCEDURE tidy() DELETE FROM prices WHERE season = 2",
			[]string{"CALL clear"}, []string{"CALL tidy()"},
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, kind, `CREATE TABLE prices (season int, price int); INSERT INTO prices VALUES (1, 10);
				CREATE TABLE archive (season int, price int); CREATE TABLE seasons (id int); INSERT INTO seasons VALUES (1); `+c.routines)
			const query = "SELECT 2 AS season, price FROM prices WHERE season = 1"
			for _, customSQL := range c.refused {
				contains(t, seikan(t, t.TempDir(), 3, "run", deleting(t, d, customSQL, query)), "custom_sql, or a routine that it calls")
			}
			for _, customSQL := range c.others {
				seikan(t, t.TempDir(), 0, "run", deleting(t, d, customSQL, query))
			}
			d.expect("SELECT * FROM prices ORDER BY season", "1 10, 2 10")
		})
	}
}

func TestP15CustomSQLIsRolledBackIfTheSourceLosesRows(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const (
		direct   = "SELECT 2 AS season, price FROM prices WHERE season = 1"
		combined = "SELECT 2 AS season, price FROM everything"
		undone   = "that the source has yet to read, so it was rolled back"
	)
	type refusal struct{ customSQL, query, message string }
	inAll := []refusal{{"DELETE FROM prices WHERE season = 1", combined, undone}}
	inserting := refusal{"DELETE FROM prices; INSERT INTO prices VALUES (0, 0)", direct, undone}
	inMySQL := []refusal{{"CALL clear('prices')", direct, undone}, {"CALL renew()", direct, "would truncate or drop"}}
	const mySQLRoutines = `DELIMITER //
		CREATE PROCEDURE clear(name text) BEGIN SET @s = concat('DELETE FROM ', name); PREPARE s FROM @s; EXECUTE s; END//
		CREATE PROCEDURE renew() BEGIN TRUNCATE prices; INSERT INTO prices VALUES (0, 0); END//
		CREATE PROCEDURE tidy() BEGIN DELETE FROM prices WHERE season = 2; TRUNCATE archive; END//
		DELIMITER ;
		DO 0`
	for kind, c := range map[string]struct {
		routines string
		refused  []refusal
		harmless string
	}{
		"postgres": {
			`CREATE PROCEDURE clear(name text) LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'TRUNCATE ' || name; END $$;
			CREATE PROCEDURE clear(n int) LANGUAGE sql AS 'DELETE FROM prices WHERE season = n'`,
			[]refusal{{"CALL clear('prices'::text)", direct, undone}, {"CALL clear(1)", direct, undone}}, "CALL clear(2); COMMIT",
		},
		"mysql":   {mySQLRoutines, inMySQL, "CALL tidy()"},
		"mariadb": {mySQLRoutines, inMySQL, "CALL clear('prices WHERE season = 2')"},
		"sqlite":  {"", []refusal{inserting}, "DELETE FROM prices WHERE season = 2"},
	} {
		t.Run(kind, func(t *testing.T) {
			if kind == "mysql" {
				seeds.Variation(t)
			}
			t.Parallel()
			d := newDatabase(t, kind, `CREATE TABLE prices (season int, price int); INSERT INTO prices VALUES (1, 10), (2, 0);
				CREATE TABLE offers (price int); INSERT INTO offers VALUES (5); CREATE TABLE archive (price int);
				CREATE VIEW everything AS SELECT price FROM prices WHERE season = 1 UNION SELECT price FROM offers`)
			d.run(c.routines)
			for _, r := range slices.Concat(inAll, c.refused) {
				contains(t, seikan(t, t.TempDir(), 1, "run", deleting(t, d, r.customSQL, r.query)), r.message)
				d.expect("SELECT * FROM prices ORDER BY season", "1 10, 2 0")
			}
			seikan(t, t.TempDir(), 3, "run", ownDatabaseJob(t, d, combined, "data_save_mode = DROP_DATA"))
			seikan(t, t.TempDir(), 0, "run", deleting(t, d, c.harmless, combined))
			d.expect("SELECT * FROM prices ORDER BY season, price", "1 10, 2 5, 2 10")
		})
	}
}
