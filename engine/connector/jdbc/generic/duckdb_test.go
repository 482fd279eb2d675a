//go:build connectors

package generic_test

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
)

// DuckDB's Python client writes the source, and compares the copy with it.
func TestDuckDB(t *testing.T) {
	sh := contract.NewShell(t)
	sh.Env = []string{"SEATUNNEL_HOME=" + parts.Own(t, "jdbc").Env["JDBC_DUCKDB_HOME"], "SEIKAN_JAVA_OPTS=" + parts.BriefJVM}
	ask := func(sql string) string {
		attach := fmt.Sprintf("ATTACH '%[1]s/a.duckdb'; ATTACH '%[1]s/b.duckdb'; ", sh.Dir)
		out, err := parts.Command("lakereaders", "duckdb", attach+sql).Output()
		sh.Must(err)
		return strings.TrimSpace(string(out))
	}
	ask(`CREATE TABLE a.orders (id BIGINT PRIMARY KEY, name VARCHAR, price DECIMAL(20, 2), weight DOUBLE, paid BOOLEAN, code BLOB,
		due DATE, opens TIME, placed TIMESTAMP, sent TIMESTAMPTZ, flags BIT, hash UBIGINT, total HUGEINT);
		INSERT INTO a.orders VALUES (1, 'Zürich ', 123456789012345678.91, 0.1, true, '\xFF\x00', '1500-01-02', '01:02:03.456789',
			'2024-03-31 02:30:00.123456', '2024-10-27 02:30:00.123456+02', '0101', 18446744073709551615, -12345678901234567890123)`)
	for _, change := range []string{"INSERT INTO a.orders (id) VALUES (2)", "UPDATE a.orders SET name = 'Bern' WHERE id = 2"} {
		ask(change)
		sh.Must(sh.Run("copy", "jdbc:duckdb:"+sh.Dir+"/a.duckdb#orders", "jdbc:duckdb:"+sh.Dir+"/b.duckdb#orders"))
		const differing = "FROM b.orders EXCEPT ALL SELECT * REPLACE (flags::text AS flags) FROM a.orders"
		if other := ask("SELECT t::text FROM (" + differing + ") t UNION ALL SELECT count(*) FROM b.orders"); other != "2" {
			t.Errorf("after %s, the differing rows and the count are %s", change, other)
		}
	}

	ask("CREATE TABLE b.tokens (id BIGINT PRIMARY KEY CHECK (id <> 2), name UUID)")
	const token = "0b5e7c1a-52d4-4c7e-9f3b-6a1d2e3f4a5a"
	source := contract.Changes("+I 1 "+token, "+I 2 "+token, "+I 3 text", "+I 1 "+token, "+I 4 "+token)
	sink := fmt.Sprintf(`Jdbc { url = "jdbc:duckdb:%s/b.duckdb", generate_sink_sql = true, table = tokens, enable_upsert = false }`, sh.Dir)
	sh.Must(sh.Run("run", sh.Job("dirty.max-count = 3, job.retry.times = 0", source, sink)))
	if ids := ask("SELECT string_agg(id, ' ' ORDER BY id) FROM b.tokens"); ids != "1 4" {
		t.Errorf("after three refused rows, the table has %s", ids)
	}
}
