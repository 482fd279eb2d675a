//go:build cdc

package wholedatabase

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/jdbc/jdbctest"
)

const ownSlots = "SELECT count(*) FROM pg_replication_slots WHERE database = current_database()"

// followed returns a source with one user, whose slots are dropped at the end.
func followed(t *testing.T, kind string) database {
	d := oneUser(t, kind)
	if kind == "postgres" {
		t.Cleanup(func() {
			d.arrives(ownSlots+" AND active", "0")
			d.run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = current_database()")
		})
	}
	return d
}

func mirrorArgs(from, to string, flags ...string) []string {
	return append([]string{"copy", from, to, "--follow", "--set", quickCheckpoints}, flags...)
}

func TestP15ACutoverStopsTheServiceThatStillFollows(t *testing.T) {
	t.Parallel()
	type variant struct {
		target, late string
		flags        []string
	}
	const change = "DELETE FROM users; INSERT INTO users VALUES (9)"
	variants := map[string]variant{
		"ledger":    {"postgres", change, nil},
		"truncate":  {"mariadb", "TRUNCATE users", nil},
		"no_ledger": {"postgres", change, []string{"--set", "sink.is_exactly_once=false"}},
		"no_mirror": {"postgres", change, []string{"--set", "mirror=false"}},
		"sqlite":    {"sqlite", change, nil},
	}
	for _, name := range seeds.Plus([]string{"ledger", "truncate", "no_ledger"}, "no_mirror", "sqlite") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := variants[name]
			source, target := followed(t, "mariadb"), newDatabase(t, v.target, "")
			args := mirrorArgs(source.url, target.url, v.flags...)
			state, output := t.TempDir(), filepath.Join(t.TempDir(), "output")
			service := testbed.StartBackground(t, state, output, args...)
			wait.For(t, "the service to follow", func() bool { return strings.Contains(read(t, output), "Following the changes of") })
			seikan(t, t.TempDir(), 0, append(args, "--cutover")...)
			target.run("INSERT INTO users VALUES (2)")
			source.run(v.late)
			wait.For(t, "the service to stop", func() bool { return !service.Running() })
			contains(t, read(t, output), "has taken over")
			seikan(t, state, 1, args...)
			target.expect(userIDs, "1, 2")
		})
	}
}

func TestP17AMirrorContinuesAtOtherAddresses(t *testing.T) {
	t.Parallel()
	source, target := followed(t, "postgres"), newDatabase(t, "postgres", "")
	state := t.TempDir()
	follow(t, state, mirrorArgs(source.url, target.url), syscall.SIGINT, func() {})
	source.run("INSERT INTO users VALUES (2)")
	from, _ := jdbctest.CountRoundTrips(t, source.url)
	to, _ := jdbctest.CountRoundTrips(t, target.url)
	contains(t, seikan(t, state, 0, mirrorArgs(from, to, "--cutover")...), "resuming job", "no known differences")
	target.expect(userIDs, "1, 2")
	source.expect(ownSlots, "0")
}

func TestP17AMirrorFromAnotherStateNamesTheOldSlot(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source, target := followed(t, "postgres"), newDatabase(t, "postgres", "")
	state := t.TempDir()
	first := mirrorArgs(source.url, target.url)
	follow(t, state, first, syscall.SIGINT, func() {})
	slot := source.run("SELECT slot_name FROM pg_replication_slots WHERE database = current_database()")
	from, _ := jdbctest.CountRoundTrips(t, source.url)
	out := follow(t, t.TempDir(), mirrorArgs(from, target.url), syscall.SIGINT, func() {})
	contains(t, out, "takes them over", "pg_drop_replication_slot('"+slot+"')")
	contains(t, seikan(t, state, 1, first...), "has taken over", "--restart")
	source.run("INSERT INTO users VALUES (2)")
	seikan(t, state, 0, append(first, "--restart", "--cutover")...)
	target.expect(userIDs, "1, 2")
}

