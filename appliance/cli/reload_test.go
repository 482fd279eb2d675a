package cli_test

import "testing"

func TestP17AFailedReplacementDoesNotStopACursor(t *testing.T) {
	d := newSecondDay(t, "")
	d.file("j.conf", `source { Jdbc { url = "jdbc:sqlite:in.db", table_path = a, incremental_column = changed } }, sink { `+d.sink+" }")
	d.output(0, "run", "j.conf")
	replace := []string{"copy", "sqlite:in.db/a", "sqlite:out.db/a", "--replace", "--yes"}
	d.says(1, "cannot be upserted", replace...)
	d.execute("in.db", "INSERT INTO a VALUES (301, 301, 301)")
	d.output(0, "run", "j.conf")
	d.expect("out.db", countsOfA, "301 301")
	d.output(0, append(replace, "--set", "sink.enable_upsert=false")...)
	d.says(1, "has reloaded", "run", "j.conf")
}
