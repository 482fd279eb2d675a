package main

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"seikan/appliance/testbed/parts"
)

// orderRows is a query for rows of ten columns and about 115 bytes.
const orderRows = `SELECT toInt64(number) AS id, toInt32(id % 9973) AS customer, concat('customer-', toString(cityHash64(id) % 10000000)) AS name,
['Amsterdam', 'Hangzhou', 'Reykjavík'][id % 3 + 1] AS city, toDecimal64(id % 90000, 2) AS amount, id / 7 AS score, toBool(id % 2) AS paid,
toDate32(19000 + id % 900) AS day, toDateTime64(1700000000 + id, 6, 'UTC') AS at, hex(MD5(name)) AS note FROM numbers`

// warehouses loads a Parquet file into ClickHouse, and follows 200 tables of PostgreSQL into it. The sink's CPU time is what a job takes
// beyond one that discards its rows.
func (b *bench) warehouses(rows int64) error {
	servers, err := parts.NewSupervisor([]string{"clickhouse", "postgres"}, "PARTS_DISPOSABLE=")
	if err != nil {
		return err
	}
	defer servers.Close()
	if err := servers.Start(); err != nil {
		return err
	}
	address := servers.Env["CLICKHOUSE_HTTP"]
	file := filepath.Join(b.dir, "orders.parquet")
	query := func(sql string, more ...string) (string, error) {
		out, err := exec.Command("curl", append(more, "-fsS", address+"/?database=parts&final=1", "-d", sql)...).Output()
		return strings.TrimSpace(string(out)), err
	}
	_, err = query(fmt.Sprintf("%s(%d) FORMAT Parquet", orderRows, rows), "-o", file)
	empty := func() error {
		if n, missing := query("SELECT count() FROM orders"); missing == nil && n != fmt.Sprint(rows) && n != "0" {
			return fmt.Errorf("the table has %s of %d rows", n, rows)
		}
		_, err := query("CREATE OR REPLACE TABLE orders ENGINE = MergeTree ORDER BY id SETTINGS non_replicated_deduplication_window = 1000 AS " + orderRows + "(0)")
		return err
	}
	fmt.Printf("\n%d rows, medians of %d rounds\n\n| Sink | wall s | CPU s | peak MiB | time against INSERT … FORMAT Parquet |\n|---|---|---|---|---|\n", rows, rounds)
	sink := fmt.Sprintf("Clickhouse { host = %q, database = parts, ", address)
	for _, c := range [][2]string{{"none", "Console { log.print.data = false }"}, {"exactly once", sink + "table = orders }"}, {"at least once", sink + "table = orders, is_exactly_once = false }"}} {
		job, unwritten := b.job("warehouse", fmt.Sprintf("env {}\nsource { LocalFile { path = %q, file_format_type = parquet } }\nsink { %s }", file, c[1]))
		var own racer
		var times []float64
		for err = cmp.Or(err, unwritten); len(times) < rounds && err == nil; {
			tool, toolErr := b.once(empty, "curl", "-fsS", "--data-binary", "@"+file, address+"/?async_insert=0&query=INSERT+INTO+parts.orders+FORMAT+Parquet")
			run, runErr := b.once(empty, b.bin, "run", "-q", job)
			own.runs = append(own.runs, run)
			times = append(times, run.wall/tool.wall)
			err = errors.Join(toolErr, runErr)
		}
		if err != nil {
			return err
		}
		fmt.Printf("| %s | %.2f | %.2f | %.0f | %.2f × (%.2f to %.2f) |\n", c[0], own.median(wall), own.median(cpu), own.median(rss), middle(times), slices.Min(times), slices.Max(times))
	}
	return b.manyTables(servers.Env, sink+`table = "${table_name}" }`, func(sum string) func() (bool, error) {
		return func() (bool, error) {
			time.Sleep(time.Second)                                  // the query reads all tables
			got, _ := query("SELECT sum(n) FROM merge('^t[0-9]+$')") // they may not exist yet
			return got == sum, nil
		}
	})
}

// manyTables copies 200 tables of 2,000 rows, and then an update of each row.
func (b *bench) manyTables(e map[string]string, sink string, hasSum func(string) func() (bool, error)) error {
	each := func(statement string) error {
		return said(exec.Command("psql", e["POSTGRES_URL"], "-c", "DO $$ BEGIN FOR i IN 1..200 LOOP EXECUTE format('"+statement+"', i); COMMIT; END LOOP; END $$"))
	}
	job, err := b.job("tables", fmt.Sprintf(`env { job.mode = STREAMING }
source { Postgres-CDC { base-url = "jdbc:postgresql://%s/%s", username = %s, password = %q, table-pattern = ".*" } }
sink { %s }`, e["POSTGRES_ADDR"], e["POSTGRES_DB"], e["POSTGRES_USER"], e["POSTGRES_PASSWORD"], sink))
	if err = cmp.Or(err, each("CREATE TABLE t%1$s AS SELECT id, 1 AS n, repeat(md5(id::text), 3) AS note, now() AS at FROM generate_series(1, 2000) id; ALTER TABLE t%1$s ADD PRIMARY KEY (id)")); err != nil {
		return err
	}
	_, err = b.until(job, nil, hasSum("400000"), func(peak func() float64) error {
		err := cmp.Or(each("UPDATE t%s SET n = 2"), wait(hasSum("800000")))
		fmt.Printf("\nCDC of 200 tables: %.0f MiB\n", peak())
		return err
	})
	return err
}
