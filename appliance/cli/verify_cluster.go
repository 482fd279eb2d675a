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

// onCluster returns a client and the job's ID if what is a job of a cluster, and neither a file nor a job that ran here.
func (r *verifyRequest) onCluster(ctx context.Context, t *terminal, what string) (*api.Client, string, error) {
	if _, err := os.Stat(what); !errors.Is(err, fs.ErrNotExist) || what == "" || !r.meansCluster(ctx, t, what) {
		return nil, "", nil
	}
	c, _, err := dial(ctx, t, *r.place.clusterTarget, slog.New(newLogHandler(t, slog.LevelError)))
	if err != nil && !r.place.cluster() {
		return nil, "", fmt.Errorf("job %s did not run here without a cluster, and %w", what, err)
	} else if err != nil {
		return nil, "", err
	}
	id, err := resolveToWrite(ctx, t, r.place, what)
	return c, id, err
}

// meansCluster reports whether an ID or a name is looked for in the cluster. IDs are unique, but a name needs a flag for that.
func (r *verifyRequest) meansCluster(ctx context.Context, t *terminal, job string) bool {
	switch {
	case r.place.where.value != "":
		return r.place.cluster()
	case isJobID(job):
		return r.place.cluster() || !ranLocally(ctx, t, job)
	}
	return r.place.cluster() && !ranLocally(ctx, t, job)
}

// compareThere lets the cluster compare source and target of a job.
func (r *verifyRequest) compareThere(ctx context.Context, c *api.Client, id string, repair bool) ([]verify.Compared, error) {
	out, err := c.Compare(ctx, api.CompareRequest{ID: id, Op: state.RandomID(), Repair: repair, Keys: r.Keys, Limit: r.Limit, Wait: r.Wait})
	if errors.Is(err, state.ErrNotFound) {
		return nil, coded{exitNotFound, fmt.Errorf("job %s: %w; seikan jobs -m cluster shows those of the cluster", id, err)}
	}
	return out, err
}
