//go:build databases

package sink

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
)

// logging is tolerant with a log.
func logging(t *testing.T) (plugin.Task, *[]plugin.DirtyRow, *strings.Builder) {
	task, bad := jdbctest.Tolerant(t)
	log := &strings.Builder{}
	task.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return task, bad, log
}

func TestNothingIsRoundedSilently(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id decimal(6,1)", "price decimal(10,4)", "sold timestamp", "ratio double")
	onServers(t, func(t *testing.T, db string) {
		for i, c := range []struct {
			rounding, last, rejected, warned string
			left                             int
		}{
			{plugin.RoundAuto, "+I|4|1|∅|∅", "id price sold", "ratio", 3},
			{plugin.RoundAuto, "-D|0.9|1|∅|∅", "id price sold id", "ratio", 2},
			{plugin.RoundReject, "+U|1|1.111|∅|∅", "id price sold ratio price", "", 1},
			{plugin.RoundAllow, "+I|4|1|∅|∅", "", "id price sold ratio", 6},
		} {
			for _, more := range []int{0, 30} { // statements, and the bulk path
				table := fmt.Sprintf("t%d_%d", i, more)
				jdbctest.Exec(t, db, "CREATE TABLE "+table+" (id int PRIMARY KEY, price decimal(10,2), sold date, ratio decimal(4,2))")
				lines := []string{"+I|1|12.34|2026-01-01 00:00:00|0.1", "+I|2|12.3456|∅|∅", "+I|3|1|2026-01-01 10:30:00|∅", "+I|5|1|∅|0.125", "+I|6.5|1|∅|∅", c.last}
				if strings.HasPrefix(db, "jdbc:postgresql:") { // its integers take no text with a point
					jdbctest.Exec(t, db, "CREATE DOMAIN d"+table+" AS numeric(6,0)", "ALTER TABLE "+table+" ALTER id TYPE d"+table)
				}
				for n := range more {
					lines = append(lines, fmt.Sprintf("+I|%d|1|∅|∅", 100+n))
				}
				task, bad, log := logging(t)
				s := mustSink(t, db, in, "generate_sink_sql = true\n primary_keys = [id]\n table = "+table+"\n rounding = "+c.rounding)
				if err := write(t, s, task, batch(t, in, lines...)); err != nil {
					t.Fatal(err)
				}
				for _, name := range in.Names() {
					rejected := 0
					for _, row := range *bad {
						rejected += strings.Count(row.Err.Error(), "column "+name+":")
					}
					if rejected != strings.Count(c.rejected, name) || strings.Count(log.String(), "column="+name) != strings.Count(c.warned, name) {
						t.Errorf("%s, column %s: %d rejected rows, and the log\n%s", table, name, rejected, log)
					}
				}
				jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM "+table), fmt.Sprint(c.left+more))
				jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM "+table+" WHERE id = 1 AND price = 12.34"), "1")
			}
		}
	})
}

func TestTextKeysDoNotMergeAsNumbers(t *testing.T) {
	t.Parallel()
	onServers(t, func(t *testing.T, db string) {
		testNumericKeys(t, db, "a", "bigint", "1")
		testNumericKeys(t, db, "b", "decimal(5,2)", "1.00")
		testNumericKeys(t, db, "c", "numeric", "1")
	})
}
