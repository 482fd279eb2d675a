package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"seikan/appliance/testbed/parts"
)

const (
	rounds      = 5   // of all jobs and tools, one after another
	bytesPerRow = 131 // of the input
	database    = "seikan_bench"
)

// contest is a job beside the tools that come with the databases: one that does the same work, or one for each side of it.
type contest struct {
	name, text string
	rows       int64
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
	return tool{name, []string{"bash", "-o", "pipefail", "-c", command}}
}

// databases measures jobs with PostgreSQL and MySQL, of which it starts test servers.
func (b *bench) databases(rows int64) error {
	if err := b.installDuckDB(); err != nil {
		return err
	}
	pg, err := parts.Start("postgres")
	if err != nil {
		return err
	}
	my, err := parts.Start("mysql")
	if err != nil {
		return err
	}
	host, port, _ := strings.Cut(pg["POSTGRES_ADDR"], ":")
	myHost, myPort, _ := strings.Cut(my["MYSQL_ADDR"], ":")
	for name, value := range map[string]string{"PGHOST": host, "PGPORT": port, "PGUSER": pg["POSTGRES_USER"], "PGPASSWORD": pg["POSTGRES_PASSWORD"],
		"PGDATABASE": pg["POSTGRES_DB"], "MYSQL_PWD": my["MYSQL_PASSWORD"]} {
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	mysql := fmt.Sprintf("mysql -h %s -P %s -u %s", myHost, myPort, my["MYSQL_USER"])
	drop := func() error {
		return errors.Join(psql("DROP DATABASE IF EXISTS "+database+" WITH (FORCE)"), bash(mysql+" -e 'DROP DATABASE IF EXISTS "+database+"'"))
	}
	if err := errors.Join(drop(), psql("CREATE DATABASE "+database), bash(mysql+" -e 'CREATE DATABASE "+database+"'")); err != nil {
		return err
	}
	defer func() {
		if err := errors.Join(os.Setenv("PGDATABASE", pg["POSTGRES_DB"]), drop()); err != nil {
			fmt.Fprintln(os.Stderr, "bench: the test databases are left:", err)
		}
	}()
	if err := os.Setenv("PGDATABASE", database); err != nil {
		return err
	}
	connection := func(product, addr, user, password string) string {
		return fmt.Sprintf("url = \"jdbc:%s://%s/%s\", user = %q, password = %q", product, addr, database, user, password)
	}
	all, err := b.contests(rows, connection("postgresql", pg["POSTGRES_ADDR"], pg["POSTGRES_USER"], pg["POSTGRES_PASSWORD"]),
		connection("mysql", my["MYSQL_ADDR"], my["MYSQL_USER"], my["MYSQL_PASSWORD"]), mysql+" "+database)
	if err != nil {
		return err
	}
	return b.compete(all)
}

// contests fills the source tables. The largest one has the given number of rows, the others a fifth.
func (b *bench) contests(rows int64, postgres, mysql, client string) ([]*contest, error) {
	keyed := strings.Replace(schemaBlock, "fields {", `primaryKey { name = "key", columnNames = [l_orderkey, l_linenumber] }, fields {`, 1)
	file := func(b *bench) string {
		return fmt.Sprintf("source { LocalFile { path = %q, file_format_type = csv, skip_header_row_number = 1, %s } }\n", b.input, keyed)
	}
	from := func(connection, table string) string {
		return fmt.Sprintf("source { Jdbc { %s, table_path = %q } }\n", connection, table)
	}
	into := func(connection, table string) string {
		return fmt.Sprintf("sink { Jdbc { %s, generate_sink_sql = true, table = %q } }\n", connection, table)
	}
	large, small := *b, *b
	for _, t := range []struct {
		b     *bench
		table string
		rows  int64
	}{{&large, "large", rows}, {&small, "small", rows / 5}} {
		if err := t.b.generate(t.rows * bytesPerRow); err != nil {
			return nil, err
		}
		if err := b.do("fill", "env {}\n"+file(t.b)+into(postgres, "public."+t.table)); err != nil {
			return nil, err
		}
		if err := psql("VACUUM ANALYZE " + t.table); err != nil {
			return nil, err
		}
	}
	if err := b.do("fill", "env {}\n"+file(&small)+into(mysql, "small")); err != nil {
		return nil, err
	}
	duck := filepath.Join(b.dir, "small.duckdb")
	_ = os.Remove(duck)
	if _, err := b.once(nil, b.duck, b.duckSQL(fmt.Sprintf("ATTACH '%s' AS d; CREATE TABLE d.small AS SELECT * FROM read_csv('%s', header=true, %s)", duck, small.input, duckColumns))...); err != nil {
		return nil, err
	}
	copied := into(postgres, "public.copied")
	write := shell("COPY FROM", fmt.Sprintf("psql -Xqc 'COPY copied FROM STDIN (FORMAT csv, HEADER)' <%s", small.input))
	both := shell("COPY TO | COPY FROM", "psql -Xqc 'COPY large TO STDOUT' | psql -Xqc 'COPY copied FROM STDIN'")
	parquet := tool{"DuckDB", append([]string{b.duck}, b.duckSQL(fmt.Sprintf("ATTACH '%s' AS d (READ_ONLY); COPY d.small TO '%s/duck.parquet' (FORMAT parquet, COMPRESSION snappy)", duck, b.dir))...)}
	return []*contest{
		{name: "PostgreSQL to PostgreSQL", rows: large.rows, text: "env {}\n" + from(postgres, "public.large") + copied, tools: []tool{both}, must: 1},
		{name: "PostgreSQL to PostgreSQL, `parallelism = 2`", rows: large.rows, text: "env { parallelism = 2 }\n" + from(postgres, "public.large") + copied,
			tools: []tool{both}, must: 1, goal: 1.25},
		{name: "CSV to PostgreSQL", rows: small.rows, text: "env {}\n" + file(&small) + copied, tools: []tool{write}, must: 0.75, goal: 0.95},
		{name: "MySQL to PostgreSQL, `parallelism = 2`", rows: small.rows, text: "env { parallelism = 2 }\n" + from(mysql, "small") + copied,
			tools: []tool{shell("mysql --quick", client+" --quick -BNe 'SELECT * FROM small' >/dev/null"), write}, must: 0.75, goal: 0.95},
		{name: "PostgreSQL to Parquet, `parallelism = 2`", rows: small.rows, text: "env { parallelism = 2 }\n" + from(postgres, "public.small") +
			fmt.Sprintf("sink { LocalFile { path = %q, tmp_path = %q, file_format_type = parquet, compress_codec = snappy, data_save_mode = DROP_DATA } }\n",
				filepath.Join(b.dir, "out"), filepath.Join(b.dir, "tmp")),
			tools: []tool{shell("COPY TO", "psql -Xqc 'COPY small TO STDOUT' >/dev/null"), parquet}, must: 0.75, goal: 0.95},
	}, nil
}

// compete runs every job and every tool once in each round, and prints the table.
func (b *bench) compete(all []*contest) error {
	walls := map[string][]float64{} // of the tools, by name
	began := time.Now()
	for round := range rounds {
		for _, c := range all {
			job, err := b.job("contest", c.text)
			if err != nil {
				return err
			}
			ran, err := b.once(func() error { return psql("DROP TABLE IF EXISTS copied", "CHECKPOINT") }, b.bin, "run", "-q", job)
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
					return psql("DROP TABLE IF EXISTS copied", "CREATE TABLE copied (LIKE small INCLUDING ALL)", "CHECKPOINT")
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
	fmt.Printf("\nmedians of %d rounds\n\n", rounds)
	fmt.Println("| Job | Speed | CPU time per million rows | Memory | speed: must, goal | lowest, highest | rows |")
	fmt.Println("|---|---|---|---|---|---|---|")
	for _, c := range all {
		slowest := slices.MaxFunc(c.tools, func(x, y tool) int { return cmp.Compare(middle(walls[x.name]), middle(walls[y.name])) })
		var speeds []float64
		for i, wall := range c.walls {
			speeds = append(speeds, walls[slowest.name][i]/wall)
		}
		goal := ""
		if c.goal > 0 {
			goal = fmt.Sprintf(", ≥ %.2f", c.goal)
		}
		fmt.Printf("| %s | %.2f × `%s` | %.1f s | %.0f MiB | ≥ %.2f%s | %.2f, %.2f | %d |\n", c.name, middle(speeds),
			strings.ReplaceAll(slowest.name, "|", `\|`), middle(c.cpus)/float64(c.rows)*1e6, slices.Max(c.sizes), c.must, goal, slices.Min(speeds), slices.Max(speeds), c.rows)
	}
	fmt.Println("\nCPU time from PostgreSQL to PostgreSQL: must ≤ 1.5 s, goal ≤ 1.0 s. Memory: must ≤ 256 MiB, goal ≤ 128 MiB.")
	for name, w := range walls {
		fmt.Printf("%s: %.1f s\n", name, middle(w))
	}
	return nil
}

// middle is the median. It keeps the order of v.
func middle(v []float64) float64 { return median(slices.Clone(v)) }

// do runs a job that is not measured.
func (b *bench) do(name, text string) error {
	path, err := b.job(name, text)
	if err != nil {
		return err
	}
	_, err = b.once(nil, b.bin, "run", "-q", path)
	return err
}

// psql runs statements one by one.
func psql(statements ...string) error {
	args := []string{"-Xq", "-v", "ON_ERROR_STOP=1"}
	for _, s := range statements {
		args = append(args, "-c", s)
	}
	c := exec.Command("psql", args...)
	c.Env = append(os.Environ(), "PGOPTIONS=-c client_min_messages=warning")
	return said(c)
}

func bash(command string) error { return said(exec.Command("bash", "-c", command)) }

func said(c *exec.Cmd) error {
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", strings.Join(c.Args, " "), err, out)
	}
	return nil
}
