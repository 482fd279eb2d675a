package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// contest is a job beside the tools that come with the databases: one that does the same work, or one for each side of it.
type contest struct {
	name, text string
	rows       int64
	toFile     bool
	tools      []tool
	must, goal float64 // times the speed of the slowest tool

	walls, cpus, sizes []float64
}

// tool is a command that reads or writes as many rows.
type tool struct {
	name string
	args []string
}

func shell(name, command string) tool {
	return tool{name, script(command)}
}

// databases measures jobs with PostgreSQL and MySQL.
func (b *bench) databases() error {
	pg := b.database("postgres")
	all, err := b.contests(b.sized(250_000), pg, b.database("mysql"))
	if err != nil {
		return err
	}
	if !b.dueling() {
		return b.compete(all, pg)
	}
	empty := func() error { return cmp.Or(b.removeOutput(), pg.exec("DROP TABLE IF EXISTS copied; CHECKPOINT")) }
	for _, c := range all {
		check := func() error { return expect(c.rows)(pg.query("SELECT count(*) FROM copied")) }
		if c.toFile {
			check = b.checkParquetOutput
		}
		job, err := b.job("contest", c.text)
		if err := cmp.Or(err, b.duelProgram(c.name, empty, check, "run", "-q", job)); err != nil {
			return err
		}
	}
	return nil
}

// contests fills the source tables.
func (b *bench) contests(rows int64, pg, my database) ([]*contest, error) {
	postgres, mysql := pg.jdbc(), my.jdbc()
	keyed := strings.Replace(schemaBlock, "fields {", `primaryKey { name = "key", columnNames = [l_orderkey, l_linenumber] }, fields {`, 1)
	from := func(connection, table string) string {
		return fmt.Sprintf("source { Jdbc { %s, table_path = %q } }\n", connection, table)
	}
	into := func(connection, table string) string {
		return fmt.Sprintf("sink { Jdbc { %s, generate_sink_sql = true, table = %q } }\n", connection, table)
	}
	if err := b.generate(rows); err != nil {
		return nil, err
	}
	file := fmt.Sprintf("source { LocalFile { path = %q, file_format_type = csv, skip_header_row_number = 1, %s } }\n", b.input, keyed)
	fill := func(sink string) error { return b.do("fill", "env {}\n"+file+sink) }
	if err := cmp.Or(fill(into(postgres, "public.small")), fill(into(mysql, "small")), pg.exec("VACUUM ANALYZE small")); err != nil {
		return nil, err
	}
	duck := filepath.Join(b.dir, "small.duckdb")
	if _, err := b.once(nil, b.duck, b.duckSQL(fmt.Sprintf("ATTACH '%s' AS d; CREATE TABLE d.small AS SELECT * FROM read_csv('%s', header=true, %s)", duck, b.input, duckColumns))...); err != nil {
		return nil, err
	}
	copied := into(postgres, "public.copied")
	write := shell("COPY FROM", pg.shell()+" -c 'COPY copied FROM STDIN (FORMAT csv, HEADER)' <"+b.input)
	parquet := tool{"DuckDB", append([]string{b.duck}, b.duckSQL(fmt.Sprintf("ATTACH '%s' AS d (READ_ONLY); COPY d.small TO '%s/duck.parquet' (FORMAT parquet, COMPRESSION snappy)", duck, b.dir))...)}
	return []*contest{
		{name: "CSV to PostgreSQL", rows: b.rows, text: "env {}\n" + file + copied, tools: []tool{write}, must: 0.75, goal: 0.95},
		{name: "MySQL to PostgreSQL, `parallelism = 2`", rows: b.rows, text: "env { parallelism = 2 }\n" + from(mysql, "small") + copied,
			tools: []tool{shell("mysql --quick", my.shell()+" --quick -e 'SELECT * FROM small' >/dev/null"), write}, must: 0.75, goal: 0.95},
		{name: "PostgreSQL to Parquet, `parallelism = 2`", rows: b.rows, text: "env { parallelism = 2 }\n" + from(postgres, "public.small") +
			fmt.Sprintf("sink { LocalFile { path = %q, tmp_path = %q, file_format_type = parquet, compress_codec = snappy, data_save_mode = DROP_DATA } }\n",
				filepath.Join(b.dir, "out"), filepath.Join(b.dir, "tmp")),
			tools: []tool{shell("COPY TO", pg.shell()+" -c 'COPY small TO STDOUT' >/dev/null"), parquet}, toFile: true, must: 0.75, goal: 0.95},
	}, nil
}

// compete runs every job and every tool once in each round, and prints the table.
func (b *bench) compete(all []*contest, pg database) error {
	walls := map[string][]float64{} // of the tools, by name
	began := time.Now()
	for round := range rounds {
		for _, c := range all {
			job, err := b.job("contest", c.text)
			if err != nil {
				return err
			}
			ran, err := b.once(func() error { return pg.exec("DROP TABLE IF EXISTS copied; CHECKPOINT") }, b.bin, "run", "-q", job)
			if err != nil {
				return err
			}
			c.walls = append(c.walls, ran.wall)
			c.cpus = append(c.cpus, ran.cpu)
			c.sizes = append(c.sizes, ran.rss)
			for _, t := range c.tools {
				if len(walls[t.name]) > round { // it has run for another job
					continue
				}
				empty := func() error {
					return pg.exec("DROP TABLE IF EXISTS copied; CREATE TABLE copied (LIKE small INCLUDING ALL); CHECKPOINT")
				}
				ran, err := b.once(empty, t.args[0], t.args[1:]...)
				if err != nil {
					return err
				}
				walls[t.name] = append(walls[t.name], ran.wall)
			}
		}
		fmt.Fprintf(os.Stderr, "round %d of %d, %s\n", round+1, rounds, time.Since(began).Round(time.Second))
	}
	b.printf("\n| Job | Speed | CPU time per million rows | Memory | speed: must, goal | lowest, highest | rows |\n")
	b.printf("|---|---|---|---|---|---|---|\n")
	for _, c := range all {
		slowest := slices.MaxFunc(c.tools, func(x, y tool) int { return cmp.Compare(median(walls[x.name]), median(walls[y.name])) })
		var speeds []float64
		for i, wall := range c.walls {
			speeds = append(speeds, walls[slowest.name][i]/wall)
		}
		b.printf("| %s | %.2f × `%s` | %.1f s | %.0f MiB | ≥ %.2f, ≥ %.2f | %.2f, %.2f | %d |\n", c.name, median(speeds),
			strings.ReplaceAll(slowest.name, "|", `\|`), median(c.cpus)/float64(c.rows)*1e6, slices.Max(c.sizes), c.must, c.goal,
			slices.Min(speeds), slices.Max(speeds), c.rows)
	}
	b.printf("\nMemory: must ≤ 256 MiB, goal ≤ 128 MiB.\n")
	for name, w := range walls {
		b.printf("\n`%s`: %.1f s\n", name, median(w))
	}
	return nil
}
