package test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
)

// The upgrade goes from one to the other.
const older, newer = "0.1.0", "0.1.1"

// wanted says that the machines are to be booted: `make packages-test` sets it.
func wanted() bool { return os.Getenv("SEIKAN_PACKAGING") != "" }

// asked skips what is slow unless it is asked for.
func asked(t *testing.T) {
	t.Helper()
	if !wanted() {
		t.Skip("make packages-test builds packages and tries them in machines with a systemd")
	}
	if os.Getuid() != 0 {
		t.Fatal("booting a systemd needs root")
	}
	t.Parallel()
}

func TestMain(m *testing.M) {
	if !wanted() {
		os.Exit(m.Run())
	}
	var err error
	dir := os.Getenv("SEIKAN_PROGRAMS") // whose programs are used as they are: who works on what is around them need not wait for them
	if dir == "" {
		dir, err = os.MkdirTemp("", "seikan-packages-") // not below a test's own: other users must be able to enter it
	}
	if err == nil {
		err = os.Chmod(dir, 0o755)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	workshop.dir = dir
	code := m.Run()
	if os.Getenv("SEIKAN_PROGRAMS") != "" {
		os.Exit(code)
	}
	if err := os.RemoveAll(dir); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// workshop makes everything once, for all tests.
var workshop = struct {
	sync.Mutex
	dir   string
	steps map[string]*sync.Once
}{steps: map[string]*sync.Once{}}

// once does a step of the work once; who comes later waits for it.
func once(name string, do func()) {
	workshop.Lock()
	step := workshop.steps[name]
	if step == nil {
		step = &sync.Once{}
		workshop.steps[name] = step
	}
	workshop.Unlock()
	step.Do(do)
}

// fullyCompressed reports whether the packages of a version are compressed like those of a release. The others get gzip's fastest level.
func fullyCompressed(version string) bool { return version == newer || seeds.ReleaseCheck() }

// script runs packaging/build.sh for a version.
func script(t *testing.T, from, version string, env []string, args ...string) {
	t.Helper()
	building <- struct{}{}
	defer func() { <-building }()
	if !fullyCompressed(version) {
		env = append([]string{"GZIP_LEVEL=1"}, env...)
	}
	began := time.Now()
	run(t, from, append([]string{"VERSION=" + version, "COMMIT=test", "SOURCE_DATE_EPOCH=1700000000", "DIST=" + distOf(version),
		"TOOLS=" + abs(t, tools)}, env...), "packaging/build.sh", args...)
	t.Logf("build.sh %v of %s: %s", args, version, time.Since(began).Round(100*time.Millisecond))
}

// tools are kept from run to run, where make has them.
const tools = "../../build/tools"

func abs(t *testing.T, path string) string {
	t.Helper()
	out, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func distOf(version string) string { return filepath.Join(workshop.dir, version) }

// program builds the static program of a version. One at a time: the second finds its packages
// compiled.
func program(t *testing.T, version, arch string) string {
	t.Helper()
	path := filepath.Join(distOf(version), "seikan-linux-"+arch)
	once("program "+version+arch, func() {
		if _, err := os.Stat(path); err == nil {
			return
		}
		compiling.Lock()
		defer compiling.Unlock()
		script(t, root, version, nil, "static", arch)
	})
	return path
}

var compiling sync.Mutex

// building bounds what is built at a time: a processor each, while machines mostly wait.
var building = make(chan struct{}, runtime.GOMAXPROCS(0))

// build makes one kind of package of a version for this architecture and returns its path.
func build(t *testing.T, kind, version string) string {
	t.Helper()
	return buildFor(t, kind, version, runtime.GOARCH)
}

func buildFor(t *testing.T, kind, version, arch string) string {
	t.Helper()
	program(t, version, arch)
	once("sbom "+version+arch, func() { script(t, root, version, nil, "sbom", arch) })
	once("tools", func() { script(t, root, version, nil, "tools") })
	once(kind+" "+version+arch, func() { script(t, root, version, nil, kind, arch) })
	pattern := map[string]string{"image": "*-" + arch + ".oci.tar", "tarball": "*-" + arch + ".tar.gz", "deb": "*_" + arch + ".deb", "rpm": "*." + map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[arch] + ".rpm"}[kind]
	found, err := filepath.Glob(filepath.Join(distOf(version), pattern))
	if err != nil || len(found) != 1 {
		t.Fatalf("build.sh %s made %v, %v", kind, found, err)
	}
	info, err := os.Stat(found[0])
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s: %.1f MiB", filepath.Base(found[0]), float64(info.Size())/(1<<20))
	if kind != "image" && fullyCompressed(version) && info.Size() > 50<<20 {
		t.Errorf("%s has %d bytes, want 50 MiB or less", found[0], info.Size())
	}
	return found[0]
}
