// Package filetest has the tests that every file system and every file connector passes.
package filetest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"seikan/engine/connector/framework/file"
	"seikan/engine/plugin"
)

// System runs the suite for file systems. open returns a file system and a new directory in it, without files.
func System(t *testing.T, open func(t *testing.T) (file.System, string)) {
	for name, test := range map[string]func(p testDir){
		"Names": names, "Missing": missing, "Directories": directories, "Replace": replace, "EmptyFile": emptyFile, "RandomAccess": randomAccess,
		"Concurrency": concurrency, "RenameNew": renameNew, "Stage": stage, "Identity": identity, "ManyFiles": manyFiles,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sys, dir := open(t)
			test(testDir{T: t, sys: sys, dir: strings.TrimSuffix(dir, "/")})
		})
	}
}

// testDir is a directory of a file system to test in.
type testDir struct {
	*testing.T
	sys file.System
	dir string
}

func (p testDir) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

func (p testDir) fill(h file.Handle, err error, content []byte) {
	p.Helper()
	p.must(err)
	for len(content) > 0 {
		n := min(len(content), 1<<20)
		_, err := h.Write(content[:n])
		p.must(err)
		content = content[n:]
	}
	p.must(h.Sync())
	p.must(h.Close())
}

func (p testDir) write(name, content string) {
	p.Helper()
	h, err := p.sys.Create(p.Context(), p.dir+"/"+name)
	p.fill(h, err, []byte(content))
}

func (p testDir) read(name string) string {
	p.Helper()
	r, err := p.sys.Open(p.Context(), p.dir+"/"+name)
	p.must(err)
	content, err := io.ReadAll(r)
	p.must(errors.Join(err, r.Close()))
	return string(content)
}

func (p testDir) expect(name, content string) {
	p.Helper()
	if got := p.read(name); got != content {
		p.Errorf("%s has %.50q, want %.50q", name, got, content)
	}
}

// list returns the names in a directory. Those of directories end with a slash.
func (p testDir) list(name string) []string {
	p.Helper()
	dir := path.Join(p.dir, name)
	entries, err := p.sys.ReadDir(p.Context(), dir)
	p.must(err)
	var out []string
	for _, e := range entries {
		below, ok := strings.CutPrefix(e.Path, dir+"/")
		if !ok || strings.Contains(below, "/") {
			p.Errorf("%s is listed in %s", e.Path, dir)
		}
		if e.Dir {
			below += "/"
		}
		out = append(out, below)
	}
	slices.Sort(out)
	return out
}

func (p testDir) expectList(dir string, want ...string) {
	p.Helper()
	if got := p.list(dir); !slices.Equal(got, want) {
		p.Errorf("%q has %q, want %q", dir, got, want)
	}
}

// gone fails unless a path does not exist.
func (p testDir) gone(name string) {
	p.Helper()
	if _, err := p.sys.Stat(p.Context(), p.dir+"/"+name); !errors.Is(err, fs.ErrNotExist) {
		p.Errorf("%s is there: %v", name, err)
	}
}

// oddNames are valid file names that must be escaped in URLs, commands or patterns.
var oddNames = []string{"a b", " leading", "a+b", "100%", "%41", "a%2Fb", "a#b", "a?b=c&d", "订单 数据", "ümlaut", "quo'te", `dou"ble`, "a;b", "[a]*{b}", "a:b", "@a=b,c$!",
	strings.Repeat("long", 50), strings.Repeat("长", 70)}

func names(p testDir) {
	for _, name := range oddNames {
		if h, err := p.sys.Create(p.Context(), p.dir+"/"+name); errors.Is(errors.Join(err, closed(h)), fs.ErrInvalid) {
			continue // the system rejects such names
		}
		p.must(p.sys.Remove(p.Context(), p.dir+"/"+name))
		for _, file := range []string{name + ".csv", "in " + name + "/" + name} {
			p.write(file, name)
			info, err := p.sys.Stat(p.Context(), p.dir+"/"+file)
			p.must(err)
			if info.Path != p.dir+"/"+file || info.Size != int64(len(name)) || info.Dir || info.ModTime.IsZero() {
				p.Errorf("%s: %+v", file, info)
			}
			p.expect(file, name)
		}
		p.expectList("in "+name, name)
		p.must(p.sys.Rename(p.Context(), p.dir+"/"+name+".csv", p.dir+"/moved "+name+"/"+name))
		p.gone(name + ".csv")
		p.expect("moved "+name+"/"+name, name)
		p.must(p.sys.Remove(p.Context(), p.dir+"/in "+name+"/"+name))
		p.gone("in " + name + "/" + name)
		p.must(p.sys.RemoveAll(p.Context(), p.dir+"/in "+name))
		p.gone("in " + name)
	}
}

func closed(h file.Handle) error {
	if h == nil {
		return nil
	}
	return h.Close()
}

