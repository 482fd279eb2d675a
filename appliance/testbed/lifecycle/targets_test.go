//go:build lifecycle

package lifecycle

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

type target struct {
	place
	// neighbor reads a table, file or key with a similar name, which has foreignItems and is not the job's.
	neighbor func() string
}

var targetMakers = map[string]func(p *play, name string, upserts bool) target{
	"table": tableTarget, "files": fileTarget, "clickhouse": clickhouseTarget, "iceberg": icebergTarget, "kafka": kafkaTarget, "redis": redisTarget,
}

var batchOptions = map[string]string{"Jdbc": "batch_size", "Clickhouse": "bulk_size", "Redis": "batch_size"}

func (p *play) newTarget(name, kind string) target {
	t := targetMakers[systemOf(kind)](p, name, upserts(kind))
	if upserts(kind) && !p.sourceHasKey() {
		t.set("", "--key", "id")
	}
	// With the default sizes, no batch of so small a table would be committed before the end. A load of files is meant to be one.
	loadsFiles := p.starter == "copy" && among(p.source, "files", "objects")
	if option := batchOptions[t.plugin]; option != "" && !loadsFiles && !p.continuous() {
		setting := fmt.Sprint(option, "=", batchRows)
		t.set(setting, "--set", "sink."+setting)
	}
	if p.has("replace") {
		t.set("data_save_mode = DROP_DATA", "--replace")
	}
	return t
}

func (s scenario) sourceHasKey() bool { return among(s.source, "keyed", "cdc") }

// foreignRows returns the rows that a target has at first.
func (s scenario) foreignRows() []item {
	if s.has("foreign") {
		return foreignItems
	}
	return nil
}

func tableTarget(p *play, name string, upserts bool) target {
	d, option := p.targetDatabase(), name
	switch {
	case p.follows():
		name = p.name
	case p.has("tables"):
		name, option = name+"_"+p.name, name+"_${table_name}"
	}
	columns := "rev bigint, qty int, note text"
	if at, ok := p.cursor(); ok {
		columns += ", at " + at.typ
	}
	create := func(table, key string, items []item) {
		statement := fmt.Sprintf(`CREATE TABLE %s (id bigint %s, %[4]s);
			INSERT INTO %[1]s SELECT * FROM json_populate_recordset(NULL::%[1]s, '%[3]s')`, table, key, jsonArray(items), columns)
		d.sql("%s", statement)
		p.installation = append(p.installation, statement)
	}
	create(name+"_old", "", foreignItems)
	t := target{place: p.tablePlace(d, name, "Jdbc"), neighbor: func() string { return d.tableRows(name + "_old") }}
	t.remove = func(first, last int) {
		for _, table := range p.tableNames(name) {
			if d.hasTable(table) {
				d.sql("DELETE FROM %s WHERE id BETWEEN %d AND %d", table, first, last)
			}
		}
	}
	t.set(fmt.Sprintf(`generate_sink_sql = true, table = "public.%s"`, option))
	if p.meets("add-column") {
		t.set("evolve_schema = true", "--set", "sink.evolve_schema=true")
	}
	key := ""
	dropsKey := !upserts && p.sourceHasKey()
	if upserts {
		key = "PRIMARY KEY"
		t.set("primary_keys = [id]")
	} else if dropsKey {
		t.set("enable_upsert = false")
	}
	// A table that the job creates would have the source's key, and take its bad rows.
	if p.has("foreign") || dropsKey || p.meets("bad-row") {
		for i, table := range p.tableNames(name) {
			create(table, key, p.itemsOf(i, p.foreignRows()))
		}
	}
	return t
}

func (p *play) neighborFile(path string) func() string {
	p.writeFile(path, jsonLines(foreignItems))
	return func() string { return p.readFile(path) }
}

func fileTarget(p *play, name string, _ bool) target {
	t := target{p.folderPlace(name), p.neighborFile(filepath.Join(p.dir, name+"_old", "rows.json"))}
	t.set(fmt.Sprintf("file_format_type = json, tmp_path = %q", filepath.Join(p.dir, name+"_staged")), "--format", "json")
	t.remove = func(first, last int) {
		files, err := filepath.Glob(t.url + "*.json")
		p.check(err)
		for _, file := range files {
			if rows := p.decode(p.readFile(file)); len(rows) > 0 && first <= rows[0].ID && rows[0].ID <= last {
				p.check(os.Remove(file))
			}
		}
	}
	if p.has("foreign") {
		p.writeFile(t.url+"foreign.json", jsonLines(foreignItems))
	}
	if p.has("foreign") && p.has("replace") {
		t.set("", "--yes")
	}
	return t
}

