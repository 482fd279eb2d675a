//go:build databases

package wholedatabase

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

// TestTheApplicationCanUseTheCopy copies a schema with a cycle of foreign keys, sequences and an enum between all kinds of databases.
func TestTheApplicationCanUseTheCopy(t *testing.T) {
	t.Parallel()
	usualTarget := map[string]string{"postgres": "mysql", "mysql": "postgres", "sqlite": "postgres"}
	for _, from := range kinds {
		t.Run(from, func(t *testing.T) {
			t.Parallel()
			source := newShop(t, from)
			for _, to := range kinds {
				t.Run(to, func(t *testing.T) {
					if from != to && to != usualTarget[from] {
						seeds.Variation(t)
					}
					target := newDatabase(t, to, "")
					out := seikan(t, t.TempDir(), 0, "copy", source.url, target.url)
					var want []string
					if family(from) != family(to) {
						want = append(want, "trigger audit", "check odd: it cannot be translated")
					}
					if hasFullText := family(from) == "mysql" && to == "postgres"; family(from) != family(to) && !hasFullText {
						want = append(want, "index by_lower_name: it cannot be translated")
					}
					switch { // poorer types
					case from == "postgres" && to == "sqlite":
						want = append(want, "staff.pay")
					case family(from) == "mysql" && to == "postgres":
						want = append(want, "stores.code")
					case family(from) == "mysql" && to == "sqlite":
						want = append(want, "stores.code", "stores.manager", "staff.boss", "staff.pay")
					}
					_, report, _ := strings.Cut(out, "\nReport: ")
					total := strings.Replace(fmt.Sprintf(" tables, %d difference", len(want)), " 0 ", " no known ", 1)
					contains(t, report, append(want, total)...)
					contains(t, out, "visits: 2 rows read", "[3/3]")
					target.expect("SELECT name FROM roster ORDER BY 1", "a, b")
					checkShop(target, to != "sqlite" || from == "sqlite")
				})
			}
		})
	}
}

func TestThePrintedJobRunsOnACluster(t *testing.T) {
	t.Parallel()
	source := newShop(t, "postgres")
	target := newDatabase(t, "postgres", "")
	c := testbed.StartCluster(t, 1, testbed.Options{})
	c.WaitStatus(c.Submit(c.Nodes[0], read(t, printedJob(t, "", source.url, target.url))), "FINISHED")
	checkShop(target, true)
}

// TestPostgreSQLDumpsTheSame compares all definitions and rows through pg_dump.
func TestPostgreSQLDumpsTheSame(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", read(t, "testdata/postgres_only.sql"))
	target := newDatabase(t, "postgres", "")
	dump := func(d database) string {
		out, err := exec.Command("pg_dump", "-T", "seikan_ledger", "-T", "seikan_created", d.url).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return regexp.MustCompile(`(?m)^\\(un)?restrict .*`).ReplaceAllString(string(out), "")
	}
	state := t.TempDir()
	for _, args := range [][]string{nil, nil, {"--replace"}} {
		if args != nil { // a replaced table must satisfy all its constraints
			for _, d := range []database{source, target} {
				d.run(`UPDATE "Sales.EU".orders SET "the order" = 5, n = id`)
			}
		}
		if out := seikan(t, state, 0, append([]string{"copy", source.url, target.url}, args...)...); !strings.Contains(out, "no known differences") {
			t.Error(out)
		}
		if want, got := dump(source), dump(target); got != want {
			same := 0
			for same < min(len(want), len(got)) && want[same] == got[same] {
				same++
			}
			t.Fatalf("with %v, the source has:\n%.500s\nand the target:\n%.500s", args, want[max(0, same-200):], got[max(0, same-200):])
		}
		source.run(`DELETE FROM "Sales.EU".orders WHERE id = 2; UPDATE "Sales.EU".orders SET n = 1`)
		target.run(`DELETE FROM "Sales.EU".orders WHERE id = 2`)
	}
}

