// Package testbed is the harness for tests that run the program: it builds it (binary.go), starts clusters of
// processes (cluster.go), and holds jobs at a known row (gate.go).
package testbed

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"seikan/appliance/testbed/goflags"
	"seikan/appliance/testbed/nocloud"
	"seikan/appliance/testbed/parts"
)

var (
	build          = sync.OnceValues(func() (string, error) { return compile("seikan") })
	withFailpoints = sync.OnceValues(func() (string, error) { return compile("seikan-failpoints", "failpoints") })
)

// built lists the directories with built programs.
var built struct {
	sync.Mutex
	dirs []string
}

// Main runs the tests of a package and removes the programs that were built for them, 100 MB each.
func Main(m *testing.M) (code int) {
	if err := nocloud.Apply(); err != nil {
		panic(err)
	}
	code = m.Run()
	built.Lock()
	defer built.Unlock()
	for _, dir := range built.dirs {
		_ = os.RemoveAll(dir) // leftovers only take up space
	}
	return code
}

// lockProgram waits until no other test, of any process, builds the program at a path. Closing the file releases the lock.
func lockProgram(path string) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	lock, err := os.Create(path + ".lock")
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// goBuild builds the program of a source tree. Further flags come from the environment.
func goBuild(tree, output string, flags []string, linkerFlags ...string) error {
	ldflags := "-ldflags=" + strings.Join(append(linkerFlags, "-s", "-w"), " ")
	c := exec.Command("go", slices.Concat([]string{"build", "-buildvcs=false", ldflags, "-o", output}, flags, []string{"seikan/appliance"})...)
	c.Dir = tree
	c.Env = append(os.Environ(), "GOGC=400") // the compiler spends less time collecting garbage
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", output, err, out)
	}
	return nil
}

// buildOncePerRun is goBuild, unless another test package of this run of a stage has done it. Even a build that finds the
// program up to date reads all of its packages. The caller holds the program's lock.
func buildOncePerRun(tree, output string, tags []string) error {
	run := os.Getenv(parts.RunVariable)
	stamp := output + ".run"
	if last, err := os.ReadFile(stamp); err == nil && run != "" && string(last) == run {
		return nil
	}
	flags := []string{goflags.Tags(tags...)}
	if os.Getenv(goflags.CoverVariable) != "" {
		flags = append(flags, "-cover")
	}
	if err := goBuild(tree, output, flags); err != nil {
		return err
	}
	return os.WriteFile(stamp, []byte(run), 0o644)
}

// compile builds the program and returns the path of a private copy. The original stays in build/, so that the next test
// package does not link it again.
func compile(name string, tags ...string) (string, error) {
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}").Output()
	if err != nil {
		return "", fmt.Errorf("find the module: %w", err)
	}
	root := strings.TrimSpace(string(out))
	kept := filepath.Join(root, "build", "testbed", name)
	lock, err := lockProgram(kept)
	if err != nil {
		return "", err
	}
	defer lock.Close()
	if err := buildOncePerRun(root, kept, tags); err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp("", "seikan-testbed-")
	if err != nil {
		return "", err
	}
	built.Lock()
	built.dirs = append(built.dirs, dir)
	built.Unlock()
	// Another process copies it: a child forked while this one had the file open for writing would make it fail with ETXTBSY.
	if out, err := exec.Command("cp", kept, dir).CombinedOutput(); err != nil {
		return "", fmt.Errorf("copy %s: %w\n%s", name, err, out)
	}
	return filepath.Join(dir, name), nil
}

// Seikan returns the path of the program, which is built once per test binary. SEIKAN_BIN overrides it.
func Seikan(t testing.TB) string {
	t.Helper()
	if bin := os.Getenv("SEIKAN_BIN"); bin != "" {
		return bin
	}
	bin, err := build()
	if err != nil {
		t.Fatal(err)
	}
	return bin
}

// Failpoints returns the path of the program with failpoints and gates, which is built once per test binary.
func Failpoints(t testing.TB) string {
	t.Helper()
	bin, err := withFailpoints()
	if err != nil {
		t.Fatal(err)
	}
	return bin
}

// Command returns a command that runs the program with its own state directory.
func Command(t testing.TB, state string, args ...string) *exec.Cmd {
	t.Helper()
	c := exec.Command(Seikan(t), args...)
	c.Env = append(os.Environ(), "SEIKAN_STATE_DIR="+state)
	return c
}
