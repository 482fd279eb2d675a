package main

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	_ "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib"
)

const (
	followedID  = "871234567890123457"
	changeBatch = 1000 // rows in a transaction
	lagSamples  = 60
)

// followed is a table whose changes a job applies to PostgreSQL.
type followed struct {
	name            string
	db              database
	source, table   string // blocks of job files: the table with its changes, and a table with as many rows
	driver, login   string // of the Go library
	fill            func(from, to int64) string
	settle          string // waits until the server knows that the job has all changes
	speeds, cpus    []float64
	snapshot, large float64 // peak memory in MiB
	took, lag       []float64
}

const followedColumns = `id bigint NOT NULL PRIMARY KEY, part bigint, quantity decimal(15,2), price decimal(15,2), discount decimal(15,2), flag varchar(1), shipped date, received date, mode varchar(10), note varchar(44), version int`

const (
	followedValues = `g, g % 200000, g % 50 + 1, g % 100000 + 0.5, 0.04, 'N', '2026-03-01', '2026-04-01', 'TRUCK',
concat('carefully final deposits ', g), 0`
	followedSums = "SELECT concat(count(*), ' ', sum(price), ' ', sum(version)) FROM "
)

// changes compares a job that applies changes with one that writes as many rows as upserts, in alternate runs.
func (b *bench) changes() error {
	to := b.database("postgres")
	db, err := pgx.Connect(b.ctx, to.url())
	if err != nil {
		return err
	}
	defer db.Close(b.ctx)
	rows := 20 * b.sized(20_000)
	b.printf("\n%s changes of a table with %s rows\n\n", count(rows/4), count(rows))
	b.printf("| Source | Speed against the sink alone | Changes a second | CPU time per million | Lag: median, 95%% | Memory: snapshot |" +
		" Memory: one transaction with all rows |\n|---|---|---|---|---|---|---|\n")
	if b.dueling() {
		return b.duelFollowed(to, rows)
	}
	var failed error
	var memory []float64
	for _, f := range b.followedTables() {
		if err := b.follow(db, f, to, rows); err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", f.name, err))
			continue
		}
		slices.Sort(f.lag)
		b.printf("| %s | %s | %.0f | %.1f s | %.0f ms, %.0f ms | %.0f MiB | %.0f MiB |\n", f.name, spread(f.speeds), float64(rows/4)/median(f.took),
			median(f.cpus)/float64(rows/4)*1e6, median(f.lag), f.lag[len(f.lag)*95/100], f.snapshot, f.large)
		memory = append(memory, f.large)
	}
	if failed == nil {
		b.figure(largeTransaction, rows, []float64{slices.Max(memory)})
	}
	return failed
}

// followedTables returns a table of each kind of source. Reading the log costs the server of the source, so it is not that of the target.
func (b *bench) followedTables() []*followed {
	pg, my := b.database("postgres17"), b.database("mysql")
	return []*followed{
		{name: "PostgreSQL", db: pg,
			source: fmt.Sprintf("Postgres-CDC { %s, database-names = [%[2]s], table-names = [%[2]s.public.items], slot.name = %[2]s }", pg.cdc(), pg.name),
			table:  fmt.Sprintf("Jdbc { %s, table_path = public.changed }", pg.jdbc()),
			driver: "pgx", login: pg.url(),
			settle: `SET statement_timeout = '5min'; DO $$ DECLARE written pg_lsn := pg_current_wal_lsn(); BEGIN
WHILE (SELECT restart_lsn < written FROM pg_replication_slots WHERE slot_name = current_database()) LOOP PERFORM pg_log_standby_snapshot(), pg_sleep(0.5); END LOOP; END $$`,
			fill: func(from, to int64) string {
				return fmt.Sprintf("INSERT INTO items SELECT %s FROM generate_series(%d, %d) AS g", followedValues, from, to)
			}},
		{name: "MySQL", db: my,
			source: fmt.Sprintf("MySQL-CDC { %s, table-names = [%s.items] }", my.cdc(), my.name),
			table:  fmt.Sprintf("Jdbc { %s, table_path = changed }", my.jdbc()),
			driver: "mysql", login: fmt.Sprintf("%s:%s@tcp(%s)/%s", my.user, my.password, my.addr, my.name),
			fill: func(from, to int64) string {
				return fmt.Sprintf(`SET cte_max_recursion_depth = %d;
INSERT INTO items WITH RECURSIVE s AS (SELECT %d AS g UNION ALL SELECT g + 1 FROM s WHERE g < %[1]d) SELECT %[3]s FROM s`,
					to, from, followedValues)
			}},
	}
}

