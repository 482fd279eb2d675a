package node

import (
	"context"
	"fmt"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rpc"
)

// resync requests a resync, unless a node that would ignore it could run the job.
func (s *Server) resync(ctx context.Context, q api.ResyncRequest) (state.Resync, error) {
	nodes, err := s.clusterAPI.Nodes(ctx)
	if err == nil {
		err = allResync(nodes)
	}
	if err != nil {
		return state.Resync{}, err
	}
	return s.jobs.RequestResync(ctx, q.ID, q.Table, q.Prune)
}

// goneAfter is how long a node may be silent and still count: it may be restarting.
const goneAfter = time.Minute

// allResync returns an error if a node runs an earlier release. A master of such a release says so of all nodes.
func allResync(nodes []master.NodeView) error {
	return allCan(nodes, "resync tables", func(i rpc.NodeInfo) bool { return i.Resyncs })
}

func allCan(nodes []master.NodeView, what string, can func(rpc.NodeInfo) bool) error {
	for _, n := range nodes {
		if i := n.Info; !can(i) && i.Addr != "" && i.Role != string(config.Master) && n.Heard < goneAfter {
			return fmt.Errorf("%w: node %s or the master runs an earlier release, which cannot %s; upgrade all nodes first", errUpgrading{}, i.Addr, what)
		}
	}
	return nil
}

// errUpgrading is a state.ErrConflict that passes with the upgrade.
type errUpgrading struct{}

func (errUpgrading) Error() string { return "the cluster is being upgraded" }
func (errUpgrading) Unwrap() error { return state.ErrConflict }

// Resync implements consoleapi.Control.
func (c consoleControl) Resync(ctx context.Context, id, table string, prune bool) (state.Resync, error) {
	return c.s.resync(ctx, api.ResyncRequest{ID: id, Table: table, Prune: prune})
}
