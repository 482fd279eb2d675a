package main

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	smallColumns = "id bigint PRIMARY KEY, name text, amount numeric(12,2), at timestamptz, note text"
	smallValues  = "g, 'name ' || g, g / 7.0, timestamptz '2026-01-01 00:00Z' + g * interval '1.000001s', md5(g::text)"
	rowsPerTable = 200
)

// forTables returns a statement for each of the tables t1, t2 and so on. %[1]d in the format is the number of the table.
func forTables(tables int64, format, separator string) string {
	var all []string
	for i := range tables {
		all = append(all, fmt.Sprintf(format, i+1))
	}
	return strings.Join(all, separator)
}

// fillTables creates the tables if they do not exist, and adds a range of rows to each.
func fillTables(db database, tables, from, to int64) error {
	fill := "CREATE TABLE IF NOT EXISTS t%d (" + smallColumns + "); INSERT INTO t%[1]d SELECT * FROM pattern;"
	return db.exec("SET synchronous_commit = off; CREATE TEMP TABLE pattern (a, b, c, d, e) AS SELECT %s FROM generate_series(%d, %d) g; %s VACUUM ANALYZE",
		smallValues, from, to, forTables(tables, fill, "\n"))
}

// tablesDigest returns a query for one value that depends on every row.
func tablesDigest(tables int64) string {
	return "SELECT count(*) || ' ' || sum(hashtext(concat(n, name, amount, note)) + id + date_part('second', at)::int) FROM (" +
		forTables(tables, "SELECT %d n, * FROM t%[1]d", " UNION ALL ") + ") t"
}

// tables copies a database of many small tables, beside pg_dump | psql.
func (b *bench) tables() error {
	from := b.database("postgres")
	to := from.sibling("target")
	tables := min(b.sized(1000), 1000)
	job, err := b.job("tables", fmt.Sprintf(`env { job.mode = BATCH, parallelism = 2 }
source { Jdbc { %s, use_regex = true, table_path = "%s\\.public\\.t.*" } }
sink { Jdbc { %s, generate_sink_sql = true, database = %s, table = "public.${table_name}" } }`, from.jdbc(), from.name, to.jdbc(), to.name))
	var digest string
	fill := func(first, last int64) (err error) {
		if err := fillTables(from, tables, first, last); err != nil {
			return err
		}
		digest, err = from.query(tablesDigest(tables))
		return err
	}
	checked := func(name string, args ...string) (cost, error) {
		c, err := b.once(func() error { return cmp.Or(os.RemoveAll(b.state()), to.recreate()) }, name, args...)
		return c, cmp.Or(err, expect(digest)(to.query(tablesDigest(tables))))
	}
	if err := cmp.Or(err, fill(1, rowsPerTable)); err != nil {
		return err
	}
	if b.dueling() {
		return b.duel(manyTables.path, func() (cost, error) { return checked(b.bin, "run", "-q", job) })
	}
	var ours, dumps []cost
	for range rounds {
		dump, dumpErr := checked("bash", "-o", "pipefail", "-c", "pg_dump "+from.url()+" | "+to.shell())
		run, err := checked(b.bin, "run", "-q", job)
		if err := errors.Join(dumpErr, err); err != nil {
			return err
		}
		ours, dumps = append(ours, run), append(dumps, dump)
	}
	b.printCosts(fmt.Sprintf("%s tables of %d rows", count(tables), rowsPerTable), ours, "`pg_dump \\| psql`", dumps)
	b.figure(manyTables, tables*rowsPerTable, ratios(ours, dumps, wall))
	if err := fill(rowsPerTable+1, 10*rowsPerTable); err != nil {
		return err
	}
	large, err := checked(b.bin, "run", "-q", job)
	if err == nil {
		b.grew(manyTables, tables*rowsPerTable, typical(ours), large)
	}
	return err
}

// printCosts prints a table with a job and its baseline.
func (b *bench) printCosts(title string, ours []cost, baseline string, theirs []cost) {
	x, y := typical(ours), typical(theirs)
	b.printf("\n| %s | Time | CPU time | Memory |\n|---|---|---|---|\n", title)
	b.printf("| %s | %.2f s | %.2f s | %.0f MiB |\n| %s | %.2f s | %.2f s | |\n", ourName, x.wall, x.cpu, x.rss, baseline, y.wall, y.cpu)
}

