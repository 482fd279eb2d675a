//go:build connectors

package hive

import (
	"crypto/rand"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// load drives the sink of one table as the engine does.
type load struct {
	*testing.T
	block string
	sink  *sink
	task  plugin.Task
}

func (l *load) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *load) options(spec *option.Spec, more string) *option.Values {
	tree, err := conf.Parse("job.conf", []byte(l.block+"\n"+more), conf.Options{})
	l.must(err)
	values, problems := spec.Parse(tree)
	l.must(problems.Err())
	return values
}

// begin starts a new job.
func (l *load) begin(id, options string) {
	l.task = plugintest.Task(l.T, 1)
	l.task.JobID = id
	l.task.RunID = id
	f, _ := plugin.FindSink(pluginName)
	s, err := f.New(l.Context(), plugin.Job{ID: id, Log: l.task.Log}, plugintest.Schema(), l.options(f.Spec, options))
	l.must(err)
	l.sink = s.(*sink)
	l.must(l.sink.PrepareTable(l.Context(), l.task))
}

// restart begins an attempt from a checkpoint that is acknowledged or not.
func (l *load) restart(commits []plugin.State, acknowledged bool) {
	l.task.Attempt++
	l.task.Committed = acknowledged
	c, err := l.sink.Committer(l.Context(), l.task)
	l.must(err)
	l.must(c.Recover(l.Context(), commits))
	l.must(c.Commit(l.Context(), commits))
	l.must(c.Close())
}

// write gives a new writer the rows from+1 to to, and a barrier.
func (l *load) write(from, to int64, barrier record.Barrier, states ...plugin.State) plugin.Prepared {
	w, err := plugin.OpenWriter(l.Context(), l.sink, l.task, states)
	l.must(err)
	l.must(w.Write(l.Context(), 0, plugintest.Batch(l.sink.input, "s", from, to)))
	prepared, err := plugintest.Prepare(l.Context(), w, barrier)
	l.must(err)
	l.must(w.Close())
	return prepared
}

// holds checks the sorted IDs of the published rows.
func (l *load) holds(want string) {
	l.Helper()
	f, _ := plugin.FindSource(pluginName)
	source, err := f.New(l.Context(), l.sink.job, l.options(f.Spec, ""))
	l.must(err)
	var ids []string
	_, err = plugin.ReadSample(l.Context(), l.task, source, plugin.WholeData, func(b *record.Batch) {
		for row := range b.Rows() {
			ids = append(ids, b.Data.Column(0).ValueStr(row))
		}
	})
	l.must(err)
	slices.Sort(ids)
	if strings.Join(ids, " ") != want {
		l.Fatalf("the table has %v, want %s", ids, want)
	}
}

func (l *load) staged(p plugin.Prepared, want bool) {
	l.Helper()
	if got, err := l.sink.StillStaged(l.Context(), l.task, p.Commits); got != want || err != nil {
		l.Fatalf("still staged: %v, %v", got, err)
	}
}

func provisional(id int64) record.Barrier {
	return record.Barrier{Checkpoint: id, Kind: record.Checkpoint, Provisional: true}
}

func completed(id int64) record.Barrier {
	return record.Barrier{Checkpoint: id, Kind: record.CompletedPoint}
}

func withheldFiles(s *site) {
	for options, want := range map[string]string{
		"":                           "1 2 2 3 4 5",
		"data_save_mode = DROP_DATA": "2 3 4 5",
		"partition_by = [name], overwrite = true":                          "1 2 3 4 5",
		"partition_by = [name], overwrite = true, overwrite_scope = TABLE": "2 3 4 5",
	} {
		name := "default.withheld_" + strings.ToLower(rand.Text())
		l := &load{T: s.t, block: fmt.Sprintf("metastore_uri = %q, table_name = %q", s.env["HIVE_METASTORE_URI"], name)}
		l.begin("1", options)
		stored, err := l.sink.open(l.Context(), l.task)
		l.must(err)
		files := func() (names []string) {
			l.must(filepath.WalkDir(stored.location.Path, func(name string, entry fs.DirEntry, err error) error {
				if err == nil && !entry.IsDir() {
					names = append(names, name)
				}
				return err
			}))
			return names
		}
		l.restart(l.write(0, 2, completed(1)).Commits, false)
		before := files()

		l.begin("2", options)
		lost := l.write(5, 7, provisional(1))
		l.restart(lost.Commits, true)
		l.staged(lost, true)
		added := slices.DeleteFunc(files(), func(name string) bool { return slices.Contains(before, name) })
		l.must(os.Remove(added[len(added)-1]))
		l.staged(lost, false)
		l.restart(nil, false) // as after a failure or cancel
		if left := files(); !slices.Equal(left, before) {
			l.Fatalf("the files are %v, want %v", left, before)
		}

		l.begin("3", options)
		first := l.write(1, 3, provisional(1))
		l.restart(first.Commits, false)
		second := l.write(3, 4, provisional(2), first.Writer)
		l.write(8, 9, provisional(3), second.Writer) // never completed
		l.restart(second.Commits, true)
		l.staged(second, true)
		l.holds("1 2")
		if names, err := stored.partitionNames(l.Context()); err != nil || len(names) > 2 {
			l.Fatalf("partitions before the end: %v, %v", names, err)
		}
		last := l.write(4, 5, completed(4), second.Writer)
		l.restart(slices.Concat(second.Commits, last.Commits), false)
		l.holds(want)
	}
}
