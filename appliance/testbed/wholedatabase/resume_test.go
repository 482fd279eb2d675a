//go:build databases

package wholedatabase

import (
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// heldCopy is a copy of the shop and of a large table without a key, which was killed within that table. The rows of the
// table waited for the row that they refer to.
func heldCopy(t *testing.T, kind string) (source, target database, state string) {
	source, state = newShop(t, kind), t.TempDir()
	source.run(`CREATE TABLE digits (d int); INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE unused (n int); CREATE TABLE log (n int, last int); CREATE TABLE zz (id int PRIMARY KEY); INSERT INTO zz VALUES (1);
INSERT INTO log SELECT a.d + 10 * b.d + 100 * c.d + 1000 * d.d + 10000 * e.d, 1 FROM digits a, digits b, digits c, digits d, digits e, digits f WHERE f.d < 2`)
	// The checks of a table apply to its staging table, too.
	target = newDatabase(t, "postgres", `CREATE TABLE hold (); INSERT INTO hold DEFAULT VALUES; CREATE SEQUENCE seen;
CREATE FUNCTION pass(go boolean) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN WHILE NOT go AND EXISTS (SELECT FROM hold) LOOP PERFORM pg_sleep(0.02); END LOOP; RETURN true; END';
CREATE TABLE zz (id int PRIMARY KEY CHECK (pass(false))); CREATE TABLE log (n int CHECK (nextval('seen') < 190000 OR pass(false)), last int REFERENCES zz)`)
	c := testbed.Command(t, state, "copy", source.url, target.url)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = c.Process.Kill()
		_ = c.Wait()
		target.run("DELETE FROM hold")
	}()
	wait.For(t, "the copy to reach row 190,000", func() bool { return target.run("SELECT last_value >= 190000 FROM seen") == "t" })
	return source, target, state
}

func TestTheSameCommandResumes(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"postgres", "mysql"} {
		t.Run(kind, func(t *testing.T) {
			if kind != "mysql" { // TestAResumedCopyNoticesChanges reads PostgreSQL
				seeds.Variation(t)
			}
			t.Parallel()
			source, target, state := heldCopy(t, kind)
			source.run("CREATE TABLE added AS SELECT 1 AS n")
			contains(t, seikan(t, state, 0, "copy", source.url, target.url), "resuming job", "are not read",
				"run the job again for them", "added", "the remaining rows are read later")
			target.expect("SELECT to_regclass('added') IS NULL", "t")
			target.expect("SELECT count(*), count(DISTINCT n), sum(n) FROM log", "200000 100000 9999900000")
			checkShop(target, true)
		})
	}
}

func TestAResumedCopyNoticesChanges(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for want, change := range map[string]func(source, target database){
		"its rows before the saved position have changed": func(source, _ database) { source.run("UPDATE log SET n = -1 WHERE ctid = '(0,1)'") },
		"but the job has written 200000": func(_, target database) {
			target.run("TRUNCATE " + target.run("SELECT tablename FROM pg_tables WHERE tablename LIKE 'log_seikan%'"))
		},
	} {
		t.Run(want, func(t *testing.T) {
			if want == "but the job has written 200000" {
				seeds.Variation(t)
			}
			t.Parallel()
			source, target, state := heldCopy(t, "postgres")
			change(source, target)
			contains(t, seikan(t, state, 1, "copy", source.url, target.url), want, "it starts over")
			seikan(t, state, 0, "copy", source.url, target.url, "--replace")
			target.expect("SELECT count(*) FROM log", "200000")
			checkShop(target, true)
		})
	}
}

