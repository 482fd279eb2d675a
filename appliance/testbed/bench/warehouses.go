package main

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"
)

// orderRows is a query for rows of ten columns and about 115 bytes.
const orderRows = `SELECT toInt64(number) AS id, toInt32(id % 9973) AS customer, concat('customer-', toString(cityHash64(id) % 10000000)) AS name,
['Amsterdam', 'Hangzhou', 'Reykjavík'][id % 3 + 1] AS city, toDecimal64(id % 90000, 2) AS amount, id / 7 AS score, toBool(id % 2) AS paid,
toDate32(19000 + id % 900) AS day, toDateTime64(1700000000 + id, 6, 'UTC') AS at, hex(MD5(name)) AS note FROM numbers`

// clickHouse runs a query. more are arguments of curl.
func (b *bench) clickHouse(sql string, more ...string) (string, error) {
	return output(exec.Command("curl", append(more, "-sS", "--fail-with-body", b.env["CLICKHOUSE_HTTP"]+"/?database=parts&final=1", "-d", sql)...))
}

func (b *bench) clickHouseSink(options string) string {
	return fmt.Sprintf("Clickhouse { host = %q, database = parts, %s }", b.env["CLICKHOUSE_HTTP"], options)
}

// clickhouse loads a Parquet file into ClickHouse, beside the server's own INSERT.
func (b *bench) clickhouse() error {
	file := filepath.Join(b.dir, "orders.parquet")
	var rows int64
	generate := func(n int64) error {
		rows = n
		_, err := b.clickHouse(fmt.Sprintf("%s(%d) FORMAT Parquet", orderRows, rows), "-o", file)
		return err
	}
	empty := func() error {
		_, err := b.clickHouse("CREATE OR REPLACE TABLE orders ENGINE = MergeTree ORDER BY id SETTINGS non_replicated_deduplication_window = 1000 AS " + orderRows + "(0)")
		return err
	}
	checked := func(name string, args ...string) (cost, error) {
		c, err := b.once(empty, name, args...)
		return c, cmp.Or(err, expect(fmt.Sprint(rows, "\t", rows*(rows-1)/2))(b.clickHouse("SELECT count(), sum(id) FROM orders")))
	}
	ours := func(options string) (cost, error) {
		job, err := b.job("warehouse", fmt.Sprintf("env {}\nsource { LocalFile { path = %q, file_format_type = parquet } }\nsink { %s }", file, b.clickHouseSink(options)))
		if err != nil {
			return cost{}, err
		}
		return checked(b.bin, "run", "-q", job)
	}
	if err := generate(b.sized(2_000_000)); err != nil {
		return err
	}
	if b.dueling() {
		return errors.Join(b.duel(clickHouseOnce.path, func() (cost, error) { return ours("table = orders") }),
			b.duel("ClickHouse, at least once", func() (cost, error) { return ours("table = orders, is_exactly_once = false") }))
	}
	var inserts, exact, atLeast []cost
	for range rounds {
		insert, insertErr := checked("curl", "-fsS", "--data-binary", "@"+file, b.env["CLICKHOUSE_HTTP"]+"/?async_insert=0&query=INSERT+INTO+parts.orders+FORMAT+Parquet")
		once, onceErr := ours("table = orders")
		loose, err := ours("table = orders, is_exactly_once = false")
		if err := errors.Join(insertErr, onceErr, err); err != nil {
			return err
		}
		inserts = append(inserts, insert)
		exact, atLeast = append(exact, once), append(atLeast, loose)
	}
	b.printf("\n| %s rows | Time | CPU time | Memory | Speed against `INSERT … FORMAT Parquet` |\n|---|---|---|---|---|\n", count(rows))
	line := func(name string, runs []cost) {
		c := typical(runs)
		b.printf("| %s | %.2f s | %.2f s | %.0f MiB | %s |\n", name, c.wall, c.cpu, c.rss, spread(ratios(inserts, runs, wall)))
	}
	line("Exactly once", exact)
	line("At least once", atLeast)
	b.figure(clickHouseOnce, rows, ratios(inserts, exact, wall))

	small := b.sized(1_000_000)
	var grown [2]cost
	for i, n := range []int64{small, 10 * small} {
		err := generate(n)
		if err == nil {
			grown[i], err = ours("table = orders")
		}
		if err != nil {
			return err
		}
	}
	b.grew(clickHouseOnce, small, grown[0], grown[1])
	return nil
}

// clickhouseChanges copies 200 tables of PostgreSQL with 2,000 rows, and then an update of each row.
func (b *bench) clickhouseChanges() error {
	from := b.database("postgres")
	tables := min(b.sized(200), 200)
	each := func(statement string) error { return from.exec("%s", forTables(tables, statement, ";")) }
	err := each(`CREATE TABLE t%d AS SELECT id, 1 AS n, repeat(md5(id::text), 3) AS note, now() AS at FROM generate_series(1, 2000) id;
ALTER TABLE t%[1]d ADD PRIMARY KEY (id)`)
	if err != nil {
		return err
	}
	n := int64(1) // in every row
	follow := func() (cost, error) {
		name := b.newName()
		job, err := b.job("tables", fmt.Sprintf(`env { job.mode = STREAMING }
source { Postgres-CDC { %s, table-pattern = ".*", slot.name = %s } }
sink { %s }`, from.cdc(), name, b.clickHouseSink(`table = "`+name+`${table_name}"`)))
		if err := cmp.Or(err, b.forgetJobs(from)); err != nil {
			return cost{}, err
		}
		arrived := func() (bool, error) {
			time.Sleep(time.Duration(tables) * 5 * time.Millisecond)                    // the query reads all tables
			got, _ := b.clickHouse("SELECT sum(n) FROM merge('^" + name + "t[0-9]+$')") // they may not exist yet
			return got == fmt.Sprint(tables*2000*n), nil
		}
		return b.until(job, nil, arrived, func(peak func() float64) error {
			n++
			err := cmp.Or(each("UPDATE t%d SET n = n + 1"), b.wait(0, arrived))
			b.printf("\nCDC of %d tables: %.0f MiB\n", tables, peak())
			return err
		})
	}
	if b.dueling() {
		return b.duel("CDC of many tables to ClickHouse", follow)
	}
	_, err = follow()
	return err
}
