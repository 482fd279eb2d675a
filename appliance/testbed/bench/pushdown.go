package main

import (
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
)

var (
	oneDay        = target{"One day of an indexed table", "Seconds more than psql", 0.3, 0.1}
	sortedParquet = target{"Two columns and 0.1% of a sorted Parquet file", "CPU time against DuckDB", 1.5, 1}
)

// pushdown measures jobs whose Sql transform keeps little of a large source.
func (b *bench) pushdown() error {
	rows := b.sized(10_000_000)
	b.printf("\n| Path | Time | CPU time | The baseline's time | Its CPU time |\n|---|---|---|---|---|\n")
	if err := b.readOneDay(rows); err != nil {
		return err
	}
	return b.readSortedParquet(rows)
}

// readOneDay reads from a table with the rows of a year.
func (b *bench) readOneDay(rows int64) error {
	pg := b.database("postgres")
	err := pg.exec(`CREATE UNLOGGED TABLE events AS SELECT id, timestamp '2024-01-01' + id * (interval '365 days' / %d) AS created,
(id %% 9973)::int AS customer, 'event ' || id AS note FROM (SELECT generate_series(1, %[1]d::bigint) AS id) ids;
SET maintenance_work_mem = '512MB'; ALTER TABLE events ADD PRIMARY KEY (id); CREATE INDEX ON events (created); VACUUM ANALYZE events`, rows)
	if err != nil {
		return err
	}
	const query = "SELECT * FROM events WHERE created >= '2024-06-01' AND created < '2024-06-02'"
	psql := append(pg.client(), "-o", b.baselineCSV(), "-c", "COPY ("+query+") TO STDOUT (FORMAT csv)")
	ours, theirs, err := b.filterBeside(oneDay, fmt.Sprintf(`Jdbc { %s, table_path = "public.events" }`, pg.jdbc()), query, psql)
	if err != nil || b.dueling() {
		return err
	}
	var extra []float64
	for i := range ours {
		extra = append(extra, ours[i].wall-theirs[i].wall)
	}
	b.figure(oneDay, rows, extra)
	return nil
}

func (b *bench) readSortedParquet(rows int64) error {
	file := filepath.Join(b.dir, "items.parquet")
	if _, err := b.duckQuery(itemRows, 0, rows, file); err != nil {
		return err
	}
	where := fmt.Sprintf("WHERE id >= %d AND id <= %d", rows/2, rows/2+rows/1000)
	query := fmt.Sprintf("COPY (SELECT id, price FROM '%s' %s) TO '%s' (HEADER false)", file, where, b.baselineCSV())
	duck := b.duckSQL(query)
	source := fmt.Sprintf("LocalFile { path = %q, file_format_type = parquet }", file)
	ours, theirs, err := b.filterBeside(sortedParquet, source, "SELECT id, price FROM dual "+where, append([]string{b.duck}, duck...))
	if err != nil || b.dueling() {
		return err
	}
	for i := range theirs {
		if theirs[i].cpu, err = b.duckCPU(query); err != nil {
			return err
		}
	}
	b.printf("\nWithout the start of Python, DuckDB takes %.3f s of CPU time.\n", typical(theirs).cpu)
	b.figure(sortedParquet, rows, ratios(ours, theirs, cpu))
	return nil
}

// duckCPU returns the CPU seconds in which DuckDB opens a database and runs a query. They are too few to subtract the start of Python.
func (b *bench) duckCPU(query string) (float64, error) {
	const script = `import duckdb, sys, time
began = time.process_time()
duckdb.connect().execute(sys.argv[1])
print(time.process_time() - began, end="")`
	out, err := exec.CommandContext(b.ctx, b.duck, "-c", script, query).CombinedOutput()
	if err != nil {
		return 0, fmt.Errorf("DuckDB: %w: %s", err, out)
	}
	return strconv.ParseFloat(string(out), 64)
}

func (b *bench) baselineCSV() string { return filepath.Join(b.dir, "baseline.csv") }

// filterBeside alternates a job with a command that writes baselineCSV, and checks that both select the same rows.
func (b *bench) filterBeside(t target, source, query string, baseline []string) (ours, theirs []cost, _ error) {
	out := filepath.Join(b.dir, "out")
	job, err := b.job("filter", fmt.Sprintf(`source { %s }
transform { Sql { query = %q } }
sink { LocalFile { path = %q, tmp_path = %q, file_format_type = csv } }`, source, query, out, filepath.Join(b.dir, "tmp")))
	if err != nil {
		return nil, nil, err
	}
	check := func() error {
		const digest = "SELECT count(*), sum(column0) FROM read_csv('%s', header = false)"
		want, err := b.duckQuery(digest, b.baselineCSV())
		if err != nil {
			return err
		}
		return expect(want)(b.duckQuery(digest, filepath.Join(out, "*.csv")))
	}
	if b.dueling() {
		if _, err := b.once(nil, baseline[0], baseline[1:]...); err != nil { // for the check
			return nil, nil, err
		}
		return nil, nil, b.duelProgram(t.path, b.removeOutput, check, "run", "-q", job)
	}
	for range rounds {
		our, ourErr := b.once(b.removeOutput, b.bin, "run", "-q", job)
		their, theirErr := b.once(nil, baseline[0], baseline[1:]...)
		if err := cmp.Or(ourErr, theirErr); err != nil {
			return nil, nil, err
		}
		ours = append(ours, our)
		theirs = append(theirs, their)
	}
	our, their := typical(ours), typical(theirs)
	b.printf("| %s | %.3f s | %.3f s | %.3f s | %.3f s |\n", t.path, our.wall, our.cpu, their.wall, their.cpu)
	return ours, theirs, check()
}
