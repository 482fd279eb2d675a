package sqlite

import (
	"path/filepath"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/replaytest"
)

func connect(t *testing.T, statements ...string) *replaytest.Session {
	url := "jdbc:sqlite:" + filepath.Join(t.TempDir(), "a.db") + "?synchronous=off"
	s := replaytest.Connect(t, nil, New(), dialect.Endpoint{URL: url, Write: true, Timeout: time.Minute})
	s.Exec(statements...)
	return s
}

func TestReplacingRowsKeepsIndexesViewsAndTriggers(t *testing.T) {
	for setup, objects := range map[string]string{
		"CREATE VIEW v AS SELECT * FROM t":                       "T; i; v",
		"CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT 1; END": "T; g; i",
	} {
		s, d := connect(t, "CREATE TABLE T (id, v, twice AS (v * 2)); CREATE UNIQUE INDEX i ON t (id); INSERT INTO t VALUES (1, 1)", setup), files{}
		table, staging := replaytest.Path("t"), replaytest.Path("t_new")
		s.Exec(s.Must(d.Like(t.Context(), s.Conn, table, staging))...)
		s.Exec("INSERT INTO t_new VALUES (2, 2), (2, 3)" + d.Upsert([]string{"id"}, []string{"v"}))
		s.Exec(s.Must(d.Replace(t.Context(), s.Conn, staging, table, nil))...)
		s.Want("2|3|6", "SELECT * FROM t")
		s.Want(objects, "SELECT name FROM sqlite_schema ORDER BY 1")
	}
}

func TestWideningKeepsRowsIndexesAndTheCounter(t *testing.T) {
	s := connect(t, "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v INT); CREATE INDEX i ON t (v)",
		"INSERT INTO t VALUES (1, 5), (9, 6); DELETE FROM t WHERE id = 9")
	s.Exec(s.Must(files{}.Widen(t.Context(), s.Conn, s.Describe("t"), "v", "TEXT"))...)
	s.Exec("INSERT INTO t (v) VALUES ('07')")
	s.Want("1|'5'; 10|'07'", "SELECT id, quote(v) FROM t INDEXED BY i ORDER BY id")
}

func TestAChangedCheckAppliesAtOnce(t *testing.T) {
	s, d := connect(t, "CREATE TABLE t (v)"), files{}
	s.Exec(d.AddConstraint(replaytest.Path("T"), dialect.Member{Kind: dialect.CheckMember, Definition: `CONSTRAINT "k" CHECK (v < 'b')`})...)
	s.Exec("INSERT OR IGNORE INTO t VALUES ('a'), ('b')")
	s.Exec(d.DropConstraint(replaytest.Path("T"), dialect.Member{Kind: dialect.CheckMember, Name: "k", Definition: "CHECK (v < 'b')"})...)
	s.Exec("INSERT OR IGNORE INTO t VALUES ('c')")
	s.Want("a; c", "SELECT * FROM t")
}