// replica is a process that applies the changes of many tables to a database.
type replica struct {
	*daemon
	db *pgx.Conn
}

// replicationBench has a source of many tables, and the two replicas.
type replicationBench struct {
	*bench
	tables       int64
	source       *pgx.Conn
	ours, native replica
	random       *rand.Rand
	backlogs     int
}

// replication applies backlogs of small transactions in many tables to another server, beside PostgreSQL's logical replication.
// The job and PostgreSQL's apply worker are both connected and paused while a backlog builds up.
func (b *bench) replication() error {
	r := &replicationBench{bench: b, tables: min(b.sized(1000), 1000), random: rand.New(rand.NewPCG(seed, 0))}
	from, to := b.database("postgres"), b.database("postgres17")
	native := to.sibling("native")
	const marker = "CREATE TABLE tdone (id int PRIMARY KEY);"
	err := cmp.Or(from.waitForPausedClients(), to.waitForPausedClients(),
		fillTables(from, r.tables, 1, rowsPerTable), from.exec(marker+"INSERT INTO tdone VALUES (0); CREATE PUBLICATION native FOR ALL TABLES"))
	if err != nil {
		return err
	}
	if b.dueling() {
		return r.duelReplicas(from, to)
	}
	err = cmp.Or(native.recreate(), fillTables(native, r.tables, 1, rowsPerTable),
		native.exec(marker+"CREATE SUBSCRIPTION native CONNECTION '%s' PUBLICATION native WITH (copy_data = false)", from.url()))
	job, unwritten := r.liveJob(from, to)
	if err := cmp.Or(err, unwritten); err != nil {
		return err
	}
	for conn, db := range map[**pgx.Conn]database{&r.source: from, &r.ours.db: to, &r.native.db: native} {
		if *conn, err = pgx.Connect(b.ctx, db.url()); err != nil {
			return err
		}
		defer (*conn).Close(b.ctx)
	}
	err = b.wait(100*time.Millisecond, func() (bool, error) {
		out, err := native.query("SELECT pid FROM pg_stat_subscription")
		pid, invalid := strconv.Atoi(out)
		r.native.daemon = &daemon{pid: pid}
		return invalid == nil, err
	})
	if err != nil {
		return err
	}
	defer r.native.resume() // a paused worker would delay the end of its server
	if r.ours.daemon, err = b.spawn(b.bin, "run", "-q", job); err != nil {
		return err
	}
	defer r.ours.kill()
	if _, err := r.firstCopy(r.ours); err != nil {
		return err
	}
	return r.compare()
}

