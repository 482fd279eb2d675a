package node

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/joblog"
)

// logAPI collects the log lines of jobs from all nodes.
type logAPI struct {
	*core
	network *cluster.Network
	peers   *cluster.Peers
}

// logNames lists the log files of this node.
func (l *logAPI) logNames(context.Context, api.Empty) ([]string, error) {
	if l.logs == nil {
		return nil, nil
	}
	return l.logs.Names()
}

// jobLogs collects a job's log lines from all nodes that respond.
func (l *logAPI) jobLogs(ctx context.Context, q api.LogRequest) (api.LogResponse, error) {
	out := api.LogResponse{Lines: map[string][]string{}, Next: map[string]int64{}}
	members, err := l.Raft.Members()
	if err != nil {
		return out, fmt.Errorf("list the nodes: %w", err)
	}
	answers := make([]api.LogResponse, len(members))
	failed := make([]error, len(members))
	var wg sync.WaitGroup
	for i, m := range members { // in parallel: a node that does not respond must not delay the others
		wg.Go(func() {
			within, cancel := context.WithTimeout(ctx, 2*time.Second)
			defer cancel()
			failed[i] = methodLogs.Call(within, l.peers.To(m.Addr), q, &answers[i])
		})
	}
	wg.Wait()
	for i, m := range members {
		a := answers[i]
		if failed[i] != nil {
			out.Next[m.ID] = q.From[m.ID] // retry from the same position next time
			out.Silent = append(out.Silent, m.Addr)
			continue
		}
		for addr, lines := range a.Lines {
			out.Lines[addr] = append(out.Lines[addr], lines...)
		}
		out.Next[m.ID], out.More = a.Next[m.ID], out.More || a.More
	}
	return out, nil
}

func (l *logAPI) logsHere(_ context.Context, q api.LogRequest) (api.LogResponse, error) {
	id := l.Raft.ID()
	out := api.LogResponse{Lines: map[string][]string{}, Next: map[string]int64{id: q.From[id]}}
	isJobID := q.ID != "" && strings.Trim(q.ID, "0123456789") == "" // the empty ID would select the node's own lines
	if l.logs == nil || !isJobID {
		return out, nil
	}
	lines, next, more, err := l.logs.Lines(q.ID, joblog.Position(q.From[id]))
	out.Next[id], out.More = int64(next), more
	if len(lines) > 0 {
		out.Lines[l.network.Advertised()] = lines
	}
	return out, err
}
