package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
)

// The objects of the benchmark, below the folder of openStore.
const (
	csvObject      = "objects/lineitem.csv"
	parquetObjects = "objects/parquet"
)

// racer is a command whose runs take turns with those of others.
type racer struct {
	name string
	args []string

	runs   []cost
	server []float64 // CPU seconds of the S3 server in each run
}

func (r *racer) median(of func(cost) float64) float64 { return median(each(r.runs, of)) }

// objects measures jobs with files on S3, and a listing of many objects.
func (b *bench) objects() error {
	if err := b.generate(b.sized(1_000_000)); err != nil {
		return err
	}
	ctx := context.Background()
	store, err := openStore(ctx, "s3", b.dir)
	if err != nil {
		return err
	}
	defer store.Close()
	input, err := os.Open(b.input)
	if err != nil {
		return err
	}
	defer input.Close()
	if _, err := store.Put(ctx, csvObject, input); err != nil {
		return err
	}
	if err := b.do("fill", b.source(runtime.NumCPU())+s3("sink", parquetObjects, "parquet", `, compress_codec = snappy`)); err != nil {
		return err
	}
	b.printf("\n%s rows\n\n", count(b.rows))
	b.printf("| Job | Speed | CPU time | Memory |\n") // as in README.md
	b.printf("|---|---|---|---|\n")
	if err := b.parquetFromS3(); err != nil {
		return err
	}
	light := httptest.NewServer(oneObject(b.input))
	defer light.Close()
	object := s3("source", csvObject, "csv", ", skip_header_row_number = 1, "+schemaBlock)
	for _, c := range [][2]string{
		{"one CSV object on S3, two readers", object},
		{"the same from a server that only sends the file", strings.Replace(object, os.Getenv("S3_ENDPOINT"), light.URL, 1)},
		{"the same from the local disk", fmt.Sprintf("source { LocalFile { path = %q, file_format_type = csv, skip_header_row_number = 1, %s } }\n", b.input, schemaBlock)},
	} {
		if err := b.twoReaders(c[0], c[1]); err != nil {
			return err
		}
	}
	list := func() (cost, error) { return b.listing(b.sized(100_000)) }
	if b.dueling() {
		return b.duel("A path on S3 with many objects", list)
	}
	_, err = list()
	return err
}

// s3 returns a plugin block with files of the test server.
func s3(kind, path, format, more string) string {
	return fmt.Sprintf("%s { S3File { bucket = \"s3a://%s\", fs.s3a.endpoint = %q, access_key = %q, secret_key = %q, path = \"/bench/%s\", file_format_type = %s %s } }\n",
		kind, os.Getenv("S3_BUCKET"), os.Getenv("S3_ENDPOINT"), os.Getenv("S3_ACCESS_KEY"), os.Getenv("S3_SECRET_KEY"), path, format, more)
}

// parquetFromS3 copies Parquet files from S3 to the local disk, with as many threads as there are cores.
func (b *bench) parquetFromS3() error {
	job, err := b.job("s3parquet", fmt.Sprintf("env { parallelism = %d }\n", runtime.NumCPU())+s3("source", parquetObjects, "parquet", `, plugin_output = "lineitem"`)+
		b.fileSink("lineitem", "parquet", ", compress_codec = snappy"))
	if err != nil {
		return err
	}
	if b.dueling() {
		return b.duelProgram("S3 Parquet to local Parquet", b.removeOutput, b.checkParquetOutput, "run", "-q", job)
	}
	duck := fmt.Sprintf(`import duckdb, duckdb_extension_httpfs as httpfs
c = duckdb.connect()
c.execute("LOAD '" + httpfs.__path__[0] + "/extensions/v" + duckdb.__version__ + "/httpfs.duckdb_extension'")
c.execute("SET preserve_insertion_order = false")
c.execute("CREATE SECRET (TYPE s3, KEY_ID '%s', SECRET '%s', ENDPOINT '%s', URL_STYLE path, USE_SSL false)")
c.execute("COPY (SELECT * FROM 's3://%s/bench/%s/**/*.parquet') TO '%s/duck.parquet' (FORMAT parquet, COMPRESSION snappy)")`,
		os.Getenv("S3_ACCESS_KEY"), os.Getenv("S3_SECRET_KEY"), os.Getenv("S3_ADDR"), os.Getenv("S3_BUCKET"), parquetObjects, b.dir)
	theirs := &racer{name: "DuckDB", args: []string{b.duck, "-c", duck}}
	ours := &racer{name: "S3 Parquet to local Parquet", args: []string{b.bin, "run", "-q", job}}
	ratio, err := b.race(theirs, ours)
	if err != nil {
		return err
	}
	b.printf("| %s | %s against DuckDB | %.1f s, DuckDB %.1f s | %.0f MiB |\n", ours.name, ratio, ours.median(cpu), theirs.median(cpu), ours.median(rss))
	return nil
}

