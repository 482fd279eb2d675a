package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// bridge reads and writes PostgreSQL through its JDBC driver. The cost after warm-up is the difference between the two sizes.
func (b *bench) bridge() (err error) {
	e := b.env
	sql := func(text string) error { return said(exec.Command("psql", e["POSTGRES_URL"], "-c", text)) }
	jdbc := fmt.Sprintf(`Jdbc { url = "jdbc:postgresql://%s/%s", user = %s, password = %q, `, e["POSTGRES_ADDR"], e["POSTGRES_DB"], e["POSTGRES_USER"], e["POSTGRES_PASSWORD"])
	file := filepath.Join(b.dir, "bridge.parquet")
	jobs := []string{"source { " + jdbc + "table_path = orders } }\nsink { Console { log.print.data = false } }",
		fmt.Sprintf("source { LocalFile { path = %q, file_format_type = parquet } }\nsink { %s table = copied, generate_sink_sql = true } }", file, jdbc)}
	b.printf("\n| Job | Rows | CPU s of Seikan and JVM | peak MiB of the JVM |\n|---|---|---|---|\n")
	sizes := []int64{b.sized(100_000), b.sized(400_000)}
	if b.dueling() {
		sizes = sizes[1:]
	}
	for _, rows := range sizes {
		err = cmp.Or(sql(fmt.Sprintf(`DROP TABLE IF EXISTS orders; CREATE TABLE orders AS SELECT id, (id %% 9973)::int customer, 'customer-' || id AS name, 'Reykjavík' city,
(id / 100.0)::numeric(12,2) amount, id / 7::float8 score, id %% 2 = 0 paid, current_date - (id %% 900)::int AS day, localtimestamp + id * interval '1s' AS at, md5(id::text) note
FROM generate_series(1::bigint, %d) id; ALTER TABLE orders ADD PRIMARY KEY (id)`, rows)), os.RemoveAll(file))
		if err == nil {
			_, err = b.once(func() error { return nil }, b.bin, "copy", "-q", strings.Replace(e["POSTGRES_URL"], "?", "/orders?", 1), file)
		}
		for i, name := range []string{"read", "write"} {
			job, unwritten := b.job("bridge", "env {}\n"+jobs[i])
			if err := cmp.Or(err, unwritten); err != nil {
				return err
			}
			run := func() (cost, error) {
				jvm := make(chan cost, 1)
				go func() { jvm <- watchJVM(e["JDBC_HOME"]) }()
				own, err := b.once(func() error { return sql("DROP TABLE IF EXISTS copied") }, "env", "SEIKAN_JDBC_BRIDGE=always", "SEATUNNEL_HOME="+e["JDBC_HOME"], b.bin, "run", "-q", job)
				if err != nil {
					return own, err
				}
				both := <-jvm
				both.cpu += own.cpu
				both.wall, both.anon = own.wall, own.anon
				return both, nil
			}
			if b.dueling() {
				if err := b.duel("JDBC driver: "+name, run); err != nil {
					return err
				}
				continue
			}
			var all racer
			for range rounds {
				c, err := run()
				if err != nil {
					return err
				}
				all.runs = append(all.runs, c)
			}
			b.printf("| %s | %s | %.2f | %.0f |\n", name, count(rows), all.median(cpu), all.median(rss))
		}
	}
	return nil
}

// watchJVM samples the next JVM with the drivers of a home until it ends. It outlives Seikan, whose resource usage therefore lacks it.
func watchJVM(home string) (c cost) {
	for pid := 0; ; time.Sleep(10 * time.Millisecond) {
		if pid == 0 {
			out, _ := exec.Command("pgrep", "-nf", "seikan-bridge.*"+home).Output()
			pid, _ = strconv.Atoi(strings.TrimSpace(string(out)))
			continue
		}
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		_, peak, alive := strings.Cut(string(status), "VmHWM:")
		seconds, err := cpuOf(pid)
		if !alive || err != nil {
			return c
		}
		kib, _ := strconv.ParseFloat(strings.Fields(peak)[0], 64)
		c.cpu, c.rss = seconds, kib/1024
	}
}
