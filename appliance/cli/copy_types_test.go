package cli_test

import (
	"fmt"
	"testing"
)

func TestTypeConvertsTheColumnsOfADatabase(t *testing.T) {
	b := newBench(t)
	b.wantSQLite(`CREATE TABLE zones (id INTEGER PRIMARY KEY, zip INT NOT NULL DEFAULT 0 CHECK (zip < 99999),
			loose, rank INT CHECK (rank > 0));
		CREATE TABLE shops (zip TEXT, zone INT REFERENCES zones);
		INSERT INTO zones VALUES (1, 10115, x'00ff', 1), (2, 80331, 1.5, 2);
		INSERT INTO shops VALUES ('01067', 1);
		SELECT count(*) FROM zones`, "2")
	from, to := "sqlite:"+b.dir+"/shop.db", "sqlite:"+b.dir+"/new.db"
	attached := "ATTACH '" + b.dir + "/new.db' AS new; "

	b.run("copy", from, to, "--type", "zones.zap=string").check(t, 3, nil, []string{`"zones.zap": no column has this name`})
	b.run("copy", from, to, "--type", "zones.zip=string").check(t, 0, nil, []string{"a transform changes one of its columns"})
	b.wantSQLite(attached+"SELECT group_concat(quote(zip) || quote(loose)) FROM new.zones", "'10115'X'00FF','80331'1.5")
	b.wantSQLite(attached+`SELECT group_concat(name) FROM new.sqlite_schema
		WHERE sql LIKE '%rank > 0%' OR sql LIKE '%REFERENCES%'`, "shops,zones")
	job := b.file("job.conf", b.run("copy", from, to, "--type", "zones.zip=string", "--print").out)
	b.run("verify", job).check(t, 0, []string{"no differences"}, nil)

	b.run("copy", from+"/shops", to+"/numbers", "--type", "zip=int").
		check(t, 1, nil, []string{"01067", "does not fit the type int"})
	b.run("copy", from+"/shops", "-", "--type", "shops.zone=decimal(3,1)").check(t, 0, []string{"01067,1.0"}, nil)
}

func TestTypeKeepsValuesThatExceedTheirDeclaration(t *testing.T) {
	b := newBench(t)
	const at = "2024-03-01 10:11:12.123456789"
	b.wantSQLite(`CREATE TABLE t (size INT, created DATETIME);
		INSERT INTO t VALUES (5000000000, '`+at+`+00:00');
		SELECT count(*) FROM t`, "1")
	from := "sqlite:" + b.dir + "/shop.db/t"
	b.run("copy", from, "-").check(t, 1, nil, []string{"t.size=bigint"})
	b.run("copy", from, "-", "--type", "t.size=bigint").check(t, 1, nil, []string{"t.created=string"})
	b.run("copy", from, "-", "--type", "t.size=bigint", "--type", "t.created=string").
		check(t, 0, []string{"5000000000," + at + "+00:00"}, nil)
	b.run("copy", from, from+"2", "--type", "t.size=bigint", "--type", "t.created=timestamp(9)").check(t, 0, nil, nil)
	b.wantSQLite("SELECT size || ' ' || created FROM t2", "5000000000 "+at)
}

func TestStandardOutputKeepsItsEncoding(t *testing.T) {
	b := newBench(t)
	notes := b.file("notes.csv", "doc\n[1]\n")
	b.run("copy", notes, "-", "--format", "json", "--type", "doc=json").check(t, 0, []string{`{"doc":"[1]"}`}, nil)
}

func TestTypeNamesTheTableOfAFile(t *testing.T) {
	b := newBench(t)
	people := b.file("people.csv", "zip,token\n10115,0B5E7C1A-52D4-4C7E-9F3B-6A1D2E3F4A5B\n")
	b.run("copy", people, "-", "--format", "json", "--type", "people.zip=string", "--type", "token=uuid").
		check(t, 0, []string{`{"zip":"10115","token":"0b5e7c1a-52d4-4c7e-9f3b-6a1d2e3f4a5b"}`}, nil)
}

