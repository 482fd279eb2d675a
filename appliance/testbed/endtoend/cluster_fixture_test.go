package endtoend

import (
	"testing"

	"seikan/appliance/testbed"
)

// cluster is a cluster of the harness and the test that owns it. The steps that tests share are its methods.
type cluster struct {
	*testbed.Cluster
	t testing.TB
}

func startCluster(t testing.TB, nodes int, o testbed.Options) *cluster {
	t.Helper()
	return &cluster{Cluster: testbed.StartCluster(t, nodes, o), t: t}
}

// newCluster prepares the nodes of a cluster without starting them.
func newCluster(t testing.TB, nodes int, o testbed.Options) *cluster {
	t.Helper()
	return &cluster{Cluster: testbed.NewCluster(t, nodes, o), t: t}
}

// check ends the test after an error.
func (c *cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}
