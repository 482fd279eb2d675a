package node

import (
	"context"

	"seikan/appliance/api"
	"seikan/db/state"
)

func (s *Server) resync(ctx context.Context, q api.ResyncRequest) (state.Resync, error) {
	return s.jobs.RequestResync(ctx, q.ID, q.Table, q.Prune)
}

// errUpgrading is a state.ErrConflict that passes with the upgrade.
type errUpgrading struct{}

func (errUpgrading) Error() string { return "the cluster is being upgraded" }
func (errUpgrading) Unwrap() error { return state.ErrConflict }

// Resync implements consoleapi.Control.
func (c consoleControl) Resync(ctx context.Context, id, table string, prune bool) (state.Resync, error) {
	return c.s.resync(ctx, api.ResyncRequest{ID: id, Table: table, Prune: prune})
}
