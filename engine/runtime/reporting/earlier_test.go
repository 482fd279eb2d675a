package reporting

import (
	"strings"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin/fit/adjust"
	"seikan/engine/runtime/checkpoint"
)

func TestCountsThatAnOldCheckpointLacksAreDerivedOrNoted(t *testing.T) {
	p, table := pipelineInto(2)
	for _, c := range []struct {
		rejected, written int64
		note              string
	}{{0, 5, ""}, {2, 0, "written rows are counted only since the restore"}} {
		m := &checkpoint.Manifest{
			Dialect:  checkpoint.TypesDialect,
			Counters: map[string]int64{"SinkWriteCount#" + table: 10, "DirtyCount#" + table: c.rejected},
		}
		for range 2 { // the second restore is from a checkpoint of this release
			a := New(Config{Pipeline: p, Manifest: m}, nil)
			counters, counts := a.totals()
			path := p.Paths()[plan.Target{Sink: 1}]
			got := countRows(p, path, counters, counts)
			noteLateStart(&got, p, path, counts)
			if got.Written != c.written || !strings.HasPrefix(got.Note, c.note) || (c.note == "" && got.Note != "") {
				t.Errorf("with %d rejected rows, the table is %+v", c.rejected, got)
			}
			a.SaveIn(m)
		}
	}
	e := evidence{notCounted: "unknown", incomplete: true, keyed: true, watched: true}
	if got := decide(e).comparison; got != report.NotCompared {
		t.Errorf("with incomplete counts, the comparison is %s", got)
	}
}

func TestCountsThatALedgerLacksAreNoted(t *testing.T) {
	path := []plan.Step{{Table: "t"}}
	skipped := map[string]int64{CountKey(SkippedRows, path[0]): 4}
	for _, c := range []struct {
		counts  map[string]int64
		written int64
		noted   bool
	}{{skipped, 9, true}, {skipped, 10, false}, {nil, 9, false}} {
		table := report.Table{Read: 10, Written: c.written}
		noteSkipped(&table, path, c.counts)
		if (table.Note != "") != c.noted {
			t.Errorf("with the counts %v, the table is %+v", c.counts, table)
		}
	}
}

func TestARestartFromALedgerSaysThatChangedValuesAreNotAllCounted(t *testing.T) {
	t.Parallel()
	path := []plan.Step{{Table: "t"}}
	clamps := adjust.Policy{Range: adjust.Clamp}
	for _, c := range []struct {
		policy  adjust.Policy
		skipped int64
		noted   bool
	}{{clamps, 5, true}, {clamps, 0, false}, {adjust.Policy{Sentinels: true}, 5, false}} {
		var table report.Table
		counts := map[string]int64{CountKey(SkippedRows, path[0]): c.skipped}
		noteSkippedValues(&table, plan.SinkTable{Values: c.policy}, path, counts)
		if (table.Note != "") != c.noted {
			t.Errorf("%+v: the note is %q", c, table.Note)
		}
	}
}
