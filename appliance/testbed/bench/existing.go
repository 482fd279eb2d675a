package main

import (
	"cmp"
	"errors"
	"os"

	"seikan/appliance/testbed/tripcount"
)

// existing copies into the tables that a PostgreSQL server 20 ms away already has: empty ones, and ones with outdated rows.
func (b *bench) existing() error {
	p := b.comparison("postgres")
	from := p.target.sibling("source")
	far, err := b.delayed(p.target)
	tables := min(b.sized(200), 200)
	err = cmp.Or(err, from.recreate(), from.exec("BEGIN; %s COMMIT; VACUUM ANALYZE", forTables(tables, linkedTable+linkedRows, "\n")),
		p.expectAs(from, tables*rowsPerTable, linkedDigest(tables)))
	if err != nil {
		return err
	}
	return errors.Join(
		p.intoExisting(farEmptyTables, from, far, tables, linkedTable),
		p.intoExisting(farFilledTables, from, far, tables, linkedTable+linkedRows+"UPDATE t%[1]d SET name = 'old';"))
}

// intoExisting counts the round trips of all connections to a target, including logins. format creates one of its tables.
func (p *comparison) intoExisting(t target, from, far database, tables int64, format string) error {
	proxy, trips, err := tripcount.Listen(far.addr)
	if err != nil {
		return err
	}
	defer proxy.Close()
	far.addr = proxy.Addr().String()
	before := func() error {
		return cmp.Or(os.RemoveAll(p.state()), p.target.recreate(), p.target.exec("BEGIN; %s COMMIT", forTables(tables, format, "\n")))
	}
	run := func() (cost, error) {
		c, err := p.once(before, p.bin, "copy", "-q", from.url(), far.url())
		return c, cmp.Or(err, expect(p.digest)(p.target.query(p.query)))
	}
	if p.dueling() {
		return p.duel(t.path, run)
	}
	var runs []cost
	var perTable []float64
	for range rounds {
		c, err := run()
		if err != nil {
			return err
		}
		runs = append(runs, c)
		perTable = append(perTable, float64(trips.Swap(0))/float64(tables))
	}
	p.printf("\n%s: %.1f s, and %s round trips a table.\n", t.path, typical(runs).wall, spread(perTable))
	p.figure(t, p.filled, perTable)
	return nil
}
