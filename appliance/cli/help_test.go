package cli_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"seikan/appliance/cli"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/testbed/seeds"
)

// eachCommand calls f with c and every command below it.
func eachCommand(c *cobra.Command, f func(*cobra.Command)) {
	f(c)
	for _, sub := range c.Commands() {
		eachCommand(sub, f)
	}
}

func commandAt(t *testing.T, path string) *cobra.Command {
	t.Helper()
	c, rest, err := cli.Root().Find(strings.Fields(path))
	if err != nil || len(rest) > 0 {
		t.Fatalf("there is no command %s: %v", path, err)
	}
	return c
}

func listedCommands(c *cobra.Command) (names []string) {
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			names = append(names, sub.Name())
		}
	}
	return names
}

func TestHelpIsGroupedByTask(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	cli.Main([]string{"seikan", "--help"}, strings.NewReader(""), &out, &out)
	order := regexp.MustCompile(`(?s)\nMove data:\n  copy [^\n]*\n  look [^\n]*\n  run .*\nAdministration:\n(  [^\n]*\n)+\nFlags:`)
	if !order.MatchString(out.String()) {
		t.Errorf("copy, look and run are not first, or administration is not last:\n%s", &out)
	}
	const longestPlainList = 6
	eachCommand(cli.Root(), func(c *cobra.Command) {
		grouped := len(c.Groups()) > 0
		if (grouped && !c.AllChildCommandsHaveGroup()) || (!grouped && len(listedCommands(c)) > longestPlainList) {
			t.Errorf("%s lists commands without a group", c.CommandPath())
		}
	})
	if job, jobs := listedCommands(commandAt(t, "job")), listedCommands(commandAt(t, "jobs")); !slices.Equal(job, jobs) {
		t.Errorf("job has %v, but jobs has %v", job, jobs)
	}
}

func TestOtherNamesAreHiddenAndComplete(t *testing.T) {
	t.Parallel()
	for other, current := range map[string]string{
		"job":               "jobs -m cluster",
		"job submit":        "jobs run -m cluster",
		"job cancel":        "jobs stop -m cluster",
		"jobs cancel":       "jobs stop",
		"job savepoint":     "jobs stop --savepoint -m cluster",
		"job resume":        "jobs unpause -m cluster",
		"schedule start":    "jobs run",
		"schedule pause":    "jobs pause",
		"schedule resume":   "jobs unpause",
		"restore":           "backup restore",
		"backup verify":     "backup check",
		"checkpoint verify": "checkpoint check",
	} {
		path, _, _ := strings.Cut(current, " -")
		old, shown := commandAt(t, other), commandAt(t, path)
		if !old.Hidden || shown.Hidden || cmdline.CurrentName(old) != "seikan "+current {
			t.Errorf("%s is not a hidden name of %s, but of %q", other, current, cmdline.CurrentName(old))
		}
		old.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && shown.Flag(f.Name) == nil {
				t.Errorf("%s lacks --%s of %s", current, f.Name, other)
			}
		})
	}
}

// TestHelpExamplesAreValid parses every example, and checks that help uses no hidden name.
func TestHelpExamplesAreValid(t *testing.T) {
	t.Parallel()
	var hidden []string
	eachCommand(cli.Root(), func(c *cobra.Command) {
		if cmdline.CurrentName(c) != "" {
			hidden = append(hidden, c.CommandPath()+" ")
		}
	})
	checked := 0
	eachCommand(cli.Root(), func(c *cobra.Command) {
		for _, m := range scriptCommand.FindAllStringSubmatch(strings.ReplaceAll(c.Example, "\\\n", " "), -1) {
			checked++
			if err := validateCommand(m[1], true); err != nil {
				t.Errorf("%s --help: seikan %s: %v", c.CommandPath(), m[1], err)
			}
		}
		for _, name := range hidden {
			if strings.Contains(c.Long+" "+c.Example, name) {
				t.Errorf("%s --help uses %s", c.CommandPath(), name)
			}
		}
	})
	if checked < 100 {
		t.Errorf("checked only %d examples", checked)
	}
}

func TestLocalCommandsTakeTheNameOfAJob(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	file := b.slow()
	b.run("run", b.file("good.conf", good), "-q", "-n", "a/b", "--job-id", "1").check(t, 0, nil, nil)
	p := b.start("run", file, "-q", "-n", "a/b", "--job-id", "2")
	p.waitPublished()
	b.run("jobs", "stop", "a/b", "--savepoint").check(t, 0, []string{"job 2: SAVEPOINT_DONE"}, nil)
	p.wait().check(t, 0, nil, nil)
	for _, c := range []struct {
		args     []string
		code     int
		out, err string
	}{
		{[]string{"jobs"}, 0, "JOB ID", "Jobs of this machine"},
		{[]string{"jobs", "show", "a/b"}, 0, "2  a/b", ""},
		{[]string{"jobs", "show", "a"}, 5, "", "job a not found; seikan jobs lists the jobs of this machine"},
		{[]string{"jobs", "logs", "a/b", "--follow"}, 0, "Job (2) end with state SAVEPOINT_DONE", ""},
		{[]string{"jobs", "diff", "a/b", file}, 0, "no difference", ""},
		{[]string{"jobs", "restore", "a/b"}, 2, "", "seikan jobs restore 2 FILE"},
		{[]string{"jobs", "cutover", "a/b"}, 2, "", "add --cutover"},
		{[]string{"jobs", "run", file, "--wait"}, 2, "", "seikan run FILE"},
		{[]string{"checkpoint", "list", "a/b"}, 0, "2/1/", ""},
		{[]string{"checkpoint", "delete", "a/b/1/1", "--force"}, 2, "", "the name a/b is ambiguous"},
		{[]string{"run", file, "--restore", "a/b", "--from", "9999"}, 1, "", "a/b is job 2, the newest of 2 runs"},
	} {
		b.run(c.args...).check(t, c.code, []string{c.out}, []string{c.err})
	}
	if r := b.run("jobs", "-o", "json"); r.err != "" {
		t.Errorf("a list in JSON has the error output %q", r.err)
	}
	p = b.start("jobs", "restore", "a/b", file)
	p.waitFor("a running job", func() bool { return b.show("2").Status == "RUNNING" })
	b.run("jobs", "stop", "a/b").check(t, 0, []string{"job 2: CANCELED"}, nil)
	p.wait().check(t, 6, nil, nil)
}
