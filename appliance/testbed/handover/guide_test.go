//go:build kafka

package handover

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/manual"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

// guide runs the commands of a page.
type guide struct {
	t        *testing.T
	dir      string
	env      []string
	commands []string
	followed map[string]bool
}

// run runs the command that contains some words.
func (g *guide) run(words string, env ...string) string {
	g.t.Helper()
	at := slices.IndexFunc(g.commands, func(command string) bool { return strings.Contains(command, words) })
	if at < 0 {
		g.t.Fatalf("the page has no command with %q", words)
	}
	g.followed[g.commands[at]] = true
	c := exec.Command("sh", "-c", g.commands[at])
	c.Dir = g.dir
	c.Env = slices.Concat(os.Environ(), g.env, env)
	out, err := c.CombinedOutput()
	if err != nil {
		g.t.Errorf("%s: %v\n%s", g.commands[at], err, out)
	}
	return string(out)
}

func (g *guide) write(name, text string) {
	path := filepath.Join(g.dir, name)
	check(g.t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(g.t, os.WriteFile(path, []byte(text), 0o600))
}

func TestTheGuideMovesAJobBetweenClustersOfThreeNodes(t *testing.T) {
	seeds.Variation(t)
	w := newWorkload(t)
	s := newSite(t, 3)
	p := startPeer(s, 3)
	g := &guide{t: t, dir: t.TempDir(), followed: map[string]bool{}}
	g.commands = regexp.MustCompile(`(?m)^\$(OLD|NEW)/.*`).FindAllString(manual.Page(t, "switch.md"), -1)
	home := s.node.Home.Dir
	g.env = []string{"OLD=" + p.home, "NEW=" + home, "ID=1", "SEIKAN_STATE_DIR=" + t.TempDir(), "JvmOption=" + parts.BriefJVM,
		"SEATUNNEL_HOME=" + home} // the programs of a test's node are links, which do not lead to its home
	g.write("jobs/orders.conf", w.job(""))
	stop := w.begin(p, "1", w.job(""))

	g.run("config check")
	g.run("check jobs")

	trial := newPostgres(t)
	g.write("trial.conf", jobText("", w.source.capture("", "a", "b"), trial.copies("")))
	g.run("-c trial.conf")
	stop()
	w.target.awaitCopy(w.source, "a", "b")
	trial.awaitCopy(w.target, "a", "b")
	g.run("stop trial")

	stop = w.repeat(w.round)
	g.run("$OLD/bin/seatunnel.sh -s")
	p.await("/job-info/1", "SAVEPOINT_DONE")
	contains(t, g.run("-r $ID"), "continues from SeaTunnel's savepoint")
	w.awaitProgress()
	stop()
	w.awaitEqual()

	g.run("$NEW/bin/seatunnel.sh -s")
	check(t, w.round())
	var shown string
	for _, name := range savepointName.FindAllStringSubmatch(g.run("checkpoint list"), -1) {
		shown += g.run("checkpoint show", "SAVEPOINT="+name[1])
	}
	g.write("back.conf", w.jobAt(shown))
	g.run("-c back.conf")
	w.awaitEqual()

	for _, command := range g.commands {
		if !g.followed[command] {
			t.Errorf("the test leaves out %s", command)
		}
	}
}