func TestP15ANewMirrorKeepsTheRowsOfAnotherFeed(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"postgres", "mariadb"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			source, target := followed(t, kind), followed(t, kind)
			state := t.TempDir()
			follow(t, state, mirrorArgs(source.url, target.url), syscall.SIGINT, func() {})
			source.run("INSERT INTO users VALUES (2)")
			contains(t, seikan(t, t.TempDir(), 1, mirrorArgs(target.url, source.url, "--yes")...), "swap the source and the target")
			source.expect(userIDs, "1, 2")

			second := followed(t, kind)
			second.run("UPDATE users SET id = 7")
			contains(t, seikan(t, state, 1, mirrorArgs(second.url, target.url, "--yes")...), "from another source", "mirror=false")
			target.expect(userIDs, "1")
			out := follow(t, state, mirrorArgs(second.url, target.url, "--set", "mirror=false"), syscall.SIGINT, func() { target.arrives(userIDs, "1, 7") })
			contains(t, out, "may delete the rows of this job")
			follow(t, state, mirrorArgs(source.url, target.url), syscall.SIGINT, func() { target.arrives(userIDs, "1, 2, 7") })
		})
	}
}

func TestACopyExposesNothingThatItsEarlierRunWithheld(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "mariadb", `CREATE TABLE people (id int PRIMARY KEY, mail varchar(99)); CREATE TABLE pay (id int PRIMARY KEY);
		INSERT INTO people VALUES (1, 'a@example.com'); INSERT INTO pay VALUES (1)`)
	target, state := newDatabase(t, "postgres", ""), t.TempDir()
	command := func(flags ...string) []string { return mirrorArgs(source.url, target.url, flags...) }
	const mask, exclude = "--mask=people.mail=null", "--exclude=pay"
	follow(t, state, command(mask, exclude), syscall.SIGINT, func() {})
	source.run("INSERT INTO people VALUES (2, 'b@example.com')")
	for _, machine := range []string{state, t.TempDir()} {
		contains(t, seikan(t, machine, 1, command(exclude)...), "masks people.mail", "--yes")
		contains(t, seikan(t, machine, 1, command(exclude, "--restart")...), "masks people.mail")
		contains(t, seikan(t, machine, 1, command(mask, "--cutover")...), "has left out: pay", "--yes")
	}
	const exposed = "SELECT count(*), count(mail), to_regclass('pay') IS NOT NULL FROM people"
	target.expect(exposed, "1 0 f")
	seikan(t, state, 0, command(mask, "--cutover", "--yes")...)
	target.expect(exposed, "2 0 t")
}

func TestACutoverIsRepeatedOnlyIfTheTargetConfirmsIt(t *testing.T) {
	t.Parallel()
	source, target := followed(t, "mariadb"), newDatabase(t, "postgres", "")
	state := t.TempDir()
	cutover := mirrorArgs(source.url, target.url, "--cutover", "--replace")
	seikan(t, state, 0, cutover...)
	contains(t, seikan(t, state, 0, cutover...), "was cut over")
	target.run("DROP TABLE seikan_targets; UPDATE users SET id = 5")
	contains(t, seikan(t, state, 1, cutover...), "--restart")
	target.expect(userIDs, "5")
	seikan(t, state, 0, append(cutover, "--restart")...)
	target.expect(userIDs, "1")

	target.run("DROP TABLE users; CREATE TABLE users (id int PRIMARY KEY); INSERT INTO users VALUES (6)") // as an installer does
	contains(t, seikan(t, state, 1, cutover...), "--restart")
	contains(t, seikan(t, state, 1, mirrorArgs(followed(t, "mariadb").url, target.url, "--yes")...), "cut over from another source")
	target.expect(userIDs, "6")
}

func TestACutoverIsNotRepeatedAfterTheWayBack(t *testing.T) {
	t.Parallel()
	old, next := followed(t, "mariadb"), newDatabase(t, "mariadb", "")
	state := t.TempDir()
	seikan(t, state, 0, mirrorArgs(old.url, next.url, "--cutover")...)
	seikan(t, state, 0, mirrorArgs(next.url, old.url, "--cutover")...)
	contains(t, seikan(t, state, 1, mirrorArgs(old.url, next.url, "--cutover")...), "--restart")
}

