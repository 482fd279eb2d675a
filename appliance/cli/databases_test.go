//go:build databases

package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
)

func TestExamplesWithPostgresRun(t *testing.T) {
	e := parts.Env(t, "postgres", "POSTGRES_URL", "POSTGRES_JDBC_URL", "POSTGRES_USER", "POSTGRES_PASSWORD")
	db, err := pgx.Connect(t.Context(), e["POSTGRES_URL"])
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(t.Context())
	schema := fmt.Sprintf("examples%d", os.Getpid())
	if _, err := db.Exec(t.Context(), "CREATE SCHEMA "+schema); err != nil {
		t.Fatal(err)
	}
	b := newBench(t)
	home := filepath.Join("..", "..", "packaging", "home", "examples")
	for _, name := range []string{"csv-to-postgres", "csv-to-postgres", "postgres-to-postgres", "postgres-to-parquet"} {
		args := []string{filepath.Join(home, "databases", name+".conf"), "-i", "data=" + filepath.Join(home, "data"), "-i", "out=" + b.dir,
			"-i", "url=" + e["POSTGRES_JDBC_URL"] + "?currentSchema=" + schema, "-i", "user=" + e["POSTGRES_USER"], "-i", "password=" + e["POSTGRES_PASSWORD"]}
		b.run(append([]string{"check", "--sample", "1"}, args...)...).check(t, 0, []string{"is valid."}, nil)
		b.run(append([]string{"run"}, args...)...).check(t, 0, []string{"end with state FINISHED"}, nil)
		b.run(append([]string{"verify"}, args...)...).check(t, 0, []string{"no differences"}, nil)
	}
	var rows, copied int
	if err := db.QueryRow(t.Context(), fmt.Sprintf("SELECT (SELECT count(*) FROM %[1]s.airports), (SELECT count(*) FROM %[1]s.airports_copy)", schema)).Scan(&rows, &copied); err != nil {
		t.Fatal(err)
	}
	if rows == 0 || rows != copied {
		t.Errorf("%d airports, and %d in the copy", rows, copied)
	}
	if files, _ := filepath.Glob(filepath.Join(b.dir, "parquet", "*.parquet")); len(files) == 0 {
		t.Error("no Parquet file")
	}
	if _, err := db.Exec(t.Context(), "DROP SCHEMA "+schema+" CASCADE"); err != nil {
		t.Fatal(err)
	}
}
