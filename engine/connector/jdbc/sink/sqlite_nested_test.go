package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/transform/transformtest"
)

func TestNestedValuesAreJSONInSQLite(t *testing.T) {
	t.Parallel()
	in := transformtest.Schema(t, "a array<string>", "m map<string,int>")
	path := jdbctest.SQLiteFile(t)
	b := transformtest.Batch(t, in, `[{"a": ["x \"y\"", null], "m": [{"key": "k", "value": 1}]}, {"a": []}]`)
	if err := write(t, mustSink(t, path, in, generated), plugintest.Task(t, 1), b); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT a, a ->> 0, m ->> 'k' FROM t"), `["x \"y\"",null]|x "y"|1`, "[]|∅|∅")
}
