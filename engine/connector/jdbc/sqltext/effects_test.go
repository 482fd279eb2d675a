package sqltext

import (
	"strings"
	"testing"
)

func TestOnlyStatementsWithoutAConditionEmptyATable(t *testing.T) {
	for script, want := range map[string]string{
		`truncate table s.t`:                   "s.t",
		`SELECT 1; DELETE FROM "T";`:           `"T"`,
		`DROP TABLE IF EXISTS a, t`:            "a t",
		`DELETE FROM t WHERE day < now()`:      "",
		`DROP INDEX i ON t -- TRUNCATE t`:      "",
		`TRUNCATE a, t; INSERT INTO t TABLE b`: "a",
		`TRUNCATE t; CALL refill()`:            "",
	} {
		var names []string
		for _, name := range EmptiedTables(Scan(script, PostgreSQL)) {
			names = append(names, name.In(script))
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s empties %q, want %q", script, got, want)
		}
	}
}

func TestOnlyKnownKindsOfStatementsKeepAllRows(t *testing.T) {
	for script, want := range map[string]bool{
		`CREATE TABLE IF NOT EXISTS t (a int); INSERT INTO log VALUES ('delete');`: true,
		`CREATE TABLE a (b int); TRUNCATE t`:                                       false,
		`CREATE OR REPLACE TABLE t (a int)`:                                        false,
		`INSERT INTO t VALUES (1) ON CONFLICT (a) DO UPDATE SET a = 2`:             false,
		`SELECT purge()`: false,
	} {
		if got := OnlyAdds(Scan(script, PostgreSQL)); got != want {
			t.Errorf("%s only adds: %t", script, got)
		}
	}
}

func TestTheWrittenTableOfAStatement(t *testing.T) {
	for statement, want := range map[string]string{
		`INSERT INTO s.t AS z (a) VALUES (1) ON CONFLICT (a) DO UPDATE SET a = 1`: "s.t",
		`WITH x AS (SELECT 1) UPDATE ONLY t SET a = 1`:                            "t",
		`MERGE INTO t USING x ON true WHEN MATCHED THEN DELETE`:                   "t",
		`DELETE FROM t WHERE a = 1`:                                               "t",
		`CALL store(1)`:                                                           "",
	} {
		if got := WrittenTable(Scan(statement, PostgreSQL)).In(statement); got != want {
			t.Errorf("%s writes %q, want %q", statement, got, want)
		}
	}
}

func TestAScriptEmptiesTablesThroughOtherStatements(t *testing.T) {
	bodies := map[string]string{
		"clear":  "BEGIN IF true THEN DELETE FROM t; END IF; SELECT count(*) INTO n FROM a; END",
		"fill":   "INSERT INTO t TABLE a",
		"renew":  "BEGIN CALL clear(); PERFORM fill(); CALL renew(); END",
		"hidden": "",
	}
	for script, want := range map[string]string{
		`WITH d AS (DELETE FROM t RETURNING a, b) SELECT max(a) FROM d`: "t",
		`WITH d AS (DELETE FROM t RETURNING *) INSERT INTO t TABLE d`:   "",
		`DO $x$ BEGIN TRUNCATE t; END $x$; SELECT 1`:                    "t",
		`DO LANGUAGE plpgsql 'BEGIN EXECUTE ''DELETE FROM t''; END'`:    "t",
		`DO $$ BEGIN TRUNCATE t; EXECUTE 'INSERT INTO ' || n; END $$`:   "",
		`SELECT clear()`:              "t",
		`CALL s.clear; ANALYZE t`:     "t",
		`CALL renew()`:                "",
		`CALL clear(); CALL hidden()`: "",
		`DROP PROCEDURE clear()`:      "",
		`DO $$`:                       "",
		`MERGE USING; CALL`:           "",
	} {
		inlined := Inline(script, PostgreSQL, bodies)
		var names []string
		for _, name := range EmptiedTables(Scan(inlined, PostgreSQL)) {
			names = append(names, name.In(inlined))
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%s empties %q, want %q", script, got, want)
		}
	}
}

func TestAMergeDeletesTheRowsThatEarlierActionsLeave(t *testing.T) {
	const merge = "MERGE INTO t USING s ON s.id = t.id WHEN MATCHED AND s.a THEN UPDATE SET a = 1 WHEN MATCHED THEN DELETE " +
		"WHEN NOT MATCHED THEN DO NOTHING WHEN NOT MATCHED BY SOURCE AND t.b THEN DELETE"
	const want = merge + ";\n DELETE FROM t WHERE EXISTS (SELECT 1 FROM s WHERE (s.id = t.id) AND (s.a) IS NOT TRUE AND TRUE)" +
		";\n DELETE FROM t WHERE NOT EXISTS (SELECT 1 FROM s WHERE (s.id = t.id)) AND (t.b)"
	if got := Inline(merge, PostgreSQL, nil); got != want {
		t.Errorf("got %s", got)
	}
}

func TestWhatATriggerDoesToAColumn(t *testing.T) {
	type effect struct{ sets, replaces bool }
	keeps := effect{}
	sets := effect{sets: true}
	replaces := effect{sets: true, replaces: true}
	for body, want := range map[string]effect{
		`BEGIN NEW.v := now(); RETURN NEW; END`:                            replaces,
		`BEGIN IF NEW.a THEN NEW.a = 1; END IF; NEW.v = 'x'; END`:          replaces,
		`SET NEW.z = 'a', NEW.v = CURRENT_TIMESTAMP`:                       replaces,
		`BEGIN IF NEW.v IS NULL THEN NEW.v = now(); END IF; END`:           sets,
		`BEGIN IF NEW.a THEN RETURN NEW; END IF; NEW.v = 1; END`:           sets,
		`BEGIN CASE WHEN NEW.a THEN NEW.v = 1; END CASE; END`:              sets,
		`WHEN (NEW.a) EXECUTE FUNCTION f(); BEGIN NEW.v = 1; END`:          sets,
		`BEGIN NEW.v := coalesce(NEW.v, now()); END`:                       sets,
		`BEGIN SELECT a INTO STRICT NEW.v FROM b; END`:                     sets,
		`BEGIN NEW.z := CASE WHEN a THEN NEW.v = 'a' ELSE NEW.v END; END`:  keeps,
		`SET NEW.z = IF(NEW.id > 0, NEW.v = 'a', NEW.n = 1)`:               keeps,
		`BEGIN INSERT INTO audit SELECT NEW.id, NEW.v; RETURN NEW; END`:    keeps,
		`BEGIN IF NEW.v = 'q' THEN RAISE EXCEPTION 'no'; END IF; x = CASE`: keeps,
	} {
		trigger := ReadTrigger(Scan("BEFORE INSERT ON t; "+body, PostgreSQL), "t")
		if got := (effect{trigger.Sets("v"), trigger.Replaces("v")}); got != want {
			t.Errorf("%s: got %+v", body, got)
		}
	}
}

func TestWithoutCommentsKeepsStrings(t *testing.T) {
	if got := WithoutComments("f($1)/* now() */= '--' || $$a /* b */$$ --now()", PostgreSQL); got != "f($1) = '--' || $$a /* b */$$" {
		t.Errorf("got %s", got)
	}
}