func (r *replicationBench) liveJob(from, to database) (string, error) {
	return r.job("live", fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 5000, checkpoint.timeout = 600000 }
source { Postgres-CDC { %s, table-pattern = "%s\\.public\\.t.*", slot.name = %s } }
sink { Jdbc { %s, generate_sink_sql = true, database = %s, table = "public.${table_name}" } }`, from.cdc(), from.name, r.side, to.jdbc(), to.name))
}

// duelReplicas lets a job of each build apply the same backlogs to its own database.
func (r *replicationBench) duelReplicas(from, server database) (err error) {
	if r.source, err = pgx.Connect(r.ctx, from.url()); err != nil {
		return err
	}
	defer r.source.Close(r.ctx)
	replicas := map[string]replica{}
	defer func() {
		for _, started := range replicas {
			started.kill()
			_ = started.db.Close(r.ctx) // it has only read
		}
	}()
	err = r.duelRounds(manyTablesChanges.path+": snapshot, timed to 2 s", 1, nil, func() (cost, error) {
		to := server.sibling(r.side)
		job, err := r.liveJob(from, to)
		if err := cmp.Or(err, to.recreate()); err != nil {
			return cost{}, err
		}
		db, err := pgx.Connect(r.ctx, to.url())
		if err != nil {
			return cost{}, err
		}
		process, err := r.spawn(r.bin, "run", "-q", job)
		if err != nil {
			return cost{}, errors.Join(err, db.Close(r.ctx))
		}
		replicas[r.side] = replica{process, db}
		c, err := r.firstCopy(replicas[r.side])
		return c, cmp.Or(err, process.pause())
	})
	if err != nil {
		return err
	}
	var digest string
	backlog := func(transactions int64) func() error {
		return func() (err error) {
			digest, err = r.backlog(r.sized(transactions))
			return err
		}
	}
	apply := func() (cost, error) { return r.apply(replicas[r.side], digest) }
	if _, err := r.inTurns(r.other, 1, backlog(2000), apply); err != nil { // warms both jobs
		return err
	}
	return r.duelRounds(manyTablesChanges.path, rounds, backlog(5000), apply)
}

func (r *replicationBench) firstCopy(to replica) (cost, error) {
	var want string
	if err := r.source.QueryRow(r.ctx, tablesDigest(r.tables)).Scan(&want); err != nil {
		return cost{}, err
	}
	copied, err := r.catchUp(to.daemon, func() (bool, error) {
		var got string
		if to.db.QueryRow(r.ctx, "SELECT id::text FROM tdone").Scan(&got) != nil { // the table does not exist at first
			time.Sleep(200 * time.Millisecond)
			return false, nil
		}
		if to.db.QueryRow(r.ctx, tablesDigest(r.tables)).Scan(&got) != nil || got != want {
			time.Sleep(2 * time.Second) // the query reads all tables
		}
		return got == want, nil
	})
	if err != nil {
		return cost{}, err
	}
	r.printf("\nThe first copy takes at most %.0f s and %.0f MiB.\n", copied.wall, copied.rss)
	_, err = to.db.Exec(r.ctx, "VACUUM ANALYZE")
	return copied, err
}

func (r *replicationBench) compare() error {
	small := r.sized(2000)
	sizes := []int64{small, small} // the first backlog warms both replicas
	for range rounds {
		sizes = append(sizes, 10*small)
	}
	var ours, native []cost
	for _, transactions := range sizes {
		if err := cmp.Or(r.ours.pause(), r.native.pause()); err != nil {
			return err
		}
		digest, err := r.backlog(transactions)
		if err != nil {
			return err
		}
		job, jobErr := r.apply(r.ours, digest)
		worker, err := r.apply(r.native, digest)
		if err := errors.Join(jobErr, err); err != nil {
			return err
		}
		ours, native = append(ours, job), append(native, worker)
	}
	title := fmt.Sprintf("%s transactions of 10 updates in %s tables", count(10*small), count(r.tables))
	r.printCosts(title, ours[2:], "Logical replication", native[2:])
	r.figure(manyTablesChanges, 100*small, ratios(ours[2:], native[2:], wall))
	r.grew(manyTablesChanges, 10*small, ours[1], typical(ours[2:]))
	return nil
}

// backlog runs transactions that update ten random rows, marks their end in tdone, and returns the digest of the source.
func (r *replicationBench) backlog(transactions int64) (digest string, err error) {
	batch := &pgx.Batch{}
	batch.Queue("SET synchronous_commit = off")
	for i := range r.tables {
		if _, err := r.source.Prepare(r.ctx, fmt.Sprint("t", i), fmt.Sprintf("UPDATE t%d SET amount = amount + 1 WHERE id = $1", i+1)); err != nil {
			return "", err
		}
	}
	for i := range transactions {
		batch.Queue("BEGIN")
		for range 10 {
			batch.Queue(fmt.Sprint("t", r.random.Int64N(r.tables)), 1+r.random.IntN(rowsPerTable))
		}
		batch.Queue("COMMIT")
		if i%100 == 99 || i == transactions-1 {
			if err := r.source.SendBatch(r.ctx, batch).Close(); err != nil {
				return "", err
			}
			batch = &pgx.Batch{}
		}
	}
	r.backlogs++
	if _, err := r.source.Exec(r.ctx, fmt.Sprintf("SET synchronous_commit = on; INSERT INTO tdone VALUES (%d)", r.backlogs)); err != nil {
		return "", err
	}
	err = r.source.QueryRow(r.ctx, tablesDigest(r.tables)).Scan(&digest)
	return digest, err
}

// apply lets a replica run until it has the last backlog, and pauses it.
func (r *replicationBench) apply(to replica, digest string) (cost, error) {
	c, err := r.catchUp(to.daemon, func() (marked bool, err error) {
		err = to.db.QueryRow(r.ctx, "SELECT EXISTS (SELECT FROM tdone WHERE id = $1)", r.backlogs).Scan(&marked)
		if err != nil || !marked {
			return false, err
		}
		var got string
		err = to.db.QueryRow(r.ctx, tablesDigest(r.tables)).Scan(&got)
		return got == digest, err
	})
	return c, cmp.Or(err, to.pause())
}
