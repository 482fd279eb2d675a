//go:build databases || cdc

package wholedatabase

import (
	"os/exec"
	"slices"
	"strings"
)

// dumpLines returns the lines of pg_dump for all but the job's own tables.
func (d database) dumpLines() []string {
	d.t.Helper()
	out, err := exec.Command("pg_dump", "--schema-only", "--no-owner", "--no-privileges",
		"-T", "seikan_ledger", "-T", "seikan_created", "-T", "seikan_targets", d.url).CombinedOutput()
	if err != nil {
		d.t.Fatalf("pg_dump: %v: %s", err, out)
	}
	return slices.DeleteFunc(strings.Split(string(out), "\n"), func(line string) bool {
		return line == "" || line == "--" || strings.Contains(line, "restrict ") // which has a random key
	})
}

// expectDefinitionsOf checks that pg_dump prints the same for two databases.
func (d database) expectDefinitionsOf(source database) {
	d.t.Helper()
	got, want := d.dumpLines(), source.dumpLines()
	if slices.Equal(got, want) {
		return
	}
	at := 0
	for at < min(len(got), len(want)) && got[at] == want[at] {
		at++
	}
	around := func(lines []string) string { return strings.Join(lines[max(at-3, 0):min(at+6, len(lines))], "\n") }
	d.t.Errorf("the target has\n%s\n\nand the source\n%s", around(got), around(want))
}

// filmRows has the rows of testdata/postgres_objects.sql, with the partition of each.
const filmRows = `SELECT * FROM film ORDER BY id; SELECT tableoid::regclass, * FROM payment ORDER BY id; SELECT * FROM audit
  ORDER BY id;
SELECT * FROM archive; SELECT * FROM titles; SELECT * FROM sales ORDER BY film;
SELECT oid, md5(lo_get(oid)) FROM pg_largeobject_metadata ORDER BY oid`

// films gives a database an object of every kind.
func films(d database) database {
	d.t.Helper()
	d.run(read(d.t, "testdata/postgres_objects.sql"))
	return d
}
