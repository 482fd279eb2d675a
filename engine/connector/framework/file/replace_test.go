package file_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/localfile"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const (
	dropped   = csvOut + "data_save_mode = DROP_DATA\n"
	fixedName = "custom_filename = true\nis_enable_transaction = false\nfile_name_expression = f\n"
	byCity    = "have_partition = true\npartition_by = [city]\n"
)

// stage is a writer and a committer of a job.
type stage struct {
	t         *testing.T
	sink      plugin.Sink
	task      plugin.Task
	writer    plugin.Writer
	committer plugin.Committer
	at        int64
	state     plugin.State
}

func open(t *testing.T, s plugin.Sink, job string, subtask int, states ...plugin.State) *stage {
	t.Helper()
	g := &stage{t: t, sink: s, task: plugintest.Task(t, 1)}
	g.task.JobID = job
	g.task.RunID = "run " + job
	g.task.Subtask = subtask
	var err error
	if g.writer, err = plugin.OpenWriter(t.Context(), s, g.task, states); err != nil {
		t.Fatal(err)
	}
	if g.committer, err = s.Committer(t.Context(), g.task); err != nil {
		t.Fatal(err)
	}
	return g
}

// prepare writes the rows and returns what is to commit.
func (g *stage) prepare(kind record.BarrierKind, rows ...string) []plugin.State {
	g.t.Helper()
	if len(rows) > 0 {
		b := cityRows(cities(), rows...)
		defer b.Release()
		if err := g.writer.Write(g.t.Context(), 0, b); err != nil {
			g.t.Fatal(err)
		}
	}
	g.at++
	p, err := plugintest.Prepare(g.t.Context(), g.writer, record.Barrier{Checkpoint: g.at, Kind: kind})
	if err != nil {
		g.t.Fatal(err)
	}
	g.state = p.Writer
	return p.Commits
}

func (g *stage) commit(states []plugin.State) {
	g.t.Helper()
	if err := g.committer.Commit(g.t.Context(), states); err != nil {
		g.t.Fatal(err)
	}
}

// holds checks the rows below out, as the sorted second column, and that nothing else is left.
func holds(t *testing.T, dir, want string) {
	t.Helper()
	var got []string
	for name, text := range tree(t, filepath.Join(dir, "out")) {
		if strings.Contains(name, ".seikan") {
			t.Errorf("left behind: %s", name)
		}
		for line := range strings.Lines(text) {
			got = append(got, strings.Split(strings.TrimSpace(line), ",")[1])
		}
	}
	slices.Sort(got)
	if s := strings.Join(got, " "); s != want {
		t.Errorf("out has the rows %q, want %q", s, want)
	}
	if left := tree(t, filepath.Join(dir, ".seikan-tmp")); len(left) > 0 {
		t.Errorf("left behind: %v", keys(left))
	}
}

func old(t *testing.T) string {
	t.Helper()
	dir := inMemory(t)
	put(t, dir, map[string]string{"out/f_0.csv": "1,old,0", "out/sub/more": "2,old,0"})
	return dir
}

func TestOldFilesGoWithTheFirstCommit(t *testing.T) {
	t.Parallel()
	for _, options := range []string{dropped, csvOut + "schema_save_mode = RECREATE_SCHEMA\n", dropped + fixedName, dropped + fixedName + "single_file_mode = true"} {
		dir := old(t)
		s := mustSink(t, cities(), dir, options)
		a, b := open(t, s, "1", 0), open(t, s, "1", 1)
		if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), a.task); err != nil {
			t.Fatal(err)
		}
		if n := len(a.prepare(record.Checkpoint)); n > 0 {
			t.Errorf("%d commits without rows", n)
		}
		first := a.prepare(record.Checkpoint, "a")
		holds(t, dir, "old old")
		a.commit(first)
		second := b.prepare(record.Checkpoint, "b") // its first one, but not that of the run
		a.commit(slices.Concat(first, second))
		a.commit(slices.Concat(second, a.prepare(record.CompletedPoint, "c"), b.prepare(record.CompletedPoint)))
		holds(t, dir, "a b c")
		a.commit(first) // a late repetition, when nothing shows the job's files any more
		holds(t, dir, "a b c")
	}
}

