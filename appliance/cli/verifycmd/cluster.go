package verifycmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/manage/verify"
)

// onCluster returns a client and the job's ID if what is a job of a cluster, and neither a file nor a job that ran here.
func (r *verifyRequest) onCluster(ctx context.Context, t *terminal.Terminal, what string) (*api.Client, string, error) {
	if _, err := os.Stat(what); !errors.Is(err, fs.ErrNotExist) || what == "" || !r.meansCluster(ctx, t, what) {
		return nil, "", nil
	}
	c, _, err := connect.Dial(ctx, t, *r.place.Target, slog.New(terminal.NewLogHandler(t, slog.LevelError)))
	if err != nil && !r.place.Cluster() {
		return nil, "", fmt.Errorf("job %s did not run here without a cluster, and %w", what, err)
	} else if err != nil {
		return nil, "", err
	}
	id, err := connect.ResolveToWrite(ctx, t, r.place, what)
	return c, id, err
}

// meansCluster reports whether an ID or a name is looked for in the cluster. IDs are unique, but a name needs a flag for that.
func (r *verifyRequest) meansCluster(ctx context.Context, t *terminal.Terminal, job string) bool {
	switch {
	case r.place.Where.Value != "":
		return r.place.Cluster()
	case connect.IsJobID(job):
		return r.place.Cluster() || !connect.RanLocally(ctx, t, job)
	}
	return r.place.Cluster() && !connect.RanLocally(ctx, t, job)
}

// compareThere lets the cluster compare source and target of a job.
func (r *verifyRequest) compareThere(ctx context.Context, c *api.Client, id string, repair bool) ([]verify.Compared, error) {
	out, err := c.Compare(ctx, api.CompareRequest{ID: id, Op: state.RandomID(), Repair: repair, Keys: r.Keys, Limit: r.Limit, Wait: r.Wait})
	if errors.Is(err, state.ErrNotFound) {
		return nil, exit.Error{Code: exit.NotFound, Err: fmt.Errorf("job %s: %w; seikan jobs -m cluster shows those of the cluster", id, err)}
	}
	return out, err
}
