//go:build cdc

package resync

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/advice"
)

// user runs the job of a remedy from one front end, and takes flags, options and commands from what the program prints.
type user struct {
	remedy
	t         *testing.T
	front     advice.Front
	node      *testbed.Node // nil without a cluster
	from, to  database
	name, dir string
	screen    string              // the output of the last command
	process   *testbed.Background // of a job that streams without a cluster
}

// facing returns a user who has prepared the databases for a remedy, and has run or started its job.
func (u user) facing(t *testing.T, verb advice.Verb, r remedy) *user {
	u.remedy = r
	u.t = t
	u.from.t = t
	u.to.t = t
	u.name = "job_" + string(verb)
	u.dir = t.TempDir()
	if r.streams { // replication slots belong to a database
		u.from = newDatabase(t, "postgres", "")
	}
	const empty = "DROP SCHEMA public CASCADE; CREATE SCHEMA public;"
	u.from.run(empty + r.source)
	u.to.run(empty + r.target)
	if !r.streams {
		u.provoke()
		return &u
	}
	u.start()
	t.Cleanup(u.stop)
	return &u
}

func (u *user) write(name, text string) string {
	path := filepath.Join(u.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		u.t.Fatal(err)
	}
	return path
}

func (u *user) copyCommand() string {
	place := func(d database) string {
		url := d.client[len(d.client)-1]
		if u.whole {
			return url
		}
		return url + "/t"
	}
	source := place(u.from)
	if u.csv != "" {
		source = u.write("t.csv", u.csv)
	}
	command := fmt.Sprintf("seikan copy %s %s %s", source, place(u.to), u.flags)
	if u.streams {
		return command + " --follow --set checkpoint.interval=200"
	}
	return command
}

func (u *user) jobFile() string {
	env := u.env
	source := "Jdbc { " + u.from.login + ", table_path = public.t"
	table := "public.t"
	switch {
	case u.csv != "":
		source = fmt.Sprintf("LocalFile { path = %q, file_format_type = csv, skip_header_row_number = 1", u.write("t.csv", u.csv))
	case u.streams:
		env = "job.mode = STREAMING, checkpoint.interval = 200, mirror = true"
		source = fmt.Sprintf(`Postgres-CDC { %s, slot.name = %s, table-names = ["%[2]s.public.t", "%[2]s.public.other"]
schema-changes.enabled = true`, u.from.login, u.from.name)
		table = "public.${table_name}"
	}
	return u.write("job.conf", fmt.Sprintf(`env { job.name = %s, job.retry.times = 0
%s }
source { %s
%s } }
transform { %s }
sink { Jdbc { %s, generate_sink_sql = true, table = %q
%s } }`, u.name, env, source, u.options, u.transforms, u.to.login, table, u.sink))
}

// requestedFile returns the job file for which the last command has asked.
func (u *user) requestedFile() string {
	if u.front != advice.Copy {
		return u.jobFile()
	}
	path := filepath.Join(u.dir, "printed.conf")
	u.enters(u.copyCommand()+" "+u.reads(`that of a copy comes from (--\w+)`)+" >"+path, 0, "")
	return path
}

// command returns the command line that runs the job.
func (u *user) command() string {
	switch {
	case u.front == advice.Copy:
		return u.copyCommand() + " -o text"
	case u.front == advice.Local:
		return "seikan run -o text " + u.jobFile()
	case u.streams:
		return "seikan job run " + u.jobFile()
	}
	return "seikan job run --wait " + u.jobFile()
}

// try gives a command line to the shell, so that the quotes in advice are tested too, and returns its exit code.
func (u *user) try(line string) int {
	u.t.Helper()
	c := testbed.Command(u.t, u.dir)
	if u.node != nil {
		c = u.node.Home.Command("seikan")
	}
	c.Args = []string{"sh", "-c", `seikan() { exec "$0" "$@"; }; ` + line, c.Path}
	c.Path = "/bin/sh"
	c.Env = append(c.Env, "PGPASSWORD="+parts.Env(u.t, "postgres", "POSTGRES_PASSWORD")["POSTGRES_PASSWORD"]) // for printed job files
	out, err := c.CombinedOutput()
	if c.ProcessState == nil {
		u.t.Fatal(err)
	}
	if string(out) != u.screen {
		u.t.Logf("$ %s\n%s", line, out)
	}
	u.screen = string(out)
	return c.ProcessState.ExitCode()
}

// enters runs a command line that must end with a code and print a text.
func (u *user) enters(line string, code int, text string) {
	u.t.Helper()
	if got := u.try(line); got != code || !strings.Contains(u.screen, text) {
		u.t.Fatalf("%s: got exit code %d, want %d and %q", line, got, code, text)
	}
}

// provoke runs the job, and leaves its error or its report on the screen.
func (u *user) provoke() {
	if u.try(u.command()) == 0 && u.node != nil {
		u.look()
	}
}

// run runs the job, which must succeed.
func (u *user) run() {
	u.t.Helper()
	u.enters(u.command(), 0, "")
}

// runWith is run with one more flag of the copy, or option of the sink.
func (u *user) runWith(setting string) {
	u.t.Helper()
	u.flags += " " + setting
	u.sink += "\n" + setting
	u.run()
}

func (u *user) start() {
	if u.node != nil {
		u.run()
		return
	}
	u.process = testbed.StartBackground(u.t, u.dir, filepath.Join(u.dir, "log"), strings.Fields(u.command())[1:]...)
}

func (u *user) stop() {
	if u.node != nil {
		u.enters("seikan job stop "+u.name, 0, "")
	}
	u.process.Kill()
}

// look reads the report of a job on a cluster, or the output of one that streams here.
func (u *user) look() {
	u.t.Helper()
	if u.node != nil {
		u.enters("seikan job report "+u.name, 0, "")
		return
	}
	running := u.process.Running()
	text, err := os.ReadFile(filepath.Join(u.dir, "log"))
	if err != nil || !running {
		u.t.Fatalf("the job has ended, or has no log (%v):\n%s", err, text)
	}
	u.screen = string(text)
}

// find returns the group of a pattern on the screen. The patterns are for a copy, a job file and a cluster; the last one repeats.
func (u *user) find(patterns []string) (string, error) {
	position := slices.Index([]advice.Front{advice.Copy, advice.Local, advice.Cluster}, u.front)
	pattern := patterns[min(position, len(patterns)-1)]
	match := regexp.MustCompile(pattern).FindStringSubmatch(u.screen)
	if match == nil {
		return "", fmt.Errorf("no advice matches %s in:\n%s", pattern, u.screen)
	}
	return match[1], nil
}

// reads is find for advice that the last command must have printed.
func (u *user) reads(patterns ...string) string {
	u.t.Helper()
	found, err := u.find(patterns)
	if err != nil {
		u.t.Fatal(err)
	}
	return found
}

// awaits is reads for a job that streams.
func (u *user) awaits(patterns ...string) (found string) {
	u.t.Helper()
	wait.NoError(u.t, "the job gives advice", func() (err error) {
		u.look()
		found, err = u.find(patterns)
		return err
	})
	return found
}

// has checks the rows of the target with psql, and waits for them if the job streams.
func (u *user) has(want string) {
	u.t.Helper()
	wait.Equal(u.t, "the rows of the target", func() string {
		got, _ := u.to.try("SELECT * FROM t ORDER BY id") // the output has the error
		if got == want {
			return ""
		}
		if !u.streams {
			u.t.Fatalf("the target has %q, want %q", got, want)
		}
		if u.process != nil {
			u.look()
		}
		return fmt.Sprintf("got %q, want %q after:\n%s", got, want, u.screen)
	})
}
