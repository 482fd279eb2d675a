package plan

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

type replacing plugin.Replacement

func (r replacing) Replacement(context.Context, *record.Schema, bool) (plugin.Replacement, error) {
	return plugin.Replacement(r), nil
}

type upsertCase struct {
	job                                         plugin.Job
	mode                                        string
	empty, merges, refusedBefore, begun, sparse bool
	repairs, unkept                             bool
}

// outcome applies the rule to a target with values in the column note, unless that is empty.
func (c upsertCase) outcome(t *testing.T) (string, []report.Difference) {
	outcome := "replaced"
	found := replacing{RefusedBefore: c.refusedBefore}
	if !c.empty {
		found.Erased = []string{"note"}
	}
	if c.unkept {
		found.Unkept = []string{"secret"}
	}
	if c.merges {
		found.Merge = func() { outcome = "merged" }
	}
	table := SinkTable{Table: "t", ResolvedSink: plugin.ResolvedSink{ReplacingSink: found},
		upserts: &upsertRule{mode: c.mode, documents: true, common: c.job, block: &SinkNode{}, merges: new(atomic.Bool)}}
	task := plugin.Task{Differences: new(report.Set), Log: slog.New(slog.DiscardHandler)}
	err := table.KeepColumns(t.Context(), task, Upsert{Begun: c.begun, Sparse: c.sparse, Unreported: c.repairs})
	switch {
	case retry.IsPermanent(err):
		outcome = "refused"
	case err != nil:
		t.Fatal(err)
	case len(task.Differences.List()) > 0:
		outcome = "reported"
	}
	return outcome, task.Differences.List()
}

func TestAnUpsertThatLacksColumnsMergesOrIsRefusedUnlessItsJobIsOld(t *testing.T) {
	var old, reviewed plugin.Job
	old.RanWithout = func(context.Context, release.Feature) (bool, error) { return true, nil }
	reviewed.SchemaChanges = schemachange.Ignore
	reviewed.AcceptedSchemas = func(context.Context, int) (plugin.AcceptedSchemas, error) {
		return plugin.AcceptedSchemas{Tables: map[string]*record.Schema{"t": {}}}, nil
	}
	for name, c := range map[string]struct {
		upsertCase
		want string
	}{
		"new":                 {upsertCase{}, "refused"},
		"no values":           {upsertCase{empty: true, merges: true}, "replaced"},
		"the server merges":   {upsertCase{merges: true}, "merged"},
		"sparse documents":    {upsertCase{empty: true, merges: true, sparse: true}, "merged"},
		"begun":               {upsertCase{begun: true}, "reported"},
		"dropped columns":     {upsertCase{job: reviewed}, "reported"},
		"old":                 {upsertCase{job: old, merges: true}, "reported"},
		"old, sparse":         {upsertCase{job: old, empty: true, merges: true, sparse: true}, "replaced"},
		"old, refused before": {upsertCase{job: old, refusedBefore: true}, "refused"},
		"old, asked to merge": {upsertCase{job: old, mode: plugin.WriteMerge}, "refused"},
		"old, repaired":       {upsertCase{job: old, repairs: true}, "refused"},
		"old, repair merges":  {upsertCase{job: old, repairs: true, merges: true}, "merged"},
		"unkept":              {upsertCase{unkept: true, merges: true}, "refused"},
		"unkept, begun":       {upsertCase{unkept: true, empty: true, begun: true}, "reported"},
		"unkept, dropped":     {upsertCase{unkept: true, empty: true, job: reviewed, mode: plugin.WriteMerge}, "reported"},
		"unkept, old":         {upsertCase{unkept: true, empty: true, job: old, mode: plugin.WriteMerge}, "reported"},
		"unkept, repaired":    {upsertCase{unkept: true, empty: true, job: old, repairs: true}, "refused"},
		"during the upgrade":  {upsertCase{job: plugin.Job{OldestRelease: "0.5.0"}, merges: true}, "reported"},
	} {
		if got, _ := c.outcome(t); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
	_, reported := upsertCase{job: old, merges: true}.outcome(t)
	reporttest.Remedy(t, report.ValuesNulled, reported, func(report.Difference) []report.Difference {
		_, left := upsertCase{job: old, merges: true, mode: plugin.WriteMerge}.outcome(t)
		return left
	})
}
