package main

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
)

const (
	itemColumns = `id bigint PRIMARY KEY, orderkey bigint, partkey bigint, suppkey int, line int, quantity decimal(12,2), price decimal(12,2),
discount decimal(4,2), tax decimal(4,2), flag varchar(1), status varchar(1), shipped date, committed date, received timestamp,
instruct varchar(25), mode varchar(10), note varchar(44)`
	// itemRows makes DuckDB write a range of rows that resemble TPC-H lineitem.
	itemRows = `COPY (SELECT id, id // 4 + 1 AS orderkey, h %% 200000 AS partkey, h %% 9973 AS suppkey, h %% 7 + 1 AS line,
(h %% 50 + 1)::decimal(12,2) AS quantity, (h %% 9999991 / 100)::decimal(12,2) AS price, (h %% 11 / 100)::decimal(4,2) AS discount,
(h %% 9 / 100)::decimal(4,2) AS tax, ['A', 'N', 'R'][h %% 3 + 1] AS flag, ['O', 'F'][h %% 2 + 1] AS status,
date '1992-01-01' + (h %% 2447)::int AS shipped, shipped + (h %% 59)::int AS committed, shipped + to_seconds(h %% 8639999) AS received,
['DELIVER IN PERSON', 'COLLECT COD', 'NONE', 'TAKE BACK RETURN'][h %% 101 %% 4 + 1] AS instruct,
['AIR', 'TRUCK', 'MAIL', 'SHIP', 'RAIL', 'REG AIR', 'FOB'][h %% 103 %% 7 + 1] AS mode,
trim(substr('furiously quickly carefully ironic final pending express bold regular special deposits packages', h %% 61 + 1, h %% 23 + 10)) AS note
FROM (SELECT id, (hash(id) >> 1)::bigint AS h FROM range(%d, %d) t(id))) TO '%s'`
	// itemDigest sums a column of each type, in PostgreSQL and in DuckDB. The tools choose different types for the target.
	itemDigest = `SELECT count(*), sum(id), sum(suppkey), sum(price::decimal(12,2)), sum(shipped::date - date '1992-01-01'),
sum(substr(received::text, 15, 2)::int), sum(length(note)) FROM `

	// dltLoad gets the source as a URL of SQLAlchemy and of ConnectorX, the target, and whether to use the fast settings.
	dltLoad = `import sys, dlt
from dlt.sources.sql_database import sql_table
source, plain, target, fast = sys.argv[1:]
reading = dict(backend="connectorx", backend_kwargs={"conn": plain}) if fast else {}
pipeline = dlt.pipeline("load", destination=dlt.destinations.postgres(target), dataset_name="public")
pipeline.run(sql_table(credentials=source, table="items", **reading), loader_file_format="csv" if fast else None)`
)

// itemsBench has the same table in PostgreSQL, MariaDB and a CSV file.
type itemsBench struct {
	*comparison
	postgres, mariaDB database
	file              string
}

// peers compares seikan copy with other loaders, and checks every result.
func (b *bench) peers() error {
	p := &itemsBench{comparison: b.comparison("postgres"), postgres: b.database("postgres"), mariaDB: b.database("mariadb"),
		file: filepath.Join(b.dir, "items.csv")}
	p.query = "SET search_path = public, " + p.mariaDB.name + ";" + itemDigest + "items"
	err := cmp.Or(p.postgres.createItems(), p.mariaDB.createItems())
	if err != nil {
		return err
	}
	// Sling looks for updates even without telemetry. This proxy refuses every request.
	offline := httptest.NewServer(http.NotFoundHandler())
	defer offline.Close()
	loads := p.loads([]string{"env", "HTTP_PROXY=" + offline.URL, "HTTPS_PROXY=" + offline.URL, "http_proxy=" + offline.URL, "https_proxy=" + offline.URL})
	small := b.sized(250_000)
	before, err := p.alone(loads, small)
	if err != nil {
		return err
	}
	rows := b.sized(1_000_000)
	if err := p.fill(rows); err != nil {
		return err
	}
	if _, err := b.duckQuery(itemRows, 1, rows+1, p.file); err != nil {
		return err
	}
	p.printHeading(count(rows) + " rows of 17 columns")
	var failed error
	for _, l := range loads {
		failed = errors.Join(failed, p.compare(l))
	}
	after, err := p.alone(loads, 10*small)
	for t, large := range after {
		b.grew(t, small, before[t], large)
	}
	return errors.Join(failed, err)
}

