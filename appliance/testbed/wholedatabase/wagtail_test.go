//go:build cdc

package wholedatabase

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/report"
)

// site is a project of Wagtail, a Django application, as its own command creates it.
type site struct {
	t       *testing.T
	dir     string
	release int // of testdata/wagtail/models.py
}

func newSite(t *testing.T) *site {
	s := &site{t: t, dir: t.TempDir(), release: 1}
	create := parts.Command("wagtail", "python", "-m", "wagtail.bin.wagtail", "start", "cms", s.dir)
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, folder := range map[string]string{"local.py": "cms/settings", "models.py": "home", "steps.py": "."} {
		text := read(t, filepath.Join("testdata", "wagtail", name))
		if err := os.WriteFile(filepath.Join(s.dir, folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// start runs steps of testdata/wagtail/steps.py on a database. finish waits until they have succeeded, and returns their output.
func (s *site) start(db database, steps ...string) (finish func() string) {
	s.t.Helper()
	c := parts.Command("wagtail", append([]string{"python", filepath.Join(s.dir, "steps.py")}, steps...)...)
	c.Env = append(os.Environ(), "DJANGO_SETTINGS_MODULE=cms.settings.dev", "DATABASE="+db.url, fmt.Sprint("RELEASE=", s.release))
	var out, log strings.Builder
	c.Stdout, c.Stderr = &out, &log
	if err := c.Start(); err != nil {
		s.t.Fatal(err)
	}
	result := sync.OnceValue(c.Wait)
	s.t.Cleanup(func() {
		_ = c.Process.Kill() // it has usually ended
		if err := result(); err != nil {
			s.t.Errorf("%q: %v:\n%s", steps, err, log.String()[max(0, log.Len()-4000):])
		}
	})
	return func() string {
		if result() != nil {
			s.t.FailNow()
		}
		return out.String()
	}
}

func (s *site) run(db database, steps ...string) string {
	s.t.Helper()
	return s.start(db, steps...)()
}

// move follows the source while it runs steps, kills the copy as soon as a migration is applied, and cuts over. It
// returns what the source dumps at the end, and the differences that the cutover reports.
func (s *site) move(source database, args []string, migration string, steps ...string) (string, []report.Difference) {
	t, state := s.t, s.t.TempDir()
	output := filepath.Join(t.TempDir(), "output")
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(read(t, output))
		}
	})
	killed := testbed.StartBackground(t, state, output, args...)
	follows := func(c *testbed.Background, times int) {
		wait.For(t, "the copy to follow", func() bool {
			return strings.Count(read(t, output), "Following the changes of") == times || !c.Running()
		})
		if !c.Running() {
			t.Fatal("the copy has ended")
		}
	}
	follows(killed, 1)
	finish := s.start(source, append(steps, "dump")...)
	source.arrives("SELECT count(*) FROM django_migrations WHERE name = '"+migration+"'", "1")
	follows(killed, 1)
	killed.Kill()

	resumed := testbed.StartBackground(t, state, output, args...)
	dump := finish()
	follows(resumed, 2)
	if err := resumed.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	<-resumed.Ended

	cutover := testbed.Command(t, state, append(args, "--cutover", "--verify", "-o", "json")...)
	var log strings.Builder
	cutover.Stderr = &log
	out, err := cutover.Output()
	var job struct{ Report report.Report }
	if err := errors.Join(err, json.Unmarshal(out, &job)); err != nil || len(job.Report.Tables) == 0 {
		t.Fatalf("the cutover: %v:\n%s\n%s", err, &log, out)
	}
	return dump, job.Report.Differences
}

// droppedTables matches the tables that Wagtail's migrations drop. The last two exist so briefly that a copy may not see them.
var droppedTables = regexp.MustCompile(`\bwagtail(search_(editorspick|query|querydailyhits)|(images|docs)_uploaded[a-z]+)$`)

// dropAbandoned checks that all differences are about dropped tables, and follows their remedy.
func dropAbandoned(target database, differences []report.Difference) {
	target.t.Helper()
	for _, d := range differences {
		table, isExtra := strings.CutPrefix(d.Cause, "only the target has table ")
		switch {
		case isExtra && droppedTables.MatchString(table):
			target.run("DROP TABLE " + table)
		case !droppedTables.MatchString(d.Table):
			target.t.Errorf("the cutover reports %+v", d)
		}
	}
	target.run("DROP TABLE IF EXISTS seikan_incomplete") // it still lists them
}

// check lets the application read and write the target, and migrate it once more.
func (s *site) check(target database, dump string, steps ...string) {
	s.t.Helper()
	steps = append([]string{"check --database default", "migrate --check", "dump"}, steps...)
	sameLines(s.t, s.run(target, append(steps, "edit", "browse")...), dump)
	s.release++
	s.run(target, "makemigrations --noinput home", "migrate", "edit")
}

// sameLines reports the lines that only one of two texts has.
func sameLines(t *testing.T, got, want string) {
	t.Helper()
	surplus := map[string]int{}
	for line := range strings.Lines(got) {
		surplus[line]++
	}
	for line := range strings.Lines(want) {
		surplus[line]--
	}
	for line, n := range surplus {
		if n != 0 {
			t.Errorf("%+d: %s", n, line)
		}
	}
}

// TestADjangoApplicationMoves upgrades Wagtail from version 2.16 during the copy. Its migrations create, rename and drop
// tables, convert columns and rewrite rows.
func TestADjangoApplicationMoves(t *testing.T) {
	seeds.Variation(t) // smaller tests cover each kind of migration
	t.Parallel()
	for _, kind := range []string{"postgres", "mysql"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			source, target := newDatabase(t, kind, ""), newDatabase(t, kind, "")
			s.run(source, "migrate home", "migrate wagtailcore 0066", "migrate wagtailsearch 0006")
			s.release++
			args := []string{"copy", source.url, target.url, "--follow"}
			steps := []string{"makemigrations --noinput home", "migrate", "edit", "edit"}
			dump, differences := s.move(source, args, "0070_rename_pagerevision_revision", steps...)
			dropAbandoned(target, differences)
			if kind == "postgres" {
				// PostgreSQL spells a condition with IN differently once it has parsed its own text, also in a restored dump.
				target.expectDefinitionsOf(newDatabase(t, kind, strings.Join(source.dumpLines(), "\n")))
			}
			s.check(target, dump)
		})
	}
}

// TestADjangoApplicationChangesItsEngine copies into tables that Django has created, because Django chooses their types.
func TestADjangoApplicationChangesItsEngine(t *testing.T) {
	seeds.Variation(t) // TestTablesOfAFrameworkAreComparedByWhatTheyDo has such tables
	t.Parallel()
	s := newSite(t)
	source, target := newDatabase(t, "mysql", ""), newDatabase(t, "postgres", "")
	filled := s.start(source, "migrate", "edit")
	s.release++
	s.run(target, "migrate", "create_subscribers")
	filled()
	args := []string{"copy", source.url, target.url, "--follow", "--replace", "--exclude", "wagtailsearch_indexentry"}
	dump, _ := s.move(source, args, "0003_site", "createsuperuser --noinput --username ann --email ann@example.com",
		"makemigrations --noinput --name site home", "migrate", "edit", "edit")
	s.check(target, dump, "update_index")
}
