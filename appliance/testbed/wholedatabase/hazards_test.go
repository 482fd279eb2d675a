//go:build cdc

package wholedatabase

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/manage/savedjob"
	"seikan/engine/runtime/hazard"
)

// situation is a copy that meets a hazard.
type situation struct {
	args   []string // of seikan copy
	data   database
	query  string // for the rows that are at stake
	before string // its result until the copy runs
	after  string // its result once the copy has run; "" if the copy is refused
	says   string

	refusesCopy bool // only job files run
}

const (
	usersTable = "CREATE TABLE users (id int PRIMARY KEY);"
	userIDs    = "SELECT id FROM users ORDER BY id"
	notesTable = "CREATE TABLE notes (id int PRIMARY KEY, user_id int, FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE);"
)

func oneUser(t *testing.T, kind string) database {
	return newDatabase(t, kind, usersTable+"INSERT INTO users VALUES (1)")
}

// situations has one for each kind of hazard.
var situations = map[hazard.Kind]func(t *testing.T) situation{
	hazard.SameTable: func(t *testing.T) situation {
		d := oneUser(t, "mariadb")
		otherAddress, _ := jdbctest.CountRoundTrips(t, d.url)
		return situation{args: []string{d.url, otherAddress, "--follow", "--replace"}, data: d, query: userIDs, before: "1",
			says: "would overwrite what it reads"}
	},
	hazard.CutOver: func(t *testing.T) situation {
		source, target := oneUser(t, "mariadb"), newDatabase(t, "postgres", "")
		seikan(t, t.TempDir(), 0, "copy", source.url, target.url, "--follow", "--cutover")
		target.run("INSERT INTO users VALUES (2)")
		return situation{args: []string{source.url, target.url, "--follow", "--replace"}, data: target, query: userIDs, before: "1, 2",
			says: "was cut over"}
	},
	hazard.NameClash: func(t *testing.T) situation {
		source, target := newDatabase(t, "mariadb", "CREATE TABLE Users (id int PRIMARY KEY)"), oneUser(t, "postgres")
		return situation{args: []string{source.url, target.url, "--replace"}, data: target,
			query: `SELECT id, to_regclass('"Users"') IS NULL FROM users`, before: "1 t", says: "no table Users, and its table users already has rows"}
	},
	hazard.OutsideRows: func(t *testing.T) situation {
		target := newDatabase(t, "mariadb", usersTable+notesTable+"INSERT INTO users VALUES (2); INSERT INTO notes VALUES (7, 2)")
		return situation{args: []string{oneUser(t, "mariadb").url, target.url, "--follow"}, data: target, query: "SELECT id FROM notes", before: "7",
			says: "rows of tables outside the copy refer"}
	},
	hazard.UnfitTables: func(t *testing.T) situation {
		source, target := newDatabase(t, "mariadb", "CREATE TABLE users (id int PRIMARY KEY, added int)"), oneUser(t, "postgres")
		return situation{args: []string{source.url, target.url, "--replace"}, data: target, query: userIDs, before: "1", says: "has no column added"}
	},
	hazard.OtherFiles: func(t *testing.T) situation {
		return folderWith(t, "budget.csv", "budget.csv")
	},
	hazard.ProtectedData: func(t *testing.T) situation {
		s := folderWith(t, ".git", "is protected")
		s.args = append(s.args, "--set", "replace_files=ALL")
		return s
	},
	hazard.ExistingRows: func(t *testing.T) situation {
		target := newDatabase(t, "postgres", usersTable+"INSERT INTO users VALUES (2)")
		return situation{args: []string{oneUser(t, "mariadb").url, target.url, "--follow"}, data: target, query: userIDs, before: "2", after: "1",
			says: "deletes those that the source does not have"}
	},
	hazard.LinkedTables: func(t *testing.T) situation {
		source := newDatabase(t, "mariadb", usersTable+notesTable+"INSERT INTO users VALUES (1); INSERT INTO notes VALUES (8, 1)")
		target := newDatabase(t, "mariadb", usersTable+notesTable+"INSERT INTO users VALUES (2); INSERT INTO notes VALUES (7, 2)")
		return situation{args: []string{source.url, target.url, "--follow", "--replace"}, data: target, query: userIDs + "; SELECT id FROM notes",
			before: "2, 7", after: "1, 8", says: "foreign keys link the tables"}
	},
	hazard.OtherTables: func(t *testing.T) situation {
		source := newDatabase(t, "mariadb", usersTable+notesTable+"INSERT INTO users VALUES (1)")
		target := newDatabase(t, "postgres", usersTable)
		return situation{args: []string{source.url, target.url}, data: target, query: userIDs, after: "1", says: "only the source has these tables"}
	},
	hazard.LeftRows: func(t *testing.T) situation {
		source := newDatabase(t, "mariadb", usersTable+"INSERT INTO users VALUES (1), (2)")
		target := newDatabase(t, "mariadb", "CREATE TABLE users (id int, CONSTRAINT small CHECK (id < 2))")
		args := []string{source.url + "/users", target.url + "/users", "--set", "enable_upsert=false"}
		seikan(t, t.TempDir(), 1, append([]string{"copy", "--strict", "--set", "dirty.max-count=1"}, args...)...)
		target.run("ALTER TABLE users DROP CONSTRAINT small")
		return situation{args: args, data: target, query: userIDs, before: "1", after: "1, 1, 2", says: "did not finish and has left rows",
			refusesCopy: true}
	},
}

