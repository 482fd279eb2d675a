package file_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/filetest"
	"seikan/engine/connector/localfile"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// many is a file system with many files, a thousand in each directory.
type many struct {
	localfile.System
	files int
}

func (many) Stat(_ context.Context, path string) (file.Info, error) {
	return file.Info{Path: path, Dir: true}, nil
}

func (m many) Files(_ context.Context, dir string, do func(file.Info) error) error {
	for i := range m.files {
		name := fmt.Sprintf("%s/region=%03d/part-%05d-6b5c0e6a-0d5f-4a52-8f0e-3a2f1c9d7b11.c000.csv", dir, i/1000, i%1000)
		if err := do(file.Info{Path: name, Size: 1, ModTime: time.Unix(1, 0)}); err != nil {
			return err
		}
	}
	return nil
}

// TestManyFiles checks what a source holds in memory, and that it hands out every file: a million with SEIKAN_SOAK.
func TestManyFiles(t *testing.T) {
	const most = 30 // bytes for a file
	sys := many{files: 50_000}
	if seeds.Soak() {
		sys.files = 1_000_000
	}
	c := filetest.Case{Connector: file.Connector{Name: "Many", Open: func(context.Context, plugin.Job, *option.Values) (file.System, error) { return sys, nil }}}
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	s := c.Source(t, "/data", "path = \"$DIR\"\nfile_format_type = binary")
	runtime.GC()
	runtime.ReadMemStats(&after)
	used := (int(after.HeapAlloc) - int(before.HeapAlloc)) / sys.files
	t.Logf("%d bytes for each file", used)
	if used > most {
		t.Errorf("expected at most %d", most)
	}
	splits := splitsOf(t, s, plugintest.Task(t, 1))
	if len(splits) != sys.files || !slices.IsSortedFunc(splits, func(a, b plugin.Split) int { return strings.Compare(a.ID, b.ID) }) {
		t.Errorf("%d splits, expected %d in order", len(splits), sys.files)
	}
}
