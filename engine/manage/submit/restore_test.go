package submit

import (
	"errors"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
)

func TestSavedStateFitsTheSamePluginsAtTheSamePlaces(t *testing.T) {
	t.Parallel()
	const before = `{"env": {}, "source": [{"plugin_name": "Jdbc", "query": "a"}, {"plugin_name": "FakeSource"}], "sink": [{"plugin_name": "Console"}]}`
	for name, c := range map[string]struct {
		after         string
		misfit, notes string
	}{
		"the same":            {before, "", ""},
		"another case":        {strings.Replace(before, "Jdbc", "jdbc", 1), "", "options of source 1"},
		"a source's options":  {strings.Replace(before, `"a"`, `"b"`, 1), "", "the options of source 1, Jdbc, changed"},
		"a source more":       {strings.Replace(before, `{"plugin_name": "FakeSource"}`, `{"plugin_name": "FakeSource"}, {"plugin_name": "Jdbc"}`, 1), "", "1 new source start"},
		"a sink more":         {strings.Replace(before, `{"plugin_name": "Console"}`, `{"plugin_name": "Console"}, {"plugin_name": "Jdbc"}`, 1), "", "1 new sink "},
		"a transform":         {strings.Replace(before, `"sink"`, `"transform": [{"plugin_name": "Copy"}], "sink"`, 1), "", ""},
		"sources exchanged":   {`{"env": {}, "source": [{"plugin_name": "FakeSource"}, {"plugin_name": "Jdbc"}], "sink": [{"plugin_name": "Console"}]}`, "source 1 was Jdbc and is FakeSource", ""},
		"a source less":       {`{"env": {}, "source": [{"plugin_name": "Jdbc", "query": "a"}], "sink": [{"plugin_name": "Console"}]}`, "source 2, FakeSource, was removed", ""},
		"another sink":        {strings.Replace(before, "Console", "Jdbc", 1), "sink 1 was Console and is Jdbc", ""},
		"a sink in the front": {strings.Replace(before, `[{"plugin_name": "Console"}`, `[{"plugin_name": "Jdbc"}, {"plugin_name": "Console"}`, 1), "sink 1 was Console and is Jdbc", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old, err := job.Parse("job.json", []byte(before), job.Options{Raw: true})
			if err != nil {
				t.Fatal(err)
			}
			file, err := job.Parse("job.json", []byte(c.after), job.Options{Raw: true})
			if err != nil {
				t.Fatal(err)
			}
			misfits, notes := compareFiles(old, file)
			got := strings.Join(misfits, "; ")
			said := strings.Join(notes, "; ")
			if !strings.Contains(got, c.misfit) || (c.misfit == "" && got != "") {
				t.Errorf("misfits: %q", got)
			}
			if !strings.Contains(said, c.notes) || (c.notes == "" && c.misfit == "" && said != "") {
				t.Errorf("notes: %q", said)
			}
		})
	}
}

func TestCanRestore(t *testing.T) {
	t.Parallel()
	const text = `{"env": {}, "source": [{"plugin_name": "FakeSource"}], "sink": [{"plugin_name": "Console"}]}`
	checkpoint := func(id int64, kind state.Kind, status state.CheckpointStatus) state.Checkpoint {
		return state.Checkpoint{Key: state.Key{JobID: "7", PipelineID: 1, ID: id}, Kind: kind, Status: status}
	}
	kept := []state.Checkpoint{checkpoint(4, state.Periodic, state.CheckpointAborted), checkpoint(3, state.Savepoint, state.CheckpointCompleted),
		checkpoint(2, state.Periodic, state.CheckpointCompleted)}
	for name, c := range map[string]struct {
		status      state.Status
		checkpoints []state.Checkpoint
		from        int64
		file        string
		start       string
		discarded   int
		kind        error
		message     string
	}{
		"from the newest":            {status: state.SavepointDone, checkpoints: kept, start: "savepoint 3"},
		"from an older one":          {status: state.Failed, checkpoints: kept, from: 2, start: "checkpoint 2", discarded: 1},
		"from the beginning":         {status: state.Canceled},
		"the same file":              {status: state.Failed, checkpoints: kept, file: text, start: "savepoint 3"},
		"finished":                   {status: state.Finished, checkpoints: kept, kind: state.ErrConflict, message: "it is FINISHED"},
		"running":                    {status: state.Running, checkpoints: kept, kind: state.ErrConflict, message: "it is RUNNING"},
		"from an aborted one":        {status: state.Failed, checkpoints: kept, from: 4, kind: state.ErrNoCheckpoint, message: "pipeline 1 has"},
		"another sink":               {status: state.Failed, checkpoints: kept, file: strings.Replace(text, "Console", "Assert", 1), kind: ErrInvalid, message: "sink 1 was Console and is Assert"},
		"a variable without a value": {status: state.Failed, file: strings.Replace(text, `"Console"`, `"Console", "log.print.delay.ms": "${day}"`, 1), kind: ErrInvalid, message: `variable "day" has no value`},
		"another sink, no state":     {status: state.Failed, file: strings.Replace(text, "Console", "Assert", 1)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := History{Job: state.Job{ID: "7", Status: c.status, Text: text, TextFormat: "json"}, Checkpoints: c.checkpoints,
				Pipelines: []state.Pipeline{{JobID: "7", ID: 1}}}
			var file *job.File
			if c.file != "" {
				var err error
				if file, err = job.Parse("job.json", []byte(c.file), job.Options{Variables: map[string]string{}, Specs: Specs, Restore: true}); err != nil {
					t.Fatal(err)
				}
			}
			r, err := CanRestore(h, c.from, file)
			switch {
			case c.kind == nil && (err != nil || r.From != c.start || len(r.Discarded) != c.discarded):
				t.Errorf("%+v, %v", r, err)
			case c.kind != nil && (!errors.Is(err, c.kind) || !strings.Contains(err.Error(), c.message)):
				t.Errorf("error %v", err)
			}
		})
	}
}
