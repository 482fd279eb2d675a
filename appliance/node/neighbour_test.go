package node

import (
	"bytes"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/engine/manage/submit"
	"seikan/engine/runtime/checkpoint"
)

const small = `{"env":{},"source":[{"plugin_name":"FakeSource","row.num":1,"schema":{"fields":{"id":"bigint"}}}],"sink":[{"plugin_name":"Assert","rules":{"row_rules":[{"rule_type":"MIN_ROW","rule_value":1}]}}]}`

// TestSharedCheckpointNamespaceIsReported also loses the disk of the first cluster: restored from its
// backup, it is still the same cluster.
func TestSharedCheckpointNamespaceIsReported(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	first, second := newLoner(t), newLoner(t)
	first.serve()
	if _, err := first.node.services.Jobs.SubmitText(t.Context(), submit.Request{ID: "1", Format: "json", Text: small}); err != nil {
		t.Fatal(err)
	}
	first.ended("1")
	m := &checkpoint.Manifest{JobID: "78", Pipeline: 1, Checkpoint: 7, Attempt: 1, Kind: "checkpoint", Owner: first.node.Owner()}
	data, err := m.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := first.blobs.Put(t.Context(), checkpoint.ManifestName(m), bytes.NewReader(data)); err != nil {
		t.Fatal(err)
	}
	second.blobs, second.name = first.blobs, "other"
	second.serve()
	wait.For(second.t, "the node reports the other cluster", func() bool {
		return strings.Contains(second.log.String(), "plugin-config.namespace") && strings.Contains(second.log.String(), m.Owner.Cluster)
	})

	first.backUp()
	first.loseDisk()
	first.serve()
	if !first.knows("1") || first.node.Owner().Cluster == m.Owner.Cluster {
		t.Error("it was not restored")
	}
	others, err := checkpoint.Sweeper{Jobs: first.node.Master.Jobs, Blobs: first.blobs}.ForeignClusters(t.Context())
	if err != nil || len(others) != 0 {
		t.Errorf("after its recovery a cluster finds %+v (%v)", others, err)
	}
}

// The names of checkpoint objects contain the attempt.
func TestJobsWithAChosenIDHaveAttemptsOfTheirOwn(t *testing.T) {
	t.Parallel()
	l := newLoner(t)
	l.serve()
	seen := map[int64]bool{}
	for _, c := range []submit.Request{{ID: "1"}, {ID: "2"}, {}, {ID: "4", GeneratedID: true}} {
		c.Format, c.Text = "json", small
		j, err := l.node.services.Jobs.SubmitText(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		l.ended(j.ID)
		p, err := l.node.jobs.Pipelines(t.Context(), j.ID)
		if err != nil {
			t.Fatal(err)
		}
		first := p[len(p)-1].Attempt
		if drawn := c.GeneratedID || c.ID == ""; drawn != (first < 1000) || (!drawn && seen[first]) || first%1000 > 2 {
			t.Errorf("job %q begins with attempt %d", c.ID, first)
		}
		seen[first] = true
	}
}
