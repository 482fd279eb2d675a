package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
)

// items creates and fills the table items, and returns the number of its rows.
func (b *bench) items(db database) (int64, error) {
	rows := b.sized(1_000_000)
	file := filepath.Join(b.dir, "items.csv")
	if _, err := b.duckQuery(itemRows, 1, rows+1, file); err != nil {
		return 0, err
	}
	return rows, cmp.Or(db.createItems(), db.loadItems(file))
}

// floor compares a copy between PostgreSQL databases with what the server allows, for a sequential and for a random key.
func (b *bench) floor() error {
	from := b.database("postgres")
	rows, err := b.items(from)
	if err != nil {
		return err
	}
	p := b.comparison("postgres")
	p.printHeading(count(rows) + " rows of 17 columns")
	failed := p.againstPipe(integerKeyFloor, from, rows, "bigint")
	if !b.dueling() {
		failed = errors.Join(failed, p.memoryOfCopy(from))
	}
	if err := from.exec("ALTER TABLE items ALTER id TYPE uuid USING md5(id::text)::uuid; VACUUM ANALYZE items"); err != nil {
		return errors.Join(failed, err)
	}
	return errors.Join(failed, p.againstPipe(uuidKeyFloor, from, rows, "uuid"))
}

// memoryOfCopy compares the memory of a copy with that of the earlier release.
func (p *comparison) memoryOfCopy(from database) error {
	earlier, err := earlierRelease()
	if err != nil {
		return err
	}
	load := everydayLoad{ours: p.copyCommand(from.url()+"/items", p.target.url()+"/items")}
	runs, err := p.inTurns(earlier, rounds, nil, func() (cost, error) { return p.byProgram(load) })
	if err != nil {
		return err
	}
	then := typical(runs[otherSide])
	p.printf("| %s | %s %s | %.1f s | %.1f s | %.0f MiB | %s | %d | %s | |\n", integerKeyFloor.path, ourName, earlierVersion,
		then.wall, then.cpu, then.rss, spread(ratios(runs[otherSide], runs[ourSide], wall)), rounds, defaults)
	p.figure(copyMemory, p.filled, ratios(runs[ourSide], runs[otherSide], anon))
	return nil
}

// againstPipe compares with a pipe of binary COPY into a table without indexes, after which the key is built.
func (p *comparison) againstPipe(t target, from database, rows int64, keyType string) error {
	const digest = `SELECT count(*), sum(hash_record(items)) FROM items;
SELECT count(*) FROM pg_index WHERE indrelid = 'items'::regclass AND indisprimary`
	half, err := from.query("SELECT relpages / 2 FROM pg_class WHERE relname = 'items'")
	if err := cmp.Or(err, p.expectAs(from, rows, digest)); err != nil {
		return err
	}
	to := p.target.shell()
	create := fmt.Sprintf("%s -c 'CREATE TABLE items (%s)'", to, strings.Replace(itemColumns, "bigint PRIMARY KEY", keyType+" NOT NULL", 1))
	addKey := to + " -c 'ALTER TABLE items ADD PRIMARY KEY (id)'"
	pipe := func(condition string) string {
		const both = `%s -c "COPY (SELECT * FROM items WHERE %s) TO STDOUT BINARY" | %s -c 'COPY items FROM STDIN BINARY'`
		return fmt.Sprintf(both, from.shell(), condition, to)
	}
	middle := "'(" + half + ",0)'"
	const name = "A pipe of `COPY`"
	pipes := []entrant{
		{name, "one stream", script(create, pipe("true"), addKey)},
		{name, "two streams", script(create, pipe("ctid < "+middle)+" &", pipe("ctid >= "+middle), "wait $!", addKey)},
	}
	ours := p.copyCommand(from.url()+"/items", p.target.url()+"/items")
	return p.compare(everydayLoad{target: t, baseline: name, ours: ours, peers: [][]entrant{pipes}})
}

// mydumper copies a table with a secondary index between MariaDB databases, beside the tools that dump and load it.
func (b *bench) mydumper() error {
	const digest = "SELECT count(*), sum(crc32(concat_ws(',', id, suppkey, price, shipped, received, note))) FROM items"
	from := b.database("mariadb")
	p := b.comparison("mariadb")
	rows, err := b.items(from)
	if err := cmp.Or(err, from.exec("ALTER TABLE items ADD KEY (partkey)"), p.expectAs(from, rows, digest)); err != nil {
		return err
	}
	host, port, _ := strings.Cut(from.addr, ":")
	login := fmt.Sprintf("--host=%s --port=%s --user=%s --password=%s", host, port, from.user, from.password)
	loader := script(fmt.Sprintf("mydumper %s -B %s -o '%s' --rows %d --no-locks", login, from.name, p.scratch, rows/4),
		fmt.Sprintf("myloader %s -B %s -d '%s' --enable-binlog", login, p.target.name, p.scratch))
	dump := script(fmt.Sprintf("mariadb-dump --no-defaults %s --single-transaction %s | %s", login, from.name, p.target.shell()))
	p.printHeading(count(rows) + " rows of 17 columns")
	return p.compare(everydayLoad{
		target:   mariaDBToMariaDB,
		baseline: "mydumper",
		once:     "mariadb-dump",
		ours:     p.copyCommand(from.url(), p.target.url()),
		peers:    [][]entrant{{{"mydumper", "four chunks", loader}}, {{"mariadb-dump", "`--single-transaction`", dump}}},
	})
}
