package cli_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed"
)

// wantFiles checks the files below a directory, in order. T stands for a file that a sink has named.
func (b *bench) wantFiles(dir string, want ...string) {
	b.t.Helper()
	names := b.files(dir)
	for i, name := range names {
		if strings.HasPrefix(filepath.Base(name), "T_") {
			name = filepath.Dir(name) + "/T"
		}
		names[i] = strings.TrimPrefix(name, filepath.Join(b.dir, dir)+"/")
	}
	if !slices.Equal(names, want) {
		b.t.Errorf("%s has %q, want %q", dir, names, want)
	}
}

func (b *bench) touch(names ...string) {
	b.t.Helper()
	for _, name := range names {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(b.dir, name)), 0o700); err != nil {
			b.t.Fatal(err)
		}
		b.file(name, "id\n9\n")
	}
}

func TestP15CopyReplacesOnlyItsOwnFiles(t *testing.T) {
	b := newBench(t)
	b.touch("x.csv", "project/.git/HEAD", "project/src/main.go")
	replace := func(flags ...string) result {
		c := testbed.Command(t, b.state, append([]string{"copy", b.dir + "/x.csv", ".", "--replace"}, flags...)...)
		c.Dir = b.dir + "/project"
		return b.finish(c)
	}
	replace().check(t, 0, nil, nil)
	printed := b.file("project/job.conf", replace("--print").out)
	b.run("run", printed).check(t, 0, nil, nil)

	b.touch("project/mine.csv")
	replace().check(t, 2, nil, []string{"mine.csv", "--yes"})
	b.run("run", printed).check(t, 3, nil, []string{"mine.csv", "replace_files = FORMAT"})
	b.wantFiles("project", ".git/HEAD", "T", "job.conf", "mine.csv", "src/main.go")
	replace("--yes").check(t, 0, nil, nil)
	b.wantFiles("project", ".git/HEAD", "T", "job.conf", "src/main.go")
}

func TestP15CopyListsTheOtherFilesOfAllTables(t *testing.T) {
	b := newBench(t)
	b.touch("x.csv", "out/a/first.csv", "out/a/notes", "out/b/second.csv", "out/c/third.csv")
	db := "sqlite:" + b.dir + "/shop.db"
	for _, table := range []string{"/a", "/b"} {
		b.run("copy", b.dir+"/x.csv", db+table).check(t, 0, nil, nil)
	}
	b.run("copy", db, b.dir+"/out", "--replace").check(t, 2, nil, []string{"first.csv", "second.csv", "--yes"})
	b.run("copy", db, b.dir+"/out", "--replace", "--yes").check(t, 0, nil, nil)
	b.wantFiles("out", "a/T", "a/notes", "b/T", "c/third.csv")
}

func TestP15AJobDeletesNeitherItsFileNorTheState(t *testing.T) {
	b := newBench(t)
	b.touch("jobs/notes")
	job := b.file("jobs/x.conf", `env { parallelism = 1 }
source { FakeSource { schema { fields { id = int } } } }
sink { LocalFile { path = "${out}", data_save_mode = DROP_DATA } }`)
	for _, command := range []string{"run", "check"} {
		b.run(command, job, "-i", "out="+b.dir+"/jobs").check(t, 3, nil, []string{"the job file"})
		b.run(command, job, "-i", "out="+b.state).check(t, 3, nil, []string{"the state directory"})
	}
	b.wantFiles("jobs", "notes", "x.conf")
}

func TestP15ThePrintedJobOfAFileReplacesOnlyThatFile(t *testing.T) {
	b := newBench(t)
	b.touch("out/y.csv", "out/y_1.csv")
	printed := b.run("copy", b.file("out/x.csv", "id\n1\n"), b.dir+"/out/y.csv", "--replace", "--print").out
	b.run("run", b.file("job.conf", printed)).check(t, 0, nil, nil)
	b.wantFiles("out", "x.csv", "y.csv", "y_1.csv")
	if text, err := os.ReadFile(b.dir + "/out/y.csv"); string(text) != "id\n1\n" {
		t.Errorf("y.csv has %q: %v", text, err)
	}
	split := strings.Replace(printed, "env {", "env {\ncheckpoint.interval = 500", 1)
	b.run("check", b.file("split.conf", split)).check(t, 3, nil, []string{"without checkpoint.interval"})
}

func TestP15APartitionedCopyDeletesWhatItHasListed(t *testing.T) {
	b := newBench(t)
	replace := func(rows string, flags ...string) result {
		args := []string{"copy", b.file("x.csv", "id,v\n"+rows), b.dir + "/out/", "--replace", "--set", `sink.partition_by=["v"]`, "--set", "sink.have_partition=true"}
		return b.run(append(args, flags...)...)
	}
	replace("1,a\n2,b\n").check(t, 0, nil, nil)
	b.touch("out/top.csv", "out/v=b/f.csv", "out/v=b/notes")
	replace("3,a\n").check(t, 2, nil, []string{"top.csv", "v=b/f.csv"})
	replace("3,a\n", "--yes").check(t, 0, nil, nil)
	b.wantFiles("out", "v=a/T", "v=b/T", "v=b/notes")
}