func clickhouseTarget(p *play, name string, upserts bool) target {
	database := p.name + name
	p.clickhouse("CREATE DATABASE %s", database)
	p.Cleanup(func() { p.clickhouse("DROP DATABASE %s SYNC", database) })
	create := func(table, engine string) {
		p.clickhouse("CREATE TABLE %s.%s (id Int64, rev Int64, qty Int32, note String) ENGINE = %s", database, table, engine)
		p.clickhouse("INSERT INTO %s.%s SETTINGS async_insert = 0 FORMAT JSONEachRow %s", database, table, jsonLines(foreignItems))
	}
	reader := func(table string) func() string {
		return func() string {
			if p.clickhouse("EXISTS %s.%s", database, table) == "0\n" {
				return ""
			}
			return p.clickhouse("SELECT * FROM %s.%s SETTINGS final = 1 FORMAT JSONEachRow", database, table)
		}
	}
	create(p.name+"_old", "Memory")
	l := newLink(p.trial, strings.TrimPrefix(p.setting("clickhouse", "HTTP"), "http://"))
	t := target{place{link: l, plugin: "Clickhouse", read: reader(p.name)}, reader(p.name + "_old")}
	t.url = fmt.Sprintf("clickhouse://%s@%s/%s/%s", p.login("clickhouse"), l.addr, database, p.name)
	t.options = fmt.Sprintf("host = %q, database = %s, table = %s, %s, support_upsert = %t", l.addr, database, p.name, p.loginOptions("clickhouse"), upserts)
	t.remove = func(first, last int) {
		p.clickhouse("ALTER TABLE %s.%s DELETE WHERE id BETWEEN %d AND %d SETTINGS mutations_sync = 1", database, p.name, first, last)
	}
	engine := "MergeTree ORDER BY id SETTINGS non_replicated_deduplication_window = 1000"
	if upserts {
		engine = "ReplacingMergeTree ORDER BY id"
		t.set("primary_key = id")
	}
	if p.has("foreign") || (!upserts && p.source == "cdc") {
		create(p.name, engine)
	}
	return t
}

func icebergTarget(p *play, name string, upserts bool) target {
	warehouse := filepath.Join(p.dir, name)
	table := filepath.Join(warehouse, "shop", p.name)
	t := target{place{plugin: "Iceberg", url: "iceberg+file://" + table}, p.neighborFile(table + "_old/data/rows.json")}
	t.options = fmt.Sprintf(`iceberg.catalog.config { type = hadoop, warehouse = "file://%s" }, namespace = shop, table = %s`, warehouse, p.name)
	t.set(fmt.Sprint("iceberg.table.upsert-mode-enabled = ", upserts))
	if upserts {
		t.set("iceberg.table.primary-keys = id")
	}
	metadata := func(version int) string { return fmt.Sprintf("%s/metadata/v%d.metadata.json", table, version) }
	version, rows := 0, ""
	t.read = func() string {
		known := version
		for p.readFile(metadata(version+1)) != "" {
			version++
		}
		if version == known && p.running { // reading takes long, and a running job is polled
			return rows
		}
		if version > 0 {
			session, err := p.site.lake()
			p.check(err)
			rows, err = session.Read("PyIceberg", metadata(version))
			p.check(err)
		}
		return rows
	}
	return t
}

func kafkaTarget(p *play, name string, _ bool) target {
	own, other := p.newTopic(p.name+name), p.newTopic(p.name+name+"_old")
	own.produce(p.foreignRows())
	other.produce(foreignItems)
	return target{p.topicPlace(own), other.read}
}

func redisTarget(p *play, name string, _ bool) target {
	prefix := p.name + name
	if p.follows() {
		prefix = p.name
	}
	forKeys := func(command, pattern string) string {
		const script = "local out = {} for i, key in ipairs(redis.call('KEYS', ARGV[2])) do out[i] = redis.call(ARGV[1], key) end return out"
		return p.redis("EVAL", script, "0", command, pattern)
	}
	p.Cleanup(func() { forKeys("DEL", prefix+"*") })
	p.redis("SET", prefix+":1:old", jsonLines(foreignItems))
	for _, i := range p.foreignRows() {
		p.redis("SET", fmt.Sprint(prefix, ":", i.id), i.json())
	}
	l := p.linkTo("redis")
	host, port, _ := strings.Cut(l.addr, ":")
	password := p.setting("redis", "PASSWORD")
	t := target{place{link: l, plugin: "Redis"}, func() string { return forKeys("GET", prefix+":1:old") }}
	t.url = fmt.Sprintf("redis://:%s@%s/0/%s", password, l.addr, prefix)
	t.options = fmt.Sprintf(`host = %q, port = %s, auth = %q, data_type = string, key = "%s:{id}", support_custom_key = true`, host, port, password, prefix)
	t.read = func() string { return forKeys("GET", prefix+":*[0-9]") }
	return t
}
