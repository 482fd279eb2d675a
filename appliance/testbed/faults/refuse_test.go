//go:build faults

package faults

import (
	"net/http"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// TestAnotherClustersNameIsRefusedOnBothSides starts a node with a different cluster name.
func TestAnotherClustersNameIsRefusedOnBothSides(t *testing.T) {
	t.Parallel()
	c := testbed.StartCluster(t, 3, shared())
	stranger := c.Nodes[2]
	stranger.Wipe()
	stranger.Home.Cluster = "elsewhere"
	if err := stranger.Home.Write(); err != nil {
		t.Fatal(err)
	}
	stranger.Start()
	stranger.WaitLogged("elsewhere")
	stranger.WaitLogged("set the same cluster-name")
	c.Nodes[0].WaitLogged("elsewhere")
	wait.NoError(t, "the stranger tells about itself", func() error {
		a, err := stranger.About()
		if err == nil && (a.Ready || a.Master != "") {
			t.Errorf("a node of another cluster says %+v", a)
		}
		return err
	})
	c.WaitMaster(c.Nodes[:2]...)
	c.WaitStatus(c.Submit(c.Nodes[0], oneRow), "FINISHED", c.Nodes[:2]...)
}

// TestInvalidSubmitIsRejectedWithAReason submits invalid jobs to a cluster.
func TestInvalidSubmitIsRejectedWithAReason(t *testing.T) {
	t.Parallel()
	c := testbed.StartCluster(t, 1, shared())
	for text, words := range map[string]string{
		"env {": "never closed",
		"env {}\nsource { Nowhere {} }\nsink { Assert {} }": "Nowhere",
	} {
		if err := c.Nodes[0].Submit("1", text); err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("%q is answered with %v", text, err)
		}
	}
	if err := c.Nodes[0].REST(http.MethodGet, "/job-info/word", "", nil); err == nil {
		t.Error("a job id that is not a number is taken")
	}
}
