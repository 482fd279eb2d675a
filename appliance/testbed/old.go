package testbed

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/lacking"
	"seikan/appliance/testbed/seeds"
)

// Previous is the commit of the newest release.
const Previous = "79a65160"

// Expired is the commit of the newest release that cannot share a cluster with this program. Nodes recognize it by
// ExpiredVersion, so it is built with that, as its packages were.
const (
	Expired        = "7fe7f29b"
	ExpiredVersion = "0.4.0"
)

// releaseFlags are those with which the releases were built.
var releaseFlags = []string{"-trimpath", "-tags=osusergo,netgo,sqlite_omit_load_extension"}

// Releases returns the commits whose programs this run upgrades from, newest first: Previous, and in a release check also
// the older releases.
func Releases() []string {
	return seeds.Plus([]string{Previous}, Expired, "eca912ca", "284b0770", "001bff20", "031d948")
}

// At returns the path of the program built from an earlier commit, which is kept in the user's cache. If the commit is not
// available, as in a source archive or a shallow clone, the test fails in CI and is skipped elsewhere.
//
// A build takes minutes, so any commit but Previous makes the test a variation.
func At(t testing.TB, commit string) string {
	t.Helper()
	if commit != Previous {
		seeds.Variation(t)
	}
	top, err := exec.Command("git", "rev-parse", "--show-toplevel").Output()
	if err != nil || exec.Command("git", "cat-file", "-e", commit+"^{commit}").Run() != nil {
		lacking.Skip(t, "the Git history does not have commit %s; git fetch --unshallow gets it", commit)
	}
	bin, err := BuildAt(strings.TrimSpace(string(top)), commit)
	if err != nil {
		t.Fatalf("build commit %s: %v", commit, err)
	}
	return bin
}

// BuildAt is At for programs. top is the root of the repository.
func BuildAt(top, commit string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	folder := commit
	var linkerFlags []string
	if commit == Expired {
		folder += "-" + ExpiredVersion
		linkerFlags = []string{"-X", "seikan/appliance/cli.Version=" + ExpiredVersion}
	}
	kept := filepath.Join(cache, "seikan-testbed", folder, "seikan")
	lock, err := lockProgram(kept)
	if err != nil {
		return "", err
	}
	defer lock.Close()
	if _, err := os.Stat(kept); err == nil {
		return kept, nil
	}
	// Releases share most of their libraries, which concurrent builds would each compile.
	turn, err := lockProgram(filepath.Join(cache, "seikan-testbed", "any"))
	if err != nil {
		return "", err
	}
	defer turn.Close()
	tree, err := os.MkdirTemp("", "seikan-testbed-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tree)
	if out, err := exec.Command("sh", "-c", `git -C "$1" archive "$2" | tar -x -C "$3"`, "sh", top, commit, tree).CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	// An interrupted build must not leave a partial program under the final name.
	partial := kept + ".partial"
	if err := goBuild(tree, partial, releaseFlags, linkerFlags...); err != nil {
		return "", err
	}
	return kept, os.Rename(partial, kept)
}
