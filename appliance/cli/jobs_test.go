package cli_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestJobsHasEverySubcommandAndFlagOfJob(t *testing.T) {
	t.Parallel()
	for _, old := range commandAt(t, "job").Commands() {
		current := commandAt(t, "jobs "+old.Name())
		want := strings.NewReplacer("seikan job ", "seikan jobs ", "(default cluster)", "(default local)").Replace(old.UsageString())
		if got := current.UsageString(); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestJobsActsOnlyWhereItsFlagsSay(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	c := b.startDev(1)
	file := b.file("good.conf", good)
	at := fmt.Sprintf("--at 127.0.0.1:%d", c.port)
	run := func(line string) result { return c.run(strings.Fields(strings.ReplaceAll(line, "FILE", file))...) }
	run("jobs run FILE --job-id 55 --wait -m cluster").check(t, 0, nil, nil)
	run("jobs save FILE -n saved "+at).check(t, 0, nil, nil)
	run("run FILE --job-id 66").check(t, 0, nil, nil)

	lines := []string{"list", "show 55", "report 55", "logs 404", "run none", "wait 404", "stop 55", "restore 55", "cutover 55 --yes", "rejected 55",
		"resync 55 t --yes", "schema 55", "forget none", "plan FILE -n saved", "diff 55 FILE", "move none --to none", "save -n none", "saved",
		"pause none", "unpause none", "versions saved", "backfill none", "remove none", "cleanups", "submit none", "cancel 55", "savepoint 55", "resume none"}
	for _, sub := range commandAt(t, "job").Commands() {
		if !slices.ContainsFunc(lines, func(line string) bool { return strings.Fields(line)[0] == sub.Name() }) {
			t.Errorf("%s is not compared", sub.Name())
		}
	}
	for _, line := range lines {
		want := run("job " + line)
		for _, place := range []string{"-m cluster", at} {
			if got := run("jobs " + line + " " + place); got != want {
				t.Errorf("jobs %s %s: got %+v, want %+v", line, place, got, want)
			}
		}
	}

	for line, code := range map[string]int{"show 55": 5, "report 55": 5, "stop 55": 5, "pause saved": 5, "forget saved": 5, "run FILE": 5,
		"run FILE --wait": 2, "wait 55": 2} {
		run("jobs "+line).check(t, code, nil, []string{"add -m cluster"})
	}
	run("jobs report 66 -m cluster").check(t, 5, nil, []string{"job 66 not found"})
	if got, want := c.run("__complete", "jobs", "show", "-m", "cluster", ""), c.run("__complete", "job", "show", ""); got != want {
		t.Errorf("got the completions %+v, want %+v", got, want)
	}

	failed := run("jobs run --wait " + b.file("assert.conf", failing) + " " + at)
	if !regexp.MustCompile(`seikan jobs restore \d+ ` + at).MatchString(failed.err) {
		t.Errorf("the remedy does not name the node:\n%s", failed.err)
	}
}