func TestTheSameCommandStartsOverAfterAnError(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE a (n int); INSERT INTO a SELECT generate_series(1, 20000);
CREATE TABLE z (id int PRIMARY KEY, day date); INSERT INTO z VALUES (1, 'infinity'); CREATE TABLE b (id int PRIMARY KEY)`)
	target := newDatabase(t, "sqlite", `CREATE TABLE a_old (n int); INSERT INTO a_old VALUES (7);
CREATE TABLE b (id int PRIMARY KEY); INSERT INTO b VALUES (8)`)
	state := t.TempDir()
	seikan(t, state, 1, "copy", source.url, target.url)
	source.run("UPDATE z SET day = NULL; UPDATE a SET n = -n")
	seikan(t, state, 0, "copy", source.url, target.url)
	target.expect("SELECT count(*), max(n) FROM a; SELECT id FROM z", "20000 -1, 1")
	target.expect("SELECT n FROM a_old; SELECT id FROM b", "7, 8")
}

// TestACopyReadsOneSnapshot moves rows to another table while the target holds the copy at its first row.
func TestACopyReadsOneSnapshot(t *testing.T) {
	t.Parallel()
	const tables = "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE z (id int PRIMARY KEY);"
	source := newDatabase(t, "postgres", tables+"INSERT INTO a SELECT generate_series(1, 50000); INSERT INTO z VALUES (-1), (-2)")
	target := newDatabase(t, "postgres", tables+`CREATE TABLE hold (); INSERT INTO hold DEFAULT VALUES; CREATE SEQUENCE seen;
CREATE FUNCTION pass() RETURNS boolean LANGUAGE plpgsql AS 'BEGIN WHILE EXISTS (SELECT FROM hold) LOOP PERFORM nextval(''seen''), pg_sleep(0.02); END LOOP; RETURN true; END';
ALTER TABLE a ADD CHECK (id > 1 OR pass())`)
	c := testbed.Command(t, t.TempDir(), "copy", source.url, target.url, "--set", "parallelism=1", "--set", "split.size=1000", "--set", "batch_size=100")
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Process.Kill() }()
	wait.For(t, "the copy to reach its first row", func() bool { return target.run("SELECT is_called FROM seen") == "t" })
	source.run("WITH moved AS (DELETE FROM z RETURNING id) INSERT INTO a SELECT id FROM moved")
	target.run("DELETE FROM hold")
	if err := c.Wait(); err != nil {
		t.Fatal(err)
	}
	target.expect("SELECT count(*) FROM a; SELECT count(*) FROM z", "50000, 2")
}

func TestAKilledCopyBuildsItsDeferredKeyFirst(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE a (id int, "Part" text, CONSTRAINT "our key" PRIMARY KEY ("Part", id));
INSERT INTO a SELECT generate_series(1, 20000), 'x'; CREATE TABLE b (id int, part text, FOREIGN KEY (part, id) REFERENCES a)`)
	// The last row waits until the table has its key.
	target := newDatabase(t, "postgres", `CREATE SEQUENCE seen;
CREATE FUNCTION pass() RETURNS boolean LANGUAGE plpgsql AS $$BEGIN
  WHILE NOT EXISTS (SELECT FROM pg_constraint WHERE conname = 'our key') LOOP PERFORM nextval('seen'), pg_sleep(0.02); END LOOP;
  RETURN true; END$$;
CREATE FUNCTION hold() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN
  IF EXISTS (SELECT FROM pg_event_trigger_ddl_commands() WHERE object_identity = 'public.a') THEN
    ALTER TABLE a ADD CONSTRAINT held CHECK (id <> 20000 OR pass());
  END IF; END$$;
CREATE EVENT TRIGGER hold ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION hold()`)
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--set", "batch_size=1000"}
	c := testbed.Command(t, state, args...)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Process.Kill() }()
	wait.For(t, "the copy to reach its last row", func() bool { return target.run("SELECT is_called FROM seen") == "t" })
	_ = c.Process.Kill()
	_ = c.Wait() // it reports the signal
	const constraints = "SELECT conname FROM pg_constraint WHERE conrelid = 'a'::regclass AND contype <> 'n' ORDER BY 1"
	target.expect(constraints, "held, seikan_incomplete_key")
	source.run("DELETE FROM a WHERE id < 100; INSERT INTO a SELECT generate_series(1, 99), 'x'; INSERT INTO a VALUES (20001, 'x')")
	contains(t, seikan(t, state, 0, args...), "resuming job")
	target.expect(constraints, "held, our key")
	target.expect("SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'our key'", `PRIMARY KEY ("Part", id)`)
	target.expect("SELECT count(*) FROM a", "20001")
	target.refuses("INSERT INTO b VALUES (0, 'x')", "foreign key")
	target.expectNoLeftovers()
}

func TestALargeTableHasSeveralWritersAndOneSnapshot(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE a AS SELECT md5(n::text)::uuid AS id FROM generate_series(1, 210000) n;
ALTER TABLE a ADD PRIMARY KEY (id); ANALYZE a`)
	target := newDatabase(t, "postgres", "")
	// With is_exactly_once, the ledger keeps its rows. With strict, a read outside the snapshot would fail the copy.
	seikan(t, t.TempDir(), 0, "copy", source.url+"/a", target.url+"/a", "--set", "is_exactly_once=true", "--strict")
	target.expect("SELECT count(DISTINCT session) > 1 FROM seikan_ledger WHERE split_id <> ''", "t")
	const digest = "SELECT count(*), sum(hashtext(id::text)) FROM a"
	target.expect(digest, source.run(digest))
	target.refuses("INSERT INTO a SELECT id FROM a LIMIT 1", "a_pkey")
}

func TestALargeTableHasOneWriterIfConnectionsAreFew(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE a AS SELECT generate_series(1, 210000) id;
ALTER TABLE a ADD PRIMARY KEY (id); ANALYZE a`)
	role := newRole(t, source)
	source.run("ALTER ROLE " + role + " CONNECTION LIMIT 4")
	target := newDatabase(t, "postgres", "")
	seikan(t, t.TempDir(), 0, "copy", source.url+"/a", target.ownedBy(role)+"/a", "--set", "is_exactly_once=true")
	target.expect("SELECT count(DISTINCT session) FROM seikan_ledger WHERE split_id <> ''; SELECT count(*) FROM a", "1, 210000")
}
