//go:build cdc

package cli_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestAMirrorNoticesRowsThatItsTargetHasLost(t *testing.T) {
	b := newBench(t)
	source := newPostgres(t, "drift", `CREATE TABLE lost (id int PRIMARY KEY, n int); INSERT INTO lost SELECT generate_series(1, 100);
		CREATE TABLE healed (LIKE lost INCLUDING ALL); INSERT INTO healed SELECT * FROM lost`)
	target := newPostgres(t, "drift_to", "")
	follow := []string{"copy", source.url, target.url, "--follow", "--set", "checkpoint.interval=300"}
	p := b.start(follow...)
	says := func(text string) { p.waitFor(text, func() bool { return strings.Contains(p.err.String(), text) }) }
	says("Following the changes")

	target.exec("DELETE FROM healed WHERE id = 1; DELETE FROM lost WHERE id > 10")
	source.exec("UPDATE healed SET n = 1 WHERE id = 1; UPDATE lost SET n = 1 WHERE id = 50")
	says("the table is out of sync")
	p.signal(os.Interrupt)
	p.wait()
	if rows := target.value("SELECT count(*)::text FROM lost"); rows != "11" {
		t.Errorf("the target has %s rows; nothing should be resynced unasked", rows)
	}
	b.run(append(follow, "--cutover")...).check(t, 1, nil, []string{"lost differs from the source: rows missing 89", "resync"})
}

func TestACutoverComparesValuesUnlessTheUserDeclines(t *testing.T) {
	b := newBench(t)
	source := newPostgres(t, "balance", "CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (1, 100)")
	target := newPostgres(t, "balance_to", "")
	follow := []string{"copy", source.url, target.url, "--follow"}
	p := b.start(follow...)
	p.waitFor("the first copy", func() bool { return strings.Contains(p.err.String(), "Following the changes") })
	p.signal(os.Interrupt)
	p.wait()
	target.exec("UPDATE accounts SET balance = 250")
	b.run(append(follow, "--cutover")...).check(t, 1, nil, []string{"changed 1", "--verify=false"})
	b.run(append(follow, "--cutover", "--verify=false")...).check(t, 0, nil, []string{"Counted: 1 row"})
}

func TestANewSavedMirrorIsVerifiedEachNight(t *testing.T) {
	h := newHunt(t)
	h.startNode()
	source := newPostgres(t, "nightly", "CREATE TABLE t (id int PRIMARY KEY)")
	h.file("mirror.conf", fmt.Sprintf(`env { job.name = mirror, job.mode = STREAMING, mirror = true }
		source { Postgres-CDC { %s, table-names = ["%[2]s.public.t"], slot.name = %[2]s } }
		sink { Jdbc { url = "jdbc:sqlite:%s/out.db", database = main, table = t, generate_sink_sql = true } }`,
		source.options, source.name, h.dir))
	nightly := regexp.MustCompile(`"verify": ?"\d+ [1-4] \* \* \*"`)
	save := func(args ...string) (saved string) {
		h.output(0, append([]string{"job", "save", "mirror.conf"}, args...)...)
		return h.output(0, "job", "saved", "-m", "cluster", "-o", "json")
	}
	if saved := save(); !nightly.MatchString(saved) {
		t.Errorf("a new mirror is not verified:\n%s", saved)
	}
	save("--verify", "off")
	if saved := save(); nightly.MatchString(saved) {
		t.Errorf("a new version has switched verification on again:\n%s", saved)
	}
}
