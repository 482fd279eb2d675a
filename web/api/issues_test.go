package api

import (
	"reflect"
	"testing"
	"time"

	"seikan/db/state"
)

func TestIssues(t *testing.T) {
	t.Parallel()
	now := time.Hour.Milliseconds()
	job := func(id, name string, s JobState, change func(*Job)) listed {
		j := listed{Job: Job{JobID: id, JobName: name, State: s}}
		if s != JobRunning && s != JobWaiting {
			j.FinishedMS = new(now - 1000)
		}
		if change != nil {
			change(&j.Job)
		}
		return j
	}
	for _, c := range []struct {
		name  string
		facts issueFacts
		want  []IssueKind
	}{
		{"nothing", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobRunning, nil), job("2", "b", JobFinished, nil)}, nodes: []Node{{State: "online"}}}, nil},
		{"a small cluster has no standby by design", issueFacts{spare: -1}, nil},
		{"a failed job", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobFailed, nil)}}, []IssueKind{IssueJobFailed}},
		{"it was removed", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobFailed, nil)},
			removed: map[string]time.Time{"a": time.UnixMilli(now)}}, nil},
		{"it ran after its removal", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobFailed, nil)},
			removed: map[string]time.Time{"a": {}}}, []IssueKind{IssueJobFailed}},
		{"it runs again", issueFacts{spare: 1, jobs: []listed{job("2", "a", JobRunning, nil), job("1", "a", JobFailed, nil)}}, nil},
		{"it failed long ago", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobFailed, func(j *Job) { j.FinishedMS = new(now - 25*time.Hour.Milliseconds()) })}}, nil},
		{"lag", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobRunning, func(j *Job) { j.LagMS = new(int64(30_000)) })}}, []IssueKind{IssueHighLag}},
		{"little lag", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobRunning, func(j *Job) { j.LagMS = new(int64(29_000)) })}}, nil},
		{"waiting", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobWaiting, func(j *Job) { j.Waiting = "no slots" })}}, []IssueKind{IssueJobWaiting}},
		{"waiting for a moment", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobWaiting, func(j *Job) { j.Waiting, j.SubmittedMS = "no slots", now-5000 })}}, nil},
		{"checkpoints", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobRunning, nil)}, failing: map[string]int{"1": 3}}, []IssueKind{IssueCheckpointsFailing}},
		{"two failed checkpoints", issueFacts{spare: 1, jobs: []listed{job("1", "a", JobRunning, nil)}, failing: map[string]int{"1": 2}}, nil},
		{"the audit export fails", issueFacts{spare: 1, audit: []state.AuditFailure{{Target: "webhook"}}}, []IssueKind{IssueAuditFailing}},
		{"unreadable secrets", issueFacts{spare: 1, key: KeyFact{Unreadable: []string{"shop", "team"}}}, []IssueKind{IssueKeyMismatch}},
		{"different storages", issueFacts{spare: 1, storage: storageIssues(NodeFacts{StorageDisagreement: "s3 on n1"}, 0)}, []IssueKind{IssueStorageMismatch}},
		{"a node without the key", issueFacts{spare: 1, key: KeyFact{Lacking: []string{"n1:5801"}}}, []IssueKind{IssueKeyMismatch}},
		{"the worst first", issueFacts{spare: 0, state: 1, jobs: []listed{job("1", "a", JobFailed, nil)}, nodes: []Node{{State: "offline"}}},
			[]IssueKind{IssueStateFull, IssueNodeOffline, IssueNoStandby, IssueJobFailed}},
	} {
		c.facts.now = now
		var got []IssueKind
		for _, i := range issuesOf(c.facts) {
			got = append(got, i.Kind)
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestBottleneck(t *testing.T) {
	t.Parallel()
	vertex := func(id int, busy, blocked float64) Vertex {
		return Vertex{VertexID: id, BusyRatio: busy, BackpressuredRatio: blocked}
	}
	edges := []Edge{{From: 1, To: 2}, {From: 2, To: 3}, {From: 1, To: 4}}
	for _, c := range []struct {
		name     string
		vertices []Vertex
		want     *Bottleneck
	}{
		{"a slow sink", []Vertex{vertex(1, .2, .7), vertex(2, .2, .8), vertex(3, .97, 0), vertex(4, .1, 0)}, &Bottleneck{3, .97, []int{1, 2}}},
		{"a slow transform", []Vertex{vertex(1, .2, .7), vertex(2, .9, 0), vertex(3, .6, 0), vertex(4, .1, 0)}, &Bottleneck{2, .9, []int{1}}},
		{"a busy source", []Vertex{vertex(1, 1, 0), vertex(2, .2, 0), vertex(3, .2, 0), vertex(4, .1, 0)}, nil},
		{"nobody waits", []Vertex{vertex(1, .2, 0), vertex(2, .2, 0), vertex(3, .9, 0), vertex(4, .1, 0)}, nil},
		{"half busy", []Vertex{vertex(1, .2, .5), vertex(2, .2, .5), vertex(3, .5, 0), vertex(4, .1, 0)}, nil},
	} {
		if got := bottleneckOf([]Pipeline{{Vertices: c.vertices, Edges: edges}}); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestARestartingNodeIsNoIssue(t *testing.T) {
	t.Parallel()
	f := issueFacts{nodes: []Node{nodeOf(&NodeFact{Addr: "n1:5801", Restarting: true}, nil)}}
	if got := issuesOf(f); len(got) != 0 {
		t.Errorf("the issues are %+v", got)
	}
	f.nodes = append(f.nodes, nodeOf(&NodeFact{Addr: "n2:5801"}, nil))
	if got := issuesOf(f); len(got) != 2 {
		t.Errorf("with a lost node and no standby, the issues are %+v", got)
	}
}
