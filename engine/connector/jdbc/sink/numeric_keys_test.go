package sink

import (
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
)

// testNumericKeys writes text keys to an existing table whose key has a type. same is the text that it reads back for 1.
func testNumericKeys(t *testing.T, db, table, declared, same string) {
	t.Helper()
	jdbctest.Exec(t, db, "CREATE TABLE "+table+" (id "+declared+" PRIMARY KEY, n int)")
	in := jdbctest.SchemaOf("id string", "n int")
	for _, c := range []struct {
		rounding, keys string
		rejected       int
		warned         bool
	}{
		{plugin.RoundAuto, same + "|01|+1| 1|1e0|1.|-0", 6, false},
		{plugin.RoundReject, "1.000", 1, false},
		{plugin.RoundAllow, "01", 0, true},
	} {
		var lines []string
		for key := range strings.SplitSeq(c.keys, "|") {
			lines = append(lines, "+I|"+key+"|1")
		}
		task, bad := jdbctest.Tolerant(t)
		log := &strings.Builder{}
		task.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		s := mustSink(t, db, in, "generate_sink_sql = true\nprimary_keys = [id]\ntable = "+table+"\nrounding = "+c.rounding)
		if err := write(t, s, task, batch(t, in, lines...)); err != nil {
			t.Fatal(err)
		}
		if len(*bad) != c.rejected || strings.Contains(log.String(), "may replace each other") != c.warned {
			t.Errorf("%s, %s: %d rejected rows, and the log %q", declared, c.keys, len(*bad), log)
		}
		for _, row := range *bad {
			jdbctest.WantError(t, row.Err, "column id", "another key")
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM "+table), "1")
	}
}

func TestTextKeysDoNotMergeAsNumbersInSQLite(t *testing.T) {
	t.Parallel()
	path := jdbctest.SQLiteFile(t)
	testNumericKeys(t, path, "a", "integer", "1")
	testNumericKeys(t, path, "b", "string", "1")

	s := sqliteSource(t, jdbctest.SQLiteFile(t, "CREATE TABLE t (k TEXT PRIMARY KEY)", "INSERT INTO t VALUES ('1'), ('01'), ('1e5'), ('2.50'), ('0x1f'), ('2020-01-01')"), "table_path = t")
	jdbctest.Exec(t, path, "CREATE TABLE t (k UUID PRIMARY KEY)")
	task, bad := jdbctest.Tolerant(t)
	log := &strings.Builder{}
	task.Log = slog.New(slog.NewTextHandler(log, nil))
	if err := write(t, mustSink(t, path, s.Tables()[0], generated), task, nextBatch(t, s, task, jdbctest.SplitsOf(t, s)[0])); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT quote(k) FROM t ORDER BY k"), "1", "2.5", "'0x1f'", "'2020-01-01'")
	if len(*bad) != 2 || !strings.Contains(log.String(), "may replace each other") {
		t.Errorf("%d rejected rows, and the log %q", len(*bad), log)
	}
}
