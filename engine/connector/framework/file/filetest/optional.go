package filetest

import (
	"errors"
	"io/fs"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file"
)

// renameNew tests a file.Exclusive.
func renameNew(p testDir) {
	x, ok := p.sys.(file.Exclusive)
	if !ok {
		return
	}
	ctx := p.Context()
	for _, content := range []string{"", "new", strings.Repeat("large", 2<<20)} {
		p.write("old", "old")
		p.write("from", content)
		if err := x.RenameNew(ctx, p.dir+"/from", p.dir+"/old"); !errors.Is(err, fs.ErrExist) {
			p.Errorf("a file was replaced: %v", err)
		}
		p.expect("old", "old")
		p.expect("from", content)
		p.must(x.RenameNew(ctx, p.dir+"/from", p.dir+"/in/new"))
		p.expect("in/new", content)
		p.gone("from")
		if err := x.RenameNew(ctx, p.dir+"/from", p.dir+"/other"); !errors.Is(err, fs.ErrNotExist) {
			p.Errorf("a missing file was moved: %v", err)
		}
		p.must(p.sys.Remove(ctx, p.dir+"/in/new"))
	}
}

// stage tests a file.Stager.
func stage(p testDir) {
	s, ok := p.sys.(file.Stager)
	if !ok {
		return
	}
	ctx := p.Context()
	for _, content := range []string{"", "some", strings.Repeat("large", 3<<20)} {
		staged := p.dir + "/staged/1/a b+%.csv"
		final := p.dir + "/out/a b+%.csv"
		h, err := s.Stage(ctx, staged, final)
		p.fill(h, err, []byte(content))
		p.gone("out/a b+%.csv")
		if _, err := p.sys.Stat(ctx, staged); err != nil {
			p.Error(err)
		}
		p.must(p.sys.Rename(ctx, staged, final))
		p.expect("out/a b+%.csv", content)
		if err := p.sys.Rename(ctx, staged, final); !errors.Is(err, fs.ErrNotExist) {
			p.Errorf("a file was moved twice: %v", err)
		}

		h, err = s.Stage(ctx, staged, final)
		p.fill(h, err, []byte("other"))
		p.must(p.sys.RemoveAll(ctx, p.dir+"/staged"))
		if err := p.sys.Rename(ctx, staged, final); !errors.Is(err, fs.ErrNotExist) {
			p.Errorf("a removed file was moved: %v", err)
		}
		p.expect("out/a b+%.csv", content)

		h, err = s.Stage(ctx, staged, final)
		p.must(err)
		_, err = h.Write([]byte(content))
		p.must(err)
		_ = h.Close() // without Sync, as after an error
		p.must(p.sys.RemoveAll(ctx, p.dir+"/staged"))
		p.expect("out/a b+%.csv", content)
		p.must(p.sys.RemoveAll(ctx, p.dir+"/out"))
	}
}

// identity tests a file.Locator.
func identity(p testDir) {
	l, ok := p.sys.(file.Locator)
	if !ok {
		return
	}
	p.write("a/b/file", "1")
	p.write("c/file", "2")
	last := func(path string) string {
		ids := l.Within(p.Context(), path)
		if len(ids) == 0 {
			p.Fatalf("%s has no identity", path)
		}
		return ids[len(ids)-1]
	}
	if !slices.Contains(l.Within(p.Context(), p.dir+"/a/b"), last(p.dir+"/a")) || last(p.dir+"/a") != last(p.dir+"/a/") || last(p.dir+"/a") == last(p.dir+"/c") ||
		slices.Contains(l.Within(p.Context(), p.dir+"/a/b"), last(p.dir+"/c")) {
		p.Errorf("%q, %q", l.Within(p.Context(), p.dir+"/a/b"), l.Within(p.Context(), p.dir+"/c"))
	}
}
