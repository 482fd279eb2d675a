package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
	"seikan/db/views"
	"seikan/db/views/viewstest"
)

func TestSQLShowsJobsThatRanWithoutACluster(t *testing.T) {
	b := newBench(t)
	const runs = "SELECT job_name, status, sink_rows FROM job_runs"
	b.run("sql", "-c", runs).check(t, 1, nil, []string{"run a job with seikan run"})
	b.run("run", "-q", b.file("good.conf", good))
	b.run("sql", "-o", "csv", "-c", runs).check(t, 0, []string{"job_name,status,sink_rows\ndemo,FINISHED,32\n"}, nil)
	b.run("sql", "-c", "SELECT 5 AS n; .schema jobs", "-c", ".questions").check(t, 0, []string{"n\n─\n5\n", "Why did jobs fail"}, nil)
	b.run("sql", "-f", b.file("q.sql", "-- two\n"+runs+";\nSELECT\n  nam FROM jobs;\nSELECT 1")).
		check(t, 1, []string{"demo      FINISHED"}, []string{"error: no such column: nam", "\n    nam FROM jobs\n    ^\n"})
	b.run("sql", "SELECT 1").check(t, 2, nil, []string{"put statements after -c"})
	b.run("sql", "--at", "ftp://n1", "-c", "SELECT 1").check(t, 2, nil, []string{"expected the HTTP address of a node"})
}

const ctrlC = "\x03"

// TestSQLOnATerminal types into the shell as a person does.
func TestSQLOnATerminal(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	if err := os.Mkdir(b.state, 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := viewstest.Write(filepath.Join(b.state, views.File), viewstest.Small(time.Now())); err != nil {
		t.Fatal(err)
	}
	open := func() (say func(keys, want string), wait func()) {
		person, program := openTerminal(t)
		c := testbed.Command(t, b.state, "sql")
		c.Env = append(c.Env, "TERM=xterm")
		c.Stdin = program
		c.Stdout = program
		c.Stderr = program
		c.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true} // so that Ctrl-C is a signal
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		_ = program.Close()                                               // the program has its own
		late := time.AfterFunc(patience, func() { _ = c.Process.Kill() }) // then nothing more can be read
		screen, buf := "", make([]byte, 4096)
		say = func(keys, want string) {
			t.Helper()
			press := func() { _, _ = person.WriteString(keys) } // if it fails, the wanted text does not come
			press()
			if keys == ctrlC { // the shell may not have noticed that the prompt or the query has begun
				again := time.NewTicker(200 * time.Millisecond)
				seen := make(chan struct{})
				defer func() {
					again.Stop()
					close(seen)
				}()
				go func() {
					for {
						select {
						case <-again.C:
							press()
						case <-seen:
							return
						}
					}
				}()
			}
			for !strings.Contains(screen, want) {
				n, err := person.Read(buf)
				screen += steering.ReplaceAllString(string(buf[:n]), "")
				if err != nil {
					t.Fatalf("after %q there is no %q: %v\n%s", keys, want, err, screen)
				}
			}
			_, screen, _ = strings.Cut(screen, want)
		}
		return say, func() {
			if err := c.Wait(); err != nil {
				t.Error(err)
			}
			late.Stop()
		}
	}
	say, wait := open()
	say("", "History of the node on this machine")
	say("", "seikan> ")
	say("select count(*) as n\r", "...> ")
	say("from job_ru\t", "job_runs ")
	say("where status = 'FAI\r", "'> ")
	say(ctrlC, "seikan> ")                 // gives up the statement
	say("select 40 +\r", "...> ")          // a statement in two lines
	say("2 as answer;\r", "42\n1 row in ") // its result
	say("", "seikan> ")
	say("\x1b[A", "select 40 + 2 as answer;") // comes back in one
	say("\r", "42\n1 row in ")
	say("", "seikan> ")
	say("select count(*) + 1 as pasted\rfrom\tschema_info;\r", "2\n1 row in ") // the tab does not complete from
	say("", "seikan> ")
	say("with recursive n(i) as (select 1 union all select i + 1 from n) select sum(i) from n;\r", "from n;\n")
	say(ctrlC, "the query was stopped")
	say("", "seikan> ")
	say("\x04", "")
	wait()

	say, wait = open()
	say("", "seikan> ")
	say("\x12answ", "select 40 + 2 as answer;") // of the earlier session
	say("\r", "42\n1 row in ")
	say(".quit\r", "")
	wait()
	if info, err := os.Stat(filepath.Join(b.state, "sql-history")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file with statements: %v, %v", info, err)
	}
}
