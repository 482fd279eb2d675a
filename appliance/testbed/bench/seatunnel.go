package main

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"seikan/appliance/testbed/ports"
	"seikan/engine/foundation/clock"
)

const (
	// versusParallelism is that of the jobs with many rows.
	versusParallelism = 2
	// clusterSize is the number of nodes of which the master is killed.
	clusterSize = 3

	itemFields = `{"id": "bigint", "orderkey": "bigint", "partkey": "bigint", "suppkey": "int", "line": "int", "quantity": "decimal(12,2)",
"price": "decimal(12,2)", "discount": "decimal(4,2)", "tax": "decimal(4,2)", "flag": "string", "status": "string", "shipped": "date",
"committed": "date", "received": "timestamp", "instruct": "string", "mode": "string", "note": "string"}`

	versusSettings = `
SeaTunnel %s on %s. Both engines run the same job files, and every result is compared with its source.
SeaTunnel has a heap of 2 GB, cached class loaders, split reads, and rewritten batches of 10,000 rows. Its Jdbc sink runs without XA, which is
its faster and weaker mode. The source of changes is MySQL 5.6, because this release cannot read 8.4.

A warm job is submitted by REST to a node that has run it before. A local one is a whole run of seatunnel.sh -m local. The time of CDC includes
that of MySQL's statements, and the wait for a checkpoint, which is taken every second. CPU time and peak memory are the engine's alone.
Speed is SeaTunnel's time divided by Seikan's.

| Job | Rows | Engine | Time | CPU time | Memory | Seikan's speed |
|---|---|---|---|---|---|---|
`
)

// engines alternate in this order.
var engines = [2]string{"SeaTunnel", ourName}

// versus runs the same jobs on a released SeaTunnel and on Seikan.
type versus struct {
	*bench
	postgres, mySQL database
	pg, my          *sql.DB
	ports           []int     // clusterSize for each engine
	closest         []float64 // the ratios of CPU time in the warm job with the lowest ones so far
	captures        int       // CDC sources so far
}

// batchLoad is a batch job.
type batchLoad struct {
	name, job    string
	rows         int64
	reset, check func() error // of the target
}

// seatunnel compares batch jobs, CDC, idle nodes and the loss of a master.
func (b *bench) seatunnel() (err error) {
	v := &versus{bench: b, postgres: b.database("postgres"), mySQL: b.database("mysql56")}
	if v.ports, err = enginePorts(); err != nil {
		return err
	}
	if v.pg, err = sql.Open("pgx", v.postgres.url()); err != nil {
		return err
	}
	defer v.pg.Close()
	if v.my, err = sql.Open("mysql", fmt.Sprintf("%s:%s@tcp(%s)/%s", v.mySQL.user, v.mySQL.password, v.mySQL.addr, v.mySQL.name)); err != nil {
		return err
	}
	defer v.my.Close()
	rows := b.sized(1_000_000)
	one, oneErr := v.fileLoad("CSV to JSON", "json", 1, 1) // SeaTunnel's FakeSource would sleep for a second
	parquet, parquetErr := v.fileLoad("CSV to Parquet", "parquet", versusParallelism, rows/versusParallelism)
	table, tableErr := v.tableLoad(rows)
	java, err := output(exec.Command(b.env["SEATUNNEL_PEER_JAVA"], "--version"))
	if err = errors.Join(err, oneErr, parquetErr, tableErr); err != nil {
		return err
	}
	java, _, _ = strings.Cut(java, "\n")
	b.printf(versusSettings, b.env["SEATUNNEL_PEER_VERSION"], java)
	return errors.Join(v.singleNodes([]batchLoad{one, parquet, table}), v.failovers())
}

// enginePorts returns free ports, or those from SEATUNNEL_PORT on.
func enginePorts() ([]int, error) {
	out := make([]int, len(engines)*clusterSize)
	first, err := strconv.Atoi(os.Getenv("SEATUNNEL_PORT"))
	if err != nil {
		return ports.Free(len(out))
	}
	for i := range out {
		out[i] = first + i
	}
	return out, nil
}

