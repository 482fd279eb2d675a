//go:build cdc

package cli_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestRemovingAJobDropsOnlyItsOwnSlot(t *testing.T) {
	h := newHunt(t)
	source := newPostgres(t, "removal", "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)")
	node := h.startNode()
	save := func(name, slot, options string, flags ...string) {
		h.file(name+".conf", fmt.Sprintf(`env { job.name = %[1]s, job.mode = STREAMING, checkpoint.interval = 100 }
source { Postgres-CDC { %[2]s, table-names = ["public.orders"], slot.name = %[3]s_%[4]s, %[5]s } }
sink { Jdbc { url = "jdbc:sqlite:%[1]s.db", generate_sink_sql = true, table = t } }`, name, source.options, source.name, slot, options))
		h.output(0, append([]string{"job", "save", name + ".conf"}, flags...)...)
	}
	remove := func(pattern, name string, flags ...string) {
		t.Helper()
		h.says(0, pattern, append([]string{"job", "remove", name, "-m", "cluster"}, flags...)...)
	}
	names := []string{"plain", "kept", "shared", "unowned"}
	for _, name := range names {
		save(name, name, "", "--trigger", "continuous")
	}
	for _, name := range names {
		node.waitFor("the rows of "+name, func() bool { return h.query(name+".db", "SELECT count(*) FROM t") == "2" })
	}
	save("borrower", "shared", "startup.mode = earliest")
	source.exec("COMMENT ON PUBLICATION " + source.name + "_unowned IS NULL")

	remove(`_plain on \S+ was dropped, so these savepoints can no longer be restored: savepoint \d+ of job \d+`, "plain")
	remove(`_kept .* was not dropped.*pg_drop_replication_slot\('\w+_kept'\)`, "kept", "--keep-slot")
	remove(`job borrower uses it.*pg_drop_replication_slot`, "shared")
	remove(`startup.mode = earliest.*pg_drop_replication_slot`, "borrower")
	save("borrower", "shared", "startup.mode = earliest")
	call := h.signIn()
	if status, answer := call("DELETE", "/saved-jobs/unowned", ""); status != http.StatusOK || !strings.Contains(answer, "no recorded owner") {
		t.Errorf("status %d: %s", status, answer)
	}
	if status, answer := call("DELETE", "/saved-jobs/borrower?keep_slot=true", ""); status != http.StatusOK || !strings.Contains(answer, "to keep it") {
		t.Errorf("status %d: %s", status, answer)
	}
	const left = `SELECT (SELECT string_agg(split_part(slot_name, '_', 3), ' ' ORDER BY slot_name) FROM pg_replication_slots WHERE database = current_database())
		|| ', ' || (SELECT count(*) FROM pg_publication)`
	if got := source.value(left); got != "kept shared unowned, 3" {
		t.Errorf("slots and publications: %s", got)
	}
	h.says(0, `^\[\]`, "job", "saved", "-m", "cluster", "-o", "json")
}

func TestRemovingAJobDropsItsSlotAlthoughAnAdministratorOwnsThePublication(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	reader := fmt.Sprint("slot_reader_", os.Getpid())
	source := newPostgres(t, "read_only", `CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1); GRANT SELECT ON orders TO PUBLIC;
		CREATE PUBLICATION admins FOR TABLE orders; CREATE ROLE `+reader+` LOGIN REPLICATION PASSWORD 'reader-secret'`)
	t.Cleanup(func() { source.exec("DROP ROLE " + reader) })
	paused := func(name string) (remove []string) {
		h.file(name+".conf", fmt.Sprintf(`env { job.name = %s, job.mode = STREAMING, checkpoint.interval = 200 }
source { Postgres-CDC { %s, username = %s, password = reader-secret, table-names = [orders], slot.name = %s, debezium { publication.name = admins } } }
sink { Console {} }`, name, source.options, reader, source.name))
		p := h.begin(h.command("run", name+".conf"))
		p.waitPrinted("rowIndex=1")
		return pausedWith(p, syscall.SIGTERM)
	}
	h.says(0, "was dropped", paused("alone")...)
	source.expectHeld("", "admins")

	// Another job has created the slot again, so the record of the first one proves nothing.
	removeFirst := paused("first")
	wait.For(t, "the slot is dropped", func() bool {
		return source.value("SELECT count(pg_drop_replication_slot(slot_name))::text FROM pg_replication_slots "+
			"WHERE database = current_database() AND NOT active") == "1"
	})
	removeSecond := paused("second")
	h.says(0, "no recorded owner", removeFirst...)
	source.expectHeld(source.name, "admins")
	h.says(0, "was dropped", removeSecond...)
	source.expectHeld("", "admins")
}

