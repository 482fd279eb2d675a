//go:build databases

package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
)

func TestCopyAndLookTakeThePasswordOfPsql(t *testing.T) {
	e := parts.Env(t, "postgres", "POSTGRES_URL", "POSTGRES_JDBC_URL")
	db, err := pgx.Connect(t.Context(), e["POSTGRES_URL"])
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(t.Context())
	role := fmt.Sprintf("pgpass%d", os.Getpid())
	password := marker + `:$x"`
	if _, err := db.Exec(t.Context(), fmt.Sprintf(`CREATE ROLE %[1]s LOGIN PASSWORD '%[2]s'; CREATE SCHEMA AUTHORIZATION %[1]s;
		SET ROLE %[1]s; CREATE TABLE %[1]s.a AS SELECT 1 AS id; RESET ROLE`, role, password)); err != nil {
		t.Fatal(err)
	}
	defer db.Exec(t.Context(), fmt.Sprintf("DROP SCHEMA %[1]s CASCADE; DROP ROLE %[1]s", role))
	h := &hunt{bench: newBench(t)}
	run := func(code int, variable string, args ...string) string {
		t.Helper()
		c := h.command(args...)
		c.Env = append(c.Env, "PGPASSWORD=", "PGPASSFILE="+filepath.Join(h.dir, "none"), variable)
		r := h.finish(c)
		if r.code != code {
			t.Fatalf("%v: exit code %d, not %d\n%s%s", args, r.code, code, r.out, r.err)
		}
		h.search(fmt.Sprint(args), r.out+r.err)
		return r.out
	}
	place := func(table string) string { return e["POSTGRES_JDBC_URL"] + "/" + table + "?user=" + role }
	file := filepath.Join(t.TempDir(), "pgpass")
	if err := os.WriteFile(file, []byte("*:*:*:other:x\n*:*:*:"+role+":"+strings.ReplaceAll(password, ":", `\:`)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	inVariable, inFile := "PGPASSWORD="+password, "PGPASSFILE="+file
	run(0, inVariable, "look", place("a"), "-o", "json")
	run(0, inFile, "copy", place("a"), place("b"))
	run(0, inFile, "copy", place("a"), place("b"), "--print")
	run(2, inVariable+"${x}", "copy", place("a"), place("b"))
	printed := run(0, inVariable, "copy", place("a"), place("b"), "--print")
	if strings.Count(printed, "${env:PGPASSWORD}") != 2 {
		t.Errorf("the job file does not name the variable:\n%s", printed)
	}
	// A job file has only the passwords that it names.
	run(3, inVariable, "check", h.file("job.conf", strings.ReplaceAll(printed, "${env:PGPASSWORD}", "")))
	if err := os.Chmod(file, 0o644); err != nil {
		t.Fatal(err)
	}
	run(1, inFile, "look", place("a"))
	h.searchFiles(h.dir)
}