func TestP16AMirrorNoticesAnOlderDumpOfItsTarget(t *testing.T) {
	t.Parallel()
	source, target := followed(t, "mariadb"), newDatabase(t, "postgres", "")
	state := t.TempDir()
	args := mirrorArgs(source.url, target.url)
	follow(t, state, args, syscall.SIGINT, func() {
		target.run("CREATE TABLE dump AS TABLE seikan_ledger")
		source.run("INSERT INTO users VALUES (2)")
		target.arrives(userIDs, "1, 2")
	})
	target.run("UPDATE users SET id = 8 WHERE id = 2; DELETE FROM seikan_ledger; INSERT INTO seikan_ledger TABLE dump; DROP TABLE dump")
	follow(t, state, args, syscall.SIGINT, func() { target.arrives(userIDs, "1, 2, 8") })
	cutover := append(args, "--cutover")
	refusal := seikan(t, state, 1, cutover...)
	contains(t, refusal, "lacks changes", "seikan jobs resync")
	seikan(t, state, 0, "jobs", "resync", regexp.MustCompile(`jobs resync (\d+)`).FindStringSubmatch(refusal)[1], "users", "--yes")
	seikan(t, state, 0, cutover...)
	target.expect(userIDs, "1, 2")
}

func TestP16AMirrorNoticesARestoreWhileItRuns(t *testing.T) {
	t.Parallel()
	source, target := followed(t, "mariadb"), newDatabase(t, "postgres", "")
	follow(t, t.TempDir(), mirrorArgs(source.url, target.url), syscall.SIGINT, func() {
		source.run("INSERT INTO users VALUES (2)")
		target.arrives(userIDs, "1, 2")
		target.run("CREATE TABLE dump AS TABLE seikan_ledger")
		source.run("INSERT INTO users VALUES (3)")
		target.arrives(userIDs, "1, 2, 3")
		target.run("DELETE FROM users WHERE id = 3; DELETE FROM seikan_ledger; INSERT INTO seikan_ledger TABLE dump")
		source.run("INSERT INTO users VALUES (4)")
		target.arrives(userIDs, "1, 2, 3, 4")
	})
}

func TestP17ARehearsalInACopyOfTheTargetLeavesTheMirrorAlone(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source, target := followed(t, "postgres"), newDatabase(t, "sqlite", "")
	state := t.TempDir()
	follow(t, state, mirrorArgs(source.url, target.url), syscall.SIGINT, func() {})
	spare := filepath.Join(t.TempDir(), "spare.db")
	target.run("VACUUM INTO '" + spare + "'")
	source.run("INSERT INTO users VALUES (2)")
	contains(t, seikan(t, state, 0, mirrorArgs(source.url, "sqlite:"+spare, "--cutover")...), "that job is not affected")

	link := filepath.Join(t.TempDir(), "link.db")
	if err := os.Symlink(target.file(), link); err != nil {
		t.Fatal(err)
	}
	contains(t, seikan(t, state, 0, mirrorArgs(source.url, "sqlite:"+link, "--cutover")...), "resuming job", "no known differences")
	target.expect(userIDs, "1, 2")
}

func TestP15AResumedMirrorDoesNotChangeItsDatabase(t *testing.T) {
	t.Parallel()
	first, second := followed(t, "mariadb"), followed(t, "mariadb")
	target := newDatabase(t, "postgres", "")
	second.run("UPDATE users SET id = 7")
	command := func(source database) []string {
		file := jobFile(t, fmt.Sprintf(`env { job.name = mirror, job.mode = STREAMING, defaults = copy }
source { MySQL-CDC { %s, table-names = ["%s.users"] } }
sink { Jdbc { %s, generate_sink_sql = true, table = users } }`,
			strings.Replace(source.jdbc(), "user =", "username =", 1), path.Base(source.url), target.jdbc()))
		return []string{"run", file, "--restore", "last"}
	}
	state := t.TempDir()
	run := testbed.StartBackground(t, state, filepath.Join(t.TempDir(), "output"), command(first)...)
	target.arrives(userIDs, "1")
	seikan(t, state, 0, "jobs", "stop", "mirror", "--savepoint")
	<-run.Ended
	contains(t, seikan(t, state, 1, command(second)...), "from another source")
	target.expect(userIDs, "1")
}
