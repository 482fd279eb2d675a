//go:build releases

package releases

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/wait"
)

// Folders of a site.
const (
	homeDir    = "node-home" // SEATUNNEL_HOME
	nodeState  = "node"      // state directory of the node
	localState = "local"     // state directory of seikan run

	localCheckpoints = localState + "/checkpoints"
)

// siteDir is an absolute path that leads each command to its site. It is for paths that a sample stores, such as that of an
// incremental source or those in Iceberg's metadata.
const siteDir = "/proc/self/cwd"

// site is an installation in a temporary directory. Commands run there, and jobs name their files relative to it, so
// a site still works after it was packed and unpacked elsewhere.
type site struct {
	t          *testing.T
	program    string
	release    string // the commit of the release that has begun the work, if there is one
	dir        string
	state      string // nodeState or localState
	port, http int
	env        []string // more variables for commands
}

// newSite returns a site that uses its local state.
func newSite(t *testing.T, program string) *site {
	t.Helper()
	free, err := ports.Free(2)
	must(t, err)
	s := &site{t: t, program: program, dir: t.TempDir(), state: localState, port: free[0], http: free[1]}
	must(t, testbed.Home{Dir: s.path(homeDir), Shared: s.dir, Bin: program, Cluster: "seatunnel", Ports: []int{s.port},
		Port: s.port, HTTP: s.http, Interval: 10_000}.Write())
	return s
}

// onNode returns the same site with the node's state.
func (s *site) onNode() *site {
	node := *s
	node.state = nodeState
	return &node
}

func (s *site) path(name ...string) string { return filepath.Join(s.dir, filepath.Join(name...)) }

// write writes a file and returns its name.
func (s *site) write(name, text string) string {
	s.t.Helper()
	must(s.t, os.MkdirAll(filepath.Dir(s.path(name)), 0o700))
	must(s.t, os.WriteFile(s.path(name), []byte(text), 0o600))
	return name
}

// serverValue matches the values of a job file that differ between test runs: addresses, names of databases, and ports.
var serverValue = regexp.MustCompile(`"([^"\s]*(?:127\.0\.0\.1|releases_)[^"\s]*)"|\b(port = )(\d+)`)

// writeMovableJob writes job.conf with an environment variable in place of each serverValue. A checkpoint identifies sources
// and targets as the file writes them, so a sample then continues on other servers as an unchanged job.
func (s *site) writeMovableJob(text string) string {
	s.t.Helper()
	count := 0
	return s.write("job.conf", serverValue.ReplaceAllStringFunc(text, func(match string) string {
		groups := serverValue.FindStringSubmatch(match)
		count++
		s.env = append(s.env, fmt.Sprintf("SERVER_%d=%s%s", count, groups[1], groups[3]))
		return fmt.Sprintf(`%s"${SERVER_%d}"`, groups[2], count)
	}))
}

// writeInput writes a file for a source. Sources recognize it by its time, of which an archive keeps whole seconds.
func (s *site) writeInput(name, text string) {
	s.t.Helper()
	modified := time.Unix(1_750_000_000, 0)
	must(s.t, os.Chtimes(s.path(s.write(name, text)), modified, modified))
}

func (s *site) read(name string) string {
	s.t.Helper()
	text, err := os.ReadFile(s.path(name))
	must(s.t, err)
	return string(text)
}

func (s *site) exists(name string) bool {
	_, err := os.Stat(s.path(name))
	return err == nil
}

// glob returns the names of the files that match a pattern. It ends the test if there are none.
func (s *site) glob(pattern string) []string {
	s.t.Helper()
	names, err := fs.Glob(os.DirFS(s.dir), pattern)
	if len(names) == 0 {
		s.t.Fatalf("no file matches %s: %v", pattern, err)
	}
	return names
}

// storedName returns a name for something on a shared server. A sample keeps it, because its checkpoints have it.
func (s *site) storedName() string {
	if !s.exists("name") {
		s.write("name", uniqueName())
	}
	return s.read("name")
}