// If the process dies when everything is committed, the restored job starts its writers once more.
func TestACompletedJobMayBeRestored(t *testing.T) {
	t.Parallel()
	for _, options := range []string{dropped, dropped + fixedName, dropped + byCity + "is_partition_field_write_in_file = true\n"} {
		dir := inMemory(t)
		put(t, dir, map[string]string{"out/city=a/old": "1,old,0"})
		s := mustSink(t, cities(), dir, options)
		a := open(t, s, "1", 0)
		last := a.prepare(record.CompletedPoint, "a")
		a.commit(last)
		for _, pending := range [][]plugin.State{last, nil} {
			a = open(t, s, "1", 0, a.state)
			if err := a.committer.Recover(t.Context(), pending); err != nil {
				t.Fatal(err)
			}
			a.commit(a.prepare(record.CompletedPoint))
			holds(t, dir, "a")
		}
	}
}

func TestAJobWithoutRowsReplacesByNothingAtItsEnd(t *testing.T) {
	t.Parallel()
	dir := old(t)
	s := mustSink(t, cities(), dir, dropped)
	a, b := open(t, s, "1", 0), open(t, s, "1", 1)
	commits := slices.Concat(b.prepare(record.CompletedPoint), a.prepare(record.CompletedPoint))
	holds(t, dir, "old old")
	a.commit(commits)
	a.commit(commits)
	holds(t, dir, "")
}

// tmp_path may be inside path, under another name.
func TestStagedFilesInsidePathStay(t *testing.T) {
	t.Parallel()
	dir := old(t)
	if err := os.Symlink(filepath.Join(dir, "out"), filepath.Join(dir, "tmp")); err != nil {
		t.Fatal(err)
	}
	put(t, dir, map[string]string{"other/keep": "x"})
	for link, to := range map[string]string{"out/up": dir, "out/other": filepath.Join(dir, "other")} {
		if err := os.Symlink(to, filepath.Join(dir, link)); err != nil {
			t.Fatal(err)
		}
	}
	a := open(t, mustSink(t, cities(), dir, dropped), "1", 0)
	a.commit(a.prepare(record.CompletedPoint, "a"))
	if _, err := os.Stat(filepath.Join(dir, "other", "keep")); err != nil {
		t.Errorf("deleted through a link: %v", err)
	}
	if err := errors.Join(a.writer.Close(), a.committer.Close()); err != nil {
		t.Fatal(err)
	}
	holds(t, dir, "a")
}

func TestOnlyWrittenPartitionsAreReplaced(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"", fixedName} {
		dir := inMemory(t)
		put(t, dir, map[string]string{"out/city=a/f_0.csv": "1,old-a,0", "out/city=b/f_0.csv": "1,old-b,0", "out/city=c/f_0.csv": "1,old-c,0"})
		s := mustSink(t, cities(), dir, dropped+byCity+"is_partition_field_write_in_file = true\n"+name)
		a, b := open(t, s, "1", 0), open(t, s, "1", 1)
		a.commit(slices.Concat(a.prepare(record.Checkpoint, "a"), b.prepare(record.Checkpoint, "a", "b")))
		holdsIgnoringMarkers(t, dir, "a a b old-c")
		a.commit(slices.Concat(b.prepare(record.Checkpoint, "a"), a.prepare(record.Checkpoint, "b")))
		a.commit(slices.Concat(a.prepare(record.CompletedPoint, "a"), b.prepare(record.CompletedPoint)))
		holds(t, dir, "a a a a b b old-c")
	}
}

func holdsIgnoringMarkers(t *testing.T, dir, want string) {
	t.Helper()
	var got []string
	for _, text := range tree(t, filepath.Join(dir, "out")) {
		for line := range strings.Lines(text) {
			got = append(got, strings.Split(strings.TrimSpace(line), ",")[1])
		}
	}
	slices.Sort(got)
	equal(t, got, strings.Fields(want))
}

