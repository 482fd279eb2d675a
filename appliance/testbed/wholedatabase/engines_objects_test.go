//go:build databases

package wholedatabase

import (
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// objectsInMySQL has each kind of object. The names of the views and triggers are not in the order that they need.
const objectsInMySQL = `CREATE TABLE t (id int PRIMARY KEY, s varchar(20) NOT NULL DEFAULT '') CHARSET utf8mb4;
CREATE TABLE log (id int PRIMARY KEY)
  PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (5), PARTITION high VALUES LESS THAN MAXVALUE);
INSERT INTO t VALUES (1, 'old'); INSERT INTO log VALUES (1), (7);
SET NAMES utf8mb4 COLLATE utf8mb4_bin;
CREATE FUNCTION twice(n int) RETURNS int DETERMINISTIC RETURN 2 * n;
CREATE VIEW z AS SELECT twice(id) AS n, 'é' = 'É' AS same FROM {db}.t;
CREATE SQL SECURITY INVOKER VIEW a AS SELECT * FROM z;
CREATE PROCEDURE pinned() DELETE FROM {db}.t;
CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 00:00:00' DO DELETE FROM log;
SET sql_mode = 'PIPES_AS_CONCAT,ANSI_QUOTES';
CREATE TRIGGER {db}.add_b BEFORE INSERT ON {db}.t FOR EACH ROW SET NEW."s" = NEW.s || 'b';
CREATE TRIGGER add_z BEFORE INSERT ON t FOR EACH ROW PRECEDES add_b SET NEW.s = NEW.s || 'é';
DELIMITER //
CREATE PROCEDURE append(n int) BEGIN INSERT INTO t (id) VALUES (n); INSERT INTO log VALUES (n); END //
DELIMITER ;
DO 1`

func TestMySQLObjectsAreCopied(t *testing.T) {
	t.Parallel()
	for _, from := range []string{"mysql", "mariadb"} {
		t.Run(from, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, from, "")
			source.run(strings.ReplaceAll(objectsInMySQL, "{db}", filepath.Base(source.url)))
			if from == "mariadb" {
				source.run(`CREATE SEQUENCE numbers NOCACHE; CREATE TABLE invoices (n int PRIMARY KEY DEFAULT nextval(numbers));
INSERT INTO invoices VALUES (), ();
CREATE TABLE notes (doc json COMMENT 'c', mark varchar(5) NOT NULL DEFAULT 0xF09F918D3F) CHARSET utf8mb4`)
			}
			target := newDatabase(t, from, "")
			_, report, _ := strings.Cut(seikan(t, t.TempDir(), 0, "copy", source.url, target.url), "\nReport: ")
			contains(t, report, "procedure pinned: it names the source database", "event nightly is disabled",
				" tables, 2 differences")
			seikan(t, t.TempDir(), 0, "copy", source.url, target.url) // which must not fire the triggers
			source.run("DROP TABLE log; DELETE FROM t")
			target.expect(`CALL append(2); SELECT hex(s) FROM t ORDER BY id; SELECT n, same FROM a ORDER BY n;
SELECT id FROM log PARTITION (low) ORDER BY id;
SELECT status FROM information_schema.events WHERE event_schema = DATABASE();
SELECT routine_name FROM information_schema.routines WHERE routine_schema = DATABASE() ORDER BY 1`,
				"6F6C64, C3A962, 2 0, 4 0, 1, 2, DISABLED, append, twice")
			if from == "mariadb" {
				target.expect("INSERT INTO invoices VALUES (); SELECT max(n) FROM invoices", "3")
				target.expect("INSERT INTO notes (doc) VALUES ('[1]'); SELECT json_array(doc), hex(mark) FROM notes", "[[1]] F09F918D3F")
				source.expect("SELECT nextval(numbers)", "3")
			}
		})
	}
}

