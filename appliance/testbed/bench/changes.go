package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	_ "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib"

	"seikan/appliance/testbed/parts"
)

const (
	followedID  = "871234567890123457"
	changeBatch = 1000 // rows in a transaction
	lagSamples  = 60
)

// followed is a table whose changes a job applies to PostgreSQL.
type followed struct {
	name            string
	source, table   string                        // blocks of job files: the table with its changes, and a table with as many rows
	run             func(statements string) error // in the database of the table
	driver, login   string                        // of the Go library
	fill            func(rows int64) string
	settle          string // waits until the server knows that the job has all changes
	must            float64
	speeds, cpus    []float64
	snapshot, large float64 // peak memory in MiB
	took, lag       []float64
}

const followedColumns = `id bigint NOT NULL PRIMARY KEY, part bigint, quantity decimal(15,2), price decimal(15,2), discount decimal(15,2), flag varchar(1), shipped date, received date, mode varchar(10), note varchar(44), version int`

// changes compares a job that applies changes with one that writes as many rows as upserts, in alternate runs.
func (b *bench) changes(rows int64) error {
	all, target, end, err := followedTables()
	if err != nil {
		return err
	}
	defer end()
	ctx := context.Background()
	db, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer db.Close(ctx)
	for _, f := range all {
		if err := b.follow(ctx, db, f, target, rows); err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
	}
	fmt.Printf("\n%d changes of a table with %d rows, medians of %d rounds\n\n", rows/4, rows, rounds)
	fmt.Println("| Changes | Speed against the sink alone | changes a second | CPU time per million | lag, median and 95 % | memory: snapshot | one transaction with all rows |")
	fmt.Println("|---|---|---|---|---|---|---|")
	for _, f := range all {
		slices.Sort(f.lag)
		fmt.Printf("| %s | %.2f × (%.2f to %.2f; must ≥ %.2f, goal 0.95) | %.0f | %.1f s | %.0f ms, %.0f ms (must ≤ 500, goal 100) | %.0f MiB | %.0f MiB (must ≤ 250, goal 100) |\n",
			f.name, middle(f.speeds), slices.Min(f.speeds), slices.Max(f.speeds), f.must, float64(rows/4)/middle(f.took), middle(f.cpus)/float64(rows/4)*1e6,
			median(f.lag), f.lag[len(f.lag)*95/100], f.snapshot, f.large)
	}
	return nil
}