func TestOfOverlappingRunsTheLaterReplacesAll(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"", fixedName} {
		dir := old(t)
		s := mustSink(t, cities(), dir, dropped+name)
		a, b := open(t, s, "1", 0), open(t, s, "2", 0)
		x := a.prepare(record.CompletedPoint, "a", "a")
		y := b.prepare(record.CompletedPoint, "b", "b")
		a.commit(x)
		holds(t, dir, "a a")
		b.commit(y)
		holds(t, dir, "b b")
	}
}

// A run with checkpoints that has lost its files to another run must not add the rest of them.
func TestARunThatWasReplacedStops(t *testing.T) {
	t.Parallel()
	for _, finished := range []bool{false, true} {
		dir := old(t)
		s := mustSink(t, cities(), dir, dropped)
		a, b := open(t, s, "1", 0), open(t, s, "2", 0)
		a.commit(a.prepare(record.Checkpoint, "a"))
		b.commit(b.prepare(record.Checkpoint, "b"))
		if finished {
			b.commit(b.prepare(record.CompletedPoint))
		}
		err := a.committer.Commit(t.Context(), a.prepare(record.CompletedPoint, "a"))
		wrong(t, err, "has replaced the files in "+dir+"/out", "job (1)")
		if !retry.IsPermanent(err) {
			t.Error("it would be tried again")
		}
		if !finished {
			b.commit(b.prepare(record.CompletedPoint))
		}
		holds(t, dir, "b")
	}
}

func TestSinksOfAJobReplaceADirectoryOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ one, two string }{
		{dropped + fixedName, dropped + fixedName},
		{csvOut + fixedName, dropped + fixedName}, // if one of them replaces old files, both do
		{dropped, strings.Replace(dropped, "out", "out/below", 1)},
		{dropped, strings.Replace(csvOut, "out", "out/below", 1)},
	} {
		dir := old(t)
		put(t, dir, map[string]string{"out/below/old": "1,old,0"})
		one := mustSink(t, cities(), dir, c.one)
		two := mustSink(t, cities(), dir, c.two)
		for _, s := range []plugin.Sink{one, two} {
			s.(plugin.SharedTargetSink).ShareTarget([]plugin.Sink{one, two})
		}
		a, b := open(t, one, "1", 0), open(t, two, "1", 0)
		b.task.Pipeline = 2
		a.commit(a.prepare(record.CompletedPoint, "a"))
		b, last := open(t, two, "1", 0), []plugin.State(nil)
		b.task.Pipeline = 2
		b.committer, _ = two.Committer(t.Context(), b.task)
		last = b.prepare(record.CompletedPoint, "b")
		b.commit(last)
		holds(t, dir, "a b")
	}
}

// A job that an earlier version began had its old files deleted at its start.
func TestAJobOfAnEarlierVersionKeepsItsFiles(t *testing.T) {
	t.Parallel()
	dir := inMemory(t)
	put(t, dir, map[string]string{"out/f_0.csv": "1,first,0", "tmp/T/NON_PARTITION/f_1.csv": "1,second,0"})
	s := mustSink(t, cities(), dir, dropped+fixedName)
	a := open(t, s, "1", 0, plugin.State{Version: 1, Data: []byte(`{"checkpoint":2,"wrote":true,"next":{"":2}}`)})
	a.at = 2
	commit := fmt.Sprintf(`{"dir":"%s/tmp/T","path":"%s/out","files":[{"name":"f_1.csv"}]}`, dir, dir)
	a.commit([]plugin.State{{Version: 1, Data: []byte(commit)}})
	a.commit(a.prepare(record.CompletedPoint, "third"))
	holds(t, dir, "first second third")
}

// mortal is a System that dies at one of its steps: before it, or halfway through.
type mortal struct {
	localfile.System
	left *atomic.Int64
	half bool
}

var errKilled = errors.New("killed")

func (m mortal) step(do func() error, half func()) error {
	left := m.left.Add(-1)
	if left > 0 {
		return do()
	}
	if left == 0 && m.half {
		half()
	}
	return errKilled
}

