//go:build cdc

package cli_test

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
)

// TestInfinityIsClampedOrNulled reads the values that only PostgreSQL has into SQLite, as a table and as changes.
func TestInfinityIsClampedOrNulled(t *testing.T) {
	h := newHunt(t)
	db := newPostgres(t, "infinity", `CREATE TABLE t (id int PRIMARY KEY, d date, ts timestamp, n numeric(5,2));
		INSERT INTO t VALUES (1, '2024-02-29', '2024-02-29 10:00', 1.5), (2, 'infinity', '-infinity', 2.5), (3, '2024-03-01', NULL, 'NaN')`)
	login := strings.TrimPrefix(db.options, "base-")
	sink := func(file, options string) string {
		return fmt.Sprintf(`Jdbc { plugin_input = rows, url = "jdbc:sqlite:%s.db", database = main, table = t, generate_sink_sql = true
			%s }
		`, file, options)
	}
	job := func(query string, sinks ...string) {
		output, transform := "rows", ""
		if query != "" {
			output = "t"
			transform = fmt.Sprintf("transform { Sql { plugin_input = t, plugin_output = rows, query = %q } }", query)
		}
		h.file("load.conf", fmt.Sprintf(`env { job.name = load, dirty.max-count = ${rejected} }
			source { Jdbc { plugin_output = %s, %s, table_path = public.t } }
			%s
			sink { %s }`, output, login, transform, strings.Join(sinks, "")))
	}
	const rows = `SELECT group_concat(row, '; ') FROM (SELECT id || ' ' || ifnull(d, '-') || ' ' || ifnull(substr(ts, 1, 10), '-') || ' ' ||
		ifnull(n + 0, '-') AS row FROM t ORDER BY id)`
	const first = "1 2024-02-29 2024-02-29 1.5"
	const clamped = first + "; 2 9999-12-31 0001-01-01 2.5"
	const nulled = first + "; 2 - - 2.5; 3 2024-03-01 - -"

	job("", sink("plain", ""))
	h.says(1, `infinity has no equivalent; set out_of_range`, "run", "load.conf", "-i", "rejected=0")
	job("select id, year(d) as y from t", sink("computed", "out_of_range = CLAMP"))
	h.says(1, `an expression cannot use infinity`, "run", "load.conf", "-i", "rejected=0")

	job("", sink("clamped", "out_of_range = CLAMP"), sink("nulled", "out_of_range = null"), sink("late", ""))
	h.says(0, `(?s)values_changed.*values_nulled`, "run", "load.conf", "-i", "rejected=3")
	h.expect("clamped.db", rows, clamped)
	h.expect("nulled.db", rows, nulled)
	h.expect("late.db", rows, first)
	h.says(0, `d = infinity`, "job", "rejected", "-m", "local", "load")
	job("", sink("clamped", "out_of_range = CLAMP"), sink("nulled", "out_of_range = NULL"), sink("late", "out_of_range = NULL"))
	h.says(1, `(?s)NaN cannot be clamped.*2 rows retried, 1 row kept`,
		"job", "rejected", "-m", "local", "load", "--retry", "--file", "load.conf", "-i", "rejected=3")
	h.expect("late.db", rows, nulled)

	job("", sink("nulled", "out_of_range = NULL"))
	h.output(0, "verify", "load.conf", "-i", "rejected=0")
	h.query("nulled.db", "DELETE FROM t WHERE id = 2")
	h.output(0, "verify", "load.conf", "-i", "rejected=0", "--repair", "--yes")
	h.expect("nulled.db", rows, nulled)

	db.exec("DELETE FROM t WHERE id = 3; ALTER TABLE t REPLICA IDENTITY FULL")
	h.file("follow.conf", fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 100 }
source { Postgres-CDC { plugin_output = rows, %s, table-names = ["%[2]s.public.t"], slot.name = %[2]s } }
sink { %s }`, login, db.name, sink("followed", "out_of_range = CLAMP")))
	p := h.begin(h.command("run", "follow.conf"))
	p.waitFor("the snapshot", func() bool { return h.query("followed.db", rows) == clamped })
	db.exec("UPDATE t SET d = '-infinity', ts = 'infinity' WHERE id = 1; DELETE FROM t WHERE id = 2")
	p.waitFor("the changes", func() bool { return h.query("followed.db", rows) == "1 0001-01-01 9999-12-31 1.5" })
	p.signal(syscall.SIGTERM)
	p.wait()
}

func TestUnconstrainedNumericHasRemedies(t *testing.T) {
	h := newHunt(t)
	db := newPostgres(t, "thirds", `CREATE TABLE t (id int PRIMARY KEY, x numeric); INSERT INTO t VALUES (1, 2/3.0)`)
	job := func(transform, options string) {
		h.file("load.conf", fmt.Sprintf(`env { job.name = load }
			source { Jdbc { %s, table_path = public.t } }
			transform { %s }
			sink { Console { %s } }`, strings.TrimPrefix(db.options, "base-"), transform, options))
	}
	job("", "")
	h.says(1, `(?s)18 digits after the point.*rounding = ALLOW.*--type`, "run", "load.conf")
	job("", "rounding = ALLOW")
	h.says(0, `0\.666666666666666667\b`, "run", "load.conf")
	for _, typ := range []string{"string", "decimal(38,20)"} {
		job(fmt.Sprintf("Convert { columns = [{ column = x, type = %q }] }", typ), "")
		h.says(0, `0\.66666666666666666667\b`, "run", "load.conf")
	}
}
