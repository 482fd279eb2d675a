//go:build cdc

package wholedatabase

import (
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestAChangedTypeKeepsTheDefaultOfTheUser(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for kind, retype := range map[string]string{
		"postgres": `ALTER TABLE t ALTER code TYPE int USING code::int, ALTER day TYPE timestamp, ALTER word TYPE int USING word::int,
			ALTER twice TYPE bigint, ALTER twice SET DEFAULT 2, ALTER plain TYPE bigint, ALTER plain SET DEFAULT 2`,
		"mariadb": "ALTER TABLE t MODIFY code int, MODIFY day datetime, MODIFY word int, MODIFY twice bigint DEFAULT 2, MODIFY plain bigint DEFAULT 2",
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, kind, `CREATE TABLE t (id int PRIMARY KEY, code varchar(5), day date, word varchar(5),
				twice int DEFAULT 1, plain int DEFAULT 1)`)
			target, state := newDatabase(t, kind, ""), t.TempDir()
			args := []string{"copy", source.url, target.url, "--follow"}
			out := follow(t, state, args, syscall.SIGINT, func() {
				target.run(`ALTER TABLE t ALTER code SET DEFAULT '7', ALTER day SET DEFAULT '2020-01-02', ALTER word SET DEFAULT 'none',
					ALTER twice SET DEFAULT 9`)
				source.run(retype + "; INSERT INTO t (id) VALUES (1)")
				target.arrives("SELECT id FROM t", "1")
			})
			contains(t, out, "does not fit the new type", "none")
			if strings.Contains(out, "2020-01-02") {
				t.Errorf("a kept default is reported:\n%s", out)
			}
			seikan(t, state, 0, append(args, "--cutover")...)
			target.expect("INSERT INTO t (id) VALUES (2); SELECT code, day, twice, plain FROM t WHERE id = 2", "7 2020-01-02 00:00:00 9 2")
		})
	}
}

func TestOnlyTheTableThatLacksAGeneratedColumnSkipsIt(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE old (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED);
		CREATE TABLE fresh (LIKE old INCLUDING ALL); INSERT INTO old VALUES (1); INSERT INTO fresh VALUES (1)`)
	target, state := newDatabase(t, "sqlite", "CREATE TABLE old (id int PRIMARY KEY)"), t.TempDir()
	args := []string{"copy", source.url, target.url, "--follow"}
	out := follow(t, state, args, syscall.SIGINT, func() {})
	contains(t, out, `generated column twice of table "public"."old"`)
	lacksAll(t, out, `of table "public"."fresh"`)

	source.run("INSERT INTO old VALUES (2); INSERT INTO fresh VALUES (2)")
	target.run("ALTER TABLE old ADD twice int") // the resumed copy keeps its choice
	seikan(t, state, 0, append(args, "--cutover")...)
	target.expect("SELECT * FROM fresh ORDER BY id; SELECT id FROM old WHERE twice IS NULL ORDER BY id", "1 2, 2 4, 1, 2")
}

func TestHarmlessDifferencesOfACreatedTableAreNotes(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE t (id serial PRIMARY KEY, seen timestamptz, token uuid);
		CREATE TABLE plain (id int PRIMARY KEY); INSERT INTO t VALUES (1, now(), gen_random_uuid())`)
	target := newDatabase(t, "mariadb", "")
	job := printedJob(t, "", source.url+"/t", target.url+"/t")
	checked := seikan(t, t.TempDir(), 0, "check", job)
	contains(t, checked, "without the defaults")
	lacksAll(t, checked, "warning")

	copied := seikan(t, t.TempDir(), 0, "copy", source.url+"/t", target.url+"/t", "--strict", "-o", "summary")
	contains(t, copied, "), without the defaults")
	lacksAll(t, copied, "warning", "instants")
	lacksAll(t, seikan(t, t.TempDir(), 0, "copy", source.url+"/plain", target.url+"/plain", "-o", "summary"), "defaults")

	reported := seikan(t, t.TempDir(), 0, "copy", source.url+"/t", target.url+"/other", "--strict", "-o", "json")
	contains(t, reported, "type_poorer", "instants are stored as datetime")
	lacksAll(t, reported, "UUIDs")
}
