package reporting

import (
	"slices"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

var rounded = report.Difference{Code: report.ValuesRounded, Table: "t", Count: 1, Cause: "rounded", Remedy: "widen the column"}

// pipelineInto returns a pipeline that copies one table into a number of sinks, and the name of the table.
func pipelineInto(sinks int) (*plan.Pipeline, string) {
	schema := (&record.Schema{Path: record.TablePath{Table: "t"}}).Freeze()
	p := &plan.Pipeline{ID: 1, Source: &plan.SourceNode{Tables: []*record.Schema{schema}}}
	for i := range sinks {
		tables := []plan.SinkTable{{Table: schema.Table(), Schema: schema}}
		factory := &plugin.SinkFactory{Spec: &option.Spec{Name: "Fake"}}
		p.Sinks = append(p.Sinks, &plan.SinkNode{Index: i, Inputs: []int{0}, Factory: factory, Tables: tables})
	}
	return p, schema.Table()
}

func TestAManifestLeavesOutWhatThePlanFindsAgain(t *testing.T) {
	poorer := report.Difference{Code: report.TypePoorer, Table: "t", Cause: "text"}
	p := &plan.Plan{Differences: []report.Difference{poorer}}
	a := New(Config{Plan: p, Pipeline: &plan.Pipeline{ID: 1}, Manifest: &checkpoint.Manifest{}}, nil)
	a.add(checkpoint.Ack{Account: checkpoint.Account{Differences: []report.Difference{poorer, rounded}}})
	var m checkpoint.Manifest
	a.SaveIn(&m)
	if want := []report.Difference{rounded}; !slices.Equal(m.Account.Differences, want) {
		t.Errorf("the manifest has %v, want %v", m.Account.Differences, want)
	}
}

func TestAResyncForgetsTheValuesThatItOverwrites(t *testing.T) {
	p, table := pipelineInto(1)
	d := rounded
	d.Table = table
	a := New(Config{Manifest: &checkpoint.Manifest{Account: checkpoint.Account{Differences: []report.Difference{d}}}}, nil)
	for _, step := range []struct {
		state plugin.TableState
		want  int
	}{{plugin.TableCopying, 1}, {plugin.TableFollowing, 1}, {plugin.TableOutOfSync, 1}, {plugin.TableCopying, 0}} {
		a.forgetResynced(p, []plugin.TableStatus{{Table: d.Table, State: step.state}})
		if got := a.found.List(); len(got) != step.want {
			t.Fatalf("in the state %s, the account has %v", step.state, got)
		}
	}
}

func TestPlannedDifferencesAreCountedOnceForAllPipelines(t *testing.T) {
	p := &plan.Plan{Differences: []report.Difference{rounded}}
	var parts []report.Report
	for id := 1; id <= 2; id++ {
		parts = append(parts, report.Report{Differences: plannedDifferences(p, &plan.Pipeline{ID: id})})
	}
	if got := report.Join(parts...).Differences; !slices.Equal(got, []report.Difference{rounded}) {
		t.Errorf("the run has %v", got)
	}
}