func (f *followed) run(statements string) error { return f.db.exec("%s", statements) }

// updates returns transactions that set the version of the first rows.
func updates(version int, rows int64) string {
	var all strings.Builder
	for from := int64(1); from <= rows; from += changeBatch {
		fmt.Fprintf(&all, "UPDATE items SET version = %d, price = price + 1 WHERE id BETWEEN %d AND %d;\n", version, from, min(from+changeBatch-1, rows))
	}
	return all.String()
}

// follow copies a table, and measures what a job does with its changes.
func (b *bench) follow(db *pgx.Conn, f *followed, to database, rows int64) error {
	ctx := b.ctx
	target := fmt.Sprintf("Jdbc { %s, generate_sink_sql = true, table = copy.items }", to.jdbc())
	if err := errors.Join(to.exec("DROP SCHEMA IF EXISTS copy CASCADE; CREATE SCHEMA copy"), f.run("CREATE TABLE items ("+followedColumns+")"), f.run(f.fill(1, rows))); err != nil {
		return err
	}
	conf, err := b.job("follow", fmt.Sprintf("env { job.mode = STREAMING, checkpoint.interval = 2000 }\nsource { %s }\nsink { %s }\n", f.source, target))
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(b.dir, "state")); err != nil {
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
			err = db.QueryRow(ctx, "SELECT "+query).Scan(&ok)
			return ok, err
		}
	}
	// Otherwise the next run would be one after a crash, for which PostgreSQL decodes the log of this run once more.
	settled := func(func() float64) error { return f.run(f.settle) }
	whole := func() (bool, error) {
		time.Sleep(200 * time.Millisecond) // the query reads the table
		return arrived(fmt.Sprintf("count(*) = %d FROM copy.items", rows))()
	}
	copied, err := b.until(conf, []string{"--job-id", followedID}, whole, settled)
	if err != nil {
		return fmt.Errorf("copy the table: %w", err)
	}
	f.snapshot = copied.rss

	// apply runs statements, and then the job until the last row that they change has its version.
	apply := func(statements string, version int, last int64, then func(func() float64) error) (cost, error) {
		if err := errors.Join(f.run(statements), to.exec("VACUUM copy.items; CHECKPOINT")); err != nil {
			return cost{}, err
		}
		ready := arrived(fmt.Sprintf("EXISTS (SELECT FROM copy.items WHERE version = %d AND id = %d)", version, last))
		c, err := b.until(conf, []string{"--restore", followedID}, ready, then)
		if err != nil {
			return c, fmt.Errorf("apply changes: %w", err)
		}
		want, err := f.db.query(followedSums + "items")
		return c, cmp.Or(err, expect(want)(to.query(followedSums+"copy.items")))
	}
	changed := rows / 4
	for version := 1; version <= rounds; version++ {
		kept := fmt.Sprintf("DROP TABLE IF EXISTS changed; CREATE TABLE changed (%s); INSERT INTO changed SELECT * FROM items WHERE id <= %d", followedColumns, changed)
		applied, err := apply(updates(version, changed)+kept, version, changed, settled)
		if err := cmp.Or(err, to.exec("VACUUM copy.items; CHECKPOINT")); err != nil {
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

	large, err := apply("UPDATE items SET version = 100", 100, rows, func(peak func() float64) error {
		return cmp.Or(b.measureLag(f, arrived), settled(peak))
	})
	if err != nil {
		return err
	}
	f.large = large.rss

	if f.driver == "mysql" {
		b.figure(mySQLChanges, changed, f.speeds)
		before, smallErr := apply(updates(101, rows/10), 101, rows/10, settled)
		after, err := apply(updates(102, rows), 102, rows, nil)
		if err = errors.Join(smallErr, err); err == nil {
			b.grew(mySQLChanges, rows/10, before, after)
		}
		return err
	}
	// These transactions insert, because the table is too small for the larger one.
	before, smallErr := apply(f.fill(rows+1, rows+changed), 0, rows+changed, settled)
	after, err := apply(f.fill(rows+changed+1, rows+11*changed), 0, rows+11*changed, nil)
	if err = errors.Join(smallErr, err); err == nil {
		b.grew(largeTransaction, changed, before, after)
	}
	return errors.Join(err, f.run("DROP TABLE items"))
}

// measureLag times single updates while the job runs.
func (b *bench) measureLag(f *followed, arrived func(query string) func() (bool, error)) error {
	source, err := sql.Open(f.driver, f.login)
	if err != nil {
		return err
	}
	defer source.Close()
	for i := range lagSamples {
		if _, err := source.ExecContext(b.ctx, fmt.Sprintf("UPDATE items SET version = %d WHERE id = 7", 200+i)); err != nil {
			return err
		}
		began := time.Now()
		if err := b.wait(2*time.Millisecond, arrived(fmt.Sprintf("version = %d FROM copy.items WHERE id = 7", 200+i))); err != nil {
			return err
		}
		f.lag = append(f.lag, float64(time.Since(began).Microseconds())/1000)
	}
	return nil
}

// duelFollowed compares the builds with each kind of source.
func (b *bench) duelFollowed(to database, rows int64) (failed error) {
	if err := b.database("postgres17").waitForPausedClients(); err != nil {
		return err
	}
	for _, f := range b.followedTables() {
		if err := cmp.Or(f.run("CREATE TABLE items ("+followedColumns+")"), f.run(f.fill(1, rows))); err != nil {
			return errors.Join(failed, err)
		}
		source := func(slot string) string {
			return strings.Replace(f.source, "slot.name = "+f.db.name, "slot.name = "+slot, 1)
		}
		failed = errors.Join(failed, b.duelChanges(f.name, changeRoute{source, f.db, to, to}, rows))
	}
	return failed
}

// changeRoute leads from a table items to a PostgreSQL server.
type changeRoute struct {
	source     func(slot string) string // a block of a job file
	from       database
	to, direct database // the target's server, as the job and as the checks reach it
}

// duelChanges compares the builds at the snapshot of a table, and at backlogs that the last job of each applies to its own database.
func (b *bench) duelChanges(name string, route changeRoute, rows int64) error {
	replicas := map[string]replica{}
	end := func(side string) {
		if r, started := replicas[side]; started {
			r.kill()
			_ = r.db.Close(b.ctx) // it has only read
		}
	}
	defer end(ourSide)
	defer end(otherSide)
	apply := func() (cost, error) {
		c, err := b.reachVersion(replicas[b.side], route.from, rows)
		return c, cmp.Or(err, replicas[b.side].pause())
	}
	err := b.duel(name+": CDC snapshot", func() (cost, error) {
		end(b.side)
		r, err := b.pausedReplica(route)
		if err != nil {
			return cost{}, err
		}
		replicas[b.side] = r
		return apply()
	})
	if err != nil {
		return err
	}
	version := 0
	backlog := func(statements func() string) func() error {
		return func() error {
			version++
			return cmp.Or(route.from.exec("%s", statements()), route.direct.exec("CHECKPOINT"))
		}
	}
	small := backlog(func() string { return updates(version, rows) })
	large := backlog(func() string { return fmt.Sprint("UPDATE items SET version = ", version) })
	// The first backlog is not measured: it has the switch from the snapshot to the log.
	if _, err := b.inTurns(b.other, 1, small, apply); err != nil {
		return err
	}
	if err := b.duelRounds(name+": changes", rounds, small, apply); err != nil || route.to.addr != route.direct.addr {
		return err
	}
	return b.duelRounds(name+": one large transaction", rounds, large, apply)
}

// pausedReplica starts a job of the build whose turn it is, with a new state, slot and target. The caller must end it.
func (b *bench) pausedReplica(route changeRoute) (r replica, err error) {
	direct := route.direct.sibling(b.side)
	job, err := b.job(b.side, fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 2000, checkpoint.timeout = 600000 }
source { %s }
sink { Jdbc { %s, generate_sink_sql = true, database = %s, table = public.items } }`,
		route.source(b.newName()), route.to.sibling(b.side).jdbc(), b.side))
	err = cmp.Or(err, b.forgetJobs(route.from), direct.recreate(), direct.exec("CREATE TABLE items (%s)", followedColumns))
	if err != nil {
		return r, err
	}
	if r.db, err = pgx.Connect(b.ctx, direct.url()); err != nil {
		return r, err
	}
	if r.daemon, err = b.spawn(b.bin, "run", "-q", job); err != nil {
		return r, errors.Join(err, r.db.Close(b.ctx))
	}
	return r, r.pause()
}
