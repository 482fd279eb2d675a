package filetest

import (
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// replacedObject checks that neither an open reader nor a restored one continues in another version of an object.
func replacedObject(t *testing.T, c Case) {
	p := testDir{T: t, sys: c.System(t)}
	if _, isObjectStore := p.sys.(file.Stager); !isObjectStore {
		return
	}
	p.dir = c.dir(t)
	const old, block = "1,mon\n2,mon\n", csv + `path = "$DIR"`
	ctx, task := t.Context(), plugintest.Task(t, 1)
	for _, later := range []string{"1,tue\n2,tue\n3,tue\n", "1,tue\n2,tue\n", "1,t\n"} {
		p.write("a.csv", old)
		source := c.Source(t, p.dir, block)
		if !source.Traits().Varies {
			t.Error("a ledger would be resumed without the listed versions")
		}
		e, err := source.Enumerator(ctx, task, nil)
		p.must(err)
		found, err := e.Discover(ctx)
		p.must(err)
		listed, err := p.sys.ReadDir(ctx, p.dir)
		p.must(err)
		open, err := file.Input(p.sys, listed[0]).OpenAt(ctx)
		p.must(err)
		_, err = open.ReadAt(make([]byte, 2), 10)
		p.must(err)

		p.write("a.csv", later)
		_, openErr := open.ReadAt(make([]byte, 2), 6)
		p.must(open.Close())
		restored, err := c.Source(t, p.dir, block).Reader(ctx, task)
		p.must(err)
		found.Splits[0].At.Rows = 1
		p.must(restored.Add(ctx, found.Splits[0]))
		_, restoredErr := restored.Poll(ctx)
		p.must(restored.Close())
		for _, err := range []error{openErr, restoredErr} {
			if !retry.IsPermanent(err) || !strings.Contains(err.Error(), "a.csv was replaced") {
				t.Errorf("replaced by %q: %v", later, err)
			}
		}
	}
}

// withhold checks that the files of provisional checkpoints outlast their attempts, and replace the old ones only at the end.
func withhold(t *testing.T, c Case) {
	ctx := t.Context()
	p := testDir{T: t, sys: c.System(t), dir: c.dir(t)}
	c.put(t, p.dir, map[string]string{"in/a.csv": "1,new\n", "out/old.csv": "0,old\n"})
	source := c.Source(t, p.dir, csv+`path = "$DIR/in"`)
	sink := c.Sink(t, source.Tables()[0], p.dir, `path = "$DIR/out", file_format_type = csv, data_save_mode = DROP_DATA`)
	var commits, states []plugin.State
	for _, barrier := range []record.Barrier{
		{Checkpoint: 1, Kind: record.Checkpoint, Provisional: true},
		{Checkpoint: 2, Kind: record.Savepoint, Provisional: true}, // a move
		{Checkpoint: 3, Kind: record.CompletedPoint},
	} {
		task := plugintest.Task(t, barrier.Checkpoint)
		committer, err := sink.Committer(ctx, task)
		p.must(err)
		p.must(committer.Recover(ctx, commits))
		if staged, err := plugin.ResolveSink(sink).WithholdingSink.StillStaged(ctx, task, commits); !staged {
			t.Fatalf("the staged files are gone: %v", err)
		}
		if got := c.files(t, p.dir+"/out"); !slices.Equal(got, []string{"old.csv"}) {
			t.Fatalf("before the end: %v", got)
		}
		w, err := plugin.OpenWriter(ctx, sink, task, states)
		p.must(err)
		_, err = plugin.ReadSample(ctx, task, source, 10, func(b *record.Batch) { p.must(w.Write(ctx, 0, b)) })
		p.must(err)
		prepared, err := plugintest.Prepare(ctx, w, barrier)
		p.must(err)
		commits, states = prepared.Commits, []plugin.State{prepared.Writer}
		p.must(committer.Commit(ctx, commits))
		p.must(w.Close())
		p.must(committer.Close())
	}
	if got := c.read(t, p.dir, csv); !slices.Equal(got, slices.Repeat(rows(t, source), 3)) {
		t.Errorf("at the end: %v", got)
	}
}