func (m mortal) Create(ctx context.Context, p string) (h file.Handle, err error) {
	err = m.step(func() error {
		h, err = m.System.Create(ctx, p)
		return err
	}, func() { os.WriteFile(p, []byte("{"), 0o600) })
	return h, err
}

func (m mortal) Rename(ctx context.Context, from, to string) error {
	do := func() error { return m.System.Rename(ctx, from, to) }
	return m.step(do, func() { _ = do() })
}

func (m mortal) RenameNew(ctx context.Context, from, to string) error {
	return m.step(func() error { return m.System.RenameNew(ctx, from, to) }, func() {
		os.MkdirAll(filepath.Dir(to), 0o755)
		os.Link(from, to)
	})
}

func (m mortal) MkdirAll(ctx context.Context, p string) error {
	return m.step(func() error { return m.System.MkdirAll(ctx, p) }, func() {})
}

func (m mortal) Remove(ctx context.Context, p string) error {
	do := func() error { return m.System.Remove(ctx, p) }
	return m.step(do, func() { _ = do() })
}

func (m mortal) RemoveAll(ctx context.Context, p string) error {
	return m.step(func() error { return m.System.RemoveAll(ctx, p) }, func() {
		_ = filepath.WalkDir(p, func(name string, e os.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			os.Remove(name)
			return filepath.SkipAll
		})
	})
}

func (m mortal) Sync(ctx context.Context, p string) error {
	return m.step(func() error { return m.System.Sync(ctx, p) }, func() {})
}

// However a replacement is interrupted, and however often, the restored job has its own files in the end and no others.
func TestAnInterruptedReplacementIsCompleted(t *testing.T) {
	t.Parallel()
	for _, options := range []string{dropped, dropped + fixedName, dropped + byCity + "is_partition_field_write_in_file = true\n" + fixedName} {
		for _, half := range []bool{false, true} {
			for at := 1; ; at++ {
				if !interrupted(t, options, at, half) {
					if at < 10 {
						t.Fatalf("only %d steps", at)
					}
					break
				}
				if testing.Short() {
					at++ // every other step
				}
			}
		}
	}
}

func interrupted(t *testing.T, options string, at int, half bool) bool {
	t.Helper()
	dir := inMemory(t)
	put(t, dir, map[string]string{"out/city=a/f_0.csv": "1,old,0", "out/city=b/f_0.csv": "1,old,0"})
	live := mustSink(t, cities(), dir, options)
	var left atomic.Int64
	left.Store(int64(at))
	dying, err := sinkOf(t, file.SinkFactory(file.Connector{Name: "LocalFile", MultiTable: true, Open: func(context.Context, plugin.Job, *option.Values) (file.System, error) {
		return mortal{left: &left, half: half}, nil
	}}), cities(), dir, options)
	if err != nil {
		t.Fatal(err)
	}
	a, b := open(t, live, "1", 0), open(t, live, "1", 1)
	killed := false
	// commit tries on the dying system, then as often as needed on the live one: a restart.
	commit := func(states []plugin.State) {
		c, _ := dying.Committer(t.Context(), a.task)
		if err := c.Commit(t.Context(), states); err != nil {
			if !errors.Is(err, errKilled) {
				t.Fatalf("%q, step %d, half %v: %v", options, at, half, err)
			}
			killed = true
		}
		a.task.Attempt++
		c, _ = live.Committer(t.Context(), a.task)
		if err := c.Recover(t.Context(), states); err != nil {
			t.Fatalf("%q, step %d, half %v: restored: %v", options, at, half, err)
		}
	}
	commit(slices.Concat(a.prepare(record.Checkpoint, "a", "b"), b.prepare(record.Checkpoint, "a")))
	a = open(t, live, "1", 0, a.state)
	a.at = 1
	commit(a.prepare(record.CompletedPoint, "b"))
	if t.Failed() {
		return false
	}
	holds(t, dir, "a a b b")
	if t.Failed() {
		t.Fatalf("%q, step %d, half %v", options, at, half)
	}
	return killed
}
