package local

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"slices"
	"testing"

	_ "seikan/engine/connector/console"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

// planned gets the job of each source Observed, which then fails.
var planned = make(chan plugin.Job, 1)

func init() {
	plugin.RegisterSource(&plugin.SourceFactory{
		Spec: &option.Spec{Name: "Observed"},
		New: func(_ context.Context, j plugin.Job, _ *option.Values) (plugin.Source, error) {
			planned <- j
			return nil, errors.New("observed")
		}})
}

func TestADraftIsPlannedAsItsRunIs(t *testing.T) {
	l, err := Open(t.Context(), t.TempDir(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	file, err := job.Parse("job.conf", []byte("source { Observed {} }\nsink { Console {} }"), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	observed := func(err error) reflect.Value {
		if len(planned) == 0 {
			t.Fatalf("the source was not planned: %v", err)
		}
		return reflect.ValueOf(<-planned)
	}
	_, err = l.Service().Plan(t.Context(), jobs.Draft{File: file, Path: "/jobs/job.conf"})
	draft := observed(err)
	_, _, _, err = l.Submit(t.Context(), submit.Request{Path: "/jobs/job.conf"}, file)
	run := observed(err)
	var differing []string
	for i := range run.NumField() {
		if run.Field(i).IsZero() != draft.Field(i).IsZero() {
			differing = append(differing, run.Type().Field(i).Name)
		}
	}
	if onlyOfRuns := []string{"ID", "Saved", "Identity", "Connections"}; !slices.Equal(differing, onlyOfRuns) {
		t.Errorf("a draft and its run differ in %v, not in %v", differing, onlyOfRuns)
	}
}
