package jobview

import (
	"context"
	"fmt"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

// WarnOfDisk says where too little disk space stops new jobs or checkpoints.
func WarnOfDisk(ctx context.Context, t *terminal.Terminal, l connect.JobStore) {
	c, ok := l.(connect.ClusterJobs)
	var all []string
	if !ok || api.MethodWarnings.Call(ctx, c, api.Empty{}, &all) != nil { // nodes of older versions do not say it
		return
	}
	for _, w := range all {
		fmt.Fprintln(t.Err, "warning:", w)
	}
}
