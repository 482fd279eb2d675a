//go:build sqlclients

package sqlclients_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var snippet = regexp.MustCompile("(?s)```(sh|python)\n(.*?)```")

// TestManualShowsHowToConnect runs the commands and scripts in the manual's section on how to connect.
func TestManualShowsHowToConnect(t *testing.T) {
	n := start(t)
	page, err := os.ReadFile("../../../web/docs/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Connect\n")
	section, _, _ = strings.Cut(section, "\n## ")
	bin, dir := t.TempDir(), t.TempDir()
	for name, program := range map[string]string{"seikan": filepath.Join(n.Home.Dir, "bin", "seikan"), "rqlite": os.Getenv("SQLCLIENTS_RQLITE"),
		"psql": os.Getenv("SQLCLIENTS_PSQL"), "sqlite3": os.Getenv("SQLCLIENTS_SQLITE3")} {
		if err := os.Symlink(program, filepath.Join(bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	ports := strings.NewReplacer("8080", strconv.Itoa(n.Home.HTTP), "5432", strconv.Itoa(n.postgres))
	ran := 0
	for _, found := range snippet.FindAllStringSubmatch(section, -1) {
		code := found[2]
		if strings.Contains(code, "…") { // a value to fill in
			continue
		}
		ran++
		c := exec.Command("bash", "-euo", "pipefail", "-c", ports.Replace(code))
		if found[1] == "python" {
			c = exec.Command(os.Getenv("SQLCLIENTS_PYTHON"), "-c", ports.Replace(code))
		}
		c.Dir = dir
		c.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "TOKEN="+n.token, "SEIKAN_STATE_DIR="+dir)
		c.Stdin = strings.NewReader("SELECT count(*) FROM jobs\n") // for shells
		out, err := c.CombinedOutput()
		if err != nil || len(out) == 0 || strings.Contains(string(out), "ERR!") { // rqlite's shell fails with exit code 0
			t.Errorf("%v\n%s\n%s", err, code, out)
		}
	}
	if ran < 6 {
		t.Errorf("only %d snippets were found", ran)
	}
}
