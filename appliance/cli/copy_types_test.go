package cli_test

import "testing"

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
	b.run("run", b.file("job.conf", job)).check(t, 0, nil, []string{"a transform changes one of its columns"})
	b.wantSQLite("ATTACH '"+b.dir+`/new.db' AS new; SELECT (SELECT sum(age) FROM new.people) || ' ' ||
		sum(sql LIKE '%age > 0%') || ' ' || sum(sql LIKE '%ssn%') FROM new.sqlite_schema`, "70 1 0")
}
