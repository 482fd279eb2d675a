// Package manual runs the examples of the manual as a reader would, in a terminal, and compares what they print with the page.
//
// The code blocks of a page are treated as follows:
//
//   - A block after the words "as `NAME`:" is saved as that file.
//   - An sh block is a script, which must succeed. Its export lines apply to all later commands.
//   - In a console block, or one without a language, each command follows "$ " and precedes its output.
//   - A block after the words "until you stop it" starts a command that keeps running. Meanwhile, the commands of console
//     blocks are repeated until they print what the page shows, so they must change nothing.
//   - A block that begins with ^C interrupts that command, and types the answers that the block shows.
//
// Other blocks are not run. No command may print a warning that its block does not show.
package manual

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// NoSystemd stands in for systemctl: it says where units go, and starts nothing.
const NoSystemd = `#!/bin/sh
case "$*" in *UnitPath*) echo "$UNITS/user.control $UNITS/user" ;; esac
`

var (
	codeBlock = regexp.MustCompile("(?s)(.*?)```(\\w*)\n(.*?)```")
	fileName  = regexp.MustCompile("as `([^`]+)`:\\s*$")
	export    = regexp.MustCompile(`(?m)^export .*\n`)
)

// Page returns the text of a page, given its path in web/docs.
func Page(t testing.TB, name string) string {
	t.Helper()
	for dir, _ := filepath.Abs("."); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if text, err := os.ReadFile(filepath.Join(dir, "web/docs", name)); err == nil {
			return string(text)
		}
	}
	t.Fatalf("the manual has no page %s", name)
	return ""
}

// Reader follows the manual in an empty directory, which is also the home directory.
type Reader struct {
	Dir string

	t       testing.TB
	bin     string
	env     []string
	pairs   []string // for Replace
	exports string
	running *terminal // of the command that runs until it is stopped; nil if there is none
	started string    // that command
}

// NewReader returns a reader whose PATH has the program.
func NewReader(t testing.TB) *Reader {
	t.Helper()
	r := &Reader{Dir: t.TempDir(), t: t, bin: t.TempDir()}
	if err := os.Symlink(testbed.Seikan(t), filepath.Join(r.bin, "seikan")); err != nil {
		t.Fatal(err)
	}
	r.Program("systemctl", NoSystemd)
	r.env = append(os.Environ(), "HOME="+r.Dir, "PATH="+r.bin+":"+os.Getenv("PATH"), "TERM=dumb", "PAGER=cat", "PGPASSWORD=",
		"SEIKAN_STATE_DIR="+filepath.Join(r.Dir, ".state"), "UNITS="+filepath.Join(r.Dir, ".units"))
	return r
}

// Program puts a script on the reader's PATH.
func (r *Reader) Program(name, script string) {
	r.t.Helper()
	r.write(filepath.Join(r.bin, name), script, 0o700)
}

// Replace replaces each old text of the pages with a new one, given in pairs, such as an address with that of a test server.
func (r *Reader) Replace(pairs ...string) { r.pairs = append(r.pairs, pairs...) }

// Follow runs the code blocks of a text, which must have at least one.
func (r *Reader) Follow(text string) {
	r.t.Helper()
	blocks := codeBlock.FindAllStringSubmatch(strings.NewReplacer(r.pairs...).Replace(text), -1)
	if blocks == nil {
		r.t.Fatalf("the text has no example:\n%s", text)
	}
	for _, block := range blocks {
		r.block(strings.Join(strings.Fields(block[1]), " "), block[2], block[3])
	}
}

func (r *Reader) block(prose, language, code string) {
	r.t.Helper()
	transcript := language == "" || language == "console"
	switch file := fileName.FindStringSubmatch(prose); {
	case file != nil:
		r.write(filepath.Join(r.Dir, file[1]), code, 0o600)
	case strings.Contains(prose, "until you stop it"):
		command, want := cutCommand(strings.TrimPrefix(code, "$ "))
		r.running = r.start("exec " + command)
		r.running.shown = want
		r.started = command
		r.running.await(want)
	case strings.HasPrefix(code, "^C"):
		r.running.interrupt(strings.TrimPrefix(code, "^C"))
		r.running = nil
	case language == "sh":
		if out := r.Must(code); len(Warnings(out)) > 0 {
			r.t.Errorf("%s\nprints a warning:\n%s", code, out)
		}
		r.exports += strings.Join(export.FindAllString(code, -1), "")
	case transcript:
		for _, step := range strings.Split("\n"+code, "\n$ ")[1:] {
			r.step(cutCommand(step))
		}
	}
}

// CutOver stops the seikan copy --follow that an example has left running, and ends it with --cutover.
func (r *Reader) CutOver() {
	r.t.Helper()
	r.running.interrupt("\n…\nCut over now? [y/N]: n\n…\n")
	r.running = nil
	r.step(r.started+" --cutover", "…\nThe cutover is complete: later changes to the source are not copied.\n…\n")
}

// cutCommand splits a text after its first line that does not end with a backslash.
func cutCommand(text string) (command, output string) {
	command, output, _ = strings.Cut(strings.ReplaceAll(text, "\\\n", ""), "\n")
	return command, output
}

func (r *Reader) step(command, want string) {
	r.t.Helper()
	difference := func() string {
		out, err := r.start(command).end()
		if err == nil && Shows(out, want) && !hidesWarning(out, want) {
			return ""
		}
		return fmt.Sprintf("%s prints\n%s\nnot\n%s\nerror: %v", command, out, want, err)
	}
	if r.running != nil {
		wait.Equal(r.t, "while the job runs", difference)
	} else if d := difference(); d != "" {
		r.t.Error(d)
	}
}

// Must runs a script and returns its output. It ends the test if the script fails.
func (r *Reader) Must(script string) string {
	r.t.Helper()
	out, err := r.Try(script)
	if err != nil {
		r.t.Fatalf("%s\n%v\n%s", script, err, out)
	}
	return out
}

// Try runs a script, and returns what the terminal shows.
func (r *Reader) Try(script string) (string, error) {
	r.t.Helper()
	return r.start(script).end()
}

func (r *Reader) start(script string) *terminal {
	r.t.Helper()
	c := exec.Command("bash", "-euo", "pipefail", "-c", r.exports+script)
	c.Dir = r.Dir
	c.Env = r.env
	return startInTerminal(r.t, c)
}

func (r *Reader) write(path, text string, mode os.FileMode) {
	r.t.Helper()
	if err := os.WriteFile(path, []byte(text), mode); err != nil {
		r.t.Fatal(err)
	}
}