// folderWith returns a copy that replaces a folder with somebody's file.
func folderWith(t *testing.T, file, says string) situation {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, file), []byte("id\n9\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return situation{args: []string{oneUser(t, "mariadb").url + "/users", folder + "/", "--replace", "--format", "csv"},
		data: database{t: t, client: []string{"sh"}}, query: "ls -A " + folder, before: file, says: says}
}

// TestP15EveryFrontEndMeetsEveryHazard gives each front end a state of its own, so that it knows only what the servers tell.
func TestP15EveryFrontEndMeetsEveryHazard(t *testing.T) {
	t.Parallel()
	cluster := testbed.StartCluster(t, 1, testbed.Options{Programs: []string{testbed.Seikan(t)}})
	for kind, arrange := range situations {
		cluster.Subtest(t, string(kind), func(t *testing.T) {
			if kind != hazard.SameTable && kind != hazard.ProtectedData && kind != hazard.OutsideRows {
				seeds.Variation(t)
			}
			s := arrange(t)
			s.check(t)
			for i, run := range []func(){
				func() { s.runHere(t, append([]string{"copy", "--set", quickCheckpoints}, s.args...)) },
				func() { s.runHere(t, []string{"run", s.file(t)}) },
				func() {
					s.runOn(t, cluster, func() string { return cluster.Submit(cluster.Nodes[0], read(t, s.file(t))) })
				},
				func() { s.runOn(t, cluster, func() string { return s.saveAndAct(t, cluster, savedjob.Run) }) },
			} {
				if hasRun := s.after != "" && i > 0; hasRun {
					s = arrange(t)
				}
				if i == 0 && s.refusesCopy {
					contains(t, seikan(t, t.TempDir(), 1, append([]string{"copy"}, s.args...)...), "left rows", "--yes")
					s.data.expect(s.query, s.before)
					continue
				}
				run()
				s.data.expect(s.query, cmp.Or(s.after, s.before))
			}
			if kind == hazard.CutOver {
				s.after = "1"
				s.runOn(t, cluster, func() string { return s.saveAndAct(t, cluster, savedjob.StartOver) })
			}
		})
	}
}