// singleNodes runs the jobs in local mode, and then on one node of each engine.
func (v *versus) singleNodes(loads []batchLoad) (failed error) {
	var nodes []*engineNode
	for i, engine := range engines {
		single, err := v.engineNodes(engine, v.ports[i*clusterSize])
		if err != nil {
			return err
		}
		nodes = append(nodes, single...)
	}
	for _, l := range loads {
		failed = errors.Join(failed, v.alternate(nodes, 0, l.rows, l.checked((*engineNode).runLocally), l.name+", local"))
	}
	defer killNodes(nodes)
	var lines []string
	for i, n := range nodes {
		began := time.Now()
		if err := v.startNodes(nodes[i : i+1]); err != nil {
			return errors.Join(failed, err)
		}
		lines = append(lines, fmt.Sprintf("| %s | %.1f s |", n.engine, time.Since(began).Seconds()))
	}
	failed = errors.Join(failed, v.addIdleCosts(nodes, lines))
	for _, l := range loads {
		warmUps := 1
		if l.rows == 1 { // one such run gives Java's compiler too little to see
			warmUps = 3
		}
		failed = errors.Join(failed, v.alternate(nodes, warmUps, l.rows, l.checked((*engineNode).runSubmitted), l.name+", warm"))
	}
	rows := max(v.sized(300_000)/changeBlock, 1) * changeBlock
	capture := func(n *engineNode) ([]cost, error) { return v.capture(n, rows) }
	failed = errors.Join(failed, v.alternate(nodes, 1, rows, capture, "MySQL CDC snapshot, warm", "MySQL CDC changes, warm"), v.addIdleCosts(nodes, lines))
	v.printf("\n| One node | Ready after | Idle | Idle after these jobs |\n|---|---|---|---|\n%s\n", strings.Join(lines, "\n"))
	return failed
}

// addIdleCosts adds a cell to the line of each node.
func (v *versus) addIdleCosts(nodes []*engineNode, lines []string) error {
	rest := func() error { return clock.Sleep(v.ctx, 4*time.Second) }
	if err := rest(); err != nil {
		return err
	}
	for i, n := range nodes {
		c, err := n.during(rest)
		if err != nil {
			return err
		}
		lines[i] += fmt.Sprintf(" %.0f MiB, %.1f%% of a core |", c.rss, 100*c.cpu/c.wall)
	}
	return nil
}

// alternate runs a job on the node of each engine in turn, and prints the costs of its phases.
func (v *versus) alternate(nodes []*engineNode, warmUps int, rows int64, run func(*engineNode) ([]cost, error), phases ...string) error {
	runs := make([][len(engines)][]cost, len(phases))
	for range warmUps + rounds {
		for i, n := range nodes {
			costs, err := run(n)
			if err != nil {
				return fmt.Errorf("%s, %s: %w", phases[0], n.engine, err)
			}
			for phase, c := range costs {
				runs[phase][i] = append(runs[phase][i], c)
			}
		}
	}
	for phase, name := range phases {
		theirs, ours := runs[phase][0][warmUps:], runs[phase][1][warmUps:]
		if saved := ratios(theirs, ours, cpu); warmUps > 0 && (v.closest == nil || median(saved) < median(v.closest)) {
			v.closest = saved
			v.figure(warmJobs, rows, saved)
		}
		speeds := []string{"", spread(ratios(theirs, ours, wall))}
		for i, c := range []cost{typical(theirs), typical(ours)} {
			v.printf("| %s | %s | %s | %.2f s | %.2f s | %.0f MiB | %s |\n", name, count(rows), engines[i], c.wall, c.cpu, c.rss, speeds[i])
		}
	}
	return nil
}

// checked returns a function that runs the job with an empty target, and compares the target with the source.
func (l batchLoad) checked(run func(*engineNode, string) (cost, error)) func(*engineNode) ([]cost, error) {
	return func(n *engineNode) ([]cost, error) {
		if err := l.reset(); err != nil {
			return nil, err
		}
		c, err := run(n, l.job)
		if err != nil {
			return nil, err
		}
		return []cost{c}, l.check()
	}
}

func batchJob(parallelism int, sources, sinks string) string {
	return fmt.Sprintf(`{"env": {"job.mode": "BATCH", "parallelism": %d}, "source": [%s], "sink": [%s]}`, parallelism, sources, sinks)
}

