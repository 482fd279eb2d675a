package master

import (
	"encoding/json"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

var update = flag.Bool("update", false, "write the golden files anew")

// storedShape and storedPlacement are the contents of the golden files: shape-1 and placement-1 as written by
// the first release, the others as written today.
var (
	storedShape = PlanSummary{Pipelines: []PipelineSummary{{ID: 1, Parallelism: 2, Committers: 1, NodeBound: "LocalFile"}, {ID: 2, Parallelism: 1}},
		Tags: map[string]string{"zone": "a"}, RetryTimes: 3, RetryWaitMS: 3000, MemoryBytes: 1 << 20, DirtyMaxCount: 7, CheckpointTimeoutMS: 60_000,
		EnvOptions: map[string]string{"parallelism": "2"}, Dag: json.RawMessage(`{"pipelineEdges":{},"vertexInfoMap":null}`)}
	storedPlacement = Placement{
		"head":    {Node: "node-1", Incarnation: "node-1.1", Addr: "10.0.0.1:5801", Files: "boot mnt / 0 /"},
		"chain-0": {Node: "node-2", Incarnation: "node-2.7", Addr: "10.0.0.2:5801"}}
)

func golden(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(text))
}

// A golden file never changes once a release has written its format; a new format gets a new file.
// writes it was released; a new form gets a new file.
func TestEveryRowFormatIsReadable(t *testing.T) {
	t.Parallel()
	shape := storedShape
	placement, err := json.Marshal(storedPlacement)
	if err != nil {
		t.Fatal(err)
	}
	if *update {
		for name, text := range map[string]string{"shape.json": shape.encode(), "placement.json": string(placement)} {
			if err := os.WriteFile(filepath.Join("testdata", name), []byte(text+"\n"), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got, want := shape.encode(), golden(t, "shape.json"); got != want {
		t.Errorf("a shape is written as\n%s\nnot as\n%s", got, want)
	}
	if want := golden(t, "placement.json"); string(placement) != want {
		t.Errorf("a placement is written as\n%s\nnot as\n%s", placement, want)
	}
	for _, name := range []string{"shape-1.json", "shape.json"} {
		got, err := ReadPlanSummary(golden(t, name))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got.Version = 0 // in the one, not in the other
		if !reflect.DeepEqual(*got, storedShape) {
			t.Errorf("%s is read as %+v", name, *got)
		}
	}
	for _, name := range []string{"placement-1.json", "placement.json"} {
		got, err := readPlacement(1, golden(t, name))
		if err != nil || !reflect.DeepEqual(got, storedPlacement) {
			t.Errorf("%s is read as %+v, %v", name, got, err)
		}
	}
}

// The test decodes rows like releases that knew no versions.
func TestOlderNodesReadTodaysRows(t *testing.T) {
	t.Parallel()
	var shape struct {
		Pipelines []struct {
			ID, Parallelism, Committers int
			NodeBound                   string `json:"node_bound"`
		}
		RetryTimes int64 `json:"retry_times"`
	}
	var placement map[string]struct{ Node, Incarnation, Addr string }
	s := storedShape
	text, err := json.Marshal(storedPlacement)
	if err := errors.Join(err, json.Unmarshal([]byte(s.encode()), &shape), json.Unmarshal(text, &placement)); err != nil {
		t.Fatal(err)
	}
	if len(shape.Pipelines) != 2 || shape.RetryTimes != 3 || len(placement) != 2 || placement["head"].Node != "node-1" {
		t.Errorf("they read %+v and %+v", shape, placement)
	}
}

// It is never decoded in part.
func TestNewerRowFormatIsRefused(t *testing.T) {
	t.Parallel()
	s, err := ReadPlanSummary(`{"version":2,"pipelines":{"1":"other"}}`)
	if s != nil || !errors.Is(err, ErrNewer) || !strings.Contains(err.Error(), "version 2") || !strings.Contains(err.Error(), "seikan cluster transfer") {
		t.Errorf("a shape of version 2 is read as %v, %v", s, err)
	}
	p, err := readPlacement(3, `{"head":{"node":"a","incarnation":"a.1","addr":"a:1","version":2,"what":{}}}`)
	if !errors.Is(err, ErrNewer) || !strings.Contains(err.Error(), "pipeline 3") {
		t.Errorf("a placement of version 2 gives %v", err)
	}
	if p["head"] != (TaskLocation{Node: "a", Incarnation: "a.1", Addr: "a:1"}) {
		t.Errorf("its places are %v", p)
	}
	for _, bad := range []string{`[]`, `{"version":"x"}`, `{`} {
		if s, err := ReadPlanSummary(bad); s != nil || err == nil || errors.Is(err, ErrNewer) {
			t.Errorf("%s is read as %v, %v", bad, s, err)
		}
	}
}

// The master leaves the job alone in every state, says why, and its tasks keep running. Other jobs are not
// blocked.
func TestJobOfANewerVersionIsLeftAlone(t *testing.T) {
	t.Parallel()
	strange := func(j *JobSnapshot) { j.Summary, j.NewerVersion = nil, "the stored shape: newer" }
	cancel := func(j *JobSnapshot) { j.Job.Desired = state.WantCancel }
	for _, s := range []state.Status{state.Created, state.Pending, state.Scheduled, state.Running, state.DoingSavepoint, state.Failing, state.Canceling} {
		facts().node("a").job("1", s, strange).want(t, "1 holds: the stored shape: newer")
		facts().node("a").job("1", s, strange, cancel).want(t, "1 holds: the stored shape: newer")
	}
	facts().node("a").job("1", state.Pending, strange).job("2", state.Created).want(t, "1 holds: the stored shape: newer\n2 is RUNNING within 0s")
	f := facts().node("a").job("1", state.Running, strange)
	f.Jobs[0].Pipelines = map[int]PipelineSnapshot{1: {Row: state.Pipeline{JobID: "1", ID: 1, Attempt: 4, Status: state.PipelineRunning},
		Placement: Placement{string(rpc.Coordinator): {Node: "a", Incarnation: "a.1", Addr: "a:5801"}}}}
	orders := DesiredTasks(f.Snapshot)[NodeInstance{"a", "a.1"}]
	if len(orders) != 1 || orders[0].JobID != "1" || orders[0].Attempt != 4 {
		t.Errorf("the orders for its node are %v: its task would be stopped", orders)
	}
}
