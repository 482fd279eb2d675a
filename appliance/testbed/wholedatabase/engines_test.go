//go:build databases

package wholedatabase

import (
	"strings"
	"testing"
)

// blogInMySQL has the kinds of indexes and defaults that WordPress, MediaWiki and Sakila use.
const blogInMySQL = `CREATE TABLE users (email varchar(50) PRIMARY KEY,
  login varchar(20) COLLATE utf8mb4_bin UNIQUE) CHARSET utf8mb4;
CREATE TABLE posts (
  id int PRIMARY KEY, author varchar(50), slug varchar(200), url text, body mediumtext, tags json, votes int NOT NULL DEFAULT 0,
  title varbinary(255) NOT NULL DEFAULT '', stamp binary(3) NOT NULL DEFAULT 'a',
  raw varbinary(4) DEFAULT 0x00ff, flags bit(12) DEFAULT b'101',
  edited datetime(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3),
  KEY slug (slug(191), id), KEY body (body(100)), UNIQUE KEY url (url(5)), FULLTEXT words (slug, body),
  FOREIGN KEY (author) REFERENCES users (email)) CHARSET utf8mb4;
INSERT INTO users VALUES ('Ann@x', 'ann');
SET group_concat_max_len = 100000;
INSERT INTO posts (id, author, slug, url, tags, edited) VALUES (1, 'Ann@x', 'a', 'abcde1', '[]', '2020-01-01'),
  (2, NULL, 'b', NULL, NULL, '2020-01-01'), (3, NULL, 'c', NULL, NULL, '2020-01-01');
UPDATE posts SET edited = edited, body = (WITH RECURSIVE n (i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 500)
  SELECT GROUP_CONCAT(md5(i)) FROM n) WHERE id = 1`

func TestMySQLKeepsItsMeaningInOtherEngines(t *testing.T) {
	t.Parallel()
	for from, to := range map[string]string{"mysql": "postgres", "mariadb": "sqlite"} {
		t.Run(to, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, from, blogInMySQL)
			target := newDatabase(t, to, "")
			out := seikan(t, t.TempDir(), 0, "copy", source.url, target.url)
			contains(t, out, "an index refuses duplicates")
			if lacksWords := strings.Contains(out, "lacks index"); lacksWords != (to == "sqlite") {
				t.Errorf("only SQLite lacks an index, that for full text:\n%s", out)
			}

			source.run("UPDATE posts SET votes = 5, edited = edited WHERE id = 1")
			out = seikan(t, t.TempDir(), 0, "copy", source.url, target.url)
			if strings.Contains(out, "has triggers") {
				t.Errorf("the copy reports its own triggers:\n%s", out)
			}
			const edited = "SELECT id FROM posts WHERE edited > '2021-01-01' ORDER BY id"
			target.expect("SELECT votes FROM posts WHERE id = 1; "+edited, "5")
			target.expect(`UPDATE posts SET votes = votes; UPDATE posts SET votes = 7, edited = edited WHERE id = 1;
UPDATE posts SET votes = 7, edited = '2019-01-01' WHERE id = 2; `+edited, "")
			target.expect("BEGIN; UPDATE posts SET edited = edited; UPDATE posts SET votes = 7; COMMIT; "+edited, "3")

			target.refuses("INSERT INTO users VALUES ('ann@X', 'other')", "unique")
			target.refuses("INSERT INTO posts (id, url) VALUES (9, 'ABCDE2')", "unique")
			target.refuses("INSERT INTO posts (id, author) VALUES (9, 'nobody')", "foreign key")
			target.expect(`INSERT INTO users VALUES ('bob@x', 'ANN'); INSERT INTO posts (id, url) VALUES (9, 'abcd');
SELECT length(title), length(stamp) FROM posts WHERE id = 9; `+edited, "0 3, 3, 9")
			target.expect("SELECT id FROM posts WHERE id = 9 AND (raw, flags) = (SELECT raw, flags FROM posts WHERE id = 1)", "9")
			if to != "postgres" {
				return
			}
			const words = `to_tsvector('simple', left(coalesce(slug, '') || ' ' || coalesce(body, ''), 100000)) @@ 'b'`
			for index, condition := range map[string]string{
				"posts_slug": "slug = 'a'", "posts_body": "body = 'a'", "posts_url_lookup": "url = 'a'", "posts_words": words,
			} {
				contains(t, target.run("SET enable_seqscan = off; EXPLAIN SELECT * FROM posts WHERE "+condition), index)
			}
		})
	}
}

