package main

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/appliance/testbed/lakes"
	"seikan/appliance/testbed/parts"
)

// lakeOrders selects rows of ten columns, in PostgreSQL and in DuckDB.
const lakeOrders = `SELECT id::bigint AS id, (id %% 9973)::int AS customer, 'customer-' || id::bigint * 7919 %% 10000000 AS name, (ARRAY['Amsterdam', 'Hangzhou', 'Reykjavík'])[id %% 3 + 1] AS city,
(id %% 90000)::decimal(12, 2) AS amount, id::float8 / 7 AS score, id %% 2 = 0 AS paid, DATE '2022-01-01' + (id %% 900)::int AS ordered,
TIMESTAMP '2024-01-01' + id * INTERVAL '1 second' AS changed, md5(id::text) AS note FROM generate_series(1, %d) s(id)`

// lakeBench has the servers of the Iceberg figures.
type lakeBench struct {
	*bench
	env    map[string]string
	python *lakes.Session
}

// iceberg appends a Parquet file to a table, and follows a small and a large table of PostgreSQL.
func (b *bench) iceberg(rows int64) error {
	servers, err := parts.NewSupervisor([]string{"iceberg", "postgres"})
	if err != nil {
		return err
	}
	defer servers.Close()
	if err := servers.Start(); err != nil {
		return err
	}
	python, err := lakes.Start(servers.Env["ICEBERG_URL"])
	if err != nil {
		return err
	}
	defer python.Close()
	l := lakeBench{b, servers.Env, python}
	return errors.Join(l.appends(rows/2), l.follow("small", rows/5, 500, 200), l.follow("large", rows*2, 10, 250_000))
}

func (l lakeBench) sink(table string) string {
	return fmt.Sprintf("sink { Iceberg { iceberg.catalog.config { type = rest, uri = %q }, table = %s } }", l.env["ICEBERG_URL"], table)
}

// appends leaves out the start of Python, and compaction of earlier rounds.
func (l lakeBench) appends(rows int64) error {
	input := filepath.Join(l.dir, "lake.parquet")
	job, unwritten := l.job("lake", fmt.Sprintf("env {}\nsource { LocalFile { path = %q, file_format_type = parquet } }\n%s", input, l.sink("appended, maintenance = false")))
	_, err := l.python.Run("db.sql(%q).to_parquet(%q)", fmt.Sprintf(lakeOrders, rows), input)
	var ratios []float64
	var own racer
	for err = cmp.Or(err, unwritten); len(ratios) < rounds && err == nil; {
		run, runErr := l.once(nil, l.bin, "run", "-q", job)
		out, toolErr := l.python.Run("import time\nbegan = time.process_time()\nload('default.appended').append(pq.read_table(%q))\nprint(time.process_time() - began, end='')", input)
		seconds, invalid := strconv.ParseFloat(out, 64)
		own.runs = append(own.runs, run)
		ratios = append(ratios, run.cpu/seconds)
		err = cmp.Or(runErr, toolErr, invalid)
	}
	if err == nil {
		fmt.Printf("\nParquet to Iceberg, %d rows: %.2f CPU s, %.0f MiB; %.2f × PyIceberg's CPU time (%.2f to %.2f)\n", rows, own.median(cpu), own.median(rss), middle(ratios), slices.Min(ratios), slices.Max(ratios))
	}
	return err
}

// follow copies a table, and then updates scattered rows, waiting for the commit of each statement. DuckDB then scans the result and a fresh copy.
func (l lakeBench) follow(table string, rows, statements, changes int64) error {
	e := l.env
	sql := func(text string, args ...any) error {
		return said(exec.Command("psql", e["POSTGRES_URL"], "-c", fmt.Sprintf(text, args...)))
	}
	job, err := l.job(table, fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = %d }
source { Postgres-CDC { base-url = "jdbc:postgresql://%s/%s", username = %s, password = %q, table-names = [%s], slot.name = %[6]s } }
%s`, 50_000/statements, e["POSTGRES_ADDR"], e["POSTGRES_DB"], e["POSTGRES_USER"], e["POSTGRES_PASSWORD"], table, l.sink(table)))
	fresh, unwritten := l.job("fresh", "env {}\n"+strings.Replace(l.sink(table), "sink", "source", 1)+"\n"+l.sink(table+"_fresh"))
	if err = cmp.Or(err, unwritten, sql("CREATE TABLE %s AS "+lakeOrders+"; ALTER TABLE %[1]s ADD PRIMARY KEY (id)", table, rows)); err != nil {
		return err
	}
	written := func(n int64) func() (bool, error) {
		return func() (bool, error) {
			time.Sleep(time.Duration(changes) * 4 * time.Microsecond)
			out, _ := l.python.Run(`all = json.load(urllib.request.urlopen(URL + "/v1/namespaces/default/tables/%s"))["metadata"]["snapshots"]
print(sum(int(s["summary"].get("added-records", 0)) for s in all if s["summary"]["operation"] != "replace") >= %d)`, table, n) // the table may not exist yet
			return out == "True\n", nil
		}
	}
	_, err = l.until(job, nil, written(rows/2), func(peak func() float64) error {
		err := wait(written(rows))
		for i := int64(1); i <= statements && err == nil; i++ {
			err = cmp.Or(sql("UPDATE %s SET customer = -customer WHERE id = ANY (ARRAY(SELECT generate_series(%d, %d, %d)))", table, i, rows, rows/changes), wait(written(rows+i*changes)))
		}
		fmt.Printf("CDC of %d rows and %d × %d updates: %.0f MiB\n", rows, statements, changes, peak())
		return err
	})
	if err == nil {
		_, err = l.once(nil, l.bin, "run", "-q", fresh)
	}
	if err != nil {
		return err
	}
	out, err := l.python.Run(`import statistics, time
def scan(t):
    began = time.perf_counter()
    result = db.sql(f"SELECT count(*), sum(hash(t)) FROM iceberg_scan('{t.metadata_location}') t").fetchone()
    return time.perf_counter() - began, result
tables = load("default.%s"), load("default.%[1]s_fresh")
pairs = [list(map(scan, tables)) for _ in range(%d)]
assert all(a[1] == b[1] and a[1][0] == %d for a, b in pairs), pairs
ratios, summary = [a[0] / b[0] for a, b in pairs], tables[0].current_snapshot().summary
print(f"  DuckDB's scan: {statistics.median(ratios):.2f} × that of a fresh table ({min(ratios):.2f} to {max(ratios):.2f}); {summary['total-data-files']} data and {summary['total-delete-files']} delete files")`, table, rounds, rows)
	fmt.Print(out)
	return err
}