// twoReaders reads one object with one reader and with two. The server uses the same cores, which limits the gain.
func (b *bench) twoReaders(name, source string) error {
	var readers [2]*racer
	for i := range readers {
		text := fmt.Sprintf("env { parallelism = %d }\n", i+1) + source +
			fmt.Sprintf("sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = %[1]d }, { rule_type = MAX_ROW, rule_value = %[1]d } ] } } }\n", b.rows)
		job, err := b.job(fmt.Sprintf("s3csv%d", i+1), text)
		if err != nil {
			return err
		}
		readers[i] = &racer{name: fmt.Sprintf("%s: `parallelism = %d`", name, i+1), args: []string{b.bin, "run", "-q", job}}
	}
	one, two := readers[0], readers[1]
	if b.dueling() {
		return b.duelProgram(name, nil, nil, two.args[1:]...)
	}
	ratio, err := b.race(one, two)
	if err != nil {
		return err
	}
	b.printf("| %s | %s against one reader | %.1f s, one reader %.1f s | %.0f MiB |\n", name, ratio, two.median(cpu), one.median(cpu), two.median(rss))
	busy := (two.median(cpu) + median(two.server)) / float64(runtime.NumCPU())
	fmt.Fprintf(os.Stderr, "if no core was ever idle, two readers would take %.2f s\n", busy)
	return nil
}

// oneObject answers requests to S3 for csvObject with a file, which the kernel sends. Like a service on other machines, and unlike MinIO, it
// leaves the cores to the job.
func oneObject(path string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, csvObject) {
			w.Header().Set("ETag", `"1"`)
			http.ServeFile(w, r, path)
		}
	}
}

// race runs two commands in turns. It returns the median of x's time divided by y's, with the lowest and the highest.
func (b *bench) race(x, y *racer) (string, error) {
	var ratios []float64
	for range rounds {
		for _, r := range []*racer{x, y} {
			before := serverCPU()
			c, err := b.once(func() error { return os.RemoveAll(filepath.Join(b.dir, "out")) }, r.args[0], r.args[1:]...)
			if err != nil {
				return "", err
			}
			r.runs = append(r.runs, c)
			r.server = append(r.server, serverCPU()-before)
		}
		ratios = append(ratios, x.runs[len(x.runs)-1].wall/y.runs[len(y.runs)-1].wall)
	}
	for _, r := range []*racer{x, y} {
		fmt.Fprintf(os.Stderr, "%s: %.2f s, CPU %.2f s, the server's CPU %.2f s\n", r.name, r.median(wall), r.median(cpu), median(r.server))
	}
	return spread(ratios), nil
}

// serverCPU returns the CPU seconds that the S3 server has used, or 0 if it runs elsewhere.
func serverCPU() float64 {
	pid, err := exec.Command("pgrep", "-f", "--", "--address "+os.Getenv("S3_ADDR")).Output()
	if err != nil {
		return 0
	}
	stat, err := os.ReadFile("/proc/" + strings.Fields(string(pid))[0] + "/stat")
	if err != nil {
		return 0
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	user, _ := strconv.ParseFloat(fields[11], 64)
	system, _ := strconv.ParseFloat(fields[12], 64)
	return (user + system) / 100 // the kernel counts in hundredths
}