// loads lists the tools with their defaults, and with the settings that their manuals recommend for speed.
// offline is the start of a command that keeps a tool from the internet.
func (p *itemsBench) loads(offline []string) []everydayLoad {
	const plain = "?sslmode=disable"
	cores := runtime.NumCPU()
	postgres, mariaDB := p.postgres.url(), p.mariaDB.url()
	to := p.target.url()
	out := p.output()

	clone := []string{"pgcopydb", "clone", "--source", postgres, "--target", to, "--dir", filepath.Join(p.scratch, "pgcopydb"), "--skip-extensions"}
	split := fmt.Sprintf("--table-jobs %d --split-tables-larger-than %dkB", cores, p.sized(80_000))
	pgcopydb := []entrant{{"pgcopydb", "`" + split + "`", slices.Concat(clone, strings.Fields(split))}, {"pgcopydb", defaults, clone}}

	loader := []string{"pgloader", "--root-dir", p.scratch}
	readers := []string{"--with", "workers = 8", "--with", fmt.Sprint("concurrency = ", max(cores, 2)), "--with", "multiple readers per thread",
		"--with", "rows per range = 50000", "--set", "maintenance_work_mem to '128MB'"}
	pgloader := []entrant{{"pgloader", "multiple readers per thread", slices.Concat(loader, readers, []string{mariaDB, to})},
		{"pgloader", defaults, slices.Concat(loader, []string{mariaDB, to})}}

	sling := func(variable string, args ...string) []string {
		return slices.Concat(offline, []string{"SLING_HOME_DIR=" + p.scratch, "SLING_LOADED_AT_COLUMN=false", variable, p.env["PEERS_SLING"], "run"}, args)
	}
	slingToTable := func(source ...string) []entrant {
		args := append(source, "--tgt-conn", to+plain, "--tgt-object", "public.items")
		return []entrant{{"Sling", "`SLING_DIRECT_INSERT`", sling("SLING_DIRECT_INSERT=true", args...)},
			{"Sling", defaults, sling("SLING_DIRECT_INSERT=false", args...)}}
	}
	slingToFile := sling("SLING_DIRECT_INSERT=false", "--src-conn", postgres+plain, "--src-stream", "public.items", "--tgt-object", "file://"+out)
	dlt := func(source, driver string) []entrant {
		env := slices.Concat(offline, []string{"DLT_DATA_DIR=" + p.scratch})
		script := []string{p.duck, "-c", dltLoad, strings.Replace(source, ":", "+"+driver+":", 1), source, to}
		fast := []string{"DATA_WRITER__DISABLE_COMPRESSION=true", "DATA_WRITER__FILE_MAX_ITEMS=100000", fmt.Sprint("NORMALIZE__WORKERS=", cores)}
		return []entrant{{"dlt", "ConnectorX, uncompressed CSV, parallel files", slices.Concat(env, fast, script, []string{"fast"})},
			{"dlt", defaults, slices.Concat(env, script, []string{""})}}
	}
	psql := append(p.postgres.client(), "-o", out, "-c", "COPY items TO STDOUT (FORMAT csv, HEADER)")
	return []everydayLoad{
		{target: postgresToPostgres, baseline: "pgcopydb", ours: p.copyCommand(postgres, to), peers: [][]entrant{pgcopydb,
			slingToTable("--src-conn", postgres+plain, "--src-stream", "public.items", "--primary-key", "id"), dlt(postgres, "psycopg2")}},
		{target: mariaDBToPostgres, baseline: "pgloader", ours: p.copyCommand(mariaDB, to), peers: [][]entrant{pgloader,
			slingToTable("--src-conn", mariaDB, "--src-stream", p.mariaDB.name+".items", "--primary-key", "id"), dlt(mariaDB, "pymysql")}},
		{target: postgresToCSV, baseline: "psql", toFile: true, ours: p.copyCommand(postgres+"/items", out),
			peers: [][]entrant{{{"psql", defaults, psql}}, {{"Sling", defaults, slingToFile}}}},
		{target: target{path: "CSV to PostgreSQL"}, ours: p.copyCommand(p.file, to+"/items"),
			peers: [][]entrant{slingToTable("--src-stream", "file://"+p.file)}},
	}
}

// fill adds rows to both source tables until they have that many.
func (p *itemsBench) fill(rows int64) (err error) {
	if _, err := p.duckQuery(itemRows, p.filled+1, rows+1, p.file); err != nil {
		return err
	}
	p.filled = rows
	var both errgroup.Group
	both.Go(func() error { return p.mariaDB.loadItems(p.file) })
	if err := errors.Join(p.postgres.loadItems(p.file), both.Wait()); err != nil {
		return err
	}
	p.digest, err = p.postgres.query(itemDigest + "items")
	return err
}

func (d database) createItems() error {
	if d.product == "postgresql" {
		return d.exec("CREATE TABLE items (%s)", itemColumns)
	}
	return d.exec("CREATE TABLE items (%s)", strings.Replace(itemColumns, "timestamp", "datetime", 1))
}

// loadItems adds the rows of a file that itemRows has written.
func (d database) loadItems(file string) error {
	if d.product == "postgresql" {
		return d.exec("\\copy items FROM '%s' CSV HEADER\nVACUUM ANALYZE items", file)
	}
	return d.exec(`SET sql_log_bin = 0; LOAD DATA LOCAL INFILE '%s' INTO TABLE items FIELDS TERMINATED BY ',' IGNORE 1 LINES;
ANALYZE TABLE items; FLUSH TABLES items FOR EXPORT`, file)
}

// alone runs Seikan once for each load that has a target.
func (p *itemsBench) alone(loads []everydayLoad, rows int64) (map[target]cost, error) {
	costs := map[target]cost{}
	if p.dueling() {
		return costs, nil
	}
	if err := p.fill(rows); err != nil {
		return nil, err
	}
	for _, l := range loads {
		if l.baseline == "" {
			continue
		}
		c, err := p.checked(l, l.ours, p.patience())
		if err != nil {
			return costs, err
		}
		costs[l.target] = c
	}
	return costs, nil
}