func TestRowsThatAFailedCopyHasLeftAreRefusedOrReported(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for name, c := range map[string]struct {
		flag, statement, want string
	}{
		"consent":         {flag: "--yes", want: "1, 1, 2"},
		"a replacement":   {flag: "--replace", want: "1, 2"},
		"an empty target": {flag: "--strict", statement: "DELETE FROM users", want: "1, 2"},
	} {
		t.Run(name, func(t *testing.T) {
			s := situations[hazard.LeftRows](t)
			if c.statement != "" {
				s.data.run(c.statement)
			}
			lacksAll(t, seikan(t, t.TempDir(), 0, append([]string{"copy", c.flag}, s.args...)...), "left rows")
			s.data.expect(s.query, c.want)
		})
	}
	s := situations[hazard.LeftRows](t)
	contains(t, seikan(t, t.TempDir(), 0, "run", s.file(t), "-o", "json"), "rows_repeated")
}

func TestRowsThatAFailedRunHasLeftAreKnownWithoutALedger(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, "postgres", "CREATE TABLE users (id int); INSERT INTO users VALUES (1), (2)")
	target := newDatabase(t, "mariadb", "CREATE TABLE users (id int, CONSTRAINT small CHECK (id < 2))")
	args := []string{source.url + "/users", target.url + "/users", "--set", "dirty.max-count=1", "--strict"}
	copies, runs := t.TempDir(), t.TempDir()
	seikan(t, copies, 1, append([]string{"copy"}, args...)...)
	contains(t, seikan(t, copies, 1, append([]string{"copy"}, args...)...), "left rows", "--yes")
	target.expect(userIDs, "1")

	job := printedJob(t, "", args...)
	lacksAll(t, seikan(t, runs, 1, "run", job, "-o", "json"), "rows_repeated")
	target.run("ALTER TABLE users DROP CONSTRAINT small")
	contains(t, seikan(t, runs, 0, "run", job, "-o", "json"), "rows_repeated", "did not finish")
}

const quickCheckpoints = "checkpoint.interval=200"

func (s situation) file(t *testing.T) string { return printedJob(t, quickCheckpoints+"\n", s.args...) }

func (s situation) check(t *testing.T) {
	t.Helper()
	code := 0
	if s.after == "" {
		code = 3
	}
	contains(t, seikan(t, t.TempDir(), code, "check", s.file(t)), s.says)
	s.data.expect(s.query, s.before)
}

func (s situation) runHere(t *testing.T, args []string) {
	t.Helper()
	output := filepath.Join(t.TempDir(), "output")
	command := testbed.StartBackground(t, t.TempDir(), output, args...)
	defer command.Kill()
	if s.after != "" {
		s.data.arrives(s.query, s.after)
	} else {
		wait.For(t, "seikan "+args[0]+" is refused", func() bool { return !command.Running() && !command.ProcessState.Success() })
	}
	contains(t, read(t, output), s.says)
}

func (s situation) runOn(t *testing.T, cluster *testbed.Cluster, start func() (jobID string)) {
	t.Helper()
	node := cluster.Nodes[0]
	id := start()
	if s.after == "" {
		contains(t, cluster.WaitStatus(id, "FAILED").ErrorMsg, s.says)
		return
	}
	s.data.arrives(s.query, s.after)
	node.WaitLogged(s.says, id)
	if !slices.Contains(s.args, "--follow") {
		cluster.WaitStatus(id, "FINISHED")
		return
	}
	if err := node.Savepoint(id); err != nil {
		t.Fatalf("stop job %s: %v", id, err)
	}
	cluster.WaitStatus(id, "SAVEPOINT_DONE")
}

func (s situation) saveAndAct(t *testing.T, cluster *testbed.Cluster, action string) (jobID string) {
	t.Helper()
	var saved savedjob.Result
	request := savedjob.Request{Text: read(t, s.file(t)), Settings: savedjob.Settings{Trigger: savedjob.Manual}, Apply: savedjob.Later}
	if err := cluster.Client().Ask(t.Context(), "saved.save", request, &saved); err != nil {
		t.Fatalf("save the job: %v", err)
	}
	if s.after == "" {
		contains(t, fmt.Sprint(saved.Findings), s.says)
	}
	var started savedjob.Job
	if err := cluster.Client().Ask(t.Context(), "saved.act", savedjob.Action{Name: saved.Name, Action: action}, &started); err != nil {
		t.Fatalf("%s the saved job: %v", action, err)
	}
	return started.JobID
}