// followedTables starts the servers, and creates a database in each. end drops them.
func followedTables() (all []*followed, target string, end func(), err error) {
	pg, err := parts.Start("postgres")
	if err != nil {
		return nil, "", nil, err
	}
	from, err := parts.Start("postgres17") // reading the log costs the server of the source, which must not be that of the target
	if err != nil {
		return nil, "", nil, err
	}
	my, err := parts.Start("mysql")
	if err != nil {
		return nil, "", nil, err
	}
	host, port, _ := strings.Cut(pg["POSTGRES_ADDR"], ":")
	myHost, myPort, _ := strings.Cut(my["MYSQL_ADDR"], ":")
	for name, value := range map[string]string{"PGHOST": host, "PGPORT": port, "PGUSER": pg["POSTGRES_USER"], "PGPASSWORD": pg["POSTGRES_PASSWORD"], "PGDATABASE": pg["POSTGRES_DB"],
		"MYSQL_PWD": my["MYSQL_PASSWORD"], "DATABASE_URL": strings.Replace(pg["POSTGRES_URL"], "/"+pg["POSTGRES_DB"]+"?", "/"+database+"?", 1)} {
		if err := os.Setenv(name, value); err != nil {
			return nil, "", nil, err
		}
	}
	client := fmt.Sprintf("mysql -h %s -P %s -u %s ", myHost, myPort, my["MYSQL_USER"])
	source := func(name, statements string) error {
		c := exec.Command("psql", "-qX", "-v", "ON_ERROR_STOP=1", strings.Replace(from["POSTGRES17_URL"], "/"+from["POSTGRES17_DB"]+"?", "/"+name+"?", 1))
		c.Stdin = strings.NewReader(statements)
		return said(c)
	}
	drop := func() error {
		return errors.Join(psql("DROP DATABASE IF EXISTS "+database+" WITH (FORCE)"),
			source(from["POSTGRES17_DB"], "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '"+database+"';\nDROP DATABASE IF EXISTS "+database+" WITH (FORCE);"),
			bash(client+"-e 'DROP DATABASE IF EXISTS "+database+"'"))
	}
	if err := errors.Join(drop(), psql("CREATE DATABASE "+database), source(from["POSTGRES17_DB"], "CREATE DATABASE "+database), bash(client+"-e 'CREATE DATABASE "+database+"'")); err != nil {
		return nil, "", nil, err
	}
	end = func() {
		if err := errors.Join(os.Setenv("PGDATABASE", pg["POSTGRES_DB"]), drop()); err != nil {
			fmt.Fprintln(os.Stderr, "bench: the test databases are left:", err)
		}
	}
	if err := os.Setenv("PGDATABASE", database); err != nil {
		return nil, "", end, err
	}
	login := func(url, user, product, addr, name, password string) string {
		return fmt.Sprintf("%s = \"jdbc:%s://%s/%s\", %s = %q, password = %q", url, product, addr, database, user, name, password)
	}
	in := func(url, user string) string {
		return login(url, user, "postgresql", pg["POSTGRES_ADDR"], pg["POSTGRES_USER"], pg["POSTGRES_PASSWORD"])
	}
	in17 := func(url, user string) string {
		return login(url, user, "postgresql", from["POSTGRES17_ADDR"], from["POSTGRES17_USER"], from["POSTGRES17_PASSWORD"])
	}
	inMySQL := func(url, user string) string {
		return login(url, user, "mysql", my["MYSQL_ADDR"], my["MYSQL_USER"], my["MYSQL_PASSWORD"])
	}
	const values = "g, g % 200000, g % 50 + 1, g % 100000 + 0.5, 0.04, 'N', '2026-03-01', '2026-04-01', 'TRUCK', concat('carefully final deposits ', g), 0"
	return []*followed{
		{name: "PostgreSQL to PostgreSQL", must: 0.7,
			source: fmt.Sprintf("Postgres-CDC { %s, database-names = [%[2]s], table-names = [%[2]s.public.items], slot.name = %[2]s }", in17("base-url", "username"), database),
			table:  fmt.Sprintf("Jdbc { %s, table_path = public.changed }", in17("url", "user")),
			run:    func(s string) error { return source(database, s) },
			driver: "pgx", login: strings.Replace(from["POSTGRES17_URL"], "/"+from["POSTGRES17_DB"]+"?", "/"+database+"?", 1),
			settle: `SET statement_timeout = '2min'; DO $$ DECLARE written pg_lsn := pg_current_wal_lsn(); BEGIN
WHILE (SELECT restart_lsn < written FROM pg_replication_slots WHERE slot_name = current_database()) LOOP PERFORM pg_log_standby_snapshot(), pg_sleep(0.5); END LOOP; END $$`,
			fill: func(rows int64) string {
				return fmt.Sprintf("INSERT INTO items SELECT %s FROM generate_series(1, %d) AS g", values, rows)
			}},
		{name: "MySQL to PostgreSQL", must: 0.85,
			source: fmt.Sprintf("MySQL-CDC { %s, table-names = [%s.items] }", inMySQL("base-url", "username"), database),
			table:  fmt.Sprintf("Jdbc { %s, table_path = changed }", inMySQL("url", "user")),
			run: func(s string) error {
				c := exec.Command("bash", "-c", client+database)
				c.Stdin = strings.NewReader(s)
				return said(c)
			},
			driver: "mysql", login: fmt.Sprintf("%s:%s@tcp(%s)/%s", my["MYSQL_USER"], my["MYSQL_PASSWORD"], my["MYSQL_ADDR"], database),
			fill: func(rows int64) string {
				return fmt.Sprintf("SET cte_max_recursion_depth = %d;\nINSERT INTO items WITH RECURSIVE s AS (SELECT 1 AS g UNION ALL SELECT g + 1 FROM s WHERE g < %[1]d) SELECT %[2]s FROM s", rows, values)
			}},
	}, fmt.Sprintf("Jdbc { %s, generate_sink_sql = true, table = copy.items }", in("url", "user")), end, nil
}

