package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/jackc/pgx/v5"
)

// linkedTable and linkedRows are formats for forTables.
var (
	linkedTable = "CREATE TABLE t%[1]d (id bigserial PRIMARY KEY, parent bigint REFERENCES t1, name text); CREATE INDEX ON t%[1]d (name);"
	linkedRows  = "INSERT INTO t%[1]d (parent, name) SELECT 1, 'name ' || g FROM generate_series(1, " + fmt.Sprint(rowsPerTable) + ") g;"
)

// linkedDigest returns queries whose results depend on every row, index and foreign key.
func linkedDigest(tables int64) string {
	return "SELECT count(*), sum(h) FROM (" + forTables(tables, "SELECT hash_record(t) # %d h FROM t%[1]d t", " UNION ALL ") + `) t;
SELECT count(*) FROM pg_indexes WHERE tablename ~ '^t[0-9]'; SELECT count(*) FROM pg_constraint WHERE contype = 'f'`
}

// distance writes to a PostgreSQL server with a round trip of 20 ms, as in another region.
func (b *bench) distance() error {
	p := b.comparison("postgres")
	far, err := b.delayed(p.target)
	if err != nil {
		return err
	}
	tables := min(b.sized(200), 200)
	rows := b.sized(1_000_000)
	small := forTables(tables, linkedTable+linkedRows, "\n")
	large := fmt.Sprintf(`CREATE TABLE t1 AS SELECT g::bigint id, md5(g::text) a, g / 7 b, now() c FROM generate_series(1, %d) g;
ALTER TABLE t1 ADD PRIMARY KEY (id);`, rows)
	p.printHeading(fmt.Sprintf("%d tables with indexes and foreign keys, and one table of %s rows", tables, count(rows)))
	return errors.Join(
		p.againstDump(farTables, far, small, tables, tables*rowsPerTable),
		p.againstDump(farLargeTable, far, large, 1, rows),
		b.distantChanges(far))
}

// delayed returns the same database behind a proxy that adds 10 ms in each direction.
func (b *bench) delayed(db database) (database, error) {
	post := func(path, format string, args ...any) (string, error) {
		return output(exec.Command("curl", "-fsS", "-d", fmt.Sprintf(format, args...), b.env["TOXIPROXY_URL"]+path))
	}
	var proxy struct{ Listen string }
	answer, err := post("/proxies", `{"name": "far", "listen": "127.0.0.1:0", "upstream": %q}`, db.addr)
	if err := cmp.Or(err, json.Unmarshal([]byte(answer), &proxy)); err != nil {
		return db, err
	}
	for _, stream := range []string{"upstream", "downstream"} {
		if _, err := post("/proxies/far/toxics", `{"type": "latency", "stream": %q, "attributes": {"latency": 10}}`, stream); err != nil {
			return db, err
		}
	}
	db.addr = proxy.Listen
	return db, nil
}

// againstDump copies the tables t1, t2 and so on, which the statements create, to the target's far address.
func (p *comparison) againstDump(t target, far database, statements string, tables, rows int64) error {
	from := p.target.sibling("source")
	err := cmp.Or(from.recreate(), from.exec("BEGIN; %s COMMIT; VACUUM ANALYZE", statements), p.expectAs(from, rows, linkedDigest(tables)))
	if err != nil {
		return err
	}
	dump := entrant{"`pg_dump \\| psql`", defaults, script("pg_dump " + from.url() + " | " + far.shell())}
	load := everydayLoad{target: t, baseline: dump.tool, ours: p.copyCommand(from.url(), far.url()), peers: [][]entrant{{dump}}}
	if tables > 1 {
		load.once = dump.tool // it only waits
	}
	return p.compare(load)
}

// distantChanges lets two jobs apply the same backlogs in turn: one to a near database, and one to the far one.
func (b *bench) distantChanges(far database) error {
	from := b.database("postgres")
	rows := b.sized(200_000)
	err := from.exec("CREATE TABLE items (%s); INSERT INTO items SELECT %s FROM generate_series(1, %d) g",
		followedColumns, followedValues, rows)
	if err := cmp.Or(err, from.waitForPausedClients()); err != nil {
		return err
	}
	if b.dueling() {
		source := func(slot string) string {
			return fmt.Sprintf("Postgres-CDC { %s, table-names = [%s.public.items], slot.name = %s }", from.cdc(), from.name, slot)
		}
		return b.duelChanges("20 ms away", changeRoute{source, from, far, from}, rows)
	}
	var replicas [2]replica
	for i, to := range []database{from.sibling("near"), far} {
		r := &replicas[i]
		direct := from.sibling(to.name)
		job, err := b.job(to.name, fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 5000, checkpoint.timeout = 600000 }
source { Postgres-CDC { %s, table-names = [%s.public.items], slot.name = %s } }
sink { Jdbc { %s, generate_sink_sql = true, database = %[3]s, table = public.items } }`, from.cdc(), from.name, to.name, to.jdbc()))
		if err := cmp.Or(err, direct.recreate(), direct.exec("CREATE TABLE items (%s)", followedColumns)); err != nil {
			return err
		}
		if r.db, err = pgx.Connect(b.ctx, direct.url()); err != nil {
			return err
		}
		defer r.db.Close(b.ctx)
		if r.daemon, err = b.spawn("env", "SEIKAN_STATE_DIR="+filepath.Join(b.dir, to.name), b.bin, "run", "-q", job); err != nil {
			return err
		}
		defer r.kill()
		// The update arrives once the job has ended its snapshot and follows the log.
		_, copyErr := b.reachVersion(*r, from, rows)
		updateErr := from.exec("UPDATE items SET version = version - 1 WHERE id = %d", rows)
		if err := cmp.Or(copyErr, updateErr); err != nil {
			return err
		}
		if _, err := b.reachVersion(*r, from, rows); err != nil {
			return err
		}
	}
	var runs [2][]cost
	for round := range rounds {
		if err := cmp.Or(replicas[0].pause(), replicas[1].pause(), from.exec("%s CHECKPOINT", updates(round+1, rows))); err != nil {
			return err
		}
		for i, r := range replicas {
			c, err := b.reachVersion(r, from, rows)
			if err != nil {
				return err
			}
			runs[i] = append(runs[i], c)
		}
	}
	b.printf("\nChanges a second, in transactions of %s updates: %.0f without a delay, and %.0f with it.\n",
		count(changeBatch), float64(rows)/typical(runs[0]).wall, float64(rows)/typical(runs[1]).wall)
	b.figure(farChanges, rows, ratios(runs[0], runs[1], wall))
	return nil
}

// reachVersion lets a replica run until its table items equals that of the source. The row with the ID last changes last.
func (b *bench) reachVersion(r replica, source database, last int64) (cost, error) {
	// The cheap query comes first.
	queries := []string{fmt.Sprint("SELECT concat(max(version)) FROM items WHERE id = ", last), followedSums + "items"}
	var wanted []string
	for _, query := range queries {
		want, err := source.query(query)
		if err != nil {
			return cost{}, err
		}
		wanted = append(wanted, want)
	}
	return b.catchUp(r.daemon, func() (bool, error) {
		for i, query := range queries {
			var got string
			if err := r.db.QueryRow(b.ctx, query).Scan(&got); err != nil || got != wanted[i] {
				return false, err
			}
		}
		return true, nil
	})
}
