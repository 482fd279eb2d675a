package master

import (
	"cmp"
	"context"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/release"
)

// Planning connects to the job's servers, so a master that cannot reach one would fail every job that uses it.

// mostStandIns is how many other nodes try to plan a job.
const mostStandIns = 2

// standInAfter is how long this node plans alone. A pooled connection whose packets are dropped can use up all the time for planning.
const standInAfter = planWithin / 3

// planAnywhere plans a job without local data here or, if this node may be the obstacle, on a worker. If all fail, it returns the
// failure of this node.
func (p *planner) planAnywhere(ctx context.Context, job state.Job) Planned {
	self, standIns, isImpaired := p.standIns()
	if isImpaired && len(standIns) > 0 { // a lost connection attempt would take half of the time for planning
		if out, ok := p.planOnStandIn(ctx, standIns[0], job.ID); ok {
			return out
		}
		standIns = standIns[1:]
	}
	standInCtx, stopStandIns := context.WithCancel(ctx)
	defer stopStandIns()
	var own Planned
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		own = p.cluster.PlanJob(ctx, p.jobs, job)
		if f := own.Failure; f == nil || f.Permanent || f.Full || f.Stack != "" {
			stopStandIns()
		}
	}()
	select {
	case <-ended:
	case <-time.After(standInAfter):
	}
	for _, addr := range standIns {
		if standInCtx.Err() != nil {
			break
		}
		if out, ok := p.planOnStandIn(standInCtx, addr, job.ID); ok {
			p.reach.suspect(self, out.Summary.Servers)
			return out
		}
	}
	<-ended
	return own
}

// planOnStandIn accepts no plan with local data, which this node would have to locate.
func (p *planner) planOnStandIn(ctx context.Context, addr, jobID string) (out Planned, ok bool) {
	out, err := p.cluster.Hosts.Plan(ctx, addr, jobID)
	if err != nil || out.Summary == nil {
		return out, false
	}
	return out, !slices.ContainsFunc(out.Summary.Pipelines, func(p PipelineSummary) bool { return p.NodeBound != "" })
}

// standIns returns the address of this node, those of the workers that may plan in its place, and whether it misses a server.
func (p *planner) standIns() (self string, addrs []string, isImpaired bool) {
	for _, m := range p.cluster.Hosts.Members() {
		if m.ID == p.cluster.Node {
			self = m.Addr
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range p.workers.nodes {
		info := n.snapshot.Info
		isAvailable := !n.disconnected && !info.Draining && info.Waits == ""
		if isAvailable && info.Addr != self && info.Release == release.Current {
			addrs = append(addrs, info.Addr)
		}
	}
	unreachable := p.reach.unreachable
	slices.SortFunc(addrs, func(a, b string) int {
		return cmp.Or(cmp.Compare(len(unreachable[a]), len(unreachable[b])), cmp.Compare(a, b))
	})
	return self, addrs[:min(len(addrs), mostStandIns)], len(unreachable[self]) > 0
}