// follow copies a table, and measures what a job does with its changes.
func (b *bench) follow(ctx context.Context, db *pgx.Conn, f *followed, target string, rows int64) error {
	if err := errors.Join(psql("DROP SCHEMA IF EXISTS copy CASCADE", "CREATE SCHEMA copy"), f.run("CREATE TABLE items ("+followedColumns+")"), f.run(f.fill(rows))); err != nil {
		return err
	}
	conf, err := b.job("follow", fmt.Sprintf("env { job.mode = STREAMING, checkpoint.interval = 2000 }\nsource { %s }\nsink { %s }\n", f.source, target))
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(b.dir, "follow-state")); err != nil {
		return err
	}
	alone, err := b.job("upserts", fmt.Sprintf("env { job.mode = BATCH }\nsource { %s }\nsink { %s }\n", f.table, target))
	if err != nil {
		return err
	}
	arrived := func(query string) func() (bool, error) {
		return func() (ok bool, err error) {
			var there string // the table does not exist at first
			if err := db.QueryRow(ctx, "SELECT coalesce(to_regclass('copy.items')::text, '')").Scan(&there); err != nil || there == "" {
				return false, err
			}
			return ok, db.QueryRow(ctx, "SELECT "+query).Scan(&ok)
		}
	}
	// Otherwise the next run would be one after a crash, for which PostgreSQL decodes the log of this run once more.
	settled := func(func() float64) error { return f.run(f.settle) }
	copied, err := b.until(conf, []string{"--job-id", followedID}, arrived(fmt.Sprintf("count(*) = %d FROM copy.items", rows)), settled)
	if err != nil {
		return fmt.Errorf("copy the table: %w", err)
	}
	f.snapshot = copied.rss

	changed := rows / 4
	for version := 1; version <= rounds; version++ {
		var updates strings.Builder
		for from := int64(1); from <= changed; from += changeBatch {
			fmt.Fprintf(&updates, "UPDATE items SET version = %d, price = price + 1 WHERE id BETWEEN %d AND %d;\n", version, from, from+changeBatch-1)
		}
		updates.WriteString("DROP TABLE IF EXISTS changed;\nCREATE TABLE changed (" + followedColumns + ");\n")
		fmt.Fprintf(&updates, "INSERT INTO changed SELECT * FROM items WHERE id <= %d", changed)
		if err := errors.Join(f.run(updates.String()), psql("VACUUM copy.items", "CHECKPOINT")); err != nil {
			return err
		}
		last := arrived(fmt.Sprintf("version = %d FROM copy.items WHERE id = %d", version, changed))
		applied, err := b.until(conf, []string{"--restore", followedID}, last, settled)
		if err != nil {
			return fmt.Errorf("apply changes: %w", err)
		}
		if err := psql("VACUUM copy.items", "CHECKPOINT"); err != nil {
			return err
		}
		upserted, err := b.once(nil, b.bin, "run", "-q", alone)
		if err != nil {
			return err
		}
		f.speeds = append(f.speeds, upserted.wall/applied.wall)
		f.took = append(f.took, applied.wall)
		f.cpus = append(f.cpus, applied.cpu)
	}

	if err := f.run("UPDATE items SET version = 100"); err != nil {
		return err
	}
	_, err = b.until(conf, []string{"--restore", followedID}, arrived(fmt.Sprintf("min(version) = 100 FROM copy.items WHERE id IN (1, %d)", rows)), func(peak func() float64) error {
		f.large = peak()
		source, err := sql.Open(f.driver, f.login)
		if err != nil {
			return err
		}
		defer source.Close()
		for i := range lagSamples {
			if _, err := source.ExecContext(ctx, fmt.Sprintf("UPDATE items SET version = %d WHERE id = 7", 200+i)); err != nil {
				return err
			}
			began := time.Now()
			if err := wait(arrived(fmt.Sprintf("version = %d FROM copy.items WHERE id = 7", 200+i))); err != nil {
				return err
			}
			f.lag = append(f.lag, float64(time.Since(began).Microseconds())/1000)
		}
		return nil
	})
	return errors.Join(err, f.run("DROP TABLE items"))
}

func wait(ready func() (bool, error)) error {
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(2 * time.Millisecond) {
		if ok, err := ready(); ok || err != nil {
			return err
		}
		if time.Now().After(end) {
			return errors.New("it takes more than two minutes")
		}
	}
}

// until runs a job until ready returns true, calls then, and ends the job.
func (b *bench) until(conf string, flags []string, ready func() (bool, error), then func(peak func() float64) error) (cost, error) {
	c := exec.Command(b.bin, append([]string{"run", "-q", conf}, flags...)...)
	c.Env = append(os.Environ(), "SEIKAN_STATE_DIR="+filepath.Join(b.dir, "follow-state"))
	out, err := os.Create(filepath.Join(b.dir, "follow.log"))
	if err != nil {
		return cost{}, err
	}
	defer out.Close()
	c.Stdout, c.Stderr = out, out
	began := time.Now()
	if err := c.Start(); err != nil {
		return cost{}, err
	}
	peak := func() float64 {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", c.Process.Pid)) // "" if it has ended
		_, after, _ := strings.Cut(string(text), "VmHWM:")
		number, _, _ := strings.Cut(strings.TrimSpace(after), " ")
		kb, _ := strconv.ParseFloat(number, 64)
		return kb / 1024
	}
	err = wait(ready)
	measured := cost{wall: time.Since(began).Seconds(), rss: peak()}
	if err == nil && then != nil {
		err = then(peak)
	}
	_ = c.Process.Signal(syscall.SIGKILL) // it may have ended
	_ = c.Wait()
	measured.cpu = (c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds()
	if err != nil {
		text, _ := os.ReadFile(out.Name())
		err = fmt.Errorf("%w\n%s", err, text)
	}
	return measured, err
}