func missing(p testDir) {
	ctx, none := p.Context(), p.dir+"/none"
	p.write("x", "x")
	_, stat := p.sys.Stat(ctx, none)
	_, list := p.sys.ReadDir(ctx, none)
	for what, err := range map[string]error{"Stat": stat, "ReadDir": list, "Rename": p.sys.Rename(ctx, none, p.dir+"/x"), "Remove": p.sys.Remove(ctx, none)} {
		if !errors.Is(err, fs.ErrNotExist) {
			p.Errorf("%s: %v", what, err)
		}
	}
	r, err := p.sys.Open(ctx, none)
	if err == nil { // some systems ask on the first read
		_, err = r.Read(make([]byte, 1))
		r.Close()
	}
	if !errors.Is(err, fs.ErrNotExist) {
		p.Errorf("Open: %v", err)
	}
	at, err := p.sys.OpenAt(ctx, none)
	if err == nil {
		_, err = at.ReadAt(make([]byte, 1), 0)
		at.Close()
	}
	if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, plugin.ErrNotSeekable) {
		p.Errorf("OpenAt: %v", err)
	}
	p.must(p.sys.RemoveAll(ctx, none))
	p.expect("x", "x")
}

func directories(p testDir) {
	ctx := p.Context()
	p.must(p.sys.MkdirAll(ctx, p.dir+"/a/b"))
	p.must(p.sys.MkdirAll(ctx, p.dir+"/a/b"))
	p.expectList("a/b")
	p.expectList("a", "b/")
	p.write("a/b/file", "1")
	p.write("a/b/c/d/file", "2")
	p.write("a/b-", "3") // sorts between a/b and a/b/
	p.expectList("a", "b-", "b/")
	p.expectList("a/b", "c/", "file")
	for _, name := range []string{"a", "a/b", "a/b/", "a/b/c"} {
		info, err := p.sys.Stat(ctx, p.dir+"/"+name)
		if err != nil || !info.Dir {
			p.Errorf("%s: %+v, %v", name, info, err)
		}
	}
	if err := p.sys.Remove(ctx, p.dir+"/a/b"); err == nil {
		p.Error("a directory with files was removed by Remove")
	}
	p.must(p.sys.Sync(ctx, p.dir+"/a/b"))
	p.must(p.sys.RemoveAll(ctx, p.dir+"/a/b"))
	p.gone("a/b")
	p.gone("a/b/c/d/file")
	p.expect("a/b-", "3")
	p.must(p.sys.MkdirAll(ctx, p.dir+"/empty"))
	p.must(p.sys.Remove(ctx, p.dir+"/empty"))
	p.gone("empty")
}

func replace(p testDir) {
	p.write("a", "a long text")
	p.write("a", "short")
	p.expect("a", "short")
	p.write("b", "other")
	p.must(p.sys.Rename(p.Context(), p.dir+"/a", p.dir+"/b"))
	p.gone("a")
	p.expect("b", "short")
	p.expectList("", "b")
}

func emptyFile(p testDir) {
	p.write("empty", "")
	p.expect("empty", "")
	p.must(p.sys.Rename(p.Context(), p.dir+"/empty", p.dir+"/moved"))
	info, err := p.sys.Stat(p.Context(), p.dir+"/moved")
	if err != nil || info.Size != 0 || info.Dir {
		p.Errorf("%+v, %v", info, err)
	}
}

func randomAccess(p testDir) {
	content := make([]byte, 12<<20+7)
	r := rand.New(rand.NewPCG(1, 2))
	for i := range content {
		content[i] = byte(r.Uint32())
	}
	p.write("large", string(content))
	if !bytes.Equal([]byte(p.read("large")), content) {
		p.Error("a large file differs when it is read")
	}
	f, err := p.sys.OpenAt(p.Context(), p.dir+"/large")
	if errors.Is(err, plugin.ErrNotSeekable) {
		return
	}
	p.must(err)
	var group errgroup.Group
	for i := range 60 {
		from := r.IntN(len(content))
		length := []int{1, 100, 70_000, 3 << 20}[i%4]
		group.Go(func() error {
			got := make([]byte, length)
			n, err := f.ReadAt(got, int64(from))
			want := content[from:min(from+length, len(content))]
			short := len(want) < length
			endsProperly := err == io.EOF || (err == nil && !short)
			if !bytes.Equal(got[:n], want) || !endsProperly {
				return fmt.Errorf("%d bytes from %d: %d, %w", length, from, n, err)
			}
			return nil
		})
	}
	p.must(group.Wait())
	if n, err := f.ReadAt(make([]byte, 9), int64(len(content))); n != 0 || err != io.EOF {
		p.Errorf("at the end: %d, %v", n, err)
	}
	p.must(f.Close())
}

func concurrency(p testDir) {
	var group errgroup.Group
	group.SetLimit(8)
	for i := range 40 {
		group.Go(func() error {
			name := fmt.Sprintf("%s/%d/file", p.dir, i%5)
			from := fmt.Sprintf("%s/staged/%d", p.dir, i)
			h, err := p.sys.Create(p.Context(), from)
			if err != nil {
				return err
			}
			_, err = io.WriteString(h, strings.Repeat("x", i))
			if err = errors.Join(err, h.Sync(), h.Close()); err != nil {
				return err
			}
			return p.sys.Rename(p.Context(), from, fmt.Sprint(name, i))
		})
	}
	p.must(group.Wait())
	for i := range 40 {
		p.expect(fmt.Sprintf("%d/file%d", i%5, i), strings.Repeat("x", i))
	}
	p.must(p.sys.RemoveAll(p.Context(), p.dir+"/staged"))
	p.expectList("", "0/", "1/", "2/", "3/", "4/")
}
