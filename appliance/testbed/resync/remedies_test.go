//go:build cdc

package resync

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/foundation/advice"
)

// remedy is a problem with table t, and what a user does after reading the advice.
type remedy struct {
	source, target string // statements that prepare the databases
	csv            string // a file that is the source instead
	whole          bool   // the copy names databases instead of tables
	streams        bool
	flags          string // of the copy
	// The parts of the job file.
	env, options, transforms, sink string

	// usual is the front end that is always tested, by default the copy. The others are variations.
	usual advice.Front
	// onlyCopy says why no job file can have the problem.
	onlyCopy string
	// follow begins after the first run, or after the start of a job that streams.
	follow func(u *user)
	want   string // the rows of t in the target
}

const (
	keyedTable   = "CREATE TABLE t (id int PRIMARY KEY, v text);"
	keylessTable = "CREATE TABLE t (id int, v text);"
	twoRows      = "INSERT INTO t VALUES (1, 'a'), (2, 'b');"
	ownTables    = "only a copy chooses tables and their cursors for the user"
)

var remedies = map[advice.Verb]remedy{
	advice.SetOption: {
		source: "CREATE TABLE t (id int, v numeric(5,2)); INSERT INTO t VALUES (1, 1.26)",
		target: "CREATE TABLE t (id int, v numeric(5,1))",
		sink:   "rounding = REJECT",
		follow: func(u *user) { u.runWith(u.reads(`use (--set \S+) for the target`, `set (\S+ = \S+) in the sink`)) },
		want:   "1 1.3",
	},
	advice.SetType: {
		usual:   advice.Local,
		csv:     "id,v\n1,2024-01-02 03:04:05+02:00\n",
		target:  "CREATE TABLE t (id int, v timestamptz)",
		flags:   "--type v=timestamp",
		options: "schema { fields { id = int, v = timestamp } }",
		follow: func(u *user) {
			if u.front == advice.Copy { // it advises a type only for a new table
				u.to.run("DROP TABLE t")
				u.provoke()
			}
			advised := u.reads(`use (--type [\w=]+)`, `declare the column as (\w+)`)
			u.flags = advised
			u.options = "schema { fields { id = int, v = " + advised + " } }"
			u.run()
			u.to.run("ALTER TABLE t ALTER v TYPE timestamp USING v AT TIME ZONE 'UTC'") // whatever the server's zone is
		},
		want: "1 2024-01-02 01:04:05",
	},
	advice.Widen: {
		source: "CREATE TABLE t (id int, v bigint); INSERT INTO t VALUES (1, 5000000000)",
		target: "CREATE TABLE t (id int, v int)",
		follow: func(u *user) {
			advised := u.reads(`column (\w+): .*give the column a wider type`)
			if u.front == advice.Copy { // it has two remedies
				flag := u.reads(`use (--type \S+) for a new table`)
				defer func() {
					u.has("1 5000000000")
					u.to.run("DROP TABLE t")
					u.runWith(flag)
				}()
			}
			u.to.run("ALTER TABLE t ALTER " + advised + " TYPE bigint")
			u.run()
		},
		want: "1 5000000000",
	},
	advice.Evolve: {
		usual:  advice.Local,
		source: keyedTable + twoRows,
		target: "CREATE TABLE t (id int PRIMARY KEY)",
		follow: func(u *user) { u.runWith(u.reads(`To add it, use (--\w+)`, `To add it, set (\w+ = \w+)`)) },
		want:   "1 a, 2 b",
	},
	advice.ChooseKey: {
		usual:  advice.Cluster,
		source: keylessTable + twoRows,
		target: keyedTable + "INSERT INTO t VALUES (1, 'old')",
		flags:  "--key v",
		sink:   "primary_keys = [v]",
		follow: func(u *user) {
			advised := u.reads(`name another with (--\w+)`, `name another in (\w+)`)
			u.flags = advised + " id"
			u.sink = advised + " = [id]"
			u.run()
		},
		want: "1 a, 2 b",
	},
	advice.ChooseCursor: {
		source:   keylessTable + twoRows + "CREATE TABLE other (id int PRIMARY KEY)",
		whole:    true,
		flags:    "--incremental other.id",
		onlyCopy: ownTables,
		follow: func(u *user) {
			u.runWith(u.reads(`name a column with (--\w+)`) + " t.id")
			u.from.run("INSERT INTO t VALUES (3, 'c')")
			u.run()
		},
		want: "1 a, 2 b, 3 c",
	},
	advice.Exclude: {
		source:   keyedTable + twoRows + "CREATE TABLE other (n int)",
		whole:    true,
		flags:    "--incremental t.id",
		onlyCopy: ownTables,
		follow: func(u *user) {
			u.runWith(u.reads(`skip the table with (--\w+)`) + " " + u.reads(`table (\S+) has no cursor`))
		},
		want: "1 a, 2 b",
	},
	advice.Replace: {
		source: keylessTable + twoRows,
		target: keylessTable + "INSERT INTO t VALUES (1, 'old')",
		whole:  true,
		sink:   "data_save_mode = UPSERT_DATA",
		follow: func(u *user) {
			u.runWith(u.reads(`choose another target, or use (--\w+)`, `you can also .* (\w+ = \w+)`))
		},
		want: "1 a, 2 b",
	},
	advice.Forget: {
		usual:   advice.Cluster,
		source:  "CREATE TABLE t (id int, n int); INSERT INTO t VALUES (1, 5), (2, 6)",
		flags:   "--incremental n",
		options: "incremental_column = n",
		follow: func(u *user) {
			u.flags = "--incremental id"
			u.options = "incremental_column = id"
			u.provoke()
			command := u.reads(`empty the targets of the job and run (seikan .*), so that`)
			u.to.run("DELETE FROM t")
			u.enters(command, 0, "")
			u.run()
		},
		want: "1 5, 2 6",
	},
	advice.ViewRejected: {
		usual:  advice.Cluster,
		source: keyedTable + twoRows,
		target: keyedTable + "ALTER TABLE t ADD CONSTRAINT picky CHECK (v <> 'b')",
		flags:  "--set dirty.max-count=1",
		env:    "dirty.max-count = 1",
		follow: func(u *user) {
			command := u.reads(`list the rows with (seikan [^;]+); correct the cause, and retry them`)
			u.enters(command, 0, "picky")
			u.to.run("ALTER TABLE t DROP CONSTRAINT picky")
			command += " --retry"
			if u.front != advice.Cluster {
				u.enters(command, 1, "passwords")
				command += " " + u.reads(`give the job file .*\((--\w+)\)`) + " " + u.requestedFile()
			}
			u.enters(command, 0, "1 row retried")
		},
		want: "1 a, 2 b",
	},
	advice.Verify: {
		usual:  advice.Cluster,
		source: keyedTable + twoRows,
		target: keyedTable + `CREATE FUNCTION spoil() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN new.v = 'spoiled'; RETURN new; END$$;
CREATE TRIGGER spoil BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION spoil()`,
		whole: true,
		sink:  "triggers = SUPPRESS_SHARED",
		follow: func(u *user) {
			command := u.reads(`check the result with (seikan [\w -]+)`)
			if u.front != advice.Cluster {
				u.try(command)
				command = strings.Replace(command, u.reads(`passwords of job (\d+) are not stored`), u.requestedFile(), 1)
			}
			u.enters(command, 1, "spoiled")
			u.to.run("DROP TRIGGER spoil ON t")
			u.enters(command+" --repair --yes", 0, "")
		},
		want: "1 a, 2 b",
	},
	advice.ReviewSchema: {
		usual:  advice.Local,
		source: keyedTable + twoRows,
		flags:  "--key id --set schema-changes=ask",
		env:    "schema-changes = ask",
		follow: func(u *user) {
			u.from.run("ALTER TABLE t ADD level int DEFAULT 7")
			u.provoke()
			command := u.reads(`review the change with (seikan [^,]+), and approve it`)
			u.enters(command, 0, "level")
			u.enters(command+" "+u.reads(`Add (--\w+) to alter the targets`), 0, "approved")
			u.run()
		},
		want: "1 a 7, 2 b 7",
	},
	advice.Resync: {
		usual:   advice.Cluster,
		source:  keyedTable + twoRows + "CREATE TABLE other (id int PRIMARY KEY)",
		target:  keyedTable + "ALTER TABLE t ADD CONSTRAINT picky CHECK (v <> 'c')",
		whole:   true,
		streams: true,
		follow: func(u *user) {
			u.has("1 a, 2 b")
			u.from.run("INSERT INTO t VALUES (3, 'c'); DELETE FROM t WHERE id = 1")
			command := u.awaits(`copy the table again with (seikan [\w .-]+)`)
			u.to.run("ALTER TABLE t DROP CONSTRAINT picky")
			u.enters(command, 1, "no terminal for confirmation")
			u.enters(command+" "+u.reads(`add (--\w+) to delete these rows`), 0, "requested")
		},
		want: "2 b, 3 c",
	},
	advice.StartOver: {
		source:     keyedTable + twoRows + "ALTER TABLE t ADD w text DEFAULT 'secret'; CREATE TABLE other (LIKE t INCLUDING ALL)",
		whole:      true,
		streams:    true,
		flags:      "--mask w=null",
		transforms: `Mask { columns { w = "null" } }`,
		follow: func(u *user) {
			u.has("1 a NULL, 2 b NULL")
			u.from.run(`BEGIN; ALTER TABLE t RENAME v TO x; ALTER TABLE t RENAME w TO v; ALTER TABLE t RENAME x TO w;
INSERT INTO t VALUES (3, 'c', 'secret'); COMMIT`)
			const first = "delete the rows of the table from the target, and "
			flag := u.awaits(first+`run the copy again with (--\w+)`,
				first+`(run the job again from the start)`, first+`(submit the job again)`)
			u.stop()
			u.to.run("DELETE FROM t")
			u.flags = "--mask v=null " + flag
			u.transforms = `Mask { columns { v = "null" } }`
			u.start()
		},
		want: "1 NULL a, 2 NULL b, 3 NULL c",
	},
}