func TestWhatTheTargetRefusesIsListed(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE FUNCTION code() RETURNS int LANGUAGE sql AS 'SELECT 7';
CREATE TABLE parents (id int PRIMARY KEY); CREATE TABLE skipped (id int PRIMARY KEY);
CREATE TABLE t (id serial PRIMARY KEY, a int DEFAULT code(), b date DEFAULT 'infinity', c int DEFAULT 3, p int REFERENCES parents, s int REFERENCES skipped);
SET session_replication_role = replica; INSERT INTO t (b, p) VALUES (NULL, 9)`)
	for to, refused := range map[string]string{"postgres": "default of column a: ERROR: function code() does not exist", "mysql": "of column b: Error 1067"} {
		target := newDatabase(t, to, "")
		contains(t, seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--exclude", "sk*"),
			refused, "function code()", "foreign key (p) to parents: the database refuses it", "example: E",
			"foreign key (s) to skipped: table public.skipped is not copied")
		target.expect("INSERT INTO t (a) VALUES (1); SELECT id, a, c FROM t ORDER BY id", "1 7 3, 2 1 3")
		target.expectNoLeftovers()
	}
}

func TestMySQLKeepsItsAttributes(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mysql", `CREATE TABLE t (a int, id int AUTO_INCREMENT, hidden int DEFAULT 1 INVISIBLE, p point NOT NULL SRID 4326, url text NOT NULL,
  twice int AS (a * 2), PRIMARY KEY (a DESC), UNIQUE by_id (id), UNIQUE (url(9)), INDEX (hidden) INVISIBLE, SPATIAL INDEX (p), CHECK (a < 0) NOT ENFORCED)
  AUTO_INCREMENT = 900 CHARSET utf8mb4;
INSERT INTO t (a, id, p, url) VALUES (1, 5, ST_GeomFromText('POINT(1 2)', 4326), 'u')`)
	target := newDatabase(t, "mysql", "")
	const show = "SHOW CREATE TABLE t; SELECT hidden, twice FROM t"
	plain := strings.NewReplacer(" CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_ai_ci", "").Replace
	for _, args := range [][]string{nil, {"--replace"}} {
		seikan(t, t.TempDir(), 0, append([]string{"copy", source.url, target.url}, args...)...)
		if want, got := plain(source.run(show)), plain(target.run(show)); got != want {
			t.Errorf("with %v, got\n%s\nwant\n%s", args, got, want)
		}
	}
	target.run("ALTER TABLE t AUTO_INCREMENT = 2000")
	seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--replace")
	contains(t, target.run(show), "AUTO_INCREMENT=2000")
}

func TestDifferencesBetweenKindsAreKeptOrReported(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE t (id int PRIMARY KEY, s varchar(9) CHECK (s <> 'a'), p int, tags text[], photo bytea);
INSERT INTO t VALUES (1, 'A', 9); ALTER TABLE t ADD FOREIGN KEY (p) REFERENCES p NOT VALID`)
	mysql := newDatabase(t, "mariadb", "")
	sqlite := newDatabase(t, "sqlite", "CREATE TABLE p (id INT PRIMARY KEY); CREATE TRIGGER touch AFTER INSERT ON p BEGIN SELECT 1; END")
	seikan(t, t.TempDir(), 0, "copy", source.url, mysql.url)
	mysql.refuses("INSERT INTO t (id, s) VALUES (2, 'a')", "constraint")
	contains(t, seikan(t, t.TempDir(), 0, "copy", source.url, strings.TrimSuffix(sqlite.url, "?foreign_keys=on")), "trigger touch", "1 rows of table t refer to rows that table p lacks")
	source.run(`UPDATE t SET photo = '\xff00'`)
	contains(t, seikan(t, t.TempDir(), 0, "copy", source.url, t.TempDir()), "values_changed", "no type for bytes")
	contains(t, seikan(t, t.TempDir(), 2, "copy", source.url, strings.Replace(source.url, "127.0.0.1", "localhost", 1), "--replace"), "the same database")
}

