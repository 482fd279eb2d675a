package main

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"
)

// endpoint is a database with the table items.
type endpoint struct {
	system, url string
	db          database               // zero for ClickHouse
	sums        func() (string, error) // of the table, by the system's own client
}

// route is a load of the table, or the application of its changes.
type route struct {
	from, to endpoint
	changes  bool
}

func (r route) name() string {
	if r.changes {
		return "Changes: " + r.from.system + " to " + r.to.system
	}
	return r.from.system + " to " + r.to.system
}

// routeMap has the sources and the targets of all routes.
type routeMap struct {
	*bench
	rows, changed   int64
	postgres, mySQL database
	// changing is a copy of postgres. Updates would leave dead rows in the table of the loads.
	changing     database
	toClickHouse endpoint
}

// fillSources loads the table into both sources, unless an earlier group has done so.
func (b *bench) fillSources() (*routeMap, error) {
	m := &routeMap{bench: b, rows: b.sized(1_000_000), postgres: b.database("postgres17"), mySQL: b.database("mysql")}
	m.changed = m.rows / 4
	m.changing = m.postgres.sibling("changing")
	house := database{"clickhouse", strings.TrimPrefix(b.env["CLICKHOUSE_HTTP"], "http://"), b.env["CLICKHOUSE_USER"], b.env["CLICKHOUSE_PASSWORD"], "target"}
	m.toClickHouse = endpoint{system: "ClickHouse", url: house.url(), sums: func() (string, error) {
		return b.clickHouse("SELECT concat(count(*), ' ', sum(line), ' ', toInt64(sum(price) * 100)) FROM target.items")
	}}
	if table, err := m.postgres.query("SELECT to_regclass('items')"); err != nil || table != "" {
		return m, err
	}
	file := filepath.Join(b.dir, "items.csv")
	if _, err := b.duckQuery(itemRows, 1, m.rows+1, file); err != nil {
		return nil, err
	}
	var both errgroup.Group
	both.Go(func() error { return cmp.Or(m.postgres.createItems(), m.postgres.loadItems(file)) })
	both.Go(func() error {
		return cmp.Or(m.mySQL.exec("SET GLOBAL local_infile = 1"), m.mySQL.createItems(), m.mySQL.loadItems(file))
	})
	return m, both.Wait()
}

func (d database) endpoint() endpoint {
	system := map[string]string{"postgresql": "PostgreSQL", "mysql": "MySQL"}[d.product]
	return endpoint{system, d.url(), d, func() (string, error) {
		return d.query("SELECT concat(count(*), ' ', sum(line), ' ', round(sum(price) * 100)) FROM items")
	}}
}

func (m *routeMap) routes() []route {
	postgres, mySQL := m.postgres.endpoint(), m.mySQL.endpoint()
	toPostgres, toMySQL := m.postgres.sibling("target").endpoint(), m.mySQL.sibling("target").endpoint()
	changing := m.changing.endpoint()
	return []route{
		{from: postgres, to: toPostgres},
		{from: postgres, to: m.toClickHouse},
		{from: postgres, to: toMySQL},
		{from: mySQL, to: toPostgres},
		{from: mySQL, to: m.toClickHouse},
		{from: changing, to: toPostgres, changes: true},
		{from: changing, to: m.toClickHouse, changes: true},
		{from: mySQL, to: m.toClickHouse, changes: true},
	}
}

// renewChanging gives a route of changes a table that has had none. MySQL needs nothing, because it updates rows in place.
func (m *routeMap) renewChanging(source endpoint) error {
	const renew = "DROP DATABASE IF EXISTS %s WITH (FORCE); CREATE DATABASE %[1]s TEMPLATE %s STRATEGY FILE_COPY"
	if source.db != m.changing {
		return nil
	}
	return m.postgres.sibling("postgres").exec(renew, m.changing.name, m.postgres.name)
}

// emptyTargets replaces all targets, so that no server still works on an earlier run, and drops the slots and publications.
func (m *routeMap) emptyTargets() error {
	const release = `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots;
SELECT count(*) > 0 AS found FROM pg_database WHERE datname = '%s' \gset
\if :found
\connect %[1]s
SELECT format('DROP PUBLICATION %%I', pubname) FROM pg_publication \gexec
\endif`
	var all errgroup.Group
	all.Go(func() error {
		return cmp.Or(m.postgres.exec(release, m.changing.name), m.postgres.sibling("target").recreate())
	})
	all.Go(m.mySQL.sibling("target").recreate)
	all.Go(func() error {
		_, dropErr := m.clickHouse("DROP DATABASE IF EXISTS target SYNC")
		_, err := m.clickHouse("CREATE DATABASE target")
		return cmp.Or(dropErr, err)
	})
	return all.Wait()
}

// lineUpdates returns transactions that change the first rows.
func lineUpdates(rows int64) string {
	const size = 500
	var all strings.Builder
	for from := int64(0); from < rows; from += size {
		fmt.Fprintf(&all, "UPDATE items SET line = line + 1 WHERE id > %d AND id <= %d;\n", from, min(from+size, rows))
	}
	return all.String()
}
