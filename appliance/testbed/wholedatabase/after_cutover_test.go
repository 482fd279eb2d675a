//go:build cdc

package wholedatabase

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
)

// Each command has a state directory of its own, as on another machine.
func TestP15TheTargetRemembersItsCutover(t *testing.T) {
	t.Parallel()
	for from, to := range map[string]string{"postgres": "mariadb", "mariadb": "sqlite", "mysql": "postgres"} {
		t.Run(from, func(t *testing.T) {
			if from != "mysql" {
				seeds.Variation(t)
			}
			t.Parallel()
			source, target := oneUser(t, from), newDatabase(t, to, "")
			targetURL, _, _ := strings.Cut(target.url, "?")
			otherAddress, _ := jdbctest.CountRoundTrips(t, source.url)
			copyTo := func(code int, from, table string, flags ...string) string {
				t.Helper()
				return seikan(t, t.TempDir(), code, append([]string{"copy", from + table, targetURL + table}, flags...)...)
			}
			copyTo(0, source.url, "", "--follow", "--cutover")
			target.run("INSERT INTO users VALUES (2)")

			contains(t, copyTo(0, source.url, "", "--follow", "--cutover", "--replace"), "was cut over")
			contains(t, copyTo(1, otherAddress, "", "--follow", "--replace", "--yes"), "was cut over", "--restart")
			contains(t, copyTo(1, source.url, "", "--replace"), "was cut over")
			contains(t, copyTo(1, source.url, "/users", "--replace"), "was cut over")
			copyTo(0, newDatabase(t, from, usersTable+"INSERT INTO users VALUES (3)").url, "") // the table may get other data
			target.expect(userIDs, "1, 2, 3")

			copyTo(0, source.url, "/users", "--replace", "--restart")
			target.expect(userIDs, "1")
			copyTo(0, source.url, "", "--follow", "--cutover")
			copyTo(1, source.url, "")
			target.run("DELETE FROM users")
			copyTo(0, source.url, "")
			copyTo(0, source.url, "")
			target.expect(userIDs, "1")
		})
	}
}

func TestP15ACutoverHoldsHoweverTheCopyIsSpelled(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	role := fmt.Sprint("colleague_", os.Getpid())
	server := newDatabase(t, "postgres", fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD '%[1]s'", role))
	t.Cleanup(func() { server.run("DROP ROLE " + role) })
	source := newDatabase(t, "postgres", "CREATE SCHEMA s; CREATE TABLE s.t (id int PRIMARY KEY, n int); INSERT INTO s.t VALUES (1, 1)")
	target := newDatabase(t, "postgres", "")
	seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--follow", "--cutover")
	target.run(fmt.Sprintf("UPDATE s.t SET n = 2; GRANT ALL ON SCHEMA s TO %s; GRANT ALL ON s.t TO %[1]s; ALTER TABLE s.t RENAME n TO m", role))
	contains(t, seikan(t, t.TempDir(), 1, "copy", source.url+"/s.t", target.url+"/s.t", "--restart"), "no column n") // it releases nothing
	target.run("ALTER TABLE s.t RENAME m TO n")

	_, address, _ := strings.Cut(target.url, "@")
	for _, to := range []string{target.url + "/t?currentSchema=s", fmt.Sprintf("postgresql://%s:%[1]s@%s/s.t", role, address)} {
		contains(t, seikan(t, t.TempDir(), 1, "copy", source.url+"/s.t", to), "was cut over")
	}
	withQueries := jobFile(t, fmt.Sprintf(`source { Jdbc { url = "jdbc:%s", query = "SELECT * FROM s.t" } }
sink { Jdbc { url = "jdbc:%s", query = "UPDATE s.t SET n = :n WHERE id = :id" } }`, source.url, target.url))
	contains(t, seikan(t, t.TempDir(), 1, "run", withQueries), "was cut over")
	name := filepath.Base(source.url)
	server.run(fmt.Sprintf("ALTER DATABASE %s RENAME TO %[1]s_old", name))
	defer server.run(fmt.Sprintf("ALTER DATABASE %s_old RENAME TO %[1]s", name))
	contains(t, seikan(t, t.TempDir(), 1, "copy", source.url+"_old", target.url), "was cut over")
	target.expect("SELECT n FROM s.t", "2")
}

func TestACutoverWithoutThePrivilegeForItsRecordIsKnownLocally(t *testing.T) {
	t.Parallel()
	role := fmt.Sprint("unrecorded_", os.Getpid())
	server := newDatabase(t, "postgres", fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD '%[1]s'", role))
	t.Cleanup(func() { server.run("DROP ROLE " + role) })
	target := newDatabase(t, "postgres", usersTable+"GRANT ALL ON users TO "+role)
	_, address, _ := strings.Cut(target.url, "@")
	args := []string{oneUser(t, "mariadb").url, fmt.Sprintf("postgresql://%s:%[1]s@%s", role, address), "--follow", "--set", "mirror=false"}
	state := t.TempDir()
	contains(t, seikan(t, state, 0, append([]string{"copy", "--cutover"}, args...)...), "cannot be recorded in the target")
	target.run("UPDATE users SET id = 2")
	contains(t, seikan(t, state, 1, append([]string{"copy", "--replace"}, args...)...), "was cut over")
	contains(t, seikan(t, state, 1, "run", printedJob(t, "", args...)), "was cut over")
	target.expect(userIDs, "2")
}

// The first copy outlasts several checkpoints, and a table outside the job may refer to a row that the source has too.
func TestAMirrorReplacesLinkedTables(t *testing.T) {
	t.Parallel()
	for name, outside := range map[string]string{"emptied": "", "referred_to": "1"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, "postgres", usersTable+notesTable+
				"INSERT INTO users SELECT generate_series(1, 200); INSERT INTO notes SELECT id, 201 - id FROM users")
			target := newDatabase(t, "postgres", usersTable+notesTable+`CREATE TABLE own (id int REFERENCES users ON DELETE CASCADE);
				INSERT INTO users VALUES (1), (900); INSERT INTO notes VALUES (900, 900); INSERT INTO own SELECT unnest('{`+outside+`}'::int[])`)
			seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--follow", "--replace", "--cutover",
				"--set", quickCheckpoints, "--set", "read_limit.rows_per_second=100")
			target.expect("SELECT count(*), max(id) FROM users; SELECT count(*), max(id) FROM notes", "200 200, 200 200")
			target.expect("TABLE own", outside)
			target.expectNoLeftovers()
		})
	}
}
