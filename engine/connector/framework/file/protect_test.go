package file_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/pathguard"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// sinkNamed is the name of a file of an earlier run, without its extension.
const sinkNamed = "T_7_0123456789_1_0_1_0"

func touch(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		put(t, dir, map[string]string{name: "old"})
	}
}

// wantOld checks which of the files of touch are left.
func wantOld(t *testing.T, dir string, want ...string) {
	t.Helper()
	var left []string
	for name, text := range tree(t, dir) {
		if text == "old" {
			left = append(left, name)
		}
	}
	slices.Sort(left)
	if want = slices.Sorted(slices.Values(want)); !slices.Equal(left, want) {
		t.Errorf("left are %q, want %q", left, want)
	}
}

func sinkOfJob(t *testing.T, job plugin.Job, dir, options string) plugin.Sink {
	t.Helper()
	f, _ := plugin.FindSink("localfile")
	opts, err := parse(t, f.Spec, dir, options+"\ntmp_path = \"$DIR/tmp\"")
	if err != nil {
		t.Fatal(err)
	}
	s, err := f.New(t.Context(), job, cities(), opts)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func prepareTable(t *testing.T, s plugin.Sink) error {
	return s.(plugin.TablePreparer).PrepareTable(t.Context(), plugintest.Task(t, 1))
}

// publish commits a row without the checks that precede a run.
func publish(t *testing.T, s plugin.Sink, city string) error {
	t.Helper()
	g := open(t, s, "1", 0)
	return g.committer.Commit(t.Context(), g.prepare(record.Checkpoint, city))
}

func TestP15ALimitedReplacementKeepsForeignFiles(t *testing.T) {
	t.Parallel()
	own := []string{sinkNamed + ".csv", sinkNamed + ".snappy.parquet", "T_7_0123456789_2_3r1_1_12.gz.json"}
	others := []string{"mine.csv", "MINE.CSV.gz", "T_shirts_0.csv", "T_7_0123456789_0_1_0.csv", sinkNamed + ".bak.csv", "export/" + sinkNamed + ".csv"}
	foreign := []string{"README.md", ".git/x.csv", ".x.csv", "_SUCCESS", "a.parquet", sinkNamed + ".csv.bak", sinkNamed, "job.csv", "state/x.csv"}
	for scope, left := range map[string][]string{"OWN": slices.Concat(foreign, others), "FORMAT": foreign} {
		dir := inMemory(t)
		out := dir + "/out"
		touch(t, out, slices.Concat(own, others, foreign)...)
		touch(t, dir, "linked/x.csv")
		if err := os.Symlink(dir+"/linked", out+"/link"); err != nil {
			t.Fatal(err)
		}
		s := sinkOfJob(t, plugin.Job{
			Services: plugin.Services{StateDirs: []string{out + "/state"}},
			File:     out + "/job.csv",
		}, dir, dropped+"replace_files = "+scope)
		err := prepareTable(t, s)
		list := ":\n    " + strings.Join(slices.Sorted(slices.Values(others)), "\n    ") + "\n  move"
		if refused := retry.IsPermanent(err) && strings.Contains(err.Error(), list); refused != (scope == "OWN") {
			t.Errorf("%s: %v", scope, err)
		}
		if err := errors.Join(publish(t, s, "a"), os.Remove(out+"/link")); err != nil {
			t.Fatal(err)
		}
		wantOld(t, out, left...)
		wantOld(t, dir+"/linked", "x.csv")
	}
}

func TestP15ASinkThatAppendsDoesNotWidenAReplacement(t *testing.T) {
	t.Parallel()
	dir := inMemory(t)
	touch(t, dir, "out/notes", "out/"+sinkNamed+".csv")
	appending := mustSink(t, cities(), dir, csvOut)
	appending.(plugin.SharedTargetSink).ShareTarget([]plugin.Sink{appending, mustSink(t, cities(), dir, dropped+"replace_files = OWN")})
	if err := publish(t, appending, "a"); err != nil {
		t.Fatal(err)
	}
	wantOld(t, dir, "out/notes")
}

func TestP15SaveModesRefuseToDeleteWhatIsProtected(t *testing.T) {
	dir := inMemory(t)
	t.Setenv("HOME", dir+"/users/ann")
	files := []string{"users/ann/a", "project/a", "project/lib/.git/refs/a", "worktree/.git", "jobs/x.conf", "var/state/a", "srv/a", "srv/node/a"}
	touch(t, dir, files...)
	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(dir+"/users/ann", link); err != nil {
		t.Fatal(err)
	}
	job := plugin.Job{
		Services: plugin.Services{
			StateDirs: []string{dir + "/var/state"},
			Guard:     pathguard.Of(dir + "/srv/node"),
		},
		File: dir + "/jobs/x.conf",
	}
	for path, want := range map[string]string{
		"$DIR/users/ann": "the home directory", "$DIR/users": "the home directory", link: "the home directory",
		"$DIR/project": "lib/.git is", "$DIR/project/lib/.git/refs": "lib/.git is", "$DIR/worktree": "worktree/.git is",
		"file://$DIR/jobs": "the job file", "$DIR/var": "the state directory", "$DIR/srv": "jobs must not reach",
	} {
		for _, mode := range []string{"data_save_mode = DROP_DATA", "schema_save_mode = RECREATE_SCHEMA"} {
			s := sinkOfJob(t, job, dir, `path = "`+path+`", `+mode)
			for _, err := range []error{prepareTable(t, s), publish(t, s, "a")} {
				if !retry.IsPermanent(err) || !strings.Contains(err.Error(), want) {
					t.Errorf("%s, %s: %v", path, mode, err)
				}
			}
		}
	}

	// A partition is named by the data.
	s := sinkOfJob(t, job, dir, byCity+`path = "$DIR/project", data_save_mode = DROP_DATA, partition_dir_expression = "${v0}"`)
	if err := errors.Join(prepareTable(t, s), publish(t, s, "Ulm")); err != nil {
		t.Error(err)
	}
	if err := publish(t, s, "lib"); !errors.As(err, new(plugin.RefusedDeletion)) {
		t.Errorf("a partition with a repository: %v", err)
	}

	touch(t, dir, "users/ann/out/.gitkeep", "users/ann/out/notes")
	s = sinkOfJob(t, job, dir, `path = "$DIR/users/ann/out", data_save_mode = DROP_DATA`)
	if err := errors.Join(prepareTable(t, s), publish(t, s, "a")); err != nil {
		t.Error(err)
	}
	wantOld(t, dir, files...)
}

func TestP15ARequestedDeletionKeepsSimilarNames(t *testing.T) {
	t.Parallel()
	const custom = "custom_filename = true, is_enable_transaction = false, file_name_expression = "
	foreign := []string{"T_shirts.csv", "T_shirts_0.csv", "budget 2024_1.csv", "f.csv", "1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed_0.csv", ".x/a.csv"}
	for _, options := range []string{
		"", byCity, byCity + `partition_dir_expression = "${v0}"`, custom + "f", custom + `"${uuid}"`, custom + `"${now}"`,
		custom + `"${now}", filename_time_format = "d-MMM-yyyy_HHmmss"`,
	} {
		dir := inMemory(t)
		touch(t, dir+"/out", foreign...)
		s := mustSink(t, cities(), dir, csvOut+options)
		if err := publish(t, s, "_a"); err != nil {
			t.Fatal(err)
		}
		drop, err := s.(plugin.Dropper).FindDrop(t.Context(), "")
		if err != nil || drop.Do == nil {
			t.Fatalf("%s: nothing to delete: %v", options, err)
		}
		if err := drop.Do(t.Context()); err != nil || len(tree(t, dir+"/out")) != len(foreign) {
			t.Errorf("%s: %v, %v", options, keys(tree(t, dir+"/out")), err)
		}
		wantOld(t, dir+"/out", foreign...)
	}
}
