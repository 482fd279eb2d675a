package cli_test

import (
	"database/sql"
	"os"
	"path/filepath"
	"testing"
)

// TestVerify compares a query with two targets: a table whose columns have other names and types, and partitioned files.
func TestVerify(t *testing.T) {
	b := newBench(t)
	orders := b.file("orders.csv", "id,city,price,day\n1,Osaka,2.50,2024-01-31\n2,Nara,,2024-02-01\n3,Otsu,1.00,2024-02-02\n")
	jobFile := b.file("job.conf", `
env { job.name = verified }
source { LocalFile { plugin_output = orders, path = "`+orders+`", file_format_type = csv, schema { fields { id = bigint, city = string, price = "decimal(10,2)", day = date } } } }
transform { Sql { plugin_input = orders, plugin_output = some, query = "select id, upper(city) as city, price, day, price > 2 as dear from orders where id < ${end}" } }
sink {
  Jdbc { plugin_input = some, url = "jdbc:sqlite:`+filepath.Join(b.dir, "shop.db")+`", generate_sink_sql = true, table = orders, field_ide = UPPERCASE, primary_keys = [id] }
  LocalFile { plugin_input = some, path = "`+filepath.Join(b.dir, "out")+`", file_format_type = json, have_partition = true, partition_by = [day] }
  Console { plugin_input = some }
}`)
	b.run("run", jobFile, "-i", "end=3", "-q").check(t, 0, nil, nil)
	b.run("verify", jobFile, "-i", "end=3").check(t, 0, []string{
		"table ORDERS: 2 rows in the source, 2 rows in the target, no differences", "out: 2 rows in the source, 2 rows in the target, no differences"}, nil)
	b.run("verify", jobFile, "-i", "end=4", "--key", "id").check(t, 1, []string{"3 rows in the source, 2 rows in the target, 1 row with differences", "3   only in the source"}, nil)
	b.run("verify", "verified").check(t, 0, []string{"table ORDERS: 2 rows in the source, 2 rows in the target, no differences"}, nil)
	b.run("verify", "other").check(t, 3, nil, []string{"there is no job file other, and no job of this name"})
	b.run("run", jobFile, "-i", "end=3", "-q").check(t, 0, nil, nil) // the table is updated, but the files are there twice
	b.run("verify", jobFile, "-i", "end=3", "--key", "id").check(t, 1, []string{"ORDERS: 2 rows in the source, 2 rows in the target, no differences", "out: 2 rows in the source, 4 rows in the target", "2   only in the target"}, nil)
	if err := os.Remove(filepath.Join(b.dir, "shop.db")); err != nil {
		t.Fatal(err)
	}
	b.run("verify", jobFile, "-i", "end=3").check(t, 1, nil, []string{"no such file"})
	b.run("verify", b.file("console.conf", good)).check(t, 1, nil, []string{"Console cannot be read back"})
}

func TestVerifySaysWhatItCouldNotCompare(t *testing.T) {
	b := newBench(t)
	jobFile := b.file("job.conf", `
env { dirty.max-count = 5 }
source { LocalFile { path = "`+b.file("in.csv", "1,1\n1,2\n2,many\n3,3000000000\n")+`", file_format_type = csv, schema { fields { id = bigint, n = ${type} } } } }
sink { Jdbc { url = "jdbc:sqlite:`+filepath.Join(b.dir, "shop.db")+`", generate_sink_sql = true, table = t, primary_keys = [id] } }`)
	b.run("run", jobFile, "-i", "type=bigint", "-q").check(t, 0, nil, nil)
	b.run("verify", jobFile, "-i", "type=bigint").check(t, 1, []string{"3 rows in the source, 2 rows in the target, not known to be equal", "the same key (id): 1 row", "rejected: 1 row of the source", "many"}, nil)
	b.run("verify", jobFile, "-i", "type=int", "--repair", "--yes").check(t, 1, []string{"rejected: 2 rows of the source"}, []string{"cannot be repaired"})
}

func TestVerifyComparesStorageClassesOfSQLite(t *testing.T) {
	b := newBench(t)
	from := filepath.Join(b.dir, "from.db")
	to := filepath.Join(b.dir, "to.db")
	exec := func(path, statements string) {
		t.Helper()
		db, err := sql.Open("sqlite", path)
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		if _, err := db.Exec(statements); err != nil {
			t.Fatal(err)
		}
	}
	exec(from, `CREATE TABLE t (k PRIMARY KEY, at DATETIME, n INT, price NUMERIC);
INSERT INTO t VALUES (1, '2020-01-01T10:00', 3000000000, 1.5), ('a', 'never', 'many', 2), (x'ff', 0, NULL, NULL)`)
	exec(to, "CREATE TABLE other (k PRIMARY KEY, at TIMESTAMP, n INTEGER, price DECIMAL_TEXT(38,18))")
	jobFile := b.file("job.conf", `env {}
source { Jdbc { url = "jdbc:sqlite:`+from+`", table_path = t } }
sink { Jdbc { url = "jdbc:sqlite:`+to+`", generate_sink_sql = true, table = ${to} } }`)
	for _, table := range []string{"to=t", "to=other"} {
		b.run("run", jobFile, "-i", table, "-q").check(t, 0, nil, nil)
		b.run("verify", jobFile, "-i", table).check(t, 0, []string{"3 rows in the target, no differences"}, nil)
	}
	exec(to, "UPDATE t SET k = '1' WHERE k = 1; UPDATE t SET at = '1970-01-01' WHERE at = 0; UPDATE other SET at = 'later' WHERE at = 'never'")
	b.run("verify", jobFile, "-i", "to=other").check(t, 1, []string{"1 row with differences", "later"}, nil)
	b.run("verify", jobFile, "-i", "to=t").check(t, 1, []string{"3 rows with differences", "'1'", "x'ff'"}, nil)
	b.run("verify", jobFile, "-i", "to=t", "--repair", "--yes").check(t, 0, nil, nil)
	b.run("verify", jobFile, "-i", "to=t").check(t, 0, []string{"3 rows in the target, no differences"}, nil)
}