func TestConstraintsPassATransformThatKeepsTheTables(t *testing.T) {
	b := newBench(t)
	b.wantSQLite(`CREATE TABLE people (id INTEGER PRIMARY KEY, age INT CHECK (age > 0), ssn TEXT UNIQUE CHECK (ssn <> ''));
		INSERT INTO people VALUES (1, 30, 'private'), (2, 40, 'secret');
		SELECT count(*) FROM people`, "2")
	job := b.run("copy", "sqlite:"+b.dir+"/shop.db", "sqlite:"+b.dir+"/new.db", "--print").out
	job += `transform { Sql { query = "select id, age from dual" } }`
	b.run("run", b.file("job.conf", job)).check(t, 0, nil, []string{"a transform leaves out one of its columns"})
	b.wantSQLite("ATTACH '"+b.dir+`/new.db' AS new; SELECT (SELECT sum(age) FROM new.people) || ' ' ||
		sum(sql LIKE '%age > 0%') || ' ' || sum(sql LIKE '%ssn%') FROM new.sqlite_schema`, "70 1 0")
}

func TestParquetInstantsKeepTheirFormInSQLite(t *testing.T) {
	b := newBench(t)
	events, to := b.dir+"/events.parquet", "sqlite:"+b.dir+"/shop.db/"
	b.run("copy", b.file("events.csv", "at,n\n2024-01-15T10:00:00Z,1\n"), events).check(t, 0, nil, nil)
	for _, more := range [][]string{nil, nil, {"--type", "n=string"}} {
		b.run(append([]string{"copy", events, to + "new", "--key", "at"}, more...)...).check(t, 0, nil, nil)
		b.wantSQLite("SELECT group_concat(at) FROM new", "2024-01-15T10:00:00Z")
	}

	b.wantSQLite(`CREATE TABLE old (at TIMESTAMP_TZ PRIMARY KEY, n INT);
		INSERT INTO old VALUES ('2024-01-15 10:00:00', 0);
		SELECT count(*) FROM old`, "1")
	b.run("copy", events, to+"old", "--key", "at").check(t, 0, nil, []string{"instants without an offset"})
	b.wantSQLite("SELECT group_concat(at || '|' || n) FROM old", "2024-01-15 10:00:00|1")
}

func TestNativeJobReadsTheInstantsOfParquetFiles(t *testing.T) {
	b := newBench(t)
	events := b.dir + "/events.parquet"
	b.run("copy", b.file("events.csv", "at,local\n2024-01-15T10:00:00Z,2024-01-15 10:00:00\n"), events).check(t, 0, nil, nil)
	const job = `env { types = %s }
		source { LocalFile { path = %q, file_format_type = parquet } }
		sink { Jdbc { url = "jdbc:sqlite:%s/shop.db", generate_sink_sql = true, table = %s, primary_keys = [at] } }`
	for _, run := range [][2]string{{"native", "new"}, {"compatible", "old"}, {"native", "old"}} {
		file := b.file("job.conf", fmt.Sprintf(job, run[0], events, b.dir, run[1]))
		b.run("run", file).check(t, 0, nil, nil)
		b.run("verify", file).check(t, 0, []string{"no differences"}, nil)
	}
	b.wantSQLite("SELECT group_concat(at || '|' || local) FROM new", "2024-01-15T10:00:00Z|2024-01-15 10:00:00")
	b.wantSQLite("SELECT group_concat(at) FROM old", "2024-01-15 10:00:00")
}

func TestTypeJSONTakesTheValuesOfJSONFilesAsWritten(t *testing.T) {
	b := newBench(t)
	values := b.file("values.jsonl", `{"j":"123"}`+"\n"+`{"j":123}`+"\n"+`{"j":"x"}`+"\n"+`{"j":{"a":1}}`+"\n")
	b.run("copy", values, "sqlite:"+b.dir+"/shop.db/t", "--type", "j=json").check(t, 0, nil, nil)
	b.wantSQLite("SELECT group_concat(j, ' ') FROM t", `"123" 123 "x" {"a":1}`)
}
