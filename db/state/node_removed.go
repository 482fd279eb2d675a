package state

import (
	"context"
	"encoding/json"
	"time"
)

// RemovedNode is a node that was removed from the cluster, by an administrator or by the master.
type RemovedNode struct {
	NodeDetail
	At time.Time `json:"at"`
}

// RemovedNodes lists the latest removals, newest first, as far as their events have not been archived. A node may have joined again.
func (j *Jobs) RemovedNodes(ctx context.Context) ([]RemovedNode, error) {
	rows, err := j.query(ctx, "SELECT "+eventColumns+" FROM event WHERE job_id = '' AND kind = ? AND message = ? ORDER BY id DESC LIMIT 100", NodeKind, NodeLeft)
	if err != nil {
		return nil, err
	}
	var out []RemovedNode
	for _, e := range scanEvents(rows) {
		n := RemovedNode{At: e.At}
		if err := json.Unmarshal([]byte(e.Detail), &n.NodeDetail); err != nil {
			return nil, err
		}
		out = append(out, n)
	}
	return out, nil
}