func TestTablesOfOneNameStayApart(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE SCHEMA eu; CREATE TABLE orders (id int PRIMARY KEY, v text); CREATE TABLE eu.orders (id int PRIMARY KEY, v text);
CREATE TABLE empty (id int); CREATE TABLE eu_orders (id int); CREATE TABLE "../up" (id int); INSERT INTO orders VALUES (1, 'us'); INSERT INTO eu.orders VALUES (1, 'eu')`)
	target := newDatabase(t, "sqlite", "")
	state := t.TempDir()
	folder := filepath.Join(t.TempDir(), "out")
	contains(t, seikan(t, state, 1, "copy", source.url, target.url), "tables eu.orders and eu_orders would both be written to eu_orders")
	contains(t, seikan(t, state, 3, "copy", source.url, target.url, "--tables", "orders,typo"), "matches typo")
	seikan(t, state, 0, "run", printedJob(t, "", source.url, target.url, "--tables", "eu.*,*orders", "--exclude", "eu_*"))
	target.expect("SELECT name FROM sqlite_schema ORDER BY 1; SELECT v FROM orders; SELECT v FROM eu_orders", "eu_orders, orders, sqlite_autoindex_eu_orders_1, sqlite_autoindex_orders_1, us, eu")

	contains(t, seikan(t, state, 1, "copy", source.url, folder), "cannot be used as a folder name")
	args := []string{"copy", source.url, folder, "--exclude", "*up"}
	seikan(t, state, 0, args...)
	contains(t, seikan(t, state, 1, args...), "data")
	seikan(t, state, 0, append(args, "--replace")...)
	for table, want := range map[string]string{"orders": "1,us\n", "eu.orders": "1,eu\n", "empty": ""} {
		var got string
		files, _ := filepath.Glob(filepath.Join(folder, table, "*.csv"))
		for _, file := range files {
			_, rows, _ := strings.Cut(read(t, file), "\n")
			got += rows
		}
		if got != want || files == nil {
			t.Errorf("%s has %q in %d files, want %q", table, got, len(files), want)
		}
	}
}

// TestJobFilesCreateNoConstraints: a job file without the option says what it leaves out, and moves sequences only forward.
func TestJobFilesCreateNoConstraints(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source := newShop(t, "sqlite")
	target := newDatabase(t, "postgres", "CREATE TABLE stores (id serial PRIMARY KEY, code text, manager int, open boolean)")
	job := func(url string) string {
		return jobFile(t, `env { }
source { Jdbc { url = "jdbc:`+source.url+`", table_path = "st.*", use_regex = true } }
sink { Jdbc { url = "jdbc:`+url+`", generate_sink_sql = true } }`)
	}
	contains(t, seikan(t, t.TempDir(), 0, "run", job(target.url)), "without the defaults", "create_constraints")
	target.expect("SELECT count(*) FROM pg_constraint WHERE contype IN ('f', 'c') AND conrelid > 0 AND conname NOT LIKE 'seikan%'; "+
		"SELECT nextval('stores_id_seq'); ALTER SEQUENCE stores_id_seq RESTART 50", "0, 3")
	seikan(t, t.TempDir(), 0, "run", job(target.url))
	target.expect("SELECT nextval('stores_id_seq'); ALTER SEQUENCE stores_id_seq RESTART 1", "50")

	user := filepath.Base(target.url)
	target.run("CREATE USER " + user + " PASSWORD 'p'; GRANT SELECT, INSERT, UPDATE ON stores, staff TO " + user)
	defer target.run("DROP OWNED BY " + user + "; DROP USER " + user)
	out := seikan(t, t.TempDir(), 0, "run", job(regexp.MustCompile(`//.*@`).ReplaceAllString(target.url, "//"+user+":p@")))
	statement := regexp.MustCompile(`SELECT setval.*last_value`).FindString(out)
	target.expect(strings.ReplaceAll(statement, `\"`, `"`)+"; SELECT nextval('stores_id_seq')", "2, 3")
}

func TestSequencesThatDefaultsNameByTextAreAdvanced(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const definitions = `CREATE SEQUENCE ids; CREATE SEQUENCE "It's" INCREMENT 10;
CREATE TABLE t (id int PRIMARY KEY DEFAULT nextval('IDs'::text), n int NOT NULL DEFAULT nextval('public."It''s"'::varchar));`
	const insert = "INSERT INTO t DEFAULT VALUES RETURNING id, n;"
	source := newDatabase(t, "postgres", definitions+insert+insert)
	target := newDatabase(t, "postgres", "")
	copyTo := func(table string) string {
		return seikan(t, t.TempDir(), 0, "run", jobFile(t, `env { }
source { Jdbc { url = "jdbc:`+source.url+`", table_path = t } }
sink { Jdbc { url = "jdbc:`+target.url+`", generate_sink_sql = true, create_constraints = true, table = "`+table+`" } }`))
	}
	copyTo("t")
	target.expect(insert, "3 21")

	target.run(`DELETE FROM t; ALTER SEQUENCE ids RESTART; ALTER SEQUENCE "It's" RESTART; CREATE SCHEMA app; CREATE SEQUENCE app.ids;
CREATE TABLE app.t (id int PRIMARY KEY DEFAULT nextval('ids'::text), n int DEFAULT nextval('elsewhere'::text))`)
	contains(t, copyTo("app.t"), "cannot advance a sequence", "elsewhere")
	target.expect("SELECT nextval('app.ids')", "3")
	copyTo("t")
	target.expect(insert, "3 21")
}
