package test

import (
	"crypto/md5"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/lacking"
)

// host is a directory that a package's script takes for the root of a host, with commands of its own.
type host struct {
	t   *testing.T
	dir string
}

// newHost has the directories that a node has, a cluster key, and a systemctl that notes what it is told.
func newHost(t *testing.T) host {
	t.Helper()
	h := host{t, t.TempDir()}
	for _, d := range []string{"etc/default", "etc/seikan", "var/lib/seikan/state/deep", "var/log/seikan", "var/backups/seikan", "run/systemd/system", "bin"} {
		if err := os.MkdirAll(filepath.Join(h.dir, d), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	h.write("etc/seikan/seikan-cluster.key", "first")
	h.write("bin/systemctl", "#!/bin/sh\n[ \"$1\" != list-units ] || echo seikan.service loaded active\necho \"$@\" >>"+h.dir+"/told\n")
	h.write("bin/install", "#!/bin/sh\n") // makes directories of a user who is not there
	return h
}

func (h host) write(path, text string) {
	h.t.Helper()
	// A process that another test starts meanwhile would inherit the open file, and running the file would fail with ETXTBSY.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(filepath.Join(h.dir, path), []byte(text), 0o755); err != nil {
		h.t.Fatal(err)
	}
}

// script runs a script with every path of the host moved into its directory; before runs first, in
// the same mount namespace, which is the script's own, and after follows it.
func (h host) script(name, arguments, before, after string) (string, error) {
	h.t.Helper()
	moved := regexp.MustCompile(`/(etc|var|run|usr/share)/`).ReplaceAllString(read(h.t, "../scripts/"+name), h.dir+"/$1/")
	h.write("script", moved)
	c := exec.CommandContext(h.t.Context(), "sh", "-c", "set -e\n"+before+"\nsh ./script "+arguments+"\n"+after)
	if before != "" {
		c = exec.CommandContext(h.t.Context(), "unshare", append([]string{"--mount", "--map-root-user"}, c.Args...)...)
	}
	c.Dir = h.dir
	c.Env = append(os.Environ(), "PATH="+h.dir+"/bin:"+os.Getenv("PATH"))
	out, err := c.CombinedOutput()
	return string(out), err
}

// TestPurgeLeavesWhatIsMountedInside: a checkpoint directory may be a mount that other hosts share,
// from another file system or from the same one.
func TestPurgeLeavesWhatIsMountedInside(t *testing.T) {
	t.Parallel()
	if out, err := exec.Command("unshare", "--mount", "--map-root-user", "true").CombinedOutput(); err != nil {
		lacking.Skip(t, "a mount namespace is refused here: %s", out)
	}
	h := newHost(t)
	h.write("var/lib/seikan/state/deep/file", "")
	out, err := h.script("postremove.sh", "purge", `mkdir -p shared/dir 'var/lib/seikan/check point' var/lib/seikan/state/bound
touch shared/dir/file
mount --bind shared var/lib/seikan/state/bound
mount -t tmpfs none 'var/lib/seikan/check point'
touch 'var/lib/seikan/check point/file'`, `test -e 'var/lib/seikan/check point/file'`)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	has(t, out, "/var/lib/seikan/check point is a mount point", "/var/lib/seikan/state/bound is a mount point", "/var/lib/seikan stays, with what is left in it")
	if _, err := os.Stat(filepath.Join(h.dir, "shared/dir/file")); err != nil {
		t.Errorf("a mounted directory was emptied: %v", err)
	}
	for _, gone := range []string{"var/lib/seikan/state/deep", "var/log/seikan", "etc/seikan"} {
		if _, err := os.Lstat(filepath.Join(h.dir, gone)); err == nil {
			t.Errorf("%s is still there", gone)
		}
	}
}

// TestPurgeKeepsEveryKeyOfTheBackups: each installation has a key of its own.
func TestPurgeKeepsEveryKeyOfTheBackups(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.write("var/backups/seikan/state.db", "")
	for _, key := range []string{"first", "second", "second", "first"} {
		if err := os.MkdirAll(filepath.Join(h.dir, "etc/seikan"), 0o755); err != nil {
			t.Fatal(err)
		}
		h.write("etc/seikan/seikan-cluster.key", key)
		if out, err := h.script("postremove.sh", "purge", "", ""); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	kept := map[string]int{}
	found, err := filepath.Glob(filepath.Join(h.dir, "var/backups/seikan/*.key"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		kept[read(t, f)]++
	}
	if len(found) != 2 || kept["first"] != 1 || kept["second"] != 1 {
		t.Errorf("kept are %v with %v, want each of two keys once", found, kept)
	}
	if got := read(t, filepath.Join(h.dir, "var/backups/seikan/seikan-cluster.key")); got != "first" {
		t.Errorf("the first key was replaced by %q", got)
	}
}

// TestPurgeKeepsTheKeysWithoutDailyCopies: the backups that a restore reads are in another directory, or in a bucket.
func TestPurgeKeepsTheKeysWithoutDailyCopies(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	run(t, h.dir, nil, "sh", "-c", "rm -r var/backups && mkdir -p etc/seikan/instances/a etc/seikan/instances/b etc/seikan/instances/c")
	for path, text := range map[string]string{
		"etc/seikan/seikan-cluster.key.old":         "former",
		"etc/seikan/seatunnel.yaml":                 "seatunnel:\n  seikan:\n    cluster-key-file: own key # renamed\n",
		"etc/seikan/own key":                        "relative",
		"etc/seikan/instances/a/seikan-cluster.key": "instance",
		"etc/seikan/instances/b/seatunnel.yaml":     "seatunnel:\n  seikan: {cluster-key-file: '" + h.dir + "/var/lib/seikan/key'}\n",
		"var/lib/seikan/key":                        "absolute",
		"etc/seikan/instances/c/seatunnel.yaml":     "seatunnel:\n  seikan: {cluster-key-file: " + h.dir + "/run/key}\n",
		"run/key":                                   "outside",
	} {
		h.write(path, text)
	}
	out, err := h.script("postremove.sh", "purge", "", "test ! -e etc/seikan")
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	has(t, out, "is saved as "+h.dir+"/var/backups/seikan/seikan-cluster.key")
	const want = "700 absolute first former instance relative"
	saved := run(t, h.dir, nil, "sh", "-c", "cd var/backups/seikan && stat -c %a . && sort *.key")
	if got := strings.Join(strings.Fields(saved), " "); got != want {
		t.Errorf("the mode of the directory and the saved keys are %q, want %q", got, want)
	}
}

func TestPurgeDeletesNothingIfTheKeyCannotBeSaved(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.write("bin/cp", "#!/bin/sh\nexit 1\n")
	if out, err := h.script("postremove.sh", "purge", "", ""); err == nil {
		t.Errorf("the purge succeeds:\n%s", out)
	}
	has(t, read(t, filepath.Join(h.dir, "etc/seikan/seikan-cluster.key")), "first")
}

// TestUpgradeReadsTheUnitsEnvironmentAsSystemdDoes: values need no quotes there, and are not run.
func TestUpgradeReadsTheUnitsEnvironmentAsSystemdDoes(t *testing.T) {
	t.Parallel()
	for text, restarts := range map[string]bool{
		"":                           true,
		"SEATUNNEL_OPTS=-r master\n": true,
		"RESTART_ON_UPGRADE=true\n":  true,
		"RESTART_ON_UPGRADE=false\n": false,
		"SEATUNNEL_OPTS=-r $(touch ran)\nRESTART_ON_UPGRADE=\"false\"\n": false,
		"RESTART_ON_UPGRADE='false' # by hand\n":                         false,
		"RESTART_ON_UPGRADE=false\nRESTART_ON_UPGRADE=true\n":            true,
		"#RESTART_ON_UPGRADE=false\n":                                    true,
	} {
		h := newHost(t)
		h.write("etc/default/seikan", text)
		if out, err := h.script("postinstall.sh", "configure 0.1.0", "", ""); err != nil {
			t.Errorf("%q: %v\n%s", text, err, out)
			continue
		}
		if got := strings.Contains(read(t, filepath.Join(h.dir, "told")), "-s USR1 seikan.service\nrestart --no-block seikan.service"); got != restarts {
			t.Errorf("%q: restarted: %v, want %v", text, got, restarts)
		}
		if _, err := os.Stat(filepath.Join(h.dir, "ran")); err == nil {
			t.Errorf("%q was run", text)
		}
	}
}

// TestAnInstallationSaysHowToStartANode: also one after a removal, of which dpkg still knows the version.
func TestAnInstallationSaysHowToStartANode(t *testing.T) {
	t.Parallel()
	for systemctl, want := range map[string]bool{
		"#!/bin/sh\n": true, // no unit is enabled or running
		"#!/bin/sh\n[ \"$1\" != list-units ] || echo seikan.service loaded active\n":       false,
		"#!/bin/sh\n[ \"$1\" != list-unit-files ] || echo seikan-worker.service enabled\n": false,
	} {
		h := newHost(t)
		h.write("bin/systemctl", systemctl)
		out, err := h.script("postinstall.sh", "configure 0.1.0-1", "", "")
		if err != nil || strings.Contains(out, "systemctl enable --now seikan") != want {
			t.Errorf("%q: %v\n%s", systemctl, err, out)
		}
	}
}

// TestAnUpgradeDoesNotWaitForOtherNodes: they may be off, and dpkg would hang.
func TestAnUpgradeDoesNotWaitForOtherNodes(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.write("bin/sleep", "#!/bin/sh\necho sleep >>"+h.dir+"/told\n")
	h.write("bin/systemctl", `#!/bin/sh
case "$*" in
list-units*) echo seikan.service loaded activating ;;
restart*) touch restarted ;;
*InvocationID*) [ -e restarted ] && echo new || echo old ;;
*ActiveState*) echo activating ;;
*StatusText*) echo 'waiting for a master: no answer from n2:5801' ;;
esac
`)
	out, err := h.script("postinstall.sh", "configure 0.1.0-1", "", "")
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	has(t, out, "seikan.service is not ready yet: waiting for a master: no answer from n2:5801")
	if slept := strings.Count(read(t, filepath.Join(h.dir, "told")), "sleep"); slept == 0 || slept > 10 {
		t.Errorf("it waited %d seconds", slept)
	}
}

// TestAnOlderDebIsRefusedOverTheStateOfANewer: also when the newer was removed and its state is still there; the same
// one again is not, which is how an installation that stopped half-way is completed.
func TestAnOlderDebIsRefusedOverTheStateOfANewer(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("dpkg"); err != nil {
		lacking.Skip(t, "dpkg is not here")
	}
	h := newHost(t)
	for _, name := range []string{"getent", "groupadd", "useradd"} {
		h.write("bin/"+name, "#!/bin/sh\n")
	}
	for arguments, refused := range map[string]bool{
		"install":                     false,
		"install 0.1.0-1 0.1.0-1":     false,
		"install 0.1.1-1 0.1.0-1":     true,
		"upgrade 0.1.0-1 0.1.0-1":     false,
		"upgrade 0.0.9-1 0.1.0-1":     false,
		"upgrade 0.1.1-1 0.1.0-1":     true,
		"upgrade 0.1.0-1 0.1.0~rc1-1": true,
		"abort-upgrade 0.1.1-1":       false,
		"2":                           false, // rpm
	} {
		out, err := h.script("preinstall.sh", arguments, "", "")
		if (err != nil) != refused {
			t.Errorf("%s: %v, want refused: %v\n%s", arguments, err, refused, out)
		}
		if refused {
			has(t, out, "may not be able to read the state", "SEIKAN_ALLOW_DOWNGRADE=1")
		}
	}
}

// TestAnUpgradeWhoseSystemdDoesNotAnswerIsCompleted, as in a chroot that sees the host's /run.
func TestAnUpgradeWhoseSystemdDoesNotAnswerIsCompleted(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.write("bin/systemctl", "#!/bin/sh\necho 'Failed to connect to bus' >&2\nexit 1\n")
	for _, arguments := range []string{"configure", "configure 0.1.0", "1", "2"} {
		if out, err := h.script("postinstall.sh", arguments, "", ""); err != nil {
			t.Errorf("%s: %v\n%s", arguments, err, out)
		}
	}
}

// TestAnUpgradeClosesTheUnitsEnvironment: it was readable for everyone, and may hold secrets; a mode that somebody has
// chosen stays.
func TestAnUpgradeClosesTheUnitsEnvironment(t *testing.T) {
	t.Parallel()
	for was, closed := range map[string]bool{"644 root:root": true, "600 root:root": false, "644 root:admins": false} {
		h := newHost(t)
		h.write("etc/default/seikan", "KEY=secret\n")
		h.write("bin/stat", "#!/bin/sh\n[ ! -e \"$3\" ] || echo "+was+"\n")
		h.write("bin/chgrp", "#!/bin/sh\necho chgrp \"$@\" >>"+h.dir+"/told\n") // there is no such group here
		if out, err := h.script("postinstall.sh", "configure 0.1.0", "", ""); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		path := filepath.Join(h.dir, "etc/default/seikan")
		info, err := os.Stat(path)
		if err != nil || (info.Mode().Perm() == 0o640) != closed || strings.Contains(read(t, filepath.Join(h.dir, "told")), "chgrp seikan "+path) != closed || read(t, path) != "KEY=secret\n" {
			t.Errorf("%s becomes %v, %v", was, info, err)
		}
	}
}

// tree is what a tarball unpacks to, with a program that only says its version.
func tree(t *testing.T, version string) string {
	t.Helper()
	dir := t.TempDir()
	run(t, ".", nil, "sh", "-c", `cp -r ../home/. "$1"; mkdir -p "$1/share/man/man1" "$1/share/completions/bash" "$1/share/completions/zsh" "$1/share/completions/fish"
cp ../install.sh "$1/bin/"; cp -r ../../systemd ../scripts ../default ../profile.sh "$1/share/"; cp ../../LICENSE "$1/"
cd "$1"; touch share/man/man1/x.1.gz share/completions/bash/seikan share/completions/zsh/_seikan share/completions/fish/seikan.fish sbom.spdx.json third-party-notices.txt.gz
printf '#!/bin/sh\necho seikan %s\n' "$2" >bin/seikan; chmod 755 bin/*`, "sh", dir, version)
	return dir
}

// TestUpgradeOfTheDebKeepsWhatWasChanged: from a version whose files dpkg managed, then from one with defaults. Nobody is asked.
func TestUpgradeOfTheDebKeepsWhatWasChanged(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	h.write("bin/chgrp", "#!/bin/sh\n")
	h.write("bin/getent", "#!/bin/sh\n") // the user exists
	for _, d := range []string{"usr/share/seikan/defaults/seikan", "usr/share/seikan/defaults/default"} {
		if err := os.MkdirAll(filepath.Join(h.dir, d), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	names := []string{"seikan/same", "seikan/changed", "seikan/deleted", "default/seikan"}
	known := ""
	for _, name := range names {
		h.write("etc/"+name, "# shipped by 1\n")
		known += fmt.Sprintf(" %s/etc/%s %x\n", h.dir, name, md5.Sum([]byte("# shipped by 1\n")))
	}
	h.write("bin/dpkg-query", "#!/bin/sh\ncat <<E\n\n"+known+"E\n")
	h.write("etc/seikan/changed", "# by hand\n")
	if err := os.Remove(filepath.Join(h.dir, "etc/seikan/deleted")); err != nil {
		t.Fatal(err)
	}
	for _, version := range []string{"2", "3", "3"} {
		for _, name := range append(names, "seikan/new") {
			h.write("usr/share/seikan/defaults/"+name, "# shipped by "+version+"\n")
		}
		if out, err := h.script("preinstall.sh", "upgrade 1", "", ""); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		out, err := h.script("postinstall.sh", "configure 1", "", "")
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		for _, name := range []string{"seikan/same", "seikan/new", "default/seikan"} {
			if got := read(t, filepath.Join(h.dir, "etc", name)); got != "# shipped by "+version+"\n" {
				t.Errorf("%s is %q after the upgrade to %s", name, got, version)
			}
		}
		if got := read(t, filepath.Join(h.dir, "etc/seikan/changed")); got != "# by hand\n" {
			t.Errorf("a changed file is %q", got)
		}
		if _, err := os.Stat(filepath.Join(h.dir, "etc/seikan/deleted")); err == nil {
			t.Error("a deleted file is back")
		}
	}
	if out, err := h.script("postinstall.sh", "configure 3", "", ""); err != nil || strings.Contains(out, "is kept") {
		t.Errorf("without a new default: %v\n%s", err, out)
	}
}

// TestInstallUpgradesWhatNobodyChanged: a file of /etc that is as it was shipped becomes the new one, and one that was
// changed is kept until it is as shipped again.
func TestInstallUpgradesWhatNobodyChanged(t *testing.T) {
	t.Parallel()
	first, second := tree(t, "1"), tree(t, "2")
	root := t.TempDir()
	at := func(name string) string { return filepath.Join(root, "etc", name) }
	write := func(path, text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	install := func(from string) string { // what it says
		t.Helper()
		return run(t, from, []string{"DESTDIR=" + root}, "bin/install.sh")
	}
	install(first)
	for _, name := range []string{"hazelcast.yaml", "jvm_options", "seatunnel.yaml"} {
		write(filepath.Join(second, "config", name), "# shipped by 2\n")
	}
	write(at("seikan/seatunnel.yaml"), "# by hand\n")
	out := install(second)
	if read(t, at("seikan/hazelcast.yaml")) != "# shipped by 2\n" || strings.Contains(out, "hazelcast.yaml") {
		t.Errorf("what nobody changed is not upgraded: %s", out)
	}
	has(t, out, "/etc/seikan/seatunnel.yaml was changed and is kept")
	if read(t, at("seikan/seatunnel.yaml")) != "# by hand\n" || read(t, at("seikan/seatunnel.yaml.dist")) != "# shipped by 2\n" {
		t.Error("a changed file was overwritten, or the new one is not beside it")
	}
	if out := install(second); !strings.Contains(out, "seatunnel.yaml was changed") {
		t.Errorf("the second time it says %q", out)
	}
	write(at("seikan/seatunnel.yaml"), "# shipped by 2\n") // taken over
	if out := install(second); strings.Contains(out, "kept") {
		t.Errorf("what is as shipped is said to be changed: %s", out)
	}
	if _, err := os.Stat(at("seikan/seatunnel.yaml.dist")); err == nil {
		t.Error("a .dist stays that nobody needs")
	}
}

// TestSeaTunnelsScriptsAreShellScripts: schedulers call them by a shell, from anywhere, and through links.
func TestSeaTunnelsScriptsAreShellScripts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	run(t, ".", nil, "sh", "-c", `mkdir "$1/my home" "$1/path" && cp -r ../home/bin "$1/my home/" && cd "$1"
printf '#!/bin/sh\ncd "${0%%/*}" && printf "%%s|" "$PWD" "$@"\n' >"my home/bin/seikan" && chmod 755 "my home/bin/seikan"
ln -s "$1/my home/bin/seatunnel.sh" path/seatunnel.sh && ln -s "../my home/bin/seatunnel-cluster.sh" path/begin`, "sh", dir)
	bin := filepath.Join(dir, "my home", "bin")
	for _, c := range []struct{ from, call, name string }{
		{dir, "sh 'my home/bin/seatunnel.sh'", "seatunnel.sh"},
		{dir, "bash 'my home/bin/stop-seatunnel-cluster.sh'", "stop-seatunnel-cluster.sh"},
		{dir, "'./my home/bin/seatunnel-connector.sh'", "seatunnel-connector.sh"},
		{"/", "'" + bin + "/seatunnel.sh'", "seatunnel.sh"},
		{"/", "seatunnel.sh", "seatunnel.sh"}, // a link in PATH
		{"/", "bash seatunnel.sh", "seatunnel.sh"},
		{"/", "begin", "seatunnel-cluster.sh"},
		{bin, "sh seatunnel.sh", "seatunnel.sh"},
	} {
		out := run(t, c.from, []string{"PATH=" + dir + "/path:" + os.Getenv("PATH")}, "sh", "-c", c.call+` -c 'a file' ""`)
		if want := bin + "|" + c.name + "|-c|a file||"; out != want {
			t.Errorf("%s in %s calls %q, want %q", c.call, c.from, out, want)
		}
	}
	one := read(t, "../home/bin/seatunnel.sh")
	for _, name := range []string{"seatunnel-cluster.sh", "stop-seatunnel-cluster.sh", "seatunnel-connector.sh"} {
		if read(t, "../home/bin/"+name) != one {
			t.Errorf("%s has another text than seatunnel.sh", name)
		}
	}
}
