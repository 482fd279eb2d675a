package task

import (
	"strings"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

func TestCountsThatAnOldCheckpointLacksAreDerivedOrNoted(t *testing.T) {
	source := storedSource(1, 1)
	table := source.schema.Table()
	p := newPipeline(t, source, 1, newSink(plugin.Idempotent), newSink(plugin.Idempotent)).plan
	for _, c := range []struct {
		rejected, written int64
		note              string
	}{{0, 5, ""}, {2, 0, "written rows are counted only since the restore"}} {
		m := &checkpoint.Manifest{
			Dialect:  checkpoint.TypesDialect,
			Counters: map[string]int64{"SinkWriteCount#" + table: 10, "DirtyCount#" + table: c.rejected},
		}
		for range 2 { // the second restore is from a checkpoint of this release
			pc := NewPipelineCoordinator(CoordinatorConfig{Plan: p, Pipeline: p.Pipelines[0], Manifest: m})
			counters, counts := pc.account.totals()
			path := p.Pipelines[0].Paths()[plan.Target{Sink: 1}]
			got := countRows(p.Pipelines[0], path, counters, counts)
			noteLateStart(&got, p.Pipelines[0], path, counts)
			if got.Written != c.written || !strings.HasPrefix(got.Note, c.note) || c.note == "" && got.Note != "" {
				t.Errorf("with %d rejected rows, the table is %+v", c.rejected, got)
			}
			pc.account.saveIn(m)
		}
	}
	e := evidence{notCounted: "unknown", incomplete: true, keyed: true, watched: true}
	if got := decide(e).comparison; got != report.NotCompared {
		t.Errorf("with incomplete counts, the comparison is %s", got)
	}
}

func TestCountsThatALedgerLacksAreNoted(t *testing.T) {
	path := []plan.Step{{Table: "t"}}
	skipped := map[string]int64{countKey(skippedRows, path[0]): 4}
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