// csvRows returns the lines of the CSV files in a folder.
func (s *site) csvRows(folder string) (rows []string) {
	s.t.Helper()
	files, err := filepath.Glob(s.path(folder, "*.csv"))
	must(s.t, err)
	for _, file := range files {
		rows = append(rows, lines(s.read(filepath.Join(folder, filepath.Base(file))))...)
	}
	return rows
}

// inherited are the variables that would give the program a configuration from outside the site.
var inherited = []string{"SEATUNNEL_CONFIG", "HAZELCAST_CONFIG", "HAZELCAST_CLIENT_CONFIG", "ST_DOCKER_MEMBER_LIST", "STATE_DIRECTORY", "LOGS_DIRECTORY"}

// command returns a command of the program. The first argument may be the name of one of SeaTunnel's scripts.
func (s *site) command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, s.program, args...)
	c.Dir = s.dir
	c.Env = slices.DeleteFunc(c.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(inherited, name)
	})
	c.Env = append(c.Env, "SEATUNNEL_HOME="+s.path(homeDir), "SEIKAN_STATE_DIR="+s.path(s.state))
	c.Env = append(c.Env, s.env...)
	return c
}

// result is what a command has left behind.
type result struct {
	code           int
	stdout, stderr string
}

// try runs a command with a standard input, whatever its exit code.
func (s *site) try(input string, args ...string) result {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), wait.Timeout)
	defer cancel()
	var stdout, stderr bytes.Buffer
	c := s.command(ctx, args...)
	c.Stdin = strings.NewReader(input)
	c.Stdout = &stdout
	c.Stderr = &stderr
	err := c.Run()
	if ctx.Err() != nil {
		s.t.Fatalf("%s seikan %s has ended\n%s", wait.TimedOut, strings.Join(args, " "), &stderr)
	}
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		must(s.t, err)
	}
	return result{c.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}

// run runs a command that must succeed, and returns its output.
func (s *site) run(args ...string) string {
	s.t.Helper()
	r := s.try("", args...)
	if r.code != 0 {
		s.t.Fatalf("seikan %s: exit code %d\n%s%s", strings.Join(args, " "), r.code, r.stdout, r.stderr)
	}
	return r.stdout
}

// decode runs a command with -o json.
func (s *site) decode(into any, args ...string) {
	s.t.Helper()
	must(s.t, json.Unmarshal([]byte(s.run(slices.Concat(args, []string{"-o", "json"})...)), into))
}

// process is a command that runs in the background, at most until the end of the test.
type process struct {
	t     *testing.T
	cmd   *exec.Cmd
	ended chan struct{}
}

// start starts a command. A test that fails logs the end of its output.
func (s *site) start(args ...string) *process {
	s.t.Helper()
	var output bytes.Buffer
	p := &process{t: s.t, cmd: s.command(s.t.Context(), args...), ended: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr = &output, &output
	must(s.t, p.cmd.Start())
	go func() {
		_ = p.cmd.Wait() // exitCode has the result
		close(p.ended)
	}()
	s.t.Cleanup(func() {
		<-p.ended
		if s.t.Failed() {
			all := lines(output.String())
			s.t.Logf("seikan %s:\n%s", strings.Join(args, " "), strings.Join(all[max(0, len(all)-30):], "\n"))
		}
	})
	return p
}

func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// mustRun ends the test if the process has ended, so that nobody waits for its work in vain.
func (p *process) mustRun() {
	p.t.Helper()
	if p.hasEnded() {
		p.t.Fatalf("%s has ended: %v", p.cmd, p.cmd.ProcessState)
	}
}

// exitCode waits for the end of the process.
func (p *process) exitCode() int {
	p.t.Helper()
	wait.For(p.t, fmt.Sprint(p.cmd, " has ended"), p.hasEnded)
	return p.cmd.ProcessState.ExitCode()
}

// stop sends a signal and returns the exit code.
func (p *process) stop(signal syscall.Signal) int {
	p.t.Helper()
	p.mustRun()
	must(p.t, p.cmd.Process.Signal(signal))
	return p.exitCode()
}
