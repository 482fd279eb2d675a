package sink

import (
	"os"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func TestForecast(t *testing.T) {
	t.Parallel()
	full := jdbctest.SQLiteFile(t, "CREATE TABLE t (id BIGINT PRIMARY KEY, name TEXT)", "INSERT INTO t VALUES (1, 'a')")
	bare := jdbctest.SQLiteFile(t, "CREATE TABLE t (id BIGINT PRIMARY KEY, name TEXT)")
	missing := t.TempDir() + "/new.db"
	for _, c := range []struct{ file, options, creates, deletes string }{
		{missing, dropping + "is_exactly_once = true", missing + " t seikan_ledger", ""},
		{full, generated, "", ""},
		{full, "generate_sink_sql = true\ntable = other\nis_exactly_once = true\nledger_table = mine", "other mine", ""},
		{full, "generate_sink_sql = true\ntable = other\nschema_save_mode = ERROR_WHEN_SCHEMA_NOT_EXIST", "", ""},
		{full, "query = \"insert into t values (:id, 'x')\"", "", ""},
		{full, dropping, "", "table t of jdbc:sqlite:" + full},
		{bare, dropping, "", ""},
	} {
		got := mustSink(t, c.file, plugintest.Schema(), c.options).(plugin.DataReplacer).Impact(t.Context())
		if strings.Join(got.Creates, " ") != c.creates || strings.Join(got.Deletes, " ") != c.deletes {
			t.Errorf("%s of %s: %+v", c.options, c.file, got)
		}
	}
	if _, err := os.Stat(missing); err == nil {
		t.Error("the forecast created the file")
	}
}