func TestSQLiteObjectsAreCopied(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "sqlite", `PRAGMA user_version = 42; PRAGMA application_id = -7;
CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT); CREATE TABLE log (id INTEGER PRIMARY KEY); CREATE TABLE skipped (id INT);
INSERT INTO t VALUES (1, 'old');
CREATE TABLE loose (k TEXT PRIMARY KEY, v ANY, n INT) STRICT; INSERT INTO loose (rowid, k, v) VALUES (5, 'a', '007');
CREATE VIEW numbered AS SELECT l.rowid FROM loose l; CREATE VIEW keyed AS SELECT t.rowid FROM t, loose;
CREATE TRIGGER counted AFTER UPDATE OF v ON loose BEGIN UPDATE loose SET n = n + 1 WHERE rowid = NEW.rowid; END;
CREATE VIEW a (n) AS SELECT id FROM z; CREATE VIEW z AS SELECT * FROM main.t;
CREATE TRIGGER put INSTEAD OF INSERT ON a BEGIN INSERT INTO t (id) VALUES (NEW.n); END;
CREATE TRIGGER added AFTER INSERT ON t BEGIN INSERT INTO log VALUES (NULL); END;
CREATE TRIGGER changed AFTER UPDATE ON t BEGIN INSERT INTO log VALUES (NULL); END;
CREATE TRIGGER removed AFTER DELETE ON t BEGIN INSERT INTO skipped VALUES (1); END`)
	target := newDatabase(t, "sqlite", "")
	args := []string{"copy", source.url, target.url, "--exclude", "skipped", "--all-objects"}
	contains(t, seikan(t, t.TempDir(), 0, args...), "trigger removed: table skipped is not copied",
		"view numbered uses the row IDs of table loose", " tables, 2 differences")
	target.expect("SELECT quote(v) FROM loose", "'007'")
	target.refuses("INSERT INTO loose (k, n) VALUES ('b', 'x')", "cannot store text")
	seikan(t, t.TempDir(), 0, args...)
	target.expect(`PRAGMA user_version; PRAGMA application_id; SELECT count(*) FROM log;
INSERT INTO a VALUES (2); DELETE FROM t WHERE id = 1; SELECT n FROM a; SELECT count(*) FROM log`, "42, -7, 0, 2, 1")
}

// viewsInAnyEngine has three views that mean the same in all engines, and three that do not.
const viewsInAnyEngine = `CREATE TABLE stores (id int PRIMARY KEY, name varchar(9) NOT NULL);
CREATE TABLE sales (id int PRIMARY KEY, store int, n int);
INSERT INTO stores VALUES (1, 'North'), (2, 'south'), (3, 'NORTH');
INSERT INTO sales VALUES (1, 1, 3), (2, 1, 4), (3, 2, NULL), (4, NULL, 1);
CREATE VIEW totals AS SELECT s.id, count(x.id) AS sales, coalesce(sum(x.n * 2), 0) AS total
  FROM stores s LEFT JOIN sales x ON x.store = s.id GROUP BY s.id;
CREATE VIEW busy AS SELECT s.id, s.name, CASE WHEN t.total > 5 THEN 'yes' ELSE 'no' END AS good
  FROM totals t JOIN stores s ON s.id = t.id WHERE t.sales IN (1, 2);
CREATE VIEW open_sales AS SELECT * FROM sales WHERE n IS NULL OR NOT (n BETWEEN 2 AND 9);
CREATE VIEW halves AS SELECT n / 2 AS half FROM sales;
CREATE VIEW smallest AS SELECT id FROM sales ORDER BY n LIMIT 1;
CREATE VIEW northern AS SELECT id FROM stores WHERE name LIKE 'n%'`

func TestPortableViewsAreTranslated(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for from, to := range map[string]string{"mysql": "postgres", "mariadb": "sqlite", "postgres": "mariadb", "sqlite": "mysql"} {
		t.Run(from, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, from, viewsInAnyEngine)
			target := newDatabase(t, to, "")
			_, report, _ := strings.Cut(seikan(t, t.TempDir(), 0, "copy", source.url, target.url), "\nReport: ")
			contains(t, report, "view halves: it cannot be translated", "/ 2", "view smallest", "view northern",
				" tables, 3 differences")
			const rows = "SELECT * FROM totals ORDER BY id; SELECT * FROM busy ORDER BY id; SELECT id FROM open_sales ORDER BY id"
			const want = "1 2 14, 2 1 0, 3 0 0, 1 North yes, 2 south no, 3, 4"
			source.expect(rows, want)
			target.expect(rows, want)
		})
	}
}
