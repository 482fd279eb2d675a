package main

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"seikan/appliance/testbed/lakes"
)

// lakeOrders selects rows of ten columns, in PostgreSQL and in DuckDB.
const lakeOrders = `SELECT id::bigint AS id, (id %% 9973)::int AS customer, 'customer-' || id::bigint * 7919 %% 10000000 AS name, (ARRAY['Amsterdam', 'Hangzhou', 'Reykjavík'])[id %% 3 + 1] AS city,
(id %% 90000)::decimal(12, 2) AS amount, id::float8 / 7 AS score, id %% 2 = 0 AS paid, DATE '2022-01-01' + (id %% 900)::int AS ordered,
TIMESTAMP '2024-01-01' + id * INTERVAL '1 second' AS changed, md5(id::text) AS note FROM generate_series(1, %d) s(id)`

// lakeBench has the readers of Iceberg tables.
type lakeBench struct {
	*bench
	python *lakes.Session
}

// iceberg appends a Parquet file to a table, beside PyIceberg.
func (b *bench) iceberg() error {
	python, err := lakes.Start(b.env["ICEBERG_URL"])
	if err != nil {
		return err
	}
	defer python.Close()
	return lakeBench{b, python}.appends(b.sized(400_000))
}

// icebergChanges follows a table of PostgreSQL with many small commits, and a larger table with few large ones.
func (b *bench) icebergChanges() error {
	python, err := lakes.Start(b.env["ICEBERG_URL"])
	if err != nil {
		return err
	}
	defer python.Close()
	l := lakeBench{b, python}
	follow := func(table string, rows, statements, changes int64, intervalMS int) error {
		if !b.dueling() {
			_, err := l.follow(table, rows, statements, changes, intervalMS)
			return err
		}
		return b.duel("CDC to Iceberg, "+table+" commits", func() (cost, error) {
			c, err := l.follow(b.newName(), rows, statements, changes, intervalMS)
			return c, cmp.Or(err, b.forgetJobs(b.database("postgres")))
		})
	}
	return errors.Join(follow("small", 100*b.sized(5000), b.sized(100), 200, 100), follow("large", 100*b.sized(20_000), 3, 10*b.sized(20_000), 2000))
}

func (l lakeBench) sink(table string) string {
	return fmt.Sprintf("sink { Iceberg { iceberg.catalog.config { type = rest, uri = %q }, table = %s } }", l.env["ICEBERG_URL"], table)
}

// appends compares the CPU time at ten times the rows of a first run. It leaves out the start of Python, and compaction of earlier rounds.
func (l lakeBench) appends(small int64) error {
	input := filepath.Join(l.dir, "lake.parquet")
	job, err := l.job("lake", fmt.Sprintf("env {}\nsource { LocalFile { path = %q, file_format_type = parquet } }\n%s", input, l.sink("appended, maintenance = false")))
	generate := func(rows int64) error {
		_, err := l.python.Run("db.sql(%q).to_parquet(%q)", fmt.Sprintf(lakeOrders, rows), input)
		return err
	}
	const counted = `print(db.sql(f"SELECT count(id) FROM iceberg_scan('{load('default.appended').metadata_location}')").fetchall()[0][0], end="")`
	if l.dueling() {
		if err := cmp.Or(err, generate(10*small)); err != nil {
			return err
		}
		err := l.duelProgram(parquetToIceberg.path, nil, nil, "run", "-q", job)
		return cmp.Or(err, expect(2*int64(rounds)*10*small)(l.python.Run(counted)))
	}
	if err := cmp.Or(err, generate(small)); err != nil {
		return err
	}
	before, err := l.once(nil, l.bin, "run", "-q", job)
	rows := 10 * small
	if err := cmp.Or(err, generate(rows)); err != nil {
		return err
	}
	var ours, theirs []cost
	for range rounds {
		run, runErr := l.once(nil, l.bin, "run", "-q", job)
		out, toolErr := l.python.Run(`import time
began, used = time.time(), time.process_time()
load('default.appended').append(pq.read_table(%q))
print(time.time() - began, time.process_time() - used)`, input)
		var tool cost
		_, invalid := fmt.Sscan(out, &tool.wall, &tool.cpu)
		if err := cmp.Or(runErr, toolErr, invalid); err != nil {
			return err
		}
		ours, theirs = append(ours, run), append(theirs, tool)
	}
	version, err := l.python.Run("import pyiceberg; print(pyiceberg.__version__, end='')")
	if err := cmp.Or(err, expect(small+2*int64(rounds)*rows)(l.python.Run(counted))); err != nil {
		return err
	}
	l.printCosts(count(rows)+" rows", ours, "PyIceberg "+version+", without its start", theirs)
	l.figure(parquetToIceberg, rows, ratios(theirs, ours, cpu))
	l.grew(parquetToIceberg, small, before, typical(ours))
	return nil
}