// fileLoad converts CSV files. Each has its own pipeline: SeaTunnel gives a file to one reader, and with two it reads some files twice.
func (v *versus) fileLoad(name, format string, files, rowsEach int64) (batchLoad, error) {
	out := filepath.Join(v.dir, "out")
	codec := map[string]string{"json": "none", "parquet": "snappy"}[format]
	var sources, sinks []string
	for i := range files {
		table := fmt.Sprint(format, i)
		path := filepath.Join(v.dir, table+".csv")
		if _, err := v.duckQuery(itemRows, i*rowsEach+1, (i+1)*rowsEach+1, path); err != nil {
			return batchLoad{}, err
		}
		sources = append(sources, fmt.Sprintf(`{"plugin_name": "LocalFile", "result_table_name": %q, "path": %q, "file_format_type": "csv",
"field_delimiter": ",", "skip_header_row_number": 1, "schema": {"fields": %s}}`, table, path, itemFields))
		sinks = append(sinks, fmt.Sprintf(`{"plugin_name": "LocalFile", "source_table_name": %q, "path": %q, "tmp_path": %q, "file_format_type": %q,
"compress_codec": %q}`, table, filepath.Join(out, table), filepath.Join(v.dir, "tmp", table), format, codec))
	}
	want, err := v.fileDigest(v.dir, format+"*.csv")
	return batchLoad{name: name, rows: files * rowsEach, job: batchJob(1, strings.Join(sources, ","), strings.Join(sinks, ",")),
		reset: func() error { return os.RemoveAll(out) },
		check: func() error { return expect(want)(v.fileDigest(out, "*", "*."+format)) },
	}, err
}

// fileDigest sums up the items in the files that match a pattern.
func (v *versus) fileDigest(pattern ...string) (string, error) {
	return v.duckQuery("SET TimeZone = 'UTC'; CREATE TABLE t (%s); INSERT INTO t BY NAME FROM '%s'; SELECT count(*), sum(hash(t)) FROM t",
		strings.Replace(itemColumns, " PRIMARY KEY", "", 1), filepath.Join(pattern...))
}

// tableLoad copies a table of PostgreSQL into an empty one with a primary key.
func (v *versus) tableLoad(rows int64) (batchLoad, error) {
	const digest = "SELECT count(*), sum(hash_record_extended(t, 0)) FROM %s t"
	file := filepath.Join(v.dir, "items.csv")
	_, err := v.duckQuery(itemRows, 1, rows+1, file)
	if err = cmp.Or(err, v.postgres.createItems(), v.postgres.loadItems(file)); err != nil {
		return batchLoad{}, err
	}
	source := fmt.Sprintf(`{%s, "table_path": "%s.public.items", "fetch_size": 10000, "split.size": %d}`, v.jdbc(), v.postgres.name, rows/4/versusParallelism)
	want, err := v.postgres.query(fmt.Sprintf(digest, "items"))
	return batchLoad{name: "PostgreSQL to PostgreSQL", rows: rows, job: batchJob(versusParallelism, source, v.jdbcSink("copied", 10_000, `"enable_upsert": false`)),
		reset: func() error {
			return v.postgres.exec("DROP TABLE IF EXISTS copied; CREATE TABLE copied (LIKE items INCLUDING INDEXES) WITH (autovacuum_enabled = off); CHECKPOINT")
		},
		check: func() error { return expect(want)(v.postgres.query(fmt.Sprintf(digest, "copied"))) },
	}, err
}

func (v *versus) jdbc() string {
	return fmt.Sprintf(`"plugin_name": "Jdbc", "driver": "org.postgresql.Driver", "url": "jdbc:postgresql://%s/%s?reWriteBatchedInserts=true",
"user": %q, "password": %q`, v.postgres.addr, v.postgres.name, v.postgres.user, v.postgres.password)
}

func (v *versus) jdbcSink(table string, batchSize int, more string) string {
	return fmt.Sprintf(`{%s, "database": %q, "table": "public.%s", "generate_sink_sql": true, "batch_size": %d, %s}`,
		v.jdbc(), v.postgres.name, table, batchSize, more)
}
