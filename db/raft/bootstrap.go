package raft

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/db"
)

// BootstrapFrom forms a new cluster of this empty node with the state in the file path, which
// Backup wrote; "" is an empty state. settle then makes the changes that are needed before anyone
// may use that state. Until it succeeds, all other writes are refused as not ready. After an error,
// BootstrapFrom may be called again and starts over with the file. If the process is killed, the
// state remains unsettled: callers record the start beforehand and empty Dir when they find that
// record.
func (n *Node) BootstrapFrom(ctx context.Context, path string, settle func(context.Context, db.Store) error) error {
	if n.schema.readyIn.Load() > 0 {
		return errors.New("form a cluster: this node is already in a cluster")
	}
	n.schema.unsettled.Store(true)
	if err := n.formCluster(ctx, path, settle); err != nil {
		return fmt.Errorf("form a cluster: %w", err)
	}
	n.schema.unsettled.Store(false)
	return nil
}

func (n *Node) formCluster(ctx context.Context, path string, settle func(context.Context, db.Store) error) error {
	members, err := n.Members()
	switch {
	case err != nil:
		return err
	case len(members) > 1 || (len(members) == 1 && members[0].ID != n.id):
		return errors.New("this node is already in a cluster")
	case len(members) == 0:
		if err := n.bootstrap(); err != nil {
			return err
		}
	}
	for !n.st().IsLeader() || !n.st().Ready() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-n.ctx.Done():
			return ErrClosed
		case <-time.After(10 * time.Millisecond):
		}
	}
	if path != "" {
		if err := n.load(path); err != nil {
			return fmt.Errorf("restore from %s: %w", path, err)
		}
	}
	own := &view{exec: n.executor, migrating: true}
	if _, _, err := n.raise(ctx, own); err != nil {
		return err
	}
	if err := n.ForgetMembers(ctx); err != nil {
		return err
	}
	return settle(ctx, own)
}
