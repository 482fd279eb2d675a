package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"time"
)

const (
	resultsFile = "results.md"
	chartFile   = "peers.svg"
	savedFile   = "results.json"

	// At ten times the rows, a job may take this multiple of the time and of the memory.
	timeGrowth   = 12
	memoryGrowth = 1.25
)

// target is a figure that the program must reach. Higher is better if the goal is above must.
type target struct {
	path, measure string
	must, goal    float64
}

var (
	postgresToPostgres = target{"PostgreSQL to PostgreSQL", "Speed against pgcopydb", 1.6, 2}
	mariaDBToPostgres  = target{"MariaDB to PostgreSQL", "Speed against pgloader", 3, 5}
	integerKeyFloor    = target{"PostgreSQL to PostgreSQL, integer key", "Time against a pipe of `COPY`", 1.2, 1}
	uuidKeyFloor       = target{"PostgreSQL to PostgreSQL, UUID key", "Time against a pipe of `COPY`", 1.2, 1}
	mariaDBToMariaDB   = target{"MariaDB to MariaDB", "Speed against mydumper with myloader", 1.5, 2}
	farTables          = target{"20 ms away: 200 tables", "Time against `pg_dump \\| psql`", 0.2, 0.05}
	farEmptyTables     = target{"20 ms away: 200 empty tables", "Round trips a table", 3, 2}
	farFilledTables    = target{"20 ms away: 200 filled tables", "Round trips a table", 3, 2}
	farLargeTable      = target{"20 ms away: one large table", "Time against `pg_dump \\| psql`", 1.3, 1}
	farChanges         = target{"20 ms away: changes", "Speed against no delay", 0.7, 0.9}
	postgresToCSV      = target{"PostgreSQL to CSV", "Speed against `COPY TO` in psql", 0.9, 1.2}
	changesToJSON      = target{"Changes to JSON files", "CPU time against Debezium", 0.12, 0.07}
	parquetToParquet   = target{"Parquet to Parquet", "CPU time against Polars", 0.9, 0.5}
	parquetToCSV       = target{"Parquet to CSV", "CPU time against Polars", 0.8, 0.5}
	manyTables         = target{"1,000 tables", "Time against `pg_dump \\| psql`", 1.1, 0.7}
	manyTablesChanges  = target{"CDC of 1,000 tables", "Time against logical replication", 1.1, 0.7}
	oneRowJob          = target{"A one-row job", "Time against " + earlierVersion, 0.65, 0.4}
	copyMemory         = target{"Copy of one large table", "Anonymous memory against " + earlierVersion, 0.6, 0.3}
	largeTransaction   = target{"CDC of one large transaction", "Memory in MiB", 250, 200}
	mySQLChanges       = target{"MySQL CDC", "Speed against the sink alone", 0.85, 0.95}
	kafkaToKafka       = target{"Kafka to Kafka", "Speed against a loop that copies bytes", 0.8, 1}
	clickHouseOnce     = target{"ClickHouse, exactly once", "Speed against its own INSERT", 0.8, 1}
	parquetToIceberg   = target{"Parquet to Iceberg", "CPU speed against PyIceberg", 1, 1.5}
	rabbitMQBatch      = target{"RabbitMQ in batch mode", "Speed against pika", 1, 3}
	warmJobs           = target{"The closest warm job", "CPU speed against SeaTunnel", 10, 20}
	hostedSink         = target{"CSV to hosted Paimon", "Speed against SeaTunnel's local mode", 0.8, 1.5}
	hostedSource       = target{"Hosted Paimon to Parquet", "Speed against SeaTunnel's local mode", 0.8, 1.5}

	targets = []target{integerKeyFloor, uuidKeyFloor, mariaDBToMariaDB, farTables, farLargeTable, farChanges,
		farEmptyTables, farFilledTables, oneDay, sortedParquet,
		postgresToPostgres, mariaDBToPostgres, postgresToCSV, changesToJSON, parquetToParquet, parquetToCSV, manyTables,
		manyTablesChanges, oneRowJob, largeTransaction, mySQLChanges, kafkaToKafka, clickHouseOnce, parquetToIceberg, rabbitMQBatch,
		hostedSink, hostedSource, copyMemory, warmJobs, apitapMean, apitapWorst, apitapWorstLimited, apitapWorstCPU}
)

// verdict says which of the two limits a value reaches.
func (t target) verdict(value float64) string {
	reaches := func(limit float64) bool { return value == limit || (value > limit) == (t.goal > t.must) }
	switch {
	case reaches(t.goal):
		return "goal"
	case reaches(t.must):
		return "must"
	}
	return "**missed**"
}

// result is what a group has measured.
type result struct {
	Text            string            // Markdown
	Figures, Growth map[string]string // table cells, by the path of a target
	Duels           []string          // table rows
	Bars            []bar
	Took            time.Duration
	Failure         string
}

// printf shows Markdown and adds it to the group's result.
func (b *bench) printf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if b.dueling() { // its only table is that of the duels
		return
	}
	fmt.Print(text)
	b.result.Text += text
}

