//go:build databases

package source

import (
	"cmp"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

// wantContents checks the Content of each column of a source, with "-" for none.
func wantContents(t *testing.T, db, options, want string) {
	t.Helper()
	var got []string
	for _, c := range mustSource(t, db, options).Tables()[0].Columns {
		got = append(got, cmp.Or(string(c.Content), "-"))
	}
	if strings.Join(got, " ") != want {
		t.Errorf("%s: got %q, want %q", options, got, want)
	}
}

func TestPostgresDeclaresUUIDsAndJSON(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE DOMAIN document AS jsonb",
		"CREATE TABLE t (a uuid, b json, c jsonb, d document, e uuid[], f jsonb[], g text, h document[])")
	const want = "uuid json json json uuid json - -" // an array of a domain is read as one text
	wantContents(t, db, "table_path = t", want)
	wantContents(t, db, `query = "select * from t"`, want)
	wantContents(t, db, `query = "select c::text, g::jsonb from t"`, "- json")
}

func TestMySQLDeclaresJSON(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (`a``b` json NOT NULL COMMENT 'x', c longtext COLLATE utf8mb4_bin, d char(36))")
		wantContents(t, db, "table_path = t", "json - -")
		wantContents(t, db, `query = "select * from t"`, "json - -")
	})
	wantContents(t, jdbctest.MySQLDB(t, "mariadb", "CREATE TABLE t (id uuid)"), "table_path = t", "uuid")
	wantContents(t, jdbctest.MySQLDB(t, "mysql"), `query = "select JSON_ARRAY(1) AS a"`, "json")
}

func TestSQLiteDeclaresNoContent(t *testing.T) {
	t.Parallel()
	wantContents(t, jdbctest.SQLiteFile(t, "CREATE TABLE t (a uuid, b json)"), "table_path = t", "- -")
}
