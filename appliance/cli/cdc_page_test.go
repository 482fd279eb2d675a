//go:build cdc

package cli_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
)

var fileName = regexp.MustCompile("as `([^`]+)`:$")

// TestTheFirstLiveCopy does what the first section of cdc.md tells a new user to do. `seikan run` runs beside the commands that follow it,
// which are repeated until they print what the page shows.
func TestTheFirstLiveCopy(t *testing.T) {
	t.Parallel()
	pg := parts.Env(t, "postgres", "POSTGRES_ADDR", "POSTGRES_URL", "POSTGRES_USER", "POSTGRES_PASSWORD")
	my := parts.Env(t, "mysql", "MYSQL_ADDR", "MYSQL_USER", "MYSQL_PASSWORD")
	page, err := os.ReadFile("../../web/docs/cdc.md")
	if err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprintf("shop%d", os.Getpid()) // of both databases, and the beginning of the names of their users
	text := strings.NewReplacer("shop", name, "localhost:3306", my["MYSQL_ADDR"], "localhost:5432", pg["POSTGRES_ADDR"]).Replace(strings.Split(string(page), "\n## ")[1])

	dir := t.TempDir()
	host, port, _ := strings.Cut(my["MYSQL_ADDR"], ":")
	pgHost, pgPort, _ := strings.Cut(pg["POSTGRES_ADDR"], ":")
	login := fmt.Sprintf("[client]\nhost = %s\nport = %s\nuser = %s\npassword = %s\n", host, port, my["MYSQL_USER"], my["MYSQL_PASSWORD"])
	if err := os.WriteFile(filepath.Join(dir, ".my.cnf"), []byte(login), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(testbed.Seikan(t), filepath.Join(dir, "seikan")); err != nil {
		t.Fatal(err)
	}
	inDir := func(c *exec.Cmd) *exec.Cmd {
		c.Dir = dir
		c.Env = append(os.Environ(), "HOME="+dir, "PATH="+dir+":"+os.Getenv("PATH"), "SEIKAN_STATE_DIR="+filepath.Join(dir, ".state"),
			"PGHOST="+pgHost, "PGPORT="+pgPort, "PGUSER="+pg["POSTGRES_USER"], "PGPASSWORD="+pg["POSTGRES_PASSWORD"], "PGDATABASE=postgres")
		return c
	}
	shell := func(command string) (string, error) {
		out, err := inDir(exec.Command("bash", "-euo", "pipefail", "-c", command)).CombinedOutput()
		return string(out), err
	}
	must := func(command string) {
		t.Helper()
		if out, err := shell(command); err != nil {
			t.Fatalf("%s\n%v\n%s", command, err, out)
		}
	}
	must("mysql -e 'CREATE DATABASE " + name + "'; psql -c 'CREATE DATABASE " + name + "'")
	t.Cleanup(func() {
		must("mysql -e 'DROP DATABASE " + name + "; DROP USER IF EXISTS " + name + "_reader'")
		must("psql -c 'DROP DATABASE " + name + " WITH (FORCE)' -c 'DROP USER IF EXISTS " + name + "_writer'")
	})

	before := ""
	for _, block := range regexp.MustCompile("(?s)(.*?)\n```(\\w*)\n(.*?)```").FindAllStringSubmatch(text, -1) {
		before = strings.TrimSpace(block[1])
		switch kind, body := block[2], block[3]; {
		case kind == "hocon":
			file := fileName.FindStringSubmatch(before)
			if err := os.WriteFile(filepath.Join(dir, file[1]), []byte(body), 0o600); err != nil {
				t.Fatal(err)
			}
		case kind == "sh" && strings.HasPrefix(body, "seikan run "):
			c := inDir(exec.Command(filepath.Join(dir, "seikan"), strings.Fields(body)[1:]...))
			var out strings.Builder
			c.Stdout, c.Stderr = &out, &out
			if err := c.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				_ = c.Process.Kill() // it runs
				_ = c.Wait()
				if t.Failed() {
					t.Log(out.String())
				}
			})
		case kind == "sh":
			must(body)
		default:
			for _, step := range strings.Split("\n"+body, "\n$ ")[1:] {
				command, want, _ := strings.Cut(step, "\n")
				out := ""
				t.Cleanup(func() {
					if t.Failed() {
						t.Logf("%s prints\n%s", command, out)
					}
				})
				wait.Arrived(t, command+" prints\n"+want, func() bool {
					var err error
					out, err = shell(command)
					return err == nil && shows(out, want)
				})
			}
		}
	}
}