// figure records a target's value in each round.
func (b *bench) figure(t target, rows int64, values []float64) {
	shown := spread(values)
	if t == largeTransaction {
		shown = fmt.Sprintf("%.0f", median(values))
	}
	b.result.Figures[t.path] = fmt.Sprintf("%s | %s | %s", count(rows), shown, t.verdict(median(values)))
}

// grew records the cost of a target's job with some rows, and with ten times as many.
func (b *bench) grew(t target, rows int64, small, large cost) {
	b.result.Growth[t.path] = fmt.Sprintf("%s → %s | %.2f → %.2f s | %s | %.0f → %.0f MiB | %s", count(rows), count(10*rows),
		small.wall, large.wall, factor(large.wall/small.wall, timeGrowth), small.rss, large.rss, factor(large.rss/small.rss, memoryGrowth))
}

func factor(value, limit float64) string {
	if value > limit {
		return fmt.Sprintf("**%.2f, missed**", value)
	}
	return fmt.Sprintf("%.2f", value)
}

// count formats a number with separators of thousands.
func count(n int64) string {
	if n < 1000 {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%s,%03d", count(n/1000), n%1000)
}

// report has the results of all groups that have run with one build of the program.
type report struct {
	Heading string
	Dueling bool
	Built   time.Time
	Groups  map[string]*result
}

// openReport continues the saved report if it has the same program, machine and sizes. A group can so be repeated alone.
func (b *bench) openReport() (*report, error) {
	version, err := output(exec.Command(b.bin, "version"))
	if err != nil {
		return nil, err
	}
	program, err := os.Stat(b.bin)
	if err != nil {
		return nil, err
	}
	const describe = `/^model name/ { name = $2 } /^MemTotal/ { printf "%s, %.0f GiB of memory", name, $2 / 2^20 }`
	machine, err := output(exec.Command("awk", "-F", ": *", describe, "/proc/cpuinfo", "/proc/meminfo"))
	if err != nil {
		return nil, err
	}
	heading := fmt.Sprintf("Program: %s.\n\nMachine: %d cores of %s.\n\nPeers: %s.\n\nScale %g, medians of %d rounds (lowest–highest).\n",
		version, runtime.NumCPU(), machine, b.env["PEERS_VERSIONS"], b.scale, rounds)
	if b.dueling() {
		// Each row has its scale and rounds, so runs with different ones share the table.
		heading = fmt.Sprintf("Program: %s.\n\nAgainst: %s.\n\nMachine: %d cores of %s.\n", version, b.other, runtime.NumCPU(), machine)
	}
	var saved report
	text, err := os.ReadFile(filepath.Join(b.dir, savedFile))
	if err == nil && json.Unmarshal(text, &saved) == nil && saved.Heading == heading && saved.Built.Equal(program.ModTime()) {
		return &saved, nil
	}
	return &report{Heading: heading, Dueling: b.dueling(), Built: program.ModTime(), Groups: map[string]*result{}}, os.MkdirAll(b.dir, 0o755)
}

// summary returns the tables of all targets and of their growth.
func (r *report) summary() string {
	if r.Dueling {
		return r.duels()
	}
	figures := "## Targets\n\nSpeed is the baseline's time divided by ours.\n\n" +
		"| Path | Measure | Rows | Result | Reaches | Must | Goal |\n|---|---|---|---|---|---|---|\n"
	growth := fmt.Sprintf("\n## Growth\n\nAt ten times the rows, time may grow by a factor of %d, and memory by %g.\n\n", timeGrowth, memoryGrowth) +
		"| Path | Rows | Time | Factor | Memory | Factor |\n|---|---|---|---|---|---|\n"
	for _, t := range targets {
		var figure, grown string
		for _, g := range r.Groups {
			figure += g.Figures[t.path]
			grown += g.Growth[t.path]
		}
		sign := "≥"
		if t.goal < t.must {
			sign = "≤"
		}
		figures += fmt.Sprintf("| %s | %s | %s | %s %g | %g |\n", t.path, t.measure, cmp.Or(figure, "| not measured |"), sign, t.must, t.goal)
		if grown != "" {
			growth += fmt.Sprintf("| %s | %s |\n", t.path, grown)
		}
	}
	return figures + growth
}

func (r *report) write(dir string) error {
	var bars []bar
	text := "# Benchmarks\n\n" + r.Heading + "\n" + r.summary()
	for _, g := range groups {
		result := r.Groups[g.name]
		if result == nil || (r.Dueling && result.Failure == "") {
			continue
		}
		if g.charted {
			bars = append(bars, result.Bars...)
		}
		text += fmt.Sprintf("\n## `-only %s` (%s)\n%s", g.name, result.Took, result.Text)
		if result.Failure != "" {
			text += fmt.Sprintf("\n**This group failed:**\n\n```\n%s\n```\n", result.Failure)
		}
	}
	saved, err := json.Marshal(r)
	for name, content := range map[string]string{savedFile: string(saved), resultsFile: text, chartFile: chart(bars)} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644))
	}
	return err
}