func TestASlotThatCannotBeDroppedYetIsRetried(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	source := newPostgres(t, "pending", "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)")
	node := h.startNode()
	names := []string{"late", "taken", "dismissed"}
	for _, name := range names {
		h.file(name+".conf", fmt.Sprintf(`env { job.name = %[1]s, job.mode = STREAMING, checkpoint.interval = 100 }
source { Postgres-CDC { %[2]s, table-names = ["public.orders"], slot.name = %[3]s_%[1]s } }
sink { Jdbc { url = "jdbc:sqlite:%[1]s.db", generate_sink_sql = true, table = t } }`, name, source.options, source.name))
		h.output(0, "job", "save", name+".conf")
		h.output(0, "job", "run", name, "-m", "cluster")
	}
	runs := map[string]string{}
	for _, name := range names {
		node.waitFor("the rows of "+name, func() bool { return h.query(name+".db", "SELECT count(*) FROM t") == "2" })
		runs[name] = regexp.MustCompile(name + ` .* (\d{10,}) `).FindStringSubmatch(h.output(0, "job", "saved", "-m", "cluster"))[1]
	}
	keys := sha256.Sum256([]byte(runs["late"])) // as an interrupted resync leaves it
	h.query("late.db", fmt.Sprintf("CREATE TABLE t_seikan_keys_%x_1 (id int)", keys[:3]))
	h.says(0, `replication slot \w+_late on .* pending: a run of the job has not ended\n(?s:.*)work table .* pending`,
		"job", "remove", "late", "-m", "cluster", "--dry-run")
	h.says(0, `^\[\]`, "job", "cleanups", "-o", "json")
	for _, name := range names {
		h.says(0, `was not dropped yet: a run of the job has not ended`, "job", "remove", name, "-m", "cluster")
	}
	if _, answer := h.signIn()("GET", "/overview", ""); strings.Count(answer, `"kind":"cleanup_pending"`) != len(names) {
		t.Errorf("the overview: %s", answer)
	}
	listed := h.output(0, "job", "cleanups")
	h.output(0, "job", "cleanups", "--dismiss", regexp.MustCompile(`(\d+) +dismissed +replication slot`).FindStringSubmatch(listed)[1])
	h.output(0, "job", "save", "taken.conf") // it continues from the run of the removed job
	node.signal(os.Kill)
	node.wait()
	node = h.serve()
	source.exec("INSERT INTO orders VALUES (3)") // the status would still be RUNNING from before the kill
	for _, name := range names {
		node.waitFor("the new row of "+name, func() bool { return h.query(name+".db", "SELECT count(*) FROM t") == "3" })
		h.output(0, "job", "savepoint", runs[name], "-m", "cluster")
	}
	node.waitFor("the cleanups", func() bool { return strings.HasPrefix(h.output(0, "job", "cleanups", "-o", "json"), "[]") })

	const left = `SELECT string_agg(split_part(slot_name, '_', 3), ' ' ORDER BY slot_name) FROM pg_replication_slots
		WHERE database = current_database()`
	if got := source.value(left); got != "dismissed taken" {
		t.Errorf("slots: %s", got)
	}
	h.expect("late.db", "SELECT group_concat(name) FROM sqlite_master WHERE type = 'table' AND name NOT IN ('seikan_ledger', 'seikan_targets')", "t")
}

func TestAStreamingJobDropsItsOldTargetAfterTheCopy(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	source := newPostgres(t, "dropping", "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)")
	target := newPostgres(t, "dropped", "CREATE TABLE b (id int PRIMARY KEY)")
	node := h.startNode()
	save := func(table string, flags ...string) {
		h.file("j.conf", fmt.Sprintf(`env { job.name = j, job.mode = STREAMING, checkpoint.interval = 100 }
source { Postgres-CDC { %s, table-names = ["public.orders"], slot.name = %s } }
sink { Jdbc { %s, generate_sink_sql = true, table = %s } }`,
			source.options, source.name, strings.Replace(target.options, "base-url", "url", 1), table))
		h.output(0, append([]string{"job", "save", "j.conf"}, flags...)...)
	}
	save("a", "--trigger", "continuous")
	node.waitFor("the table", func() bool { return target.value("SELECT (to_regclass('a') IS NOT NULL)::text") == "true" })
	node.waitFor("the rows", func() bool { return target.value("SELECT count(*)::text FROM a") == "2" })
	// The trigger records how many rows the new target has when the old one is dropped.
	target.exec(`CREATE TABLE seen (n bigint);
CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO seen SELECT (SELECT count(*) FROM b) FROM pg_event_trigger_dropped_objects()
  WHERE object_type = 'table' AND object_identity = 'public.a'; END $$;
CREATE EVENT TRIGGER note ON sql_drop EXECUTE FUNCTION note()`)
	save("b", "--delete", "table:public.a")
	h.awaitCleanups(node, "[]")
	if got := target.value("SELECT coalesce(string_agg(n::text, ' '), 'never') FROM seen"); got != "2" {
		t.Errorf("rows in the new target when the old one was dropped: %s", got)
	}
}