func TestFollowingTheAdviceGivesTheRightData(t *testing.T) {
	t.Parallel()
	for name, front := range map[string]advice.Front{"copy": advice.Copy, "file": advice.Local, "cluster": advice.Cluster} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shared := user{front: front, from: newDatabase(t, "postgres", ""), to: newDatabase(t, "postgres", "")}
			if front == advice.Cluster {
				shared.node = testbed.StartCluster(t, 1, testbed.Options{Programs: []string{testbed.Seikan(t)}}).Nodes[0]
			}
			for verb, r := range remedies {
				if r.onlyCopy != "" && front != advice.Copy {
					continue
				}
				t.Run(string(verb), func(t *testing.T) {
					if front != cmp.Or(r.usual, advice.Copy) {
						seeds.Variation(t)
					}
					u := shared.facing(t, verb, r)
					r.follow(u)
					u.has(r.want)
				})
			}
		})
	}
}

func TestEveryKindOfRemedyIsFollowed(t *testing.T) {
	t.Parallel()
	search := exec.Command("grep", "-rlE", "--include=*.go", "--exclude=*_test.go", "--exclude-dir=node_modules",
		`^package advice$|advice\.Verb\b`, "appliance", "db", "engine", "storage", "web")
	search.Dir = "../../.."
	paths, err := search.Output()
	if err != nil {
		t.Fatal(err)
	}
	declaration := regexp.MustCompile(`\bVerb(?: += |\()"(\w+)"`)
	declared := 0
	for path := range strings.FieldsSeq(string(paths)) {
		text, err := os.ReadFile(filepath.Join(search.Dir, path))
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range declaration.FindAllSubmatch(text, -1) {
			declared++
			if _, ok := remedies[advice.Verb(match[1])]; !ok {
				t.Errorf("%s declares the verb %s, which has no case in remedies", path, match[1])
			}
		}
	}
	if declared != len(remedies) {
		t.Errorf("%d verbs are declared, and remedies has %d", declared, len(remedies))
	}
}
