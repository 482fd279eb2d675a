package cli_test

import (
	"fmt"
	"testing"
)

// Earlier releases read Unix seconds as milliseconds, so a sink that upserts by such a column may hold each row under another key.
func TestUnixSecondsInTheKeyOfASinkMustBeConfirmed(t *testing.T) {
	b := newBench(t)
	b.wantSQLite(`CREATE TABLE keyed (at DATETIME PRIMARY KEY); INSERT INTO keyed VALUES (1717243200);
		CREATE TABLE other (id INTEGER PRIMARY KEY, at DATETIME); INSERT INTO other VALUES (1, 1717243200); SELECT 1`, "1")
	const upsert = "iceberg.table.upsert-mode-enabled = true"
	for i, c := range []struct {
		table, source, sink string
		code                int
		says                string
	}{
		{"keyed", "", upsert, 1, "set integer_time_unit = SECONDS"},
		{"keyed", "integer_time_unit = SECONDS", upsert, 0, ""},
		{"keyed", "", upsert + ", data_save_mode = DROP_DATA", 0, "read as SECONDS"},
		{"keyed", "", "", 0, "read as SECONDS"},
		{"other", "", upsert, 0, "read as SECONDS"},
	} {
		job := b.file("job.conf", fmt.Sprintf(`env {}
source { Jdbc { url = "jdbc:sqlite:%[1]s/shop.db", table_path = %[2]s
  %[3]s } }
sink { Iceberg { iceberg.catalog.config { type = hadoop, warehouse = "file://%[1]s/lake" }, namespace = shop, table = t%[4]d
  %[5]s } }`, b.dir, c.table, c.source, i, c.sink))
		b.run("run", job).check(t, c.code, nil, []string{c.says})
	}
}