// follow copies a table, and then updates scattered rows, waiting for the commit of each statement. DuckDB then scans the result and a fresh copy.
func (l lakeBench) follow(table string, rows, statements, changes int64, intervalMS int) (cost, error) {
	e := l.env
	sql := func(text string, args ...any) error {
		return said(exec.Command("psql", e["POSTGRES_URL"], "-c", fmt.Sprintf(text, args...)))
	}
	job, err := l.job(table, fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = %d }
source { Postgres-CDC { base-url = "jdbc:postgresql://%s/%s", username = %s, password = %q, table-names = [%s], slot.name = %[6]s } }
%s`, intervalMS, e["POSTGRES_ADDR"], e["POSTGRES_DB"], e["POSTGRES_USER"], e["POSTGRES_PASSWORD"], table, l.sink(table)))
	fresh, unwritten := l.job("fresh", "env {}\n"+strings.Replace(l.sink(table), "sink", "source", 1)+"\n"+l.sink(table+"_fresh"))
	if err = cmp.Or(err, unwritten, sql("CREATE TABLE %s AS "+lakeOrders+"; ALTER TABLE %[1]s ADD PRIMARY KEY (id)", table, rows)); err != nil {
		return cost{}, err
	}
	written := func(n int64) func() (bool, error) {
		return func() (bool, error) {
			time.Sleep(time.Duration(changes) * 4 * time.Microsecond)
			out, _ := l.python.Run(`all = json.load(urllib.request.urlopen(URL + "/v1/namespaces/default/tables/%s"))["metadata"]["snapshots"]
print(sum(int(s["summary"].get("added-records", 0)) for s in all if s["summary"]["operation"] != "replace") >= %d)`, table, n) // the table may not exist yet
			return out == "True\n", nil
		}
	}
	c, err := l.until(job, nil, written(rows/2), func(peak func() float64) error {
		err := l.wait(time.Millisecond, written(rows))
		for i := int64(1); i <= statements && err == nil; i++ {
			err = cmp.Or(sql("UPDATE %s SET customer = -customer WHERE id = ANY (ARRAY(SELECT generate_series(%d, %d, %d)))", table, i, rows, rows/changes), l.wait(time.Millisecond, written(rows+i*changes)))
		}
		l.printf("\nCDC of %d rows and %d × %d updates: %.0f MiB\n", rows, statements, changes, peak())
		return err
	})
	if err == nil {
		_, err = l.once(nil, l.bin, "run", "-q", fresh)
	}
	if err != nil {
		return cost{}, err
	}
	out, err := l.python.Run(`import statistics, time
def scan(t):
    began = time.perf_counter()
    result = db.sql(f"SELECT count(*), sum(hash(t)) FROM iceberg_scan('{t.metadata_location}') t").fetchall()[0]
    return time.perf_counter() - began, result
tables = load("default.%s"), load("default.%[1]s_fresh")
pairs = [list(map(scan, tables)) for _ in range(%d)]
assert all(a[1] == b[1] and a[1][0] == %d for a, b in pairs), pairs
ratios, summary = [a[0] / b[0] for a, b in pairs], tables[0].current_snapshot().summary
print(f"  DuckDB's scan: {statistics.median(ratios):.2f} × that of a fresh table ({min(ratios):.2f} to {max(ratios):.2f}); {summary['total-data-files']} data and {summary['total-delete-files']} delete files")`, table, rounds, rows)
	l.printf("%s", out)
	return c, err
}
