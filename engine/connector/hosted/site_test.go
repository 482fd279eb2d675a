//go:build kafka

package hosted_test

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

func TestMain(m *testing.M) { contract.Main(m) }

// TestHost runs the plugins of testdata, the manual's example, and SeaTunnel's LocalFile.
func TestHost(t *testing.T) {
	t.Parallel()
	home := buildHome(t)
	for name, test := range scenarios() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &site{Shell: contract.NewShell(t), t: t, template: home}
			s.install(s.path("home"))
			s.Env = []string{"SEATUNNEL_HOME=" + s.path("home")}
			test(s)
			s.awaitJVMs(s.Dir, 0)
		})
	}
}

const buildPlugins = `
cp -r "$1" own
javac -J-XX:TieredStopAtLevel=1 -proc:none -cp "$SEATUNNEL_HOME/starter/seatunnel-starter.jar" own/*.java
jar cf "$SEATUNNEL_HOME/connectors/connector-own-1.0.jar" -C own .
printf 'seatunnel.%s = connector-own\n' source.Numbers sink.Staged source.Legacy sink.Legacy >>"$SEATUNNEL_HOME/connectors/plugin-mapping.properties"
`

// buildHome returns a home of SeaTunnel with the plugins.
func buildHome(t *testing.T) string {
	sh := contract.NewShell(t)
	home := parts.Own(t, "seatunnel").Env["SEATUNNEL_PEER_HOME"]
	page, err := os.ReadFile("../../../web/docs/connectors/hosted.md")
	sh.Must(err)
	example := regexp.MustCompile("(?s)```java\n(.*?)```.*?```sh\n(.*?)```").FindStringSubmatch(string(page))
	sh.Put(sh.Dir+"/Lines.java", example[1])
	sources, err := filepath.Abs("testdata")
	sh.Must(err)
	build := exec.Command("sh", "-ec", example[2]+buildPlugins, "build", sources)
	build.Dir = sh.Dir
	build.Env = append(os.Environ(), "SEATUNNEL_HOME="+home)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return home
}

// site is a machine with its own copy of the home.
type site struct {
	*contract.Shell
	t        *testing.T
	template string
}

func (s *site) path(name string) string { return filepath.Join(s.Dir, name) }

func (s *site) command(name string, args ...string) {
	s.t.Helper()
	_, err := contract.Client(name, args...)
	s.Must(err)
}

func (s *site) install(home string) {
	s.Must(os.MkdirAll(home, 0o755))
	s.command("cp", "-a", s.template+"/connectors", s.template+"/starter", s.template+"/lib", home)
}

// numbers returns the block of the source Numbers, which counts to a limit.
func (s *site) numbers(limit int, options string) string {
	s.setLimit(limit)
	return fmt.Sprintf("numbers { test.folder = %q, %s }", s.Dir, options)
}

func (s *site) setLimit(limit int) {
	s.Put(s.path("new-limit"), strconv.Itoa(limit))
	s.Must(os.Rename(s.path("new-limit"), s.path("limit")))
}

// sink returns a block that writes each table to out/TABLE.
func (s *site) sink(name, options string) string {
	s.Must(os.MkdirAll(s.path("out"), 0o755))
	return fmt.Sprintf("%s { path = %q, %s }", name, s.path("out/${table_name}"), options)
}

// awaitConfirmed waits until Numbers has learned that a checkpoint has its rows up to a limit.
func (s *site) awaitConfirmed(limit int) {
	s.t.Helper()
	s.Must(wait.Poll(func() error {
		_, a := os.Stat(s.path(fmt.Sprint("confirmed-db.a-", limit)))
		_, b := os.Stat(s.path(fmt.Sprint("confirmed-db.b-", limit)))
		return cmp.Or(a, b)
	}))
}

// hasNumbers checks that the JSON files of both tables have each number once.
func (s *site) hasNumbers(limit int) {
	s.t.Helper()
	var want strings.Builder
	for n := range limit {
		fmt.Fprintf(&want, "{\"n\":%d}\n", n+1)
	}
	for _, table := range []string{"a", "b"} {
		got, err := contract.Files(s.path("out/" + table))
		s.Must(cmp.Or(err, contract.Equal(got, want.String())))
	}
}

func (s *site) hasFile(name, want string) {
	s.t.Helper()
	if got, err := os.ReadFile(s.path(name)); err != nil || string(got) != want {
		s.Must(fmt.Errorf("%s has %q, want %q (%v)", name, got, want, err))
	}
}

// hides checks that a text is neither in the output nor in the state.
func (s *site) hides(text string) {
	s.t.Helper()
	if found, _ := contract.Client("grep", "-rlF", text, s.path("output"), s.path("state")); found != "" {
		s.Must(fmt.Errorf("%q is in %s", text, found))
	}
}

// jvms returns the hosts whose home is in a folder.
func jvms(dir string) (pids []int) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		if line, _ := os.ReadFile(file); bytes.Contains(line, []byte("seikan.Host")) && bytes.Contains(line, []byte(dir+"/")) {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			pids = append(pids, pid)
		}
	}
	return pids
}

func (s *site) awaitJVMs(dir string, count int) {
	s.t.Helper()
	wait.For(s.t, fmt.Sprint(count, " JVMs run"), func() bool { return len(jvms(dir)) == count })
}
