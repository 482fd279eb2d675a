package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/manage/verify"
)

// onCluster returns a client if what is the ID of a job of a cluster, and neither a file nor a job that ran here.
func (r *verifyRequest) onCluster(ctx context.Context, t *terminal, what string) (*api.Client, error) {
	if _, err := os.Stat(what); !errors.Is(err, fs.ErrNotExist) || what == "" || checkID(what) != nil {
		return nil, nil
	}
	if r.place.cluster == "" && r.place.node == "" && ranHere(ctx, t, what) {
		return nil, nil
	}
	c, _, err := t.dial(ctx, *r.place, slog.New(newLogHandler(t, slog.LevelError)))
	if err != nil {
		return nil, fmt.Errorf("job %s did not run here without a cluster, and %w", what, err)
	}
	return c, nil
}

// ranHere reports whether a job ran on this machine without a cluster.
func ranHere(ctx context.Context, t *terminal, id string) bool {
	if !hasLocalState() {
		return false
	}
	return withLocal(ctx, t, func(l jobStore) error {
		_, err := l.Job(ctx, id)
		return err
	}) == nil
}

// compareThere lets the cluster compare source and target of a job.
func (r *verifyRequest) compareThere(ctx context.Context, c *api.Client, id string, repair bool) ([]verify.Compared, error) {
	out, err := c.Compare(ctx, api.CompareRequest{ID: id, Op: state.RandomID(), Repair: repair, Keys: r.Keys, Limit: r.Limit, Wait: r.Wait})
	if errors.Is(err, state.ErrNotFound) {
		return nil, coded{exitNotFound, fmt.Errorf("job %s: %w; seikan job list shows those of the cluster", id, err)}
	}
	return out, err
}
