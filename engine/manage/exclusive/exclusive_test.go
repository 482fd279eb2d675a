package exclusive

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/db/local"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

// The source Claims needs one of the letters in names, on a server that calls itself by that option.
func init() {
	spec := &option.Spec{Name: "Claims", Options: []option.Option{{Key: "names"}, {Key: "server"}}}
	plugin.RegisterSource(&plugin.SourceFactory{Spec: spec, Exclusive: func(_ plugin.Job, opts *option.Values) (plugin.Exclusive, error) {
		server := func(context.Context) (string, error) { return opts.String("server"), nil }
		return plugin.Exclusive{Option: "names", Kind: "letter", Names: strings.Split(opts.String("names"), ""), Server: server}, nil
	}})
}

func newService(t *testing.T) *Service {
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	return &Service{
		Jobs:    state.New(store, time.Now, state.RandomID),
		Open:    func(row state.Job) (*job.File, error) { return submit.ParseStored(row, nil) },
		Plugins: func(string) plugin.Job { return plugin.Job{} },
	}
}

// start submits a job that needs "names@server". beforeWrite runs between the first comparison and its write.
func start(t *testing.T, v *Service, id, needs string, beforeWrite func()) error {
	names, server, _ := strings.Cut(needs, "@")
	const file = `{"env": {}, "source": [{"plugin_name": "Claims", "names": %q, "server": %q}], "sink": [{"plugin_name": "Console"}]}`
	text := fmt.Sprintf(file, names, server)
	run := state.Submit{ID: id, Name: "name " + id, Mode: "STREAMING", Text: text, TextFormat: "json"}
	return v.Start(t.Context(), &run, func() error {
		if beforeWrite != nil {
			beforeWrite()
			beforeWrite = nil
		}
		_, err := v.Jobs.CreateJob(t.Context(), run, "op "+id)
		return err
	})
}

func mustStart(t *testing.T, v *Service, id, needs string) {
	t.Helper()
	if err := start(t, v, id, needs, nil); err != nil {
		t.Fatalf("job %s with %s: %v", id, needs, err)
	}
}

func TestAJobIsRefusedOnlyIfNoNameIsLeftForIt(t *testing.T) {
	for _, c := range []struct{ running, needs, refusal string }{
		{"a@x", "a@x", "letter a is in use by job 1 (name 1); set another names, or cancel that job to replace it"},
		{"a@x", "b@x", ""},
		{"a@x", "a@y", ""},
		{"a@", "a@", ""},
		{"a@y a@x", "a@x", "by job 2 (name 2);"},
		{"a@x", "ab@x", ""},
		{"ab@x", "a@x", ""},
		{"ab@x ab@x", "ab@x", "every letter from a to b is in use by job 1 (name 1), job 2 (name 2);"},
		{"ab@x b@x", "a@x", "by job 1 (name 1);"},
		{"ab@x bc@x", "a@x", ""},
		{"ab@x bc@x c@x", "a@x", "by job 1 (name 1);"},
	} {
		v := newService(t)
		for i, needs := range strings.Fields(c.running) {
			mustStart(t, v, fmt.Sprint(i+1), needs)
		}
		err := start(t, v, "9", c.needs, nil)
		refused := errors.Is(err, ErrTaken) && errors.Is(err, submit.ErrInvalid) && strings.Contains(err.Error(), c.refusal)
		if (c.refusal == "" && err != nil) || (c.refusal != "" && !refused) {
			t.Errorf("%s beside %s: %v, want %q", c.needs, c.running, err, c.refusal)
		}
	}
}

func TestOfTwoSimultaneousJobsOneIsRefused(t *testing.T) {
	v := newService(t)
	if err := start(t, v, "1", "a@x", func() { mustStart(t, v, "2", "a@x") }); !errors.Is(err, ErrTaken) {
		t.Errorf("the job that was overtaken by a rival: %v", err)
	}
	if err := start(t, v, "3", "b@x", func() { mustStart(t, v, "4", "c@x") }); err != nil {
		t.Errorf("the job that was overtaken by a stranger: %v", err)
	}
}

func TestARepeatedRequestAndAReplacementPass(t *testing.T) {
	v := newService(t)
	mustStart(t, v, "1", "a@x")
	mustStart(t, v, "1", "a@x")
	if _, err := v.Jobs.SetDesired(t.Context(), "1", state.WantCancel); err != nil {
		t.Fatal(err)
	}
	mustStart(t, v, "2", "a@x")
}
