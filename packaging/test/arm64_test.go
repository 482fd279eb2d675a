package test

import (
	"bufio"
	"crypto/sha256"
	"debug/elf"
	"encoding/hex"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// TestPackagesForTheOtherArchitectureHoldTheSame compares them with those for this one, and looks at
// the program in them.
func TestPackagesForTheOtherArchitectureHoldTheSame(t *testing.T) {
	seeds.Variation(t)
	asked(t)
	if runtime.GOARCH != "amd64" {
		t.Skip("it is what is tried everywhere")
	}
	m := boot(t, "other")
	deb := buildFor(t, "deb", older, "arm64")
	rpm := buildFor(t, "rpm", older, "arm64")
	tarball := buildFor(t, "tarball", older, "arm64")
	m.put(deb, rpm)
	deb = "/root/" + filepath.Base(deb)
	rpm = "/root/" + filepath.Base(rpm)
	if got := m.sh("dpkg-deb -f " + deb + " Architecture; rpm -qp --nosignature --qf '%{ARCH} %{OS}' " + rpm); got != "arm64\naarch64 linux" {
		t.Errorf("the packages say they are for %q", got)
	}
	m.readByOldRpm(rpm)
	golden(t, "deb", debList(m.sh("dpkg-deb -c "+deb)))
	golden(t, "rpm", rpmList(m.sh(rpmFiles+rpm)))
	list := func(path string) string {
		return run(t, ".", nil, "sh", "-c", "tar -tzvf "+path+" | sed -E 's/ +[0-9]+ / /'")
	}
	if got, want := list(tarball), list(build(t, "tarball", older)); got != want {
		t.Errorf("the tarballs differ:\n%s", difference(want, got))
	}
	m.sh("dpkg-deb -x " + deb + " /srv/deb && mkdir /srv/rpm && cd /srv/rpm && rpm2cpio " + rpm + " | cpio -id --quiet --no-absolute-filenames 2>/dev/null && cmp /srv/deb/usr/bin/seikan /srv/rpm/usr/bin/seikan")
	dir := t.TempDir()
	run(t, dir, nil, "tar", "-xzf", tarball)
	path := filepath.Join(dir, "seikan-"+older, "bin", "seikan")
	f, err := elf.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	if f.Machine != elf.EM_AARCH64 {
		t.Errorf("the program in the tarball is for %s", f.Machine)
	}
	if err := f.Close(); err != nil {
		t.Error(err)
	}
	if got, want := read(t, path), read(t, program(t, older, "arm64")); got != want {
		t.Error("the program in the tarball is another one")
	}
	sums(t)
}

// sums checks every file that is handed out against the list of checksums.
func sums(t *testing.T) {
	t.Helper()
	build(t, "deb", older)
	build(t, "tarball", older)
	dist := t.TempDir() // other tests still build
	for _, path := range glob(t, filepath.Join(distOf(older), "*.*")) {
		if err := os.Link(path, filepath.Join(dist, filepath.Base(path))); err != nil {
			t.Fatal(err)
		}
	}
	script(t, root, older, []string{"DIST=" + dist}, "sums")
	listed := map[string]string{}
	for s := bufio.NewScanner(strings.NewReader(read(t, filepath.Join(dist, "SHA256SUMS")))); s.Scan(); {
		sum, name, _ := strings.Cut(s.Text(), "  ")
		listed[name] = sum
	}
	for _, path := range glob(t, filepath.Join(dist, "*.*")) {
		sum := sha256.Sum256([]byte(read(t, path)))
		if name := filepath.Base(path); listed[name] != hex.EncodeToString(sum[:]) {
			t.Errorf("SHA256SUMS says %q of %s", listed[name], name)
		} else {
			delete(listed, name)
		}
	}
	if len(listed) > 0 {
		t.Errorf("SHA256SUMS lists %v, which are not there", listed)
	}
}