func TestSQLiteKeepsItsMeaningInOtherEngines(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "sqlite", `CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT COLLATE NOCASE UNIQUE, b TEXT,
  made DATETIME NOT NULL DEFAULT (strftime('%Y-%m-%d %H:%M:%f', 'now')), seconds INTEGER NOT NULL DEFAULT (strftime('%s', 'now')),
  iso TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now')), raw BLOB NOT NULL DEFAULT x'00ff');
CREATE UNIQUE INDEX by_b ON t (b COLLATE NOCASE);
INSERT INTO t (id, a, b) VALUES (1, 'Ann', 'Bob'), (2, 'É', NULL), (3, 'é', NULL)`)
	const insert = "INSERT INTO t (id) VALUES (4); SELECT length(iso), length(raw) FROM t WHERE id = 4 AND "
	postgres := newDatabase(t, "postgres", "")
	seikan(t, t.TempDir(), 0, "copy", source.url, postgres.url)
	postgres.expect("SET TIME ZONE 'Asia/Tokyo'; "+insert+
		"floor(extract(epoch FROM made)) = seconds AND iso::timestamptz = made AT TIME ZONE 'UTC'", "24 2")
	postgres.refuses("INSERT INTO t (id, a) VALUES (5, 'ANN')", "t_a_ci")
	postgres.refuses("INSERT INTO t (id, b) VALUES (5, 'BOB')", "t_by_b_ci")

	mysql := newDatabase(t, "mysql", "")
	seikan(t, t.TempDir(), 0, "copy", source.url, mysql.url)
	mysql.expect("SET time_zone = '+09:00'; "+insert+
		"TIMESTAMPDIFF(SECOND, '1970-01-01', made) = seconds AND STR_TO_DATE(iso, '%Y-%m-%dT%H:%i:%S.%fZ') = made", "24 2")
}

func TestUniqueColumnsIgnoreCaseInMySQLAsInMariaDB(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", `CREATE TABLE t (id int PRIMARY KEY, email varchar(20) COLLATE utf8mb4_uca1400_ai_ci UNIQUE,
  rare varchar(20) COLLATE utf8mb4_uca1400_turkish_as_ci UNIQUE, siam varchar(20) COLLATE utf8mb4_thai_520_w2 UNIQUE,
  plain varchar(20) COLLATE utf8mb4_uca1400_ai_cs UNIQUE); INSERT INTO t VALUES (1, 'Ann', 'a', 'a', 'a')`)
	target := newDatabase(t, "mysql", "")
	job := jobFile(t, `env { }
source { Jdbc { url = "jdbc:`+source.url+`", table_path = t } }
sink { Jdbc { url = "jdbc:`+target.url+`", generate_sink_sql = true, create_constraints = true, table = t } }`)
	contains(t, seikan(t, t.TempDir(), 0, "run", job), "the source ignores case in this unique column", "rare", "siam",
		"the source ignores accents in this unique column")
	target.expect("INSERT IGNORE INTO t VALUES (2, 'ANN', 'b', 'b', 'b'); SELECT sum(id) FROM t WHERE email = 'ann'", "1")
	seikan(t, t.TempDir(), 0, "verify", job, "--schema")

	target.run("ALTER TABLE t MODIFY email varchar(20) COLLATE utf8mb4_0900_bin") // as 0.3.0 created it
	contains(t, seikan(t, t.TempDir(), 1, "verify", job, "--schema"), "COLLATE utf8mb4_unicode_520_ci")
}
